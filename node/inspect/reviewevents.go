package inspect

import (
	"cmp"
	"slices"

	"truceline/consensus/tally"
	"truceline/node/casefile"
	"truceline/node/evidence"
	"truceline/node/internal/pending"
	"truceline/publish/events"
	"truceline/treaty"
)

// ReviewEvent is an event with findings that await the duty officer's decision.
type ReviewEvent struct {
	// ID stays the same while further shots join the event. It changes when the event gains a different BREACH or
	// NO_BREACH finding, or another count of its incursion.
	ID treaty.Hash `json:"id"`
	// Lead is the incident that gives the event its finding.
	Lead treaty.Hash `json:"lead"`
	// Settled is true if this nation's vote can change none of the event's verdicts.
	Settled  bool           `json:"settled"`
	Findings []FindingCount `json:"findings"` // the main incident's finding (see Lead) comes first
	Items    []ReviewItem   `json:"items"`    // ordered by the time of the act
	// Title is the English headline of AsPublic. Package operator sets it in the queue.
	Title string `json:"title,omitempty"`
	// Outcome is the word of the event's main verdict (see treaty.Verdict.Word), or empty if there is none yet.
	Outcome string `json:"outcome,omitempty"`

	ids    []treaty.Hash
	public *events.Event
}

// AsPublic returns the event that the public would read about if the nations agreed with this node.
func AsPublic(e *ReviewEvent) *events.Event { return e.public }

// FindingCount counts an event's acts with the same class, finding, party and clause. An act with several incidents
// counts once.
type FindingCount struct {
	evidence.Claim
	Class treaty.EventClass `json:"class"`
	Acts  int               `json:"acts"`
	Basis treaty.Basis      `json:"basis,omitzero"`
}

// Item returns the pending review of an incident in the event.
func (e *ReviewEvent) Item(incident treaty.Hash) *ReviewItem {
	return &e.Items[slices.IndexFunc(e.Items, func(it ReviewItem) bool { return it.Incident == incident })]
}

// ClassOf returns the class of act under which to show one of the event's pending reviews. This is normally the result
// of casefile.ShownClass. However, if the event's main finding is a breach, an impact is always shown as an impact.
func (e *ReviewEvent) ClassOf(it *ReviewItem) treaty.EventClass {
	isShell := it.Assessment.Class == treaty.ClassImpact && it.Assessment.Flight == nil
	if isShell && len(e.Findings) > 0 && e.Findings[0].Finding == treaty.Breach {
		return treaty.ClassImpact
	}
	return casefile.ShownClass(&it.Assessment)
}

// MostUrgent returns the item that needs this nation's vote soonest.
func (e *ReviewEvent) MostUrgent() *ReviewItem { return new(slices.MinFunc(e.Items, ByUrgency)) }

// Attestations returns the event's pending attestations: first the one for its main incident (e.Lead), and then the
// others by urgency.
func (e *ReviewEvent) Attestations() []*treaty.Attestation {
	all := []*treaty.Attestation{e.Item(e.Lead).attestation()}
	for _, it := range slices.SortedStableFunc(slices.Values(e.Items), ByUrgency) {
		if it.Incident != e.Lead {
			all = append(all, it.attestation())
		}
	}
	return all
}

// ReviewEvents returns the pending reviews grouped into events, the most urgent first.
func (in *Inspector) ReviewEvents() ([]ReviewEvent, error) {
	var all []*treaty.Attestation
	items := map[treaty.Hash]ReviewItem{}
	for p, err := range in.Evidence.Reviews() {
		if err != nil {
			return nil, err
		}
		all, items[p.Attestation.Incident] = append(all, &p.Attestation), newReviewItem(p)
	}
	in.Tally(func(s *tally.State) {
		for id, it := range items {
			in.addVotes(&it, s)
			items[id] = it
		}
	})
	list, urgent := []ReviewEvent{}, map[treaty.Hash]*ReviewItem{}
	for _, joined := range pending.Join(in.Net.Accord, all) {
		e := ReviewEvent{Lead: joined.Lead.Incident, ids: joined.IDs(), public: joined.Public}
		e.ID = e.ids[0]
		for _, m := range joined.Members {
			it := items[m.Incident]
			it.Event, it.Basis = e.ID, in.Net.Accord.Policy.BasisOf(m.Assessment.Finding, m.Assessment.Flight)
			e.Items = append(e.Items, it)
		}
		urgent[e.ID] = e.MostUrgent()
		e.Settled, e.Outcome = urgent[e.ID].Settled, in.outcomeOf(&e)
		e.countFindings()
		list = append(list, e)
	}
	slices.SortStableFunc(list, func(a, b ReviewEvent) int { return ByUrgency(*urgent[a.ID], *urgent[b.ID]) })
	return list, nil
}

// outcomeOf returns ReviewEvent.Outcome. The public event decides it, because its main verdict may be an amendment, or
// concern an act that does not wait here. Until that event is FINAL, the tally's outcome serves.
func (in *Inspector) outcomeOf(e *ReviewEvent) string {
	lead := e.Item(e.Lead)
	if lead.Outcome == 0 {
		return ""
	}
	if final, err := in.FinalEvent(e.Lead); err == nil {
		return final.LeadVerdict().Word()
	}
	return lead.Outcome.String()
}

// FindReviewEvent looks among the events that await review for one that has the given id, or that contains an incident
// with that id. It returns nil if there is none.
func (in *Inspector) FindReviewEvent(id treaty.Hash) (e *ReviewEvent, isEventID bool, err error) {
	list, err := in.ReviewEvents()
	for i := range list {
		isEventID = slices.Contains(list[i].ids, id)
		if isEventID || slices.ContainsFunc(list[i].Items, func(it ReviewItem) bool { return it.Incident == id }) {
			return &list[i], isEventID, nil
		}
	}
	return nil, false, err
}

// IncidentBehind returns the incident from which an event's id was derived, even if the event has another id by now or
// is decided. It returns any other id unchanged.
func (in *Inspector) IncidentBehind(id treaty.Hash) treaty.Hash {
	in.Tally(func(s *tally.State) {
		if s.Knows(id) {
			return
		}
		for _, v := range s.Kept() {
			if pending.IsIDOf(id, v.ID) {
				id = v.ID
			}
		}
	})
	return id
}

func (e *ReviewEvent) countFindings() {
	type act struct {
		FindingCount
		firstIncident treaty.Hash
	}
	counted, at := map[act]bool{}, map[FindingCount]int{}
	for _, it := range slices.Concat([]ReviewItem{*e.Item(e.Lead)}, e.Items) {
		if it.Assessment.Incursion != nil && it.Incident != e.Lead { // an earlier count of the same act
			continue
		}
		kind := FindingCount{Claim: evidence.ClaimOf(&it.Assessment), Class: e.ClassOf(&it), Basis: it.Basis}
		if _, known := at[kind]; !known {
			at[kind], e.Findings = len(e.Findings), append(e.Findings, kind)
		}
		if a := (act{kind, cmp.Or(it.firstIncident, it.Incident)}); !counted[a] {
			counted[a] = true
			e.Findings[at[kind]].Acts++
		}
	}
	slices.SortStableFunc(e.Findings[1:], func(a, b FindingCount) int { return cmp.Compare(a.Finding, b.Finding) })
}

// DecidedEvent is a decision, with the number of other incidents to which it was applied.
type DecidedEvent struct {
	*evidence.Decision
	Others int `json:"others"`
}

// maxDecidedEvents limits the result of DecidedEvents.
const maxDecidedEvents = 20

// DecidedEvents returns the officers' latest decisions, newest first. A decision that was applied to several incidents
// appears once.
func (in *Inspector) DecidedEvents() ([]DecidedEvent, error) {
	all, err := in.allDecisions()
	list, at := []DecidedEvent{}, map[treaty.Hash]int{}
	for _, d := range all {
		origin := cmp.Or(d.Again, d.Incident)
		i, known := at[origin]
		if !known {
			at[origin], list = len(list), append(list, DecidedEvent{Decision: d})
			continue
		}
		list[i].Others++
		if d.Incident == origin {
			list[i].Decision = d
		}
	}
	return list[:min(len(list), maxDecidedEvents)], err
}
