package inquiry

import (
	"cmp"
	"context"
	"errors"
	"slices"

	api "truceline/node/inquiry/inquiryapi"
	"truceline/publish/index"
	"truceline/publish/standing"
	"truceline/treaty"
)

// Proofs returns the ledger entries of an inquiry that has opened, with their inclusion proofs, for export in a case
// folder.
func (d *Service) Proofs(ctx context.Context, id treaty.Hash) (proofs *api.Proofs, err error) {
	d.catchUp(ctx)
	err = d.withOpened(id, func(x *index.Index, q index.Inquiry) error {
		exhibits, err := x.Exhibits(id)
		if err != nil {
			return err
		}
		verdicts, err := verdictChain(x, q.Latest.Verdict)
		if err != nil {
			return err
		}
		indexes := []uint64{q.Opening.Index, q.Latest.Index}
		for _, r := range slices.Concat(exhibits, q.Determinations) {
			indexes = append(indexes, r.Index)
		}
		for _, r := range exhibits {
			notes, err := x.ExhibitNotes(r.InquiryExhibit.Cite(r.Nation).ID, r.Nation)
			if err != nil {
				return err
			}
			for _, note := range notes {
				indexes = append(indexes, note.Index)
			}
		}
		for _, v := range verdicts {
			indexes = append(indexes, v.Index)
		}
		slices.Sort(indexes)
		proofs, err = prove(x.Log(), slices.Compact(indexes))
		return err
	})
	if _, requested := d.pending(id); requested && errors.Is(err, ErrUnknown) {
		return nil, errors.New("an inquiry has a case folder only once it has opened")
	}
	return proofs, err
}

// verdictChain returns a verdict followed by the verdicts that supersede it in turn, as far as they are in x's ledger.
func verdictChain(x *index.Index, id treaty.Hash) ([]index.FinalVerdict, error) {
	later, err := standing.Successors(x, id)
	if err != nil {
		return nil, err
	}
	var indexes []uint64
	for _, e := range slices.Insert(later, 0, standing.Entry{ID: id}) {
		if i, final, _ := x.Log().Find(e.ID); final {
			indexes = append(indexes, i)
		}
	}
	return index.Load(indexes, x.Verdict)
}

func prove(log index.Log, indexes []uint64) (*api.Proofs, error) {
	size, checkpoint, _ := log.Cosigned() // the latest checkpoint covers every indexed entry
	entries, err := index.Load(indexes, func(i uint64) (api.Proof, error) {
		entry, entryErr := log.Entry(i)
		path, pathErr := log.ProveRecord(i, size)
		p := api.Proof{Index: i, Entry: entry}
		for _, hash := range path {
			p.Path = append(p.Path, treaty.Hash(hash))
		}
		return p, cmp.Or(entryErr, pathErr)
	})
	return &api.Proofs{Checkpoint: checkpoint, Entries: entries}, err
}
