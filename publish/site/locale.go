package site

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"html/template"
	"net/url"
	"slices"
	"strings"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/incursiontext"
	"truceline/publish/report"
	"truceline/publish/style"
	"truceline/publish/view"
	"truceline/treaty"
)

// A locale is a site in one language.
type locale struct {
	*messages.Catalogue
	site      *Site
	accord    *treaty.Accord // translated
	templates *template.Template
}

func (s *Site) in(lang *messages.Catalogue) *locale {
	if l, ok := s.locales.Load(lang); ok {
		return l.(*locale)
	}
	l := &locale{Catalogue: lang, site: s, accord: s.Net.Accord.In(lang.Code)}
	l.templates = must(template.New("").Funcs(l.functions()).ParseFS(embedded, "templates/*.html"))
	s.locales.Store(lang, l)
	return l
}

func (l *locale) execute(name string, data any) ([]byte, error) {
	var b bytes.Buffer
	err := l.templates.ExecuteTemplate(&b, name, data)
	return b.Bytes(), err
}

// page completes p with the output of a template.
func (l *locale) page(p Page, name string, data any) (*Page, error) {
	body, err := l.execute(name, data)
	p.Body = template.HTML(body)
	return &p, err
}

func (l *locale) functions() template.FuncMap {
	w, a, places := l.Catalogue, l.accord, l.site.Places
	return template.FuncMap{
		"t": l.say, "link": l.link, "party": l.party, "nation": l.nation, "nations": l.nations, "date": l.date,
		"verdictLink": l.verdictLink, "what": l.what, "svg": l.svg, "corrections": l.corrections, "boxes": l.boxes,
		"side": a.Party, "capital": report.Capital, "degrees": report.Place, "languages": messages.Languages,
		"fields": strings.Fields, "day": w.Day, "isBlast": events.IsBlast, "clauses": l.clauses, "trigger": l.trigger,
		"accordLink": l.accordLink, "changeKey": report.ChangeKey,

		"site":      func() *Site { return l.site },
		"accord":    func() *treaty.Accord { return a },
		"lang":      func() messages.Language { return w.Language },
		"versioned": versioned,
		"sheet":     func() template.CSS { return template.CSS(style.Sheet) },
		"json":      func(v any) string { return string(must(json.Marshal(v))) },
		"minus":     func(x, y int) int { return x - y },
		"name":      func(kind string, code any) string { return w.Text(fmt.Sprint(kind, ".", code)) },
		"time":      func(t treaty.Time) string { return l.date("long", t) + t.Std().Format(", 15:04") },
		"second":    func(t treaty.Time) string { return report.Second(w, t) },
		"exercise":  func(text string) string { return report.MarkExercise(w, a, text) },

		"title":      func(v *treaty.Verdict) string { return report.VerdictHeading(w, a, v) },
		"reasons":    func(v *treaty.Verdict) []string { return report.Reasons(w, v) },
		"whyNobody":  func(v *treaty.Verdict) string { return report.WhyNobody(w, v) },
		"attack":     func(v *treaty.Verdict) string { return incursiontext.Story(w, a, v) },
		"area":       func(o *treaty.Occupation) string { return incursiontext.Area(w, o) },
		"agreement":  func(v *treaty.Verdict) string { return report.Agreement(w, v) },
		"finding":    func(f treaty.Finding, p treaty.Party) string { return report.FindingText(w, a, f, p) },
		"likelihood": func(f treaty.Finding, p treaty.PPM) string { return report.LikelihoodText(w, f, p) },
		"origin":     func(f *treaty.Flight) string { return report.FlightOrigin(w, a, f) },
		"harm":       func(h *events.Harm) string { return report.HarmSentence(w, h) },
		"beside":     func(s events.Size) string { return report.SizeText(w, s.BesideCount()) },
		"fired":      func(s events.Size) string { return l.acts(events.Size{Rounds: fired(s), AtLeast: s.AtLeast}) },
		"correction": func(c events.Correction) string { return report.CorrectionText(w, a, c) },
		"silence":    func(k events.PeriodCoverage) string { return report.NoBreachHeadline(w, a, k) },
		"shortfall":  func(why events.Shortfall) string { return report.ShortfallSentence(w, why) },
		"partyTotal": func(t events.PartyTotals) string { return report.PartyTotal(w, a, t) },
		"harmRows":   func(h *treaty.HarmCount) [][2]string { return report.HarmRows(w, h) },
		"harmNote":   func(h *treaty.HarmCount) string { return report.HarmNote(w, h, w.List(l.names(h.By))) },
		"place":      func(p treaty.Position) string { return report.PlaceName(w, places, p) },
		"fullPlace": func(v *treaty.Verdict) string {
			return report.AsOrigin(w, a, v, report.OnLine(w, a, v, report.FullPlaceName(w, places, v.Position)))
		},
		"near": func(p treaty.Position) string { return near(p.Degrees()) },
		"notice": func(n view.Notice) string {
			return (&report.Notice{Notice: n.Notice, Nations: n.Nations, Accord: n.Accord}).Text(w, l.party(n.Notice.Party))
		},
	}
}

// acts formats a size as one number, for a table or a chart that has no room for the words "at least".
func (l *locale) acts(s events.Size) string {
	if s.AtLeast == "" || s.Acts() == 0 {
		return l.Number(int64(s.Acts()))
	}
	return "≥" + l.Number(int64(s.Acts()))
}

// say returns a localized message. `pairs` holds the names and values of its placeholders, alternating.
func (l *locale) say(key string, pairs ...any) string {
	args := messages.Args{}
	for pair := range slices.Chunk(pairs, 2) {
		args[pair[0].(string)] = pair[1]
	}
	return l.Text(key, args)
}

// link sets parameters, given as pairs of name and value, in a relative URL. An empty value removes its parameter.
func link(target string, pairs ...any) string {
	path, query, _ := strings.Cut(target, "?")
	q, _ := url.ParseQuery(query) // this package has encoded it
	for pair := range slices.Chunk(pairs, 2) {
		q.Set(pair[0].(string), fmt.Sprint(pair[1]))
	}
	return strings.TrimSuffix(cmp.Or(path, "./")+"?"+withoutEmpty(q).Encode(), "?")
}

// link is like the package-level `link`, but keeps the reader's language.
func (l *locale) link(target string, pairs ...any) string {
	return link(target, append(pairs, "lang", l.Code)...)
}

// verdictLink returns a link to a verdict of the given accord. If `accord` is zero or absent, the link stays in the
// site's own accord.
func (l *locale) verdictLink(id treaty.Hash, accord ...treaty.Hash) string {
	if other := cmp.Or(accord...); !other.IsZero() {
		return l.accordLink(other, "verdict/"+id.String())
	}
	return l.link("verdict/" + id.String())
}

// accordLink returns a link to a page on the site of another accord.
func (l *locale) accordLink(accord treaty.Hash, target string) string {
	return l.link(fmt.Sprintf("/accords/%s/%s", accord, target))
}

func (l *locale) party(p treaty.Party) string { return l.accord.PartyName(l.Code, p) }

func (l *locale) nation(code treaty.Nation) string {
	for _, m := range l.accord.Members {
		if m.Nation == code {
			return m.Name
		}
	}
	return string(code)
}

func (l *locale) nations(codes []treaty.Nation) string {
	return cmp.Or(strings.Join(l.names(codes), ", "), l.Text("none"))
}

func (l *locale) names(codes []treaty.Nation) (names []string) {
	for _, code := range codes {
		names = append(names, l.nation(code))
	}
	return names
}

// date formats a day in the form "long" or "short", or its month in the form "month".
func (l *locale) date(form string, at treaty.Time) string {
	year, month, day := at.Std().Date()
	if form == "month" {
		return fmt.Sprint(strings.Split(l.Text("month.names"), ",")[month-1], " ", year)
	}
	return l.say("date."+form, "d", day, "month", strings.Split(l.Text("months"), ",")[month-1], "y", year)
}

// dates formats a range of days. It names a month that both share only once.
func (l *locale) dates(form string, first, last treaty.Time) string {
	switch {
	case first == last:
		return l.date(form, last)
	case first.Std().Format("2006-01") == last.Std().Format("2006-01"):
		return strings.TrimSpace(l.say("date.short", "d", first.Std().Day(), "month", "")) + "–" + l.date(form, last)
	}
	return l.date("short", first) + " – " + l.date(form, last)
}

// what returns the name of a verdict's class of act. For an INCONCLUSIVE it is worded as "possible".
func (l *locale) what(v *treaty.Verdict) string {
	class := report.ClassText(l.Catalogue, v)
	if v.Outcome == treaty.Inconclusive && v.Class != treaty.ClassUndetermined && !events.IsBlast(v) &&
		v.Incursion == nil {
		return l.say("list.possible", "what", class)
	}
	return report.Capital(class)
}

// clauses returns a clause, preceded by its parent clauses, without which it would be unclear.
func (l *locale) clauses(id treaty.ClauseID) (clauses []treaty.Clause) {
	for ; id != ""; id = id.Parent() {
		clause := treaty.Clause{ID: id, Text: l.Text("detail.clause.unknown")}
		if i := slices.IndexFunc(l.accord.Clauses, func(c treaty.Clause) bool { return c.ID == id }); i >= 0 {
			clause = l.accord.Clauses[i]
		}
		clauses = slices.Insert(clauses, 0, clause)
	}
	return clauses
}

// trigger states when a trigger is met. It is empty if the accord has no such trigger.
func (l *locale) trigger(id string) string {
	i := slices.IndexFunc(l.accord.Triggers, func(t treaty.Trigger) bool { return t.ID == id })
	if i < 0 {
		return ""
	}
	t := &l.accord.Triggers[i]
	ids := string(t.Clauses[0])
	for _, clause := range t.Clauses[1:] {
		ids = l.say("trigger.or", "a", ids, "b", clause)
	}
	text := l.say("trigger.once", "ids", ids)
	if t.Quarters > 1 || t.Stretches > 1 {
		hours := strings.Replace(fmt.Sprint(t.Within().Hours()), ".", l.Text("decimal.separator"), 1)
		text = l.say("trigger.often", "ids", ids, "a", t.Quarters, "hours", hours)
	}
	if t.Stretches > 0 {
		text += " " + l.say("trigger.stretches", "a", t.Stretches)
	}
	return text
}

func (l *locale) newMap(at treaty.Time) *report.Overview {
	return &report.Overview{Accord: l.accord, Places: l.site.Places, At: max(at, l.accord.Founded)}
}

// svg draws a map twice, for wide and for narrow screens, because the names on a scaled-down map would be illegible.
func (l *locale) svg(m *report.Overview) template.HTML {
	return template.HTML(m.SVG(l.Catalogue, 800, 620) + m.SVG(l.Catalogue, 360, 360))
}

func (l *locale) corrections(b report.Ballot) string {
	return b.Corrections.Text(l.Catalogue, l.party(b.Party))
}

// boxes returns one CSS class for each government (yes, no or open), for the row of boxes that shows a consultation's
// votes.
func (l *locale) boxes(b report.Ballot) []string {
	boxes := slices.Repeat([]string{"open"}, len(l.accord.Members))
	for i := range boxes {
		if i < b.Yes {
			boxes[i] = "yes"
		} else if i >= len(boxes)-b.No {
			boxes[i] = "no"
		}
	}
	return boxes
}
