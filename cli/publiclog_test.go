package cli_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Every command of an observer works on a public log.
func TestObserverCommandsOnPublicLog(t *testing.T) {
	c := newCourt(t, treatytest.NewWith(4, treatytest.Findings))
	c.judge(treaty.Breach, "A", treaty.Hash{})
	breach, _ := c.lastVerdict()
	c.later(time.Hour)
	node, dir, founding := c.open(), t.TempDir(), save(t, "founding.cbor", c.Founding())
	in := func(name string) string { return filepath.Join(dir, name) }
	contains(t, exits(t, 0, "verdict", "list", "--from", node, "--policy", founding, "--checkpoint", in("seen")),
		breach.Short()[:8])
	exits(t, 0, "verdict", "show", breach.String(), "--from", node)
	exits(t, 0, "verdict", "dossier", breach.String(), "--from", node, "--out", in("case.html"))
	exits(t, 0, "verdict", "export", breach.String(), "--from", node, "--out", in("verdict.txt"))
	contains(t, exits(t, 0, "verdict", "verify", in("verdict.txt"), founding), "BREACH")
	exits(t, 0, "report", "--day", treaty.DayOf(c.at).Date(), "--from", node)
	exits(t, 0, "ledger", "save", node, "--policy", founding, "--out", in("saved"))
	exits(t, 0, "ledger", "check", in("saved"), "--policy", founding)

	// The node's own server answers from the copy, so a command prints the same with and without verification.
	day, short := treaty.DayOf(c.at).Date(), breach.Short()
	for _, command := range [][]string{
		{"verdict", "list", "--barrages"},
		{"verdict", "wait"},
		{"verdict", "show", short},
		{"verdict", "list", "--events"},
		{"consultation", "list"},
		{"misbehaviour", "list"},
		{"accord", "ask", founding, "--triggers"},
	} {
		_, want, _ := run(t, append(command, "--from", node)...)
		for _, from := range []string{node, in("saved")} {
			code, got, notes := run(t, append(command, "--from", from, "--policy", founding, "--checkpoint",
				in("seen"))...)
			if code != 0 || got != want || !strings.HasPrefix(notes, "VERIFIED") ||
				strings.Contains(notes, "node says") {
				t.Errorf("%v from %s: exit code %d\n%s%swant\n%s", command, from, code, got, notes, want)
			}
		}
	}
	for _, command := range []string{"export", "dossier"} {
		exits(t, 0, "verdict", command, short, "--from", node, "--policy", founding, "--checkpoint", in("seen"),
			"--out", in(command))
	}
	contains(t, exits(t, 2, "accord", "ask", founding, "--triggers", "--scenario", "night", "--policy", founding),
		"check a ledger")
	// This ledger ends before its day does.
	contains(t, exits(t, 1, "report", "--day", day, "--from", node, "--policy", founding, "--checkpoint", in("seen")),
		"OUT OF DATE")
}

// Would catch a command that writes into a saved ledger, which may be read-only, or answers from the copy of a later
// folder.
func TestSavedLedgersKeepTheirOwnCopy(t *testing.T) {
	t.Setenv("TRUCELINE_CACHE", t.TempDir())
	c := newCourt(t, treatytest.NewWith(4, treatytest.Findings))
	founding, folders := save(t, "founding.cbor", c.Founding()), []string{t.TempDir(), t.TempDir()}
	for _, folder := range folders {
		c.judge(treaty.Breach, "A", treaty.Hash{})
		c.later(time.Hour)
		exits(t, 0, "ledger", "save", c.open(), "--policy", founding, "--out", folder)
	}
	for _, i := range []int{1, 0, 1} {
		t.Chdir(t.TempDir())
		contains(t, exits(t, 0, "verdict", "list", "--from", folders[i], "--policy", founding),
			fmt.Sprint("all ", i+1, " verdicts"))
		exits(t, 0, "ledger", "check", folders[i], "--policy", founding) // it refuses any other file
	}
}

// A reader who trusts only the newest accord verifies a verdict of an earlier one.
func TestVerdictUnderNewestAccord(t *testing.T) {
	for name, terms := range map[string]func(*treaty.Accord){
		"ledger": treatytest.Consulting, "public log": treatytest.Findings,
	} {
		t.Run(name, func(t *testing.T) {
			old := newCourt(t, treatytest.NewWith(4, terms))
			old.judge(treaty.Breach, "A", treaty.Hash{})
			breach, _ := old.lastVerdict()
			oldNode := old.open()
			var at view.Checkpoint
			answer := must(http.Get(oldNode + "/v1/checkpoint"))
			defer answer.Body.Close()
			if err := json.NewDecoder(answer.Body).Decode(&at); err != nil {
				t.Fatal(err)
			}
			next := newCourt(t, treatytest.Next(old.Fixture, 4, func(a *treaty.Accord) {
				a.Policy.Rules, a.Policy.Publish = 2, treaty.PublishFindings
			}))
			next.at = next.Net.Accord.Founded
			for _, k := range next.Net.Nations()[:next.Net.Q] {
				next.say(k, &treaty.Anchor{
					Earlier: treaty.EarlierAccord{Digest: old.Net.Digest, Epoch: old.Net.Accord.Epoch},
					Size:    at.Size, Root: at.Root,
				})
			}
			next.later(time.Minute)
			prefix, routes := "/accords/"+old.Net.Digest.String(), http.NewServeMux()
			routes.Handle(prefix+"/", http.StripPrefix(prefix, httputil.NewSingleHostReverseProxy(must(url.Parse(oldNode)))))
			routes.Handle("/", httputil.NewSingleHostReverseProxy(must(url.Parse(next.open()))))
			machine := httptest.NewServer(routes)
			defer machine.Close()

			dir, newest := t.TempDir(), save(t, "newest.cbor", next.Founding())
			packed, files := filepath.Join(dir, "verdict.txt"), filepath.Join(dir, breach.String())
			exits(t, 0, "verdict", "export", breach.String(), "--from", machine.URL+prefix, "--out", packed)
			contains(t, exits(t, 0, "verdict", "verify", packed, newest), "BREACH", next.Net.Digest.Short())
			exits(t, 0, "verdict", "verify", packed, save(t, "old.cbor", old.Founding()))
			exits(t, 0, "verdict", "export", breach.String(), "--from", machine.URL+prefix, "--dir", dir)
			exits(t, 0, "verdict", "verify", files+".verdict", files+".anchor", newest)

			forged := must(old.Net.ParseVerdict(must(os.ReadFile(files + ".verdict"))))
			forged.Party = "B"
			contains(t, exits(t, 1, "verdict", "verify", save(t, "forged.verdict", old.Net.VerdictEntry(forged)),
				files+".anchor", newest), "not in the anchored log")
		})
	}
}
