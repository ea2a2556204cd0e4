package node

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"go.yaml.in/yaml/v3"

	"truceline/node/access"
	"truceline/node/judging"
	"truceline/treaty"
)

// staffed is a node with one officer of each role, who is named after it.
type staffed struct {
	*Node
	t      *testing.T
	dir    string
	tokens map[access.Role]string
}

func staff(t *testing.T, n *Node) *staffed {
	s := &staffed{n, t, t.TempDir(), map[access.Role]string{}}
	var err error
	if n.cfg.Access, err = access.Open(s.dir); err != nil {
		t.Fatal(err)
	}
	n.cfg.OperatorToken = strings.Repeat("ab", 32)
	if err := n.openOperator(); err != nil {
		t.Fatal(err)
	}
	for _, role := range []access.Role{access.Read, access.DutyOfficer, access.Administrator} {
		if _, s.tokens[role], err = n.cfg.Access.Officers.Add(string(role), role, nil, time.Now()); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

// ask sends a request such as "GET /" to the operator's listener, and returns the status.
func (s *staffed) ask(request, token, form string, certificates ...*x509.Certificate) int {
	method, path, _ := strings.Cut(request, " ")
	r, w := httptest.NewRequest(method, "http://127.0.0.1"+path, strings.NewReader(form)), httptest.NewRecorder()
	r.Header.Set("From", "the minister")
	if form != "" {
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	if certificates != nil {
		r.TLS = &tls.ConnectionState{PeerCertificates: certificates}
	}
	s.operatorListener().ServeHTTP(w, r)
	return w.Code
}

// expect checks the status of a request, and the name and reason of the audit log's last entry.
func (s *staffed) expect(got, status int, officer string, reason access.Reason) {
	s.t.Helper()
	x, err := s.cfg.Access.Audit.Read(access.Query{Limit: 1})
	if err != nil || len(x.Entries) == 0 {
		s.t.Fatal(x, err)
	}
	if e := x.Entries[0]; got != status || e.Status != status || e.Officer != officer || e.Reason != reason {
		s.t.Errorf("status %d and %+v, want %d, %s, %q", got, e, status, officer, reason)
	}
}

// revoke revokes an officer's credential, and checks the operator's last entry in the audit log. That need not be the
// log's last entry, because the officer's open page keeps polling and is now refused.
func (s *staffed) revoke(name string) {
	s.t.Helper()
	request := "DELETE /v1/officers/" + name
	status := s.ask(request, s.cfg.OperatorToken, "")
	x, err := s.cfg.Access.Audit.Read(access.Query{Officer: access.Operator, Limit: 1})
	if err != nil || len(x.Entries) == 0 {
		s.t.Fatal(x, err)
	}
	if e := x.Entries[0]; status != http.StatusOK || e.Status != status || e.Request != request || e.Reason != "" {
		s.t.Errorf("%s: status %d and %+v", request, status, e)
	}
}

// Would catch a documented route that admits a lower role or refuses a sufficient one, also below /accords/.
func TestRoles(t *testing.T) {
	s := staff(t, openNode(t, isolatedConfig(t, vfs.NewMem())))
	var doc struct {
		Paths map[string]map[string]struct {
			Security []struct{ Operator []access.Role }
		}
	}
	text, err := os.ReadFile("operator/operator.yaml")
	if err := cmp.Or(err, yaml.Unmarshal(text, &doc)); err != nil || len(doc.Paths) == 0 {
		t.Fatalf("%d documented routes: %v", len(doc.Paths), err)
	}
	for pattern, operations := range doc.Paths {
		path := regexp.MustCompile(`{\w+}`).ReplaceAllString(pattern, treaty.HashOf(nil).String())
		for method, operation := range operations {
			if len(operation.Security) == 0 {
				continue
			}
			request := strings.ToUpper(method) + " /accords/" + s.cfg.Net.Digest.String() + path
			s.expect(s.ask(request, "", ""), http.StatusUnauthorized, access.Anonymous, access.NoCredential)
			for role, token := range s.tokens {
				switch status := s.ask(request, token, ""); {
				case !role.Includes(operation.Security[0].Operator[0]):
					s.expect(status, http.StatusForbidden, string(role), access.InsufficientRole)
				case status == http.StatusUnauthorized || status == http.StatusForbidden:
					t.Errorf("%s: %s gets %d", request, role, status)
				case method != "get":
					s.expect(status, status, string(role), "")
				}
			}
		}
	}
	s.expect(s.ask("POST /v1/redrive", "guessed", ""), http.StatusUnauthorized, access.Anonymous, access.WrongToken)
}

// Would catch a revoked token or certificate that still opens a route, alone or with another credential.
func TestRevocation(t *testing.T) {
	s := staff(t, openNode(t, isolatedConfig(t, vfs.NewMem())))
	certificate := &x509.Certificate{
		Subject: pkix.Name{CommonName: "Ines"}, RawSubjectPublicKeyInfo: []byte{1}, NotAfter: time.Now().Add(time.Hour),
	}
	if _, _, err := s.cfg.Access.Officers.Add("ines", access.DutyOfficer, certificate, time.Now()); err != nil {
		t.Fatal(err)
	}
	const act = "POST /v1/review/stop"
	token := s.tokens[access.DutyOfficer]
	s.expect(s.ask(act, "", "", certificate), http.StatusOK, "ines", "")
	s.expect(s.ask(act, token, ""), http.StatusOK, "duty-officer", "")
	s.expect(s.ask(act, "", "", &x509.Certificate{Subject: certificate.Subject}), http.StatusUnauthorized,
		access.Anonymous, access.NoCredential)
	s.revoke("ines")
	s.revoke("duty-officer")
	for _, request := range []string{act, "GET /v1/status", "GET /ledger/v1/verdicts", "GET /review/"} {
		s.expect(s.ask(request, token, ""), http.StatusUnauthorized, "duty-officer", access.Revoked)
		s.expect(s.ask(request, s.cfg.OperatorToken, "", certificate), http.StatusUnauthorized, "ines", access.Revoked)
	}
}

// Would catch a form that lets a reader decide or believes a typed name, and a decision that is not audited.
func TestDecisionHasTheAuthenticatedName(t *testing.T) {
	n, incident := nodeWithPendingReview(t)
	s := staff(t, n)
	briefing, err := n.inspector.Briefing(incident)
	if err != nil {
		t.Fatal(err)
	}
	request, token := "POST /review/"+incident.String(), s.tokens[access.DutyOfficer]
	form := url.Values{
		"choice": {"decline"}, "officer": {"the minister"}, "why": {"thunder"}, "seen": {judging.SeenOf(briefing.Own).String()},
	}.Encode()
	s.expect(s.ask(request, s.tokens[access.Read], form), http.StatusForbidden, "read", access.InsufficientRole)
	page := httptest.NewRequest(http.MethodGet, "http://127.0.0.1/review/"+incident.String(), nil)
	w := httptest.NewRecorder()
	page.Header.Set("Authorization", "Bearer "+token)
	s.operator.ServeHTTP(w, page)
	if body := w.Body.String(); !strings.Contains(body, `readonly value="duty-officer"`) ||
		strings.Contains(body, `name="token"`) {
		t.Errorf("the form does not know the officer:\n%s", body)
	}

	folder := filepath.Join(s.dir, access.Folder)
	if os.Rename(folder, folder+".away") != nil || os.WriteFile(folder, nil, 0o600) != nil {
		t.Fatal("the audit log stays writable")
	}
	status := s.ask(request, token, form)
	if _, err := n.member.Evidence().Decision(incident); err == nil || status != http.StatusServiceUnavailable {
		t.Errorf("without an audit log: status %d, decided: %v", status, err == nil)
	}
	if os.Remove(folder) != nil || os.Rename(folder+".away", folder) != nil {
		t.Fatal("the audit log is not back")
	}

	s.expect(s.ask(request, token, form), http.StatusOK, "duty-officer", "")
	if d, err := n.member.Evidence().Decision(incident); err != nil || d.Officer != "duty-officer" {
		t.Errorf("%+v, %v", d, err)
	}
}
