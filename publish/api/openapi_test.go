package api_test

import (
	"bytes"
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"go.yaml.in/yaml/v3"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a route without a description, a description without a route, and an answer with fields that its
// schema does not name or without fields that it requires.
func TestOpenAPI(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, ledgertest.Inquiring(false))
	w.Night()
	doc, schemas := readOpenAPI(t, w)
	source, err := os.ReadFile("routes.go")
	if err != nil {
		t.Fatal(err)
	}
	var routes []string
	for _, m := range regexp.MustCompile(`\("GET ([^"]+)"`).FindAllStringSubmatch(string(source), -1) {
		routes = append(routes, strings.NewReplacer("{$}", "", "...}", "}").Replace(m[1]))
	}
	var described []string
	for p := range doc["paths"].(map[string]any) {
		described = append(described, p)
	}
	slices.Sort(routes)
	slices.Sort(described)
	if !slices.Equal(routes, described) || len(routes) < 10 {
		t.Errorf("routes   %v\ndescribed %v", routes, described)
	}
	w.Misbehave("DNK", 7)
	w.Decide(w.OpenInquiry(w.AreaRequest()), treaty.Breach, "A")
	covered := w.Cover(treaty.DayOf(w.Now), 20, 3)
	w.Finish()
	v := apitest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts[5]
	validate(t, w, schemas, map[string]string{
		"/v1/verdicts?limit=1": "VerdictList", "/v1/verdicts/" + v.ID.String(): "VerdictView",
		"/v1/checkpoint": "CheckpointView",
		"/v1/barrages":   "BarrageList",
		"/v1/today":      "Front", "/v1/match?time=1999-12-31&place=48.015,37.902": "MatchView",
		"/v1/entries/latest": "Bundle", "/v1/entries/others": "Bundle", "/v1/entries/verdicts?before=0": "Bundle",
		"/v1/complete":            "CompleteView",
		"/v1/coverage/" + covered: "CoverageView", "/v1/coverage/" + covered + "/records": "CoverageRecords",
		"/v1/consultations": "ConsultationList",
		"/v1/consultations/" + apitest.Get[view.ConsultationList](t, w, "/v1/consultations",
			200).Consultations[0].ID.String(): "ConsultationView",
		"/v1/misbehaviour": "MisbehaviourList",
		apitest.Get[view.MisbehaviourList](t, w, "/v1/misbehaviour",
			200).Misbehaviour[0].Links.Entry[:len("/v1/misbehaviour/")+64]: "MisbehaviourView",
		"/v1/incidents/" + v.Verdict.Incident.String() + "?limit=1": "IncidentView", "/v1/network": "NetworkView",
		"/v1/inquiries": "InquiryList", "/v1/verdicts": "VerdictList",
		"/v1/events?month=" + v.Verdict.Time.Date()[:7]: "EventList", "/v1/events/" + v.ID.String(): "Event",
		"/none": "Problem",
	})
}

func readOpenAPI(t *testing.T, w *apitest.World) (map[string]any, *jsonschema.Compiler) {
	var doc map[string]any
	if err := yaml.Unmarshal(w.Request("GET", "/openapi.yaml").Body.Bytes(), &doc); err != nil {
		t.Fatal(err)
	}
	closed(doc["components"])
	schemas := jsonschema.NewCompiler()
	schemas.AssertFormat()
	if err := schemas.AddResource("openapi.json", ledgertest.Must(jsonschema.UnmarshalJSON(bytes.NewReader(ledgertest.Must(json.Marshal(doc)))))); err != nil {
		t.Fatal(err)
	}
	return doc, schemas
}

func validate(t *testing.T, w *apitest.World, schemas *jsonschema.Compiler, schemaByPath map[string]string) {
	for path, name := range schemaByPath {
		got, err := jsonschema.UnmarshalJSON(w.Request("GET", path).Body)
		if err == nil {
			err = ledgertest.Must(schemas.Compile("openapi.json#/components/schemas/" + name)).Validate(got)
		}
		if err != nil {
			t.Errorf("%s: %v", path, err)
		}
	}
}

// Would catch a key of an incursion, an occupation or a reversed breach that its schema does not name.
func TestOpenAPIDescribesAttacks(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Consulting(a)
		treatytest.Inquiring(a)
		ledgertest.ForbidAttacks(a)
	}))
	at := ledgertest.Place(48.01, 37.9)
	w.Judge(treaty.Breach, "A", at, treaty.Hash{})
	day := w.Now.Date()
	w.Cross(at, treaty.Incursion{CameFrom: "B", Vehicles: 20, Major: true, Light: true, ReturnedAt: w.Now})
	d := w.OpenInquiry(w.AreaRequest())
	d.EndedAt = w.Now
	ring := []treaty.Position{d.Position, ledgertest.Place(49.36, 37.9), ledgertest.Place(49.36, 38), d.Position}
	w.Occupy(d, "B", ring)
	w.Publish()
	_, schemas := readOpenAPI(t, w)
	validate(t, w, schemas, map[string]string{
		"/v1/verdicts": "VerdictList", "/v1/today": "Front", "/v1/inquiries": "InquiryList",
		"/v1/events?from=" + day: "EventList", "/v1/consultations": "ConsultationList",
	})
}

// closed makes every object schema reject unknown keys. Clients must tolerate new keys, but this test must not.
func closed(doc any) {
	switch x := doc.(type) {
	case map[string]any:
		if x["properties"] != nil && x["type"] == "object" {
			x["additionalProperties"] = false
		}
		for _, v := range x {
			closed(v)
		}
	case []any:
		for _, v := range x {
			closed(v)
		}
	}
}
