package operator

import (
	"bytes"
	"context"
	"embed"
	"errors"
	"html/template"
	"net/http"
	"strconv"
	"strings"
	"time"

	"truceline/internal/style"
	"truceline/internal/words"
	"truceline/node/casefile"
	"truceline/node/evidence"
	"truceline/node/internal/access"
	"truceline/node/internal/inspect"
	"truceline/node/internal/operator/inquirypage"
	"truceline/node/judging"
	"truceline/treaty"
)

//go:embed review
var reviewFiles embed.FS

var reviewTemplate = template.Must(template.ParseFS(reviewFiles, "review/page.html"))

// reviewRoutes adds the duty officer's pages: the review queue, and a page for each incident with a form for the
// decision. They must stay below /review/, where rejectCrossOrigin admits a page's own requests.
func (s *api) reviewRoutes(m *router) {
	page := func(h http.HandlerFunc) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			head := w.Header()
			head.Set("Content-Security-Policy",
				"default-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'")
			head.Set("X-Content-Type-Options", "nosniff")
			head.Set("Referrer-Policy", "same-origin") // a stricter policy would suppress the form's Origin
			head.Set("Cache-Control", "no-store")
			h(w, r)
		}
	}
	m.Handle("GET /{$}", anybody, http.RedirectHandler("/review/", http.StatusSeeOther))
	m.HandleFunc("GET /review/{$}", readerIfHidden, page(func(w http.ResponseWriter, r *http.Request) {
		s.showReviews(w, r, http.StatusOK, "")
	}))
	m.HandleFunc("GET /review/{incident}", readerIfHidden, page(func(w http.ResponseWriter, r *http.Request) {
		s.showCase(w, r, http.StatusOK, &reviewPage{})
	}))
	// The handler itself requires the permission dutyAct.
	m.HandleFunc("POST /review/{incident}", readerIfHidden, page(s.postDecisionForm))
	m.HandleFunc("GET /review/{incident}/map.svg", readerIfHidden, page(s.getCaseMap))
	m.HandleFunc("GET /review/{incident}/recording/{seal}/{index}/{part}", readerIfHidden, page(s.getMedia))
	files := http.FileServerFS(reviewFiles)
	m.HandleFunc("GET /review/page.css", readerIfHidden, page(func(w http.ResponseWriter, r *http.Request) {
		http.ServeContent(w, r, "page.css", time.Time{}, strings.NewReader(style.Sheet))
	}))
	m.HandleFunc("GET /review/page.js", readerIfHidden, page(files.ServeHTTP))
}

func (s *api) writeReview(w http.ResponseWriter, r *http.Request, code int, p *reviewPage) {
	p.Languages, p.Exercise = words.Languages(), s.Net.Accord.Exercise
	p.Accord, p.Nation, p.NeedsToken = s.Net.Accord.Name, string(s.Nation), s.Token != ""
	if c := s.identify(r, browserToken(r)); c.named() && c.Role.Includes(access.DutyOfficer) {
		p.Officer, p.NeedsToken = c.Name, false
	}
	if m, ok := s.Net.Member(s.Nation); ok {
		p.Nation = m.Name
	}
	if s.Net.Accord.Inquiries != nil {
		p.Inquiries = inquirypage.Title(p.Words)
	}
	p.Title = p.Head + " - " + p.Text("review.title")
	var b bytes.Buffer
	if err := reviewTemplate.Execute(&b, p); err != nil {
		writeError(w, http.StatusInternalServerError, err)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(code)
	_, _ = w.Write(b.Bytes()) // the client may be gone
}

// selectLanguage takes the language from the lang parameter, or else from Accept-Language.
func (p *reviewPage) selectLanguage(r *http.Request) {
	if chosen, ok := words.In(r.URL.Query().Get("lang")); ok {
		p.Words, p.Query = chosen, "?lang="+chosen.Code
		return
	}
	p.Words = words.For(r.Header.Get("Accept-Language"))
}

func (s *api) showReviews(w http.ResponseWriter, r *http.Request, code int, problem string) {
	p := &reviewPage{Problem: problem}
	p.selectLanguage(r)
	q, err := s.reviewQueue()
	if err != nil {
		writeError(w, http.StatusInternalServerError, err)
		return
	}
	s.fillQueue(p, &q)
	s.writeReview(w, r, code, p)
}

// showCase adds the incident or event that the request names to p, and sends the page.
func (s *api) showCase(w http.ResponseWriter, r *http.Request, code int, p *reviewPage) {
	p.selectLanguage(r)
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
	s.fillEvent(p, b, isEventID)
	s.writeReview(w, r, code, p)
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
	p := &reviewPage{}
	p.selectLanguage(r)
	field := func(name string) string {
		return strings.TrimSpace(strings.ReplaceAll(r.PostForm.Get(name), "\r\n", "\n"))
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
	if token := field("token"); token != "" || !c.named() {
		c = s.identify(r, token)
	}
	denied := s.admit(r, c, dutyAct)
	switch seen, seenErr := treaty.ParseHash(field("seen")); {
	case denied != nil && denied.status == http.StatusUnauthorized:
		p.BadToken, p.Problem, code = true, p.Text("review.missing.token"), denied.status
	case denied != nil && denied.status == http.StatusForbidden:
		p.BadToken, p.Problem, code = true, p.Text("review.missing.role"), denied.status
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
			http.Redirect(w, r, "/review/"+p.Query+"#decided", http.StatusSeeOther)
			return
		}
		p.Problem = err.Error()
		if errors.Is(err, evidence.ErrNotFound) {
			p.Problem = p.Text("review.settled")
		}
	}
	s.showCase(w, r, code, p)
}
