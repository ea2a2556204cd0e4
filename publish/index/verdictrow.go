package index

import (
	"encoding/binary"
	"math"
	"slices"

	"truceline/internal/kv"
	"truceline/treaty"
)

// verdictRow holds the fields of a verdict that searches need, and the uncertainty of its position.
type verdictRow struct {
	finding
	time, decided treaty.Time // of the act, and the verdict's ledger time
	latE7, lonE7  int32
	uncertaintyM  uint32
	amends        bool
	clause        treaty.ClauseID
}

// rowHeader is the length of an encoded row without its party, origin and clause.
const rowHeader = 34

func rowOf(v *treaty.Verdict) verdictRow {
	return verdictRow{
		finding: findingOf(v, ""), time: v.Time, decided: v.LedgerTime, clause: v.Clause, amends: !v.Amends.IsZero(),
		latE7: int32(v.Position.LatE7), lonE7: int32(v.Position.LonE7),
	}
}

func (r *verdictRow) encode() []byte {
	b := slices.Concat(kv.Uint64(uint64(r.time)), kv.Uint64(uint64(r.decided)))
	for _, n := range []uint32{uint32(r.latE7), uint32(r.lonE7), r.uncertaintyM} {
		b = binary.BigEndian.AppendUint32(b, n)
	}
	return append(append(b, bit(r.amends)), r.encodeFinding()...)
}

// encodeFinding encodes the row's finding and clause.
func (r *verdictRow) encodeFinding() []byte {
	b := []byte{byte(r.Outcome), bit(r.Withdrawn), byte(r.Basis), byte(len(r.Party)), byte(len(r.Origin))}
	return append(append(append(b, r.Party...), r.Origin...), r.clause...)
}

func bit(set bool) byte {
	if set {
		return 1
	}
	return 0
}

func decodeVerdictRow(b []byte) (verdictRow, error) {
	if len(b) < rowHeader || len(b) < rowHeader+int(b[32])+int(b[33]) {
		return verdictRow{}, errCorrupt("a verdict", b)
	}
	partyEnd := rowHeader + int(b[32])
	originEnd := partyEnd + int(b[33])
	return verdictRow{
		time:         treaty.Time(binary.BigEndian.Uint64(b)),
		decided:      treaty.Time(binary.BigEndian.Uint64(b[8:])),
		latE7:        int32(binary.BigEndian.Uint32(b[16:])),
		lonE7:        int32(binary.BigEndian.Uint32(b[20:])),
		uncertaintyM: binary.BigEndian.Uint32(b[24:]),
		amends:       b[28] != 0,
		finding: finding{
			Outcome: treaty.Finding(b[29]), Withdrawn: b[30] != 0, Basis: treaty.Basis(b[31]),
			Party: treaty.Party(b[rowHeader:partyEnd]), Origin: treaty.Party(b[partyEnd:originEnd]),
		},
		clause: treaty.ClauseID(b[originEnd:]),
	}, nil
}

// rowAt returns the row of the verdict at an index, or the zero value if no verdict is indexed there.
func (x *Index) rowAt(i uint64) (verdictRow, error) {
	stored, err := kv.Get(x.db, x.key(kindVerdict, kv.Uint64(i)))
	if err != nil || stored == nil {
		return verdictRow{}, err
	}
	return decodeVerdictRow(stored)
}

// UncertaintyM returns the uncertainty of the position of the verdict at an index. It returns 0 if the uncertainty is
// unknown or the verdict is not indexed yet.
func (x *Index) UncertaintyM(i uint64) (uint32, error) {
	row, err := x.rowAt(i)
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
