package inquiry

import (
	"slices"

	"truceline/consensus/tally"
	"truceline/consensus/tally/inquiry"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
)

// The sensors' verdict on an incursion is amended whenever its count grows, which can be several times a minute. To the
// officers all these counts are one verdict.

// latestCount is like findVerdict, but returns the latest count if the verdict is the count of an incursion.
func (d *Service) latestCount(id treaty.Hash) (*api.Verdict, []byte, error) {
	v, entry, err := d.findVerdict(id)
	for err == nil && v != nil && inquiry.IsCount(v.Verdict) {
		next, nextEntry, err := d.findVerdict(v.NextVerdict())
		if err != nil || next == nil || !inquiry.IsCount(next.Verdict) {
			return v, entry, err
		}
		v, entry = next, nextEntry
	}
	return v, entry, err
}

// earlierCounts returns the ids of the counts that v has replaced, newest first. v may be nil.
func (d *Service) earlierCounts(v *api.Verdict) (ids []treaty.Hash, err error) {
	for err == nil && v != nil && inquiry.IsCount(v.Verdict) {
		if v, _, err = d.findVerdict(v.Amends); v != nil && inquiry.IsCount(v.Verdict) {
			ids = append(ids, v.ID)
		}
	}
	return ids, err
}

// requestInto returns the request for an inquiry into a verdict. If another nation has asked the same question about an
// earlier count of the same incursion, it returns that nation's request.
func (d *Service) requestInto(o *api.Open) (*treaty.InquiryRequest, error) {
	if o.Event {
		return d.requestIntoEvent(*o)
	}
	subject, entry, err := d.latestCount(o.Verdict)
	if err != nil {
		return nil, err
	}
	if err := checkStanding(o.Verdict, subject); err != nil {
		return nil, err
	}
	earlier, err := d.earlierCounts(subject)
	pending := d.allPending()
	if i := slices.IndexFunc(pending, func(v tally.InquiryView) bool {
		return v.Request.Question == o.Question && len(v.Request.Covers) == 0 && slices.Contains(earlier, v.Recounted)
	}); i >= 0 {
		entry = pending[i].Request.Verdict
	}
	return &treaty.InquiryRequest{Verdict: entry, Area: o.Area, From: o.From, Until: o.Until, Question: o.Question}, err
}

// movedTo returns a copy of a determination in k for the inquiry that continues k under another id.
func movedTo(id treaty.Hash, k *api.Case, b treaty.Determination) *treaty.Determination {
	cited, occupied := citedIDs(&b), b.Occupation
	b.Inquiry, b.Successor, b.Exhibits = id, treaty.Hash{}, nil
	for _, x := range k.Exhibits {
		again := *x.InquiryExhibit
		again.Inquiry = id
		if slices.Contains(cited, x.ID) {
			b.Exhibits = append(b.Exhibits, again.Cite(x.Nation))
		}
		if occupied != nil && occupied.Exhibit == x.ID {
			b.Occupation = new(*occupied)
			b.Occupation.Exhibit = again.Cite(x.Nation).ID
		}
	}
	slices.SortFunc(b.Exhibits, func(x, y treaty.CitedExhibit) int { return treaty.CompareHash(x.ID, y.ID) })
	b.Exhibits = slices.Compact(b.Exhibits)
	return &b
}
