package treaty

import (
	"errors"
	"fmt"
	"slices"

	"github.com/fxamacker/cbor/v2"
)

// Sets of rules have numbers. The accord names the one that its ledger keeps (Policy.Rules): which records there are,
// how they are counted, and the words of what follows from them. A ledger never changes its set, or its nodes would no
// longer agree on its bytes.

const (
	// NewestRules is the newest set of rules that this program reads. It reads all before it too; 0 is that of accords
	// that name none.
	NewestRules = 4
	// DefaultRules is the set that new accords name. A released set never changes: two versions of the program would
	// count one ledger differently.
	DefaultRules = 3
	// frozenRules is the newest set that no longer changes. Only exercises accept a later one.
	frozenRules = 3
)

// SealsHaveRoots reports whether a seal commits to a tree over its detections, so that one can be opened without the
// others (evidence_opening.go).
func (p Policy) SealsHaveRoots() bool { return p.Rules >= 1 }

// CountsHourly reports whether the ledger says each hour how much it has derived, so that readers know when a list is
// whole (HourlyCount).
func (p Policy) CountsHourly() bool { return p.Rules >= 1 }

// RoundsBind reports whether the outcome of a round of answers stands with its last deadline, and what else follows
// from that (consensus/tally/consult).
func (p Policy) RoundsBind() bool { return p.Rules >= 1 }

// WithdrawsVerdicts reports whether a quorum can withdraw a finding that turns out wrong, however old it is
// (Remark.Withdraws).
func (p Policy) WithdrawsVerdicts() bool { return p.Rules >= 1 }

// NamesWatchers reports whether stretches and zones can name the nations whose evidence counts there (accord_watch.go).
func (p Policy) NamesWatchers() bool { return p.Rules >= 2 }

// ReportsDenseFire reports whether a day's coverage says where fire was too dense to judge (Coverage.TooDense).
func (p Policy) ReportsDenseFire() bool { return p.Rules >= 2 }

// LimitsRemarks reports whether a nation's remarks beyond MaxRemarks in an hour have no effect.
func (p Policy) LimitsRemarks() bool { return p.Rules >= 2 }

// WithdrawalsAreFinal reports whether the tally refuses a new finding on an act whose verdict was withdrawn.
func (p Policy) WithdrawalsAreFinal() bool { return p.Rules >= 2 }

// WithdrawsEarlierVerdicts reports whether a quorum can withdraw a finding of an earlier accord (Remark.Earlier).
func (p Policy) WithdrawsEarlierVerdicts() bool { return p.Rules >= 2 }

// AnchorsEarlierLogs reports whether a quorum can file the final state of an earlier accord's log (Anchor).
func (p Policy) AnchorsEarlierLogs() bool { return p.Rules >= 2 }

// KeepsKeys reports whether members may keep their keys from the accord before. A cosignature binds only the origin of
// a checkpoint, and rival successors have the same, so the origin then ends with the accord's digest.
func (p Policy) KeepsKeys() bool { return p.Rules >= 2 }

// HidesRecipients reports whether a file of confidential measures conceals whom it is for. Programs that know only
// earlier rules cannot open such a file.
func (p Policy) HidesRecipients() bool { return p.Rules >= 2 }

// JudgesFlights reports whether the rules have passages, strikes and air defence, with their classes and reasons.
func (p Policy) JudgesFlights() bool { return p.Rules >= 2 }

// JudgesSightings reports whether detections can be NotFiring, so that patrols can show the presence of a weapon.
func (p Policy) JudgesSightings() bool { return p.Rules >= 2 }

// PresumesStrikes reports whether a clause can make a party answer for the strikes that come from its ground (verdict_basis.go).
func (p Policy) PresumesStrikes() bool { return p.Rules >= 3 }

// NamesGround reports whether a verdict says on whose ground its event was (Verdict.Ground).
func (p Policy) NamesGround() bool { return p.Rules >= 3 }

// NarrowsNotices reports whether a notice names the classes and the area that it excuses (verdict_notice_scope.go).
func (p Policy) NarrowsNotices() bool { return p.Rules >= 3 }

// AllowsInquiries reports whether the accord can have inquiries (inquiry.go).
func (p Policy) AllowsInquiries() bool { return p.Rules >= 3 }

// SealsReportWait reports whether windows time out by the nations' Seal.Waited, and not by ledger time.
func (p Policy) SealsReportWait() bool { return p.Rules >= 4 }

// QuotesGuarantee reports whether the accord can hold the wording of its guarantee (Accord.Guarantee).
func (p Policy) QuotesGuarantee() bool { return p.Rules >= 4 }

// BindsDeterminations reports whether a determination counts only for the verdict that its officer saw.
func (p Policy) BindsDeterminations() bool { return p.Rules >= 4 }

// WeighsSources reports whether only evidence against the accused is a source in an inquiry, and only a file's first
// exhibit describes it.
func (p Policy) WeighsSources() bool { return p.Rules >= 4 }

// HearsNamedParty reports whether a hearing starts when f+1 nations have named a party, and not with the inquiry.
func (p Policy) HearsNamedParty() bool { return p.Rules >= 4 }

// CountsActTimes reports whether a breach by inquiry counts for triggers at the time of its act, not of its verdict.
func (p Policy) CountsActTimes() bool { return p.Rules >= 4 }

// NearestDetection returns a detection as the rules can say it.
func (p Policy) NearestDetection(d Detection) Detection {
	if d.NotFiring && !p.JudgesSightings() { // without the mark a weapon's class would mean fire
		d.Class, d.NotFiring = ClassVehicle, false
	}
	d.Class = p.NearestClass(d.Class)
	return d
}

// NearestClass returns a class if the rules have it, or else the nearest that they have.
func (p Policy) NearestClass(c EventClass) EventClass {
	if p.JudgesFlights() {
		return c
	}
	return c.BeforeFlights()
}

// NearestReason returns a reason if the rules have it, or else the nearest that they have.
func (p Policy) NearestReason(r Reason) Reason {
	switch {
	case p.JudgesFlights() || r < ReasonMayBeReturning:
		return r
	case r == ReasonAirDefence:
		return ReasonException
	}
	return ReasonOwnerUnknown
}

// hasWords reports whether the rules have the class, the reasons and the flight of an assessment or a verdict.
func (p Policy) hasWords(c EventClass, reasons []Reason, f *Flight) bool {
	return p.NearestClass(c) == c && (f == nil || p.JudgesFlights()) &&
		!slices.ContainsFunc(reasons, func(r Reason) bool { return p.NearestReason(r) != r })
}

// CheckRules returns an error if a batch has a class that the accord's rules lack. Programs that know only those rules
// refuse such a batch, and all nodes must have the same evidence.
func (b *Batch) CheckRules(p Policy) error {
	for i := range b.Detections {
		if c := b.Detections[i].Class; p.NearestClass(c) != c {
			return b.wrong(i, fmt.Errorf("%w: class %s needs rules 2", ErrMalformed, c))
		}
		if b.Detections[i].NotFiring && !p.JudgesSightings() {
			return b.wrong(i, fmt.Errorf("%w: not_firing needs rules 2", ErrMalformed))
		}
	}
	return nil
}

// CheckRules reports whether a record says what the accord's rules have, and no more: programs that know only these do not
// read the rest.
func (r *Record) CheckRules(p Policy) error {
	if r.Seal != nil && r.Seal.Root.IsZero() != (r.Seal.Count == 0 || !p.SealsHaveRoots()) {
		return fmt.Errorf("%w: seal: a root, or none, against the accord's rules", ErrMalformed)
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
	if in := r.Incident; in != nil && !p.hasWords(in.Class, nil, nil) {
		return fmt.Errorf("%w: incident: class %s needs rules 2", ErrMalformed, in.Class)
	}
	if a := r.Attestation; a != nil && !p.hasWords(a.Assessment.Class, a.Assessment.Reasons, a.Assessment.Flight) {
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

// ErrUnknownRules: the accord names a set of rules that only later versions of the program know. What its members have
// signed can be verified all the same, but not counted again.
var ErrUnknownRules = errors.New("unknown rules")

// CheckRules reports whether this program knows the accord's rules. Without them nobody may run a node, sign, support
// or found anything under it.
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

// whyUnreadable puts unknown rules before what else is wrong with an accord: they may allow what looks malformed here.
func whyUnreadable(set uint32, err error) error {
	if newer := checkRules(set); err != nil && newer != nil {
		return fmt.Errorf("%w (%w)", newer, err)
	}
	return err
}

// rulesIn is the set of rules that an accord names in bytes which need not be readable otherwise.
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
