package inquiry

import (
	"slices"

	"truceline/treaty"
)

// Exhibit is the part of a filed exhibit that the tally stores.
type Exhibit struct {
	Cite   treaty.CitedExhibit `cbor:"1,keyasint"`
	Nation treaty.Nation       `cbor:"2,keyasint"`
	Record treaty.Hash         `cbor:"3,keyasint"`
	Size   int64               `cbor:"4,keyasint"`
	// Derived is true for a file that was made from other exhibits, such as annotations of a scene.
	Derived bool `cbor:"5,keyasint,omitempty"`
	// Retracted is true if the filing nation has retracted the exhibit. It is stored only under rules 4.
	Retracted bool `cbor:"6,keyasint,omitempty"`
}

// Discount is the reason why an exhibit does not count as an independent source of evidence. It is empty for an exhibit
// that counts.
type Discount string

// The reasons why an exhibit does not count as a source.
const (
	DiscountUnrelied Discount = "unrelied" // at most f of the agreeing nations rely on the exhibit
	DiscountDerived  Discount = "derived"  // made from other exhibits, so it would repeat any forgery in them
	DiscountCopy     Discount = "copy"     // an earlier exhibit has the same file
	// DiscountDisputed means that a later exhibit declares the same file to be made from other exhibits. It applies
	// only before rules 4.
	DiscountDisputed   Discount = "disputed"
	DiscountSubmission Discount = "submission" // the exhibit is a party's own statement
	DiscountRetracted  Discount = "retracted"  // the nation that filed the exhibit has retracted it
)

// Sources lists the independent origins of the evidence for a finding.
type Sources struct {
	Nations []treaty.Nation // in ascending order
	// Subject is true if the verdict under inquiry, which rests on sensors, itself counts as a source of evidence.
	Subject bool
	// Discounts holds the Discount of each exhibit, in ledger order.
	Discounts []Discount
}

// Count returns the number of sources.
func (s Sources) Count() int {
	if s.Subject {
		return len(s.Nations) + 1
	}
	return len(s.Nations)
}

// WeighSources returns the independent sources of evidence behind a group of agreeing determinations. The exhibits are
// in ledger order. `subject` is the verdict under inquiry, or nil if the inquiry is about an area. An exhibit counts
// only if more than f of the determinations rely on it. Otherwise a Byzantine nation in the quorum could add a source.
func WeighSources(
	p treaty.Policy, f int, exhibits []Exhibit, subject *treaty.Verdict, group []*treaty.Determination,
) Sources {
	relying, accused := map[treaty.Hash]int{}, treaty.Party("")
	for _, d := range group {
		accused = d.Party
		for _, x := range d.Exhibits {
			relying[x.ID]++
		}
	}
	calledDerived := map[treaty.Hash]bool{}
	for _, x := range exhibits {
		if x.Derived && relying[x.Cite.ID] > f {
			calledDerived[x.Cite.File] = true
		}
	}
	s := Sources{Subject: subjectIsSource(p, subject, accused), Discounts: make([]Discount, len(exhibits))}
	seen := map[treaty.Hash]bool{}
	for i, x := range exhibits {
		switch {
		case x.Retracted && p.WeighsSources():
			s.Discounts[i] = DiscountRetracted
			continue
		case relying[x.Cite.ID] <= f:
			s.Discounts[i] = DiscountUnrelied
			continue
		case seen[x.Cite.File]:
			s.Discounts[i] = DiscountCopy
		case x.Derived:
			s.Discounts[i] = DiscountDerived
		case calledDerived[x.Cite.File] && !p.WeighsSources():
			s.Discounts[i] = DiscountDisputed
		case x.Cite.Kind == treaty.ExhibitSubmission && p.WeighsSources():
			s.Discounts[i] = DiscountSubmission
		default:
			s.Nations = append(s.Nations, x.Nation)
		}
		seen[x.Cite.File] = true
	}
	slices.Sort(s.Nations)
	s.Nations = slices.Compact(s.Nations)
	return s
}

func subjectIsSource(p treaty.Policy, v *treaty.Verdict, accused treaty.Party) bool {
	// A single nation can cause an INCONCLUSIVE verdict with invented detections. So a verdict counts as a source of
	// evidence only if it rests on the sensors of at least two nations, or if a quorum has counted an incursion.
	if v == nil || v.Basis == treaty.BasisInquiry || v.IndependentNations() < 2 && !IsCount(v) {
		return false
	}
	return !p.WeighsSources() || v.Outcome == treaty.Inconclusive || v.Outcome == treaty.Breach && v.Party == accused
}

func (s *State) sourcesOf(q *Pending, group []*vote) Sources {
	bodies := make([]*treaty.Determination, len(group))
	for i, v := range group {
		bodies[i] = &v.Body
	}
	subject, _ := q.subject()
	return WeighSources(s.net.Accord.Policy, s.net.F, q.Exhibits, subject, bodies)
}

// TakeRetraction applies a remark (a nation's free-text record) if it retracts one of that nation's exhibits, and
// returns the resulting ledger entries. It ignores any other remark.
func (s *State) TakeRetraction(now treaty.Time, r *treaty.Record) (entries [][]byte) {
	note, ok := treaty.ReadExhibitNote(r.Remark)
	if !ok || !note.Retracts || !s.net.Accord.Policy.WeighsSources() {
		return nil
	}
	for _, q := range s.Pending {
		retract(q.Exhibits, note.Exhibit, r.Nation)
	}
	return s.retractSource(now, note.Exhibit, r.Nation)
}

// retract marks an exhibit as retracted if the given nation has filed it, and reports whether it did.
func retract(exhibits []Exhibit, id treaty.Hash, by treaty.Nation) bool {
	i := slices.IndexFunc(exhibits, func(x Exhibit) bool { return x.Cite.ID == id && x.Nation == by })
	if i >= 0 {
		exhibits[i].Retracted = true
	}
	return i >= 0
}
