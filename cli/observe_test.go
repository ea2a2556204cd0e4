package cli_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"rsc.io/qr"

	"truceline/cli"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a printed digest that differs from the page that the program writes, or that its nodes serve.
func TestObserverPage(t *testing.T) {
	file := filepath.Join(t.TempDir(), "page.html")
	if code, out, errs := run(t, "observe", "page", "--out", file); code != 0 {
		t.Fatalf("exit code %d\n%s%s", code, out, errs)
	}
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var v struct {
		Page treaty.Hash `json:"observer_page"`
	}
	_, out, _ := run(t, "version", "--json")
	if err := json.Unmarshal([]byte(out), &v); err != nil || v.Page != treaty.HashOf(b) {
		t.Errorf("version names %s, the file is %s: %v", v.Page, treaty.HashOf(b), err)
	}
	if _, out, _ = run(t, "version"); !strings.Contains(out, treaty.HashOf(b).String()) {
		t.Errorf("version says %s", out)
	}
}

// foundingOf starts a fake node that serves a founding document and a description of its network.
func foundingOf(t *testing.T, f *treatytest.Fixture) (url string, founding []byte) {
	t.Helper()
	founding = f.Founding()
	m := http.NewServeMux()
	m.HandleFunc("/v1/founding", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(founding) })
	m.HandleFunc("/v1/network", func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(view.Network{Accord: f.Net.Digest})
	})
	srv := httptest.NewServer(m)
	t.Cleanup(srv.Close)
	return srv.URL, founding
}

// Would catch a page that is served for a different accord from the one that the user named, and a page that cannot be
// opened.
func TestObserveHere(t *testing.T) {
	f := treatytest.New(4)
	at, founding := foundingOf(t, f)
	p := treatytest.NewProven(4)
	checkpoint := http.NewServeMux()
	checkpoint.HandleFunc("/checkpoint", func(w http.ResponseWriter, _ *http.Request) {
		_, note, _ := strings.Cut(string(p.Proof(0)), "\n\n")
		_, _ = io.WriteString(w, note)
	})
	srv := httptest.NewServer(checkpoint)
	t.Cleanup(srv.Close)
	final, gone := srv.URL, httptest.NewServer(http.NotFoundHandler())
	gone.Close()
	t.Chdir(t.TempDir())
	for name, b := range map[string][]byte{
		"founding.cbor": founding, "policy.txt": f.Net.Policy(),
		"other.txt": treatytest.New(5).Net.Policy(),
	} {
		if err := os.WriteFile(name, b, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, x := range []struct {
		code int
		want string
		args []string
	}{
		{2, "give either --policy FILE or --fingerprint", nil},
		{2, "give either --policy FILE or --fingerprint", []string{"--policy", "policy.txt", "--fingerprint", "ab"}},
		{1, "is the policy of another", []string{"--policy", "other.txt"}},
		{
			1, "the node belongs to another accord, whose fingerprint",
			[]string{"--fingerprint", treatytest.New(5).Net.Digest.Fingerprint()},
		},
		{3, "is the node running", []string{"--policy", "founding.cbor", "--from", gone.URL}},
		{2, "no-such-folder", []string{
			"--policy", "founding.cbor", "--checkpoint", "no-such-folder/x", "--listen", "127.0.0.1:0", "--from", final,
		}},
		{2, "--listen", []string{"--policy", "policy.txt", "--listen", "127.0.0.1:99999"}},
	} {
		if code, out, errs := run(t, append([]string{"observe", "--from", at}, x.args...)...); code != x.code || !strings.Contains(errs, x.want) {
			t.Errorf("%v: exit code %d, want %d and %q\n%s%s", x.args, code, x.code, x.want, out, errs)
		}
	}
	for _, args := range [][]string{
		{"--policy", "founding.cbor"},
		{"--policy", "policy.txt"},
		{"--fingerprint", f.Net.Digest.Spoken()},
	} {
		ctx, cancel := context.WithCancel(t.Context())
		out, in := io.Pipe()
		ended := make(chan int)
		go func() {
			ended <- cli.Run(ctx, append([]string{"observe", "--from", at, "--listen", "127.0.0.1:0"}, args...),
				strings.NewReader(""), in, io.Discard)
		}()
		url, err := bufio.NewReader(out).ReadString('\n')
		if err != nil {
			t.Fatal(err)
		}
		r, err := http.Get(strings.TrimSpace(url) + "v1/network")
		if err != nil {
			t.Fatal(err)
		}
		b, err := io.ReadAll(r.Body)
		r.Body.Close()
		if err != nil || !strings.Contains(string(b), `"checked":{"node":"`+at) || !strings.Contains(string(b), f.Net.Accord.Name) {
			t.Errorf("%v: %s %v", args, b, err)
		}
		cancel()
		if code := <-ended; code != 0 {
			t.Errorf("%v: exit code %d", args, code)
		}
	}
}

// Would catch a QR code that differs from its link, differs between terminal and file, or is too wide for a terminal;
// and a fingerprint that is sent to the page's server.
func TestFingerprintAsCode(t *testing.T) {
	f := treatytest.New(4)
	_, founding := foundingOf(t, f)
	file, svg := save(t, "founding.cbor", founding), filepath.Join(t.TempDir(), "code.svg")
	code, out, errs := run(t, "accord", "show", file, "--page", "https://example.org/line/", "--page",
		"https://b.example/?a=1&b", "--qr", svg)
	link := "https://example.org/line/#fingerprint=" + f.Net.Digest.String() + "&other=https://b.example/?a=1%26b"
	if code != 0 || !strings.Contains(out, "\n"+link+"\n") {
		t.Fatalf("exit code %d, no %s in\n%s%s", code, link, out, errs)
	}
	want, err := qr.Encode(link, qr.L)
	if err != nil {
		t.Fatal(err)
	}
	picture, err := os.ReadFile(svg)
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(out[strings.Index(out, link)+len(link)+2:], "\n")
	for y := range want.Size {
		for x := range want.Size {
			row := []rune(lines[(y+4)/2])
			drawn := row[x+4] == '\u2588' || row[x+4] == []rune("\u2580\u2584")[(y+4)%2]
			inFile := strings.Contains(string(picture), fmt.Sprintf("M%d %dh1", x+4, y+4))
			if drawn != want.Black(x, y) || inFile != want.Black(x, y) || len(row) > 80 {
				t.Fatalf("module %d, %d of a line of %d: terminal %v, file %v, want %v", x, y, len(row), drawn, inFile,
					want.Black(x, y))
			}
		}
	}
	for _, args := range [][]string{
		{"--qr", "x.svg"},
		{"--page", "example.org"},
		{"--page", "https://example.org/#a"},
	} {
		if code, _, errs := run(t, append([]string{"accord", "show", file}, args...)...); code != 2 || !strings.Contains(errs, "--page") {
			t.Errorf("%v: exit code %d, %s", args, code, errs)
		}
	}
}
