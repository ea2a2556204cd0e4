package tally

import (
	"slices"

	"truceline/treaty"
)

// Quotas limit the memory that one nation can occupy in every node. A record beyond a quota is rejected.

// Before rules 6 a nation has these two quotas for the whole line.
const (
	// MaxProposals is the number of incidents that are stored per proposer. With a horizon of 2 hours it allows each
	// nation one incident every 1.8 seconds.
	MaxProposals = 4_096
	// MaxCited is the total number of detections that one nation's stored incidents and BREACH attestations may cite.
	// Other attestations store no citations, and are bounded by the number of incidents.
	MaxCited = 1 << 20
)

// Under rules 6 a nation has quotas in each stretch. Their unit is a front: a barrage of 30 guns that lasts for the
// default horizon of 2 hours. It causes about 17,000 incidents and 8,400 breaches, which cite 68 detections each.
var (
	// frontIncidents is the number of a front's incidents. The nations take turns to propose them, and any quorum must
	// have room for all.
	frontIncidents = 18_000
	// frontVoteCites is the quota for the citations of a nation's BREACH votes. It is a quarter of a front's citations,
	// which suffices because only unconfirmed votes are charged (see confirmedCites).
	frontVoteCites = 1 << 17
)

// ShrinkLimits lowers the allowance and a front's quotas for the whole process, so that a simulated nation reaches them
// within seconds. The tally then disagrees with every real one, so only a rehearsal may call it, before nodes start.
func ShrinkLimits() { MaxAllowance, frontIncidents, frontVoteCites = 128<<10, 360, 4<<10 }

const (
	// citesPerIncident is the mean number of detections that a nation's incidents may cite.
	citesPerIncident = 96

	// A stretch has room for one front for each frontLengthMm or part of it, and for at most maxFronts. All places
	// outside the stretches together have room for maxFronts.
	frontLengthMm = 25_000_000
	maxFronts     = 10
	// lineFronts bounds a nation's total, which would otherwise grow with the number of stretches. Once a nation has
	// reached it, each stretch still has room for a reserve of 1/reserveDivisor of a front.
	lineFronts     = 2 * maxFronts
	reserveDivisor = 16
)

// usage is an amount of each of a nation's quotas.
type usage struct {
	proposals     int // stored incidents that the nation has proposed
	proposalCites int // the detections that these incidents cite
	voteCites     int // the charged citations of the nation's BREACH votes
}

func (u *usage) add(o usage, sign int) {
	u.proposals += sign * o.proposals
	u.proposalCites += sign * o.proposalCites
	u.voteCites += sign * o.voteCites
}

// area identifies the quotas that a record is charged to: 1 plus the index of a stretch, or 0 for all other places.
// Before rules 6 the whole line is area 0.
type area uint8

// areaOf returns the area of an act. A record is charged by the place that it states itself, so that a hostile proposer
// cannot direct the honest nations' votes to the quota of another stretch.
func (s *State) areaOf(p treaty.Position, t treaty.Time) area {
	if s.stretches == nil {
		return 0
	}
	return area(1 + s.stretches.At(p, t))
}

// areas returns the number of areas.
func (s *State) areas() int {
	if s.stretches == nil {
		return 1
	}
	return 1 + len(s.net.Accord.Stretches)
}

// stretchMapOf returns the value for State.stretches.
func stretchMapOf(a *treaty.Accord) *treaty.StretchMap {
	if !a.Policy.ChargesByStretch() {
		return nil
	}
	return treaty.NewStretchMap(a)
}

// frontsIn returns the number of fronts for which an area has room.
func (s *State) frontsIn(a area) int {
	if a == 0 {
		return maxFronts
	}
	stretch := &s.net.Accord.Stretches[a-1]
	return int(min(maxFronts, 1+(stretch.ToMm-stretch.FromMm-1)/frontLengthMm))
}

// hasRoom reports whether nation i's quotas allow it to use `more` in an area.
func (s *State) hasRoom(i int, a area, more usage) bool {
	here, total := s.nations[i].usedIn[a], s.nations[i].used
	if s.stretches == nil {
		total.add(more, 1)
		return total.proposals <= MaxProposals && total.proposalCites+total.voteCites <= MaxCited
	}
	fits := func(more, here, total, front int) bool {
		return more == 0 || here+more <= s.frontsIn(a)*front &&
			(total+more <= lineFronts*front || here+more <= front/reserveDivisor)
	}
	proposals := (frontIncidents + s.net.Q - 1) / s.net.Q
	return fits(more.proposals, here.proposals, total.proposals, proposals) &&
		fits(more.proposalCites, here.proposalCites, total.proposalCites, proposals*citesPerIncident) &&
		fits(more.voteCites, here.voteCites, total.voteCites, frontVoteCites)
}

func usageOf(in *treaty.Incident) usage { return usage{proposals: 1, proposalCites: in.Cites.Len()} }

// HasRoomFor reports whether a member's quotas allow it to propose an incident now.
func (s *State) HasRoomFor(k treaty.Nation, in *treaty.Incident) bool {
	return s.hasRoom(s.net.Index(k), s.areaOf(in.Position, in.Time), usageOf(in))
}

// hasRoomForVote reports whether the author's quotas allow it to add vote v to incident c.
func (s *State) hasRoomForVote(c *incident, v *attestation) bool {
	confirmed := s.confirmedCites(append(slices.Clip(c.Attestations), v))
	return s.hasRoom(s.net.Index(v.Nation), v.Area, v.usage(confirmed))
}

// confirmedCites returns how many citations of each BREACH vote are free of charge. Under rules 6 that is the highest
// number that more than f of the BREACH votes reach. One of those is honest, so real fire uses next to no quota however
// long it lasts, and a hostile nation can add no more than an honest one has.
func (s *State) confirmedCites(votes []*attestation) int {
	if s.stretches == nil {
		return 0
	}
	counts := make([]int, 0, treaty.MaxNations)
	for _, v := range votes {
		counts = append(counts, v.storedCitations())
	}
	if len(counts) <= s.net.F {
		return 0
	}
	slices.Sort(counts)
	return counts[len(counts)-1-s.net.F]
}

// usage returns the charge for a vote, given the result of confirmedCites.
func (a *attestation) usage(confirmed int) usage {
	return usage{voteCites: max(0, a.storedCitations()-confirmed)}
}

// charge adds incident c and its votes to their authors' usage if `sign` is 1, and subtracts them if it is -1.
func (s *State) charge(c *incident, sign int) {
	add := func(k treaty.Nation, a area, u usage) {
		if u != (usage{}) {
			n := &s.nations[s.net.Index(k)]
			n.used.add(u, sign)
			n.usedIn[a].add(u, sign)
		}
	}
	add(c.Proposer, c.Area, usageOf(&c.Body))
	confirmed := s.confirmedCites(c.Attestations)
	for _, v := range c.Attestations {
		add(v.Nation, v.Area, v.usage(confirmed))
	}
}
