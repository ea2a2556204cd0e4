package observe

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"truceline/internal/words"
	"truceline/node/observe/report"
	"truceline/treaty"
)

// atomFeed is RFC 4287, and its pages RFC 5005.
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

// uuidOf names what a digest is of for ever: a UUID of version 8 (RFC 9562), which feed readers know things by.
func uuidOf(h treaty.Hash) string {
	b := slices.Clone(h[:16])
	b[6], b[8] = b[6]&0x0f|0x80, b[8]&0x3f|0x80
	return fmt.Sprintf("urn:uuid:%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}

// atom is a page of the list for feed readers. A verdict that is superseded comes up again: who has read it must learn
// of that.
func (s *Server) atom(w http.ResponseWriter, r *http.Request) {
	ask, ok := s.listAsked(w, r, pageSize, maxPage)
	if !ok {
		return
	}
	a, in, q, base := s.cfg.Net.Accord, ask.in, ask.q, baseOf(r)
	language := "?lang=" + in.Code
	chosen := url.Values{}
	for _, name := range FilterNames {
		if q.Has(name) {
			chosen[name] = q[name]
		}
	}
	feed := atomFeed{
		Lang: in.Code, ID: uuidOf(treaty.HashOf([]byte(s.cfg.Net.Digest.String() + " " + chosen.Encode()))),
		Title:  marked(in, a, a.Name+": "+in.Text("page.title")),
		Author: a.Name,
		Links: []atomLink{
			{"self", "application/atom+xml", base + r.URL.RequestURI()},
			{"alternate", "text/html", base + "/" + language},
		},
	}
	if len(chosen) > 0 {
		readable, _ := url.QueryUnescape(chosen.Encode())
		feed.Title += " (" + readable + ")"
	}
	indexes, err := s.matching(&ask.filter, ask.before, ask.limit+1)
	if err != nil {
		s.internal(w, err)
		return
	}
	if len(indexes) > ask.limit {
		indexes = indexes[:ask.limit]
		feed.Links = append(feed.Links,
			atomLink{
				"next", "application/atom+xml",
				base + nextPage("/v1/verdicts.atom", q, indexes[ask.limit-1], ask.limit),
			})
	}
	newest := a.Founded
	for _, i := range indexes {
		v, err := s.view(i)
		if err != nil {
			s.internal(w, err)
			return
		}
		by, err := s.replacementOf(v.ID)
		if err != nil {
			s.internal(w, err)
			return
		}
		updated := cmp.Or(by.verdict, v.Verdict).LedgerTime
		newest = max(newest, updated)
		feed.Entries = append(feed.Entries, atomEntry{
			ID: uuidOf(v.ID), Title: atomTitle(in, a, &v), Updated: updated.String(),
			Published: v.Verdict.LedgerTime.String(), Summary: v.Verdict.Summary,
			Links: []atomLink{{"alternate", "text/html", base + "/verdict/" + v.ID.String() + language}},
		})
	}
	feed.Updated = newest.String()
	s.feed(w, &feed)
}

func (s *Server) feed(w http.ResponseWriter, feed *atomFeed) {
	b, err := xml.MarshalIndent(feed, "", " ")
	if err != nil {
		s.internal(w, err)
		return
	}
	s.plain(w, "application/atom+xml; charset=utf-8", append([]byte(xml.Header), append(b, '\n')...))
}

func atomTitle(in *words.Words, a *treaty.Accord, v *VerdictView) string {
	x := v.Verdict
	what, at := marked(in, a, verdictWords(in, a, x))+" ("+in.Text("class."+x.Class.String())+")",
		in.Time(x.Time.Std())+" UTC"
	what += ", " + report.PlaceName(in, v.places(), x.Position)
	if !v.SupersededBy.IsZero() {
		return in.Text(statusKey(v)+".at", words.Args{"what": what, "time": at})
	}
	return what + ", " + at
}

// baseOf is the address by which a reader reaches this server.
func baseOf(r *http.Request) string { return (&url.URL{Scheme: r.URL.Scheme, Host: r.Host}).String() }
