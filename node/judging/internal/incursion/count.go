package incursion

import (
	"slices"

	"truceline/attribution"
	"truceline/treaty"
)

// Count is one node's count of an incursion. It is stored, and its slices are immutable.
type Count struct {
	treaty.Contest `cbor:"1,keyasint"`
	// Found is the time of the pass that established the incursion.
	Found treaty.Time `cbor:"2,keyasint"`
	// The remaining fields describe the evidence of the latest change.
	Cites      treaty.Cites      `cbor:"3,keyasint"`
	Nations    []treaty.Nation   `cbor:"4,keyasint"`
	Modalities []treaty.Modality `cbor:"5,keyasint"`
	Resilience uint32            `cbor:"6,keyasint"`
}

// Assessment returns the count in the form that a nation attests.
func (k *Count) Assessment() treaty.Assessment {
	const spreadMm2 = 250_000 * 250_000 // a group does not cross at a single point
	return treaty.Assessment{
		Finding: treaty.Inconclusive, Class: k.Incursion.Class(), Time: k.Time, Position: k.Position,
		Covariance: treaty.Covariance{EE: spreadMm2, NN: spreadMm2}, Confidence: treaty.ConfidenceModerate,
		Control: treaty.PartyOdds{Neither: treaty.Certain}, Contributors: k.Nations, Modalities: k.Modalities,
		Resilience: k.Resilience, Reasons: []treaty.Reason{treaty.ReasonOwnerUnknown}, Cites: k.Cites,
		Method: attribution.Method, Incursion: new(k.Incursion),
	}
}

// Attestable returns what a node may attest of its counts. If the rules would let a verdict on a few vehicles excuse
// guns, it omits those vehicles, and keeps the people beside them.
func Attestable(counts []Count, p treaty.Policy) (out []Count) {
	for _, k := range counts {
		if in := &k.Incursion; in.FewVehicles() && !p.ReportsFewVehicles() {
			if in.Vehicles, in.Armoured = 0, 0; in.People == 0 {
				continue
			}
		}
		out = append(out, k)
	}
	return out
}

// Contested returns the ledger's contests, and those of a node's own counts that the ledger lacks or understates. So
// the node withholds accusations before an incursion has a verdict, and under rules that have no such verdict.
func Contested(counts []Count, ledger treaty.Contests) treaty.Contests {
	all := slices.Clip(ledger)
	for i := range counts {
		k := &counts[i].Contest
		if known := ledger.Same(k); known == nil || known.ClosedAt == 0 && Escalates(known.Incursion, k.Incursion) {
			all = append(all, *k)
		}
	}
	return all
}

// Escalates reports whether a later count has graver consequences: it contests more, or opens an inquiry.
func Escalates(was, later treaty.Incursion) bool {
	now := was.Merge(later)
	return now.Major != was.Major || now.ReachM() != was.ReachM() || now.OnFoot() != was.OnFoot()
}
