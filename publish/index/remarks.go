package index

import (
	"encoding/binary"
	"errors"
	"math"
	"slices"

	"truceline/internal/kv"
	"truceline/treaty"
)

func (w *writer) addRemark(i uint64, r *treaty.Record) error {
	policy := &w.net.Accord.Policy
	if policy.LimitsRemarks() && r.Remark.Withdraws == nil {
		// The tally ignores remarks beyond a nation's quota, so the index drops them too, even if they report harm or
		// coverage.
		n, err := w.increment(w.key(kindRemarks, []byte(r.Nation)))
		if err != nil || n > treaty.MaxRemarks {
			return err
		}
	}
	if harm, ok := treaty.ReadHarm(r.Remark); ok {
		if err := w.addHarm(i, r, harm.Source); err != nil {
			return err
		}
	}
	if note, _ := treaty.ReadExhibitNote(r.Remark); note.Retracts {
		w.sourcesChanged = true
	}
	if c, ok := treaty.ReadCoverage(r); ok && (!c.TooDense || policy.ReportsDenseFire()) {
		key := w.key(kindCoverage, kv.Uint64(uint64(c.Day)), []byte{byte(c.Class)}, []byte(r.Nation))
		_, err := w.setOnce(key, kv.Uint64(i))
		return err
	}
	return w.addAbout(i, r, r.Remark.About)
}

func (w *writer) resetRemarkQuotas() error {
	if !w.net.Accord.Policy.LimitsRemarks() {
		return nil
	}
	return w.batch.DeleteRange(w.key(kindRemarks), w.key(kindRemarks+1), nil)
}

// Coverage returns the log indexes of each nation's first coverage report for a day and class of fire, ordered by class
// and nation. It considers only the first `size` entries.
func (x *Index) Coverage(day treaty.Time, size uint64) (indexes []uint64, err error) {
	from, to := x.key(kindCoverage, kv.Uint64(uint64(day))), x.key(kindCoverage, kv.Uint64(uint64(day)+1))
	err = kv.Each(x.db, from, to, func(_, value []byte) error {
		if i := binary.BigEndian.Uint64(value); i < size {
			indexes = append(indexes, i)
		}
		return nil
	})
	return indexes, err
}

// addHarm indexes a remark that reports harm (casualties or damage) under the first incident of its event. The remark
// replaces the nation's previous report from the same source. A remark about an unknown subject is ignored.
func (w *writer) addHarm(i uint64, r *treaty.Record, source treaty.HarmSource) error {
	incident := r.Remark.About
	if at, _, ok := w.log.Find(incident); ok {
		entry, err := w.log.Entry(at)
		if err != nil {
			return err
		}
		if treaty.IsVerdict(entry) {
			v, err := w.net.ParseVerdict(entry)
			if err != nil {
				return err
			}
			incident = v.Incident
		}
	}
	caseID, err := w.caseOf(w.batch, incident)
	if err != nil || caseID.IsZero() {
		return err
	}
	sourceNumber := byte(slices.Index(treaty.HarmSources, source))
	key := w.key(kindHarm, caseID[:], []byte(r.Nation), []byte{sourceNumber})
	return errors.Join(w.set(key, kv.Uint64(i)), w.addHarmToDays(i, caseID))
}

// Harm returns the casualties and damage that nations have reported for an incident's event, or nil.
func (x *Index) Harm(incident treaty.Hash) (*treaty.HarmCount, error) {
	reports, err := x.HarmReports(incident)
	return x.net.CountHarm(reports), err
}

// HarmReports returns the reports of casualties and damage for an incident's event: each nation's latest report from
// each source.
func (x *Index) HarmReports(incident treaty.Hash) ([]treaty.SaidHarm, error) {
	// Return early if no nation has reported any harm, because finding the event's first incident reads the log.
	reported, err := scanAscending(x.db, x.key(kindHarm), 0, math.MaxUint64, 1)
	if err != nil || len(reported) == 0 {
		return nil, err
	}
	caseID, err := x.caseOf(x.db, incident)
	if err != nil || caseID.IsZero() {
		return nil, err
	}
	return x.HarmOfCase(caseID)
}

// HarmOfCase is like HarmReports, for the result of CaseOf.
func (x *Index) HarmOfCase(caseID treaty.Hash) (reports []treaty.SaidHarm, err error) {
	err = eachNation(x.db, x.key(kindHarm, caseID[:]), func(_, value []byte) error {
		r, err := x.Record(binary.BigEndian.Uint64(value))
		if harm, ok := treaty.ReadHarm(r.Remark); ok {
			reports = append(reports, treaty.SaidHarm{Nation: r.Nation, Harm: *harm})
		}
		return err
	})
	return reports, err
}
