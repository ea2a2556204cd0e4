package inquiry

import (
	"slices"

	api "truceline/node/inquiry/inquiryapi"
	"truceline/publish/index"
	"truceline/treaty"
)

// Unsourced returns the standing breaches that have lost their sources, as of the last call of CheckSources. Until
// this accord is in force, it leaves them to the predecessor.
func (d *Service) Unsourced() []api.Verdict {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.unsourced
}

// CheckSources returns the breaches of this and earlier accords that have lost their sources, whether they stand or
// not. It is called periodically, and reads the inquiries only after a retraction or a change of an inquiry.
func (d *Service) CheckSources() ([]treaty.Hash, error) {
	var revisions []uint64
	err := d.eachIndex(func(x *index.Index) error {
		revisions = append(revisions, x.SourcesRevision())
		return nil
	})
	if err != nil {
		return nil, err
	}
	if !slices.Equal(revisions, d.lostAt) {
		lost, err := d.findUnsourced()
		if err != nil {
			return nil, err
		}
		d.lost, d.lostAt = lost, revisions
	}
	var standing []api.Verdict
	for _, id := range d.lost {
		v, _, err := d.findVerdict(id)
		if err != nil {
			return nil, err
		}
		if v != nil && v.InForce() && d.Now() >= d.Net.Accord.Founded {
			standing = append(standing, *v)
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.unsourced = standing
	return d.lost, nil
}

func (d *Service) findUnsourced() (verdicts []treaty.Hash, _ error) {
	all, err := d.List()
	for _, s := range all {
		if s.State != treaty.InquiryDecided {
			continue
		}
		k, err := d.load(s.ID)
		if err != nil {
			return nil, err
		}
		if addSources(k, d.networkOf(k.Accord)); k.Unsourced {
			verdicts = append(verdicts, k.Verdict)
		}
	}
	return verdicts, err
}
