package reader_test

import (
	"bytes"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"truceline/internal/liar"
	"truceline/publish/mirror"
	"truceline/publish/view"
	"truceline/treaty/treatytest"
)

// A reader lists the verdicts of a node of ten tiles, with its copy in the cache.
type reader struct {
	*testing.T
	log         *log
	proxy       *liar.Proxy
	from, cache string
}

func newReader(t *testing.T) *reader {
	r := &reader{T: t, log: newLog(treatytest.New(4)), cache: t.TempDir()}
	t.Setenv("TRUCELINE_CACHE", r.cache)
	t.Chdir(t.TempDir())
	r.log.judge("A", nil)
	r.log.entries = append(r.log.entries, slices.Repeat(r.log.entries[:1], 2100)...)
	r.log.judge("B", nil)
	r.proxy = &liar.Proxy{Node: newMachine(t, r.log)}
	r.from = listen(t, r.proxy)
	return r
}

func (r *reader) run() (code int, out, notes string) {
	return run(r.T, "verdict", "list", "--from", r.from, "--fingerprint", r.log.Net.Digest.String())
}

// list demands the given number of breaches, and returns the number of tiles of entries that were fetched.
func (r *reader) list(breaches int) (fetched int) {
	r.Helper()
	r.proxy.Tell(nil)
	r.proxy.Asked()
	if code, out, notes := r.run(); code != 0 || strings.Count(out, "BREACH") != breaches {
		r.Fatalf("exit code %d\n%s%s", code, out, notes)
	}
	return strings.Count(strings.Join(r.proxy.Asked(), " "), "/tile/entries/")
}

// Would catch a copy that starts anew after an interruption or at every run, and one that keeps a forged entry.
func TestCopyResumes(t *testing.T) {
	r := newReader(t)
	for _, route := range []string{"/tile/entries/001", "/tile/entries/008"} {
		r.proxy.Tell(func(uri string, a liar.Answer) liar.Answer {
			switch {
			case !strings.HasSuffix(uri, route):
			case route == "/tile/entries/001":
				a.Body[len(a.Body)-1]++
			default:
				a.Code = http.StatusNotFound
			}
			return a
		})
		if code, out, notes := r.run(); code != 1 || out != "" || !strings.Contains(notes, "NOT VERIFIED") {
			t.Errorf("%s: exit code %d\n%s%s", route, code, out, notes)
		}
	}
	if resumed, again := r.list(2), r.list(2); resumed != 2 || again != 0 {
		t.Errorf("the resumed run fetches %d tiles, and the next %d", resumed, again)
	}
	r.log.judge("B", nil)
	if r.proxy.Node = newMachine(t, r.log); r.list(3) != 1 {
		t.Error("a new verdict takes more than its own tile")
	}
}

// Would catch a command that fails or waits while truceline observe has the copy, or when the cache is unusable.
func TestCopyInUse(t *testing.T) {
	r := newReader(t)
	cfg := must(configOf(r.proxy, r.log))
	cfg.Members = false
	m := must(mirror.Copy(t.Context(), cfg))
	defer m.Close()
	if first, second := r.list(2), r.list(2); first != 10 || second != 0 {
		t.Errorf("beside another command, the first run fetches %d tiles, and the second %d", first, second)
	}
	if list := get[view.VerdictList](t, m, "/v1/verdicts"); len(list.Verdicts) != 2 {
		t.Errorf("the other command has %d verdicts", len(list.Verdicts))
	}
	must(0, os.WriteFile("file", nil, 0o644))
	t.Setenv("TRUCELINE_CACHE", "file")
	r.list(2)
}

// Would catch a corrupt copy that changes a result, crashes the program, is blamed on the node, or is never replaced.
func TestCorruptCopy(t *testing.T) {
	r := newReader(t)
	for _, pattern := range []string{"*.sst", "MANIFEST-*", "*.log", "OPTIONS-*"} {
		for _, damage := range []func([]byte) []byte{
			func(b []byte) []byte { return b[:len(b)/2] },
			func(b []byte) []byte { copy(b, bytes.Repeat([]byte{0xaa}, len(b)/2)); return b },
		} {
			r.list(2)
			files := must(filepath.Glob(filepath.Join(r.cache, "*", "*", "*", pattern)))
			for _, file := range files {
				must(0, os.WriteFile(file, damage(must(os.ReadFile(file))), 0o600))
			}
			code, out, notes := r.run()
			admits := code == 2 && out == "" && strings.Contains(notes, "on this computer is corrupt")
			if len(files) == 0 || !admits && (code != 0 || strings.Count(out, "BREACH") != 2) {
				t.Errorf("%d files %s: exit code %d\n%s%s", len(files), pattern, code, out, notes)
			}
		}
	}
	r.list(2)
}
