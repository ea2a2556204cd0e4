package node

import (
	"bytes"
	"context"
	"embed"
	"errors"
	"fmt"
	"html/template"
	"net/http"
	"strings"

	"truceline/internal/words"
	"truceline/node/casefile"
	"truceline/node/evidence"
	"truceline/node/observe/report"
	"truceline/treaty"
)

// The duty officer's page: what waits for him, each case with what he needs to decide, and a form to do it. All of it
// lies below /review/, the only place from which a page with a script may ask this listener anything (noBrowsers). Who
// decides needs the operator's token.

//go:embed review
var reviewFiles embed.FS

var reviewTemplate = template.Must(template.ParseFS(reviewFiles, "review/page.html"))

func (n *Node) reviewRoutes(m *http.ServeMux) {
	page := func(h http.HandlerFunc) http.HandlerFunc {
		return n.showsSensors(func(w http.ResponseWriter, r *http.Request) {
			head := w.Header()
			head.Set("Content-Security-Policy",
				"default-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'")
			head.Set("X-Content-Type-Options", "nosniff")
			head.Set("Referrer-Policy", "same-origin") // with less, a browser would not say that our own page sends
			head.Set("Cache-Control", "no-store")
			h(w, r)
		})
	}
	m.Handle("GET /{$}", http.RedirectHandler("/review/", http.StatusSeeOther))
	m.HandleFunc("GET /review/{$}", page(func(w http.ResponseWriter, r *http.Request) {
		n.showReviews(w, r, http.StatusOK, "")
	}))
	m.HandleFunc("GET /review/{incident}", page(func(w http.ResponseWriter, r *http.Request) {
		n.showCase(w, r, http.StatusOK, &reviewPage{})
	}))
	m.HandleFunc("POST /review/{incident}", page(n.takeDecision))
	m.HandleFunc("GET /review/{incident}/map.svg", page(n.drawCase))
	m.HandleFunc("GET /review/{incident}/recording/{seal}/{index}/{part}", page(n.getRecorded))
	files := http.FileServerFS(reviewFiles)
	m.HandleFunc("GET /review/page.css", page(files.ServeHTTP))
	m.HandleFunc("GET /review/page.js", page(files.ServeHTTP))
}

// reviewPage is what the template shows: a case, or all that waits.
type reviewPage struct {
	Words                       *words.Words
	Languages                   []words.Language
	Query                       string // keeps the language that was chosen
	Nation, Accord, Title, Head string
	Exercise                    bool
	Problem                     string
	Waiting                     []waitingRow
	Decided                     []decidedRow
	Case                        *caseView
	NeedsToken, BadToken        bool
	Typed                       struct{ Choice, Officer, Why string }
}

// Text is a message.
func (p *reviewPage) Text(key string) string { return p.Words.Text(key) }

type waitingRow struct{ ID, Head, About, State, Said string }

type decidedRow struct{ ID, Query, What, Time, Officer, Why, Again string }

type caseView struct {
	ID, State, Reopened, Said, Seen, More string
	Means, Nations                        []string
	Grounds                               []groundView
	Facts                                 []struct{ Name, Value string }
	Earlier                               []decidedRow
	Choices                               []struct{ Value, Text string } // none: it does not wait
}

// maxGrounds is how many detections the page tells of.
const maxGrounds = 60

func (n *Node) writeReview(w http.ResponseWriter, r *http.Request, code int, p *reviewPage) {
	p.Languages, p.Exercise = words.Languages(), n.cfg.Net.Accord.Exercise
	p.Accord, p.Nation, p.NeedsToken = n.cfg.Net.Accord.Name, string(n.cfg.Nation), n.cfg.OperatorToken != ""
	if m, ok := n.cfg.Net.Member(n.cfg.Nation); ok {
		p.Nation = m.Name
	}
	p.Title = p.Head + " - " + p.Text("review.title")
	var b bytes.Buffer
	if err := reviewTemplate.Execute(&b, p); err != nil {
		refuse(w, http.StatusInternalServerError, err)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(code)
	_, _ = w.Write(b.Bytes()) // the client may be gone
}

// speak chooses the language: of ?lang=, or else the browser's.
func (p *reviewPage) speak(r *http.Request) {
	if chosen, ok := words.In(r.URL.Query().Get("lang")); ok {
		p.Words, p.Query = chosen, "?lang="+chosen.Code
		return
	}
	p.Words = words.For(r.Header.Get("Accept-Language"))
}

func (n *Node) showReviews(w http.ResponseWriter, r *http.Request, code int, problem string) {
	p := &reviewPage{Problem: problem}
	p.speak(r)
	items, err := n.Reviews()
	decided, err2 := n.Decisions()
	if err := errors.Join(err, err2); err != nil {
		refuse(w, http.StatusInternalServerError, err)
		return
	}
	for i := range items {
		it := &items[i]
		a := &it.Assessment
		p.Waiting = append(p.Waiting, waitingRow{
			ID: it.Incident.String(), Head: n.claim(p.Words, evidence.ClaimOf(a)),
			State: standing(p.Words, it.Outcome, it.Deadline, it.Now),
			About: strings.Join([]string{
				p.Text("class." + a.Class.String()), clock(p.Words, a.Time),
				where(p.Words, a.Position),
			}, " \u00b7 "),
			Said: p.Words.Text("review.said", words.Args{"a": len(it.Nations), "of": n.cfg.Net.N}),
		})
	}
	p.Decided = n.decided(p, decided[:min(len(decided), 20)])
	if p.Head = p.Text("review.nothing"); len(items) > 0 {
		p.Head = p.Words.Text("review.waiting", words.Args{"n": len(items)})
	}
	n.writeReview(w, r, code, p)
}

// showCase writes the page of one case, with what is set in p already.
func (n *Node) showCase(w http.ResponseWriter, r *http.Request, code int, p *reviewPage) {
	p.speak(r)
	incident, err := treaty.ParseHash(r.PathValue("incident"))
	var b *Briefing
	if err == nil {
		b, err = n.Briefing(incident)
	}
	switch {
	case errors.Is(err, errNoIncident):
		n.showReviews(w, r, http.StatusNotFound, p.Text("review.settled"))
		return
	case err != nil:
		n.showReviews(w, r, http.StatusBadRequest, err.Error())
		return
	}
	t := p.Words
	c := &caseView{
		ID: incident.String(), State: b.Words(t),
		Said: t.Text("review.said", words.Args{"a": len(b.Nations), "of": n.cfg.Net.N}),
	}
	if b.Standing != 0 {
		c.Reopened = t.Text("review.reopened", words.Args{"finding": t.Text("outcome." + b.Standing.String())})
	}
	for _, x := range b.Nations {
		c.Nations = append(c.Nations, t.Text("detail.said",
			words.Args{
				"nation":  x.Nation,
				"finding": n.claim(t, evidence.Claim{Finding: x.Finding, Party: x.Party, Clause: x.Clause}),
			}))
	}
	p.Head = t.Text("class." + b.Proposed.Class.String())
	if b.Own != nil {
		p.Head, c.Means = n.claim(t, b.Means.Claim), b.Means.Words(t)
		n.addFacts(t, c, b.Own)
		if !b.Signed {
			c.Seen = SeenOf(b.Own).String()
			c.addChoices(t, b.Own.Finding, p.Head)
			c.Earlier = n.decided(p, b.Decisions)
		}
	}
	recordings := 0
	for i := range b.Cited {
		if i == maxGrounds {
			c.More = t.Text("review.grounds.more",
				words.Args{"n": fmt.Sprintf("truceline node review show %s", incident)})
			break
		}
		d := &b.Cited[i]
		said := t.Text("review.grounds.hidden")
		if d.Detection != nil {
			said = casefile.Brief(d.Detection)
		}
		if d.Late {
			said = t.Text("review.grounds.late") + " " + said
		}
		ground := groundView{Text: string(d.Nation) + ": " + said}
		if recordings < maxRecordings && d.Nation == n.cfg.Nation {
			if ground.Recorded = n.recorded(incident, d); ground.Recorded != nil {
				recordings++
			}
		}
		c.Grounds = append(c.Grounds, ground)
	}
	p.Case = c
	n.writeReview(w, r, code, p)
}

func (c *caseView) addChoices(t *words.Words, found treaty.Finding, claim string) {
	add := func(value, text string) { c.Choices = append(c.Choices, struct{ Value, Text string }{value, text}) }
	add("approve", t.Text("review.approve", words.Args{"finding": claim}))
	for _, f := range []treaty.Finding{treaty.Inconclusive, treaty.NoBreach} {
		if f != found {
			add("change:"+f.String(), t.Text("review.change", words.Args{"finding": t.Text("outcome." + f.String())}))
		}
	}
	add("decline", t.Text("review.decline"))
}

func (n *Node) addFacts(t *words.Words, c *caseView, a *treaty.Assessment) {
	add := func(name, value string) { c.Facts = append(c.Facts, struct{ Name, Value string }{t.Text(name), value}) }
	add("detail.class", t.Text("class."+a.Class.String()))
	add("detail.when", clock(t, a.Time))
	add("detail.where", where(t, a.Position))
	add("detail.likelihood", fmt.Sprintf("%s (%d %%)", t.Text("likelihood."+treaty.Likelihood(a.Likelihood)),
		a.Likelihood/10_000))
	add("detail.confidence", t.Text("confidence."+a.Confidence.String()))
	by := make([]string, len(a.Contributors))
	for i, k := range a.Contributors {
		by[i] = string(k)
	}
	add("review.heard", strings.Join(by, ", "))
	for _, r := range a.Reasons {
		add("detail.why", t.Text("reason."+r.String()))
	}
}

// decided are decisions in words.
func (n *Node) decided(p *reviewPage, ds []*evidence.Decision) (out []decidedRow) {
	for _, d := range ds {
		row := decidedRow{
			ID: d.Incident.String(), Query: p.Query, Time: clock(p.Words, d.At), Officer: d.Officer,
			Why: d.Why,
		}
		found := n.claim(p.Words, d.Found)
		switch {
		case d.Signed == nil:
			row.What = p.Words.Text("review.decided.declined", words.Args{"found": found})
		case *d.Signed == d.Found:
			row.What = p.Words.Text("review.decided.approved", words.Args{"finding": found})
		default:
			row.What = p.Words.Text("review.decided.changed",
				words.Args{"finding": n.claim(p.Words, *d.Signed), "found": found})
		}
		if !d.Again.IsZero() {
			row.Again = p.Text("review.decided.again")
		}
		out = append(out, row)
	}
	return out
}

// claim is a finding in words, with whom it accuses of what.
func (n *Node) claim(t *words.Words, c evidence.Claim) string {
	if c.Finding != treaty.Breach {
		return t.Text("outcome." + c.Finding.String())
	}
	by := t.Text("outcome.by", words.Args{"party": partyName(n.cfg.Net.Accord, c.Party)})
	return t.Text("review.claim", words.Args{"finding": by, "id": c.Clause})
}

func clock(t *words.Words, at treaty.Time) string {
	return t.Day(at.Std().UTC()) + at.Std().UTC().Format(" 15:04:05 UTC")
}

// where is a place, and how far it is from the nearest town.
func where(t *words.Words, at treaty.Position) string {
	if near := report.PlaceName(t, nil, at); near != report.Place(at) {
		return at.String() + " \u00b7 " + near
	}
	return at.String()
}

func (n *Node) drawCase(w http.ResponseWriter, r *http.Request) {
	incident, err := treaty.ParseHash(r.PathValue("incident"))
	var f *CaseFile
	if err == nil {
		f, err = n.CaseFile(incident)
	}
	if err != nil {
		refuse(w, http.StatusNotFound, err)
		return
	}
	width, height := 800, 560
	if r.URL.RawQuery == "narrow" {
		width, height = 380, 380
	}
	w.Header().Set("Content-Type", "image/svg+xml")
	_, _ = w.Write(casefile.Map(f, width, height))
}

// takeDecision carries out what the form says, or shows it again with what is wrong.
func (n *Node) takeDecision(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, 16<<10)
	incident, err := treaty.ParseHash(r.PathValue("incident"))
	if err := errors.Join(err, r.ParseForm()); err != nil {
		refuse(w, http.StatusBadRequest, err)
		return
	}
	p := &reviewPage{}
	p.speak(r)
	field := func(name string) string {
		return strings.TrimSpace(strings.ReplaceAll(r.PostForm.Get(name), "\r\n", "\n"))
	}
	p.Typed.Choice, p.Typed.Officer, p.Typed.Why = field("choice"), field("officer"), field("why")
	d := Decision{Officer: p.Typed.Officer, Why: p.Typed.Why}
	action, finding, change := strings.Cut(p.Typed.Choice, ":")
	if d.Action = action; change {
		err = d.Finding.UnmarshalText([]byte(finding))
	}
	code := http.StatusBadRequest
	switch seen, wrong := treaty.ParseHash(field("seen")); {
	case !n.isOperator(field("token")):
		p.BadToken, p.Problem, code = true, p.Text("review.missing.token"), http.StatusUnauthorized
	case action == "" || err != nil || wrong != nil:
		p.Problem = p.Text("review.missing.choice")
	case d.Officer == "":
		p.Problem = p.Text("review.missing.officer")
	case d.Why == "" && action != "approve":
		p.Problem = p.Text("review.missing.why")
	default:
		d.Seen = seen
		ctx, cancel := context.WithTimeout(r.Context(), speakWithin)
		defer cancel()
		_, err := n.decideFor(r.WithContext(ctx), incident, d)
		if err == nil {
			http.Redirect(w, r, "/review/"+p.Query+"#decided", http.StatusSeeOther)
			return
		}
		if p.Problem = err.Error(); errors.Is(err, evidence.ErrNotFound) {
			p.Problem = p.Text("review.settled")
		}
	}
	n.showCase(w, r, code, p)
}
