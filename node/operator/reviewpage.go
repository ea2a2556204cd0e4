package operator

import (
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

var reviewTemplate = template.Must(template.ParseFS(reviewFiles, "review/*.html"))

// reviewRoutes adds the duty officer's pages: the situation, and a page for each incident with a form for the decision.
// They must stay below /review/, where rejectCrossOrigin admits a page's own requests.
func (s *api) reviewRoutes(m *router) {
	m.Handle("GET /{$}", anybody, http.RedirectHandler("/review/", http.StatusSeeOther))
	m.handlePage("GET /review/{$}", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.showSituation(w, r, http.StatusOK, "")
	}))
	m.handlePage("GET /review/{incident}", expandingID(s.reviewPages, http.HandlerFunc(s.showCase)))
	m.HandleFunc("POST /review/{incident}", dutyAct, signing(s.postDecisionForm))
	m.HandleFunc("POST /review/notices/{id}", dutyAct, signing(s.unlessOutdated(s.earlierNotice, s.postNoticeForm)))
	m.HandleFunc("GET /review/outcome", dutyOfficer, withPageHeaders(s.getFormOutcome))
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
	p := &reviewPage{Frame: s.frame(r), Named: c.named(), StatedName: c.statedName}
	p.Section = "review"
	return p
}

func (s *api) showSituation(w http.ResponseWriter, r *http.Request, code int, problem string) {
	p := s.newReviewPage(r)
	if err := s.fillSituation(p); err != nil {
		writeError(w, http.StatusInternalServerError, err)
		return
	}
	p.Title, p.Screen, p.Problem = p.Head, "situation", problem
	p.Send(w, code, reviewTemplate.Lookup("situation.html"), p)
}

// showCase sends the page of the incident or event that the request names.
func (s *api) showCase(w http.ResponseWriter, r *http.Request) {
	p := s.newReviewPage(r)
	incident, err := treaty.ParseHash(r.PathValue("incident"))
	var b *inspect.Briefing
	isEventID := false
	if err == nil {
		b, isEventID, err = s.briefing(incident)
	}
	if errors.Is(err, inspect.ErrNoIncident) { // an event's id changes with its findings
		b, _, err = s.briefing(s.Inspector.IncidentBehind(incident))
		isEventID = true
	}
	whole := isEventID || r.URL.Query().Has(wholeEvent)
	if err == nil && whole && b.Event != nil && b.Event.Lead != b.Incident {
		b, _, err = s.briefing(b.Event.Lead)
	}
	switch {
	case errors.Is(err, inspect.ErrNoIncident):
		s.showSituation(w, r, http.StatusNotFound, p.Text("review.settled"))
		return
	case err != nil:
		s.showSituation(w, r, http.StatusBadRequest, err.Error())
		return
	}
	s.fillCase(p, b)
	s.fillEvent(p, b, whole)
	s.fillOutcome(p, b)
	s.fillMaps(p, b)
	p.Title, p.Screen = p.Head+" - "+p.Text("review.title"), "review"
	p.Send(w, http.StatusOK, reviewTemplate.Lookup("case.html"), p)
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

// postDecisionForm applies the decision of a review's form. Its field `seen`, or the event's id, names the findings
// that the page showed. The queue refuses a second decision, so the form needs no `earlier`.
func (s *api) postDecisionForm(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, maxJSONBody)
	incident, err := treaty.ParseHash(r.PathValue("incident"))
	if err := errors.Join(err, r.ParseForm()); err != nil {
		writeError(w, http.StatusBadRequest, err)
		return
	}
	field := func(name string) string { return strings.TrimSpace(r.PostForm.Get(name)) }
	d := judging.Decision{Officer: field("officer"), Why: field("why"), OnlyWaiting: field("further") == ""}
	action, finding, change := strings.Cut(field("choice"), ":")
	d.Action = action
	if d.Seen, err = treaty.ParseHash(field("seen")); err == nil && change {
		err = d.Finding.UnmarshalText([]byte(finding))
	}
	switch {
	case action == "" || err != nil:
		s.refuseForm(w, r, http.StatusBadRequest, "review.missing.choice")
		return
	case d.Officer == "" && !trailOf(r).caller.named():
		s.refuseForm(w, r, http.StatusBadRequest, "review.missing.officer")
		return
	case d.Why == "" && action != "approve":
		s.refuseForm(w, r, http.StatusBadRequest, "review.missing.why")
		return
	}
	if event, err := treaty.ParseHash(field("event")); err == nil {
		incident = event
	}
	switch result, err := s.decideByID(r, incident, d); {
	case errors.Is(err, evidence.ErrNotFound): // after a 404 the listener tries the other accords
		s.refuseForm(w, r, http.StatusNotFound, "review.outdated")
	case err != nil:
		writeError(w, http.StatusBadRequest, err)
	default:
		s.sessions().StateName(sessionSecret(r), d.Officer)
		writeJSON(w, http.StatusOK, result)
	}
}
