package standing

import "truceline/treaty"

// Keys states a Result in the JSON keys of a consultation's breach. Programs depend on their meanings, which overlap.
// Go code reads them through Keys.Result.
type Keys struct {
	// SupersededBy and Latest are Result.Later.
	SupersededBy treaty.Hash     `json:"superseded_by,omitzero"`
	Latest       *treaty.Verdict `json:"latest,omitempty"`
	// Withdrawn is true if the breach was withdrawn or overturned.
	Withdrawn  bool `json:"withdrawn,omitempty"`
	Overturned bool `json:"overturned,omitempty"`
	Unsourced  bool `json:"unsourced,omitempty"`
}

// Keys returns the result's JSON keys.
func (r Result) Keys() Keys {
	return Keys{r.Later.ID, r.Later.Verdict, r.Change.Annuls(), r.Change == Overturned, r.Unsourced}
}

// Result returns what the keys say about a breach.
func (k Keys) Result(breach Entry) Result {
	r := Result{breach, ChangeBy(breach.Verdict, k.Latest), Entry{k.SupersededBy, k.Latest}, k.Unsourced}
	if k.Overturned {
		r.Change = Overturned
	} else if k.Withdrawn {
		r.Change = Withdrawn
	}
	return r
}
