package operator

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strconv"
	"time"

	"truceline/node/access"
)

// NewOfficer is the request to add an officer.
type NewOfficer struct {
	Name string `json:"name"`
	Role string `json:"role"`
	// Certificate is a client certificate in PEM. Without it the officer gets a token.
	Certificate string `json:"certificate,omitempty"`
}

// OfficerAdded is a new officer. The token is shown only here.
type OfficerAdded struct {
	access.Officer
	Token string `json:"token,omitempty"`
}

// AddTo adds the officer to a list. It returns access.ErrInvalid if the request is at fault.
func (n NewOfficer) AddTo(officers *access.Officers) (added OfficerAdded, err error) {
	role, err := access.ParseRole(n.Role)
	var certificate *x509.Certificate
	if err == nil && n.Certificate != "" {
		certificate, err = parseCertificate(n.Certificate)
	}
	if err != nil {
		return added, fmt.Errorf("%w: %w", access.ErrInvalid, err)
	}
	added.Officer, added.Token, err = officers.Add(n.Name, role, certificate, time.Now())
	return added, err
}

func parseCertificate(text string) (*x509.Certificate, error) {
	block, _ := pem.Decode([]byte(text))
	if block == nil || block.Type != "CERTIFICATE" {
		return nil, errors.New("the certificate is not in PEM: convert it with openssl x509")
	}
	return x509.ParseCertificate(block.Bytes)
}

// withStore serves a route of the officers or the audit log, if the node has them.
func (s *api) withStore(h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if s.Access == nil {
			writeError(w, http.StatusConflict, errors.New("this node has no officers and no audit log: "+
				"the program that embeds it must set Config.Access"))
			return
		}
		w.Header().Set("Cache-Control", "no-store")
		h(w, r)
	}
}

func (s *api) getOfficers(w http.ResponseWriter, _ *http.Request) {
	writeJSON(w, http.StatusOK, s.Access.Officers.List())
}

func (s *api) postOfficer(w http.ResponseWriter, r *http.Request) {
	var request NewOfficer
	if !readJSON(w, r, "officer", &request) {
		return
	}
	switch added, err := request.AddTo(s.Access.Officers); {
	case errors.Is(err, access.ErrInvalid):
		writeError(w, http.StatusBadRequest, err)
	case err != nil:
		writeError(w, http.StatusInternalServerError, err)
	default:
		s.audit(r, "an officer is added", slog.String("name", added.Name), slog.String("role", string(added.Role)),
			slog.String("credential", added.Credential))
		writeJSON(w, http.StatusOK, added)
	}
}

func (s *api) deleteOfficer(w http.ResponseWriter, r *http.Request) {
	switch revoked, err := s.Access.Officers.Revoke(r.PathValue("name"), time.Now()); {
	case errors.Is(err, access.ErrUnknown):
		writeError(w, http.StatusNotFound, err)
	case err != nil:
		writeError(w, http.StatusInternalServerError, err)
	default:
		s.audit(r, "an officer is revoked", slog.String("name", revoked.Name))
		writeJSON(w, http.StatusOK, revoked)
	}
}

func (s *api) getAudit(w http.ResponseWriter, r *http.Request) {
	values := r.URL.Query()
	q := access.Query{Officer: values.Get("officer"), OnlyRefusals: values.Get("refused") == "true"}
	var err error
	if text := values.Get("limit"); text != "" {
		if q.Limit, err = strconv.Atoi(text); err != nil || q.Limit < 0 {
			err = fmt.Errorf("limit: %.20q is not a number of entries", text)
		}
	}
	for name, at := range map[string]*time.Time{"since": &q.Since, "until": &q.Until} {
		if text := values.Get(name); text != "" && at.UnmarshalText([]byte(text)) != nil {
			err = fmt.Errorf("%s is %.40q: write a moment such as 2026-12-20T03:00:00Z", name, text)
		}
	}
	if err != nil {
		writeError(w, http.StatusBadRequest, err)
		return
	}
	extract, err := s.Access.Audit.Read(q)
	writeResult(w, extract, err)
}
