package filing

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"truceline/publish/index"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a nation that makes a notice count by joining its end, even through filings that a new leader may
// discard; an end that cannot be completed after a crash between its two records; and one nation that ends a notice.
func TestJoiningAnEnd(t *testing.T) {
	t.Parallel()
	d := newDesk(t, treatytest.NewWith(4, func(a *treaty.Accord) { a.Policy.Rules = 6 }))
	kind := treaty.ExceptReturnFire
	notice := treaty.Notice{Kind: kind, Party: "A", From: d.Now, Until: d.Now.Add(time.Hour), Classes: kind.Excusable()}
	end := func(f *Filer, records int, want string) {
		t.Helper()
		n := notice
		n.End, d.signed = true, nil
		filed, err := f.Notice(t.Context(), &n, false)
		if err == nil {
			err = errors.New(filed.Warning + "$")
		}
		if !strings.Contains(err.Error(), want) || len(d.signed) != records {
			t.Errorf("%s signs %d records: %v; want %d and %q", f.Nation, len(d.signed), err, records, want)
		}
	}
	d.Submit("AUT", &notice)
	d.finalize()
	end(d.filer("CZE"), 0, "does not count")
	d.Submit("BEL", &notice)
	end(d.filer("CZE"), 0, "not FINAL")
	d.finalize()

	carrying := d.filer("CZE")
	carrying.CarriedNotices = func() []treaty.CountedNotice { return []treaty.CountedNotice{{Notice: notice}} }
	end(carrying, 0, "change of accord")

	crashing := d.filer("CZE")
	submit := crashing.Submit
	crashing.Submit = func(ctx context.Context, b treaty.Body) (*treaty.Record, error) {
		if b.(*treaty.Notice).End {
			return nil, errors.New("the power fails")
		}
		return submit(ctx, b)
	}
	end(crashing, 1, "try again")
	end(d.filer("CZE"), 1, "ask 1 more")
	end(d.filer("CZE"), 0, "signed the end already")
	if n := d.filer("AUT").Notices()[0]; n.Ended != 0 || len(n.Ending) != 1 || len(n.Nations) != 2 {
		t.Errorf("after one end: %+v", n)
	}
	end(d.filer("DNK"), 2, "$")
	if n := d.filer("AUT").Notices()[0]; n.Ended != d.Now.Add(d.Net.Accord.Policy.SealAhead()) {
		t.Errorf("after two ends: %+v", n)
	}
}

// An end can precede a filing in the log, and yet be dated after that filing's ledger time. Would catch an index that
// omits a notice which the judge counts, one that shows a retracted notice, and a retraction without a warning.
func TestIndexCountsLikeTheJudge(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		ahead, pause time.Duration // the end's date; the time until the second filing
		counts       bool
	}{
		"dated ahead": {8 * time.Minute, time.Minute, true},
		"just before": {0, 0, true},
		"retracted":   {0, 3 * time.Minute, false},
	} {
		d := newDesk(t, treatytest.NewWith(4, func(a *treaty.Accord) { a.Policy.Rules = 6 }))
		kind := treaty.ExceptReturnFire
		n := treaty.Notice{Kind: kind, Party: "B", From: d.Now, Until: d.Now.Add(time.Hour), Classes: kind.Excusable()}
		d.Submit("CZE", &n)
		d.Advance(time.Minute)
		end, now := n, d.Now.Add(15*time.Second)
		end.End, d.Now = true, now.Add(c.ahead)
		filed, err := d.filer("CZE").Notice(t.Context(), &end, false)
		if err != nil || !strings.Contains(filed.Warning, "retract") {
			t.Errorf("%s: %+v, %v", name, filed, err)
		}
		d.Now = now.Add(5 * time.Second)
		for range c.pause / time.Minute {
			d.Advance(time.Minute)
		}
		d.Submit("BEL", &n)
		for range 12 {
			d.Advance(time.Minute)
		}
		d.finalize()
		shown, err := d.index.Notices(d.Now, d.Now, index.End)
		counted := d.Tally().Facts(d.Now).Counted(2)
		if err != nil || len(shown) != len(counted) || len(shown) > 0 != c.counts {
			t.Errorf("%s: the judge counts %d notices, and the index %d: %v", name, len(counted), len(shown), err)
		}
	}
}
