package operator

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"truceline/node/access"
)

// A permission specifies who may use a route. Its zero value denies all requests.
type permission struct {
	role access.Role
	// `program` is the program whose token the route accepts too, if any.
	program string
	// localInExercise means that under an exercise a caller on the node's machine needs no credential.
	localInExercise bool
	// `open` means that the handler decides what a caller without a credential gets.
	open bool
	// audited means that a request is written to the audit log before its handler runs.
	audited bool
}

var (
	// The permission `anybody` is for routes that show nothing, and for those whose handlers check a credential.
	anybody = permission{role: access.Read, open: true}
	monitor = permission{role: access.Read, program: monitorProgram, localInExercise: true}
	// `sender` is for detections that come without a source's own token.
	sender           = permission{role: access.Administrator, program: sensorProgram, localInExercise: true}
	localReader      = permission{role: access.Read, localInExercise: true}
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

// require serves only the requests that p admits.
func (s *api) require(p permission, h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c := s.identify(r, bearerToken(r))
		if d := s.admit(r, c, p); d != nil {
			if d.status == http.StatusUnauthorized {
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
	switch {
	case c.refused == access.Revoked:
		return t.refuse(access.Revoked, http.StatusUnauthorized,
			fmt.Errorf("the %s of %s is revoked: ask an administrator for a new one", c.Credential, c.Name))
	case c.refused == "" && r.URL.Query().Has("as") && r.URL.Query().Get("as") != c.Name:
		// A page names the officer whom it shows. Another tab may since have signed out, or signed somebody else in.
		return t.refuse(access.OtherOfficer, http.StatusUnauthorized,
			fmt.Errorf("nothing was signed: the page was shown to another officer than %s; reload it", c.Name))
	case p.open, s.grants(r, c, p):
	case c.refused == access.WrongToken:
		return t.refuse(c.refused, http.StatusUnauthorized, fmt.Errorf("the token is wrong: %s", p.advice()))
	case c.refused != "":
		return t.refuse(c.refused, http.StatusUnauthorized,
			fmt.Errorf("this needs a token: %s", p.advice()))
	case c.isProgram():
		return t.refuse(access.InsufficientRole, http.StatusForbidden,
			fmt.Errorf("%s can only post detections, and %s only read the status and the metrics: %s",
				SensorTokenFile, MonitorTokenFile, tokenAdvice))
	case !c.Role.Includes(p.role):
		return t.refuse(access.InsufficientRole, http.StatusForbidden,
			fmt.Errorf("this needs the role %s, and %s has the role %s: ask an administrator", p.role, c.Name, c.Role))
	}
	if !p.audited {
		return nil
	}
	if err := t.begin(); err != nil {
		if errors.Is(err, access.ErrFormSpent) {
			return &denial{http.StatusConflict, err}
		}
		return &denial{http.StatusServiceUnavailable, fmt.Errorf("nothing was done: %w; check the node's disk", err)}
	}
	return nil
}

// grants reports whether p admits the caller of a request.
func (s *api) grants(r *http.Request, c caller, p permission) bool {
	return c.Role.Includes(p.role) || c.isProgram() && c.Name == p.program ||
		p.localInExercise && c.refused != access.Revoked && s.Net.Accord.Exercise && isLocal(r)
}

// advice tells a caller which token to send.
func (p permission) advice() string {
	if p.program == "" {
		return tokenAdvice
	}
	file := map[string]string{sensorProgram: SensorTokenFile, monitorProgram: MonitorTokenFile}[p.program]
	return "send Authorization: Bearer TOKEN, with the token in " + file + " of the node's folder, " +
		"or give the truceline command --dir FOLDER"
}

const tokenAdvice = "set TRUCELINE_TOKEN_FILE to the file with your token, or give the truceline command " +
	"--dir FOLDER, the node's folder, which has " + TokenFile + "; a program sends Authorization: Bearer TOKEN"
