package treaty_test

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/accordfile"
	"truceline/treaty/treatytest"

	"golang.org/x/mod/sumdb/tlog"
)

var rewrite = flag.Bool("rewrite", false, "write the golden vectors; a difference is a break with every node that runs")

// rules1 is the accord of the vectors under rules 1, also when there are newer rules.
func rules1(a *treaty.Accord) {
	treatytest.Consulting(a)
	a.Policy.Rules = 1
}

// vector is the golden encoding of one value.
type vector struct {
	name string
	rule string // the rule of treaty.cddl that describes it; "" for text
	data []byte
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// These values together set every field of every type.
var (
	at    = treatytest.Founded.Add(86_400e9 + 1)
	there = treaty.Position{LatE7: 480_123_456, LonE7: 378_765_432, HAEmm: 152_500}
	plus  = treaty.Covariance{EE: 4_000_000, EN: -1_000_000, NN: 9_000_000}
)

func h(s string) treaty.Hash { return treaty.HashOf([]byte(s)) }

func angle(urad int64) *treaty.Angle { return &treaty.Angle{Urad: urad, SigmaUrad: 5_000} }

// detections returns one detection of every kind, with every field set.
func detections() []treaty.Detection {
	base := treaty.Detection{
		Sensor: "acoustic:17", NativeID: "n-1", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeReal,
		Time: treaty.TimeQuantity{Value: at, SigmaNs: 2_000_000}, TimeSource: treaty.TimeGNSS,
		Pose:  treaty.Pose{Position: there, SigmaMm: 1_000},
		Class: treaty.ClassBurst, Confidence: 930_000, Trust: treaty.TrustSensorSigned, Raw: h("raw"),
	}
	loc := &treaty.Location{Position: there, Covariance: plus}
	out := make([]treaty.Detection, 9)
	for i := range out {
		out[i] = base
	}
	out[0].Arrival = &treaty.Arrival{Phase: treaty.PhaseMuzzleBlast, BackAzimuth: angle(-1), SNRmB: 1_250, AmplitudeMB: 9_400, PeriodUs: 33_000}
	out[1].Bearing = &treaty.Bearing{Azimuth: *angle(1_570_796), Elevation: angle(-20_000)}
	out[2].RangeBearing = &treaty.RangeBearing{Azimuth: *angle(1), Elevation: angle(2), RangeMm: 7_654_321, SigmaRangeMm: 15_000}
	out[3].Location = loc
	out[4].Trajectory = &treaty.Trajectory{
		Points: []treaty.TrackPoint{{Time: at, Position: there, SigmaMm: 900}, {Time: at + 1, Position: there, SigmaMm: 901}},
		Launch: loc, Impact: loc, Rounds: 3,
	}
	out[5].Thermal = &treaty.ThermalPixel{Position: there, ScanM: 390, TrackM: 360, BrightMK: 331_250, FRPkW: 4_200, Satellite: "N20", Day: true}
	out[6].Human = &treaty.HumanReport{
		Means: "PATROL", Observation: "HEARD", CountMin: 2, CountMax: 3, Azimuth: angle(3_141_593),
		DistanceMinMm: 1_000_000, DistanceMaxMm: 3_000_000, Weapon: "mortar", Text: "two or three, Übung?",
	}
	out[7].Status = &treaty.SensorStatus{System: "OK", RangeM: 9_000, ClockNs: 40, WindMmS: 3_200, TempMC: -4_250, HaveTemp: true, WindFrom: angle(4)}
	out[8].Gap = &treaty.Gap{Begin: at, End: at + 9, Lost: 12, Cause: "buffer"}
	return out
}

func fullAssessment() treaty.Assessment {
	return treaty.Assessment{
		Finding: treaty.Breach, Party: "B", Clause: "1.2", Class: treaty.ClassMortar, Time: at, Position: there, Covariance: plus,
		Likelihood: 987_654, Confidence: treaty.ConfidenceHigh, Control: treaty.PartyOdds{A: 1_000, B: 998_000, Neither: 1_000},
		Contributors: []treaty.Nation{"AUT", "BEL"}, Modalities: []treaty.Modality{treaty.ModalityAcoustic, treaty.ModalityWeaponRadar},
		Resilience: 1, Reasons: []treaty.Reason{treaty.ReasonOperator}, Cites: fullCites(), Method: "tdoa/1",
	}
}

func fullCites() treaty.Cites {
	return treaty.NewCites([]treaty.Ref{{Seal: h("seal b"), Index: 4095}, {Seal: h("seal a"), Index: 7}, {Seal: h("seal a"), Index: 300}})
}

func fullVerdict() *treaty.Verdict {
	return &treaty.Verdict{
		Incident: h("incident"), Amends: h("verdict before"), Outcome: treaty.Breach, Party: "B", Clause: "1.2",
		Class: treaty.ClassMortar, Time: at, Position: there, Likelihood: 980_000, Confidence: treaty.ConfidenceModerate,
		Attesters: []treaty.Nation{"AUT", "BEL", "CZE"}, Dissents: []treaty.Dissent{{Nation: "DNK", Finding: treaty.Breach, Party: "A"}},
		Missing: []treaty.Nation{"EST"}, Independent: []treaty.Nation{"AUT", "BEL"}, Modalities: []treaty.Modality{treaty.ModalityAcoustic},
		Resilience: 1, Reasons: []treaty.Reason{treaty.ReasonDeadline, treaty.ReasonOneModality}, LedgerTime: at + 5, Exercise: true,
		Summary: "Party B broke clause 1.2.",
	}
}

// fullAnswer returns BEL's signed answer under an accord with consultations.
func fullAnswer() []byte {
	f := treatytest.NewWith(4, treatytest.Consulting)
	return must(treaty.SignAnswer(f.Net, "BEL", f.Keys["BEL"].Government, &treaty.Answer{
		Consultation: h("consultation"), Number: 2, Stance: treaty.StanceAffirm, Mandate: treaty.MandateGiven, Until: at + 9, Act: h("act"),
		Measures: "Two ships, and bread.", Time: at,
	}))
}

// confidentialAnswer returns an answer with the fields of rules 1, and its encoded confidential measures.
func confidentialAnswer() (answer, told []byte) {
	f := treatytest.NewWith(4, rules1)
	c := treaty.Confidential{Salt: h("salt"), Text: "Three ships.\nNo bread."}
	c.Answer = must(treaty.SignAnswer(f.Net, "BEL", f.Keys["BEL"].Government, &treaty.Answer{
		Consultation: h("consultation"), Number: 3, Stance: treaty.StanceAffirm, Mandate: treaty.MandateConditional, Time: at,
		Office: "Ministry of Foreign Affairs", Person: "The minister", Article: "Article 5 (2)", Confidential: c.Digest(),
	}))
	return c.Answer, treaty.Encode(&c)
}

func fullConsultation() *treaty.Consultation {
	return &treaty.Consultation{
		Opened: h("opened"), Party: "B", State: treaty.ConsultationOpen, Event: treaty.EventTrigger, Round: 2,
		Grounds: &treaty.Grounds{Trigger: "pattern", From: at, Until: at + 9, Quarters: 12, Stretches: []string{"north"}, Count: 30, Verdicts: h("ids")},
		Answers: []treaty.GovernmentStance{{Nation: "AUT", Stance: treaty.StanceNotYet, Record: h("answer")}}, Silent: []treaty.Nation{"BEL"},
		First: at + 1, Full: at + 2, LedgerTime: at, Exercise: true, Summary: "It begins again.",
	}
}

// answeredConsultation returns a consultation with the fields of rules 1.
func answeredConsultation() *treaty.Consultation {
	c := fullConsultation()
	c.Event, c.Grounds, c.Answer = treaty.EventAnswer, nil, h("answer")
	c.Answered = treaty.RunningCount{Count: 2, Hash: h("two answers")}.Add(c.Answer)
	a := &c.Answers[0]
	a.Stance, a.Mandate, a.Until, a.Late, a.Holds = treaty.StanceAffirm, treaty.MandateGiven, at+3, true, at+4
	return c
}

// certificate returns a certificate signed by the network's first k nations.
func certificate(f *treatytest.Fixture, step treaty.Step, cp treaty.Checkpoint, k int) *treaty.Certificate {
	c := &treaty.Certificate{Height: 3, Round: 1, Step: step, Checkpoint: cp}
	for _, n := range f.Net.Nations()[:k] {
		v := treaty.Vote{Height: 3, Round: 1, Step: step, Checkpoint: cp}
		if step == treaty.StepCommit {
			v.Prepared = h("prepare certificate")
		}
		s := must(treaty.ParseSigned(must(f.Signers[n].SignVote(v)), treaty.MaxVote))
		c.Sigs = append(c.Sigs, treaty.VoteSigOf(s, v))
	}
	return c
}

// rules2Vectors have the fields that rules 2 add.
func rules2Vectors() []vector {
	f := treatytest.NewWith(7, func(a *treaty.Accord) {
		watched(a)
		a.Policy.Rules, a.Policy.Publish = 2, treaty.PublishFindings
		a.Lines = append(a.Lines, treaty.Line{
			From: treatytest.Founded, SigmaMm: 20_000, BorderOf: "A",
			Vertices: []treaty.Position{{LatE7: 49e7, LonE7: 39e7}, {LatE7: 49e7, LonE7: 37e7}},
		})
		a.Flights = []treaty.FlightLimit{{Kind: treaty.FlightSmallDrone, OpenForNs: int64(time.Hour), OpenWithinMm: 20e6}}
		a.Translations = []treaty.Translation{{Language: "uk", Of: "parties", ID: "A", Text: "Північ"}}
	})
	flight := &treaty.Flight{
		Act: treaty.ActStrike, Kind: treaty.FlightSmallDrone, CameFrom: "B", Towards: "A", Passage: h("passage"),
		Path: slices.Repeat([]treaty.Position{there}, treaty.PathPoints),
	}
	assessment, verdict, seen := fullAssessment(), fullVerdict(), detections()[6]
	assessment.Class, assessment.Flight = treaty.ClassDroneStrike, flight
	verdict.Class, verdict.Flight, verdict.Independent = treaty.ClassDroneStrike, flight, nil
	verdict.Witnesses, verdict.UncertaintyM, verdict.Case = 2, 40, h("case")
	seen.Class, seen.NotFiring = treaty.ClassArtillery, true
	reader := treatytest.New(4) // the network under which decoders read the vectors
	record := func(b treaty.Body) []byte { return must(reader.Signers["BEL"].SignRecord(1, at, b)).Raw() }
	return []vector{
		{"accord-rules-2", "accord", treaty.Encode(f.Net.Accord)},
		{"policy-rules-2.text", "", f.Net.Policy()},
		{"batch-rules-2", "batch", treaty.Encode(&treaty.Batch{
			Accord: f.Net.Digest, Nation: "BEL", Window: treaty.WindowOf(at, 2e9), Salt: h("salt"),
			Detections: []treaty.Detection{seen},
		})},
		{"record-attestation-flight", "record-attestation", record(&treaty.Attestation{Incident: h("incident"), Assessment: assessment})},
		{"record-remark-earlier", "record-remark", record(&treaty.Remark{
			About: h("verdict"), Text: "It was a quarry.", Withdraws: fullVerdict(),
			Earlier: &treaty.EarlierAccord{Digest: h("earlier"), Epoch: 1},
		})},
		{"verdict-entry-rules-2", "verdict-entry", reader.Net.VerdictEntry(verdict)},
	}
}

// rules3Vectors have the fields that rules 3 add, apart from those of inquiryVectors.
func rules3Vectors() []vector {
	f, accord, verdict := treatytest.New(4), flightAccord(3), fullVerdict()
	accord.Clauses[2].By = treaty.ByOrigin
	verdict.Basis, verdict.Ground = treaty.BasisPresumed, "A"
	notice := &treaty.Notice{
		Kind: treaty.ExceptObserverFly, From: at, Until: at.Add(time.Hour),
		Classes: treaty.ClassesOf(treaty.ClassUAV), Area: treaty.Circle{Centre: there, RadiusM: 5000},
	}
	return []vector{
		{"accord-rules-3", "accord", treaty.Encode(accord)},
		{"record-notice-rules-3", "record-notice", must(f.Signers["BEL"].SignRecord(1, at, notice)).Raw()},
		{"verdict-entry-rules-3", "verdict-entry", f.Net.VerdictEntry(verdict)},
	}
}

// rules4Vectors have the fields that rules 4 add, apart from Seal.Waited, and the records to which they give a meaning.
func rules4Vectors() []vector {
	f := treatytest.New(4)
	record := func(b treaty.Body) []byte { return must(f.Signers["BEL"].SignRecord(1, at, b)).Raw() }
	accord := treatytest.Accord(4, func(a *treaty.Accord) {
		treatytest.Consulting(a)
		a.Policy.Rules, a.Guarantee = 4, "Sanctions return.\nShips sail."
		a.Translations = []treaty.Translation{{Language: "uk", Of: "guarantee", ID: "text", Text: "Санкції."}}
	})
	_, _, determination := inquiryBodies()
	determination.Successor = h("successor")
	retraction := treaty.ExhibitNote{Exhibit: h("exhibit"), Retracts: true, Text: "It shows another place."}
	return []vector{
		{"accord-rules-4", "accord", treaty.Encode(accord)},
		{"record-determination-rules-4", "record-determination", record(determination)},
		{"record-remark-retraction", "record-remark", record(retraction.Remark())},
		{"record-notice-rules-4", "record-notice", record(&treaty.Notice{
			Kind: treaty.ExceptExercise, Party: "A", From: at, Until: at.Add(time.Hour),
			Classes: treaty.ExceptExercise.Excusable(),
		})},
		{"inquiry-entry-rules-4", "inquiry-entry", f.Net.InquiryEntry(&treaty.Inquiry{
			Request: treaty.InquiryRequest{Verdict: f.Net.VerdictEntry(fullVerdict()), Question: "Was it staged?"},
			State:   treaty.InquiryOpen, Joined: f.Net.Nations()[:2], Opened: at, HearingEnds: at + 1, Deadline: at + 2,
			LedgerTime: at, Exercise: true, Summary: "A is accused.", Successor: h("successor"), Accused: "A",
		})},
	}
}

// vectors returns an example of every encoding. The result is constant, because keys and signatures are deterministic.
func vectors(t testing.TB) []vector {
	f := treatytest.New(4)
	s := f.Signers["BEL"]
	record := func(seq uint64, b treaty.Body) []byte { return must(s.SignRecord(seq, at, b)).Raw() }
	batch := &treaty.Batch{Accord: f.Net.Digest, Nation: "BEL", Window: treaty.WindowOf(at, 2e9), Salt: h("salt"), Detections: detections()}
	cp := treaty.Checkpoint{Size: 1, Root: treaty.Hash(tlog.RecordHash(f.Net.VerdictEntry(fullVerdict()))), Index: 18, Term: 2}
	prepare := certificate(f, treaty.StepPrepare, cp, 3)
	vote := func(v treaty.Vote) []byte { return must(s.SignVote(v)) }
	roundChange := must(s.Sign(treaty.TypeRoundChange, treaty.Encode(treaty.RoundChange{Height: 3, Round: 2, Prepared: prepare})))
	var cosigs []*treaty.Cosignature
	for _, k := range f.Net.Nations()[:3] {
		cosigs = append(cosigs, must(f.Net.Cosign(k, f.Keys[k].Cosign, cp, 946_771_200)))
	}
	note := must(f.Net.CheckpointNote(cosigs))
	answer1, told := confidentialAnswer()
	anchor := treaty.Anchor{Earlier: treaty.EarlierAccord{Digest: h("earlier"), Epoch: 1}, Size: 9, Root: h("root")}
	anchored := f.Net.AnchoredEntry(&treaty.Anchored{Anchor: anchor, Nations: f.Net.Nations()[:3], LedgerTime: at})
	request := must(s.SignRecord(7, at, &treaty.Request{Party: "B", Text: "What was that?"}))
	byRules := slices.Concat(rules2Vectors(), rules3Vectors(), rules4Vectors(), rules5Vectors())
	return append(slices.Concat(byRules, inquiryVectors()), []vector{
		{"record-anchor", "record-anchor", record(11, &anchor)},
		{"anchored-entry", "anchored-entry", anchored},
		{"anchor-proof", "anchor-proof", treaty.Encode(&treaty.AnchorProof{
			Entry: anchored, Proof: treaty.FormatProof(0, nil, note), Index: 8, Path: []treaty.Hash{h("sibling")},
		})},
		{"statement-entry", "statement-entry", f.Net.StatementEntry(request)},
		{"answer-rules-1", "answer-message", answer1},
		{"confidential", "confidential", told},
		{"accord", "accord", treaty.Encode(richAccord(4))},
		{"accord-rules", "accord", treaty.Encode(ruledAccord(4))},
		{"notice", "notice", treaty.Encode(&treaty.Notice{
			Kind: treaty.ExceptExercise, Party: "A", Zone: "range", From: treatytest.Founded, Until: treatytest.Founded.Add(48 * time.Hour),
		})},
		{"accord-signature", "accord-signature", must(treaty.SignAccord(f.Net.Accord, "BEL", f.Keys["BEL"].Treaty))},
		{"founding", "founding", found(t, f, f.Net.Nations()...).Encode()},
		{"batch", "batch", treaty.Encode(batch)},
		{"record-seal", "record-seal", record(1, &treaty.Seal{Window: batch.Window, Digest: batch.Digest(), Count: 9, Prev: h("previous")})},
		{"record-seal-root", "record-seal", record(1, &treaty.Seal{Window: batch.Window, Digest: batch.Digest(), Count: 9, Root: batch.Root()})},
		{"opening-public", "opening", treaty.Encode(must(batch.Open(0, false)))},
		{"opening-whole", "opening", treaty.Encode(must(batch.Open(8, true)))},
		{"record-seal-waited", "record-seal", record(2, &treaty.Seal{Window: batch.Window + 1, Waited: at})},
		{"record-seal-empty", "record-seal", record(2, &treaty.Seal{Window: batch.Window + 1})},
		{"record-incident", "record-incident", record(3, &treaty.Incident{Time: at, Position: there, Class: treaty.ClassMortar, Cites: fullCites(), Amends: h("incident before")})},
		{"record-attestation", "record-attestation", record(4, &treaty.Attestation{Incident: h("incident"), Assessment: fullAssessment(), Reviewed: true})},
		{"record-remark", "record-remark", record(1<<62, &treaty.Remark{About: h("verdict"), Text: "Seen.\nAnd noted."})},
		{"record-misbehaviour", "record-misbehaviour", record(5, must(treaty.NewMisbehaviour("CZE", treaty.TwoHeads,
			must(f.Signers["CZE"].SignHead(treaty.Head{Term: 7, Start: h("start"), Index: 18, Chain: h("chain")})),
			must(f.Signers["CZE"].SignHead(treaty.Head{Term: 7, Start: h("start"), Index: 18, Chain: h("other")})))))},
		{"record-notice", "record-notice", record(6, &treaty.Notice{
			Kind: treaty.ExceptReturnFire, Party: "B", From: treatytest.Founded, Until: treatytest.Founded.Add(time.Minute),
		})},
		{"record-request", "record-request", record(7, &treaty.Request{Party: "B", Text: "What was that?"})},
		{"record-delivery", "record-delivery", record(8, &treaty.Delivery{Answer: fullAnswer()})},
		{"record-reply", "record-reply", record(9, &treaty.Reply{About: h("verdict"), Party: "B", Text: "It was not us."})},
		{"record-support", "record-support", record(10, &treaty.Support{Accord: h("successor"), From: at})},
		{"successor-entry", "successor-entry", f.Net.SuccessorEntry(&treaty.Successor{
			Accord: h("successor"), From: at, Supporters: f.Net.Nations()[:3], LedgerTime: at - 1, Exercise: true, Summary: "It follows.",
		})},
		{"hourly-count-entry", "hourly-count-entry", f.Net.HourlyCountEntry(&treaty.HourlyCount{
			Verdicts: treaty.RunningCount{}.Add(h("a")).Add(h("b")), NonVerdicts: treaty.RunningCount{}.Add(h("c")), LedgerTime: at, Exercise: true,
		})},
		{"link", "link", treaty.Encode(treatytest.New(4).LinkTo(treatytest.Next(treatytest.New(4), 4, nil)))},
		{"link-handover", "link", treaty.Encode(treatytest.NewWith(4, treatytest.Consulting).HandOver(treatytest.Next(treatytest.NewWith(4, treatytest.Consulting), 4, nil), 3))},
		{"answer", "answer-message", fullAnswer()},
		{"consultation-entry", "consultation-entry", f.Net.ConsultationEntry(fullConsultation())},
		{"consultation-answer", "consultation-entry", f.Net.ConsultationEntry(answeredConsultation())},
		{"accord-consulting", "accord", treaty.Encode(treatytest.Accord(4, treatytest.Consulting))},
		{"accord-rules-1", "accord", treaty.Encode(treatytest.Accord(4, rules1))},
		{"accord-successor", "accord", treaty.Encode(treatytest.Next(treatytest.New(4), 4, nil).Net.Accord)},
		{"verdict-entry", "verdict-entry", f.Net.VerdictEntry(fullVerdict())},
		{"vote-prepare", "vote-message", vote(treaty.Vote{Height: 3, Round: 1, Step: treaty.StepPrepare, Checkpoint: cp})},
		{"vote-commit", "vote-message", vote(treaty.Vote{Height: 3, Round: 1, Step: treaty.StepCommit, Checkpoint: cp, Prepared: prepare.Digest()})},
		{"status", "status-message", must(s.Sign(treaty.TypeStatus, treaty.Encode(treaty.Status{Height: 3, Frontier: cp})))},
		{"wish", "wish-message", roundChange},
		{"proposal", "proposal-message", must(s.Sign(treaty.TypeProposal, treaty.Encode(treaty.Proposal{Height: 3, Round: 2, Checkpoint: cp, RoundChanges: [][]byte{roundChange}})))},
		{"certificate-prepare", "certificate", treaty.Encode(prepare)},
		{"certificate-commit", "certificate", treaty.Encode(certificate(f, treaty.StepCommit, cp, 4))},
		{"cosignature", "cosignature", treaty.Encode(cosigs[0])},
		{"head", "head-message", must(s.SignHead(treaty.Head{Term: 7, Start: h("start"), Index: 18, Chain: h("chain")}))},
		{"view-change", "view-change-message", must(s.SignViewChange(7))},
		{"view-proof", "view-proof", treaty.Encode(&treaty.ViewProof{Changes: [][]byte{must(s.SignViewChange(7))}})},
		{"receipt", "receipt-message", must(s.SignReceipt(treaty.Receipt{Term: 7, Leaf: h("leaf"), By: 90}))},
		{"omission", "omission", treaty.Encode(newCourt(9, 5).omission(3, 9))},
		{"member", "member", treaty.Encode(f.Net.Accord.Members[1])},
		{"policy.text", "", f.Net.Policy()},
		{"checkpoint.text", "", note},
		{"proof.text", "", treaty.FormatProof(0, nil, note)},
		{"card.text", "", accordfile.FormatCard(must(treaty.MakeCard("BEL", "Belgium", f.Keys["BEL"].Treaty, f.Keys["BEL"].Cosign, f.Keys["BEL"].Node)))},
		{"keyfile.text", "", (&treaty.KeyFile{Nation: "BEL", Role: treaty.RoleTreaty, Private: f.Keys["BEL"].Treaty}).Encode()},
		{"accordfile.text", "", accordfile.Format(richAccord(4))},
	}...)
}

// file returns the content of the vector's golden file: text unchanged, or bytes in hexadecimal with rule and SHA-256.
func (v vector) file() []byte {
	if v.rule == "" {
		return v.data
	}
	var b strings.Builder
	fmt.Fprintf(&b, "rule %s\nsha256 %s\n\n", v.rule, treaty.HashOf(v.data))
	for text := hex.EncodeToString(v.data); text != ""; {
		n := min(len(text), 120)
		b.WriteString(text[:n] + "\n")
		text = text[n:]
	}
	return []byte(b.String())
}

func readVector(t testing.TB, path string) vector {
	t.Helper()
	b := must(os.ReadFile(path))
	v := vector{name: strings.TrimSuffix(filepath.Base(path), ".txt")}
	if strings.HasSuffix(v.name, ".text") {
		v.data = b
		return v
	}
	head, body, _ := strings.Cut(string(b), "\n\n")
	var sum string
	if _, err := fmt.Sscanf(head, "rule %s\nsha256 %s", &v.rule, &sum); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	v.data = must(hex.DecodeString(strings.ReplaceAll(body, "\n", "")))
	if got := treaty.HashOf(v.data).String(); got != sum {
		t.Fatalf("%s: sha256 is %s, the file says %s", path, got, sum)
	}
	return v
}

// decoders maps each CDDL rule to a function that decodes a vector with the product's code, and encodes it again.
var decoders = map[string]func(b []byte) ([]byte, error){
	"accord": func(b []byte) ([]byte, error) {
		a, err := treaty.DecodeAccord(b)
		return treaty.Encode(a), err
	},
	"accord-signature":    payloadAs[struct{}](treaty.TypeAccord, false),
	"founding":            func(b []byte) ([]byte, error) { _, err := treaty.VerifyFounding(b); return b, err },
	"batch":               func(b []byte) ([]byte, error) { x, err := treaty.DecodeBatch(b); return treaty.Encode(x), err },
	"record-seal":         recordAs(treaty.TypeSeal),
	"record-incident":     recordAs(treaty.TypeIncident),
	"record-attestation":  recordAs(treaty.TypeAttestation),
	"record-remark":       recordAs(treaty.TypeRemark),
	"record-misbehaviour": recordAs(treaty.TypeMisbehaviour),
	"record-notice":       recordAs(treaty.TypeNotice),
	"record-request":      recordAs(treaty.TypeRequest),
	"record-delivery":     recordAs(treaty.TypeDelivery),
	"record-reply":        recordAs(treaty.TypeReply),
	"record-support":      recordAs(treaty.TypeSupport),
	"record-anchor":       recordAs(treaty.TypeAnchor),
	"anchor-proof":        func(b []byte) ([]byte, error) { p, err := treaty.DecodeAnchorProof(b); return treaty.Encode(p), err },
	"anchored-entry": func(b []byte) ([]byte, error) {
		a, accord, epoch, err := treaty.PeekAnchored(b)
		net := treatytest.New(4).Net
		if err != nil || accord != net.Digest || epoch != net.Accord.Epoch {
			return nil, cmp.Or(err, treaty.ErrWrongAccord)
		}
		return net.AnchoredEntry(a), nil
	},
	"record-inquiry-request": recordAs(treaty.TypeInquiryRequest),
	"record-inquiry-exhibit": recordAs(treaty.TypeInquiryExhibit),
	"record-determination":   recordAs(treaty.TypeDetermination),
	"inquiry-entry": func(b []byte) ([]byte, error) {
		net := treatytest.New(4).Net
		q, err := net.ParseInquiry(b)
		return net.InquiryEntry(q), err
	},
	"statement-entry": func(b []byte) ([]byte, error) {
		net := treatytest.New(4).Net
		r, err := net.ReadRecord(b)
		if err != nil {
			return nil, err
		}
		return net.StatementEntry(r), nil
	},
	"link": func(b []byte) ([]byte, error) {
		l, err := treaty.DecodeLink(b)
		if err != nil {
			return nil, err
		}
		change := treatytest.Consulting
		if len(l.Entry) > 0 {
			change = nil
		}
		_, _, err = treatytest.NewWith(4, change).Net.Follow(l)
		return treaty.Encode(l), err
	},
	"successor-entry": func(b []byte) ([]byte, error) {
		net := treatytest.New(4).Net
		s, err := net.ParseSuccessor(b)
		if err != nil {
			return nil, err
		}
		return net.SuccessorEntry(s), nil
	},
	"hourly-count-entry": func(b []byte) ([]byte, error) {
		net := treatytest.New(4).Net
		c, err := net.ParseHourlyCount(b)
		if err != nil {
			return nil, err
		}
		return net.HourlyCountEntry(c), nil
	},
	"opening": func(b []byte) ([]byte, error) { o, err := treaty.DecodeOpening(b); return treaty.Encode(o), err },
	"answer-message": func(b []byte) ([]byte, error) {
		_, _, err := treatytest.NewWith(4, treatytest.Consulting).Net.OpenAnswer(b)
		if errors.Is(err, treaty.ErrWrongAccord) {
			_, _, err = treatytest.NewWith(4, rules1).Net.OpenAnswer(b)
		}
		return b, err
	},
	"confidential": func(b []byte) ([]byte, error) {
		c, _, _, err := treatytest.NewWith(4, rules1).Net.OpenConfidential(b)
		return treaty.Encode(c), err
	},
	"consultation-entry": func(b []byte) ([]byte, error) {
		net := treatytest.New(4).Net
		c, err := net.ParseConsultation(b)
		if err != nil {
			return nil, err
		}
		return net.ConsultationEntry(c), nil
	},
	"verdict-entry": func(b []byte) ([]byte, error) {
		net := treatytest.New(4).Net
		v, err := net.ParseVerdict(b)
		if err != nil {
			return nil, err
		}
		return net.VerdictEntry(v), nil
	},
	"vote-message":     payloadAs[treaty.Vote](treaty.TypeVote, true),
	"status-message":   payloadAs[treaty.Status](treaty.TypeStatus, true),
	"wish-message":     payloadAs[treaty.RoundChange](treaty.TypeRoundChange, true),
	"proposal-message": payloadAs[treaty.Proposal](treaty.TypeProposal, true),
	"certificate": func(b []byte) ([]byte, error) {
		c, err := treaty.DecodeCertificate(b)
		if err == nil {
			err = treatytest.New(4).Net.VerifyCertificate(c)
		}
		return treaty.Encode(c), err
	},
	"cosignature": func(b []byte) ([]byte, error) {
		c := new(treaty.Cosignature)
		err := treaty.Decode(b, treaty.MaxVote, c)
		if err == nil {
			err = treatytest.New(4).Net.VerifyCosignature(c)
		}
		return treaty.Encode(c), err
	},
	"head-message": func(b []byte) ([]byte, error) {
		s, _, err := treaty.ParseHead(b)
		if err != nil {
			return nil, err
		}
		return s.Raw, treatytest.New(4).Net.Verify(s)
	},
	"view-change-message": func(b []byte) ([]byte, error) {
		s, _, err := treaty.ParseViewChange(b)
		if err != nil {
			return nil, err
		}
		return s.Raw, treatytest.New(4).Net.Verify(s)
	},
	"view-proof": func(b []byte) ([]byte, error) {
		p, err := treaty.DecodeViewProof(b)
		return treaty.Encode(p), err
	},
	"receipt-message": func(b []byte) ([]byte, error) {
		s, _, err := treaty.ParseReceipt(b)
		if err != nil {
			return nil, err
		}
		return s.Raw, treatytest.New(4).Net.Verify(s)
	},
	"omission": func(b []byte) ([]byte, error) {
		o, err := treaty.ParseOmission(b)
		return treaty.Encode(o), err
	},
	"notice": func(b []byte) ([]byte, error) {
		n, err := treaty.DecodeNotice(b)
		return treaty.Encode(n), err
	},
	"member": func(b []byte) ([]byte, error) {
		m := new(treaty.Member)
		err := treaty.Decode(b, treaty.MaxAccord, m)
		return treaty.Encode(m), err
	},
}

func recordAs(want treaty.ContentType) func([]byte) ([]byte, error) {
	return func(b []byte) ([]byte, error) {
		r, err := treaty.ParseRecord(b)
		if err != nil {
			return nil, err
		}
		if r.Type() != want {
			return nil, fmt.Errorf("type %s, want %s", r.Type(), want)
		}
		return r.Raw(), treatytest.New(4).Net.Verify(r.Signed)
	}
}

func payloadAs[T any](want treaty.ContentType, read bool) func([]byte) ([]byte, error) {
	return func(b []byte) ([]byte, error) {
		s, err := treaty.ParseSigned(b, treaty.MaxVote)
		if err != nil {
			return nil, err
		}
		if s.Header.Type != want {
			return nil, fmt.Errorf("type %s, want %s", s.Header.Type, want)
		}
		if read {
			if err := treaty.Decode(s.Payload, treaty.MaxVote, new(T)); err != nil {
				return nil, err
			}
		}
		return s.Raw, treatytest.New(4).Net.Verify(s)
	}
}

// Would catch any change of encoding, after which a node could read neither its peers' messages nor its own ledger.
func TestVectors(t *testing.T) {
	dir := filepath.Join("testdata", "vectors")
	for _, v := range vectors(t) {
		path := filepath.Join(dir, v.name+".txt")
		if *rewrite {
			if err := os.WriteFile(path, v.file(), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		kept, err := os.ReadFile(path)
		if err != nil {
			t.Errorf("%v; write it with: go test ./treaty -run Vectors -rewrite", err)
			continue
		}
		if !bytes.Equal(kept, v.file()) {
			t.Errorf("%s is no longer what it was. If that is meant, it is a new content type version, in a new vector.\n got %.300s\nwant %.300s",
				v.name, v.file(), kept)
		}
	}
}

// Would catch code that cannot read an older version's bytes, and bytes that treaty.cddl does not describe. It reads
// every golden file, including those that the current code no longer writes.
func TestVectorsStayReadable(t *testing.T) {
	c := readCDDL(t)
	paths, err := filepath.Glob("testdata/vectors/*.txt")
	if err != nil || len(paths) < 20 {
		t.Fatalf("%d vectors, %v", len(paths), err)
	}
	for _, path := range paths {
		v := readVector(t, path)
		if v.rule == "" {
			continue
		}
		decode := decoders[v.rule]
		if decode == nil {
			t.Errorf("%s: no decoder for rule %s", v.name, v.rule)
			continue
		}
		again, err := decode(v.data)
		if err != nil || !bytes.Equal(again, v.data) {
			t.Errorf("%s: %v; written again the same: %v", v.name, err, bytes.Equal(again, v.data))
		}
		item, err := decodeAny(v.data)
		if err == nil {
			err = cName(v.rule).check(c, item)
		}
		if err != nil {
			t.Errorf("%s is not what treaty.cddl says: %v", v.name, err)
		}
	}
	text := func(name string) []byte {
		return readVector(t, filepath.Join("testdata/vectors", name+".text.txt")).data
	}
	entry := readVector(t, "testdata/vectors/verdict-entry.txt").data
	if _, _, err := treaty.VerifyEntry(entry, text("proof"), text("policy")); err != nil {
		t.Errorf("the kept verdict no longer verifies: %v", err)
	}
	if _, err := accordfile.ParseCard(text("card")); err != nil {
		t.Errorf("the kept card: %v", err)
	}
	if _, err := treaty.ParseKeyFile(text("keyfile"), "BEL", treaty.RoleTreaty); err != nil {
		t.Errorf("the kept key file: %v", err)
	}
	a, err := accordfile.Parse(text("accordfile"), nil)
	if want := readVector(t, "testdata/vectors/accord.txt").data; err != nil || !bytes.Equal(treaty.Encode(a), want) {
		t.Errorf("the kept accord file: %v", err)
	}
}
