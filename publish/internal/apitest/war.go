package apitest

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// War is a World with a public log and a line of 1,000 km, along which both parties fire.
type War struct {
	*World
	random *rand.Rand
}

// NewWar returns a War with an empty ledger in memory.
func NewWar(t testing.TB, seed uint64) *War {
	return &War{NewWith(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Inquiring(a)
		treatytest.ConsultingNewest(a)
		a.Policy.Publish = treaty.PublishFindings
		a.Lines[0].Vertices = []treaty.Position{ledgertest.Place(48, 25.5), ledgertest.Place(48, 39)}
		a.Stretches = []treaty.Stretch{{ID: "west", ToMm: 400e6}, {ID: "east", FromMm: 400e6, ToMm: 950e6}}
	})), rand.New(rand.NewPCG(seed, 0))}
}

// OpenWar continues the War whose store is in a folder, or begins one there.
func OpenWar(t testing.TB, dir string, memTableBytes uint64) *War {
	w := NewWar(t, 0)
	w.OpenOnDisk(dir, memTableBytes)
	w.random = rand.New(rand.NewPCG(uint64(w.Now), 0))
	network := w.status()
	w.Config.Network, w.Config.Founding = func() view.Network { return network }, w.Fixture.Founding()
	w.attach()
	w.CatchUp()
	return w
}

// Fight adds whole hours with about perDay verdicts a day, in series of one to six rounds. Half are breaches, and one
// series of breaches in fifty is withdrawn.
func (w *War) Fight(hours, perDay int) {
	const meanRounds = 3.5
	windows := int(time.Hour / w.Net.Accord.Policy.Window())
	for range hours {
		start := w.Window
		offsets := w.random.Perm(windows - 1)[:int(float64(perDay)/24/meanRounds+w.random.Float64())]
		slices.Sort(offsets)
		var mistaken []treaty.Hash
		for _, offset := range offsets {
			w.Window = start + treaty.Window(offset)
			w.Advance(0) // the tally rejects a seal that is far ahead of ledger time
			mistaken = append(mistaken, w.series()...)
		}
		if mistaken != nil {
			w.Finish()
		}
		for _, id := range mistaken {
			at, _, _ := w.Ledger.Find(id)
			w.Withdraw(ledgertest.Must(w.Ledger.Entry(at)))
		}
		w.Window = start
		w.Advance(time.Hour)
		w.Finish()
	}
}

// series judges the rounds that one gun has just fired, and returns the verdicts that are to be withdrawn.
func (w *War) series() (mistaken []treaty.Hash) {
	finding := []treaty.Finding{
		treaty.Breach, treaty.Breach, treaty.Breach, treaty.Inconclusive, treaty.Inconclusive, treaty.NoBreach,
	}[w.random.IntN(6)]
	north, party := 0.3*w.random.Float64()-0.15, treaty.Party("")
	if finding == treaty.Breach {
		if party = "B"; north > 0 {
			party = "A"
		}
	}
	place, wrong := ledgertest.Place(48+north, 25.5+13.5*w.random.Float64()), w.random.IntN(50) == 0
	rounds := w.SealEvents(1 + w.random.IntN(6))
	for i, cites := range rounds {
		at := w.Now.Add(time.Duration(i-len(rounds)) * 20 * time.Second)
		incident := w.JudgeIncident(finding, party, &treaty.Incident{Time: at, Position: place, Cites: cites})
		if id, ok := w.TallyVerdict(incident.ID); !ok {
			w.T.Fatalf("the tally has no verdict on the round at %s", at)
		} else if wrong && party != "" {
			mistaken = append(mistaken, id)
		}
	}
	return mistaken
}

// StoreDays stores the past days in the index, as a running server does in the background.
func (w *War) StoreDays() {
	for _, day := range ledgertest.Must(w.Server.Views.PastDays(0)) {
		if err := w.Server.Views.StoreDay(day); err != nil {
			w.T.Fatal(err)
		}
	}
}
