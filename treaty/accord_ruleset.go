package treaty

import (
	"errors"
	"fmt"
	"slices"

	"github.com/fxamacker/cbor/v2"
)

// The "rules" are the numbered versions of the protocol. Policy.Rules fixes which records exist, how they are counted,
// and the text of derived entries. A ledger never changes its rules, or its nodes would disagree on its bytes.

const (
	// NewestRules is the newest version that this program supports. It supports all earlier ones too. An accord that
	// names no version has rules 0.
	NewestRules = 4
	// DefaultRules is the version for new accords. A released version never changes, because two releases of the
	// program would then count one ledger differently.
	DefaultRules = 3
	// frozenRules is the newest version that no longer changes. Only exercises may use a later one.
	frozenRules = 3
)

// SealsHaveRoots reports whether a seal commits to a Merkle tree of its detections, so that one can be disclosed
// without the others (Opening).
func (p Policy) SealsHaveRoots() bool { return p.Rules >= 1 }

// CountsHourly reports whether the ledger has an HourlyCount each hour, with which readers check lists for
// completeness.
func (p Policy) CountsHourly() bool { return p.Rules >= 1 }

// RoundsBind reports whether the last deadline of a consultation's round is binding, so that a later answer cannot
// change the round's outcome (consensus/tally/consult).
func (p Policy) RoundsBind() bool { return p.Rules >= 1 }

// WithdrawsVerdicts reports whether a quorum can withdraw a finding that turns out wrong, however old it is
// (Remark.Withdraws).
func (p Policy) WithdrawsVerdicts() bool { return p.Rules >= 1 }

// NamesWatchers reports whether stretches and zones can name the nations whose evidence counts there (Watch).
func (p Policy) NamesWatchers() bool { return p.Rules >= 2 }

// ReportsDenseFire reports whether a day's coverage includes where fire was too dense to judge (Coverage.TooDense).
func (p Policy) ReportsDenseFire() bool { return p.Rules >= 2 }

// LimitsRemarks reports whether a nation's remarks beyond MaxRemarks in an hour have no effect.
func (p Policy) LimitsRemarks() bool { return p.Rules >= 2 }

// WithdrawalsAreFinal reports whether the tally refuses a new finding on an act whose verdict was withdrawn.
func (p Policy) WithdrawalsAreFinal() bool { return p.Rules >= 2 }

// WithdrawsEarlierVerdicts reports whether a quorum can withdraw a finding of an earlier accord (Remark.Earlier).
func (p Policy) WithdrawsEarlierVerdicts() bool { return p.Rules >= 2 }

// AnchorsEarlierLogs reports whether a quorum can file the final state of an earlier accord's log (Anchor).
func (p Policy) AnchorsEarlierLogs() bool { return p.Rules >= 2 }

// KeepsKeys reports whether members may keep their keys from the previous accord. The log's origin then ends with the
// accord's digest, because a cosignature covers only the origin, which rival successors would otherwise share.
func (p Policy) KeepsKeys() bool { return p.Rules >= 2 }

// HidesRecipients reports whether a file of confidential measures conceals whom it is for. Programs that know only
// earlier rules cannot open such a file.
func (p Policy) HidesRecipients() bool { return p.Rules >= 2 }

// JudgesFlights reports whether the rules have passages, strikes and air defence, with their classes and reasons.
func (p Policy) JudgesFlights() bool { return p.Rules >= 2 }

// JudgesSightings reports whether detections can be NotFiring, so that patrols can show the presence of a weapon.
func (p Policy) JudgesSightings() bool { return p.Rules >= 2 }

// PresumesStrikes reports whether a clause can make a party responsible for strikes from its ground (ByOrigin).
func (p Policy) PresumesStrikes() bool { return p.Rules >= 3 }

// NamesGround reports whether a verdict names the party that holds the event's place (Verdict.Ground).
func (p Policy) NamesGround() bool { return p.Rules >= 3 }

// NarrowsNotices reports whether a notice must name the classes and the area that it excuses.
func (p Policy) NarrowsNotices() bool { return p.Rules >= 3 }

// AllowsInquiries reports whether the accord can have inquiries.
func (p Policy) AllowsInquiries() bool { return p.Rules >= 3 }

// SealsReportWait reports whether windows time out by the nations' Seal.Waited, and not by ledger time.
func (p Policy) SealsReportWait() bool { return p.Rules >= 4 }

// QuotesGuarantee reports whether the accord can hold the wording of its guarantee (Accord.Guarantee).
func (p Policy) QuotesGuarantee() bool { return p.Rules >= 4 }

// BindsDeterminations reports whether a determination counts only for the verdict that its officer saw.
func (p Policy) BindsDeterminations() bool { return p.Rules >= 4 }

// WeighsSources reports whether an inquiry counts only evidence against the accused towards its required sources, and
// takes a file's description from the first exhibit of that file.
func (p Policy) WeighsSources() bool { return p.Rules >= 4 }

// HearsNamedParty reports whether a hearing starts when f+1 nations have named a party, and not with the inquiry.
func (p Policy) HearsNamedParty() bool { return p.Rules >= 4 }

// CountsActTimes reports whether a breach by inquiry counts for triggers at the time of its act, not of its verdict.
func (p Policy) CountsActTimes() bool { return p.Rules >= 4 }

// NearestDetection returns d, with any class or field that the rules lack replaced by its nearest equivalent.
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

// canExpress reports whether the rules define the class, the reasons and the flight of an assessment or a verdict.
func (p Policy) canExpress(c EventClass, reasons []Reason, f *Flight) bool {
	return p.NearestClass(c) == c && (f == nil || p.JudgesFlights()) &&
		!slices.ContainsFunc(reasons, func(r Reason) bool { return p.NearestReason(r) != r })
}

// CheckRules returns an error if a batch has a class that the accord's rules lack. Programs that know only those rules
// refuse such a batch, and all nodes must have the same evidence.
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

// CheckRules returns an error unless the record has the fields that the accord's rules require, and none that they
// lack. Older programs would refuse a record with a later field.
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

// CheckRules returns ErrUnknownRules unless this program supports the accord's rules. If it fails, the program must not
// run a node, or sign, support or found anything under the accord.
func (a *Accord) CheckRules() error {
	if set := a.Policy.Rules; set > frozenRules && set <= NewestRules && !a.Exercise {
		return fmt.Errorf("%w: rules %d may still change, so this version of truceline accepts them only in "+
			"exercises: use rules %d, or upgrade", ErrUnknownRules, set, frozenRules)
	}
	return checkRules(a.Policy.Rules)
}

func checkRules(set uint32) error {
	if set <= NewestRules {
		return nil
	}
	return fmt.Errorf("%w: the accord has rules %d, and this version of truceline knows them up to %d only: upgrade to one that knows rules %d",
		ErrUnknownRules, set, NewestRules, set)
}

// withUnknownRules prefixes a non-nil err with ErrUnknownRules if the rules are too new, since they may allow the
// accord.
func withUnknownRules(set uint32, err error) error {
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
