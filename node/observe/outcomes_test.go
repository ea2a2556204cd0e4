package observe

import (
	"maps"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/treaty"
)

// Would catch a start that reads every verdict's row, and counts by outcome that a restart loses or doubles.
func TestStartReadsNoVerdicts(t *testing.T) {
	w := newWorld(t)
	for i, finding := range []treaty.Finding{treaty.Breach, treaty.Breach, treaty.Inconclusive} {
		party := map[treaty.Finding]treaty.Party{treaty.Breach: "A"}[finding]
		w.judge(finding, party, place(48, 37+float64(i)/10), treaty.Hash{})
		if i > 0 {
			w.finish()
		}
	}
	cfg := w.srv.cfg
	start := func() {
		cfg.Registerer = prometheus.NewRegistry()
		w.srv = must(New(cfg))
	}
	few := testing.AllocsPerRun(3, start)
	want := map[treaty.Finding]int{treaty.Breach: 2, treaty.NoBreach: 0, treaty.Inconclusive: 1}
	if got := w.srv.Outcomes(); !maps.Equal(got, want) {
		t.Errorf("outcomes after a restart: %v, want %v", got, want)
	}
	const more = 2000
	for i := range uint64(more) {
		row := rowOf(1000+i, &treaty.Verdict{Outcome: treaty.Breach, Party: "A", Clause: "1.2"}, 30)
		if err := w.db.Set(ledgerKey(kindVerdict, be64(row.index)), row.encode(), nil); err != nil {
			t.Fatal(err)
		}
	}
	if many := testing.AllocsPerRun(3, start); many > few+more/10 {
		t.Errorf("a start makes %.0f allocations with 3 verdicts, and %.0f with %d more", few, many, more)
	}
}
