package treaty

import (
	"cmp"
	"fmt"
	"time"
)

// InquiryTerms enable inquiries, from rules 3 on. An inquiry is a question that officers decide on exhibits.
type InquiryTerms struct {
	HearingNs int64 `cbor:"1,keyasint" json:"hearing_ns"`
	WithinNs  int64 `cbor:"2,keyasint" json:"within_ns"`
	// Sources is the minimum number of different nations whose files a BREACH must rely on.
	Sources uint32 `cbor:"3,keyasint" json:"sources"`
	// UrgentHearingNs needs rules 5; see UrgentHearing.
	UrgentHearingNs int64 `cbor:"4,keyasint,omitempty" json:"urgent_hearing_ns,omitempty"`
}

// Hearing returns the period in which the accused party can reply. The tally derives no BREACH before this period ends.
func (t *InquiryTerms) Hearing() time.Duration { return time.Duration(t.HearingNs) }

// UrgentHearing returns the hearing in an inquiry into a major incursion. It is one hour by default, and never longer
// than the ordinary hearing.
func (t *InquiryTerms) UrgentHearing() time.Duration {
	return min(t.Hearing(), cmp.Or(time.Duration(t.UrgentHearingNs), time.Hour))
}

// Within returns the time after the opening at which an undecided inquiry lapses.
func (t *InquiryTerms) Within() time.Duration { return time.Duration(t.WithinNs) }

func (a *Accord) checkInquiries(p *problems) {
	t := a.Inquiries
	if t == nil {
		return
	}
	p.addIf(!a.Policy.AllowsInquiries(), "`inquiries` needs `rules: 3` in the policy")
	p.addIf(t.HearingNs <= 0 || t.HearingNs >= t.WithinNs, "inquiries: hearing must be set, and be shorter than within")
	p.addIf(t.Within() > LongestInquiry, "inquiries: within must be at most 30d")
	p.addIf(t.Sources < 2 || t.Sources > MaxNations,
		"inquiries: sources is %d, must be 2 to %d: one nation's files alone must accuse nobody", t.Sources, MaxNations)
}

// DescribeInquiries returns the accord's terms for inquiries in plain words, or nil if it has none.
func (a *Accord) DescribeInquiries() []string {
	t := a.Inquiries
	if t == nil {
		return nil
	}
	lines := []string{
		fmt.Sprintf("Inquiries: a quorum of the nations can decide a question on exhibits within %s.",
			SpanWords(t.Within())),
		fmt.Sprintf("A breach by inquiry needs a hearing of %s and %d sources.", SpanWords(t.Hearing()), t.Sources),
	}
	if a.Forbids(ActIncursion) {
		lines = append(lines, fmt.Sprintf("A major incursion opens an inquiry by itself, with a hearing of %s.",
			SpanWords(t.UrgentHearing())))
	}
	return lines
}

// InquiryRequest asks for an inquiry, which opens when f+1 nations have filed the same request. Its subject is either a
// verdict, or an area and a period.
type InquiryRequest struct {
	// Verdict is the ledger entry of the verdict in question, of this accord or an earlier one. The request carries the
	// whole entry, and not only its id, because the tally may already have discarded its data on that verdict.
	Verdict  []byte `cbor:"1,keyasint,omitempty" json:"verdict,omitempty"`
	Area     Circle `cbor:"2,keyasint,omitzero" json:"area,omitzero"`
	From     Time   `cbor:"3,keyasint,omitempty" json:"from,omitempty"`
	Until    Time   `cbor:"4,keyasint,omitempty" json:"until,omitempty"`
	Question string `cbor:"5,keyasint" json:"question"`
	// Covers, under rules 5, lists further breaches of the subject's event. Unless the inquiry confirms their party, it
	// overturns each of them by a verdict of its own.
	Covers []CoveredBreach `cbor:"6,keyasint,omitempty" json:"covers,omitempty"`
}

// ID returns the id of the inquiry. It depends on neither nation nor accord, so it survives a change of accord.
func (q *InquiryRequest) ID() Hash { return HashOf(append([]byte(TypeInquiryRequest), Encode(q)...)) }

// Subject returns the verdict in question and its id, or nil if the subject is an area.
func (q *InquiryRequest) Subject() (*Verdict, Hash) {
	v, _, _, err := PeekVerdict(q.Verdict)
	if err != nil {
		return nil, Hash{}
	}
	return v, HashOf(q.Verdict)
}

// Check validates a request.
func (q *InquiryRequest) Check() error {
	if q.Question == "" {
		return fmt.Errorf("%w: an inquiry needs a question", ErrMalformed)
	}
	if err := checkText("question", q.Question, MaxText); err != nil {
		return err
	}
	switch {
	case len(q.Verdict) > 0:
		return q.checkVerdict()
	case len(q.Covers) > 0:
		return fmt.Errorf("%w: only an inquiry into a verdict can cover further verdicts", ErrMalformed)
	case q.Area.RadiusM == 0 || q.Area.RadiusM > maxNoticeRadiusM:
		return fmt.Errorf("%w: an inquiry needs a verdict, or an area with a radius of 1 m to %d km", ErrMalformed,
			maxNoticeRadiusM/1000)
	case q.From <= 0 || q.Until < q.From:
		return fmt.Errorf("%w: an inquiry into an area needs a period that does not end before it begins", ErrMalformed)
	}
	return q.Area.Centre.Check()
}

func (q *InquiryRequest) checkVerdict() error {
	if q.Area != (Circle{}) || q.From != 0 || q.Until != 0 {
		return fmt.Errorf("%w: the subject of an inquiry is a verdict or an area, not both", ErrMalformed)
	}
	if len(q.Verdict) > maxSubject {
		return fmt.Errorf("%w: a subject of %d bytes, at most %d", ErrTooLarge, len(q.Verdict), maxSubject)
	}
	v, _ := q.Subject()
	if v == nil || v.Incident.IsZero() || v.Time <= 0 || v.CountsAt < 0 || !v.Class.Valid() || !v.Basis.Valid() {
		return fmt.Errorf("%w: the subject of the inquiry is not a verdict", ErrMalformed)
	}
	return cmp.Or(v.Position.Check(), v.Incursion.Check(), v.Occupation.Check(), q.checkCovers())
}

// admitInquiry checks a record that belongs to an inquiry. It returns an error if the accord allows no inquiries, or if
// the verdict under inquiry belongs neither to this accord nor to a predecessor.
func (n *Network) admitInquiry(r *Record) error {
	if !r.InquiryID().IsZero() && n.Accord.Inquiries == nil {
		return fmt.Errorf("%w: this accord has no inquiries", ErrMalformed)
	}
	if r.InquiryRequest == nil || len(r.InquiryRequest.Verdict) == 0 {
		return nil
	}
	_, accord, epoch, err := PeekVerdict(r.InquiryRequest.Verdict)
	if err != nil || n.checkAccord(accord, epoch) == nil {
		return err
	}
	return n.checkEarlier(&EarlierAccord{accord, epoch})
}

// InquiryID returns the inquiry of a request, an exhibit or a determination, and zero for any other record.
func (r *Record) InquiryID() Hash {
	switch {
	case r.InquiryRequest != nil:
		return r.InquiryRequest.ID()
	case r.InquiryExhibit != nil:
		return r.InquiryExhibit.Inquiry
	case r.Determination != nil:
		return r.Determination.Inquiry
	}
	return Hash{}
}

// InquiryState is the stage of an inquiry.
type InquiryState uint8

// The states.
const (
	InquiryRequested   InquiryState = iota + 1 // at most f nations have asked; no ledger entry has this state
	InquiryOpen                                // the officers' determinations are being counted
	InquiryDecided                             // the inquiry has produced a verdict
	InquiryLapsed                              // the deadline passed without a verdict, or its incursion was dismissed
	InquiryTransferred                         // the next accord took over before a verdict
)

var inquiryStateNames = names{"", "REQUESTED", "OPEN", "DECIDED", "LAPSED", "TRANSFERRED"}

func (s InquiryState) String() string               { return inquiryStateNames.text(uint8(s)) }
func (s InquiryState) Valid() bool                  { return inquiryStateNames.valid(uint8(s)) }
func (s InquiryState) MarshalText() ([]byte, error) { return []byte(s.String()), nil }
func (s *InquiryState) UnmarshalText(b []byte) error {
	v, err := inquiryStateNames.parse("state of an inquiry", b)
	*s = InquiryState(v)
	return err
}

// Inquiry is the ledger entry that the tally derives when an inquiry opens, and again when the inquiry ends. Under
// rules 4 the tally also derives such an entry, with the state InquiryOpen, when a hearing starts and when the verdict
// in question is superseded.
type Inquiry struct {
	Request InquiryRequest `cbor:"1,keyasint" json:"request"`
	State   InquiryState   `cbor:"2,keyasint" json:"state"`
	Joined  []Nation       `cbor:"3,keyasint" json:"joined"` // the requesting nations, sorted
	// Opened, HearingEnds and Deadline are ledger times.
	Opened      Time `cbor:"4,keyasint" json:"opened,omitempty"`
	HearingEnds Time `cbor:"5,keyasint" json:"hearing_ends,omitempty"`
	Deadline    Time `cbor:"6,keyasint" json:"deadline,omitempty"`
	// Votes are the determinations that count, sorted by nation. The list is empty while the inquiry is open.
	Votes []InquiryVote `cbor:"7,keyasint" json:"votes"`
	// Verdict is the id of the resulting verdict. It is set if State is InquiryDecided.
	Verdict    Hash   `cbor:"8,keyasint,omitzero" json:"verdict,omitzero"`
	LedgerTime Time   `cbor:"9,keyasint" json:"ledger_time,omitempty"`
	Exercise   bool   `cbor:"10,keyasint,omitempty" json:"exercise,omitempty"`
	Summary    string `cbor:"11,keyasint" json:"summary,omitempty"`
	// Successor, under rules 4, is the id of the verdict that has superseded the verdict under inquiry.
	Successor Hash `cbor:"12,keyasint,omitzero" json:"successor,omitzero"`
	// Accused, under rules 4, is the party whose hearing ends at HearingEnds. While this field is empty, no hearing has
	// started, and HearingEnds is only the earliest possible end.
	Accused Party `cbor:"13,keyasint,omitempty" json:"accused,omitempty"`
	// Unsourced, under rules 5, marks a repetition of the entry that decided a BREACH. The tally derives it once, when
	// retracted exhibits leave that breach with fewer sources than the accord requires. The verdict still stands.
	Unsourced bool `cbor:"14,keyasint,omitempty" json:"unsourced,omitempty"`
}

// InquiryVote is the conclusion of a nation's latest determination.
type InquiryVote struct {
	Nation  Nation   `cbor:"1,keyasint" json:"nation"`
	Record  Hash     `cbor:"2,keyasint" json:"record"`
	Finding Finding  `cbor:"3,keyasint" json:"finding"`
	Party   Party    `cbor:"4,keyasint,omitempty" json:"party,omitempty"`
	Clause  ClauseID `cbor:"5,keyasint,omitempty" json:"clause,omitempty"`
}

// TypeInquiry marks the entry of an Inquiry.
const TypeInquiry ContentType = "application/vnd.truceline.inquiry-v1+cbor"

// IsInquiry reports whether an entry is an Inquiry, by its first bytes.
func IsInquiry(entry []byte) bool { return isDerivedAs(entry, TypeInquiry) }

// InquiryEntry returns the entry of an Inquiry.
func (n *Network) InquiryEntry(q *Inquiry) []byte { return n.derivedEntry(TypeInquiry, q) }

// PeekInquiry reads the entry of an Inquiry without knowing the network.
func PeekInquiry(entry []byte) (q *Inquiry, accord Hash, epoch uint32, err error) {
	q = new(Inquiry)
	accord, epoch, err = peekDerived(entry, TypeInquiry, q)
	if err == nil {
		err = q.Request.Check()
	}
	if err == nil && (!q.State.Valid() || q.State == InquiryRequested) {
		err = fmt.Errorf("%w: state %s", ErrMalformed, q.State)
	}
	if err != nil {
		return nil, Hash{}, 0, fmt.Errorf("inquiry: %w", err)
	}
	return q, accord, epoch, nil
}

// ParseInquiry reads the entry of an Inquiry of this network.
func (n *Network) ParseInquiry(entry []byte) (*Inquiry, error) {
	q, accord, epoch, err := PeekInquiry(entry)
	if err == nil {
		err = n.checkAccord(accord, epoch)
	}
	if err != nil {
		return nil, err
	}
	return q, nil
}
