// Package feed writes verdicts, events and consultations as CSV, GeoJSON and Atom.
package feed

import (
	"bytes"
	"strings"

	"truceline/internal/messages"
	"truceline/publish/standing"
	"truceline/publish/view"
	"truceline/treaty"
)

// An Encoder writes one list of verdicts piece by piece, so that a long list need not fit into memory.
type Encoder interface {
	ContentType() string
	Begin(*bytes.Buffer)
	Add(*bytes.Buffer, *view.Verdict) error
	End(*bytes.Buffer)
}

// NewEncoder returns the Encoder for a file name: CSV if it ends in .csv, and otherwise GeoJSON.
func NewEncoder(name string, accord *treaty.Accord, lang *messages.Catalogue) Encoder {
	if strings.HasSuffix(name, ".csv") {
		return &csvEncoder{accord, lang}
	}
	return &geoJSONEncoder{accord: accord, lang: lang}
}

// statusKey returns the key of the message that states whether a verdict stands.
func statusKey(v *view.Verdict) string {
	switch {
	case v.StandingChange() == standing.Withdrawn:
		return "list.withdrawn"
	case v.StandingChange() == standing.Confirmed:
		return "list.confirmed"
	case v.IsSuperseded():
		return "list.superseded"
	case !v.YieldsTo.IsZero():
		return "list.standing"
	}
	return "verdict.final"
}

// summaryOf returns a verdict's signed summary, followed by a warning if the verdict has lost its sources.
func summaryOf(lang *messages.Catalogue, v *view.Verdict) string {
	if v.Unsourced {
		return v.Verdict.Summary + " " + lang.Text("corrected.unsourced")
	}
	return v.Verdict.Summary
}

func joinNations(nations []treaty.Nation) string {
	codes := make([]string, len(nations))
	for i, nation := range nations {
		codes[i] = string(nation)
	}
	return strings.Join(codes, ", ")
}
