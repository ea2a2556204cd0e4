package feed

import (
	"cmp"
	"context"
	"encoding/xml"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/report"
	"truceline/publish/standing"
	"truceline/publish/view"
	"truceline/treaty"
)

// AtomType is the media type of an Atom feed.
const AtomType = "application/atom+xml"

// atomFeed is a feed of RFC 4287, paged as in RFC 5005.
type atomFeed struct {
	XMLName xml.Name    `xml:"http://www.w3.org/2005/Atom feed"`
	Lang    string      `xml:"xml:lang,attr"`
	ID      string      `xml:"id"`
	Title   string      `xml:"title"`
	Updated string      `xml:"updated"`
	Author  string      `xml:"author>name"`
	Links   []atomLink  `xml:"link"`
	Entries []atomEntry `xml:"entry"`
}

type atomLink struct {
	Rel  string `xml:"rel,attr"`
	Type string `xml:"type,attr,omitempty"`
	Href string `xml:"href,attr"`
}

type atomEntry struct {
	ID        string     `xml:"id"`
	Title     string     `xml:"title"`
	Updated   string     `xml:"updated"`
	Published string     `xml:"published"`
	Links     []atomLink `xml:"link"`
	Summary   string     `xml:"summary"`
}

func (f *atomFeed) encode() ([]byte, error) {
	b, err := xml.MarshalIndent(f, "", " ")
	return slices.Concat([]byte(xml.Header), b, []byte("\n")), err
}

// uuidOf converts a hash to a UUID of version 8 (RFC 9562), which feed readers use as a permanent id.
func uuidOf(h treaty.Hash) string {
	b := slices.Clone(h[:16])
	b[6], b[8] = b[6]&0x0f|0x80, b[8]&0x3f|0x80
	return fmt.Sprintf("urn:uuid:%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}

// Atom writes the feed for one request.
type Atom struct {
	Views *view.Reader
	Lang  *messages.Catalogue
	// Base is the scheme and host by which the reader reaches the server, and URL the address of the request.
	Base string
	URL  *url.URL
}

// newFeed returns an empty feed. name distinguishes it from the accord's other feeds.
func (a Atom) newFeed(name, titleKey string) *atomFeed {
	accord := a.Views.Accord()
	return &atomFeed{
		Lang: a.Lang.Code, ID: uuidOf(treaty.HashOf([]byte(a.Views.Index.Net().Digest.String() + " " + name))),
		Title:  report.MarkExercise(a.Lang, accord, accord.Name+": "+a.Lang.Text(titleKey)),
		Author: accord.Name, Updated: accord.Founded.String(),
		Links: []atomLink{{"self", AtomType, a.Base + a.URL.RequestURI()}, a.pageLink("/", "")},
	}
}

// filteredFeed is like newFeed, for a page of a list that the request has filtered.
func (a Atom) filteredFeed(name, titleKey, next string) *atomFeed {
	filter := a.URL.Query()
	maps.DeleteFunc(filter, func(name string, _ []string) bool { return !slices.Contains(view.EventFilterNames, name) })
	feed := a.newFeed(name+filter.Encode(), titleKey)
	if len(filter) > 0 {
		readable, _ := url.QueryUnescape(filter.Encode())
		feed.Title += " (" + readable + ")"
	}
	if next != "" {
		feed.Links = append(feed.Links, atomLink{"next", AtomType, a.Base + next})
	}
	return feed
}

// withGrounds appends to a text the basis of a verdict (measured, presumed or by inquiry), and how many nations agreed.
func (a Atom) withGrounds(text string, v *treaty.Verdict) string {
	if v.Outcome != treaty.Inconclusive {
		text += " " + report.BasisText(a.Lang, v) + ". " + a.Lang.Text("basis."+v.Basis.String()+".note")
	}
	return strings.TrimSpace(text + " " + report.Agreement(a.Lang, v))
}

func (a Atom) pageLink(path, fragment string) atomLink {
	return atomLink{"alternate", "text/html", a.Base + path + "?lang=" + a.Lang.Code + fragment}
}

// Verdicts returns a page of the verdicts that match f. A superseded verdict counts as updated, so that feed readers
// show it again.
func (a Atom) Verdicts(ctx context.Context, f *view.Filter, p view.Paging) ([]byte, error) {
	list, err := a.Views.VerdictFeed(ctx, f, p)
	if err != nil {
		return nil, err
	}
	feed := a.filteredFeed("", "page.title", list.Next)
	newest := a.Views.Accord().Founded
	for _, v := range list.Verdicts {
		result, err := standing.Of(a.Views.Index, standing.Entry{ID: v.ID, Verdict: v.Verdict})
		if err != nil {
			return nil, err
		}
		updated := result.InForce().Verdict.LedgerTime
		newest = max(newest, updated)
		summary := report.CorrectionsText(a.Lang, a.Views.Accord(), v.Corrections) + " " + summaryOf(a.Lang, &v)
		if events.IsBlast(v.Verdict) {
			summary += " " + a.Lang.Text("blast.note")
		}
		feed.Entries = append(feed.Entries, atomEntry{
			ID: uuidOf(v.ID), Title: a.title(&v), Summary: a.withGrounds(summary, v.Verdict),
			Updated: updated.String(), Published: v.Verdict.LedgerTime.String(),
			Links: []atomLink{a.pageLink("/verdict/"+v.ID.String(), "")},
		})
	}
	feed.Updated = newest.String()
	return feed.encode()
}

func (a Atom) title(shown *view.Verdict) string {
	v, lang, accord := shown.Verdict, a.Lang, a.Views.Accord()
	what := fmt.Sprintf("%s (%s), %s", report.MarkExercise(lang, accord, report.VerdictHeading(lang, accord, v)),
		report.ClassText(lang, v), report.PlaceName(lang, shown.Gazetteer(), v.Position))
	when := lang.Time(v.Time.Std()) + " UTC"
	if !shown.StandingChange().Stands() {
		return lang.Text(statusKey(shown)+".at", messages.Args{"what": what, "time": when})
	}
	return what + ", " + when
}

// Consultations returns the latest consultations, most recently changed first.
func (a Atom) Consultations() ([]byte, error) {
	all, err := a.Views.ConsultationSummaries(view.ConsultationFilter{}, view.MaxConsultations)
	if err != nil {
		return nil, err
	}
	latest := func(c view.Consultation) view.ConsultationEvent { return c.Events[len(c.Events)-1] }
	slices.SortFunc(all, func(x, y view.Consultation) int { return cmp.Compare(latest(y).Index, latest(x).Index) })
	feed, accord := a.newFeed("consultations", "consultation.title"), a.Views.Accord()
	for _, c := range all {
		about := a.Lang.Text("consultation.about", messages.Args{"party": accord.Parties[accord.Party(c.Party)].Name})
		title := report.MarkExercise(a.Lang, accord, about+": "+a.Lang.Text("state."+c.State.String()))
		corrections, err := a.Views.Corrections(c)
		if err != nil {
			return nil, err
		}
		note := corrections.Text(a.Lang, accord.PartyName(a.Lang.Code, c.Party))
		feed.Entries = append(feed.Entries, atomEntry{
			ID: uuidOf(c.ID), Title: strings.TrimSuffix(title+". "+note, ". "),
			Summary: strings.TrimSpace(latest(c).Summary + " " + note),
			Updated: latest(c).LedgerTime.String(), Published: c.OpenedAt.String(),
			Links: []atomLink{a.pageLink("/", "#"+c.ID.String())},
		})
	}
	if len(feed.Entries) > 0 {
		feed.Updated = feed.Entries[0].Updated
	}
	return feed.encode()
}
