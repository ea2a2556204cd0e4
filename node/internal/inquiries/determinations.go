package inquiries

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	api "truceline/internal/inquiryapi"
	"truceline/node/internal/index"
	"truceline/treaty"
)

// Determine signs the nation's conclusion. It refuses unless the node holds every file relied on, unaltered.
func (d *Desk) Determine(ctx context.Context, id treaty.Hash, o *api.Determine) (*api.Receipt, error) {
	k, err := d.loadPending(ctx, id)
	if err != nil {
		return nil, err
	}
	base, err := defaults(k, o)
	if err != nil {
		return nil, err
	}
	ids := slices.Compact(slices.SortedFunc(slices.Values(o.Exhibits), treaty.CompareHash))
	if len(ids) == 0 {
		ids = citedIDs(base)
	}
	exhibits, err := d.findExhibits(k, ids)
	if err != nil {
		return nil, err
	}
	b := &treaty.Determination{
		Inquiry: id, Finding: cmp.Or(o.Finding, base.Finding),
		Party: cmp.Or(o.Party, base.Party), Clause: cmp.Or(o.Clause, base.Clause),
		Class: cmp.Or(o.Class, base.Class), Time: cmp.Or(o.Time, base.Time),
		Position:   *cmp.Or(o.Position, &base.Position),
		Confidence: cmp.Or(o.Confidence, base.Confidence), Reasons: cmp.Or(o.Reasons, base.Reasons),
		Successor: k.Successor,
	}
	for _, x := range exhibits {
		b.Exhibits = append(b.Exhibits, x.Cite(x.Nation))
	}
	if b.Finding == treaty.Breach {
		if err := d.checkAccusation(k, b); err != nil {
			return nil, err
		}
	}
	d.voting.Lock()
	d.determined = append(d.determined, id)
	d.voting.Unlock()
	return d.file(ctx, b, filesOf(exhibits)...)
}

func citedIDs(b *treaty.Determination) (ids []treaty.Hash) {
	for _, x := range b.Exhibits {
		ids = append(ids, x.ID)
	}
	return ids
}

// defaults returns the adopted determination, or the act as the subject describes it.
func defaults(k *api.Case, o *api.Determine) (*treaty.Determination, error) {
	if !o.Adopt.IsZero() {
		i := slices.IndexFunc(k.Determinations, func(x api.Determination) bool { return x.Record == o.Adopt })
		if i < 0 {
			return nil, errors.New("the determination to adopt is unknown or was replaced: read the inquiry again")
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

const (
	// actSlack is how far outside the subject's period an act may lie. A larger gap suggests a typing error.
	actSlack = 24 * time.Hour
	// An officer's time and place are this close to those of a verdict on the same act.
	sameActTime = time.Minute
	sameActKm   = 1
)

// checkAccusation refuses a BREACH without exhibits, at an impossible time, or for an act that already has one.
func (d *Desk) checkAccusation(k *api.Case, b *treaty.Determination) error {
	from, until := k.Request.From, k.Request.Until
	if k.Subject != nil {
		from, until = k.Subject.Time, k.Subject.Time
	}
	switch {
	case b.Party == "" || b.Clause == "" || b.Class == 0 || b.Time == 0 || len(b.Exhibits) == 0:
		return errors.New("a breach needs a party, a clause and at least one exhibit; " +
			"in an area, also a class and a time")
	case b.Time > d.Now().Add(sameActTime):
		return fmt.Errorf("the time of the act, %s, is in the future", b.Time)
	case from.Sub(b.Time) > actSlack || b.Time.Sub(until) > actSlack:
		return fmt.Errorf("the time of the act, %s, is over a day outside the inquiry's period", b.Time)
	case k.Subject != nil:
		return nil
	}
	// The tally forgets a verdict's place after the horizon, so it cannot prevent this double count.
	lat, lon := b.Position.Degrees()
	topClause, _, _ := strings.Cut(string(b.Clause), ".")
	same, _, err := d.standingVerdicts(&index.Filter{
		Outcome: treaty.Breach, Party: b.Party, Clause: treaty.ClauseID(topClause),
		From: b.Time.Add(-sameActTime), Until: b.Time.Add(sameActTime),
		Near: &index.Near{Lat: lat, Lon: lon, Km: sameActKm},
	})
	if len(same) > 0 {
		return fmt.Errorf("this breach already has a verdict, and would count twice: "+
			"request an inquiry into verdict %s", same[0].ID)
	}
	return err
}
