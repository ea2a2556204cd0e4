package view

import (
	"slices"

	"truceline/publish/events"
	"truceline/publish/standing"
	"truceline/treaty"
)

// unsourced reports whether a verdict of this or another accord is a breach that has lost its sources.
func (r *Reader) unsourced(id treaty.Hash, v *treaty.Verdict) (lost bool, err error) {
	if !standing.CanLoseSources(v) {
		return false, nil
	}
	lost, err = r.Index.Unsourced(id)
	if _, _, own := r.Index.Log().Find(id); own || lost || err != nil {
		return lost, err
	}
	err = r.readPrevious(0, func(previous *Reader) (err error) {
		lost, err = previous.unsourced(id, v)
		return err
	})
	return lost, err
}

// markUnsourced marks the events' breaches that have lost their sources. It copies their Members, which the cache
// shares.
func (r *Reader) markUnsourced(list []events.Event) error {
	for i := range list {
		e := &list[i]
		for k := range e.Members {
			lost, err := r.unsourced(e.Members[k].ID, e.Members[k].Verdict)
			if err != nil {
				return err
			}
			if lost {
				e.Members = slices.Clone(e.Members)
				e.Members[k].Unsourced = true
			}
		}
	}
	return nil
}
