package operator

import (
	"context"
	"embed"
	"errors"
	"html/template"
	"net/http"
	"strconv"
	"strings"

	"truceline/node/casefile"
	"truceline/node/evidence"
	"truceline/node/inspect"
	"truceline/node/judging"
	"truceline/node/operator/internal/inquirypage"
	"truceline/treaty"
)

//go:embed review
var reviewFiles embed.FS

var reviewTemplate = template.Must(template.ParseFS(reviewFiles, "review/page.html"))

// reviewRoutes adds the duty officer's pages: the review queue, and a page for each incident with a form for the
// decision. They must stay below /review/, where rejectCrossOrigin admits a page's own requests.
func (s *api) reviewRoutes(m *router) {
	m.Handle("GET /{$}", anybody, http.RedirectHandler("/review/", http.StatusSeeOther))
	m.handlePage("GET /review/{$}", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.showReviews(w, r, http.StatusOK, "")
	}))
	m.handlePage("GET /review/{incident}", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.showCase(w, r, http.StatusOK, s.newReviewPage(r))
	}))
	m.HandleFunc("POST /review/{$}", dutyAct, withPageHeaders(signing(s.postReturnFire)))
	// The handler itself requires the permission dutyAct.
	m.handlePage("POST /review/{incident}", http.HandlerFunc(s.postDecisionForm))
	m.HandleFunc("GET /review/{incident}/map.svg", reader, withPageHeaders(s.getCaseMap))
	m.HandleFunc("GET /review/{incident}/recording/{seal}/{index}/{part}", reader, withPageHeaders(s.getMedia))
}

func withPageHeaders(h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		head := w.Header()
		head.Set("Content-Security-Policy", "default-src 'none'; script-src 'self'; style-src 'self'; "+
			"img-src 'self' blob: data:; media-src 'self'; connect-src 'self'; "+
			"form-action 'self'; base-uri 'none'; frame-ancestors 'none'")
		head.Set("X-Content-Type-Options", "nosniff")
		head.Set("Referrer-Policy", "same-origin") // a stricter policy would suppress the form's Origin
		head.Set("Cache-Control", "no-store")
		h(w, r)
	}
}

func (s *api) newReviewPage(r *http.Request) *reviewPage {
	c := trailOf(r).caller
	p := &reviewPage{Frame: s.frame(r), Named: c.named()}
	p.Section, p.Typed.Officer = "review", c.statedName
	return p
}

func (s *api) writeReview(w http.ResponseWriter, code int, p *reviewPage) {
	p.Title, p.Screen = p.Head+" - "+p.Text("review.title"), "queue"
	if p.Case != nil {
		p.Screen = "review"
	}
	p.Send(w, code, reviewTemplate, p)
}

func (s *api) showReviews(w http.ResponseWriter, r *http.Request, code int, problem string) {
	p := s.newReviewPage(r)
	p.Problem = problem
	q, err := s.reviewQueue()
	if err != nil {
		writeError(w, http.StatusInternalServerError, err)
		return
	}
	s.fillQueue(p, &q)
	s.fillOffers(p)
	s.writeReview(w, code, p)
}

// showCase adds the incident or event that the request names to p, and sends the page.
func (s *api) showCase(w http.ResponseWriter, r *http.Request, code int, p *reviewPage) {
	incident, err := treaty.ParseHash(r.PathValue("incident"))
	var b *inspect.Briefing
	isEventID := false
	if err == nil {
		b, isEventID, err = s.briefing(incident)
	}
	switch {
	case errors.Is(err, inspect.ErrNoIncident):
		s.showReviews(w, r, http.StatusNotFound, p.Text("review.settled"))
		return
	case err != nil:
		s.showReviews(w, r, http.StatusBadRequest, err.Error())
		return
	}
	s.fillCase(p, b)
	s.fillEvent(p, b, isEventID || r.URL.Query().Has(wholeEvent))
	s.fillOutcome(p, b)
	s.fillMaps(p, b)
	s.writeReview(w, code, p)
}

// fillMaps adds the incident's map, for wide and for narrow screens.
func (s *api) fillMaps(p *reviewPage, b *inspect.Briefing) {
	f, o := b.CaseFile, casefile.MapOptions{Places: s.Places, Language: p.Words.Code, Label: p.Text("map.label")}
	f.Parties = p.Accord.Parties
	if b.Event != nil {
		o.Flights = inquirypage.FlightsOf(inspect.AsPublic(b.Event))
	}
	p.Case.Maps = []template.HTML{
		inquirypage.InlineMap(o.SVG(&f, 800, 560), "wide"), inquirypage.InlineMap(o.SVG(&f, 380, 380), "narrow"),
	}
}

func (s *api) getCaseMap(w http.ResponseWriter, r *http.Request) {
	incident, err := treaty.ParseHash(r.PathValue("incident"))
	var f *casefile.File
	if err == nil {
		f, err = s.Inspector.CaseFile(incident)
	}
	if err != nil {
		writeError(w, http.StatusNotFound, err)
		return
	}
	width, height := 800, 560
	if r.URL.RawQuery == "narrow" {
		width, height = 380, 380
	}
	w.Header().Set("Content-Type", "image/svg+xml")
	_, _ = w.Write(casefile.Map(f, width, height))
}

// getMedia sends one sound or picture of a detection.
func (s *api) getMedia(w http.ResponseWriter, r *http.Request) {
	seal, err := treaty.ParseHash(r.PathValue("seal"))
	index, err2 := strconv.ParseUint(r.PathValue("index"), 10, 32)
	part, err3 := strconv.ParseUint(r.PathValue("part"), 10, 8)
	if err != nil || err2 != nil || err3 != nil {
		http.Error(w, "no such recording", http.StatusNotFound)
		return
	}
	parts := s.Recordings.Media(treaty.Ref{Seal: seal, Index: uint32(index)})
	if part >= uint64(len(parts)) {
		http.Error(w, "no such recording is kept here", http.StatusNotFound)
		return
	}
	w.Header().Set("Content-Type", parts[part].MediaType)
	_, _ = w.Write(parts[part].Bytes) // the client may be gone
}

// postDecisionForm applies the submitted decision, or shows the form again with an error.
func (s *api) postDecisionForm(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, 16<<10)
	incident, err := treaty.ParseHash(r.PathValue("incident"))
	if err := errors.Join(err, r.ParseForm()); err != nil {
		writeError(w, http.StatusBadRequest, err)
		return
	}
	p := s.newReviewPage(r)
	field := func(name string) string {
		return strings.TrimSpace(strings.NewReplacer("\r\n", "\n", "\t", " ").Replace(r.PostForm.Get(name)))
	}
	p.Typed.Choice, p.Typed.Officer, p.Typed.Why = field("choice"), field("officer"), field("why")
	p.Typed.OnlyWaiting = field("further") == ""
	d := judging.Decision{Officer: p.Typed.Officer, Why: p.Typed.Why, OnlyWaiting: p.Typed.OnlyWaiting}
	action, finding, change := strings.Cut(p.Typed.Choice, ":")
	d.Action = action
	if change {
		err = d.Finding.UnmarshalText([]byte(finding))
	}
	code := http.StatusBadRequest
	c := trailOf(r).caller
	denied := s.admit(r, c, dutyAct)
	switch seen, seenErr := treaty.ParseHash(field("seen")); {
	case denied != nil && denied.status == http.StatusForbidden:
		p.Problem, code = p.Text("review.missing.role"), denied.status
	case denied != nil:
		p.Problem, code = denied.err.Error(), denied.status
	case action == "" || err != nil || seenErr != nil:
		p.Problem = p.Text("review.missing.choice")
	case d.Officer == "" && !c.named():
		p.Problem = p.Text("review.missing.officer")
	case d.Why == "" && action != "approve":
		p.Problem = p.Text("review.missing.why")
	default:
		d.Seen = seen
		ctx, cancel := context.WithTimeout(r.Context(), signTimeout)
		defer cancel()
		if event, err := treaty.ParseHash(field("event")); err == nil {
			incident = event
		}
		_, err := s.decideByID(r.WithContext(ctx), incident, d)
		if err == nil {
			s.sessions().StateName(sessionSecret(r), d.Officer)
			http.Redirect(w, r, "/review/"+p.Query+"#decided", http.StatusSeeOther)
			return
		}
		p.Problem, p.Outdated = err.Error(), errors.Is(err, evidence.ErrNotFound)
		if ctx.Err() != nil { // the signature may still come
			code = http.StatusServiceUnavailable
		}
	}
	s.showCase(w, r, code, p)
}
