package operator

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"
	"go.yaml.in/yaml/v3"

	"truceline/node/judging"
	"truceline/sensorio"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a route that operator.yaml omits, and a documented route that does not exist.
func TestOperatorAPI(t *testing.T) {
	t.Parallel()
	var doc struct{ Paths map[string]map[string]any }
	if err := yaml.Unmarshal(openAPI, &doc); err != nil {
		t.Fatal(err)
	}
	source, err := os.ReadFile("routes.go")
	if err != nil {
		t.Fatal(err)
	}
	var routes, described []string
	route := regexp.MustCompile(`m\.Handle(?:Func)?\("([A-Z]+ [^"]+)"`)
	for _, m := range route.FindAllStringSubmatch(string(source), -1) {
		routes = append(routes, m[1])
	}
	for path, methods := range doc.Paths {
		for method := range methods {
			described = append(described, strings.ToUpper(method)+" "+path)
		}
	}
	slices.Sort(routes)
	slices.Sort(described)
	if !slices.Equal(routes, described) || len(routes) < 20 {
		t.Errorf("routes    %v\ndescribed %v", routes, described)
	}
}

// Would catch a listener without the routes for SensorThings.
func TestObservationsRoute(t *testing.T) {
	t.Parallel()
	log := slog.New(slog.DiscardHandler)
	l, err := rawlog.Open(rawlog.Config{FS: vfs.NewMem(), Dir: "raw", Log: log})
	if err != nil {
		t.Fatal(err)
	}
	in, err := sensorio.NewIntake(sensorio.IntakeConfig{
		RawLog: l, Clock: sensorio.RealClock(), Registerer: prometheus.NewRegistry(), Log: log,
		Hand:    func(context.Context, []treaty.Detection) error { return nil },
		Sources: []sensorio.SourceConfig{sensorio.PushSource("lines")},
	})
	if err != nil {
		t.Fatal(err)
	}
	h := Handler(Config{Net: treatytest.New(4).Net, Intake: in, Log: log})
	for _, path := range []string{"Observations", "Datastreams(7)/Observations"} {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "http://127.0.0.1:7001/v1/sources/lines/v1.1/"+path,
			http.NoBody))
		if !strings.Contains(w.Body.String(), "takes no Observations") {
			t.Errorf("%s: %d %s", path, w.Code, w.Body)
		}
	}
}

// Would catch a coverage map that is served without the token.
func TestCoverageIsForTheOperator(t *testing.T) {
	t.Parallel()
	token := strings.Repeat("ab", 32)
	h := Handler(Config{Token: token, Listening: func() judging.Listening { return judging.Listening{} }})
	for _, c := range []struct {
		path, token string
		want        int
	}{
		{"/v1/coverage", "", http.StatusUnauthorized},
		{"/v1/coverage", token, http.StatusServiceUnavailable},
		{"/v1/coverage?sensors=1000", token, http.StatusBadRequest},
		{"/v1/coverage?sensors=1&hears_m=9", token, http.StatusBadRequest},
	} {
		r := httptest.NewRequest(http.MethodGet, "http://127.0.0.1"+c.path, http.NoBody)
		r.Header.Set("Authorization", "Bearer "+c.token)
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		if w.Code != c.want {
			t.Errorf("%s: %d %s, want %d", c.path, w.Code, w.Body, c.want)
		}
	}
}
