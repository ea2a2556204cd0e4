package search

import (
	"cmp"
	"iter"
	"maps"
	"math"
	"slices"

	"truceline/attribution"
	"truceline/node/judging/internal/incursion"
	"truceline/treaty"
)

// Replay returns the last assessment that one honest node would sign for each event, in time order. It also returns the
// evidence that was dropped because of a limit. The batches must be ordered by window. The notices apply to all events,
// and no others will arrive.
//
// Replay searches the recent evidence once per Interval. It treats each assessment that is ready to sign as the
// verdict, as if all nations agreed. It does not simulate lost messages, voting, or evidence that arrives too late for
// those searches.
func Replay(
	net *treaty.Network, judge *attribution.Judge, batches iter.Seq[Batch], notices *treaty.LedgerFacts,
) (findings []treaty.Assessment, dropped []attribution.Evidence) {
	r := &replay{
		net: net, store: NewStore(net), sightings: NewSightings(net), facts: *notices,
		byMember: map[treaty.Ref]*finding{}, passed: map[treaty.Ref]passedOver{}, dropped: map[treaty.Ref]attribution.Evidence{},
	}
	r.facts.Through = math.MaxInt64
	r.counter, r.notices = incursion.New(net, nil), notices
	r.searcher = &Searcher{Judge: judge, Sightings: r.sightings.Before}
	length := net.Accord.Policy.Window()
	step := treaty.Window(max(1, Interval/length))
	var through, last treaty.Window
	for b := range batches {
		if through == 0 {
			through, r.period = b.Window+step-1, PeriodOf(b.Window.End(length).Add(-SoundTravel))
		}
		for ; through < b.Window; through += step {
			r.search(through)
		}
		r.drop(r.store.Add(b).OverShare)
		r.sightings.Add(b)
		r.plots.Add(net.Accord, b.Seal, b.Batch)
		last = b.Window
	}
	for end := last + treaty.Window((LastLookAge+PeriodLength)/length) + step; last > 0 && through <= end; through += step {
		r.search(through)
	}
	for _, f := range r.findings {
		findings = append(findings, f.Assessment)
	}
	for i := range r.reported {
		findings = append(findings, r.reported[i].Assessment())
	}
	slices.SortStableFunc(findings, func(a, b treaty.Assessment) int { return cmp.Compare(a.Time, b.Time) })
	return findings, slices.SortedFunc(maps.Values(r.dropped), compareEvidence)
}

// replay is the state of a Replay.
type replay struct {
	net       *treaty.Network
	store     *Store
	sightings *Sightings
	searcher  *Searcher
	facts     treaty.LedgerFacts // the notices, and the passages and contested ground so far
	notices   *treaty.LedgerFacts

	plots    incursion.Queue
	counter  *incursion.Counter
	reported []incursion.Count // the incursions, if the accord gives them verdicts

	snapshot Snapshot // the evidence of the last search
	found    Result
	period   Period // the first period that has not had its second search

	findings []*finding
	byMember map[treaty.Ref]*finding
	passed   map[treaty.Ref]passedOver // by Key
	dropped  map[treaty.Ref]attribution.Evidence
}

// finding is the assessment that a replay treats as the verdict on an event.
type finding struct {
	treaty.Assessment
	members treaty.Cites // the event's detections at the time of its first verdict
	last    AssessedState
}

// passedOver is an event that the replay has left without a verdict. Either the event's assessment was not ready to
// sign, or the assessment showed that the event needs no verdict.
type passedOver struct {
	event *attribution.Event
	AssessedState
	awaitsPassage bool
}

func (r *replay) drop(ev []attribution.Evidence) {
	for _, e := range ev {
		r.dropped[e.Ref] = e
	}
}

// search searches the recent evidence up to the given window, and judges or reassesses each event that it finds.
func (r *replay) search(through treaty.Window) {
	searched := through.End(r.net.Accord.Policy.Window())
	r.store.Forget(searched)
	r.sightings.Forget(searched)
	if r.store.HasNews(through) {
		r.snapshot = r.store.Live(through)
		r.found = r.searcher.Find(&r.snapshot, r.found.All)
		r.drop(r.found.Unjudged.Dropped)
		r.countIncursions(incursion.Input{Plots: r.plots.Take(through), Now: searched, Facts: r.notices})
	}
	for i := range r.found.Events {
		e := &r.found.Events[i]
		look := AssessedState{Phase: PhaseAt(e, searched), Arrivals: len(e.Members)}
		if f := r.findingOn(e); f != nil {
			r.amend(f, e, look)
		} else if !r.continuesBreach(e) {
			r.conclude(e, look)
		}
	}
	for ; r.period.Due() <= searched; r.period++ {
		r.searchAgain()
	}
}

// searchAgain runs the second search of r.period, and records its breaches.
func (r *replay) searchAgain() {
	second, g := r.searcher.Second(r.snapshot, r.found.All, r.period), SecondGrounds{&r.facts, r.breaches(nil)}
	var found []attribution.Event
	for _, area := range second.Areas(g) {
		found = append(found, second.Find(area, g)...)
	}
	for _, e := range Merge(nil, found) {
		a := r.assess(&e, LastLook)
		if a.Finding != treaty.Breach || r.repeats(nil, &e, &a) {
			continue
		}
		f := r.findingOn(&e)
		if f == nil || f.Finding != treaty.Inconclusive {
			f = r.addFinding(&e, AssessedState{Phase: LastLook, Arrivals: len(e.Members)})
		}
		r.decide(f, a.Assessment)
	}
}

// breaches returns the breaches so far, except that of the given finding.
func (r *replay) breaches(except *finding) (all []*treaty.Assessment) {
	for _, f := range r.findings {
		if f != except && f.Finding == treaty.Breach {
			all = append(all, &f.Assessment)
		}
	}
	return all
}

// countIncursions updates the contested ground. If incursions get verdicts, it also reverses the earlier breaches on
// that ground, as the tally does.
func (r *replay) countIncursions(in incursion.Input) {
	counts := r.counter.Update(in, r.snapshot.Evidence)
	ledger := slices.Clip(r.notices.Contested)
	if r.net.Accord.Forbids(treaty.ActIncursion) {
		r.reported = incursion.Attestable(counts, r.net.Accord.Policy)
	}
	for _, k := range r.reported {
		k.Verdict = treaty.HashOf(treaty.Encode(k.Contest))
		ledger = append(ledger, k.Contest)
	}
	if r.facts.Contested = incursion.Contested(counts, ledger); len(r.reported) == 0 {
		return
	}
	for _, f := range r.findings {
		if r.facts.Contested.Protect(f.Party, f.Class, f.Time, f.Position) {
			f.Finding, f.Party, f.Clause = treaty.Inconclusive, "", ""
			f.Reasons = WithReason(f.Reasons, treaty.ReasonContestedGround)
		}
	}
}

// findingOn returns the earlier finding whose detections overlap those of e, or nil.
func (r *replay) findingOn(e *attribution.Event) *finding {
	for _, ref := range e.Members {
		if f := r.byMember[ref]; f != nil && Overlaps(e, f.members) {
			return f
		}
	}
	return nil
}

func (r *replay) continuesBreach(e *attribution.Event) bool {
	return slices.ContainsFunc(r.findings, func(f *finding) bool {
		return f.Finding == treaty.Breach && Continues(r.searcher.Judge, e, &f.Assessment)
	})
}

func (r *replay) assess(e *attribution.Event, phase Phase) Assessment {
	return r.searcher.Assess(&r.snapshot, r.found.All, e, Grounds{Facts: &r.facts}, phase)
}

// conclude records the first finding on e, if e needs a verdict and its assessment is ready to sign.
func (r *replay) conclude(e *attribution.Event, look AssessedState) {
	p, known := r.passed[Key(e)]
	if known && p.Phase == look.Phase && !Changed(p.event, e, p.AssessedState) || !WorthAssessing(r.net, e, look.Phase) {
		return
	}
	a := r.assess(e, look.Phase)
	if !Settled(r.net, e, &a, look.Phase) || a.NothingToJudge {
		r.passed[Key(e)] = passedOver{new(*e), look, a.AwaitsPassage()}
		return
	}
	f := r.addFinding(e, look)
	if r.repeats(f, e, &a) {
		a.Assessment = Unconfirmed(a.Assessment)
	}
	r.decide(f, a.Assessment)
}

func (r *replay) addFinding(e *attribution.Event, look AssessedState) *finding {
	f := &finding{members: treaty.NewCites(e.Members), last: look}
	r.findings = append(r.findings, f)
	for _, ref := range e.Members {
		r.byMember[ref] = f
	}
	return f
}

// repeats reports whether the assessment is a BREACH for a shot that has one already, other than the finding f.
func (r *replay) repeats(f *finding, e *attribution.Event, a *Assessment) bool {
	return a.Finding == treaty.Breach && r.searcher.Judge.Repeats(a.Evidence, e, &a.Assessment, r.breaches(f))
}

// amend reassesses e if it has gained detections, or if its current result f is INCONCLUSIVE and e is due for its final
// assessment (phase LastLook). If the new assessment overturns f, it replaces f.
func (r *replay) amend(f *finding, e *attribution.Event, look AssessedState) {
	lastLookDue := f.Finding == treaty.Inconclusive && f.last.Phase != LastLook && look.Phase == LastLook
	if look.Arrivals <= f.last.Arrivals && !lastLookDue {
		return
	}
	f.last = look
	if a := r.assess(e, look.Phase); Overturns(&a.Assessment, f.Finding, f.Party) && !r.repeats(f, e, &a) {
		r.decide(f, a.Assessment)
	}
}

// decide stores the assessment as the verdict in f. If the assessment is about a passage, the strikes that awaited a
// verdict on a passage are assessed again.
func (r *replay) decide(f *finding, a treaty.Assessment) {
	f.Assessment = a
	if a.Flight == nil || a.Flight.Act != treaty.ActPassage {
		return
	}
	v := &treaty.Verdict{Outcome: a.Finding, Party: a.Party, Time: a.Time, Position: a.Position, Flight: a.Flight}
	r.facts.Passages = r.facts.Passages.With(treaty.HashOf(treaty.Encode(&a)), v)
	maps.DeleteFunc(r.passed, func(_ treaty.Ref, p passedOver) bool { return p.awaitsPassage })
}
