package view_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/publish/index"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// The previous accord has a notice and two shots of the day, one of which is in both ledgers. Would catch a verdict or
// report that omits the notice, and a report that covers only one ledger.
func TestAccordBefore(t *testing.T) {
	t.Parallel()
	old := apitest.New(t)
	old.Judge(treaty.Breach, "A", ledgertest.Place(48.05, 38.12), treaty.Hash{})
	old.Now = old.Now.Add(time.Hour)
	old.Judge(treaty.Breach, "A", ledgertest.Place(48.05, 38.12), treaty.Hash{})
	old.Finish()
	f := treatytest.NewWith(4, func(a *treaty.Accord) {
		a.Follows, a.Epoch, a.Founded = old.Net.Digest, 2, a.Founded.Add(2*time.Hour)
		a.Clauses[0].Exceptions = []treaty.Exception{{Kind: treaty.ExceptExercise, AheadNs: int64(time.Minute)}}
	})
	w := apitest.NewWith(t, f)
	w.Now = f.Net.Accord.Founded
	from := treaty.CountedNotice{Accord: old.Net.Digest, Notice: treaty.Notice{
		Kind: treaty.ExceptExercise, Party: "B", From: w.Now.Add(-time.Hour), Until: w.Now.Add(time.Hour),
	}}
	w.Config.NoticesBefore = func() []treaty.CountedNotice { return []treaty.CountedNotice{from} }
	w.Config.Before = func(read func(*view.Reader) error) error { return read(old.Server.Views) }
	w.Restart()
	w.Exception = treaty.ReasonException
	w.Judge(treaty.NoBreach, "", ledgertest.Place(48.05, 38.12), treaty.Hash{})
	w.Finish()
	list := apitest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts
	if len(list) != 1 || len(list[0].Notices) != 1 || list[0].Notices[0].Accord != old.Net.Digest {
		t.Errorf("%+v", list)
	}
	day := "/report/" + w.Now.Std().Format(time.DateOnly)
	r := apitest.Get[report.Report](t, w, day+"?format=json", 200)
	if len(r.Notices) != 1 || r.Before == nil || r.Before.Accord != old.Net.Digest || r.Breaches[0].Verdicts != 2 {
		t.Errorf("%+v", r)
	}
	if text := w.Request("GET", day+"?format=markdown").Body.String(); strings.Count(text, old.Net.Digest.Short()) != 2 {
		t.Error(text)
	}
}

// Two of four nations file one notice of training, a single nation files another, a third notice is filed too late, and
// one nation floods the ledger with notices. Would catch a verdict that omits the notice behind it, or lists one that
// only one nation filed, that came too late, or that covers another time.
func TestNoticesOfVerdicts(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		a.Clauses[0].Exceptions = []treaty.Exception{{Kind: treaty.ExceptExercise, AheadNs: int64(time.Minute)}}
	}))
	at := w.Now
	notice := func(zone string, from, until time.Duration) *treaty.Notice {
		return &treaty.Notice{
			Kind: treaty.ExceptExercise, Party: "A", Zone: zone, From: at.Add(from),
			Until: at.Add(until),
		}
	}
	drill, lie, over := notice("range", -time.Hour, time.Hour), notice("", -time.Hour, time.Hour),
		notice("range", -time.Hour, -time.Minute)
	late := notice("late", -time.Hour, time.Hour)
	for range 2 { // a repeat changes nothing
		w.Submit("DNK", drill)
		w.Submit("DNK", lie)
	}
	for i := range 2 * index.MaxNoticesRead {
		w.Submit("CZE", notice("noise", -time.Hour, time.Minute+time.Duration(i)))
	}
	w.Submit("AUT", drill)
	w.Submit("AUT", over)
	w.Submit("BEL", over)
	w.Submit("AUT", late)
	w.Judge(treaty.NoBreach, "", ledgertest.Place(48.05, 38.12), treaty.Hash{})
	w.Exception = treaty.ReasonException
	w.Judge(treaty.NoBreach, "", ledgertest.Place(48.05, 38.12), treaty.Hash{})
	w.Now = w.Now.Add(time.Hour / 2)
	w.Submit("BEL", late)
	w.Finish()
	list := apitest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts
	if len(list) != 2 || len(list[1].Notices) != 0 {
		t.Fatalf("%d verdicts; that it was no fire rests on %v", len(list), list[1].Notices)
	}
	got := list[0].Notices
	if len(got) != 1 || got[0].Notice != *drill || !slices.Equal(got[0].Nations, []treaty.Nation{"AUT", "DNK"}) {
		t.Errorf("rests on %+v", got)
	}
}

// Would catch a verdict that lists a notice which had ended before its act, or omits one that ended afterwards or
// that only one nation has ended.
func TestEndedNoticeIsNotListed(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, func(a *treaty.Accord) { a.Policy.Rules = 6 }))
	kind, before := treaty.ExceptReturnFire, w.Now
	notice := treaty.Notice{Kind: kind, Party: "A", From: before, Until: before.Add(time.Hour), Classes: kind.Excusable()}
	w.Submit("AUT", &notice)
	w.Submit("BEL", &notice)
	w.Advance(time.Minute)
	end := notice
	end.End = true
	w.Submit("BEL", &end)
	w.Advance(10 * time.Minute)
	w.Submit("CZE", &notice)
	w.Submit("CZE", &end)
	ended := w.Now.Add(w.Net.Accord.Policy.SealAhead())
	w.Finish()
	for act, want := range map[treaty.Time]int{before: 1, ended - 1: 1, ended: 0} {
		if got, err := w.Server.Index.Notices(act, notice.Until, index.End); err != nil || len(got) != want {
			t.Errorf("at %s: %v, %v", act, got, err)
		}
	}
}
