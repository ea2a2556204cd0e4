package operator

import (
	"cmp"
	"errors"
	"log/slog"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"truceline/node/access"
	"truceline/node/operator/internal/inquirypage"
)

// A browser shows a token once, and gets the cookie of a session that the node keeps. Cookies reach every port of a
// host, so a session opens only the pages and the routes that they call, and rejectCrossOrigin keeps other ports' pages
// from using it.

// sessionCookie returns the cookie of the request's listener. Its name has the port, because a host may run several.
func sessionCookie(r *http.Request, secret string) *http.Cookie {
	c := &http.Cookie{
		Name: "truceline-officer-" + (&url.URL{Host: r.Host}).Port(), Value: secret, Path: "/",
		HttpOnly: true, Secure: r.TLS != nil, SameSite: http.SameSiteStrictMode,
	}
	if c.Secure {
		c.Name = "__Host-" + c.Name
	}
	return c
}

// sessionSecret returns the secret in a request's cookie, or "".
func sessionSecret(r *http.Request) string {
	c, err := r.Cookie(sessionCookie(r, "").Name)
	if err != nil || !pagePath.MatchString(r.URL.Path) {
		return ""
	}
	return c.Value
}

func (s *api) sessions() *access.Sessions {
	if s.Access != nil {
		return s.Access.Sessions
	}
	return &s.volatileSessions
}

func (s *api) sessionRoutes(m *router) {
	m.HandleFunc("GET /review/sign-in", anybody, withPageHeaders(func(w http.ResponseWriter, r *http.Request) {
		s.showSignIn(w, r, http.StatusOK, "")
	}))
	m.handleUnguarded("POST /review/sign-in", withPageHeaders(s.signIn))
	m.handleUnguarded("POST /review/sign-out", withPageHeaders(s.signOut))
}

// handleUnguarded adds a route that must work whatever has become of the caller's present credential.
func (m *router) handleUnguarded(pattern string, h http.Handler) {
	m.permissions[pattern] = anybody
	m.mux.Handle(pattern, h)
}

// handlePage adds a page for officers. A browser that may not read it gets the sign-in form instead of an error.
func (m *router) handlePage(pattern string, h http.Handler) {
	s, guarded := m.api, m.api.require(reader, h)
	m.permissions[pattern] = reader
	m.mux.Handle(pattern, withPageHeaders(func(w http.ResponseWriter, r *http.Request) {
		switch c := s.identify(r, bearerToken(r)); {
		case !strings.Contains(r.Header.Get("Accept"), "text/html"):
			guarded.ServeHTTP(w, r)
		case c.refused == access.NoCredential && r.Method == http.MethodGet: // nothing was tried, so nothing is refused
			trailOf(r).refused = true
			s.showSignIn(w, r, http.StatusUnauthorized, "")
		case s.admit(r, c, reader) == nil:
			guarded.ServeHTTP(w, r)
		case c.refused == access.Revoked:
			_ = s.sessions().End(sessionSecret(r)) // it would hide the certificate of the machine's next user
			s.showSignIn(w, r, http.StatusUnauthorized, "token.revoked")
		default:
			s.showSignIn(w, r, http.StatusUnauthorized, "signed.out")
		}
	}))
}

// ownPage matches the addresses to which a browser may be sent after signing in.
var ownPage = regexp.MustCompile(`^(/accords/[0-9a-f]+)?/(review|inquiries)/[0-9a-f]*(\?[\w=&-]*)?$`)

// nextPage returns the page that the officer wants after signing in.
func nextPage(r *http.Request, lang string) string {
	for _, address := range []string{r.PostForm.Get("next"), r.RequestURI} {
		if ownPage.MatchString(address) {
			return address
		}
	}
	return "/review/" + lang
}

// showSignIn sends the sign-in form. `problem` is the key of a message, or "".
func (s *api) showSignIn(w http.ResponseWriter, r *http.Request, code int, problem string) {
	f := inquirypage.NewFrame(r, s.Net.Accord, s.Nation, inquirypage.Officer{})
	if problem != "" {
		f.Problem = f.Text(problem)
	}
	w.Header().Set("WWW-Authenticate", "Bearer")
	f.SignIn(w, code, nextPage(r, f.Query))
}

func (s *api) signIn(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, maxJSONBody)
	token := strings.TrimSpace(r.PostFormValue("token"))
	c := s.identify(r, cmp.Or(token, " ")) // an empty token must not fall back on the present session
	if denied := s.admit(r, c, reader); denied != nil {
		problem := "token.wrong"
		if c.refused == access.Revoked {
			problem = "token.revoked"
		}
		s.showSignIn(w, r, denied.status, problem)
		return
	}
	_ = trailOf(r).begin() // it has logged its failure, which must not keep an officer from reading
	errEnd := s.sessions().End(sessionSecret(r))
	secret, err := s.sessions().Begin(token, time.Now())
	if err := errors.Join(errEnd, err); err != nil {
		s.Log.Warn("the officers' sessions cannot be stored", slog.Any("error", err))
	}
	s.audit(r, "an officer signs in")
	http.SetCookie(w, sessionCookie(r, secret))
	http.Redirect(w, r, nextPage(r, ""), http.StatusSeeOther)
}

func (s *api) signOut(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, maxJSONBody)
	_ = r.ParseForm() // the form only names the next page
	c := s.identify(r, "")
	if err := s.sessions().End(sessionSecret(r)); err != nil {
		s.Log.Error("an ended session may return after a restart", slog.Any("error", err))
	}
	if t := trailOf(r); c.session {
		t.caller = c
		_ = t.begin() // it has logged its failure, which must not keep an officer signed in
		s.audit(r, "an officer signs out")
	}
	gone := sessionCookie(r, "")
	gone.MaxAge = -1
	http.SetCookie(w, gone)
	http.Redirect(w, r, nextPage(r, ""), http.StatusSeeOther)
}

// frame returns the frame of a page for an admitted request.
func (s *api) frame(r *http.Request) inquirypage.Frame {
	c := trailOf(r).caller
	o := inquirypage.Officer{Role: string(c.Role), MayAct: c.Role.Includes(access.DutyOfficer), InSession: c.session}
	if c.Name != access.Anonymous {
		o.Name = c.Name
	}
	return inquirypage.NewFrame(r, s.Net.Accord, s.Nation, o)
}
