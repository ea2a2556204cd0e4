// Package browsertest drives headless Chromium in tests.
package browsertest

import (
	"bufio"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"

	"truceline/internal/fullset"
)

// chromium is a running browser. All tests share one, because starting it takes longer than most tests. It speaks the
// Chrome DevTools Protocol over a pair of pipes, as JSON messages that each end with a zero byte.
type chromium struct {
	cmd  *exec.Cmd
	home string
	to   *os.File
	from *bufio.Reader
	last int
}

var errNoChromium = errors.New("no chromium on this machine")

var sharedChromium = sync.OnceValues(func() (*chromium, error) {
	program, err := exec.LookPath("chromium")
	if err != nil {
		return nil, errNoChromium
	}
	home, err := os.MkdirTemp("", "chromium")
	if err != nil {
		return nil, err
	}
	running = &chromium{home: home}
	return running, running.start(program)
})

// running is the shared browser, or nil until a test needs it.
var running *chromium

// Main runs a package's tests and then ends the browser. Call it from TestMain.
func Main(m *testing.M) {
	rc := m.Run()
	if running != nil {
		running.end()
	}
	os.Exit(rc)
}

func (c *chromium) start(program string) error {
	in, to, err := os.Pipe()
	if err != nil {
		return err
	}
	from, out, err := os.Pipe()
	if err != nil {
		return err
	}
	c.to, c.from = to, bufio.NewReader(from)
	c.cmd = exec.Command(program, "--headless", "--no-sandbox", "--disable-gpu", "--remote-debugging-pipe",
		"--window-size=1400,1800",
		"--disable-background-timer-throttling", // otherwise each poll of a hidden tab takes a second
		"--host-resolver-rules=MAP *.example 127.0.0.1", "--user-data-dir="+c.home)
	c.cmd.ExtraFiles = []*os.File{in, out} // descriptors 3 and 4, which --remote-debugging-pipe uses
	// A Stderr that is not a file gets a pipe, so Wait returns only after all of the browser's processes have exited.
	c.cmd.Stderr = io.Discard
	err = c.cmd.Start()
	return errors.Join(err, in.Close(), out.Close())
}

// end stops the browser, and removes its profile folder after it has exited.
func (c *chromium) end() {
	if c.cmd != nil && c.cmd.Process != nil {
		_ = c.to.Close()
		_ = c.cmd.Wait()
	}
	_ = os.RemoveAll(c.home)
}

// Browser is one test's context in the shared browser, with its own cookies, caches and storage.
type Browser struct {
	t *testing.T
	*chromium
	context string
}

// Open returns a browser, or skips the test if the machine has none. It also skips the test outside CI, because pages
// take seconds to load.
func Open(t *testing.T) *Browser {
	t.Helper()
	fullset.InCI(t)
	c, err := sharedChromium()
	if errors.Is(err, errNoChromium) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	b := &Browser{t: t, chromium: c}
	var made struct{ BrowserContextID string }
	b.Call("", "Target.createBrowserContext", map[string]any{}, &made)
	b.context = made.BrowserContextID
	t.Cleanup(func() { b.Call("", "Target.disposeBrowserContext", map[string]any{"browserContextId": b.context}, nil) })
	return b
}

// OpenTab opens a blank page, and returns its session id.
func (b *Browser) OpenTab() (session string) {
	b.t.Helper()
	var made struct{ TargetID, SessionID string }
	b.Call("", "Target.createTarget", map[string]any{"url": "about:blank", "browserContextId": b.context}, &made)
	b.Call("", "Target.attachToTarget", map[string]any{"targetId": made.TargetID, "flatten": true}, &made)
	return made.SessionID
}

// Call sends one DevTools command, and ignores any notifications that arrive before the answer.
func (b *Browser) Call(session, method string, params, result any) {
	b.t.Helper()
	b.last++
	ask, err := json.Marshal(map[string]any{"id": b.last, "method": method, "params": params, "sessionId": session})
	if session == "" {
		ask, err = json.Marshal(map[string]any{"id": b.last, "method": method, "params": params})
	}
	if err == nil {
		_, err = b.to.Write(append(ask, 0))
	}
	for err == nil {
		var line []byte
		if line, err = b.from.ReadBytes(0); err != nil {
			break
		}
		var answer struct {
			ID     int
			Result json.RawMessage
			Error  *struct{ Message string }
		}
		if err = json.Unmarshal(line[:len(line)-1], &answer); err != nil || answer.ID != b.last {
			continue
		}
		// The page navigated away before it answered. A caller that retries reaches the new page.
		if answer.Error != nil && strings.Contains(answer.Error.Message, "navigated") {
			return
		}
		if answer.Error != nil {
			b.t.Fatalf("%s: %s", method, answer.Error.Message)
		}
		if result != nil {
			err = json.Unmarshal(answer.Result, result)
		}
		break
	}
	if err != nil {
		b.t.Fatalf("%s: %v", method, err)
	}
}

// Grant gives this browser's pages a permission, such as "geolocation", without a prompt.
func (b *Browser) Grant(permission string) {
	b.Call("", "Browser.grantPermissions", map[string]any{"permissions": []string{permission}, "browserContextId": b.context}, nil)
}
