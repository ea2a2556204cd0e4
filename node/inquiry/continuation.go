package inquiry

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"math"
	"slices"

	"truceline/consensus/tally/inquiry"
	"truceline/node/inquiry/exhibitstore"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/publish/index"
	"truceline/treaty"
)

// Continue carries over each inquiry that the predecessor left open, by filing this nation's request, exhibits and
// determination again under this accord. It is called periodically. Each call files whatever the tally accepts by then,
// so no state has to survive a restart. The inquiry usually keeps its id, but its hearing starts anew, because the
// clauses may differ. If the old network is lost, f+1 nations must still have its ledger.
func (d *Service) Continue(ctx context.Context) error {
	accord, now, earlier := d.Net.Accord, d.Index.Log().FinalLedgerTime(), d.Earlier()
	i := slices.IndexFunc(earlier, func(a EarlierAccord) bool { return a.Net.Digest == accord.Follows })
	// Skip a nation that was not a member of the predecessor. It has nothing to file again, and its incomplete copy of
	// the old ledger may show an ended inquiry as open.
	if i < 0 || earlier[i].Net.Index(d.Nation) < 0 ||
		now < accord.Founded || now > accord.Founded.Add(accord.Inquiries.Within()) {
		return nil
	}
	old := earlier[i]
	var cases []*api.Case
	err := old.ReadIndex(func(x *index.Index) (err error) {
		cases, err = d.unfinished(x, old.Live)
		return err
	})
	for _, k := range cases {
		err = errors.Join(err, d.continueCase(ctx, k, old.Net.Accord), d.refileHarm(ctx, k, old))
	}
	return err
}

// unfinished returns the inquiries that the predecessor handed over to this accord. If the predecessor's network
// stopped before the handover, it returns the inquiries that were still open. If an inquiry is about a verdict, its
// request is updated to name the verdict that was in force when the accord changed.
func (d *Service) unfinished(x *index.Index, live bool) (cases []*api.Case, err error) {
	state := treaty.InquiryTransferred
	if !live && x.Log().FinalLedgerTime() < d.Net.Accord.Founded {
		state = treaty.InquiryOpen
	}
	inquiries, err := x.Inquiries(state, index.End, math.MaxInt)
	for _, q := range inquiries {
		k, caseErr := d.assemble(x, summarize(x, q), q.Determinations)
		_, subject := k.Request.Subject()
		chain, chainErr := verdictChain(x, subject)
		end := q.Latest.Index
		if k.Pending() {
			end = index.End
		}
		covered, coveredErr := coveredBefore(x, &k.Request, end)
		if err := errors.Join(caseErr, chainErr, coveredErr, addNotes(x, k), addNotes(d.Index, k)); err != nil {
			return nil, err
		}
		for _, v := range chain {
			if v.Index < end {
				k.Request.Verdict = x.Net().VerdictEntry(v.Verdict)
			}
		}
		if !d.Net.Accord.Policy.CorrectsEvents() {
			covered = nil
		}
		k.Request.Cover(covered)
		cases = append(cases, k)
	}
	return cases, err
}

func (d *Service) continueCase(ctx context.Context, k *api.Case, old *treaty.Accord) (err error) {
	id := k.Request.ID() // differs from k.ID if the verdict under inquiry was superseded
	v, _ := d.pending(id)
	// Every nation files the request, since the nations that first made it may have left the accord.
	if v.State != treaty.InquiryOpen {
		err = d.refile(ctx, &k.Request)
	}
	for _, x := range k.Exhibits {
		if x.Nation == d.Nation && !x.Retracted {
			again := *x.InquiryExhibit
			again.Inquiry = id
			err = errors.Join(err, d.refile(ctx, &again, exhibitstore.FileOf(&again, d.Nation)),
				d.refileCustody(ctx, &again, x.HeldBy))
		}
	}
	own := slices.IndexFunc(k.Determinations, func(x api.Determination) bool { return x.Nation == d.Nation })
	subject, _ := k.Request.Subject()
	superseded := id != k.ID && !inquiry.IsCount(subject)
	if own < 0 || superseded || !sameClause(old, d.Net.Accord, k.Determinations[own].Clause) {
		return err
	}
	b := k.Determinations[own].Determination
	exhibits, findErr := d.findExhibits(k, citedIDs(b))
	if findErr != nil {
		return errors.Join(err, findErr)
	}
	return errors.Join(err, d.refileVote(ctx, movedTo(id, k, *b), filesOf(exhibits)))
}

// refileVote files this nation's determination from the previous accord again, unless the officer has signed a newer
// one or the verdict under inquiry has been superseded.
func (d *Service) refileVote(ctx context.Context, b *treaty.Determination, files []exhibitstore.File) error {
	unlock, err := d.lockVoting(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	v, _ := d.pending(b.Inquiry)
	_, signed := d.lastSigned(b.Inquiry)
	_, requested := v.Request.Subject()
	if signed || v.Subject != requested ||
		slices.ContainsFunc(v.Votes, func(x treaty.InquiryVote) bool { return x.Nation == d.Nation }) {
		return nil
	}
	return d.refile(ctx, b, files...)
}

// refileHarm files this nation's reports of harm in an inquiry again, because the verdict will be in this ledger. It
// skips a source from which the officer has reported since.
func (d *Service) refileHarm(ctx context.Context, k *api.Case, old EarlierAccord) error {
	if k.Harm == nil {
		return nil
	}
	if _, err := d.Index.Inquiry(k.ID); errors.Is(err, index.ErrNoInquiry) {
		return nil
	}
	var earlier []treaty.SaidHarm
	readErr := old.ReadIndex(func(x *index.Index) (err error) {
		earlier, err = x.HarmReports(k.ID)
		return err
	})
	since, err := d.Index.HarmReports(k.ID)
	if err := errors.Join(readErr, err); err != nil {
		return err
	}
	for _, h := range earlier {
		replaces := func(o treaty.SaidHarm) bool { return o.Nation == h.Nation && o.Source == h.Source }
		if h.Nation == d.Nation && !slices.ContainsFunc(since, replaces) {
			err = errors.Join(err, d.refile(ctx, h.Remark(k.ID)))
		}
	}
	return err
}

// refileCustody files an exhibit's chain of custody again, because a new member may lack the earlier ledger.
func (d *Service) refileCustody(ctx context.Context, x *treaty.InquiryExhibit, heldBy []string) error {
	note := d.custodyNote(x, heldBy)
	if _, pending := d.pending(x.Inquiry); note == nil || !pending {
		return nil
	}
	if filed, err := d.Index.ExhibitNotes(note.About, d.Nation); err != nil || len(filed) > 0 {
		return err
	}
	return d.refile(ctx, note)
}

// refile signs a statement from the previous accord again. It does nothing if it has already done so, or if the tally
// would not accept the statement yet.
func (d *Service) refile(ctx context.Context, body treaty.Body, files ...exhibitstore.File) error {
	key := treaty.HashOf(treaty.Encode(body))
	if d.refiled[key] || d.refusal(body) != "" {
		return nil
	}
	r, err := d.sign(ctx, body, files...)
	if err != nil {
		return err
	}
	if d.refiled == nil {
		d.refiled = map[treaty.Hash]bool{}
	}
	d.refiled[key] = true
	d.Log.Info("an inquiry of the predecessor continues", slog.String("inquiry", r.InquiryID().Short()),
		slog.String("type", string(r.Type())), slog.String("record", r.ID.String()))
	return nil
}

// sameClause reports whether a clause and all its parent clauses are identical in two accords.
func sameClause(a, b *treaty.Accord, id treaty.ClauseID) bool {
	encode := func(accord *treaty.Accord) []byte {
		return treaty.Encode(slices.DeleteFunc(slices.Clone(accord.Clauses),
			func(c treaty.Clause) bool { return c.ID != id }))
	}
	return id == "" || bytes.Equal(encode(a), encode(b)) && sameClause(a, b, id.Parent())
}
