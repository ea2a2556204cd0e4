package operator

import (
	"context"
	"fmt"
	"net/http"

	"truceline/node/access"
)

// A permission specifies who may use a route. Its zero value denies all requests.
type permission struct {
	role access.Role
	// `open` reports whether the route needs no credential at present. It may be nil.
	open func(*api) bool
	// If `basic` is set, the route also accepts the token as the password of HTTP basic authentication, for browsers.
	basic bool
	// audited means that a request is written to the audit log before its handler runs.
	audited bool
}

var (
	// The permission `anybody` requires no credential. It is for the status, and for sensor input, whose handlers check
	// their own credentials.
	anybody = permission{role: access.Read, open: func(*api) bool { return true }}
	// readerIfHidden is for routes that show sensor positions. It requires a credential only if HideSensors is set.
	readerIfHidden   = permission{role: access.Read, basic: true, open: func(s *api) bool { return !s.HideSensors }}
	reader           = permission{role: access.Read}
	auditedReader    = permission{role: access.Read, audited: true}
	dutyOfficer      = permission{role: access.DutyOfficer}
	dutyAct          = permission{role: access.DutyOfficer, audited: true}
	administrator    = permission{role: access.Administrator}
	administratorAct = permission{role: access.Administrator, audited: true}
)

// A router is a ServeMux whose every route has a permission.
type router struct {
	api         *api
	mux         *http.ServeMux
	permissions map[string]permission // by pattern
}

func (s *api) newRouter() *router { return &router{s, http.NewServeMux(), map[string]permission{}} }

func (m *router) HandleFunc(pattern string, p permission, h http.HandlerFunc) {
	m.Handle(pattern, p, h)
}

func (m *router) Handle(pattern string, p permission, h http.Handler) {
	m.permissions[pattern] = p
	m.mux.Handle(pattern, m.api.require(p, h))
}

// handleSignIn adds a page that shows an unauthenticated caller a sign-in form instead of an error. The page must check
// the credential itself, with api.mayRead.
func (m *router) handleSignIn(pattern string, h http.Handler) {
	m.permissions[pattern] = reader
	m.mux.Handle(pattern, h)
}

// mayRead reports whether a request has a valid credential. It writes a wrong or revoked credential to the audit log.
func (s *api) mayRead(r *http.Request) bool {
	c := s.identify(r, bearerToken(r))
	return c.refused != access.NoCredential && s.admit(r, c, reader) == nil
}

// require serves only the requests that p admits.
func (s *api) require(p permission, h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		token := bearerToken(r)
		if p.basic {
			token = browserToken(r)
		}
		c := s.identify(r, token)
		if d := s.admit(r, c, p); d != nil {
			if d.status == http.StatusUnauthorized {
				if p.basic {
					w.Header().Add("WWW-Authenticate", `Basic realm="any user name; the password is your token"`)
				}
				w.Header().Add("WWW-Authenticate", "Bearer")
			}
			writeError(w, d.status, d.err)
			return
		}
		if r.Method == http.MethodGet && (c.named() || c.holder.Name != "") {
			ctx, cancel := context.WithCancel(r.Context())
			defer cancel()
			go func() { // Cancel the request if the officer is revoked, so that a running event stream ends too.
				if s.Access.Officers.AwaitRevocation(ctx, c.Officer, c.holder) {
					cancel()
				}
			}()
			r = r.WithContext(ctx)
		}
		h.ServeHTTP(w, r)
	})
}

// A denial is the response to a request that is not admitted.
type denial struct {
	status int
	err    error
}

// admit decides whether a caller may proceed, and returns nil if so. It writes a refusal to the audit log, and also an
// admitted request if p is audited.
func (s *api) admit(r *http.Request, c caller, p permission) *denial {
	t := trailOf(r)
	t.caller = c
	switch open := p.open != nil && p.open(s); {
	case c.refused == access.Revoked:
		return t.refuse(access.Revoked, http.StatusUnauthorized,
			fmt.Errorf("the %s of %s is revoked: ask an administrator for a new one", c.Credential, c.Name))
	case open:
	case c.refused == access.WrongToken:
		return t.refuse(c.refused, http.StatusUnauthorized, fmt.Errorf("the token is wrong: %s", tokenAdvice))
	case c.refused != "":
		return t.refuse(c.refused, http.StatusUnauthorized,
			fmt.Errorf("this needs the operator's token or an officer's: %s", tokenAdvice))
	case !c.Role.Includes(p.role):
		return t.refuse(access.InsufficientRole, http.StatusForbidden,
			fmt.Errorf("this needs the role %s, and %s has the role %s: ask an administrator", p.role, c.Name, c.Role))
	}
	if !p.audited {
		return nil
	}
	if err := t.begin(); err != nil {
		return &denial{http.StatusServiceUnavailable, fmt.Errorf("nothing was done: %w; check the node's disk", err)}
	}
	return nil
}

const tokenAdvice = "set TRUCELINE_TOKEN_FILE to the file with your token, or give the truceline command " +
	"--dir FOLDER, the node's folder, which has " + TokenFile + "; a program sends Authorization: Bearer TOKEN"
