package view_test

import (
	"slices"
	"testing"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a verdict that the duty officer's status omits or lists twice, and an ended consultation that is still
// listed.
func TestRecent(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, treatytest.Consulting))
	first := w.Judge(treaty.Breach, "A", ledgertest.Place(48.015, 37.902), treaty.Hash{})
	w.Finish()
	half, noon := w.Server.Index.Indexed(), w.Now
	w.Judge(treaty.Inconclusive, "", ledgertest.Place(47.97, 38.05), treaty.Hash{})
	w.Judge(treaty.Breach, "B", ledgertest.Place(47.97, 38.05), treaty.Hash{})
	w.Finish()
	outcomes := func(from, to uint64, since treaty.Time, limit int) (out []treaty.Finding) {
		t.Helper()
		list, err := w.Server.Index.Recent(from, to, since, limit)
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range list {
			out = append(out, v.Verdict.Outcome)
		}
		return out
	}
	all := w.Server.Index.Indexed()
	for _, c := range []struct {
		from, to uint64
		since    treaty.Time
		limit    int
		want     []treaty.Finding
	}{
		{0, all, 0, 9, []treaty.Finding{treaty.Breach, treaty.Inconclusive, treaty.Breach}},
		{0, half, 0, 9, []treaty.Finding{treaty.Breach}},
		{half, all, 0, 9, []treaty.Finding{treaty.Inconclusive, treaty.Breach}},
		{all, all, 0, 9, nil},
		{0, all, 0, 1, []treaty.Finding{treaty.Breach}},
		{0, all, noon + 1, 9, []treaty.Finding{treaty.Inconclusive, treaty.Breach}},
	} {
		if got := outcomes(c.from, c.to, c.since, c.limit); !slices.Equal(got, c.want) {
			t.Errorf("[%d, %d) since %s, at most %d: %v, want %v", c.from, c.to, c.since, c.limit, got, c.want)
		}
	}
	if id, _ := w.TallyVerdict(first.ID); id != ledgertest.Must(w.Server.Index.Recent(0, half, 0, 1))[0].ID {
		t.Error("the verdict has another id")
	}
	open := ledgertest.Must(w.Server.Views.Consulting())
	if len(open) != 2 {
		t.Fatalf("%d consultations, want 2", len(open))
	}
	for _, stance := range []treaty.Stance{treaty.StanceAffirm, treaty.StanceClose} {
		for _, k := range []treaty.Nation{"AUT", "BEL", "CZE"} {
			w.Answer(k, treaty.Answer{Consultation: open[0].ID, Number: uint64(stance), Stance: stance})
		}
	}
	w.Finish()
	if left := ledgertest.Must(w.Server.Views.Consulting()); len(left) != 1 || left[0].ID != open[1].ID {
		t.Errorf("one was closed: %+v", left)
	}
}
