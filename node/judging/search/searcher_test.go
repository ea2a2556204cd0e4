package search

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// An event's first arrivals have expired, and the rest look like a new event. That happens when a jammed nation reveals
// late. Would catch a second verdict on the same shot.
func TestTailIsNoEvent(t *testing.T) {
	net := treatytest.New(4).Net
	j, err := attribution.New(attribution.Config{Net: net})
	if err != nil {
		t.Fatal(err)
	}
	at := treatytest.Founded.Add(time.Hour)
	whole := heardShot(net, at)
	tail := whole[len(whole)/3:]
	for name, c := range map[string]struct {
		Snapshot
		events int
	}{
		"the whole shot":             {Snapshot{Evidence: whole, From: at.Add(-time.Second), Until: never}, 1},
		"its tail, without a lead":   {Snapshot{Evidence: tail, Until: never}, 1},
		"its tail":                   {Snapshot{Evidence: tail, From: tail[0].Detection.Time.Value.Add(SoundTravel), Until: never}, 0},
		"the period before the shot": {Snapshot{Evidence: whole, Until: at.Add(-time.Second)}, 0},
	} {
		s := Searcher{Judge: j}
		if got := len(s.Find(&c.Snapshot, nil).Events); got != c.events {
			t.Errorf("%s: %d events, want %d", name, got, c.events)
		}
	}
}

// After an outage, an event may be the oldest of its search when it is first judged. Would catch a search that then
// lacks the blasts before it, such as the enemy's shot of which it is the landing.
func TestOldestEventHasItsNeighbours(t *testing.T) {
	net := treatytest.New(4).Net
	j, err := attribution.New(attribution.Config{Net: net})
	if err != nil {
		t.Fatal(err)
	}
	from, length := treatytest.Founded.Add(time.Hour), net.Accord.Policy.Window()
	at := from.Add(3 * time.Second)
	store, earlier := NewStore(net), heardShot(net, at.Add(time.Second-attribution.LandingWait))
	var batches []Batch
	for i, e := range slices.Concat(earlier, heardShot(net, at)) {
		b := &treaty.Batch{
			Nation: e.Nation, Window: treaty.WindowOf(e.Detection.Time.Value, length),
			Detections: []treaty.Detection{*e.Detection},
		}
		batches = append(batches, Batch{Batch: b, Seal: treaty.Hash{byte(i)}, Independent: true})
		store.Add(batches[i])
	}
	through := treaty.WindowOf(from.Add(LiveDepth), length)
	backfill := store.Backfill(from, from.Add(time.Minute), through)
	past, _ := backfill.Load(slices.Values(batches), slices.Values([]Batch{}))
	for name, in := range map[string]Snapshot{"live search": store.Live(through), "backfill": past} {
		s := Searcher{Judge: j}
		found := s.Find(&in, nil)
		if len(found.Events) != 1 || len(found.All) != 2 || len(found.All[0].Members) != len(earlier) {
			t.Errorf("%s: %d events to judge of %d; want 1, and the whole shot before it",
				name, len(found.Events), len(found.All))
		}
	}
}

// heardShot returns the arrivals of one shot, in time order, at twelve microphones of alternating nations 1 to 9 km
// away.
func heardShot(net *treaty.Network, at treaty.Time) (out []attribution.Evidence) {
	for i := range 12 {
		km := 1 + 8*float64(i)/11
		angle := 2.4 * float64(i)
		d := shotAt(fmt.Sprint("mic", i), at.Add(time.Duration(km/0.3405*1e9)))
		d.Time.SigmaNs = 10e6
		d.Pose.Position.LatE7 += int64(km * math.Cos(angle) / 111.2 * 1e7)
		d.Pose.Position.LonE7 += int64(km * math.Sin(angle) / 74.5 * 1e7)
		nation := net.Nations()[i%net.N]
		out = append(out, attribution.Evidence{
			Ref: treaty.Ref{Seal: treaty.HashOf(fmt.Append(nil, i))}, Nation: nation, Detection: &d, Independent: true,
		})
	}
	return out
}

// Would catch a cache that shares results between nodes with different evidence or notices.
func TestCacheKeysTellInputsApart(t *testing.T) {
	evidence := func(index uint32, independent bool) []attribution.Evidence {
		return []attribution.Evidence{{Ref: treaty.Ref{Seal: treaty.Hash{1}, Index: index}, Independent: independent}}
	}
	one, event, facts := evidence(1, true), &attribution.Event{Time: 5, Score: 2.5}, &treaty.LedgerFacts{Through: 7}
	seen := map[treaty.Hash]int{}
	for i, in := range []struct {
		evidence []attribution.Evidence
		*assessmentInputs
	}{
		{one, nil},
		{evidence(2, true), nil},
		{evidence(1, false), nil},
		{append(evidence(1, true), evidence(2, true)...), nil},
		{one, &assessmentInputs{event: event, facts: facts}},
		{one, &assessmentInputs{event: event, facts: facts, phase: LastLook}},
		{one, &assessmentInputs{event: event, facts: facts, area: new(treaty.Area)}},
		{one, &assessmentInputs{event: event, facts: facts, omitted: evidence(3, true)}},
		{one, &assessmentInputs{event: event, facts: &treaty.LedgerFacts{Through: 8}}},
		{one, &assessmentInputs{event: &attribution.Event{Time: 5, Score: 2.6}, facts: facts}},
		{one, &assessmentInputs{
			event: event, facts: &treaty.LedgerFacts{Through: 7, Filings: []treaty.Filing{{Record: treaty.Hash{3}}}},
		}},
	} {
		key := in.key(evidenceHash(in.evidence))
		if before, known := seen[key]; known {
			t.Errorf("inputs %d and %d have one key", before, i)
		}
		seen[key] = i
		if in.key(evidenceHash(in.evidence)) != key {
			t.Errorf("input %d has two keys", i)
		}
	}
}

// Would catch a cache through which a node gets the result of a node with another history. An incremental search that
// depends on its history would then go unnoticed in every simulation.
func TestCacheTellsHistoriesApart(t *testing.T) {
	net := treatytest.New(4).Net
	j, err := attribution.New(attribution.Config{Net: net})
	if err != nil {
		t.Fatal(err)
	}
	results := map[treaty.Hash]any{}
	s := Searcher{Judge: j, Cache: func(key treaty.Hash, compute func() any) any {
		if results[key] == nil {
			results[key] = compute()
		}
		return results[key]
	}}
	at := treatytest.Founded.Add(time.Hour)
	in := Snapshot{Evidence: heardShot(net, at), Until: never, NewSince: at}
	first := s.Find(&in, nil)
	s.Find(&in, nil)
	s.Find(&in, first.Events)
	in.NewSince = at.Add(time.Minute)
	s.Find(&in, first.Events)
	if len(first.Events) != 1 || len(results) != 3 {
		t.Errorf("%d events, and %d results for 3 histories", len(first.Events), len(results))
	}
}
