package view_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"truceline/publish/index"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/standing"
	"truceline/publish/view"
	"truceline/treaty"
)

// restart restarts a War's server. It returns the verdicts, and the counter of the entries that the server reads.
func restart(w *apitest.War) ([]index.FinalVerdict, *countingLog) {
	all, log := ledgertest.Must(w.Server.Index.Recent(0, index.End, 0, 10_000)), &countingLog{Log: w.Config.Ledger}
	w.Config.Ledger = log
	w.Restart()
	return all, log
}

// Would catch a list, a cell or a day that a search wrongly skips, a search that decodes verdicts, and one that goes on
// without its request. The slow twin tests every verdict.
func TestSearchReadsOnlyRows(t *testing.T) {
	t.Parallel()
	w := apitest.NewWar(t, 4)
	w.Fight(4*24, 150)
	all, log := restart(w)
	x, random := w.Server.Index, rand.New(rand.NewPCG(3, 4))
	for range 400 {
		f := []view.Filter{
			{},
			{Party: "A"},
			{Withdrawn: true},
			{Clause: "1", Origin: "B"},
			{Outcome: treaty.Inconclusive},
			{Basis: new(treaty.BasisMeasured)},
			{Basis: new(treaty.BasisInquiry)},
			{Current: true},
		}[random.IntN(8)]
		some := all[random.IntN(len(all))].Verdict
		lat, lon := some.Position.Degrees()
		size := random.ExpFloat64() / 10
		switch random.IntN(5) {
		case 0:
			f.Near = &view.Near{Lat: lat + size/2, Lon: lon - size, Km: 100 * size}
		case 1:
			f.Box = &view.Box{West: lon, South: lat - size, East: lon + size, North: lat}
		case 2:
			f.Box = &view.Box{West: lon + size, South: lat, East: lon, North: 90} // across the antimeridian
		}
		if random.IntN(2) == 0 {
			f.From = some.Time
		}
		if random.IntN(2) == 0 {
			f.Until = some.Time.Add(time.Duration(1+random.IntN(50)) * time.Hour)
		}
		before, limit := random.Uint64N(2*x.Indexed()), 1+random.IntN(60)
		var want []uint64
		for _, v := range slices.Backward(all) {
			if v.Index < before && len(want) < limit && f.Matches(v.Verdict) &&
				(!f.Current || ledgertest.Must(x.Status(v)).Stands()) {
				want = append(want, v.Index)
			}
		}
		log.read = 0
		got := ledgertest.Must(x.Matching(t.Context(), &f, 0, before, limit))
		if !slices.Equal(got, want) || log.read > 0 && !f.Current {
			t.Fatalf("%+v: %v after reading %d entries, want %v", f, got, log.read, want)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := x.Matching(ctx, &view.Filter{Party: "A"}, 0, index.End, 1); !errors.Is(err, context.Canceled) {
		t.Errorf("without its request, a search gives %v", err)
	}
}

// Would catch a consultation that searches for its breaches after a restart, or counts one for each of its triggers.
func TestGroundsAreStored(t *testing.T) {
	t.Parallel()
	w := apitest.NewWar(t, 5)
	w.Fight(6, 3000)
	step := w.Net.Accord.Policy.SealAhead() // a longer step would count as an outage, and postpone the next round
	for range 3 * oneDay / step {
		w.Advance(step)
	}
	w.Publish()
	all, log := restart(w)
	c := apitest.Get[view.ConsultationList](t, w.World, "/v1/consultations?party=A", 200).Consultations[0]
	if log.read > len(all)/2 {
		t.Errorf("%d entries are read for %d breaches", log.read, len(c.Breaches))
	}
	x := w.Server.Index
	entries := ledgertest.Must(index.Load(ledgertest.Must(x.Events(c.ID, index.End, 1000)), x.Event))
	want := slices.DeleteFunc(all, func(v index.FinalVerdict) bool {
		return !slices.ContainsFunc(entries, func(e index.Event) bool {
			return e.Withdrawn == v.ID || e.Grounds != nil && v.Index < e.Index &&
				standing.MeetsTrigger(v.Verdict, e.Consultation, index.FindTrigger(w.Net.Accord, e.Grounds.Trigger))
		})
	})
	sameID := func(b view.Breach, v index.FinalVerdict) bool { return b.ID == v.ID }
	if c.MoreBreaches == 0 || c.MoreBreaches+len(c.Breaches) != len(want) ||
		!slices.EqualFunc(c.Breaches, want[c.MoreBreaches:], sameID) {
		t.Errorf("%d and %d more breaches, want %d", len(c.Breaches), c.MoreBreaches, len(want))
	}
}
