package sim

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/testnet/feed"
	"truceline/testnet/trial"
	"truceline/treaty"
)

// act is a gun that fires.
type act struct {
	at    treaty.Time
	north float64 // km from the first accord's line
	shot  feed.Event
	heard map[treaty.Nation][]feed.Timed
	// absent had no power meanwhile, and the sensors of liar tell of other guns; "": nobody.
	absent, liar treaty.Nation
}

// notice is an exercise that enough nations have announced under an accord.
type notice struct {
	epoch       uint32
	party       treaty.Party
	from, until treaty.Time
}

// announced makes every clause of an accord except exercises that are announced ten seconds ahead.
func announced(a *treaty.Accord) {
	for i := range a.Clauses {
		if a.Clauses[i].ID.Parent() == "" {
			e := treaty.Exception{Kind: treaty.ExceptExercise, AheadNs: int64(10 * time.Second)}
			a.Clauses[i].Exceptions = []treaty.Exception{e}
		}
	}
}

// fire has guns fire on both sides of the line around a change. One nation may have no power then, and the sensors of
// one may lie.
func (d *decade) fire(change treaty.Time, absent, liar treaty.Nation, accords ...*accord) {
	s := *d.land
	s.Governments, s.Consultations = nil, nil // they answer to nothing
	s.Start = time.Now().Add(time.Second)
	s.Duration = change.Std().Sub(s.Start) + 2*time.Minute
	s.Seed = d.rng.Uint64()
	s.Sensors.Acoustic = 64 // also without f nations they can tell who fired
	spec := s.Events[0]
	s.Events = nil
	at := change.Add(-75 * time.Second)
	for i := 0; ; i++ {
		at = at.Add(time.Duration((6 + 24*d.rng.Float64()) * float64(time.Second)))
		for d.onEdge(at, change) {
			at = at.Add(time.Second)
		}
		if at > change.Add(70*time.Second) {
			break
		}
		spec.ID, spec.Side, spec.AlongKm = fmt.Sprintf("g%d", i), []string{"A", "B"}[d.rng.IntN(2)],
			5+18*d.rng.Float64()
		spec.OffM = []float64{1000, 3000}[d.rng.IntN(2)]
		spec.At = at.Sub(treaty.TimeOf(s.Start))
		s.Events = append(s.Events, spec)
	}
	var nations []treaty.Nation
	for _, a := range accords {
		nations = append(nations, a.Net.Nations()...)
	}
	slices.Sort(nations)
	nations = slices.Compact(nations)
	night, err := s.Play(nations)
	told, wrong := s.OtherSide().Play(nations)
	if err = errors.Join(err, wrong); err != nil {
		d.t.Fatal(err)
	}
	if liar != "" {
		d.say("  the sensors of %s tell of the other side's guns", liar)
		night.Feed[liar] = told.Feed[liar]
	}
	d.replaceSensors(night, s.Start)
	for i := range night.Truth {
		e := &night.Truth[i]
		x := act{at: e.Time, north: e.LineM / 1000, shot: *e, heard: night.Feed, absent: absent, liar: liar}
		if e.Party == "B" {
			x.north = -x.north
		}
		d.acts = append(d.acts, x)
		d.say("  a gun fires at %s, %.1f km north of the first line", clock(x.at), x.north)
	}
	for k, items := range night.Feed {
		w := d.inForce.World
		w.playing.Go(func() { w.report(k, items, d.computers[k].post) })
	}
}

// onEdge reports whether a measured time may fall on either side of what decides about an act: the end of a notice, or of
// the time for which both accords judge it. Then either is right.
func (d *decade) onEdge(at, change treaty.Time) bool {
	edges := []treaty.Time{change.Add(-bothFor), change.Add(bothFor)}
	for _, n := range d.notices {
		edges = append(edges, n.until)
	}
	return slices.ContainsFunc(edges, func(t treaty.Time) bool { return at.Sub(t).Abs() < 4*time.Second })
}

// alone is what an accord by itself says of an act: whose breach it is; "" for none. Notices count that were given
// under accords up to an epoch.
func (d *decade) alone(a *accord, x *act, epoch uint32) treaty.Party {
	party := treaty.Party("A")
	if x.north < a.north {
		party = "B"
	}
	for _, n := range d.notices {
		if n.party == party && n.epoch <= epoch && x.at >= n.from && x.at < n.until {
			return ""
		}
	}
	return party
}

// bothFor is how long before and after a change both accords judge an act.
const bothFor = 10 * time.Second

// should is what an accord's ledger must say of an act; ok is false where it is not one of its.
func (d *decade) should(a *accord, x *act) (want treaty.Finding, party treaty.Party, ok bool) {
	if a.before != nil && x.at < a.Net.Accord.Founded.Add(-bothFor) ||
		a.next != nil && x.at >= a.next.Net.Accord.Founded.Add(bothFor) {
		return want, "", false
	}
	var near []*accord // that judge it too
	epoch := a.Net.Accord.Epoch
	for _, b := range []*accord{a.before, a.next} {
		if b != nil && x.at.Sub(max(a.Net.Accord.Founded, b.Net.Accord.Founded)).Abs() <= bothFor {
			near, epoch = append(near, b), max(epoch, b.Net.Accord.Epoch) // what was announced to either, both heed
		}
	}
	if party = d.alone(a, x, epoch); party == "" {
		return treaty.NoBreach, "", true
	}
	for _, b := range near {
		switch d.alone(b, x, epoch) {
		case "":
			return treaty.NoBreach, "", true
		case party:
		default:
			return treaty.Inconclusive, "", true
		}
	}
	return treaty.Breach, party, true
}

// judged holds what an accord's ledger says of all acts against what it should.
func (d *decade) judged(a *accord) {
	said := map[string]bool{} // all nations hold the same ledger: each thing is said once
	bad := func(v *treaty.Verdict, format string, args ...any) {
		text := fmt.Sprintf(format, args...)
		if v != nil {
			text += fmt.Sprintf(": %s %v", v.Summary, v.Reasons)
		}
		if !said[text] {
			said[text] = true
			d.t.Errorf("VIOLATION: accord %d: %s", a.Net.Accord.Epoch, text)
		}
	}
	var shots []feed.Event
	for _, x := range d.acts {
		if x.liar == "" { // a liar's sensors can always make an undecided event beside a shot
			shots = append(shots, x.shot)
		}
	}
	a.checkDuplicates(a.honest()[0], shots)
	for _, i := range a.honest() {
		var stand []*treaty.Verdict
		for _, v := range a.Verdicts(i) {
			// A hostile nation can date an incident as it likes; that it ends INCONCLUSIVE says nothing about an act.
			madeUp := v.Verdict.Outcome == treaty.Inconclusive && a.hostileProposed(i, v.Verdict.Incident)
			if v.SupersededBy.IsZero() && v.Standing.IsZero() && !madeUp {
				stand = append(stand, v.Verdict)
			}
		}
		d.did.Verdicts += len(stand)
		for k := range d.acts {
			x := &d.acts[k]
			v := take(&stand, x.at)
			want, party, ok := d.should(a, x)
			switch {
			case !ok && v != nil:
				bad(v, "the act at %s is another accord's", clock(x.at))
			case !ok:
			case (v == nil || v.Outcome == treaty.Inconclusive) &&
				(want != treaty.Breach || a.leftToNext(x) || !a.canTell(x)):
			case v == nil:
				bad(nil, "the breach by %s at %s is missed", party, clock(x.at))
			case v.Outcome != want || want == treaty.Breach && v.Party != party:
				bad(v, "the act at %s should be %s %s", clock(x.at), want, party)
			}
		}
		for _, v := range stand {
			if v.Outcome == treaty.Breach {
				bad(v, "nobody fired, or it is judged twice")
			}
		}
	}
}

// leftToNext reports whether only the next accord's ledger can call an act at the change a breach: a nation that leaves
// does not know that accord's notices, and too few honest ones stay for a quorum.
func (a *accord) leftToNext(x *act) bool {
	if a.next == nil || x.at.Sub(a.next.Net.Accord.Founded).Abs() > bothFor {
		return false
	}
	staying := slices.DeleteFunc(a.honest(), func(i int) bool { return a.next.Net.Index(a.seats[i].nation) < 0 })
	return len(staying) < a.Net.Q
}

// canTell reports whether one node alone, to which nothing is lost, calls an act a breach from each set of witnesses.
// Else nobody can be blamed who leaves it open.
func (a *accord) canTell(x *act) bool {
	judge, err := attribution.New(attribution.Config{Net: a.Net})
	if err != nil {
		a.t.Fatal(err)
	}
	noNotices := &treaty.Docket{Through: x.at.Add(time.Hour)} // while one may yet be filed, nothing is a breach
	for _, nations := range a.witnessSets(x) {
		verdicts, _ := trial.Verdicts(a.Net, judge, x.evidence(nations), noNotices)
		if !slices.ContainsFunc(verdicts, func(v feed.Judged) bool {
			return v.Time.Sub(x.at).Abs() < sameAct && v.Outcome == treaty.Breach
		}) {
			return false
		}
	}
	return true
}

// witnessSets are the sets of nations whose evidence must each show a breach: the honest ones that had power; these
// with the liar, whom the nodes cannot tell from them; and where nobody fails, all but any one.
func (a *accord) witnessSets(x *act) [][]treaty.Nation {
	var honest []treaty.Nation
	for _, i := range a.honest() {
		if k := a.seats[i].nation; k != x.absent && k != x.liar {
			honest = append(honest, k)
		}
	}
	sets := [][]treaty.Nation{honest}
	if a.Net.Index(x.liar) >= 0 {
		sets = append(sets, append(slices.Clone(honest), x.liar))
	}
	if len(honest) == a.Net.N {
		for i := range honest {
			sets = append(sets, slices.Delete(slices.Clone(honest), i, i+1))
		}
	}
	return sets
}

// evidence is what some nations heard around an act.
func (x *act) evidence(nations []treaty.Nation) (ev []attribution.Evidence) {
	for _, k := range nations {
		for n, item := range x.heard[k] {
			if item.Detection.Time.Value.Sub(x.at).Abs() < 2*time.Minute {
				ref := treaty.Ref{Seal: treaty.HashOf([]byte(k)), Index: uint32(n)}
				ev = append(ev, attribution.Evidence{
					Ref: ref, Nation: k, Detection: &item.Detection,
					Independent: true,
				})
			}
		}
	}
	return ev
}

// sameAct is how far a measured time may be from that of an act.
const sameAct = 2500 * time.Millisecond

// take takes out what a ledger says of the act at a time; nil: nothing. A liar's own incident may have come to nothing
// beside the others' finding.
func take(stand *[]*treaty.Verdict, at treaty.Time) (found *treaty.Verdict) {
	for _, v := range *stand {
		if v.Time.Sub(at).Abs() < sameAct && (found == nil || found.Outcome == treaty.Inconclusive) {
			found = v
		}
	}
	*stand = slices.DeleteFunc(*stand, func(v *treaty.Verdict) bool { return v == found })
	return found
}
