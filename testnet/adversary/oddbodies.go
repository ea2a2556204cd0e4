package adversary

import (
	"math"
	"math/rand/v2"
	"reflect"
	"strings"
	"time"

	"truceline/treaty"
)

// oddBodies generates record bodies of every type. The bodies pass their Check method, but no honest node would sign
// them. Each is a plausible body in which up to three fields have been given boundary values. oddBodies is not safe for
// concurrent use.
type oddBodies struct {
	Self
	rng *rand.Rand
	// Ids and verdicts from the real ledger. Generated bodies refer to them, so that the tally does not reject the
	// bodies at its first checks.
	seals, incidents, consultations, inquiries []treaty.Hash
	verdicts                                   []*treaty.Verdict
}

func newOddBodies(s Self) *oddBodies {
	return &oddBodies{Self: s, rng: rand.New(rand.NewPCG(s.Seed, 22))}
}

func oneOf[T any](rng *rand.Rand, values ...T) T { return values[rng.IntN(len(values))] }

// next returns a new body. Its type may be one that the accord's rules do not allow.
func (o *oddBodies) next(now treaty.Time) treaty.Body {
	for {
		body := o.plausible(now)
		if o.rng.IntN(3) == 0 {
			o.addGround(body, now)
		}
		o.distort(body, now)
		if body.Check() == nil {
			return body
		}
	}
}

// recent returns one of the last few ids, or an unknown id if there is none.
func (o *oddBodies) recent(ids []treaty.Hash) treaty.Hash {
	if len(ids) == 0 {
		return treaty.Hash{0: 1, 1: byte(o.rng.Uint32())}
	}
	return oneOf(o.rng, ids[max(0, len(ids)-8):]...)
}

// verdict returns a copy of a random verdict from the ledger, and its id. If no verdict is known yet, it returns an
// incomplete one.
func (o *oddBodies) verdict() (*treaty.Verdict, treaty.Hash) {
	v := treaty.Verdict{Outcome: treaty.NoBreach}
	if len(o.verdicts) > 0 {
		// Copy the verdict deeply by encoding it, so that oddBodies.distort cannot change the original's slices.
		raw := treaty.Encode(oneOf(o.rng, o.verdicts...))
		_ = treaty.Decode(raw, len(raw), &v) // cannot fail on the output of Encode
	}
	return &v, treaty.HashOf(o.Net.VerdictEntry(&v))
}

func (o *oddBodies) anyID() treaty.Hash {
	_, verdict := o.verdict()
	return oneOf(o.rng, verdict, o.recent(o.incidents), o.recent(o.seals), o.recent(o.consultations))
}

// assessment returns a plausible assessment. It accuses the party if the finding is a BREACH.
func (o *oddBodies) assessment(
	now treaty.Time, f treaty.Finding, party treaty.Party, cites treaty.Cites,
) treaty.Assessment {
	accord := o.Net.Accord
	a := treaty.Assessment{
		Finding: f, Class: treaty.ClassMortar, Time: now, Position: accord.Lines[0].Vertices[0],
		Covariance: treaty.Covariance{EE: 1, NN: 1}, Confidence: treaty.ConfidenceHigh,
		Control: treaty.PartyOdds{A: treaty.Certain}, Contributors: []treaty.Nation{o.Nation}, Cites: cites,
		Modalities: []treaty.Modality{treaty.ModalityAcoustic}, Reasons: []treaty.Reason{treaty.ReasonNotIndependent},
	}
	if f == treaty.Breach {
		a.Party, a.Clause = party, oneOf(o.rng, accord.Clauses...).ID
	}
	return a
}

func (o *oddBodies) plausible(now treaty.Time) treaty.Body {
	accord := o.Net.Accord
	party, place := oneOf(o.rng, accord.Parties...).Code, accord.Lines[0].Vertices[0]
	cites := treaty.Cites{{Seal: o.recent(o.seals), Indexes: []uint32{0}}}
	assessment := o.assessment(now, oneOf(o.rng, treaty.Breach, treaty.NoBreach, treaty.Inconclusive), party, cites)
	seal := &treaty.Seal{Window: treaty.WindowOf(now, accord.Policy.Window()) - 1, Prev: o.recent(o.seals)}
	if o.rng.IntN(2) == 0 {
		seal.Count, seal.Digest, seal.Root = 1, o.anyID(), oneOf(o.rng, o.anyID(), treaty.Hash{})
	}
	seal.Waited = oneOf(o.rng, 0, 0, 0, now, math.MaxInt64)
	harm := treaty.Harm{Numbers: treaty.HarmNumbers{Hurt: new(uint32(3))}, Source: treaty.HarmSources[0]}
	coverage := treaty.Coverage{
		Day: treaty.DayOf(now.Add(-3 * treaty.CoverageDay)), Class: treaty.ClassMortar,
		Hours: make([]uint8, o.rng.IntN(8)),
	}
	verdict, verdictID := o.verdict()
	inquiry := oneOf(o.rng,
		&treaty.InquiryRequest{Verdict: o.Net.VerdictEntry(verdict), Question: "question"},
		&treaty.InquiryRequest{Area: treaty.Circle{Centre: place, RadiusM: 1}, From: 1, Until: 1, Question: "question"})
	exhibit := &treaty.InquiryExhibit{
		Inquiry: oneOf(o.rng, inquiry.ID(), o.recent(o.inquiries)), File: o.anyID(), Size: 1, MediaType: "text/html",
		Name: "name", Kind: treaty.ExhibitPhoto, Producer: "producer", From: now, Footprint: []treaty.Position{place},
	}
	return oneOf[treaty.Body](o.rng,
		seal,
		&treaty.Incident{Time: now, Position: place, Class: treaty.ClassMortar, Cites: cites},
		&treaty.Attestation{Incident: o.recent(o.incidents), Assessment: assessment},
		&treaty.Remark{About: o.anyID(), Text: "remark"},
		&treaty.Remark{About: oneOf(o.rng, verdictID, o.recent(o.incidents)), Text: "withdrawn", Withdraws: verdict},
		o.earlierWithdrawal(),
		oneOf(o.rng, harm.Remark(o.anyID()), coverage.Remark()),
		&treaty.Misbehaviour{
			Accused: oneOf(o.rng, o.Net.Nations()...), Kind: treaty.TwoRecords,
			Statements: [][]byte{{1}, o.Net.VerdictEntry(verdict)},
		},
		&treaty.Notice{Kind: treaty.ExceptExercise, Party: party, From: now, Until: now.Add(time.Hour)},
		&treaty.Request{Party: party, Text: "request"},
		&treaty.Delivery{Answer: o.answer(now)},
		&treaty.Reply{About: o.anyID(), Party: party, Text: "reply"},
		&treaty.Support{Accord: o.anyID(), From: now.Add(time.Hour)},
		&treaty.Anchor{Earlier: *o.earlierWithdrawal().Earlier, Size: 1, Root: o.anyID()},
		inquiry,
		exhibit,
		&treaty.Determination{
			Inquiry: exhibit.Inquiry, Finding: assessment.Finding, Party: assessment.Party, Clause: assessment.Clause,
			Class: treaty.ClassMortar, Time: now, Position: place, Confidence: treaty.ConfidenceLow, Reasons: "reasons",
		},
	)
}

// addGround gives a body the fields on incursions and occupation, which only rules 5 allow.
func (o *oddBodies) addGround(body treaty.Body, now treaty.Time) {
	accord := o.Net.Accord
	party, place := oneOf(o.rng, accord.Parties...).Code, accord.Lines[0].Vertices[0]
	switch b := body.(type) {
	case *treaty.Incident:
		b.IncursionFrom = party
	case *treaty.Attestation:
		a := &b.Assessment
		a.Finding, a.Party, a.Clause = treaty.Inconclusive, "", ""
		a.Incursion = &treaty.Incursion{CameFrom: party, Vehicles: 20, Major: true, CountedAt: now}
	case *treaty.Notice:
		b.Kind, b.Classes = treaty.ExceptConvoy, treaty.ExceptConvoy.Excusable()
		b.Area = treaty.Circle{Centre: place, RadiusM: 1}
	case *treaty.Determination:
		b.Finding, b.Party, b.Clause = treaty.Breach, party, oneOf(o.rng, accord.Clauses...).ID
		b.EndedAt = oneOf(o.rng, 0, now)
		if size := oneOf[int64](o.rng, 0, 1e3, 8e7); size > 0 {
			ring := []treaty.Position{place, place, place, place}
			ring[1].LatE7 += size
			ring[2].LonE7 += size
			b.Exhibits = []treaty.CitedExhibit{{ID: o.anyID(), File: o.anyID(), Kind: treaty.ExhibitAerial}}
			b.Occupation, _ = treaty.NewOccupation(b.Exhibits[0].ID, ring) // `next` discards an invalid body
		}
	}
}

// earlierWithdrawal returns a remark that withdraws a verdict, and claims that the verdict belongs to the previous
// accord.
func (o *oddBodies) earlierWithdrawal() *treaty.Remark {
	verdict, _ := o.verdict()
	r := &treaty.Remark{
		Text: "withdrawn", Withdraws: verdict,
		Earlier: &treaty.EarlierAccord{Digest: o.Net.Accord.Follows, Epoch: o.Net.Accord.Epoch - 1},
	}
	r.About = o.Net.WithdrawnID(r)
	return r
}

// answer returns a consultation answer with odd contents, signed by this nation's government. If it cannot sign one, it
// returns bytes that are not an answer.
func (o *oddBodies) answer(now treaty.Time) []byte {
	if o.Government == nil {
		return []byte{0}
	}
	a := &treaty.Answer{
		Consultation: o.recent(o.consultations), Number: 1 + o.rng.Uint64N(8), Stance: treaty.StanceAffirm,
		Mandate: treaty.MandateGiven, Time: now,
	}
	o.distort(a, now)
	raw, err := treaty.SignAnswer(o.Net, o.Nation, o.Government, a)
	if err != nil {
		return []byte{0}
	}
	return raw
}

// distort gives boundary values to as many as three fields of the value that `pointer` points to.
func (o *oddBodies) distort(pointer any, now treaty.Time) {
	fields := leafFields(reflect.ValueOf(pointer))
	for range o.rng.IntN(4) {
		f := oneOf(o.rng, fields...)
		switch {
		case f.Type() == reflect.TypeFor[treaty.Hash]():
			f.Set(reflect.ValueOf(oneOf(o.rng, o.anyID(), treaty.Hash{})))
		case f.Type() == reflect.TypeFor[treaty.Time]():
			f.SetInt(int64(o.oddTime(now)))
		case f.CanInt():
			f.SetInt(oneOf[int64](o.rng, 0, 1, -1, 90e7, -90e7, 180e7, 1e18, math.MaxInt64, math.MinInt64))
		case f.CanUint():
			f.SetUint(oneOf(o.rng, 0, o.rng.Uint64N(40), treaty.MaxDetections-1, 1<<62, math.MaxUint64))
		case f.Kind() == reflect.String:
			f.SetString(oneOf(o.rng, "", " ", "ZZZ", "1..", "<b>&\"',%s\n=1", "\u202e\uffff",
				strings.Repeat("é", treaty.MaxName/2), strings.Repeat("w", treaty.MaxText)))
		case f.Kind() == reflect.Bool:
			f.SetBool(!f.Bool())
		}
	}
}

// oddTime returns a time at either end of the valid range, or one within three days of now.
func (o *oddBodies) oddTime(now treaty.Time) treaty.Time {
	return oneOf(o.rng, 1, math.MaxInt64, math.MaxInt64-treaty.Time(time.Hour), now.Add(-time.Minute),
		now.Add(-72*time.Hour), now.Add(72*time.Hour))
}

// leafFields returns all scalar fields and hashes reachable from v. A byte slice counts as one field.
func leafFields(v reflect.Value) (fields []reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			return leafFields(v.Elem())
		}
	case reflect.Struct:
		for i := range v.NumField() {
			fields = append(fields, leafFields(v.Field(i))...)
		}
	case reflect.Slice:
		if v.Type() == reflect.TypeFor[[]byte]() {
			return []reflect.Value{v}
		}
		for i := range v.Len() {
			fields = append(fields, leafFields(v.Index(i))...)
		}
	default:
		return []reflect.Value{v}
	}
	return fields
}
