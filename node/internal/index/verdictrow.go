package index

import (
	"encoding/binary"
	"math"
	"slices"

	"truceline/internal/kv"
	"truceline/treaty"
)

// verdictRow holds the fields of a verdict that filters need, and the uncertainty of its position.
type verdictRow struct {
	time         treaty.Time
	latE7, lonE7 int32
	uncertaintyM uint32
	outcome      treaty.Finding
	withdrawal   bool
	party        treaty.Party
	clause       treaty.ClauseID
}

const (
	// withdrawalBit marks a withdrawal in the encoded outcome.
	withdrawalBit = 0x80
	// rowHeader is the length of an encoded row without its party and clause.
	rowHeader = 22
)

func rowOf(v *treaty.Verdict) verdictRow {
	return verdictRow{
		time: v.Time, latE7: int32(v.Position.LatE7), lonE7: int32(v.Position.LonE7),
		outcome: v.Outcome, withdrawal: v.Withdrawn, party: v.Party, clause: v.Clause,
	}
}

func (r *verdictRow) encode() []byte {
	b := kv.Uint64(uint64(r.time))
	for _, n := range []uint32{uint32(r.latE7), uint32(r.lonE7), r.uncertaintyM} {
		b = binary.BigEndian.AppendUint32(b, n)
	}
	outcome := byte(r.outcome)
	if r.withdrawal {
		outcome |= withdrawalBit
	}
	b = append(b, outcome, byte(len(r.party)))
	return append(append(b, r.party...), r.clause...)
}

func decodeVerdictRow(b []byte) (verdictRow, error) {
	if len(b) < rowHeader || len(b) < rowHeader+int(b[rowHeader-1]) {
		return verdictRow{}, errCorrupt("a verdict", b)
	}
	partyEnd := rowHeader + int(b[rowHeader-1])
	return verdictRow{
		time:         treaty.Time(binary.BigEndian.Uint64(b)),
		latE7:        int32(binary.BigEndian.Uint32(b[8:])),
		lonE7:        int32(binary.BigEndian.Uint32(b[12:])),
		uncertaintyM: binary.BigEndian.Uint32(b[16:]),
		outcome:      treaty.Finding(b[20] &^ withdrawalBit),
		withdrawal:   b[20]&withdrawalBit != 0,
		party:        treaty.Party(b[rowHeader:partyEnd]),
		clause:       treaty.ClauseID(b[partyEnd:]),
	}, nil
}

// UncertaintyM returns the uncertainty of the position of the verdict at an index. It returns 0 if the uncertainty is
// unknown or the verdict is not indexed yet.
func (x *Index) UncertaintyM(i uint64) (uint32, error) {
	stored, err := kv.Get(x.db, x.key(kindVerdict, kv.Uint64(i)))
	if err != nil || stored == nil {
		return 0, err
	}
	row, err := decodeVerdictRow(stored)
	return row.uncertaintyM, err
}

// medianUncertainty returns the median radius, in metres, of the 95 % error regions in the attestations that agree with
// v, or in all attestations if none agrees. `at` is the verdict's log index.
func (w *writer) medianUncertainty(v *treaty.Verdict, at uint64) (uint32, error) {
	if w.net.Accord.Policy.HasPublicLog() || !v.Inquiry.IsZero() {
		return v.UncertaintyM, nil
	}
	indexes, err := scanAscending(w.batch, w.key(kindAbout, v.Incident[:]), 0, at, math.MaxInt)
	if err != nil {
		return 0, err
	}
	var radii []float64
	counted := map[treaty.Nation]bool{}
	for _, i := range indexes {
		r, err := w.Record(i)
		if err != nil {
			return 0, err
		}
		agrees := len(v.Attesters) == 0 || slices.Contains(v.Attesters, r.Nation)
		if r.Attestation == nil || counted[r.Nation] || !agrees {
			continue
		}
		counted[r.Nation] = true
		if c := r.Attestation.Assessment.Covariance; c.EE > 0 {
			radii = append(radii, radius95(c))
		}
	}
	if len(radii) == 0 {
		return 0, nil
	}
	slices.Sort(radii)
	return uint32(math.Ceil(min(radii[len(radii)/2], math.MaxUint32))), nil
}

// radius95 returns the semi-major axis of a covariance's 95 % ellipse, in metres.
func radius95(c treaty.Covariance) float64 {
	const chi2 = 5.991464547 // the quantile of chi squared with two degrees of freedom
	ee, en, nn := float64(c.EE)/1e6, float64(c.EN)/1e6, float64(c.NN)/1e6
	return math.Sqrt(chi2 * ((ee+nn)/2 + math.Hypot((ee-nn)/2, en)))
}
