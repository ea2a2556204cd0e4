package filing

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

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
