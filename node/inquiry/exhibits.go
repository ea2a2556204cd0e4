package inquiry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"truceline/consensus/tally"
	"truceline/node/inquiry/exhibit"
	"truceline/node/inquiry/exhibitstore"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
)

// Add files an uploaded file as an exhibit. The file is durable before the record is signed.
func (d *Service) Add(ctx context.Context, id treaty.Hash, a *api.Add) (*api.Receipt, error) {
	k, err := d.loadPending(ctx, id)
	if err != nil {
		return nil, err
	}
	originals, err := d.findExhibits(k, a.DerivedFrom)
	if err != nil {
		return nil, err
	}
	if a.Original && len(originals) > 0 {
		return nil, errors.New("a file is either an original or derived from other exhibits: give only one of the two")
	}
	x, err := d.describe(a)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", a.Name, err)
	}
	x.Inquiry = id
	for _, original := range originals {
		x.DerivedFrom = append(x.DerivedFrom, original.File)
	}
	var notes []string
	if len(originals) == 0 && !a.Original && d.isAnnotation(k, x) {
		x.DerivedFrom = []treaty.Hash{{}}
		notes = append(notes, "The file marks objects, so it is filed as derived from imagery, and is not a source. "+
			"For marks from this nation's own observation, give --original when you file them.")
	}
	custody := d.custodyNote(x, a.HeldBy)
	if custody != nil {
		if err := d.admit(custody); err != nil {
			return nil, fmt.Errorf("the earlier holders: %w", err)
		}
	}
	r, err := d.sign(ctx, x, exhibitstore.FileOf(x, d.Nation))
	if err != nil {
		return nil, err
	}
	if custody != nil {
		if _, err := d.file(ctx, custody); err != nil {
			return nil, fmt.Errorf("the exhibit is filed, but its earlier holders are not: %w", err)
		}
	}
	receipt := d.receipt(ctx, r)
	receipt.Notes = notes
	return receipt, nil
}

// isAnnotation reports whether a file only marks objects that were presumably identified in imagery. Such a file is not
// an independent source of evidence. Under rules 3, the result is true only if another nation has filed imagery in the
// inquiry; otherwise the file still counts as a source.
func (d *Service) isAnnotation(k *api.Case, x *treaty.InquiryExhibit) bool {
	imagery := func(kind treaty.ExhibitKind) bool {
		return kind == treaty.ExhibitSatellite || kind == treaty.ExhibitAerial || kind == treaty.ExhibitPhoto
	}
	content, err := d.Files.Describe(x.File)
	if err != nil || len(content.Objects) == 0 || !imagery(x.Kind) && x.Kind != treaty.ExhibitDocument {
		return false
	}
	return d.Net.Accord.Policy.WeighsSources() ||
		slices.ContainsFunc(k.Exhibits, func(o api.Exhibit) bool { return o.Nation != d.Nation && imagery(o.Kind) })
}

// describe builds an exhibit's record from the officer's input, and fills the empty fields from the file's content.
func (d *Service) describe(a *api.Add) (*treaty.InquiryExhibit, error) {
	file, size, err := d.Files.Open(a.File)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	content, err := d.Files.Describe(a.File)
	if err != nil {
		return nil, err
	}
	x := &treaty.InquiryExhibit{
		File: a.File, Size: size, MediaType: content.MediaType, Name: a.Name, Kind: a.Kind,
		Producer: cmp.Or(a.Producer, content.Producer), From: a.From, Until: a.Until,
		Position: cmp.Or(a.Position, content.Position),
	}
	// Use the file's time only if it is certain, because the record cannot mark a time as uncertain.
	if x.From == 0 && content.TimeUncertain == "" {
		x.From, x.Until = content.From, cmp.Or(a.Until, content.Until)
	}
	if x.Position == nil {
		x.Footprint = footprint(content)
	}
	if x.Kind == 0 && content.Kind != "" {
		err = x.Kind.UnmarshalText([]byte(content.Kind))
	}
	return x, err
}

// footprint returns the ground that a file covers: the outline of an image if that has few enough vertices for a
// record, or else the bounding box of all places in the file.
func footprint(content *exhibit.Description) []treaty.Position {
	places := content.Places()
	isOutline := len(content.Footprint) == 1 && len(content.Footprint[0]) == len(places)
	if len(places) == 0 || isOutline && len(places) <= treaty.MaxFootprint {
		return places
	}
	south, west := places[0].LatE7, places[0].LonE7
	north, east := south, west
	for _, p := range places {
		south, north = min(south, p.LatE7), max(north, p.LatE7)
		west, east = min(west, p.LonE7), max(east, p.LonE7)
	}
	at := func(lat, lon int64) treaty.Position { return treaty.Position{LatE7: lat, LonE7: lon} }
	return []treaty.Position{at(south, west), at(south, east), at(north, east), at(north, west), at(south, west)}
}

// Fetch starts fetching the files of the given exhibits from other nations, unless that is already under way. It
// returns the state of each file.
func (d *Service) Fetch(_ context.Context, id treaty.Hash, f *api.Fetch) ([]api.FileStatus, error) {
	k, err := d.load(id)
	if err != nil {
		return nil, err
	}
	exhibits, err := d.findExhibits(k, f.Exhibits)
	states := make([]api.FileStatus, len(exhibits))
	for i, file := range filesOf(exhibits) {
		failure := d.Files.Fetch(file)
		states[i] = api.FileStatus(d.Files.Status(file.Hash))
		if failure != nil {
			states[i].Problem = failure.Error()
		}
	}
	return states, err
}

func (d *Service) findExhibits(k *api.Case, ids []treaty.Hash) (found []api.Exhibit, err error) {
	for _, id := range ids {
		i := slices.IndexFunc(k.Exhibits, func(x api.Exhibit) bool { return x.ID == id })
		if i < 0 {
			return nil, fmt.Errorf("%s: %w", id.Short(), d.explain(tally.RejectedUnknownExhibit))
		}
		found = append(found, k.Exhibits[i])
	}
	return found, nil
}

func filesOf(exhibits []api.Exhibit) (files []exhibitstore.File) {
	for _, x := range exhibits {
		files = append(files, exhibitstore.FileOf(x.InquiryExhibit, x.Nation))
	}
	return files
}
