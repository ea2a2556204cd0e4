package observetest

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"truceline/consensus/ledger"
	"truceline/node/internal/ledgertest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// War is a World with a public log and a line of 1,000 km. Its ledger takes verdicts without their signed records,
// which makes a month of heavy fire in seconds. Consultations do not count those verdicts.
type War struct {
	*World
	// Verdicts holds the verdicts that Fight has made, oldest first.
	Verdicts []*treaty.Verdict

	random  *rand.Rand
	pending [][]byte
	models  []*treaty.Verdict
}

// forger is the tally, which also derives the entries that a War has queued.
type forger struct {
	ledger.Machine
	war    *War
	forged uint64
}

func (f *forger) Apply(r *treaty.Record) (bool, [][]byte) {
	taken, derived := f.Machine.Apply(r)
	if taken {
		derived, f.forged = append(derived, f.war.pending...), f.forged+uint64(len(f.war.pending))
		f.war.pending = nil
	}
	return taken, derived
}

func (f *forger) Published() uint64     { return f.Machine.Published() + f.forged }
func (f *forger) Clone() ledger.Machine { return &forger{f.Machine.Clone(), f.war, f.forged} }

// NewWar returns a War with the verdicts of one night, which the tally has derived.
func NewWar(t testing.TB, seed uint64) *War {
	w := &War{random: rand.New(rand.NewPCG(seed, 0))}
	w.World = NewWith(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Consulting(a)
		treatytest.Inquiring(a)
		a.Policy.Publish = treaty.PublishFindings
		a.Lines[0].Vertices = []treaty.Position{ledgertest.Place(48, 25.5), ledgertest.Place(48, 39)}
		a.Stretches = []treaty.Stretch{{ID: "west", ToMm: 400e6}, {ID: "east", FromMm: 400e6, ToMm: 950e6}}
	}))
	cfg := w.LedgerConfig()
	tally := cfg.New
	cfg.New = func() ledger.Machine { return &forger{Machine: tally(), war: w} }
	w.Ledger = ledgertest.Must(ledger.Open(cfg))
	w.attach()
	w.World.World.Night()
	w.Publish()
	for _, v := range ledgertest.Must(w.Server.Index.Recent(0, w.Server.Index.Indexed(), 0, 5)) {
		if v.Verdict.Amends.IsZero() {
			w.models = append(w.models, v.Verdict)
		}
	}
	return w
}

// Fight adds whole hours with about perDay verdicts a day, in series of one to six rounds. About half are breaches,
// and one series in fifty is withdrawn.
func (w *War) Fight(hours, perDay int) {
	const meanRounds = 3.5
	for range hours {
		for range int(float64(perDay)/24/meanRounds + w.random.Float64()) {
			w.series(w.Now.Add(time.Duration(w.random.Int64N(int64(time.Hour)))))
		}
		w.Advance(time.Hour)
		w.Finish()
	}
}

func (w *War) series(at treaty.Time) {
	model := w.models[w.random.IntN(len(w.models))]
	if w.random.IntN(3) == 0 {
		model = w.models[slices.IndexFunc(w.models, func(v *treaty.Verdict) bool { return v.Party != "" })]
	}
	north, withdrawn := 0.3*w.random.Float64()-0.15, w.random.IntN(50) == 0
	place := ledgertest.Place(48+north, 25.5+13.5*w.random.Float64())
	for round := range 1 + w.random.IntN(6) {
		v := *model
		v.Incident, v.Case = treaty.HashOf(binary.AppendUvarint(nil, w.random.Uint64())), treaty.Hash{}
		v.Time, v.Position = at.Add(time.Duration(round)*20*time.Second), place
		v.LedgerTime = w.Net.Accord.Policy.PublicTime(w.Now.Add(time.Hour))
		if v.Party != "" && north > 0 {
			v.Party = "A"
		}
		if id := w.queue(v); withdrawn && v.Party != "" {
			v.Amends, v.Withdrawn, v.Outcome, v.Party, v.Clause = id, true, treaty.Inconclusive, "", ""
			w.queue(v)
		}
	}
}

func (w *War) queue(v treaty.Verdict) treaty.Hash {
	entry := w.Net.VerdictEntry(&v)
	w.pending, w.Verdicts = append(w.pending, entry), append(w.Verdicts, &v)
	return treaty.HashOf(entry)
}
