package observe

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"truceline/treaty"
)

// verdictRow holds the fields of a verdict that filters need, and the uncertainty of its place.
type verdictRow struct {
	index        uint64 // in the ledger
	time         treaty.Time
	latE7, lonE7 int32
	uncertaintyM uint32
	outcome      treaty.Finding
	withdrawal   bool
	party        treaty.Party
	clause       treaty.ClauseID
}

func rowOf(index uint64, v *treaty.Verdict, uncertaintyM uint32) verdictRow {
	return verdictRow{
		index, v.Time, int32(v.Position.LatE7), int32(v.Position.LonE7), uncertaintyM, v.Outcome, v.Withdrawn,
		v.Party, v.Clause,
	}
}

func (r *verdictRow) encode() []byte {
	b := be64(uint64(r.time))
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

// withdrawalBit marks a withdrawal in the byte of a row's outcome.
const withdrawalBit = 0x80

// verdictRowStart is how long a row is without its party and clause.
const verdictRowStart = 22

func decodeVerdictRow(index uint64, b []byte) (r verdictRow, err error) {
	if len(b) < verdictRowStart || len(b) < verdictRowStart+int(b[verdictRowStart-1]) {
		return r, fmt.Errorf("the observers' index has %d bytes on a verdict", len(b))
	}
	party := verdictRowStart + int(b[verdictRowStart-1])
	return verdictRow{
		index, treaty.Time(binary.BigEndian.Uint64(b)), int32(binary.BigEndian.Uint32(b[8:])),
		int32(binary.BigEndian.Uint32(b[12:])), binary.BigEndian.Uint32(b[16:]),
		treaty.Finding(b[20] &^ withdrawalBit), b[20]&withdrawalBit != 0,
		treaty.Party(b[verdictRowStart:party]), treaty.ClauseID(b[party:]),
	}, nil
}

// uncertainty is how far from a verdict's place the act can have been, in metres: the median of what the agreeing
// nations computed, or of all that attested when none agree. 0 stands for unknown.
func (s *Server) uncertainty(from pebble.Reader, v *treaty.Verdict, before uint64) (uint32, error) {
	if s.cfg.Net.Accord.Policy.HasPublicLog() {
		return v.UncertaintyM, nil
	}
	said, err := rising(from, s.key(kindAbout, v.Incident[:]), 0, before, math.MaxInt)
	if err != nil {
		return 0, err
	}
	heard, radii := map[treaty.Nation]bool{}, []float64{}
	for _, i := range said {
		entry, err := s.cfg.Ledger.Entry(i)
		if err != nil {
			return 0, err
		}
		if t := treaty.PeekType(entry); t != treaty.TypeAttestation && t != "" {
			continue
		}
		r, err := treaty.ParseRecord(entry)
		if err != nil {
			return 0, err
		}
		if r.Attestation == nil || heard[r.Nation] || len(v.Attesters) > 0 && !slices.Contains(v.Attesters, r.Nation) {
			continue
		}
		heard[r.Nation] = true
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

// radius95 is the longer half axis of a covariance's 95 % ellipse, in metres.
func radius95(c treaty.Covariance) float64 {
	const chi2 = 5.991464547 // the quantile of chi squared with two degrees of freedom
	ee, en, nn := float64(c.EE)/1e6, float64(c.EN)/1e6, float64(c.NN)/1e6
	return math.Sqrt(chi2 * ((ee+nn)/2 + math.Hypot((ee-nn)/2, en)))
}
