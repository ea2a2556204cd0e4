package tally_test

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// war is a test fixture: a tally whose line has equal stretches, and a supply of sealed detections.
type war struct {
	*book
	t        testing.TB
	s        *tally.State
	now      treaty.Time
	window   treaty.Window
	last     map[treaty.Nation]treaty.Hash
	seals    []treaty.Hash // of the first nations, in the current window
	used     uint32        // detections of each of those seals
	lengthMm int64
}

// newWar divides the first 145 km of the test line into stretches of the given length.
func newWar(t testing.TB, n int, rules uint32, lengthMm int64) *war {
	net := treatytest.NewWith(n, func(a *treaty.Accord) {
		treatytest.Consulting(a)
		a.Policy.Rules, a.Stretches = rules, nil
		for from := int64(0); from+lengthMm <= 145e6; from += lengthMm {
			a.Stretches = append(a.Stretches, treaty.Stretch{ID: fmt.Sprint("s", from), FromMm: from, ToMm: from + lengthMm})
		}
	}).Net
	w := &war{
		book: newBook(net), t: t, s: tally.New(net), last: map[treaty.Nation]treaty.Hash{}, lengthMm: lengthMm,
		window: treaty.WindowOf(start, net.Accord.Policy.Window()),
	}
	w.seal()
	return w
}

// seal has all nations seal the next window.
func (w *war) seal() {
	w.window++
	w.now, w.seals, w.used = w.window.End(w.net.Accord.Policy.Window()), nil, 0
	for _, k := range w.net.Nations() {
		r := w.record(k, w.now, &treaty.Seal{
			Window: w.window, Count: treaty.MaxDetections, Digest: digestOf(1), Root: digestOf(1), Prev: w.last[k],
		})
		must(w.t, w.s, r, "")
		w.last[k], w.seals = r.ID, append(w.seals, r.ID)
	}
}

// hear returns new detections, `each` from each of four nations.
func (w *war) hear(each uint32) treaty.Cites {
	if w.used+each > treaty.MaxDetections {
		w.seal()
	}
	var refs []treaty.Ref
	for _, id := range w.seals[:4] {
		for i := range each {
			refs = append(refs, treaty.Ref{Seal: id, Index: w.used + i})
		}
	}
	w.used += each
	return treaty.NewCites(refs)
}

// middleOf returns the middle of a stretch. A degree of longitude is 74.6 km on the test line.
func (w *war) middleOf(stretch int) treaty.Position {
	return treaty.Position{LatE7: 48e7, LonE7: 37e7 + (2*int64(stretch)+1)*w.lengthMm*10/2/746*10}
}

// propose returns the incident's id and the reason for its rejection.
func (w *war) propose(k treaty.Nation, stretch int, cites treaty.Cites) (treaty.Hash, string) {
	in := &treaty.Incident{Time: w.now, Position: w.middleOf(stretch), Class: treaty.ClassArtillery, Cites: cites}
	room, r := w.s.HasRoomFor(k, in), w.record(k, w.now, in)
	rejected := w.s.Apply(r).Rejected
	if room != (rejected == "") {
		w.t.Fatalf("the tally has room: %v, but rejects with %q", room, rejected)
	}
	return r.ID, rejected
}

// vote attests a BREACH, and returns the reason for its rejection.
func (w *war) vote(k treaty.Nation, in treaty.Hash, stretch int, cites treaty.Cites) string {
	a := w.breach(in, cites)
	a.Assessment.Position, a.Assessment.Time = w.middleOf(stretch), w.now
	return w.s.Apply(w.record(k, w.now, a)).Rejected
}

// reload continues with a stored copy of the state, whose usage of the quotas is counted anew.
func (w *war) reload() {
	s, err := tally.Decode(w.net, w.s.Clone().Encode())
	if err != nil || s.Describe(nil) != w.s.Describe(nil) {
		w.t.Fatalf("the stored state differs: %v", err)
	}
	w.s = s
}

// fill returns how many incidents a nation can propose in a stretch.
func (w *war) fill(k treaty.Nation, stretch int, each uint32) (n int) {
	for ; n <= 10_000; n++ {
		if _, rejected := w.propose(k, stretch, w.hear(each)); rejected != "" {
			break
		}
	}
	return n
}

// Would catch a stretch that uses up the incidents of another, a total that grows with the number of stretches, quotas
// that are not released, and older rules that change.
func TestProposalsByStretch(t *testing.T) {
	const front = 18_000 / 24
	w := newWar(t, 35, 6, 5e6)
	for stretch := range 22 {
		want := front
		if stretch >= 20 {
			want = front / 16
		}
		if got := w.fill("AUT", stretch, 1); got != want {
			t.Fatalf("%d incidents in stretch %d, want %d", got, stretch, want)
		}
	}
	w.reload()
	if own, other := w.fill("AUT", 0, 1), w.fill("BEL", 0, 1); own != 0 || other != front {
		t.Errorf("after a restart, %d more incidents of the same nation and %d of another", own, other)
	}
	if got := w.fill("CZE", 0, 250); got != front*96/1_000 {
		t.Errorf("%d incidents with 1,000 citations", got)
	}
	for range 2 { // the deadlines pass, and then the horizon
		w.window += treaty.Window(3 * time.Hour / w.net.Accord.Policy.Window())
		w.now = w.window.End(w.net.Accord.Policy.Window())
		for _, k := range w.net.Nations() {
			must(t, w.s, w.record(k, w.now, &treaty.Remark{Text: "later"}), "")
		}
	}
	if w.seal(); w.fill("AUT", 0, 1) != front {
		t.Error("expired incidents still use the quota")
	}
	if got := newWar(t, 35, 6, 34e6).fill("AUT", 1, 1); got != 2*front {
		t.Errorf("%d incidents in a stretch of 34 km", got)
	}
	old := newWar(t, 4, 5, 5e6)
	if first, second := old.fill("AUT", 0, 1), old.fill("AUT", 1, 1); first != tally.MaxProposals || second != 0 {
		t.Errorf("under rules 5, %d and %d incidents", first, second)
	}
}

// Would catch honest BREACH votes that are rejected after long fire, or after a liar has misplaced the incidents. Also
// catches a liar whose lone or padded votes are free, and lone votes in one stretch that block another.
func TestVotesByStretch(t *testing.T) {
	const quota = 1 << 17
	w := newWar(t, 4, 6, 25e6)
	accepted := func(k treaty.Nation, stretch int, confirmedEach uint32) (n int) {
		for ; n < 200; n++ {
			in, _ := w.propose("CZE", 4, w.hear(1))
			if confirmedEach > 0 && w.vote("BEL", in, 3, w.hear(confirmedEach)) != "" {
				t.Fatal("the confirming vote is rejected")
			}
			if w.vote(k, in, stretch, w.hear(treaty.MaxCites/4)) != "" {
				break
			}
		}
		return n
	}
	if got := accepted("AUT", 0, 0); got != quota/treaty.MaxCites {
		t.Errorf("%d lone votes", got)
	}
	if got := accepted("DNK", 0, 50); got != quota/(treaty.MaxCites-200) {
		t.Errorf("%d votes with 824 citations more than any other", got)
	}
	w.reload()
	if got := accepted("AUT", 0, 0); got != 0 {
		t.Errorf("%d more lone votes after a restart", got)
	}
	if got := accepted("AUT", 2, 0); got != quota/treaty.MaxCites {
		t.Errorf("%d lone votes in another stretch, on incidents that are placed like the first", got)
	}
	for n := range 2 * quota / treaty.MaxCites {
		cites := w.hear(treaty.MaxCites / 4)
		in, _ := w.propose("DNK", 0, cites[:1])
		for _, k := range []treaty.Nation{"AUT", "BEL", "CZE"} {
			if rejected := w.vote(k, in, 1, cites); rejected != "" {
				t.Fatalf("the vote of %s on breach %d: %s", k, n, rejected)
			}
		}
	}
}

// BenchmarkFronts plays two hours of sustained fire, and reports the size of the state. A front has 144 incidents a
// minute, of which half are breaches that cite 68 detections. No record may be rejected.
func BenchmarkFronts(b *testing.B) {
	for _, c := range []struct{ nations, fronts int }{{4, 10}, {35, 1}} {
		b.Run(fmt.Sprintf("n=%d/fronts=%d", c.nations, c.fronts), func(b *testing.B) {
			for b.Loop() {
				w := newWar(b, c.nations, 6, 14e6)
				nations := w.net.Nations()
				for n := range 120 * 144 * c.fronts {
					if n%(5*c.fronts) == 0 {
						w.seal()
					}
					stretch, cites := n/2%c.fronts, w.hear(17)
					in, rejected := w.propose(nations[n/(5*c.fronts)%w.net.Q], stretch, cites)
					for _, k := range nations {
						if n%2 == 0 {
							rejected += w.vote(k, in, stretch, cites)
							continue
						}
						a := w.breach(in, cites)
						a.Assessment.Finding, a.Assessment.Party, a.Assessment.Clause = treaty.NoBreach, "", ""
						rejected += w.s.Apply(w.record(k, w.now, a)).Rejected
					}
					if rejected != "" {
						b.Fatalf("incident %d: %s", n, rejected)
					}
				}
				var m runtime.MemStats
				runtime.GC()
				runtime.ReadMemStats(&m)
				b.ReportMetric(float64(m.HeapAlloc)/1e6, "MB-heap")
				b.ReportMetric(float64(len(w.s.Encode()))/1e6, "MB-stored")
			}
		})
	}
}
