package treaty

import (
	"errors"
	"fmt"
	"slices"

	"github.com/fxamacker/cbor/v2"
)

// The "rules" are the numbered versions of the protocol. Policy.Rules fixes which records exist, how they are counted,
// and the text of the entries that the tally derives. A ledger never changes its rules, because its nodes would then
// compute different entries.

const (
	// NewestRules is the newest version that this program supports. It supports all earlier ones too. An accord that
	// names no version has rules 0.
	NewestRules = 6
	// DefaultRules is the version of the rules for new accords. A released version of the rules never changes, because
	// two releases of the program would then count one ledger differently.
	DefaultRules = 6
)

// SealsHaveRoots reports whether a seal commits to a Merkle tree of its detections, so that one detection can be
// disclosed without the others (see Opening).
func (p Policy) SealsHaveRoots() bool { return p.Rules >= 1 }

// CountsHourly reports whether the tally adds an HourlyCount entry to the ledger each hour. Readers use these entries
// to check that a list of verdicts is complete.
func (p Policy) CountsHourly() bool { return p.Rules >= 1 }

// RoundsBind reports whether the last deadline for the governments' answers in a consultation is binding. If it is, a
// later answer cannot change the outcome of that round of answers (consensus/tally/consult).
func (p Policy) RoundsBind() bool { return p.Rules >= 1 }

// WithdrawsVerdicts reports whether a quorum can withdraw a finding that turns out wrong, however old it is
// (Remark.Withdraws).
func (p Policy) WithdrawsVerdicts() bool { return p.Rules >= 1 }

// NamesWatchers reports whether stretches and zones can name the nations whose evidence counts there (Watch).
func (p Policy) NamesWatchers() bool { return p.Rules >= 2 }

// ReportsDenseFire reports whether a day's coverage report also states where there was too much fire at once to judge
// (Coverage.TooDense).
func (p Policy) ReportsDenseFire() bool { return p.Rules >= 2 }

// LimitsRemarks reports whether the tally limits a nation to MaxRemarks remarks (free-text records) an hour. Further
// remarks then have no effect.
func (p Policy) LimitsRemarks() bool { return p.Rules >= 2 }

// WithdrawalsAreFinal reports whether the tally refuses a new finding on an act whose verdict was withdrawn.
func (p Policy) WithdrawalsAreFinal() bool { return p.Rules >= 2 }

// WithdrawsEarlierVerdicts reports whether a quorum can withdraw a finding of an earlier accord (Remark.Earlier).
func (p Policy) WithdrawsEarlierVerdicts() bool { return p.Rules >= 2 }

// AnchorsEarlierLogs reports whether a quorum can record the final size and root of an earlier accord's log in this
// accord's ledger (see Anchor).
func (p Policy) AnchorsEarlierLogs() bool { return p.Rules >= 2 }

// KeepsKeys reports whether members may keep their keys from the previous accord. If they may, the log's name (its C2SP
// origin) ends with the accord's digest. The reason is that a cosignature covers the log's name, but not the accord.
// Without the digest, one cosignature would be valid under two rival successors with the same name and keys.
func (p Policy) KeepsKeys() bool { return p.Rules >= 2 }

// JudgesFlights reports whether the rules define passages, strikes and air defence, and the EventClass and Reason
// values that go with them.
func (p Policy) JudgesFlights() bool { return p.Rules >= 2 }

// JudgesSightings reports whether Detection.NotFiring may be set. With that flag a patrol can report a weapon that is
// present but does not fire.
func (p Policy) JudgesSightings() bool { return p.Rules >= 2 }

// PresumesStrikes reports whether a clause can make a party responsible for strikes from its ground (ByOrigin).
func (p Policy) PresumesStrikes() bool { return p.Rules >= 3 }

// NamesGround reports whether a verdict names the party that holds the event's place (Verdict.Ground).
func (p Policy) NamesGround() bool { return p.Rules >= 3 }

// NarrowsNotices reports whether a notice names the event classes that it excuses, and can be limited to a circle.
func (p Policy) NarrowsNotices() bool { return p.Rules >= 3 }

// RequiresNoticeArea reports whether a notice must name a zone or a circle. Otherwise a notice without either applies
// everywhere.
func (p Policy) RequiresNoticeArea() bool { return p.Rules == 3 }

// AllowsInquiries reports whether the accord can have inquiries.
func (p Policy) AllowsInquiries() bool { return p.Rules >= 3 }

// SealsReportWait reports whether each seal states how long its nation has waited for other seals (Seal.Waited). If so,
// the tally uses those statements instead of ledger time to decide when to stop waiting for a missing seal.
func (p Policy) SealsReportWait() bool { return p.Rules >= 4 }

// QuotesGuarantee reports whether the accord can hold the wording of its guarantee (Accord.Guarantee).
func (p Policy) QuotesGuarantee() bool { return p.Rules >= 4 }

// BindsDeterminations reports whether a determination counts only for the verdict that the officer examined, and not
// for a later verdict that supersedes it.
func (p Policy) BindsDeterminations() bool { return p.Rules >= 4 }

// WeighsSources reports whether an inquiry counts the independent sources that a BREACH needs (InquiryTerms.Sources) by
// the rules of version 4. A retracted exhibit and a party's own submission are then not sources. Nor is the verdict
// under inquiry, if it found no breach or accused the other party. Also, a later exhibit can no longer disqualify an
// earlier one with the same file by declaring that the file was made from other exhibits.
func (p Policy) WeighsSources() bool { return p.Rules >= 4 }

// HearsNamedParty reports whether an inquiry's hearing starts only when f+1 nations have accused the same party.
// Otherwise the hearing starts when the inquiry opens.
func (p Policy) HearsNamedParty() bool { return p.Rules >= 4 }

// CountsActTimes reports whether a breach found by an inquiry counts for triggers at the time of the act. Otherwise the
// breach counts at the time of the verdict.
func (p Policy) CountsActTimes() bool { return p.Rules >= 4 }

// JudgesGround reports whether the rules define incursions, occupation and interference, and whether the tally keeps
// the ground that they contest.
func (p Policy) JudgesGround() bool { return p.Rules >= 5 }

// CorrectsEvents reports whether an inquiry can cover all breaches of an event (InquiryRequest.Covers), and whether
// the quotas let a nation withdraw a long barrage at once.
func (p Policy) CorrectsEvents() bool { return p.Rules >= 5 }

// AnnouncesLostSources reports whether the tally derives an entry when a breach loses its sources (Inquiry.Unsourced).
func (p Policy) AnnouncesLostSources() bool { return p.Rules >= 5 }

// RatesPresumptions reports whether the summary of a presumed breach states a likelihood. Readers mistake that figure
// for the likelihood that the party is responsible.
func (p Policy) RatesPresumptions() bool { return p.Rules < 5 }

// ChargesByStretch reports whether a nation has separate quotas of incidents and citations in each stretch. Otherwise
// it has one quota of each for the whole line.
func (p Policy) ChargesByStretch() bool { return p.Rules >= 6 }

// LimitsRejectedRecords reports whether the tally limits the bytes that a nation adds to the ledger in records without
// effect.
func (p Policy) LimitsRejectedRecords() bool { return p.Rules >= 6 }

// ReportsFewVehicles reports whether nodes attest an incursion of a few vehicles (Incursion.FewVehicles). Under earlier
// rules its verdict would excuse the other party's guns.
func (p Policy) ReportsFewVehicles() bool { return p.Rules >= 6 }

// IgnoresLoneRequests reports whether a major incursion opens an inquiry of its own unless one is open. Otherwise it
// opens any pending request, even that of one nation, with that nation's question and list of breaches.
func (p Policy) IgnoresLoneRequests() bool { return p.Rules >= 6 }

// KeepsUndecided reports whether an INCONCLUSIVE of the sensors stays in force when an amendment ends INCONCLUSIVE too.
// Otherwise one nation can replace it, and so make the determinations of an inquiry into it lapse.
func (p Policy) KeepsUndecided() bool { return p.Rules >= 6 }

// CorrectsJunk reports whether the nation that proposes an incident first can no longer prevent its correction. An
// amendment must then match the case's finding instead of that proposal, and a withdrawal leaves the act open to a
// BREACH by a party that the withdrawn finding did not accuse.
func (p Policy) CorrectsJunk() bool { return p.Rules >= 6 }

// HoldsHorizon reports whether the horizon stands still after an outage, so that the evidence from before and during
// it can still be judged.
func (p Policy) HoldsHorizon() bool { return p.Rules >= 6 }

// RestoresBreaches reports whether only a major incursion contests ground, and only until it is withdrawn or cleared.
// The breaches that it set aside then stand again, and its inquiry ends.
func (p Policy) RestoresBreaches() bool { return p.Rules >= 6 }

// EndsNotices reports whether nations can end a notice (Notice.End).
func (p Policy) EndsNotices() bool { return p.Rules >= 6 }

// NearestDetection returns d in a form that the accord's rules allow. It replaces a class or field that only later
// rules define by its nearest equivalent.
func (p Policy) NearestDetection(d Detection) Detection {
	if d.NotFiring && !p.JudgesSightings() { // without NotFiring, a weapon's class would mean that it fired
		d.Class, d.NotFiring = ClassVehicle, false
	}
	d.Class = p.NearestClass(d.Class)
	return d
}

// NearestClass returns c if the rules define it, and otherwise the nearest class that they define.
func (p Policy) NearestClass(c EventClass) EventClass {
	if p.JudgesFlights() {
		return c
	}
	return c.BeforeFlights()
}

// NearestReason returns r if the rules define it, and otherwise the nearest reason that they define.
func (p Policy) NearestReason(r Reason) Reason {
	switch {
	case p.JudgesFlights() || r < ReasonMayBeReturning:
		return r
	case r == ReasonAirDefence:
		return ReasonException
	}
	return ReasonOwnerUnknown
}

// canExpress reports whether the accord's rules allow an assessment or a verdict with the given class, reasons and
// description of a flight. f may be nil.
func (p Policy) canExpress(c EventClass, reasons []Reason, f *Flight) bool {
	return p.NearestClass(c) == c && (f == nil || p.JudgesFlights()) &&
		!slices.ContainsFunc(reasons, func(r Reason) bool { return p.NearestReason(r) != r })
}

// CheckRules returns an error if a batch uses a class or field that the accord's rules do not define. Older programs
// would refuse such a batch, so newer ones must too: all nodes need the same evidence.
func (b *Batch) CheckRules(p Policy) error {
	for i := range b.Detections {
		if c := b.Detections[i].Class; p.NearestClass(c) != c {
			return b.detectionError(i, fmt.Errorf("%w: class %s needs rules 2", ErrMalformed, c))
		}
		if b.Detections[i].NotFiring && !p.JudgesSightings() {
			return b.detectionError(i, fmt.Errorf("%w: not_firing needs rules 2", ErrMalformed))
		}
	}
	return nil
}

// CheckRules returns an error if the record lacks a field that the accord's rules require, or uses one that only later
// rules define. Older programs would refuse a record with such a field.
func (r *Record) CheckRules(p Policy) error {
	if r.Seal != nil && r.Seal.Root.IsZero() != (r.Seal.Count == 0 || !p.SealsHaveRoots()) {
		return fmt.Errorf("%w: seal: a root is required exactly if there are detections, from rules 1 on", ErrMalformed)
	}
	if r.Seal != nil && r.Seal.Waited != 0 && !p.SealsReportWait() {
		return fmt.Errorf("%w: seal: waited needs rules 4", ErrMalformed)
	}
	if r.Remark != nil && r.Remark.Withdraws != nil && !p.WithdrawsVerdicts() {
		return fmt.Errorf("%w: remark: this accord's rules know no withdrawal of a verdict", ErrMalformed)
	}
	if r.Remark != nil && r.Remark.Earlier != nil && !p.WithdrawsEarlierVerdicts() {
		return fmt.Errorf("%w: remark: withdrawing an earlier accord's verdict needs rules 2", ErrMalformed)
	}
	if in := r.Incident; in != nil && !p.canExpress(in.Class, nil, nil) {
		return fmt.Errorf("%w: incident: class %s needs rules 2", ErrMalformed, in.Class)
	}
	if a := r.Attestation; a != nil && !p.canExpress(a.Assessment.Class, a.Assessment.Reasons, a.Assessment.Flight) {
		return fmt.Errorf("%w: attestation: its class, a reason or its flight needs rules 2", ErrMalformed)
	}
	if r.Remark != nil && r.Remark.Withdraws != nil && r.Remark.Withdraws.Flight != nil && !p.JudgesFlights() {
		return fmt.Errorf("%w: remark: a verdict on a flight needs rules 2", ErrMalformed)
	}
	if r.Remark != nil && r.Remark.Withdraws != nil && r.Remark.Withdraws.hasPublicFields() && p.Rules < 2 {
		return fmt.Errorf("%w: remark: a verdict of a public log needs rules 2", ErrMalformed)
	}
	if r.Remark != nil && r.Remark.Withdraws != nil && r.Remark.Withdraws.needsRules3() && p.Rules < 3 {
		return fmt.Errorf("%w: remark: a verdict with a basis or a ground needs rules 3", ErrMalformed)
	}
	if !p.AllowsInquiries() && !r.InquiryID().IsZero() {
		return fmt.Errorf("%w: an inquiry needs rules 3", ErrMalformed)
	}
	if d := r.Determination; d != nil && !d.Successor.IsZero() && !p.BindsDeterminations() {
		return fmt.Errorf("%w: determination: successor needs rules 4", ErrMalformed)
	}
	if !p.JudgesGround() && r.needsRules5() {
		return fmt.Errorf("%w: an incursion or an occupation needs rules 5", ErrMalformed)
	}
	if q := r.InquiryRequest; q != nil && len(q.Covers) > 0 && !p.CorrectsEvents() {
		return fmt.Errorf("%w: an inquiry into several verdicts needs rules 5", ErrMalformed)
	}
	if r.Notice != nil {
		return r.Notice.CheckRules(p)
	}
	if r.Anchor != nil && !p.AnchorsEarlierLogs() {
		return fmt.Errorf("%w: an anchor needs rules 2", ErrMalformed)
	}
	return nil
}

// ErrUnknownRules means that the accord names rules which only a later version of the program supports. This version
// can still verify the members' signatures, but cannot recount the ledger.
var ErrUnknownRules = errors.New("unknown rules")

// CheckRules returns ErrUnknownRules unless this program supports the accord's rules. After that error the program must
// not found the accord, vote for it as a successor, sign under it or run a node for it.
func (a *Accord) CheckRules() error { return checkRules(a.Policy.Rules) }

func checkRules(set uint32) error {
	if set <= NewestRules {
		return nil
	}
	return fmt.Errorf("%w: the accord has rules %d, and this version of truceline knows them up to %d only: upgrade to one that knows rules %d",
		ErrUnknownRules, set, NewestRules, set)
}

// WithUnknownRules prefixes a non-nil validation error with ErrUnknownRules if the rules version is newer than this
// program supports. The accord may be valid under those newer rules.
func WithUnknownRules(set uint32, err error) error {
	if newer := checkRules(set); err != nil && newer != nil {
		return fmt.Errorf("%w (%w)", newer, err)
	}
	return err
}

// rulesIn returns Policy.Rules of an encoded accord that may have unknown fields, or 0 if it cannot be read.
func rulesIn(accord []byte) uint32 {
	var a struct {
		Policy struct {
			Rules uint32 `cbor:"13,keyasint"`
		} `cbor:"11,keyasint"`
	}
	if len(accord) > MaxAccord || cbor.Unmarshal(accord, &a) != nil {
		return 0
	}
	return a.Policy.Rules
}
