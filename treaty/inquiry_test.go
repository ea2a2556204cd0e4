package treaty_test

import (
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func inquiryBodies() (*treaty.InquiryRequest, *treaty.InquiryExhibit, *treaty.Determination) {
	q := &treaty.InquiryRequest{
		Area: treaty.Circle{Centre: there, RadiusM: 2000}, From: at, Until: at.Add(time.Hour), Question: "Who struck?",
	}
	x := &treaty.InquiryExhibit{
		Inquiry: q.ID(), File: h("file"), Size: 4, MediaType: "image/jpeg", Name: "fin.jpg",
		Kind: treaty.ExhibitWreckage, Producer: "Patrol 4", From: at, Until: at + 1, Position: new(there),
		Footprint: []treaty.Position{there, there, there}, DerivedFrom: []treaty.Hash{h("original")},
	}
	return q, x, &treaty.Determination{
		Inquiry: q.ID(), Finding: treaty.Breach, Party: "A", Clause: "1", Class: treaty.ClassMissile, Time: at,
		Position: there, Confidence: treaty.ConfidenceHigh, Exhibits: []treaty.CitedExhibit{x.Cite("BEL")},
		Reasons: "The serial number.",
	}
}

func inquiryVectors() []vector {
	f := treatytest.New(4)
	q, x, d := inquiryBodies()
	record := func(b treaty.Body) *treaty.Record { return must(f.Signers["BEL"].SignRecord(1, at, b)) }
	v := fullVerdict()
	v.Basis, v.Inquiry, v.CountsAt = treaty.BasisInquiry, q.ID(), at
	return []vector{
		{"accord-inquiries", "accord", treaty.Encode(treatytest.NewWith(4, treatytest.Inquiring).Net.Accord)},
		{"record-inquiry-request", "record-inquiry-request", record(q).Raw()},
		{"record-inquiry-exhibit", "record-inquiry-exhibit", record(x).Raw()},
		{"record-determination", "record-determination", record(d).Raw()},
		{"statement-determination", "statement-entry", f.Net.StatementEntry(record(d))},
		{"inquiry-entry", "inquiry-entry", f.Net.InquiryEntry(&treaty.Inquiry{
			Request: treaty.InquiryRequest{Verdict: f.Net.VerdictEntry(v), Question: "Was it staged?"},
			State:   treaty.InquiryDecided, Joined: f.Net.Nations()[:2],
			Opened: at, HearingEnds: at + 1, Deadline: at + 2,
			Votes: []treaty.InquiryVote{
				{Nation: "BEL", Record: h("vote"), Finding: d.Finding, Party: "A", Clause: "1"},
			},
			Verdict: h("verdict"), LedgerTime: at, Exercise: true, Summary: "Decided.",
		})},
	}
}

// Would catch a ledger under released rules that accepts a record which older nodes cannot read.
func TestInquiryRecordsNeedTerms(t *testing.T) {
	q, x, d := inquiryBodies()
	for rules := range uint32(treaty.NewestRules + 1) {
		f := treatytest.NewWith(4, func(a *treaty.Accord) { a.Policy.Rules = rules })
		for _, body := range []treaty.Body{q, x, d} {
			r := must(f.Signers["BEL"].SignRecord(1, at, body))
			_, err := f.Net.ParseRecord(r.Raw())
			if (err == nil) != (rules >= 3) || f.Net.Admit(r) == nil {
				t.Errorf("%T under rules %d: parse: %v; admit: %v", body, rules, err, f.Net.Admit(r))
			}
		}
	}
}

func TestMalformedInquiriesAreRefused(t *testing.T) {
	var (
		a *treaty.Accord
		q *treaty.InquiryRequest
		x *treaty.InquiryExhibit
		d *treaty.Determination
	)
	net := treatytest.New(4).Net
	for name, spoil := range map[string]func(){
		"":                  func() {},
		"rules 2":           func() { a.Policy.Rules = 2 },
		"one source":        func() { a.Inquiries.Sources = 1 },
		"no hearing":        func() { a.Inquiries.HearingNs = 0 },
		"over 30 days":      func() { a.Inquiries.WithinNs++ },
		"no question":       func() { q.Question = "" },
		"two subjects":      func() { q.Verdict = net.VerdictEntry(fullVerdict()) },
		"not a verdict":     func() { *q = treaty.InquiryRequest{Verdict: []byte{1}, Question: "?"} },
		"reversed period":   func() { q.Until = q.From - 1 },
		"oversized file":    func() { x.Size = treaty.MaxExhibitFile + 1 },
		"negative size":     func() { x.Size = -1 },
		"path as name":      func() { x.Name = "../fin.jpg" },
		"footprint":         func() { x.Footprint[1].LatE7 = 91e7 },
		"breach by nobody":  func() { d.Party = "" },
		"no reasons":        func() { d.Reasons = "" },
		"one exhibit twice": func() { d.Exhibits = append(d.Exhibits, d.Exhibits[0]) },
	} {
		a = new(*net.Accord)
		treatytest.Inquiring(a)
		q, x, d = inquiryBodies()
		spoil()
		valid := a.Check() == nil && q.Check() == nil && x.Check() == nil && d.Check() == nil
		if valid != (name == "") {
			t.Errorf("%q: valid is %v", name, valid)
		}
	}
}

// Would catch a field of rules 4 in a ledger that older nodes share.
func TestSuccessorNeedsRules4(t *testing.T) {
	_, _, d := inquiryBodies()
	d.Successor = h("successor")
	for rules, accepted := range map[uint32]bool{3: false, 4: true} {
		if err := (&treaty.Record{Determination: d}).CheckRules(treaty.Policy{Rules: rules}); (err == nil) != accepted {
			t.Errorf("rules %d: %v", rules, err)
		}
	}
}
