package ledgertest

import (
	"slices"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Inquiring returns four nations whose accord has consultations and inquiries, and optionally a public log.
func Inquiring(publicLog bool) *treatytest.Fixture {
	return treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Consulting(a)
		treatytest.Inquiring(a)
		if publicLog {
			a.Policy.Publish = treaty.PublishFindings
		}
	})
}

// AreaRequest returns a request for an inquiry into the present moment, at a place 150 km behind the line.
func (w *World) AreaRequest() *treaty.InquiryRequest {
	return &treaty.InquiryRequest{
		Area: treaty.Circle{Centre: Place(49.35, 37.9), RadiusM: 2000}, From: w.Now, Until: w.Now,
		Question: "Who struck the <b>depot</b>?",
	}
}

// ExhibitName is the file name of every exhibit of OpenInquiry. Only members may learn it.
const ExhibitName = "informant.jpg"

// OpenInquiry has f+1 nations file a request and an exhibit each. It returns an INCONCLUSIVE determination that relies
// on those exhibits.
func (w *World) OpenInquiry(request *treaty.InquiryRequest) treaty.Determination {
	d := treaty.Determination{
		Inquiry: request.ID(), Finding: treaty.Inconclusive, Class: treaty.ClassArtillery, Time: request.From,
		Position: request.Area.Centre, Confidence: treaty.ConfidenceHigh, Reasons: "The <i>fragments</i> show it.",
	}
	if subject, _ := request.Subject(); subject != nil {
		d.Time, d.Position = subject.Time, subject.Position
	}
	for _, nation := range w.Net.Nations()[:w.Net.F+1] {
		exhibit := &treaty.InquiryExhibit{
			Inquiry: d.Inquiry, File: treaty.HashOf([]byte(nation)), Size: 3, MediaType: "image/jpeg",
			Name: ExhibitName, Kind: treaty.ExhibitWreckage, Producer: "a patrol",
		}
		w.Submit(nation, request)
		w.Submit(nation, exhibit)
		d.Exhibits = append(d.Exhibits, exhibit.Cite(nation))
	}
	slices.SortFunc(d.Exhibits, func(a, b treaty.CitedExhibit) int { return treaty.CompareHash(a.ID, b.ID) })
	return d
}

// Decide advances time past the end of the hearing, and has a quorum submit d with the given finding. A breach cites
// clause 1.2.
func (w *World) Decide(d treaty.Determination, finding treaty.Finding, party treaty.Party) {
	d.Finding, d.Party = finding, party
	if finding == treaty.Breach {
		d.Clause = "1.2"
	}
	w.Advance(w.Net.Accord.Inquiries.Hearing() + 2*treaty.PublishEvery)
	for _, nation := range w.Net.Nations()[:w.Net.Q] {
		w.Submit(nation, &d)
	}
}

// Withdraw makes a quorum of nations withdraw the verdict that the given ledger entry holds.
func (w *World) Withdraw(entry []byte) {
	remark := Must(w.Net.Withdrawal(entry, "It was a quarry."))
	for _, nation := range w.Net.Nations()[:w.Net.Q] {
		w.Submit(nation, remark)
	}
}
