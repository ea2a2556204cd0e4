package inquiry

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"truceline/consensus/tally"
	"truceline/internal/plain"
	"truceline/treaty"
)

// needs lists, as sentences for the officer, what a requested or open inquiry still lacks for a verdict.
func (d *Service) needs(v *tally.InquiryView, lapsed []treaty.Nation) (needs []string) {
	add := func(format string, args ...any) { needs = append(needs, fmt.Sprintf(format, args...)) }
	if err := d.checkSubject(v); err != nil {
		add("It cannot be decided: %v.", err)
	}
	if v.State == treaty.InquiryRequested {
		add("It opens when %d nations have joined (so far %d).", d.Net.F+1, len(v.Joined))
		return needs
	}
	if len(lapsed) > 0 {
		add("Verdict %s has superseded the subject, so the determinations of %s have lapsed.",
			v.Subject.Short(), plain.List(lapsed))
	}
	agreeing := slices.DeleteFunc(slices.Clone(v.Agreeing),
		func(k treaty.Nation) bool { return slices.Contains(lapsed, k) })
	if len(agreeing) < d.Net.Q {
		add("A verdict needs %d nations that agree (so far %d).", d.Net.Q, len(agreeing))
	}
	clears := func(x treaty.InquiryVote) bool { return x.Finding != treaty.Breach && x.Nation == v.Agreeing[0] }
	if slices.ContainsFunc(v.Votes, clears) {
		return needs
	}
	if sources := int(d.Net.Accord.Inquiries.Sources); v.Sources < sources {
		add("A breach needs %d sources (so far %d). A nation is a source once %d agreeing nations rely on "+
			"one of its original files.", sources, v.Sources, d.Net.F+1)
	}
	if v.LacksGround {
		add("The polygons differ too much. An occupation needs one that lies within those of %d nations.", d.Net.F+1)
	}
	switch end := cmp.Or(v.HeardAt, v.HearingEnds); {
	case v.HeardAt == 0 && d.Net.Accord.Policy.HearsNamedParty():
		add("A breach waits for a hearing of %s, which starts when %d nations have named the party.",
			treaty.SpanWords(v.Hearing), d.Net.F+1)
	case d.Index.Log().FinalLedgerTime() < end:
		add("A breach waits for the hearing, until ledger time reaches %s UTC.", end.Std().Format(time.DateTime))
	}
	return needs
}

// checkSubject returns an error if the verdict under inquiry is invented or does not stand. The tally cannot check this
// for an old verdict, or for an earlier accord's verdict.
func (d *Service) checkSubject(v *tally.InquiryView) error {
	if v.Subject.IsZero() {
		return nil
	}
	if err := d.checkCovered(v); err != nil {
		return err
	}
	subject, _, err := d.latestCount(cmp.Or(v.Recounted, v.Subject))
	// An unknown verdict is accepted once the inquiry is open: f+1 nations have then requested the inquiry, so at least
	// one honest nation has checked the verdict.
	if err != nil || subject == nil && v.State == treaty.InquiryOpen {
		return err
	}
	return checkStanding(v.Subject, subject)
}
