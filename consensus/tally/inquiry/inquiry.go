package inquiry

import (
	"cmp"
	"fmt"
	"slices"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/treaty"
)

// Rejection reasons for the records of an inquiry. The last three equal those of package tally.
const (
	RejectedUnknownInquiry = "UNKNOWN_INQUIRY" // the inquiry was never requested, or has ended
	RejectedInquiryEnded   = "INQUIRY_ENDED"   // the same request has already led to an inquiry
	RejectedNotInForce     = "NOT_IN_FORCE"    // ledger time has not begun, or the next accord has taken over
	RejectedNotOpen        = "NOT_OPEN"        // fewer than f+1 nations have requested the inquiry
	RejectedUnknownExhibit = "UNKNOWN_EXHIBIT" // the inquiry has no such exhibit
	RejectedRepeated       = "REPEATED"        // the nation has already filed the same request, file or determination
	RejectedQuota          = "QUOTA"           // the nation has used up one of its quotas
	RejectedSuperseded     = "SUPERSEDED"      // the verdict that the record concerns no longer stands
)

// Tally is the rest of the tally, as far as inquiries depend on it. Its methods must not call back into State.
type Tally interface {
	// TakesOver returns the time at which the successor accord takes over, or zero if none is decided.
	TakesOver() treaty.Time
	// StandingVerdict returns the verdict that is now in force for an incident and its amendments. ok is false for an
	// unknown incident.
	StandingVerdict(incident treaty.Hash) (verdict treaty.Hash, ok bool)
	// IsWithdrawn reports whether a quorum has withdrawn a finding.
	IsWithdrawn(verdict treaty.Hash) bool
	// CheckAccusation returns a rejection reason unless a BREACH names a party of the accord and a clause in force.
	CheckAccusation(d *treaty.Determination) (rejected string)
	// CountsForTrigger reports whether v is a BREACH that counts toward a consultation.
	CountsForTrigger(v *treaty.Verdict) bool
	// Disregard stops a breach from counting for triggers. Adopt must then supersede it at the same ledger time.
	Disregard(verdict treaty.Hash)
	// Adopt makes the inquiry's verdict v final for the incident concerned and its amendments. It returns the
	// consultation entries that follow. `subject` is the verdict that v supersedes, or nil. If the same breach has
	// already counted toward a consultation through an earlier verdict, `counted` is the id of that verdict. Otherwise
	// it is zero.
	Adopt(now treaty.Time, id treaty.Hash, v, subject *treaty.Verdict, counted treaty.Hash) (entries [][]byte)
}

// State holds the inquiries of one ledger. The tally stores its exported fields. It is not safe for concurrent use.
type State struct {
	net     *treaty.Network
	Pending []*Pending // in the order of their first requests
	Ended   []Ended    // in the order in which they ended

	Accusations []Accusation // in the order of their verdicts

	closedActs verdicts.ClosedActs  // the acts in Ended
	accused    map[treaty.Hash]bool // the verdicts in Accusations
}

// New returns the state of an empty ledger.
func New(net *treaty.Network) *State { return &State{net: net, accused: map[treaty.Hash]bool{}} }

// maxTime (the year 2116) caps times, so that adding a duration cannot overflow. Package tally has the same cap.
const maxTime = treaty.Time(1 << 62)

// Pending is a requested or open inquiry. Its exported fields are stored.
type Pending struct {
	Request treaty.InquiryRequest `cbor:"1,keyasint"`
	// Subject is the ledger entry of the verdict under inquiry. That is the verdict named in the request or, if it has
	// been superseded, its latest replacement.
	Subject []byte    `cbor:"2,keyasint,omitempty"`
	Joined  nationSet `cbor:"3,keyasint"`
	// Since is the ledger time at which the inquiry opened. Before it opens, Since is the time of the first request.
	Since    treaty.Time `cbor:"4,keyasint"`
	Open     bool        `cbor:"5,keyasint,omitempty"`
	Exhibits []Exhibit   `cbor:"6,keyasint"` // in ledger order
	Votes    []vote      `cbor:"7,keyasint"` // sorted by nation
	// Hearings and Lapsed are set only under rules 4. When the verdict under inquiry is superseded, all votes become
	// void. Lapsed is the set of nations that lost their vote in this way and have not voted again.
	Hearings []hearing `cbor:"8,keyasint,omitempty"`
	Lapsed   nationSet `cbor:"9,keyasint,omitempty"`
	// Recounted, under rules 5, is set if Subject is a later count of an incursion (see IsCount). It is the id of the
	// first count that the inquiry concerned. Determinations keep referring to that one.
	Recounted treaty.Hash `cbor:"10,keyasint,omitzero"`
	// Covered, under rules 5, holds the further breaches of the request as they now stand (see FollowAmendment).
	Covered []treaty.CoveredBreach `cbor:"11,keyasint,omitempty"`

	id, subjectID treaty.Hash
	dismissed     bool // the inquiry has just ended, because its incursion was withdrawn or cleared
}

// endedMemory is how long the tally remembers an ended inquiry. It exceeds the longest horizon, and the lifetime of any
// request that was pending when the inquiry ended. After the tally has forgotten an inquiry, honest nations look it up
// in the ledger before they sign.
const endedMemory = 3 * treaty.LongestInquiry

// Ended is an immutable summary of an inquiry that has ended. Only ID and At are set if the inquiry had no verdict.
// An inquiry with several verdicts has one for each.
type Ended struct {
	ID      treaty.Hash         `cbor:"1,keyasint"`
	At      treaty.Time         `cbor:"2,keyasint"`
	Verdict treaty.Hash         `cbor:"3,keyasint,omitzero"`
	Act     *verdicts.ClosedAct `cbor:"4,keyasint,omitempty"` // nil for INCONCLUSIVE
	// Party and CountsAt are set for a BREACH that counts for a trigger.
	Party    treaty.Party `cbor:"5,keyasint,omitempty"`
	CountsAt treaty.Time  `cbor:"6,keyasint,omitempty"`
	// The remaining fields describe the superseded verdict.
	Subject    treaty.Hash         `cbor:"7,keyasint,omitzero"`
	SubjectAct *verdicts.ClosedAct `cbor:"8,keyasint,omitempty"`
	Overturned bool                `cbor:"9,keyasint,omitempty"`
}

func (q *Pending) setSubject(entry []byte) {
	if len(entry) > 0 {
		q.Subject, q.subjectID = entry, treaty.HashOf(entry)
	}
}

// subject returns the verdict that the inquiry would supersede, and the fingerprint of that verdict's accord. The
// verdict is nil if the inquiry is about an area instead of a verdict.
func (q *Pending) subject() (*treaty.Verdict, treaty.Hash) {
	v, accord, _, _ := treaty.PeekVerdict(q.Subject)
	return v, accord
}

func (s *State) find(id treaty.Hash) *Pending {
	if i := slices.IndexFunc(s.Pending, func(q *Pending) bool { return q.id == id }); i >= 0 {
		return s.Pending[i]
	}
	return nil
}

// succeeded reports whether the successor accord has taken over by the time `now`.
func succeeded(t Tally, now treaty.Time) bool { return t.TakesOver() != 0 && now >= t.TakesOver() }

// RefusesRequest returns the reason why a member's request would be rejected at the ledger time `now`, or "".
func (s *State) RefusesRequest(t Tally, now treaty.Time, nation treaty.Nation, b *treaty.InquiryRequest) string {
	i, id, joined := s.net.Index(nation), b.ID(), 0
	for _, q := range s.Pending {
		if q.Joined.has(i) {
			joined++
		}
	}
	q := s.find(id)
	subject, subjectID := b.Subject()
	switch {
	case now == 0 || succeeded(t, now):
		return RejectedNotInForce
	case slices.ContainsFunc(s.Ended, func(e Ended) bool { return e.ID == id }):
		return RejectedInquiryEnded
	case q != nil && q.Joined.has(i):
		return RejectedRepeated
	case joined >= treaty.MaxInquiries:
		return RejectedQuota
	case q == nil && subject != nil && s.superseded(t, subjectID, subject.Incident),
		q == nil && s.anySuperseded(t, b.Covers):
		return RejectedSuperseded
	}
	return ""
}

// TakeRequest applies the request in record r, and opens the inquiry once f+1 nations have joined. It returns the
// resulting ledger entries, or a rejection reason.
func (s *State) TakeRequest(t Tally, now treaty.Time, r *treaty.Record) (entries [][]byte, rejected string) {
	b := r.InquiryRequest
	if why := s.RefusesRequest(t, now, r.Nation, b); why != "" {
		return nil, why
	}
	q := s.find(b.ID())
	if q == nil {
		q = s.add(b, now)
	}
	q.Joined.add(s.net.Index(r.Nation))
	if !q.Open && q.Joined.count() > s.net.F {
		q.Open, q.Since = true, s.publishedAt(now)
		entries = append(entries, s.openEntry(q, now, s.openingText(q)))
	}
	return entries, ""
}

// add stores a request that no nation has joined yet.
func (s *State) add(b *treaty.InquiryRequest, now treaty.Time) *Pending {
	q := &Pending{Request: *b, Since: now, Covered: b.Covered(), id: b.ID()}
	q.setSubject(b.Verdict)
	s.Pending = append(s.Pending, q)
	return q
}

// publishedAt returns when the parties can first read an entry that is derived now. Deadlines run from that time.
func (s *State) publishedAt(now treaty.Time) treaty.Time {
	return min(s.net.Accord.Policy.EntryTime(now), maxTime)
}

// RefusesExhibit returns the reason why a member's exhibit would be rejected now, or "".
func (s *State) RefusesExhibit(nation treaty.Nation, b *treaty.InquiryExhibit) string {
	target := s.find(b.Inquiry)
	if target == nil {
		return RejectedUnknownInquiry
	}
	here, total, size := 0, 0, b.Size
	for _, q := range s.Pending {
		for _, x := range q.Exhibits {
			if x.Nation != nation {
				continue
			}
			total, size = total+1, size+x.Size
			if q != target {
				continue
			}
			if x.Cite.File == b.File {
				return RejectedRepeated
			}
			here++
		}
	}
	if here >= treaty.MaxInquiryExhibits || total >= treaty.MaxOpenExhibits || size > treaty.MaxOpenExhibitBytes {
		return RejectedQuota
	}
	return ""
}

// TakeExhibit stores the exhibit in record r, or returns a rejection reason. It accepts a file even if another nation
// has already filed it. Otherwise a Raft leader could order its own copy of every exhibit first, and so make itself the
// only source of evidence.
func (s *State) TakeExhibit(r *treaty.Record) (rejected string) {
	b := r.InquiryExhibit
	if why := s.RefusesExhibit(r.Nation, b); why != "" {
		return why
	}
	q := s.find(b.Inquiry)
	q.Exhibits = append(q.Exhibits, Exhibit{
		Cite: b.Cite(r.Nation), Nation: r.Nation, Record: r.ID, Size: b.Size, Derived: len(b.DerivedFrom) > 0,
	})
	return ""
}

// Advance moves ledger time from `before` to `now`, and returns the resulting ledger entries. It decides or ends the
// inquiries whose hearing or deadline has passed. It also ends all inquiries when the successor accord takes over, so
// that their votes are never split between two ledgers.
func (s *State) Advance(t Tally, before, now treaty.Time) (entries [][]byte) {
	if now == before {
		return nil
	}
	for _, q := range slices.Clone(s.Pending) {
		if q.dismissed { // by the verdict of an earlier inquiry in this loop
			continue
		}
		endsNow := func(h hearing) bool { return before < s.hearingEnd(h) && s.hearingEnd(h) <= now }
		if slices.ContainsFunc(s.hearings(q), endsNow) {
			if decision := s.decide(t, q, now); decision != nil {
				entries = append(entries, decision...)
				continue
			}
		}
		switch {
		case now >= s.deadline(q):
			entries = append(entries, s.end(q, treaty.InquiryLapsed, Ended{}, now)...)
		case succeeded(t, now):
			entries = append(entries, s.end(q, treaty.InquiryTransferred, Ended{}, now)...)
		}
	}
	for len(s.Ended) > 0 && s.Ended[0].At.Add(endedMemory) < now {
		s.closedActs.Remove(s.Ended[0].Act)
		s.closedActs.Remove(s.Ended[0].SubjectAct)
		s.Ended = s.Ended[1:]
	}
	return entries
}

// end moves an inquiry to s.Ended, and returns its closing ledger entry. An inquiry that was requested but never opened
// is dropped without an entry.
func (s *State) end(q *Pending, state treaty.InquiryState, e Ended, now treaty.Time) (entries [][]byte) {
	s.Pending = slices.DeleteFunc(s.Pending, func(o *Pending) bool { return o == q })
	if !q.Open {
		return nil
	}
	e.ID, e.At = q.id, now
	s.addEnded(e)
	return [][]byte{s.closingEntry(q, state, e.Verdict, now)}
}

func (s *State) addEnded(e Ended) {
	s.Ended = append(s.Ended, e)
	s.closedActs.Add(e.Act)
	s.closedActs.Add(e.SubjectAct)
}

// ReplaceSubject runs when the new verdict, encoded in the ledger entry `entry`, supersedes an older verdict. Every
// inquiry into the older verdict becomes an inquiry into the new one, so that an incident never has two verdicts in
// force. Under rules 4 the votes in those inquiries become void, because the officers have not seen the new verdict.
// A new count of an incursion voids nothing, and its dismissal ends the inquiry. ReplaceSubject returns the ledger entries
// that announce these changes.
func (s *State) ReplaceSubject(now treaty.Time, superseded treaty.Hash, entry []byte) (entries [][]byte) {
	if superseded.IsZero() {
		return nil
	}
	s.dropAccusation(superseded)
	for _, q := range slices.Clone(s.Pending) {
		q.replaceCovered(superseded, entry)
		if q.subjectID != superseded {
			continue
		}
		before, _ := q.subject()
		q.setSubject(entry)
		switch after, _ := q.subject(); {
		case IsCount(before) && IsCount(after):
			q.Recounted = cmp.Or(q.Recounted, superseded)
			continue
		case IsCount(before) && s.dismisses(after):
			q.dismissed = true
			entries = append(entries, s.end(q, treaty.InquiryLapsed, Ended{}, now)...)
			continue
		}
		q.Recounted = treaty.Hash{}
		if !q.Open || !s.net.Accord.Policy.BindsDeterminations() {
			continue
		}
		event := fmt.Sprintf("now concerns verdict %s, which supersedes its subject. Determinations that lapse: %d.",
			q.subjectID.Short(), len(q.Votes))
		for _, v := range q.Votes {
			q.Lapsed.add(s.net.Index(v.Nation))
		}
		q.Votes = nil
		entries = append(entries, s.openEntry(q, now, event))
	}
	return entries
}

// successorOf returns the verdict id that a determination in inquiry q must name in its Successor field. Under rules 4,
// if the verdict named in the request has since been superseded, this is the id of that verdict's latest replacement.
// Otherwise it is zero. Later counts of an incursion are not replacements.
func (s *State) successorOf(q *Pending) treaty.Hash {
	id := cmp.Or(q.Recounted, q.subjectID)
	if !s.net.Accord.Policy.BindsDeterminations() || id == treaty.HashOf(q.Request.Verdict) {
		return treaty.Hash{}
	}
	return id
}

// superseded reports whether a verdict on an incident is known to have been superseded or withdrawn.
func (s *State) superseded(t Tally, verdict, incident treaty.Hash) bool {
	if standing, ok := t.StandingVerdict(incident); ok {
		return standing != verdict
	}
	return !s.SupersededBy(verdict).IsZero() || t.IsWithdrawn(verdict)
}

// SupersededBy returns the id of the verdict by which a recent inquiry superseded the given verdict, or zero.
func (s *State) SupersededBy(verdict treaty.Hash) treaty.Hash {
	if i := slices.IndexFunc(s.Ended, func(e Ended) bool { return e.Subject == verdict }); i >= 0 {
		return s.Ended[i].Verdict
	}
	return treaty.Hash{}
}
