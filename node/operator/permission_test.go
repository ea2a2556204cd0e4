package operator

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"truceline/node/access"
)

// Would catch a route without a role, one whose role differs from operator.yaml, one that is open by mistake, and an
// act that a reader may do or that is not audited.
func TestEveryRouteHasARole(t *testing.T) {
	t.Parallel()
	var doc struct {
		Paths map[string]map[string]struct {
			Security []struct{ Operator []access.Role }
		}
	}
	if err := yaml.Unmarshal(openAPI, &doc); err != nil {
		t.Fatal(err)
	}
	open := []string{
		"GET /{$}", "GET /healthz", "GET /inquiries/assets/{name}",
		"GET /review/sign-in", "POST /review/sign-in", "POST /review/sign-out",
	}
	s := &api{}
	forSensors := s.sensorRoutes(true).permissions
	for _, m := range []*router{s.routes(), s.archiveRoutes()} {
		for pattern, p := range m.permissions {
			if _, ok := forSensors[pattern]; ok {
				continue
			}
			method, path, hasMethod := strings.Cut(pattern, " ")
			acts := hasMethod && method != http.MethodGet && !slices.Contains(open, pattern)
			operation, documented := doc.Paths[path][strings.ToLower(method)]
			switch {
			case !p.role.Includes(access.Read):
				t.Errorf("%s has no role", pattern)
			case acts && !(p.audited && p.role.Includes(access.DutyOfficer)):
				t.Errorf("%s acts, but has %+v", pattern, p)
			case !acts && p.open != slices.Contains(open, pattern):
				t.Errorf("%s is wrongly open or closed", pattern)
			case documented && len(operation.Security) == 0 && !p.open:
				t.Errorf("operator.yaml omits the role of %s", pattern)
			case len(operation.Security) > 0 && !slices.Equal(operation.Security[0].Operator, []access.Role{p.role}):
				t.Errorf("%s needs %s, but operator.yaml says %v", pattern, p.role, operation.Security)
			}
		}
	}
}

// Would catch an act that is recorded only afterwards, and a stream that outlasts its reader's revocation.
func TestOrderOfAdmission(t *testing.T) {
	t.Parallel()
	store, err := access.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	_, token, err := store.Officers.Add("ines", access.Read, nil, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	s := &api{Config: Config{Token: strings.Repeat("ab", 32), Access: store, Log: slog.New(slog.DiscardHandler)}}
	served := false
	h := s.withTrail(s.require(auditedReader, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if x, err := store.Audit.Read(access.Query{Officer: "ines"}); err != nil || len(x.Entries) != 1 {
			t.Errorf("before the act the log has %+v, %v", x, err)
		}
		if _, err := store.Officers.Revoke("ines", time.Now()); err != nil {
			t.Fatal(err)
		}
		select {
		case <-r.Context().Done():
			served = true
		case <-time.After(time.Minute):
		}
	})))
	r := httptest.NewRequest(http.MethodGet, "/", http.NoBody)
	r.Header.Set("Authorization", "Bearer "+token)
	if h.ServeHTTP(httptest.NewRecorder(), r); !served {
		t.Error("the request was refused, or did not end")
	}
}
