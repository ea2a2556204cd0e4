package site_test

import (
	"testing"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/treaty"
)

// Would catch an officer's text that becomes markup, a consultation that hides an overturned breach, and a page that
// fails on a public log.
func TestPageShowsInquiries(t *testing.T) {
	w := apitest.NewWith(t, ledgertest.Inquiring(true))
	w.Config.Founding = w.Fixture.Founding()
	w.Restart()
	w.Judge(treaty.Breach, "A", ledgertest.Place(48.01, 37.9), treaty.Hash{})
	review := &treaty.InquiryRequest{Verdict: w.Net.VerdictEntry(w.Publish().Verdict), Question: "Whose gun was it?"}
	w.Decide(w.OpenInquiry(review), treaty.Breach, "B")
	area := w.AreaRequest()
	w.Submit("CZE", new(w.OpenInquiry(area)))
	w.Misbehave("DNK", 7)
	w.Publish()

	id := ledgertest.Must(w.Server.Views.Inquiry(review.ID())).Verdict.String()
	about, _, _ := w.Server.Views.LatestConsultation("A")
	reads(t, w, "/event/"+id, "Breach by Southern side (by inquiry)", "Determined by inquiry", "!by Northern side")
	reads(t, w, "/verdict/"+id, "!remote", "later answers are not published")
	reads(t, w, "/consultation/"+about.ID.String(), "Overturned by an inquiry")
	reads(t, w, "/governments", "<b>depot</b>?", "Whose gun was it? Decided", "!(missing)",
		"Nation DNK: signed two orders")
	reads(t, w, "/inquiry/"+area.ID().String(), "<b>depot</b>?", "<i>fragments", "Determinations (1 of 4; 3 must agree)")
	reads(t, w, "/inquiry/"+review.ID().String(), "Determinations (3 of 4; 3 must agree)", "Verdict under review")
	crawl(t, w)
}
