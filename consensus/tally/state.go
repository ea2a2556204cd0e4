package tally

import (
	"slices"

	"truceline/consensus/tally/consult"
	"truceline/consensus/tally/inquiry"
	"truceline/consensus/tally/internal/verdicts"
	"truceline/consensus/tally/succession"
	"truceline/treaty"
)

const (
	// MaxUses is the number of one nation's stored incidents, including amendments, that may cite the same detection.
	// It bounds the search in sameEvent.
	MaxUses = 8
	// maxTime (the year 2116) caps signed times, so that adding a duration of the policy cannot overflow.
	maxTime = treaty.Time(1 << 62)
)

// State is the tally after a prefix of the ledger. Create one with New or Decode. It is not safe for concurrent use.
type State struct {
	net       *treaty.Network
	stretches *treaty.StretchMap // nil before rules 6, which charge quotas by stretch
	nations   []nation           // in roster order
	times     []treaty.Time      // the nations' latest times, sorted
	// waited holds, for each nation, the ledger time until which it reports having waited for other nations' seals. The
	// list is sorted.
	waited         []treaty.Time
	incidentsTaken uint64
	seals          map[treaty.Hash]*seal
	closedBefore   treaty.Window  // the first window that may not be revealed yet (see closeWindows)
	hold           hold           // zero unless the horizon stands still
	consult        *consult.State // nil under an accord without consultations
	succession     *succession.State
	hourly         *hourlyCounter // nil if the accord's rules write no hourly count of entries
	withdrawals    []withdrawal   // sorted by verdict id
	passages       treaty.Passages
	contests       treaty.Contests
	groundChanged  bool          // set within one Apply, once a verdict has changed the contested ground
	kept           []keptBreach  // roughly by the time of the act
	anchors        []anchorVotes // statements about earlier accords' logs, sorted by the accord's number
	public         *publication  // nil under an accord without a public log
	inquiries      *inquiry.State

	withdrawnActs verdicts.ClosedActs // the acts in `withdrawals`; not stored

	// The remaining fields are not stored either. rebuildIndexes derives them from the fields above.
	incidents  map[treaty.Hash]*incident
	open       []*incident   // sorted by deadline; a decided incident is removed when it reaches the front
	pruneQueue []decidedCase // decided incidents with their amendments, in the order of their verdicts
}

// nation is the tally's state for one member of the roster.
type nation struct {
	lastSeq  uint64
	lastTime treaty.Time
	// waited is the latest ledger time until which the nation reports having waited for other nations' seals. It is 0
	// before rules 4.
	waited          treaty.Time
	lastSeal        treaty.Hash // the last accepted seal, or zero
	lastWindow      treaty.Window
	lastOrderedSeal treaty.Hash  // the last seal in the ledger, whether accepted or rejected
	seals           []*seal      // the seals that can be cited, sorted by window
	cases           []*eventCase // the incidents that this nation opened, with their amendments, in ledger order
	// contradictions counts how often the nation has sent a second, different attestation to the same incident.
	contradictions    uint64
	lastContradiction Contradiction
	misbehaviour      []Misbehaviour // proofs against this nation, in ledger order
	notices           []filing       // sorted by end time, then in ledger order
	remarks           uint32         // number of free-text records in the current hour; 0 before rules 2
	// spent is the used part of the allowance, in bytes, and pausedUntil the end of the latest pause (see allowance.go).
	spent       uint32
	pausedUntil treaty.Time

	pendingWithdrawals int // number of this nation's withdrawals that have no quorum yet

	used   usage   // of the quotas, on the whole line
	usedIn []usage // the same, by area
}

// Contradiction identifies two different attestations by one nation to the same incident.
type Contradiction struct {
	Incident treaty.Hash `cbor:"1,keyasint" json:"incident"`
	First    treaty.Hash `cbor:"2,keyasint" json:"first"`
	Second   treaty.Hash `cbor:"3,keyasint" json:"second"`
}

// New returns the tally of an empty ledger.
func New(net *treaty.Network) *State {
	s := &State{
		net: net, nations: make([]nation, net.N), seals: map[treaty.Hash]*seal{},
		succession: succession.New(net), hourly: newHourlyCounter(net.Accord.Policy), public: newPublication(net),
		inquiries: inquiry.New(net), stretches: stretchMapOf(net.Accord),
	}
	if net.Accord.Answers != nil {
		s.consult = consult.New(net)
	}
	s.rebuildIndexes()
	return s
}

// rebuildIndexes recomputes the lookup tables, queues and quota counters from the stored fields.
func (s *State) rebuildIndexes() {
	s.incidents = map[treaty.Hash]*incident{}
	s.open, s.pruneQueue, s.times, s.waited = nil, nil, nil, nil
	var all []*incident
	for i := range s.nations {
		n := &s.nations[i]
		n.used, n.usedIn = usage{}, make([]usage, s.areas())
		s.times, s.waited = append(s.times, n.lastTime), append(s.waited, n.waited)
		for _, k := range n.cases {
			for _, c := range k.Incidents {
				c.inCase = k
				all = append(all, c)
			}
			if k.pending() == 0 {
				s.pruneQueue = append(s.pruneQueue, decidedCase{k, k.LastAt})
			}
		}
	}
	slices.Sort(s.times)
	slices.Sort(s.waited)
	sortIncidents(all)
	for _, c := range all {
		s.incidents[c.ID] = c
		c.amends = s.incidents[c.Body.Amends] // already indexed, because an incident amends an earlier one
		s.addCitations(c)
		s.charge(c, 1)
		if !c.decided() {
			s.open = append(s.open, c)
		}
	}
	sortByVerdictTime(s.pruneQueue)
}

// LedgerTime returns the lower median of the nations' latest signed times, or 0 until a majority has signed a record.
// It never decreases, because no nation's time does.
func (s *State) LedgerTime() treaty.Time { return verdicts.LowerMedian(s.times) }

// LastSeq returns the sequence number of a nation's last record in the ledger, or 0 if it has none or is not a member.
func (s *State) LastSeq(k treaty.Nation) uint64 {
	if i := s.net.Index(k); i >= 0 {
		return s.nations[i].lastSeq
	}
	return 0
}

// advanceTime records nation i's signed time t, unless the nation has already signed a later one.
func (s *State) advanceTime(i int, t treaty.Time) {
	t = min(t, maxTime)
	was := s.nations[i].lastTime
	if t <= was {
		return
	}
	s.nations[i].lastTime = t
	replaceTime(s.times, was, t)
}

// maxSeals returns the number of seals that are stored per nation. There is room for one seal per window, from the
// horizon to Policy.SealAhead after ledger time.
func (s *State) maxSeals() int {
	p := s.net.Accord.Policy
	if s.hold != (hold{}) {
		return int((p.Horizon()+longestHold+p.SealAhead())/p.Window()) + 2
	}
	return int((p.Horizon()+p.SealAhead())/p.Window()) + 2
}

// Clone returns a copy that shares no mutable data with s.
func (s *State) Clone() *State {
	c := &State{
		net: s.net, stretches: s.stretches, nations: make([]nation, len(s.nations)), incidentsTaken: s.incidentsTaken,
		closedBefore: s.closedBefore, hold: s.hold, seals: make(map[treaty.Hash]*seal, len(s.seals)),
		succession: s.succession.Clone(), withdrawals: slices.Clone(s.withdrawals), passages: slices.Clone(s.passages),
		anchors: cloneAnchors(s.anchors), public: s.public.clone(), kept: slices.Clone(s.kept),
		inquiries: s.inquiries.Clone(), contests: slices.Clone(s.contests), withdrawnActs: slices.Clone(s.withdrawnActs),
	}
	if s.consult != nil {
		c.consult = s.consult.Clone()
	}
	if s.hourly != nil {
		h := *s.hourly
		c.hourly = &h
	}
	for i := range s.nations {
		n := s.nations[i]
		n.seals, n.cases, n.misbehaviour, n.notices = nil, nil, slices.Clone(n.misbehaviour), slices.Clone(n.notices)
		for _, e := range s.nations[i].seals {
			d := *e
			d.citations = nil
			n.seals = append(n.seals, &d)
			c.seals[d.id] = &d
		}
		for _, k := range s.nations[i].cases {
			n.cases = append(n.cases, k.clone())
		}
		c.nations[i] = n
	}
	c.rebuildIndexes()
	for i := range s.nations {
		for j, e := range s.nations[i].seals {
			for x, cits := range e.citations { // map order does not matter, because each index has its own list
				for _, cit := range cits {
					if cit.breachBy != 0 && !cit.incident.pruned {
						c.nations[i].seals[j].citationBy(x, c.incidents[cit.incident.ID]).breachBy = cit.breachBy
					}
				}
			}
		}
	}
	return c
}
