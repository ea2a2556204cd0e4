package verdict

import (
	"io"
	"strings"

	"truceline/cli/internal/term"
	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/report"
	"truceline/publish/standing"
	"truceline/publish/view"
	"truceline/treaty"
)

// statusOf returns the status that a table shows for a verdict. The JSON gives that of a withdrawn or a confirmed
// verdict as SUPERSEDED.
func statusOf(v *view.Verdict) string {
	if change := v.StandingChange(); change == standing.Withdrawn || change == standing.Confirmed {
		return strings.ToUpper(change.String())
	}
	return term.Printable(v.Status)
}

// correctionsAmong sums up the corrections of some verdicts.
func correctionsAmong(list []view.Verdict) (all []events.Correction) {
	for _, v := range list {
		all = append(all, v.Corrections...)
	}
	return report.SumCorrections(all)
}

// printCorrections names each party by its code, because most commands do not know the accord.
func printCorrections(w io.Writer, list []events.Correction) {
	for _, c := range list {
		text := report.CorrectionText(messages.For("en"), new(treaty.Accord), c)
		if !c.RestLead.IsZero() {
			text += " See verdict " + c.RestLead.String()
		}
		term.Paragraph(w, "", text)
	}
}
