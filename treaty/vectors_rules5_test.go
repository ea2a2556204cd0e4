package treaty_test

import (
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// rules5Vectors have the fields on incursions, occupation and corrections.
func rules5Vectors() []vector {
	f := treatytest.New(4)
	record := func(b treaty.Body) []byte { return must(f.Signers["BEL"].SignRecord(1, at, b)).Raw() }
	accord := treatytest.Accord(4, func(a *treaty.Accord) {
		treatytest.Inquiring(a)
		a.Policy.Rules, a.Inquiries.UrgentHearingNs = 5, int64(time.Hour)
		a.Clauses = append(a.Clauses, treaty.Clause{
			ID: "G1", Text: "No incursion.", Act: treaty.ActIncursion, Severity: 5, From: a.Founded,
			Exceptions: []treaty.Exception{{Kind: treaty.ExceptConvoy, AheadNs: int64(time.Hour)}},
		})
	})
	incursion := &treaty.Incursion{
		CameFrom: "B", Vehicles: 20, Armoured: 5, People: 3, DepthM: 1750, Major: true, Light: true,
		CountedAt: at, ReturnedAt: at + 1,
	}
	assessment := fullAssessment()
	assessment.Finding, assessment.Party, assessment.Clause = treaty.Inconclusive, "", ""
	assessment.Incursion, assessment.Reasons = incursion, []treaty.Reason{treaty.ReasonOwnerUnknown}

	_, _, determination := inquiryBodies()
	corner := treaty.Position{LatE7: 48e7, LonE7: 37e7}
	ring := []treaty.Position{corner, {LatE7: 481e6, LonE7: 37e7}, {LatE7: 48e7, LonE7: 371e6}, corner}
	determination.Occupation = must(treaty.NewOccupation(determination.Exhibits[0].ID, ring))
	determination.EndedAt = determination.Time.Add(time.Hour)
	verdict := fullVerdict()
	verdict.Incursion, verdict.Occupation, verdict.EndedAt = incursion, determination.Occupation, determination.EndedAt
	event := treaty.InquiryRequest{
		Verdict: f.Net.VerdictEntry(fullVerdict()), Question: "Whose barrage?",
		Covers: []treaty.CoveredBreach{{
			Verdict: h("round"), Incident: h("incident"), Case: h("case"), Party: "B", Basis: treaty.BasisPresumed,
			Class: treaty.ClassMortar, Time: at, Position: there, Accord: h("accord"),
		}},
	}
	return []vector{
		{"inquiry-entry-unsourced", "inquiry-entry", f.Net.InquiryEntry(&treaty.Inquiry{
			Request: event, State: treaty.InquiryDecided, Opened: at, HearingEnds: at + 1, Deadline: at + 2,
			Verdict: h("verdict"), LedgerTime: at + 3, Summary: "It has lost its sources.", Unsourced: true,
		})},
		{"accord-rules-5", "accord", treaty.Encode(accord)},
		{"record-incident-rules-5", "record-incident", record(&treaty.Incident{
			Time: at, Position: there, Class: treaty.ClassVehicle, Cites: fullCites(), IncursionFrom: "B",
		})},
		{"record-attestation-rules-5", "record-attestation", record(&treaty.Attestation{
			Incident: h("incident"), Assessment: assessment,
		})},
		{"record-notice-rules-5", "record-notice", record(&treaty.Notice{
			Kind: treaty.ExceptConvoy, From: at, Until: at.Add(time.Hour), Classes: treaty.ExceptConvoy.Excusable(),
			Area: treaty.Circle{Centre: there, RadiusM: 2000},
		})},
		{"record-determination-rules-5", "record-determination", record(determination)},
		{"verdict-entry-rules-5", "verdict-entry", f.Net.VerdictEntry(verdict)},
		{"inquiry-entry-rules-5", "inquiry-entry", f.Net.InquiryEntry(&treaty.Inquiry{
			Request: treaty.InquiryRequest{Verdict: f.Net.VerdictEntry(verdict), Question: "Whose forces?"},
			State:   treaty.InquiryOpen, Opened: at, HearingEnds: at + 1, Deadline: at + 2, LedgerTime: at,
			Summary: "No nation has requested it.",
		})},
	}
}
