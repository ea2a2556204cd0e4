package site_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/treaty/treatytest"
)

// firefox is a session of the Marionette protocol, whose messages are JSON lists after a length and a colon.
type firefox struct {
	t    *testing.T
	conn net.Conn
	from *bufio.Reader
	last int
}

func (f *firefox) read() (message []any) {
	f.t.Helper()
	size, err := f.from.ReadString(':')
	var n int
	if err == nil {
		n, err = strconv.Atoi(strings.TrimSuffix(size, ":"))
	}
	b := make([]byte, n)
	if err == nil {
		_, err = io.ReadFull(f.from, b)
	}
	if err == nil && b[0] == '[' {
		err = json.Unmarshal(b, &message)
	}
	if err != nil {
		f.t.Fatal(err)
	}
	return message
}

func (f *firefox) call(command string, params map[string]any) any {
	f.t.Helper()
	f.last++
	b := ledgertest.Must(json.Marshal([]any{0, f.last, command, params}))
	if _, err := fmt.Fprintf(f.conn, "%d:%s", len(b), b); err != nil {
		f.t.Fatal(err)
	}
	answer := f.read()
	if answer[2] != nil {
		f.t.Fatalf("%s: %v", command, answer[2])
	}
	return answer[3]
}

// Would catch a page that works or verifies only in Chromium.
func TestPageInFirefox(t *testing.T) {
	fullset.Only(t, "Firefox takes longer to start than most pages take in Chromium")
	program, err := exec.LookPath("firefox-esr")
	if err != nil {
		t.Skip("no firefox-esr on this machine")
	}
	w := apitest.NewWith(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	w.Advance(time.Since(w.Now.Std())) // only a recent count makes the page green
	w.Night()
	w.Advance(time.Hour)
	w.Finish()
	w.Config.Founding = w.Fixture.Founding()
	w.Restart()
	srv := apitest.Serve(t, w.Server.Handler())
	profile := t.TempDir()
	// Firefox picks a free port. Its background requests go to a nonexistent proxy, which localhost bypasses.
	settings := `user_pref("marionette.port", 0); user_pref("network.proxy.type", 1);
		user_pref("network.proxy.http", "127.0.0.1"); user_pref("network.proxy.http_port", 9);
		user_pref("network.proxy.ssl", "127.0.0.1"); user_pref("network.proxy.ssl_port", 9);`
	if err := os.WriteFile(filepath.Join(profile, "user.js"), []byte(settings), 0o644); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), program, "--headless", "--marionette", "--no-remote", "--profile", profile)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	f := &firefox{t: t}
	for end := time.Now().Add(time.Minute); f.conn == nil; {
		port, err := os.ReadFile(filepath.Join(profile, "MarionetteActivePort"))
		if err == nil && len(port) > 0 {
			f.conn, err = net.Dial("tcp", "127.0.0.1:"+string(port))
		}
		if err != nil && time.Now().After(end) {
			t.Fatal(err)
		}
	}
	f.from = bufio.NewReader(f.conn)
	f.read() // discard Firefox's greeting
	f.call("WebDriver:NewSession", map[string]any{})
	f.call("WebDriver:SetTimeouts", map[string]any{"script": 60_000})
	f.call("WebDriver:Navigate", map[string]any{"url": srv.URL + "/verify?lang=en#fingerprint=" + w.Net.Digest.String()})
	got := fmt.Sprint(f.call("WebDriver:ExecuteAsyncScript", map[string]any{"script": `const [tell] = arguments, look = () => {
		const text = document.body.innerText;
		if (text.includes("Complete from") && text.includes("Breach by Northern side") && document.querySelector("#map .leaflet-tile-loaded")) tell(text); else if (performance.now() > 50_000) tell("TIMEOUT " + text); else setTimeout(look, 100);
	}; look();`, "args": []any{}}))
	if strings.Contains(got, "TIMEOUT ") || !strings.Contains(got, ": 5 verdicts") {
		t.Errorf("it shows\n%s", got)
	}
	f.call("Marionette:Quit", map[string]any{})
}
