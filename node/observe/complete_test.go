package observe

import (
	"slices"
	"testing"
	"time"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// countOf reads a count as an observer does: under a quorum's checkpoint.
func (w *world) countOf(c *CountView) *treaty.HourlyCount {
	w.t.Helper()
	if c == nil {
		return nil
	}
	n, err := w.f.Net.ParseHourlyCount(c.Entry)
	if err != nil {
		w.t.Fatal(err)
	}
	policy, err := torchwood.ParsePolicy(w.f.Net.Policy())
	if err == nil {
		err = torchwood.VerifyProof(policy, tlog.RecordHash(c.Entry), []byte(c.Proof))
	}
	if err != nil {
		w.t.Errorf("the count at %d is not proven: %v", c.Index, err)
	}
	return n
}

// pass lets time go by in which nothing is sealed.
func (w *world) pass(d time.Duration) {
	w.t.Helper()
	w.window += treaty.Window(d / w.f.Net.Accord.Policy.Window())
	w.now = w.window.End(w.f.Net.Accord.Policy.Window())
	for _, k := range w.f.Net.Nations() {
		w.say(k, &treaty.Remark{Text: "here"})
	}
}

// Would catch a list that calls itself whole and leaves out a verdict or a consultation, and a proof of it that does
// not hold.
func TestComplete(t *testing.T) {
	w := newWorldOf(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	w.night()
	first := get[VerdictList](t, w, "/v1/verdicts", 200).Verdicts
	w.pass(time.Hour)
	w.judge(treaty.Breach, "B", place(47.97, 38.05), treaty.Hash{})
	w.pass(time.Hour)
	w.finish()

	all := get[CompleteView](t, w, "/v1/complete", 200)
	until := w.countOf(&all.Until)
	if err := until.Whole(nil, all.Verdicts, all.Others); err != nil || len(all.Verdicts) != 6 || len(all.Others) == 0 || all.From != nil {
		t.Errorf("%d verdicts, %d others: %v", len(all.Verdicts), len(all.Others), err)
	}
	short := get[CompleteView](t, w, "/v1/complete?verdicts=0", 200)
	if len(short.Verdicts) > 0 || len(short.Others) != len(all.Others) {
		t.Errorf("without verdicts: %d verdicts, %d others", len(short.Verdicts), len(short.Others))
	}
	for name, verdicts := range map[string][]treaty.Hash{
		"one is left out":         slices.Delete(slices.Clone(all.Verdicts), 2, 3),
		"one is another":          slices.Concat(all.Verdicts[:5], []treaty.Hash{{1}}),
		"two have changed places": slices.Concat(all.Verdicts[:4], []treaty.Hash{all.Verdicts[5], all.Verdicts[4]}),
	} {
		if until.Whole(nil, verdicts, all.Others) == nil {
			t.Errorf("a list is called whole where %s", name)
		}
	}
	if until.Whole(nil, all.Verdicts, all.Others[1:]) == nil {
		t.Error("a list is called whole without a consultation")
	}

	later := get[CompleteView](t, w, "/v1/complete?hours=1", 200)
	if err := w.countOf(&later.Until).Whole(w.countOf(later.From), later.Verdicts, later.Others); err != nil || len(later.Verdicts) != 1 {
		t.Errorf("in the last hour: %d verdicts: %v", len(later.Verdicts), err)
	}
	if slices.Contains(later.Verdicts, first[0].ID) {
		t.Error("a verdict from before the first count is among those since")
	}
}

// Under older rules nobody can say that a list is whole, and a node must not.
func TestNotComplete(t *testing.T) {
	w := newWorld(t)
	w.night()
	if got := w.ask("GET", "/v1/complete"); got.Code != 404 {
		t.Errorf("%d %s", got.Code, got.Body)
	}
}
