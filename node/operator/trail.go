package operator

import (
	"cmp"
	"context"
	"errors"
	"log"
	"log/slog"
	"net/http"
	"regexp"
	"strings"
	"time"

	"truceline/node/access"
)

// A trail records one request in the audit log. A request that is tried on several accords has a single trail.
type trail struct {
	http.ResponseWriter
	api     *api // nil in a trail that records nothing
	request *http.Request
	caller  caller
	actID   string // the id of the request's entry in the audit log; empty until that is written
	details map[string]string
	status  int
	// refused is set once the request's refusal has been written to the audit log, or if its status is no refusal.
	refused bool
}

type trailKey struct{}

// trailOf returns a request's audit trail, never nil. A request to the sensors' listener gets a trail that records
// nothing.
func trailOf(r *http.Request) *trail {
	if t, ok := r.Context().Value(trailKey{}).(*trail); ok {
		return t
	}
	return &trail{}
}

// withTrail gives each request a trail, which records it in the audit log, unless an outer handler has done so.
func (s *api) withTrail(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if trailOf(r).api != nil {
			h.ServeHTTP(w, r)
			return
		}
		t := &trail{ResponseWriter: w, api: s, request: r}
		h.ServeHTTP(t, r.WithContext(context.WithValue(r.Context(), trailKey{}, t)))
		t.end() // not deferred: after a panic the result is unknown, and must not be logged
	})
}

func (t *trail) WriteHeader(status int) {
	if t.status == 0 {
		t.status = status
		if status == http.StatusUnauthorized || status == http.StatusForbidden {
			// A refusal that is not in the audit log yet must come from a handler of sensor input, because all other
			// refusals are logged before the header is written.
			t.refuse(access.SensorRefused, status, nil)
		}
	}
	t.ResponseWriter.WriteHeader(status)
}

// Unwrap lets http.ResponseController flush responses and set deadlines.
func (t *trail) Unwrap() http.ResponseWriter { return t.ResponseWriter }

// observerLink matches the secret in an observer's link.
var observerLink = regexp.MustCompile(`/report/.+`)

func (t *trail) entry() access.Entry {
	r, c := t.request, t.caller
	return access.Entry{
		Time: time.Now(), Officer: cmp.Or(c.Name, access.Anonymous), Role: c.Role, Credential: c.Credential,
		Certificate: certificateSubject(r), Address: r.RemoteAddr,
		Request: r.Method + " " + observerLink.ReplaceAllString(r.URL.EscapedPath(), "/report/..."),
	}
}

func certificateSubject(r *http.Request) string {
	if r.TLS == nil || len(r.TLS.PeerCertificates) == 0 {
		return ""
	}
	return access.Subject(r.TLS.PeerCertificates[0])
}

func (t *trail) stored() bool { return t.api != nil && t.api.Access != nil }

// refuse writes the request's first refusal to the audit log, and returns the response to send.
func (t *trail) refuse(reason access.Reason, status int, err error) *denial {
	if t.stored() && !t.refused {
		e := t.entry()
		e.Reason, e.Status, t.refused = reason, status, true
		recordRefusal(t.api.Access.Audit, t.api.Log, e)
	}
	return &denial{status, err}
}

func recordRefusal(audit *access.Log, log *slog.Logger, e access.Entry) {
	withinLimit, err := audit.Refuse(e)
	if withinLimit {
		log.Warn("a request is refused", slog.String("reason", string(e.Reason)), slog.String("by", e.Officer),
			slog.String("address", e.Address))
	}
	if err != nil {
		log.Error("a refusal is not in the audit log yet", slog.Any("error", err))
	}
}

// begin writes the request to the audit log before it is carried out.
func (t *trail) begin() error {
	if !t.stored() || t.actID != "" {
		return nil
	}
	e := t.entry()
	e.Form = formKey(t.request)
	id, err := t.api.Access.Audit.Begin(e)
	if err == nil {
		t.actID = id
	} else if !errors.Is(err, access.ErrFormSpent) {
		t.api.Log.Error("an act is refused, because it cannot be audited", slog.Any("error", err))
	}
	return err
}

// end writes the request's result to the audit log, if `begin` has logged the request.
func (t *trail) end() {
	if t.actID == "" {
		return
	}
	if err := t.api.Access.Audit.End(t.actID, time.Now(), cmp.Or(t.status, http.StatusOK), t.details); err != nil {
		t.api.Log.Error("the result of an act is not in the audit log", slog.Any("error", err))
	}
}

// audit describes the result of a request, for the audit log and in the node's log.
func (s *api) audit(r *http.Request, message string, attrs ...slog.Attr) {
	t := trailOf(r)
	t.details = map[string]string{"what": message}
	for _, a := range attrs {
		t.details[a.Key] = a.Value.String()
	}
	attrs = append(attrs, slog.String("by", cmp.Or(t.caller.Name, access.Anonymous)),
		slog.String("address", r.RemoteAddr))
	if subject := certificateSubject(r); subject != "" {
		attrs = append(attrs, slog.String("certificate", subject))
	}
	if name := claimedName(r); name != "" {
		attrs = append(attrs, slog.String("claims_to_be", name))
	}
	s.Log.LogAttrs(r.Context(), slog.LevelInfo, message, attrs...)
}

// AuditHandshakes makes a server record the client certificates that it refuses. store may be nil.
func AuditHandshakes(srv *http.Server, store *access.Store, nodeLog *slog.Logger) *http.Server {
	if store != nil {
		srv.ErrorLog = log.New(handshakeLog{store.Audit, nodeLog}, "", 0)
	}
	return srv
}

// handshakeLog reads a server's error log, the only place where net/http reports a failed handshake.
type handshakeLog struct {
	audit *access.Log
	log   *slog.Logger
}

var refusedCertificate = regexp.MustCompile(`TLS handshake error from (\S+): (x509: |tls: client didn't provide)`)

func (l handshakeLog) Write(line []byte) (int, error) {
	l.log.Debug(strings.TrimSpace(string(line)))
	if m := refusedCertificate.FindSubmatch(line); m != nil {
		recordRefusal(l.audit, l.log, access.Entry{
			Time: time.Now(), Officer: access.Anonymous, Address: string(m[1]), Request: "TLS handshake",
			Reason: access.BadCertificate,
		})
	}
	return len(line), nil
}
