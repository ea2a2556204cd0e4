package page_test

import (
	"strings"
	"testing"

	"truceline/node/internal/ledgertest"
	"truceline/node/observe/internal/observetest"
	"truceline/treaty"
)

// The page verifies with the accord's fingerprint. Would catch a browser that rejects the new fields of the accord or
// the verdict, an officer's text that becomes markup, and a consultation that hides an overturned breach.
func TestPageShowsInquiries(t *testing.T) {
	w := observetest.NewWith(t, ledgertest.Inquiring(true))
	w.Config.Founding = w.Fixture.Founding()
	w.Restart()
	w.Judge(treaty.Breach, "A", ledgertest.Place(48.01, 37.9), treaty.Hash{})
	review := &treaty.InquiryRequest{Verdict: w.Net.VerdictEntry(w.Publish().Verdict), Question: "Whose gun was it?"}
	w.Decide(w.OpenInquiry(review), treaty.Breach, "B")
	w.Submit("CZE", new(w.OpenInquiry(w.AreaRequest())))
	w.Publish()

	p := openPage(t, w, "/?lang=en#fingerprint="+w.Net.Digest.String())
	document := p.shows(`class="verification stale"`, "<dd>Determined by inquiry</dd>", " · Measured<",
		"Overturned by an inquiry", "&lt;b&gt;depot&lt;/b&gt;?</blockquote>", "&lt;i&gt;fragments",
		"Determinations (1 of 4; 3 must agree)")
	if strings.Contains(strings.ToLower(document), "remote") {
		t.Error("the page gives an inquiry's verdict a likelihood")
	}
	p.run(`document.querySelector("#detail a[href='#` + review.ID().String() + `']").click()`)
	p.shows("Determinations (3 of 4; 3 must agree)", "Verdict under review")
	p.checkAccessibility()
}
