package inquiries

import (
	"context"
	"log/slog"
	"slices"

	api "truceline/internal/inquiryapi"
	"truceline/treaty"
)

// Rules 3 keep counting a determination after its subject is superseded or its exhibit is retracted. The functions in
// this file let each node protect its own nation's vote, as far as that is possible without an abstention.

// markLapsed marks, under rules 3, the determinations in a pending case that were signed before its subject changed.
func (d *Desk) markLapsed(k *api.Case) {
	if k.Subject == nil || d.Net.Accord.Policy.BindsDeterminations() {
		return
	}
	// An INCONCLUSIVE from sensors supersedes only another INCONCLUSIVE. It adds no information, and a single nation
	// can cause it, so it makes no determination lapse.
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

// placeholder returns the determination that replaces a nation's lapsed one. It is chosen so that no quorum that it
// completes changes which party, if any, is accused.
func placeholder(k *api.Case, nation treaty.Nation) *treaty.Determination {
	v := k.Subject
	// A breach without exhibits has no sources, so placeholders and liars alone cannot confirm it.
	b := &treaty.Determination{
		Inquiry: k.ID, Finding: v.Outcome, Party: v.Party, Clause: v.Clause, Class: v.Class, Time: v.Time,
		Position: v.Position, Confidence: treaty.ConfidenceLow, Reasons: treaty.PlaceholderReasons(v.ID),
	}
	// The other findings need no sources. Nations alternate between them, so that placeholders cannot form a quorum.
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

// protectVote replaces the nation's determination if it has lapsed, or accuses on a retracted exhibit.
func (d *Desk) protectVote(ctx context.Context, k *api.Case) error {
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
	d.voting.Lock()
	defer d.voting.Unlock()
	v, _ := d.pending(k.ID)
	current := slices.ContainsFunc(v.Votes, func(x treaty.InquiryVote) bool { return x.Record == own.Record })
	last, signed := d.lastSigned(k.ID)
	if !current || v.Subject != subjectID(k) || signed && !d.indexed(last.record) || d.refusal(b) != "" {
		return nil // the next pass sees the newer record
	}
	r, err := d.vote(ctx, k, b)
	if err == nil {
		d.Log.Warn("the node has replaced this nation's determination, which the rules would miscount",
			slog.String("inquiry", k.ID.Short()), slog.Bool("lapsed", own.Lapsed), slog.String("record", r.ID.String()))
	}
	return err
}

// awaitPlaceholders gives the other nodes a moment to replace the lapsed votes that b would join.
func (d *Desk) awaitPlaceholders(ctx context.Context, k *api.Case, b *treaty.Determination) {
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
