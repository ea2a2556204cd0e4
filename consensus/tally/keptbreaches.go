package tally

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/treaty"
)

// Officers decide on an incursion hours or days after the tally has forgotten the incidents around it. Under rules 6 the
// tally therefore keeps each breach that a quorum has attested. It sets the breach aside when its ground becomes
// contested, and restores it when that ground is no longer contested.
//
// A nation that takes the ground for contested still attests the BREACH, with the reason CONTESTED_GROUND. It may know
// more than the tally: a count that is not in the ledger yet, or where the round landed.

const (
	// MaxKeptBreaches is the number of each party's latest breaches that the tally keeps.
	MaxKeptBreaches = 4096
	// keptFor allows for an inquiry that opens on the last day on which an incursion contests ground.
	keptFor = treaty.ContestLife + treaty.LongestInquiry
)

// keptBreach is a breach of the sensors that stands or is set aside. Its exported fields are stored.
type keptBreach struct {
	// Current is the id of the verdict in force on the act.
	Current treaty.Hash `cbor:"1,keyasint"`
	// Entry encodes the BREACH, without the fields that differ when it is restored.
	Entry    []byte `cbor:"2,keyasint"`
	SetAside bool   `cbor:"3,keyasint,omitempty"`
	// Reserved is true if the attesters took the ground for contested.
	Reserved bool `cbor:"4,keyasint,omitempty"`

	party    treaty.Party
	class    treaty.EventClass
	time     treaty.Time
	position treaty.Position
}

func (b *keptBreach) describe(v *treaty.Verdict) {
	b.party, b.class, b.time, b.position = v.Party, v.Class, v.Time, v.Position
}

// reservations returns how many attesters of a quorum's BREACH take its ground for contested. It is zero if a quorum
// does not, or if officers have decided otherwise.
func (s *State) reservations(count *outcome) (n int) {
	if !s.net.Accord.Policy.RestoresBreaches() {
		return 0
	}
	g := count.agreeing
	for _, a := range g {
		if a.Reasons.has(int(treaty.ReasonContestedGround)) {
			n++
		}
	}
	if len(g)-n >= s.net.Q || s.contests.Release(count.party, medianTime(g), medianPosition(g)) {
		return 0
	}
	return n
}

// decideContested derives the verdict that sets aside a quorum's BREACH on incident c, and reports whether it did. That
// verdict supersedes only an INCONCLUSIVE of the sensors. If that has set a breach aside, only an amendment supersedes
// it, as it would supersede the breach.
func (s *State) decideContested(c *incident, count outcome, now treaty.Time, res *Result) bool {
	k := c.inCase
	amendsAside := k.SetAside && !c.decided() && !k.Closed && len(k.Withdrawn) == 0
	if !s.net.Accord.Policy.RestoresBreaches() || c.binds() && !amendsAside || s.strikeLacksPassage(k, &count) {
		return false
	}
	reserved, breach := s.reservations(&count) > 0, s.buildVerdict(c, count, now, true, false)
	v := s.asideVerdict(breach, k.Current, now)
	s.keepBreach(breach, keptBreach{Current: s.enterVerdict(c, v, true, now, res), SetAside: true, Reserved: reserved})
	k.SetAside = true
	return true
}

// keepBreach adds b, with the BREACH v, to the kept breaches.
func (s *State) keepBreach(v *treaty.Verdict, b keptBreach) {
	ofParty := func(o keptBreach) bool { return o.party == v.Party }
	if len(s.kept) >= MaxKeptBreaches && countFunc(s.kept, ofParty) >= MaxKeptBreaches {
		oldest := slices.IndexFunc(s.kept, ofParty)
		s.kept = slices.Delete(s.kept, oldest, oldest+1)
	}
	bare := *v
	bare.Amends, bare.LedgerTime, bare.Summary = treaty.Hash{}, 0, ""
	b.Entry = s.net.VerdictEntry(&bare)
	b.describe(v)
	s.kept = append(s.kept, b)
}

func countFunc[T any](list []T, matches func(T) bool) (n int) {
	for _, x := range list {
		if matches(x) {
			n++
		}
	}
	return n
}

// findKept returns the index of the kept breach whose verdict in force has the given id, or -1.
func (s *State) findKept(verdict treaty.Hash) int {
	if verdict.IsZero() {
		return -1
	}
	return slices.IndexFunc(s.kept, func(b keptBreach) bool { return b.Current == verdict })
}

// asideVerdict returns the INCONCLUSIVE that sets a BREACH aside. Its dissenters include that BREACH's quorum.
func (s *State) asideVerdict(breach *treaty.Verdict, amends treaty.Hash, now treaty.Time) *treaty.Verdict {
	v := *breach
	v.Outcome, v.Party, v.Clause = treaty.Inconclusive, "", ""
	v.Amends, v.LedgerTime = amends, s.net.Accord.Policy.EntryTime(now)
	v.Basis = s.net.Accord.Policy.BasisOf(v.Outcome, v.Flight)
	v.Reasons = append(slices.Clone(v.Reasons), treaty.ReasonContestedGround)
	slices.Sort(v.Reasons)
	v.Attesters, v.Dissents = []treaty.Nation{}, []treaty.Dissent{}
	for _, nation := range s.net.Nations() {
		i := slices.IndexFunc(breach.Dissents, func(d treaty.Dissent) bool { return d.Nation == nation })
		switch {
		case slices.Contains(breach.Attesters, nation):
			v.Dissents = append(v.Dissents, treaty.Dissent{Nation: nation, Finding: treaty.Breach, Party: breach.Party})
		case i < 0:
		case breach.Dissents[i].Finding == treaty.Inconclusive:
			v.Attesters = append(v.Attesters, nation)
		default:
			v.Dissents = append(v.Dissents, breach.Dissents[i])
		}
	}
	return &v
}

// reviewKept sets aside or restores the kept breaches, after the contested ground has changed.
func (s *State) reviewKept(now treaty.Time, res *Result) {
	var changed []keptBreach
	for _, b := range s.kept {
		contested := s.contests.Protect(b.party, b.class, b.time, b.position) ||
			b.SetAside && b.Reserved && !s.contests.Release(b.party, b.time, b.position)
		if contested == b.SetAside || b.SetAside && s.isClosedTo(b.time, b.position, treaty.Breach, b.party) {
			continue
		}
		changed = append(changed, b)
		// The governments must not be asked anew about the breaches that are set aside last.
		inquiryTally{s}.Disregard(b.Current)
	}
	for _, b := range changed {
		v, _, _, _ := treaty.PeekVerdict(b.Entry) // cannot fail: see restoreKept
		v.Amends, v.LedgerTime = b.Current, s.net.Accord.Policy.EntryTime(now)
		if b.SetAside = !b.SetAside; b.SetAside {
			v = s.asideVerdict(v, b.Current, now)
		}
		c := s.incidents[v.Incident]
		b.Current = s.enterVerdict(c, v, true, now, res)
		s.kept = append(s.kept, b)
		if c != nil {
			c.inCase.SetAside = b.SetAside
		} else if s.consult != nil {
			s.consult.Settled(b.Current)
		}
	}
	slices.SortStableFunc(s.kept, func(a, b keptBreach) int { return cmp.Compare(a.time, b.time) })
}

// forgetProtected drops the breaches that an expired contest may have set aside. Without that contest, nothing would
// keep them from being restored.
func (s *State) forgetProtected(c *treaty.Contest) {
	s.kept = slices.DeleteFunc(s.kept, func(b keptBreach) bool {
		return b.SetAside && c.MayProtect(b.party, b.time, b.position)
	})
}

// pruneKept drops the breaches that no decision on an incursion can concern any more.
func (s *State) pruneKept(now treaty.Time) {
	for len(s.kept) > 0 && s.kept[0].time < now.Add(-keptFor) {
		s.kept[0] = keptBreach{}
		s.kept = s.kept[1:]
	}
}

// restoreKept validates the kept breaches of a decoded state, and derives their unexported fields.
func (s *State) restoreKept() error {
	if len(s.kept) > 0 && !s.net.Accord.Policy.RestoresBreaches() || len(s.kept) > 2*MaxKeptBreaches {
		return errors.New("it keeps more breaches than the accord's rules allow")
	}
	for i := range s.kept {
		b := &s.kept[i]
		v, err := s.net.ParseVerdict(b.Entry)
		if err == nil {
			err = v.Position.Check()
		}
		if err != nil {
			return fmt.Errorf("kept breach %d: %w", i, err)
		}
		known := s.net.Accord.Party(v.Party) >= 0 && verdicts.FindClause(s.net, v.Clause) != nil
		if b.Current.IsZero() || v.Outcome != treaty.Breach || v.Time <= 0 || !known {
			return fmt.Errorf("kept breach %d is not a breach of this accord", i)
		}
		b.describe(v)
	}
	return nil
}
