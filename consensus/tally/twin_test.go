package tally_test

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/internal/fullset"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// twin is a slow, simple reference implementation of the tally. It never prunes, and recounts from the start each time.
// It relies on the real tally only to learn which records are taken and rejected.
type twin struct {
	net      *treaty.Network
	times    map[treaty.Nation]treaty.Time
	late     map[treaty.Hash]bool
	sealer   map[treaty.Hash]treaty.Nation
	said     map[treaty.Hash]map[treaty.Nation]*treaty.Assessment
	deadline map[treaty.Hash]treaty.Time
	root     map[treaty.Hash]treaty.Hash
	stands   map[treaty.Hash]treaty.Hash // the standing verdict, by the case's first incident
	outcome  map[treaty.Hash]treaty.Finding
	sealed   map[treaty.Nation]treaty.Window
	moments  []timeText
	decided  map[treaty.Hash]treaty.Finding
	order    []treaty.Hash
	filed    []treaty.Filing // the accepted notices, in ledger order
}

func newTwin(net *treaty.Network) *twin {
	return &twin{
		net: net, times: map[treaty.Nation]treaty.Time{}, late: map[treaty.Hash]bool{},
		sealer: map[treaty.Hash]treaty.Nation{},
		said:   map[treaty.Hash]map[treaty.Nation]*treaty.Assessment{}, deadline: map[treaty.Hash]treaty.Time{},
		root: map[treaty.Hash]treaty.Hash{}, decided: map[treaty.Hash]treaty.Finding{},
		stands:  map[treaty.Hash]treaty.Hash{},
		outcome: map[treaty.Hash]treaty.Finding{}, sealed: map[treaty.Nation]treaty.Window{},
	}
}

// timeText is a snapshot after one record: the ledger time, and the last sealed window of each nation that has sealed.
type timeText struct {
	now    treaty.Time
	sealed map[treaty.Nation]treaty.Window
}

// closed reports whether a window could have been revealed at any moment so far.
func (w *twin) closed(k treaty.Window) bool {
	p := w.net.Accord.Policy
	end := k.End(p.Window())
	return slices.ContainsFunc(w.moments, func(m timeText) bool {
		if m.now <= end {
			return false
		}
		waits := false
		for _, last := range m.sealed { // map order does not matter here
			silent := m.now > last.End(p.Window()).Add(p.Heartbeat()).Add(p.SealWait())
			waits = waits || last < k && !silent
		}
		return m.now > end.Add(p.SealWait()) || m.now > end.Add(p.Grace()) && !waits
	})
}

// remember stores a snapshot after a record, if it differs from the previous one.
func (w *twin) remember() {
	m := timeText{w.ledgerTime(), maps.Clone(w.sealed)}
	if n := len(w.moments); n == 0 || w.moments[n-1].now != m.now || !maps.Equal(w.moments[n-1].sealed, m.sealed) {
		w.moments = append(w.moments, m)
	}
}

// amends records a new verdict, and returns the verdict that it must supersede.
func (w *twin) amends(v *treaty.Verdict, id treaty.Hash) (superseded treaty.Hash) {
	root := w.root[v.Incident]
	superseded = w.stands[root]
	if v.Outcome == treaty.Inconclusive && w.outcome[superseded] != 0 && w.outcome[superseded] != treaty.Inconclusive {
		superseded = treaty.Hash{}
	} else {
		w.stands[root] = id
	}
	w.outcome[id] = v.Outcome
	return superseded
}

// middle returns the lower median: the smallest value that at least half of the values do not exceed.
func middle(vs []int64) int64 {
	best, found := int64(0), false
	for _, v := range vs {
		k := 0
		for _, u := range vs {
			if u <= v {
				k++
			}
		}
		if 2*k >= len(vs) && (!found || v < best) {
			best, found = v, true
		}
	}
	return best
}

func (w *twin) ledgerTime() treaty.Time {
	var vs []int64
	for _, k := range w.net.Nations() {
		vs = append(vs, int64(w.times[k]))
	}
	return treaty.Time(middle(vs))
}

// notice records a notice, and returns the expected rejection reason, or "".
func (w *twin) notice(r *treaty.Record, now treaty.Time) (rejected string) {
	if w.forgotten(r.Notice, now) {
		return tally.RejectedNoticeOver
	}
	for _, f := range w.filed {
		if f.Nation == r.Nation && f.Notice == *r.Notice {
			return tally.RejectedRepeated
		}
	}
	w.filed = append(w.filed, treaty.Filing{Nation: r.Nation, Record: r.ID, At: now, Notice: *r.Notice})
	return ""
}

// forgotten reports whether a notice ended more than a horizon and ten minutes ago, and so must be pruned.
func (w *twin) forgotten(n *treaty.Notice, now treaty.Time) bool {
	return now.Sub(n.Until) > w.net.Accord.Policy.Horizon()+10*time.Minute
}

// facts returns the unpruned notices filed up to a ledger time, sorted by nation, end time and ledger order.
func (w *twin) facts(through treaty.Time) (out []treaty.Filing) {
	for _, f := range w.filed {
		if f.At <= through && !w.forgotten(&f.Notice, w.ledgerTime()) {
			out = append(out, f)
		}
	}
	slices.SortStableFunc(out, func(a, b treaty.Filing) int {
		return cmp.Or(cmp.Compare(w.net.Index(a.Nation), w.net.Index(b.Nation)),
			cmp.Compare(a.Notice.Until, b.Notice.Until))
	})
	return out
}

// take applies a taken record, and returns descriptions of the expected new verdicts, in order.
func (w *twin) take(r *treaty.Record, rejected string) (want []string) {
	p := w.net.Accord.Policy
	before := w.ledgerTime()
	w.times[r.Nation] = max(w.times[r.Nation], min(r.Time, 1<<62))
	now := w.ledgerTime()
	if before == 0 && now > 0 {
		for id := range w.deadline {
			w.deadline[id] = now.Add(p.Deadline())
		}
		for i := range w.filed {
			w.filed[i].At = now
		}
		for k, last := range w.sealed {
			w.sealed[k] = min(last, treaty.Window(now.Add(p.SealAhead())/treaty.Time(p.WindowNs))-1)
		}
	}
	defer w.remember()
	if r.Notice != nil {
		if why := w.notice(r, now); why != rejected {
			want = append(want, fmt.Sprintf("notice %s, not %s", why, rejected))
		}
	}
	if rejected == "" {
		switch {
		case r.Seal != nil:
			w.late[r.ID] = w.closed(r.Seal.Window)
			w.sealer[r.ID], w.sealed[r.Nation] = r.Nation, r.Seal.Window
		case r.Incident != nil:
			w.deadline[r.ID], w.said[r.ID] = now.Add(p.Deadline()), map[treaty.Nation]*treaty.Assessment{}
			w.order = append(w.order, r.ID)
			if w.root[r.ID] = r.ID; !r.Incident.Amends.IsZero() {
				w.root[r.ID] = w.root[r.Incident.Amends]
			}
		case r.Attestation != nil:
			id := r.Attestation.Incident
			w.said[id][r.Nation] = &r.Attestation.Assessment
			w.withdraw(r.Nation, id)
			want = w.judge(want, id, false)
		}
	}
	judged := len(want) > 0
	for _, id := range w.order {
		if judged && id == r.Attestation.Incident {
			continue
		}
		if now > before && w.decided[id] == 0 && now > w.deadline[id] {
			want = w.judge(want, id, true)
		}
	}
	return want
}

// withdraw makes a nation's BREACH count only in the case of its latest attestation.
func (w *twin) withdraw(k treaty.Nation, last treaty.Hash) {
	a := w.said[last][k]
	for _, id := range w.order {
		old := w.said[id][k]
		if a.Finding != treaty.Breach || old == nil || old.Finding != treaty.Breach || w.root[id] == w.root[last] {
			continue
		}
		for r := range old.Cites.All() {
			if slices.Contains(slices.Collect(a.Cites.All()), r) {
				w.said[id][k] = &treaty.Assessment{}
			}
		}
	}
}

// judge appends the expected verdict on an incident to want, if one is due. It ignores the rules on amendments.
func (w *twin) judge(want []string, id treaty.Hash, expired bool) []string {
	outcome, detail := w.count(w.said[id])
	switch {
	case w.decided[id] == 0 && outcome == 0 && !expired && len(w.said[id]) < w.net.N:
		return want
	case w.decided[id] == 0 && outcome == 0:
		outcome = treaty.Inconclusive
	case w.decided[id] != 0 && (w.decided[id] != treaty.Inconclusive || outcome == 0 || outcome == treaty.Inconclusive):
		return want
	}
	return append(want, fmt.Sprintf("%s %s%s", id.Short(), outcome, detail))
}

// count returns the outcome of the attestations, by applying the rules one at a time.
func (w *twin) count(said map[treaty.Nation]*treaty.Assessment) (treaty.Finding, string) {
	for _, f := range []treaty.Finding{treaty.Breach, treaty.NoBreach, treaty.Inconclusive} {
		for _, p := range []treaty.Party{"", "A", "B"} {
			var agree []*treaty.Assessment
			for _, k := range w.net.Nations() {
				if a := said[k]; a != nil && a.Finding == f && a.Party == p {
					agree = append(agree, a)
				}
			}
			if len(agree) < w.net.Q {
				continue
			}
			clause := ""
			var contributors []treaty.Nation
			if f == treaty.Breach {
				if clause, contributors = w.clause(agree), w.independent(agree); clause == "" ||
					!w.carries(agree, len(contributors)) {
					return 0, ""
				}
			} else {
				contributors = w.independent(agree)
			}
			var lat, lon, hae, at, odds, sure []int64
			for _, a := range agree {
				lat, lon, hae = append(lat, a.Position.LatE7), append(lon, a.Position.LonE7),
					append(hae, a.Position.HAEmm)
				at, odds, sure = append(at, int64(a.Time)), append(odds, int64(a.Likelihood)),
					append(sure, int64(a.Confidence))
			}
			return f, fmt.Sprint(" ", p, clause, contributors, middle(lat), middle(lon), middle(hae), middle(at),
				middle(odds), middle(sure), class(agree))
		}
	}
	return 0, ""
}

func detail(v *treaty.Verdict) string {
	return fmt.Sprint(" ", v.Party, string(v.Clause), v.Independent, v.Position.LatE7, v.Position.LonE7,
		v.Position.HAEmm,
		int64(v.Time), int64(v.Likelihood), int64(v.Confidence), v.Class)
}

func class(agree []*treaty.Assessment) treaty.EventClass {
	best, most := treaty.EventClass(0), 0
	for c := treaty.EventClass(1); c < 64; c++ {
		k := 0
		for _, a := range agree {
			if a.Class == c {
				k++
			}
		}
		if k > most {
			best, most = c, k
		}
	}
	return best
}

func (w *twin) independent(agree []*treaty.Assessment) []treaty.Nation {
	out := []treaty.Nation{}
	for _, k := range w.net.Nations() {
		n := 0
		for _, a := range agree {
			if slices.ContainsFunc(a.Cites, func(c treaty.SealCite) bool {
				return w.sealer[c.Seal] == k && !w.late[c.Seal]
			}) {
				n++
			}
		}
		if n >= w.net.F+1 {
			out = append(out, k)
		}
	}
	return out
}

func (w *twin) carries(agree []*treaty.Assessment, contributors int) bool {
	e := max(1, (contributors-1)/3, int(w.net.Accord.Policy.Resilience))
	tested, modalities := 0, 0
	for _, a := range agree {
		if int(a.Resilience) >= e {
			tested++
		}
	}
	for m := treaty.Modality(0); m < 64; m++ {
		k := 0
		for _, a := range agree {
			if slices.Contains(a.Modalities, m) {
				k++
			}
		}
		if k > w.net.F {
			modalities++
		}
	}
	return contributors >= 2 && contributors > e && tested >= w.net.Q &&
		(modalities > 1 || contributors >= int(w.net.Accord.Policy.OneModalityNations))
}

func (w *twin) clause(agree []*treaty.Assessment) string {
	best, depth := "", -1
	for _, c := range w.net.Accord.Clauses {
		k := 0
		for _, a := range agree {
			if a.Clause == c.ID || strings.HasPrefix(string(a.Clause), string(c.ID)+".") {
				k++
			}
		}
		if d := len(strings.Split(string(c.ID), ".")); k >= w.net.Q && d > depth {
			best, depth = string(c.ID), d
		}
	}
	return best
}

// Would catch a difference between the optimized tally (sorted medians, bit sets, votes on parent clauses, the queue of
// deadlines) and the reference implementation.
func TestTwin(t *testing.T) {
	fullset.InCI(t)
	seed := rand.Uint64()
	if v, err := strconv.ParseUint(os.Getenv("TRUCELINE_SEED"), 10, 64); err == nil {
		seed = v
	}
	t.Logf("seed %d (TRUCELINE_SEED=%d runs it again)", seed, seed)
	rng := rand.NewChaCha8([32]byte{byte(seed), byte(seed >> 8), byte(seed >> 16), byte(seed >> 24), byte(seed >> 32)})
	seen := map[string]int{}
	rounds := 300
	if testing.Short() {
		rounds = 60
	}
	for round := range rounds {
		net := nets[round%len(nets)]
		data := make([]byte, 24_000)
		rng.Read(data)
		g, s, w := newGenerator(net, data), tally.New(net), newTwin(net)
		for !g.done() {
			r := g.next()
			res := s.Apply(r)
			seen[res.Rejected+res.Refused]++
			if !res.Taken {
				continue
			}
			g.taken(r, res.Rejected)
			want := w.take(r, res.Rejected)
			if w.late[r.ID] {
				seen["LATE"]++
			}
			var got []string
			for _, e := range res.Derived {
				if treaty.IsHourlyCount(e) {
					continue
				}
				v, err := net.ParseVerdict(e)
				if err != nil {
					t.Fatal(err)
				}
				d := detail(v)
				if len(v.Attesters) < net.Q {
					d = "" // without a quorum there is nothing to compare but the outcome
				}
				got = append(got, fmt.Sprintf("%s %s%s", v.Incident.Short(), v.Outcome, d))
				if want := w.amends(v, treaty.HashOf(e)); v.Amends != want {
					t.Fatalf("seed %d, round %d, record %d: %s on %s supersedes %s, want %s\n%s", seed, round,
						len(g.made), v.Outcome,
						v.Incident.Short(), v.Amends.Short(), want.Short(), s.Describe(nil))
				}
				w.decided[v.Incident] = v.Outcome
				seen[v.Outcome.String()]++
				if !v.Amends.IsZero() {
					seen["superseding"]++
				}
			}
			// An amendment can bar a late verdict on an incident, and the twin does not model that rule.
			if len(want) == 1 && len(got) == 0 && r.Attestation != nil && barred(s, r.Attestation.Incident) {
				want = nil
			}
			if !slices.Equal(got, want) {
				t.Fatalf("seed %d, round %d, record %d:\n got %q\nwant %q\n%s", seed, round, len(g.made), got, want,
					s.Describe(nil))
			}
			if r.Notice != nil || len(g.made)%100 == 0 {
				through := s.LedgerTime().Add(-time.Duration(len(g.made)%3) * time.Minute)
				got := s.Facts(through)
				if want := w.facts(through); got.Through != through || !slices.Equal(got.Filings, want) {
					t.Fatalf("seed %d, round %d, record %d: docket\n got %v\nwant %v", seed, round, len(g.made),
						got.Filings, want)
				}
				if r.Notice != nil && res.Rejected == "" {
					seen["NOTICE"]++
				}
			}
			if len(g.made)%500 == 0 { // the incrementally updated indexes must match the stored state
				d, err := tally.Decode(net, s.Encode())
				if err != nil || d.Describe(nil) != s.Describe(nil) {
					t.Fatalf("seed %d: decoded: %v", seed, err)
				}
			}
			if s.LedgerTime() != w.ledgerTime() {
				t.Fatalf("seed %d: ledger time %v, want %v", seed, s.LedgerTime(), w.ledgerTime())
			}
		}
	}
	for _, what := range []string{
		"BREACH", "NO_BREACH", "INCONCLUSIVE", "superseding", tally.RejectedSealOrder, tally.RejectedSealEarly,
		tally.RejectedSealChain, tally.RejectedSealAhead, tally.RejectedOtherEvent, "LATE", tally.RejectedUnknownSeal,
		tally.RejectedUnknownIndex, tally.RejectedSameEvent,
		tally.RejectedUnknownIncident, tally.RejectedNotDecided, tally.RejectedContradiction,
		tally.RejectedSecondBreach,
		"NOTICE", tally.RejectedNoticeOver, tally.RejectedRepeated, tally.RejectedUnknownParty,
		tally.RejectedUnknownClause, tally.RefusedGap, tally.RefusedMalformed, tally.RefusedStranger,
	} {
		if seen[what] == 0 {
			t.Errorf("seed %d: no %s in the whole run: the generator tests less than it says", seed, what)
		}
	}
	t.Log(seen)
}

// barred reports whether the case already has a verdict from a quorum, or on another incident.
func barred(s *tally.State, id treaty.Hash) bool {
	v, ok := s.Incident(id)
	return ok && v.CurrentOutcome != treaty.Inconclusive
}

var nets = []*treaty.Network{
	treatytest.New(4).Net, treatytest.New(5).Net, treatytest.New(6).Net, treatytest.New(7).Net, treatytest.New(40).Net,
	treatytest.NewWith(7, func(a *treaty.Accord) { a.Policy.Resilience, a.Policy.OneModalityNations = 2, 2 }).Net,
	treatytest.NewWith(4, func(a *treaty.Accord) { // incidents are pruned before seals that are dated ahead
		a.Policy.DeadlineNs, a.Policy.HorizonNs = int64(10*time.Second), int64(10*time.Second)
	}).Net,
	treatytest.NewWith(4, func(a *treaty.Accord) { a.Policy.Rules = 2 }).Net,
}
