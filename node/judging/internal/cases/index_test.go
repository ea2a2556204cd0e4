package cases

import (
	"encoding/binary"
	"slices"
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// trackOpen adds an Open incident that cites one detection of an unknown seal.
func trackOpen(m *Machine, number int, orderedAt treaty.Time) *incident {
	id := treaty.HashOf(binary.BigEndian.AppendUint32(nil, uint32(number)))
	c := &incident{
		Incident: &treaty.Incident{Time: orderedAt, Cites: treaty.NewCites([]treaty.Ref{{Seal: id}})},
		id:       id, state: Open, orderedAt: orderedAt,
	}
	m.track(c)
	return c
}

// Would catch a query that misses an incident ordered out of sequence or about a standing weapon, one that visits
// thousands of old incidents, and an index that keeps what is beyond the horizon.
func TestNearInTime(t *testing.T) {
	m := newWorld(t, treatytest.New(4), 0).machine
	var all []*incident
	for i := range 100 {
		all = append(all, trackOpen(m, i, start.Add(time.Duration(i*37%100)*time.Minute)))
	}
	e := &event{Time: start.Add(80 * time.Minute)}
	near := m.nearInTime(e)
	for _, c := range all {
		if got := slices.Contains(near, c); got != (c.orderedAt >= e.Time.Add(-citedAhead)) {
			t.Errorf("ordered %s after the event: near is %v", c.orderedAt.Sub(e.Time), got)
		}
	}
	e.Act = treaty.ActPresence
	if len(m.nearInTime(e)) != 100 {
		t.Error("a weapon that was seen long ago is left out")
	}
	m.Step(time.Time{}, HorizonMoved{start.Add(50 * time.Minute)})
	x := m.incidents
	for _, left := range []int{len(x.byID), len(x.byTime), len(x.byCite), len(x.open), len(x.byCase[treaty.Hash{}])} {
		if left != 50 {
			t.Errorf("an index holds %d incidents, want 50", left)
		}
	}
}

// A backfilled minute can be an hour old. Would catch a machine that then visits all incidents of that hour after each
// verdict, and one that skips the incidents about that minute.
func TestRecent(t *testing.T) {
	w := newWorld(t, treatytest.New(4), 0)
	m, final := w.machine, w.FinalTime()
	var all []*incident
	for i := range 120 {
		all = append(all, trackOpen(m, i, final.Add(-time.Duration(i)*time.Minute)))
	}
	m.Step(time.Time{}, EventsFound{Events: []event{
		{Time: final.Add(-time.Hour), Members: []treaty.Ref{{Seal: all[60].id}}},
		{Time: final.Add(-time.Minute), Members: []treaty.Ref{{Seal: all[1].id}}},
	}})
	got := m.recent()
	if !slices.Contains(got, all[60]) || !slices.Contains(got, all[1]) || len(got) > 15 {
		t.Errorf("%d of %d incidents, the old event's among them: %v", len(got), len(all), slices.Contains(got, all[60]))
	}
}

// BenchmarkIncidentFlood measures the work after each search when f = 11 nations have used their whole quota of
// incidents on invented events.
func BenchmarkIncidentFlood(b *testing.B) {
	w := newWorld(b, treatytest.New(4), 0)
	for i := range 11 * tally.MaxProposals {
		w.machine.incidents.setAnswer(trackOpen(w.machine, i, start), &answer{})
	}
	events := make([]event, 50)
	for i := range events {
		events[i].Time = start
		for k := range uint32(20) {
			events[i].Members = append(events[i].Members, treaty.Ref{Seal: treaty.HashOf([]byte{byte(i)}), Index: k})
		}
	}
	for b.Loop() {
		w.machine.Step(w.now, EventsFound{Events: events})
		w.machine.Step(w.now, Tick{})
	}
}
