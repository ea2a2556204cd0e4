package inquiry

import (
	"context"
	"log/slog"
	"slices"

	api "truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
)

// Under rules 3, the tally keeps counting a determination after the verdict under inquiry is superseded or a cited
// exhibit is retracted. The rules have no way to take a vote back, so the functions in this file let each node replace
// its own nation's outdated determination with a harmless one.

// markLapsed marks the determinations of a pending inquiry that were signed before the verdict under inquiry was
// superseded. It acts only under rules 3, where the tally does not do this itself.
func (d *Service) markLapsed(k *api.Case) {
	if k.Subject == nil || d.Net.Accord.Policy.BindsDeterminations() {
		return
	}
	// Keep the determinations valid if the superseding verdict is an INCONCLUSIVE from sensors. Such a verdict can
	// supersede only another INCONCLUSIVE, so it adds no information, and a single nation can cause it.
	_, requested := k.Request.Subject()
	undecided := k.Subject.Outcome == treaty.Inconclusive && k.Subject.Basis != treaty.BasisInquiry &&
		!k.Subject.Withdrawn
	if k.Subject.ID == requested || undecided {
		return
	}
	since, _, _ := d.Index.Log().Find(k.Subject.ID)
	own, _ := d.lastSigned(k.ID)
	for i := range k.Determinations {
		x := &k.Determinations[i]
		at, _, _ := d.Index.Log().Find(x.Record)
		overtaken := x.Record == own.record && own.subject != k.Subject.ID
		if x.Lapsed = at < since || overtaken || x.IsPlaceholder(); x.Lapsed {
			k.Lapsed = append(k.Lapsed, x.Nation)
		}
	}
}

// placeholder returns a harmless determination to replace one that has lapsed, which means that the verdict under
// inquiry was superseded after the nation signed. The placeholder's finding is chosen so that no quorum containing the
// placeholder can change which party, if any, is accused.
func placeholder(k *api.Case, nation treaty.Nation) *treaty.Determination {
	v := k.Subject
	// Repeat the finding of the current verdict, but cite no exhibits. A BREACH needs exhibits as evidence, so these
	// placeholders and the votes of lying nations are not enough to confirm a breach.
	b := &treaty.Determination{
		Inquiry: k.ID, Finding: v.Outcome, Party: v.Party, Clause: v.Clause, Class: v.Class, Time: v.Time,
		Position: v.Position, Confidence: treaty.ConfidenceLow, Reasons: treaty.PlaceholderReasons(v.ID),
	}
	// NO_BREACH and INCONCLUSIVE need no exhibits, so the placeholder determinations could form a quorum by themselves.
	// To prevent that, every second nation with a lapsed determination takes the other of these two findings.
	if slices.Index(k.Lapsed, nation)%2 == 1 {
		switch v.Outcome {
		case treaty.NoBreach:
			b.Finding = treaty.Inconclusive
		case treaty.Inconclusive:
			b.Finding = treaty.NoBreach
		}
	}
	return b
}

// protectVote replaces the nation's determination under rules 3 in two situations: the verdict under inquiry has been
// superseded since the officer signed, or the determination finds a breach and cites a retracted exhibit.
func (d *Service) protectVote(ctx context.Context, k *api.Case) error {
	i := slices.IndexFunc(k.Determinations, func(x api.Determination) bool { return x.Nation == d.Nation })
	if i < 0 || d.Net.Accord.Policy.BindsDeterminations() {
		return nil
	}
	own := k.Determinations[i]
	b := new(*own.Determination)
	b.Exhibits = slices.Clone(b.Exhibits)
	switch {
	case own.Lapsed && own.Reasons != treaty.PlaceholderReasons(k.Subject.ID):
		b = placeholder(k, d.Nation)
	case b.Finding != treaty.Breach || len(d.omitExhibits(k, b)) == 0:
		return nil
	case d.checkSources(k, b) != nil:
		b.Exhibits = nil
	}
	unlock, err := d.lockVoting(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	v, _ := d.pending(k.ID)
	current := slices.ContainsFunc(v.Votes, func(x treaty.InquiryVote) bool { return x.Record == own.Record })
	last, signed := d.lastSigned(k.ID)
	if !current || v.Subject != subjectID(k) || signed && !d.indexed(last.record) || d.refusal(b) != "" {
		return nil // the inquiry has changed meanwhile; the next call of Maintain checks again
	}
	r, err := d.vote(ctx, k, b)
	if err == nil {
		d.Log.Warn("the node has replaced this nation's determination, which the rules would miscount",
			slog.String("inquiry", k.ID.Short()), slog.Bool("lapsed", own.Lapsed), slog.String("record", r.ID.String()))
	}
	return err
}

// awaitPlaceholders waits briefly until the other nodes have replaced their outdated (lapsed) determinations that agree
// with b. Otherwise b could complete a quorum with those determinations.
func (d *Service) awaitPlaceholders(ctx context.Context, k *api.Case, b *treaty.Determination) {
	stale := func(vote treaty.InquiryVote) bool {
		return slices.ContainsFunc(k.Determinations, func(x api.Determination) bool {
			return x.Record == vote.Record && x.Lapsed && !x.IsPlaceholder() && agree(x.Determination, b)
		})
	}
	d.await(ctx, signWait, func() bool {
		v, _ := d.pending(k.ID)
		return !slices.ContainsFunc(v.Votes, stale)
	})
}
