package sim

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"text/tabwriter"
	"time"

	"truceline/internal/fullset"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// finals records the times at which a nation's FINAL ledger reached each size.
type finals struct {
	at    []treaty.Time
	sizes []uint64
}

// watchFinals samples the size of seat i's FINAL ledger until stop is called.
func (w *World) watchFinals(i int) (stop func() *finals) {
	f, end, done := &finals{}, make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		for last := uint64(0); ; {
			select {
			case <-end:
				return
			case <-time.After(50 * time.Millisecond):
			}
			if n := w.seats[i].up(); n != nil {
				if size := n.Network().Node.CosignedSize; size > last {
					last = size
					f.at, f.sizes = append(f.at, w.now()), append(f.sizes, size)
				}
			}
		}
	}()
	return func() *finals { close(end); <-done; return f }
}

// of returns the time at which the entry at index became FINAL, or 0 if it did not.
func (f *finals) of(index uint64) treaty.Time {
	i, _ := slices.BinarySearch(f.sizes, index+1)
	if i == len(f.at) {
		return 0
	}
	return f.at[i]
}

// stages holds the times at which an event was proposed, last attested and FINAL. Each counts from the moment when its
// sound reached the last sensor in range.
type stages struct {
	id                      string
	proposed, called, final time.Duration
}

// stagesOf reads the stages of each finding from the ledger of a stopped node.
func (w *World) stagesOf(i int, night *scenario.Run, f *finals) (out []stages) {
	w.t.Helper()
	ch, done, err := w.chain(w.seats[i], nil)
	if err != nil {
		w.t.Fatal(err)
	}
	defer done()
	proposed, called := map[treaty.Hash]treaty.Time{}, map[treaty.Hash]treaty.Time{}
	index := uint64(0)
	for e, err := range ch.Entries() {
		if err != nil {
			w.t.Fatal(err)
		}
		at := index
		index++
		if treaty.IsDerived(e) {
			v, err := w.Net.ParseVerdict(e)
			if err != nil || v.Outcome == treaty.Inconclusive {
				continue
			}
			for _, row := range scenario.Score(night.Truth, []scenario.Judged{scenario.JudgedOf("", v, f.of(at))}).Rows {
				if row.Event != nil && row.Verdict != nil {
					heard := row.Event.LastArrival
					out = append(out, stages{
						row.Event.ID, proposed[v.Incident].Sub(heard),
						called[v.Incident].Sub(heard), row.Beyond,
					})
				}
			}
			continue
		}
		r, err := w.Net.ParseRecord(e)
		switch {
		case err != nil:
			w.t.Fatal(err)
		case r.Incident != nil:
			proposed[r.ID] = r.Time
		case r.Attestation != nil:
			called[r.Attestation.Incident] = r.Time
		}
	}
	return out
}

// quantile returns the p-quantile of each stage separately.
func quantile(all []stages, p float64) (q stages) {
	at := func(of func(*stages) *time.Duration) {
		var ds []time.Duration
		for i := range all {
			ds = append(ds, *of(&all[i]))
		}
		slices.Sort(ds)
		*of(&q) = ds[int(math.Ceil(p*float64(len(ds))))-1]
	}
	for _, of := range stageFields {
		at(of)
	}
	return q
}

// stageFields holds an accessor for each stage, in chronological order.
var stageFields = []func(*stages) *time.Duration{
	func(s *stages) *time.Duration { return &s.proposed }, func(s *stages) *time.Duration { return &s.called },
	func(s *stages) *time.Duration { return &s.final },
}

// tableOf formats the stages and their quantiles as a table.
func tableOf(all []stages) string {
	var b strings.Builder
	t := tabwriter.NewWriter(&b, 0, 8, 2, ' ', 0)
	fmt.Fprintln(t, "after the last sensor could hear it:\tproposed\tattested\tFINAL")
	line := func(name string, s stages) {
		fmt.Fprint(t, name)
		for _, of := range stageFields {
			fmt.Fprintf(t, "\t%.1f s", of(&s).Seconds())
		}
		fmt.Fprintln(t)
	}
	for _, s := range all {
		line(s.id, s)
	}
	line("50 %", quantile(all, 0.5))
	line("99 %", quantile(all, 0.99))
	_ = t.Flush() // writing to a strings.Builder cannot fail
	return b.String()
}

// Single shots are fired on an otherwise silent line, so no records are submitted and ledger time stands still between
// them. Would catch a verdict that waits for the next heartbeat, or for sensors that cannot change it.
func TestVerdictWithinSeconds(t *testing.T) {
	fullset.Only(t, "long nights of virtual time")
	synctest.Test(t, func(t *testing.T) {
		w := New(t, Options{Nations: 7, Scenario: "night"})
		w.StartAll()
		w.Ready()
		stop := w.watchFinals(0)
		night := w.playAs(func(s *scenario.Scenario) {
			s.Noise, s.Faults, s.Events, s.Sensors.StatusEvery = scenario.Noise{}, nil, nil, time.Hour
			for k, e := range []scenario.EventSpec{
				{Kind: scenario.KindMortar, OffM: 800},
				{Kind: scenario.KindArtillery, OffM: 1000},
				{Kind: scenario.KindMortar, OffM: 1400},
				{Kind: scenario.KindArtillery, OffM: 1600},
				{Kind: scenario.KindSmallArms, OffM: 600},
				{Kind: scenario.KindMortar, OffM: 2000},
			} {
				e.ID, e.Side, e.At, e.AlongKm = fmt.Sprintf("e%d", k), []string{"A", "B"}[k%2],
					time.Duration(30+80*k)*time.Second, float64(5+3*k)
				s.Events = append(s.Events, e)
			}
			s.Duration = 9 * time.Minute
		}, nil)
		w.playing.Wait()
		time.Sleep(night.Ends.Sub(treaty.TimeOf(time.Now())) + 30*time.Second)
		w.Settle(time.Minute)
		f := stop()
		if table := scenario.Score(night.Truth, w.standing(0)); !table.OK() {
			t.Errorf("a breach that did not happen:\n%s", table)
		}
		w.Close()
		all := w.stagesOf(0, night, f)
		t.Logf("\n%s", tableOf(all))
		if len(all) < 5 {
			t.Errorf("%d findings on 6 shots", len(all))
		}
		if p50, p99 := quantile(all, 0.5).final, quantile(all, 0.99).final; p50 > 8*time.Second || p99 > 20*time.Second {
			t.Errorf("FINAL %s after the last sensor could hear it, and once %s", p50, p99)
		}
	})
}

// Two claps of thunder and a shot. Would catch needless incidents about the thunder, and a shot that is mistaken for
// thunder.
func TestNobodyIsAskedAboutThunder(t *testing.T) {
	fullset.Only(t, "long nights of virtual time")
	synctest.Test(t, func(t *testing.T) {
		w := New(t, Options{Scenario: "night"})
		w.StartAll()
		w.Ready()
		night := w.playAs(func(s *scenario.Scenario) {
			s.Duration = 4 * time.Minute
			s.Events = []scenario.EventSpec{
				{ID: "t1", Kind: scenario.KindThunder, Side: "A", At: 30 * time.Second, AlongKm: 4, OffM: 5000},
				{ID: "t2", Kind: scenario.KindThunder, Side: "B", At: 110 * time.Second, AlongKm: 22, OffM: 4200},
				{ID: "a1", Kind: scenario.KindMortar, Side: "A", At: 190 * time.Second, AlongKm: 16.8, OffM: 1200},
			}
		}, nil)
		w.expectVerdicts(night)
		if vs := w.Verdicts(0); len(vs) > 4 {
			t.Errorf("%d verdicts on one shot and two claps of thunder:\n%s", len(vs),
				scenario.Score(night.Truth, w.standing(0)))
		}
		w.End()
	})
}
