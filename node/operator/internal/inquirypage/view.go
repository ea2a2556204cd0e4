package inquirypage

import (
	"fmt"
	"slices"
	"strings"

	"truceline/internal/messages"
	"truceline/node/inquiry/inquiryapi"
	"truceline/node/internal/rounded"
	"truceline/publish/gazetteer"
	"truceline/publish/report"
	"truceline/publish/standing"
	"truceline/treaty"
)

// A view is the data of the templates, which call its exported methods.
type view struct {
	Frame
	List []inquiryapi.Summary
	Case *inquiryapi.Case
	// Scope is the subject that the officer has typed, and WholeEvent says whether the request would cover its event.
	Scope      *inquiryapi.Scope
	WholeEvent bool

	places  *gazetteer.List
	flights [][]treaty.Position // of the subject's event
}

// ownWords returns this page's own catalogue of messages, in the same language as the given shared catalogue.
func ownWords(shared *messages.Catalogue) *messages.Catalogue {
	return catalogues()[slices.Index(messages.Languages(), shared.Language)]
}

func (*view) MaxFile() int64               { return treaty.MaxExhibitFile }
func (*view) Classes() []treaty.EventClass { return allValid[treaty.EventClass]() }
func (*view) Kinds() []treaty.ExhibitKind  { return allValid[treaty.ExhibitKind]() }

func allValid[E interface {
	~uint8
	Valid() bool
}]() (values []E) {
	for e := E(1); e.Valid(); e++ {
		values = append(values, e)
	}
	return values
}

// Text returns a message of the page or of the shared catalogue. The parts are joined to form its key.
func (f *Frame) Text(parts ...any) string {
	key := fmt.Sprint(parts...)
	if own := ownWords(f.Words); own.Has(key) {
		return own.Text(key)
	}
	return f.Words.Text(key)
}

// MaxText returns the limit of a signed text, in bytes.
func (*Frame) MaxText() int { return treaty.MaxText }

// Say returns one of the officers' own messages, with its arguments.
func (f *Frame) Say(key string, args messages.Args) string { return ownWords(f.Words).Text(key, args) }

func (v *view) Class(x *inquiryapi.Verdict) string { return report.ClassText(v.Words, x.Verdict) }
func (v *view) Harm() [][2]string                  { return report.HarmRows(v.Words, v.Case.Harm) }
func (*view) Metres(m uint32) string               { return rounded.Length(int64(m) * 1000) }
func (v *view) Place(at treaty.Position) string    { return Place(v.Words, v.places, at) }

// Event describes the event of v.Scope as the public site does.
func (v *view) Event() report.Latest {
	return report.LatestOf(v.Words, v.Accord, v.places, v.Scope.Event)
}

// Place returns the nearest settlement, if there is one, and the coordinates.
func Place(t *messages.Catalogue, places *gazetteer.List, at treaty.Position) string {
	if near := report.PlaceName(t, places, at); near != report.Place(at) {
		return near + " · " + rounded.Position(at)
	}
	return rounded.Position(at)
}

func (v *view) Time(t treaty.Time) string { return v.Words.Time(t.Std()) + " UTC" }

func (v *view) Period(from, until treaty.Time) string {
	if until == 0 || v.Time(from) == v.Time(until) {
		return v.Time(from)
	}
	return v.Time(from) + " – " + v.Time(until)
}

func (v *view) Size(bytes int64) string {
	if bytes < 10<<20 {
		return v.Words.Number((bytes+1023)>>10) + " kB"
	}
	return v.Words.Number(bytes>>20) + " MB"
}

func (v *view) Party(code treaty.Party) string {
	if i := v.Accord.Party(code); i >= 0 {
		return fmt.Sprintf("%s (%s)", v.Accord.Parties[i].Name, code)
	}
	return string(code)
}

func (v *view) Conclusion(finding treaty.Finding, party treaty.Party, clause treaty.ClauseID) string {
	if finding != treaty.Breach {
		return v.Text("outcome.", finding)
	}
	breach := v.Words.Text("outcome.by", messages.Args{"party": v.Party(party)})
	return v.Words.Text("review.claim", messages.Args{"finding": breach, "id": string(clause)})
}

// Verdict returns a verdict's conclusion as text. The text notes if the party is only presumed, or if the verdict no
// longer stands.
func (v *view) Verdict(x *inquiryapi.Verdict) string {
	text := v.Conclusion(x.Outcome, x.Party, x.Clause)
	switch {
	case x.Withdrawn:
		text = v.Text("outcome.WITHDRAWN")
	case x.Basis == treaty.BasisPresumed:
		text = v.Words.Text("outcome.presumed", messages.Args{"party": v.Party(x.Party)})
	}
	text += v.Ground(x.Occupation, x.EndedAt)
	if change, _ := x.StandingChange(); change == standing.Confirmed {
		text += " · " + v.Text("list.confirmed")
	} else if !change.Stands() {
		text += " · " + v.Text("superseded")
	}
	return text
}

func (v *view) IsOpen() bool { return v.Case.State == treaty.InquiryOpen }

func (v *view) CanJoin() bool {
	return v.Officer.MayAct && v.Case.State == treaty.InquiryRequested && !slices.Contains(v.Case.Joined, v.Nation)
}

// AwaitsOfficer reports whether this nation has yet to join a requested inquiry, or to sign a determination in an open
// one.
func (v *view) AwaitsOfficer(s inquiryapi.Summary) bool {
	voted := slices.ContainsFunc(s.Votes, func(x treaty.InquiryVote) bool { return x.Nation == v.Nation })
	return s.State == treaty.InquiryOpen && !voted ||
		s.State == treaty.InquiryRequested && !slices.Contains(s.Joined, v.Nation)
}

// Number returns the position, counted from 1, of the first exhibit whose id or file hash equals id. It returns 0 if
// there is none.
func (v *view) Number(id treaty.Hash) int {
	return 1 + slices.IndexFunc(v.Case.Exhibits, func(x inquiryapi.Exhibit) bool { return x.ID == id || x.File == id })
}

// Lacking returns the ids of the cited exhibits whose files the node does not hold.
func (v *view) Lacking(cited []treaty.CitedExhibit) (ids []treaty.Hash) {
	for _, c := range cited {
		if n := v.Number(c.ID); n == 0 || !v.Case.Exhibits[n-1].Status.Held() {
			ids = append(ids, c.ID)
		}
	}
	return ids
}

// maxPreview is the size in bytes of the largest photograph that the page loads without being asked.
const maxPreview = 32 << 20

// HasPreview reports whether the page may show an exhibit as a picture. It trusts only this node's analysis of the
// file, never the media type or size that the filer declared.
func (*view) HasPreview(x inquiryapi.Exhibit) bool {
	return x.Content != nil && x.Content.Kind == "photo" && x.Status.Size <= maxPreview
}

// A result is one line of the inquiry's analysis report, with the indented details below it.
type result struct {
	Text    string
	Details []string
}

func (v *view) Results() (results []result) {
	for _, line := range v.Case.Report.Lines() {
		if detail, indented := strings.CutPrefix(line, "  "); indented {
			last := &results[len(results)-1]
			last.Details = append(last.Details, detail)
		} else {
			results = append(results, result{Text: line})
		}
	}
	return results
}

// OwnDetermination returns the latest determination of the node's nation, or nil.
func OwnDetermination(k *inquiryapi.Case) *inquiryapi.Determination {
	for i, d := range k.Determinations {
		if d.Nation == k.Nation {
			return &k.Determinations[i]
		}
	}
	return nil
}

func (v *view) Own() *inquiryapi.Determination { return OwnDetermination(v.Case) }
