package people

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"truceline/internal/sleep"
	"truceline/testnet/sim/internal/plot"
	"truceline/testnet/sim/internal/promise"
	"truceline/treaty"
)

// awaitNews pauses until an honest node's newest verdict differs from `last`, and returns that node's nation. It
// returns "" if the rehearsal has stopped its people.
func (p person) awaitNews(last *treaty.Hash, least, most time.Duration) treaty.Nation {
	for p.pause(least, most) {
		k := p.honestNations()[0]
		if id := promise.NewestVerdict(p.Tools.GetPublic(p.ctx, k, promise.NewestPath)); id != *last && !id.IsZero() {
			*last = id
			return k
		}
	}
	return ""
}

// browse reads a random honest node's site whenever it has news, and verifies one of its verdicts offline.
func (p person) browse() {
	var newest treaty.Hash
	for {
		k := p.awaitNews(&newest, 20*time.Second, 60*time.Second)
		if k == "" {
			return
		}
		p.Checker.Read(p.ctx, k)
		a := p.accord()
		if list, _ := p.verdicts(k, a); len(list) > 0 {
			p.tolerate("export of a verdict", p.proveVerdict(k, a, list[p.IntN(len(list))].ID))
		}
	}
}

// Reload reads the site of a starting node whenever its answer changes, like a reader whose page has just failed to
// load. A replaced node fetches its history within seconds, so the reader looks often.
func (p *People) Reload(ctx context.Context, k treaty.Nation) {
	const mostReadings = 8
	var last string
	until, readings := now().Add(40*time.Second), 0
	for wait := 50 * time.Millisecond; now() < until && readings < mostReadings && sleep.For(ctx, wait); {
		if front, err := p.Tools.GetPublic(ctx, k, "/v1/today"); fmt.Sprint(string(front), err) != last {
			p.Checker.Read(ctx, k)
			last, readings = fmt.Sprint(string(front), err), readings+1
		}
		wait = min(2*wait, time.Second/2)
	}
}

func (p person) verdicts(k treaty.Nation, a *plot.Accord) ([]verdict, error) {
	var list struct{ Verdicts []verdict }
	err := p.Tools.Run(p.ctx, &list, "verdict", "list", "--limit", "20", "--from", p.address(k, a))
	return list.Verdicts, err
}

// proveVerdict exports a verdict and verifies its files. It returns the error of the export.
func (p person) proveVerdict(k treaty.Nation, a *plot.Accord, id treaty.Hash) error {
	out, form := p.newPath("verdict"), []string{"--out", "--dir"}[p.IntN(2)]
	defer os.RemoveAll(out)
	err := p.Tools.Run(p.ctx, nil, "verdict", "export", id.String(), form, out, "--from", p.Tools.Sites[k].Public)
	if err != nil {
		return err
	}
	files := []string{out}
	if form == "--dir" {
		entries, _ := filepath.Glob(filepath.Join(out, "*.verdict")) // the patterns are valid
		proofs, _ := filepath.Glob(filepath.Join(out, "*.tlog-proof"))
		files = append(entries, proofs...)
	}
	p.verify("an exported verdict", slices.Concat([]string{"verdict", "verify"}, files, []string{p.founding(a)})...)
	return nil
}

// verify runs truceline-verify, and reports whether it accepts the files.
func (p person) verify(what string, args ...string) bool {
	return p.Checker.Proved(what+" does not verify", p.Tools.Verify(p.uninterrupted(), args...))
}

// uninterrupted returns a context that is never cancelled, for offline commands, which take no virtual time.
func (p person) uninterrupted() context.Context { return context.WithoutCancel(p.ctx) }
