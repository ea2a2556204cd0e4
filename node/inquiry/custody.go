package inquiry

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	api "truceline/node/inquiry/inquiryapi"
	"truceline/publish/index"
	"truceline/treaty"
)

// Retract retracts one of the nation's exhibits, also after the inquiry has ended. The file and its record remain.
func (d *Service) Retract(ctx context.Context, id treaty.Hash, o *api.Retract) (*api.Receipt, error) {
	d.catchUp(ctx)
	k, err := d.load(id)
	if err != nil {
		return nil, err
	}
	found, err := d.findExhibits(k, []treaty.Hash{o.Exhibit})
	switch {
	case err != nil:
		return nil, err
	case found[0].Nation != d.Nation:
		return nil, fmt.Errorf("only %s, which filed the exhibit, can retract it", found[0].Nation)
	case found[0].Retracted:
		return nil, errors.New("this nation has already retracted the exhibit")
	case strings.TrimSpace(o.Reason) == "":
		return nil, errors.New("a retraction needs a reason")
	}
	receipt, err := d.file(ctx, (&treaty.ExhibitNote{Exhibit: o.Exhibit, Retracts: true, Text: o.Reason}).Remark())
	if err != nil {
		return nil, err
	}
	receipt.Inquiry, receipt.Exhibit = id, o.Exhibit
	if k.Decision != nil && k.Decision.InForce() {
		receipt.Notes = []string{fmt.Sprintf("Verdict %s stands until a quorum withdraws it, or another inquiry "+
			"replaces it.", k.Decision.ID.Short())}
	}
	return receipt, nil
}

// custodyNote returns the remark that states an exhibit's chain of custody: who held it before it was filed. It returns
// nil if heldBy names nobody.
func (d *Service) custodyNote(x *treaty.InquiryExhibit, heldBy []string) *treaty.Remark {
	var lines []string
	for _, holder := range heldBy {
		if holder = strings.Join(strings.Fields(holder), " "); holder != "" {
			lines = append(lines, holder)
		}
	}
	if len(lines) == 0 {
		return nil
	}
	return (&treaty.ExhibitNote{Exhibit: x.Cite(d.Nation).ID, Text: strings.Join(lines, "\n")}).Remark()
}

// addNotes sets the chain of custody and any retraction of each of an inquiry's exhibits, from the remarks in one
// ledger.
func addNotes(x *index.Index, k *api.Case) error {
	// `later` reports whether a record was filed after the inquiry had ended.
	later := func(r index.Record) (bool, error) {
		if k.Pending() || x.Net().Digest != k.Accord {
			return !k.Pending() && x.Net().Accord.Founded > k.Opened, nil
		}
		q, err := x.Inquiry(k.ID)
		if err != nil {
			return false, err
		}
		end, _, err := x.EndOf(q)
		return r.Index > end, err
	}
	for i := range k.Exhibits {
		e := &k.Exhibits[i]
		records, err := x.ExhibitNotes(e.ID, e.Nation)
		for _, r := range records {
			switch note, _ := treaty.ReadExhibitNote(r.Remark); {
			case !note.Retracts && e.HeldBy == nil:
				e.HeldBy = strings.Split(note.Text, "\n")
			case note.Retracts && !e.Retracted:
				e.Retracted, e.Retraction = true, note.Text
				e.RetractedLater, err = later(r)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// addHolders asks the other nations which of an inquiry's files they hold, and lists the holders of each exhibit.
func (d *Service) addHolders(ctx context.Context, k *api.Case) {
	var files []treaty.Hash
	for _, x := range k.Exhibits {
		files = append(files, x.File)
	}
	holders := d.Files.Holders(ctx, files)
	for i := range k.Exhibits {
		x := &k.Exhibits[i]
		x.Holders = append([]treaty.Nation{}, holders[x.File]...)
		if x.Status.Held() {
			x.Holders = append(x.Holders, d.Nation)
		}
		slices.Sort(x.Holders)
	}
}
