package inquiry

import (
	"context"
	"errors"
	"slices"
	"time"

	"truceline/consensus/tally"
	"truceline/node/inquiry/exhibitstore"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
)

// upkeepEvery is the shortest time between two passes of Maintain, unless the verdict under some inquiry has changed.
const upkeepEvery = 2 * time.Second

// upkeep is the progress of Maintain.
type upkeep struct {
	at time.Time
	// `indexed` is the size of the index at the last complete pass of Maintain. `subjects` are the verdicts that were
	// under inquiry at the last pass.
	indexed  uint64
	subjects []treaty.Hash
	// `requested` holds the ids of the requests that replaceUrgent has signed, which may not be ordered yet.
	requested []treaty.Hash
}

// A Change describes developments in an open inquiry of which the nation's officer must be informed.
type Change struct {
	Lapsed    bool // the nation's determination concerns a verdict that has since been superseded
	Retracted int  // the number of exhibits that other nations have retracted
}

// Change returns the news in an open inquiry, as of the last pass of Maintain.
func (d *Service) Change(inquiry treaty.Hash) Change {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.changes[inquiry]
}

// Maintain replaces the nation's outdated determinations (see protectVote) and an unusable urgent inquiry (see
// replaceUrgent), and fetches the files that any nation's determination cites. It is called periodically, and returns
// at once if there is nothing new.
func (d *Service) Maintain(ctx context.Context) error {
	u, indexed := &d.upkeep, d.Index.Indexed()
	if indexed == u.indexed {
		return nil
	}
	open := slices.DeleteFunc(d.allPending(), func(v tally.InquiryView) bool { return v.State != treaty.InquiryOpen })
	unseen := func(v tally.InquiryView) bool { return !slices.Contains(u.subjects, v.Subject) }
	if time.Since(u.at) < upkeepEvery && !slices.ContainsFunc(open, unseen) {
		return nil
	}
	u.at, u.subjects = time.Now(), nil
	var cases []*api.Case
	var err error
	changes := map[treaty.Hash]Change{}
	for _, v := range open {
		k, loadErr := d.load(v.ID)
		err = errors.Join(err, loadErr)
		if loadErr != nil || k.State != treaty.InquiryOpen || k.Accord != d.Net.Digest {
			continue
		}
		err = errors.Join(err, d.protectVote(ctx, k), d.replaceUrgent(ctx, k))
		cases, u.subjects, changes[k.ID] = append(cases, k), append(u.subjects, subjectID(k)), d.changeIn(k)
	}
	d.mu.Lock()
	d.changes = changes
	d.mu.Unlock()
	if err = errors.Join(err, d.fetchRelied(cases, u.indexed)); err == nil {
		u.indexed = indexed
	}
	return err
}

func (d *Service) changeIn(k *api.Case) Change {
	c := Change{Lapsed: slices.Contains(k.Lapsed, d.Nation)}
	for _, x := range k.Exhibits {
		if x.Retracted && x.Nation != d.Nation {
			c.Retracted++
		}
	}
	return c
}

// fetchRelied starts fetching the files that determinations cite. It covers the given open inquiries, and those that
// have ended at a log index of at least `since`.
func (d *Service) fetchRelied(cases []*api.Case, since uint64) error {
	changed, err := d.Index.InquiriesSince(since)
	for _, q := range changed {
		if q.Latest.State != treaty.InquiryOpen {
			k, caseErr := d.assemble(d.Index, summarize(d.Index, q), q.Determinations)
			cases, err = append(cases, k), errors.Join(err, caseErr)
		}
	}
	var files []exhibitstore.File
	for _, k := range cases {
		relied := map[treaty.Hash]bool{}
		for _, x := range k.Determinations {
			for _, cited := range x.Exhibits {
				relied[cited.ID] = true
			}
		}
		for _, x := range k.Exhibits {
			if relied[x.ID] {
				files = append(files, exhibitstore.FileOf(x.InquiryExhibit, x.Nation))
			}
		}
	}
	return errors.Join(err, d.Files.Mirror(files))
}
