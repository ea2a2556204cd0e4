package pool

import (
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// authors adds signed records to a pool.
type authors struct {
	t    *testing.T
	fix  *treatytest.Fixture
	pool *Pool
	seq  map[treaty.Nation]uint64
}

func newAuthors(t *testing.T) *authors {
	f := treatytest.New(4)
	return &authors{t, f, New(f.Net), map[treaty.Nation]uint64{}}
}

// add adds count records of about 1 kB, signed from first on at intervals of every.
func (a *authors) add(k treaty.Nation, count int, first, every time.Duration) {
	for i := range count {
		a.seq[k]++
		r, err := a.fix.Signers[k].SignRecord(a.seq[k], treatytest.Founded.Add(first+time.Duration(i)*every),
			&treaty.Remark{Text: strings.Repeat("x", 900)})
		if err == nil {
			_, err = a.pool.Add(r, time.Now())
		}
		if err != nil {
			a.t.Fatal(err)
		}
	}
}

// pack returns the records of the next entry.
func (a *authors) pack() (rs []*treaty.Record) {
	entry := a.pool.Pack()
	if entry == nil {
		return nil
	}
	raws, err := SplitEntry(entry)
	if err != nil {
		a.t.Fatal(err)
	}
	for _, raw := range raws {
		r, err := treaty.ParseRecord(raw)
		if err != nil {
			a.t.Fatal(err)
		}
		rs = append(rs, r)
	}
	return rs
}

func countBy(rs []*treaty.Record, k treaty.Nation) int {
	return len(slices.DeleteFunc(slices.Clone(rs), func(r *treaty.Record) bool { return r.Nation != k }))
}

// After an outage each author's backlog arrives in one piece. Would catch an order by turns or by arrival, in which
// ledger time passes the seals of the nation that has the most, or that arrives last.
func TestBacklogIsPackedByTime(t *testing.T) {
	a := newAuthors(t)
	for _, k := range []treaty.Nation{"AUT", "BEL", "CZE"} {
		a.add(k, 4, 0, time.Minute)
	}
	a.add("DNK", 120, 0, 2*time.Second)
	var times []treaty.Time
	for rs := a.pack(); rs != nil; rs = a.pack() {
		for _, r := range rs {
			times = append(times, r.Time)
		}
	}
	if len(times) != 132 || !slices.IsSorted(times) {
		t.Errorf("%d records are packed, of 132; in the order of their times: %t", len(times), slices.IsSorted(times))
	}
}

// Would catch an author that starves the others with a steady supply of backdated records.
func TestBackdatingStarvesNobody(t *testing.T) {
	a := newAuthors(t)
	a.add("AUT", 100, -time.Hour, 0)
	a.add("BEL", 1, 0, 0)
	for range 2 {
		if countBy(a.pack(), "BEL") > 0 {
			return
		}
		a.add("AUT", 100, -time.Hour, 0)
	}
	t.Error("a record waits behind records that arrived later")
}

// Would catch a flood that delays other authors or counts in full against the leader, and a flooding author that gets
// no turn and so makes the leader look like a censor.
func TestFloodTakesTurns(t *testing.T) {
	a := newAuthors(t)
	a.add("AUT", 700, -time.Hour, 0)
	a.add("BEL", 100, 0, 0)
	if got := a.pool.Orderable(); got[0] < 400 || got[0] > Share/900 || !slices.Equal(got[1:], []uint64{100, 0, 0}) {
		t.Errorf("orderable: %v", got)
	}
	rs := a.pack()
	if flood, other := countBy(rs, "AUT"), countBy(rs, "BEL"); flood < 25 || other < 25 {
		t.Errorf("an entry has %d records of the flood and %d others", flood, other)
	}
}

// Would catch a record behind a gap, which no leader can order, that counts as backlog and makes the leader look slow.
func TestOrderableStopsAtAGap(t *testing.T) {
	a := newAuthors(t)
	a.add("AUT", 3, 0, 0)
	a.seq["AUT"]++
	a.add("AUT", 3, 0, 0)
	a.pool.Applied("AUT", 1)
	a.pool.Applied("BEL", 9)
	if got := a.pool.Orderable(); !slices.Equal(got, []uint64{3, 9, 0, 0}) {
		t.Errorf("orderable: %v", got)
	}
}

// After a rollback, an incident and its attestations wait together. Would catch a leader that orders the attestation of
// a nation with a slow clock first, so that the tally refuses it. Would also catch one that lets an incident with a
// false date hold up an honest nation's records.
func TestPackOrdersAttestationAfterItsIncident(t *testing.T) {
	for ahead, want := range map[time.Duration][]treaty.Nation{
		1500 * time.Millisecond: {"AUT", "BEL", "CZE"}, time.Minute: {"BEL", "CZE", "AUT"},
	} {
		a, now := newAuthors(t), treatytest.Founded
		add := func(k treaty.Nation, at treaty.Time, body treaty.Body) treaty.Hash {
			r, err := a.fix.Signers[k].SignRecord(1, at, body)
			if err == nil {
				_, err = a.pool.Add(r, time.Now())
			}
			if err != nil {
				t.Fatal(err)
			}
			return r.ID
		}
		cites := treaty.NewCites([]treaty.Ref{{Seal: treaty.Hash{1}}})
		incident := add("AUT", now.Add(ahead), &treaty.Incident{Time: now, Class: treaty.ClassMortar, Cites: cites})
		add("BEL", now, &treaty.Attestation{Incident: incident, Assessment: treaty.Assessment{
			Finding: treaty.NoBreach, Class: treaty.ClassThunder, Time: now, Confidence: treaty.ConfidenceLow,
			Control: treaty.PartyOdds{Neither: treaty.Certain}, Covariance: treaty.Covariance{EE: 1, NN: 1}, Cites: cites,
		}})
		a.add("CZE", 1, 10*time.Second, 0)
		var order []treaty.Nation
		for _, r := range a.pack() {
			order = append(order, r.Nation)
		}
		if !slices.Equal(order, want) {
			t.Errorf("the proposer's clock is %s ahead: the order is %v, want %v", ahead, order, want)
		}
	}
}
