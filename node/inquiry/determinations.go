package inquiry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"truceline/node/inquiry/exhibitstore"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
)

// Determine signs the nation's determination in an inquiry. It refuses unless the node holds an unaltered copy of every
// exhibit that the determination cites.
func (d *Service) Determine(ctx context.Context, id treaty.Hash, o *api.Determine) (*api.Receipt, error) {
	k, err := d.loadPending(ctx, id)
	if err != nil {
		return nil, err
	}
	b, err := d.draft(k, o)
	if err != nil {
		return nil, err
	}
	if err := d.check(k, b); err != nil {
		return nil, err
	}
	notes := d.omitExhibits(k, b)
	if err := d.checkSources(k, b); err != nil {
		return nil, err
	}
	exhibits, err := d.findExhibits(k, citedIDs(b))
	if err != nil {
		return nil, err
	}
	groundNotes, err := d.addGround(k, b, o)
	if err != nil {
		return nil, err
	}
	d.awaitPlaceholders(ctx, k, b)
	r, err := d.voteAsOfficer(ctx, k, b, o, filesOf(exhibits))
	if err != nil {
		return nil, err
	}
	receipt := d.receipt(ctx, r)
	receipt.Notes = slices.Concat(notes, groundNotes, siteNotes(d.Net.Accord, b))
	return receipt, nil
}

// draft builds a determination from the officer's input, and fills the empty fields with defaults.
func (d *Service) draft(k *api.Case, o *api.Determine) (*treaty.Determination, error) {
	base, err := defaults(k, o)
	if err != nil {
		return nil, err
	}
	ids := slices.Clone(o.Exhibits)
	if len(ids) == 0 {
		ids = citedIDs(base)
	}
	if !o.Occupied.IsZero() {
		ids = append(ids, o.Occupied)
	}
	slices.SortFunc(ids, treaty.CompareHash)
	exhibits, err := d.findExhibits(k, slices.Compact(ids))
	b := &treaty.Determination{
		Inquiry: k.ID, Finding: cmp.Or(o.Finding, base.Finding),
		Party: cmp.Or(o.Party, base.Party), Clause: cmp.Or(o.Clause, base.Clause),
		Class: cmp.Or(o.Class, base.Class), Time: cmp.Or(o.Time, base.Time),
		Position:   *cmp.Or(o.Position, &base.Position),
		Confidence: cmp.Or(o.Confidence, base.Confidence), Reasons: cmp.Or(o.Reasons, base.Reasons),
		Successor: k.Successor, Occupation: base.Occupation, EndedAt: cmp.Or(o.EndedAt, base.EndedAt),
	}
	if d.actOf(b.Clause).NeedsInquiry() { // these acts need no weapon
		b.Class = cmp.Or(b.Class, treaty.ClassOther)
	}
	for _, x := range exhibits {
		b.Exhibits = append(b.Exhibits, x.Cite(x.Nation))
	}
	return b, err
}

// voteAsOfficer signs the officer's determination. It refuses if the verdict under inquiry is no longer the one that
// the officer saw, or if the breach could be counted twice (see checkOverlaps).
func (d *Service) voteAsOfficer(
	ctx context.Context, k *api.Case, b *treaty.Determination, o *api.Determine, files []exhibitstore.File,
) (*treaty.Record, error) {
	unlock, err := d.lockVoting(ctx)
	if err != nil {
		return nil, err
	}
	defer unlock()
	v, pending := d.pending(k.ID)
	switch seen := cmp.Or(o.Subject, subjectID(k)); {
	case k.Subject == nil && !seen.IsZero():
		return nil, errors.New("the subject of this inquiry is an area, not a verdict")
	case pending && k.Subject != nil && !(k.Concerns(seen) && k.Concerns(cmp.Or(v.Recounted, v.Subject))):
		return nil, fmt.Errorf("the inquiry now concerns verdict %s, not %s: read it again with truceline inquiry show",
			v.Subject.Short(), seen.Short())
	}
	if err := d.checkOverlaps(k, b, o); err != nil {
		return nil, err
	}
	return d.vote(ctx, k, b, files...)
}

// A signedVote identifies a determination that this node has signed, and the verdict that was under inquiry at that
// time.
type signedVote struct{ record, subject treaty.Hash }

// vote signs a determination. The caller must have called lockVoting.
func (d *Service) vote(
	ctx context.Context, k *api.Case, b *treaty.Determination, files ...exhibitstore.File,
) (*treaty.Record, error) {
	r, err := d.sign(ctx, b, files...)
	if err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.signed == nil {
		d.signed = map[treaty.Hash]signedVote{}
	}
	d.signed[k.ID] = signedVote{r.ID, subjectID(k)}
	return r, nil
}

func (d *Service) lastSigned(inquiry treaty.Hash) (v signedVote, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	v, ok = d.signed[inquiry]
	return v, ok
}

func subjectID(k *api.Case) treaty.Hash {
	if k.Subject == nil {
		return treaty.Hash{}
	}
	return k.Subject.ID
}

func agree(a, b *treaty.Determination) bool {
	return a.Finding == b.Finding && a.Party == b.Party && a.Clause == b.Clause
}

func citedIDs(b *treaty.Determination) (ids []treaty.Hash) {
	for _, x := range b.Exhibits {
		ids = append(ids, x.ID)
	}
	return ids
}

// defaults returns the values for the fields that the officer left empty. They come from the other nation's
// determination that the officer adopts, or else from the verdict or area under inquiry.
func defaults(k *api.Case, o *api.Determine) (*treaty.Determination, error) {
	if !o.Adopt.IsZero() {
		i := slices.IndexFunc(k.Determinations, func(x api.Determination) bool { return x.Record == o.Adopt })
		if i < 0 {
			return nil, errors.New("the determination to adopt is unknown or was replaced: read the inquiry again")
		}
		if k.Determinations[i].Lapsed {
			return nil, errors.New("the determination to adopt has lapsed, because its officer saw an earlier " +
				"verdict: read the inquiry again, and give a finding")
		}
		return k.Determinations[i].Determination, nil
	}
	b := &treaty.Determination{Confidence: treaty.ConfidenceModerate, Position: k.Request.Area.Centre}
	switch {
	case k.Subject != nil:
		b.Class, b.Time, b.Position = k.Subject.Class, k.Subject.Time, k.Subject.Position
	case o.Finding != treaty.Breach:
		b.Class, b.Time = treaty.ClassUndetermined, k.Request.From
	}
	return b, nil
}
