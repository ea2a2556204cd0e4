package inquiry

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"truceline/consensus/tally"
	"truceline/consensus/tally/inquiry"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/treaty"
)

// Events looks up the events and verdicts of all accords on this machine.
type Events interface {
	EventOf(verdict treaty.Hash) (events.Event, error)
	ExpandID(short string, kinds index.Subject) (treaty.Hash, error)
}

// verdictName matches an id, alone or in the path of a verdict's or an event's page.
var verdictName = regexp.MustCompile(`(?:^|/(verdict|event|id)s?/)([0-9a-f]{8,64})(?:$|[/?#])`)

// FindScope is like Scope, for what an officer types or pastes: an id, a short id, or the address of a page. An event's
// address means its main verdict, although the id in it is often that of an impact or a crossing.
func (d *Service) FindScope(text string, wholeEvent bool) (*api.Scope, error) {
	name := verdictName.FindStringSubmatch(strings.ToLower(strings.TrimSpace(text)))
	if name == nil {
		return nil, errors.New("give at least 8 characters of a verdict's id, or the address of a verdict or an event")
	}
	id, err := treaty.ParseHash(name[2])
	if err != nil {
		if id, err = d.Events.ExpandID(name[2], index.Verdicts); id.IsZero() {
			return nil, cmp.Or(err, fmt.Errorf("%s fits no verdict, or several: paste its address", name[2]))
		}
	}
	return d.Scope(id, wholeEvent || name[1] == "event")
}

// Scope returns a verdict with its event. If wholeEvent is set, the event's main verdict takes the verdict's place.
func (d *Service) Scope(id treaty.Hash, wholeEvent bool) (*api.Scope, error) {
	e, err := d.Events.EventOf(id)
	if err != nil {
		return nil, err
	}
	if wholeEvent {
		id = e.Lead
	}
	v, _, err := d.latestCount(id)
	if v == nil {
		return nil, cmp.Or(err, checkStanding(id, nil))
	}
	s, outcome := &api.Scope{Verdict: *v, Event: &e, Findings: []treaty.Hash{}}, e.LeadVerdict().Outcome
	for _, m := range e.Members {
		if m.Verdict.Outcome != outcome || outcome == treaty.Inconclusive {
			continue
		}
		s.Findings = append(s.Findings, m.ID)
		for _, other := range m.Replaces { // an act near a change of accord has a standing verdict under each
			twin, _, err := d.findVerdict(other)
			if err != nil {
				return nil, err
			}
			if twin != nil && twin.InForce() && twin.Outcome == outcome {
				s.Findings = append(s.Findings, other)
			}
		}
	}
	for _, id := range s.Findings {
		if i, final, _ := d.Index.Log().Find(id); final {
			s.Before = max(s.Before, i+1)
		}
	}
	return s, nil
}

// requestIntoEvent returns the request for an inquiry into the event of o.Verdict. If another nation has asked the same
// question about that event, it returns that nation's request, since a barrage may have grown in the meantime.
func (d *Service) requestIntoEvent(o api.Open) (*treaty.InquiryRequest, error) {
	s, err := d.Scope(o.Verdict, true)
	if err != nil {
		return nil, err
	}
	o.Verdict, o.Event = s.Verdict.ID, false
	others := s.OtherBreaches()
	if len(others) > 0 && !d.Net.Accord.Policy.CorrectsEvents() {
		return nil, fmt.Errorf("the event has %d breaches, and before rules 5 an inquiry covers one: request it into "+
			"verdict %s, and afterwards use truceline verdict withdraw --event", 1+len(others), o.Verdict.Short())
	}
	for _, v := range d.allPending() {
		same := v.Request.Question == o.Question && v.Subject == o.Verdict && len(v.Covered) > 0
		if same && d.checkCovered(&v) == nil {
			return &v.Request, nil
		}
	}
	request, err := d.requestInto(&o)
	if err != nil {
		return nil, err
	}
	breaches, err := index.Load(others, func(id treaty.Hash) (treaty.CoveredBreach, error) {
		_, entry, err := d.findVerdict(id)
		b, _ := treaty.CoveredBreachOf(entry)
		return b, err
	})
	request.Cover(breaches)
	return request, err
}

// checkCovered returns an error unless each further breach of an inquiry stands, and is described truthfully. The tally
// relies on this check. A request must also keep to one event, or it could clear acts that no officer has examined.
// Once an inquiry into a breach is open an honest nation has checked that, and later verdicts may regroup the event.
func (d *Service) checkCovered(v *tally.InquiryView) (err error) {
	if v.Request.CoversUnrelated() {
		return fmt.Errorf("the request lists %d breaches that its subject has nothing to do with, and a finding would "+
			"clear them: use another inquiry into this verdict (truceline inquiry list)", len(v.Request.Covers))
	}
	var event events.Event
	open := v.State == treaty.InquiryOpen
	if len(v.Covered) > 0 && !open {
		if event, err = d.Events.EventOf(v.Subject); err != nil {
			return err
		}
	}
	for _, b := range v.Covered {
		found, entry, err := d.findVerdict(b.Verdict)
		switch actual, _ := treaty.CoveredBreachOf(entry); {
		case err != nil:
			return err
		case found == nil && open:
		case actual != b:
			return fmt.Errorf("the request's breach %s differs from this node's ledger: request a new inquiry",
				b.Verdict.Short())
		case !found.InForce():
			return fmt.Errorf("the request's breach %s has a later verdict: request a new inquiry", b.Verdict.Short())
		case !open && event.Member(b.Verdict) == nil:
			return fmt.Errorf("the request's breach %s belongs to another event: request a new inquiry",
				b.Verdict.Short())
		}
	}
	return nil
}

// addCovered says which breaches of its subject's event a pending inquiry covers.
func (d *Service) addCovered(k *api.Case, v *tally.InquiryView) {
	for _, b := range v.Covered {
		k.Covered = append(k.Covered, b.Verdict)
	}
	if k.Subject == nil {
		return
	}
	if s, err := d.Scope(k.Subject.ID, false); err == nil { // a new member may lack the event's ledger
		covered := func(id treaty.Hash) bool { return slices.Contains(k.Covered, id) }
		k.Uncovered = len(slices.DeleteFunc(s.OtherBreaches(), covered))
	}
}

// coveredBefore returns the further breaches of a request as they stood before the log index `end`.
func coveredBefore(x *index.Index, request *treaty.InquiryRequest, end uint64) (all []treaty.CoveredBreach, _ error) {
	for _, b := range request.Covered() {
		chain, err := verdictChain(x, b.Verdict)
		if err != nil {
			return nil, err
		}
		first, covered := b.Verdict, true
		for _, v := range chain {
			if covered && v.Index < end && v.ID != first {
				b, covered = inquiry.FollowAmendment(b, x.Net().VerdictEntry(v.Verdict))
			}
		}
		if covered {
			all = append(all, b)
		}
	}
	return all, nil
}
