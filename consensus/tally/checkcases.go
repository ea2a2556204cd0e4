package tally

import (
	"cmp"
	"errors"
	"fmt"

	"truceline/treaty"
)

// checkCases validates the cases (incidents grouped with their amendments) of a decoded state. It checks the invariants
// on which rebuildIndexes and Apply rely.
func (s *State) checkCases() error {
	var all []*incident
	caseOf := map[treaty.Hash]*eventCase{}
	for i, member := range s.net.Members() {
		var previousOrder uint64
		for at, k := range s.nations[i].cases {
			if err := s.checkCase(k, caseOf); err != nil {
				return fmt.Errorf("case %d of %s: %w", at, member.Nation, err)
			}
			first := k.Incidents[0]
			switch {
			case first.Order <= previousOrder:
				return fmt.Errorf("case %d of %s is out of ledger order", at, member.Nation)
			case first.Proposer != member.Nation:
				return fmt.Errorf("case %d of %s was opened by %s", at, member.Nation, first.Proposer)
			}
			previousOrder = first.Order
			all = append(all, k.Incidents...)
		}
	}
	sortIncidents(all)
	for i, c := range all {
		switch {
		case c.Order == 0 || c.Order > s.incidentsTaken:
			return fmt.Errorf("incident number %d is not between 1 and %d", c.Order, s.incidentsTaken)
		case i > 0 && all[i-1].Order == c.Order:
			return fmt.Errorf("two incidents have number %d", c.Order)
		}
	}
	return nil
}

// checkCase validates k, an incident with its amendments. It adds these incidents to caseOf, which maps each incident
// seen so far to the eventCase that holds it.
func (s *State) checkCase(k *eventCase, caseOf map[treaty.Hash]*eventCase) error {
	switch {
	case k == nil || len(k.Incidents) == 0:
		return errors.New("it has no incident")
	case k.Outcome > treaty.Inconclusive:
		return fmt.Errorf("outcome %d is unknown", k.Outcome)
	case (k.Outcome == 0) != k.Current.IsZero():
		return errors.New("only one of its verdict and outcome is set")
	case !validTime(k.LastAt):
		return fmt.Errorf("time %d of its last verdict is out of range", k.LastAt)
	case k.Closed && !s.net.Accord.Policy.WithdrawalsAreFinal():
		return errors.New("it is closed, but the accord's rules do not close cases")
	case len(k.Withdrawn) > 0 && !s.net.Accord.Policy.CorrectsJunk():
		return errors.New("a withdrawal leaves it open, but the accord's rules do not allow that")
	case k.Closed && k.Outcome != treaty.Inconclusive && s.net.Accord.Inquiries == nil:
		return errors.New("it is closed without a withdrawal, but the accord has no inquiries")
	}
	for j, c := range k.Incidents {
		if err := s.checkIncident(c); err != nil {
			return fmt.Errorf("incident %d: %w", j, err)
		}
		switch {
		case caseOf[c.ID] != nil:
			return fmt.Errorf("incident %s is stored twice", c.ID.Short())
		case j == 0 && !c.Body.Amends.IsZero():
			return fmt.Errorf("its first incident %s is an amendment", c.ID.Short())
		case j > 0 && caseOf[c.Body.Amends] != k:
			return fmt.Errorf("incident %s amends no earlier incident of the case", c.ID.Short())
		case j > 0 && k.Incidents[j-1].Order >= c.Order:
			return fmt.Errorf("incident %s is out of ledger order", c.ID.Short())
		}
		caseOf[c.ID] = k
	}
	return nil
}

func (s *State) checkIncident(c *incident) error {
	switch {
	case c == nil || c.ID.IsZero():
		return errors.New("the id is missing")
	case s.net.Index(c.Proposer) < 0:
		return fmt.Errorf("proposer %q is not in the roster", c.Proposer)
	case int(c.Area) >= s.areas():
		return fmt.Errorf("area %d is not in the accord", c.Area)
	case !validTime(c.At):
		return fmt.Errorf("ledger time %d is out of range", c.At)
	case c.Deadline < 0 || c.Deadline > maxTime.Add(s.net.Accord.Policy.Deadline()):
		return fmt.Errorf("deadline %d is out of range", c.Deadline)
	case c.Outcome > treaty.Inconclusive:
		return fmt.Errorf("outcome %d is unknown", c.Outcome)
	case c.decided() == c.Verdict.IsZero():
		return errors.New("only one of its verdict and outcome is set")
	}
	if err := c.Body.Check(); err != nil {
		return err
	}
	for j, a := range c.Attestations {
		if err := s.checkAttestation(a); err != nil {
			return fmt.Errorf("attestation %d: %w", j, err)
		}
		if j > 0 && s.net.Index(c.Attestations[j-1].Nation) >= s.net.Index(a.Nation) {
			return fmt.Errorf("the attestation of %s is repeated or out of roster order", a.Nation)
		}
	}
	return nil
}

func (s *State) checkAttestation(a *attestation) error {
	switch {
	case a == nil:
		return errors.New("it is null")
	case s.net.Index(a.Nation) < 0:
		return fmt.Errorf("author %q is not in the roster", a.Nation)
	case int(a.Area) >= s.areas():
		return fmt.Errorf("area %d is not in the accord", a.Area)
	case !a.Finding.Valid():
		return fmt.Errorf("finding %d is unknown", a.Finding)
	case a.Withdrawn && a.Finding != treaty.Breach:
		return fmt.Errorf("it is a withdrawn %s, but only a BREACH can be withdrawn", a.Finding)
	case a.Cited == 0 || a.Cited > treaty.MaxCites:
		return fmt.Errorf("it cites %d detections, want 1 to %d", a.Cited, treaty.MaxCites)
	case !a.Class.Valid():
		return fmt.Errorf("class %d is unknown", a.Class)
	case !a.Confidence.Valid():
		return fmt.Errorf("confidence %d is unknown", a.Confidence)
	case a.Likelihood > treaty.Certain:
		return fmt.Errorf("likelihood %d ppm exceeds certainty", a.Likelihood)
	case a.Time <= 0:
		return fmt.Errorf("time %d of the act is not positive", a.Time)
	case a.At < 0:
		return fmt.Errorf("ledger time %d is negative", a.At)
	case a.Sealed>>uint(s.net.N) != 0:
		return fmt.Errorf("cited nations %#x include one outside the roster", a.Sealed)
	case a.Ground != "" && s.net.Accord.Party(a.Ground) < 0:
		return fmt.Errorf("ground holder %q is not a party to the accord", a.Ground)
	case !allValid[treaty.Modality](a.Modalities):
		return fmt.Errorf("modalities %v include an unknown one", a.Modalities.members())
	case !allValid[treaty.Reason](a.Reasons):
		return fmt.Errorf("reasons %v include an unknown one", a.Reasons.members())
	}
	if a.Flight != nil {
		if err := a.Flight.Check(); err != nil {
			return err
		}
	}
	return cmp.Or(a.Incursion.Check(), a.Position.Check())
}

// validTime reports whether t is a possible ledger time.
func validTime(t treaty.Time) bool { return t >= 0 && t <= maxTime }

// allValid reports whether every element of x is a valid value of the enumeration T.
func allValid[T interface {
	~uint8
	Valid() bool
}](x set) bool {
	for _, i := range x.members() {
		if !T(i).Valid() {
			return false
		}
	}
	return true
}
