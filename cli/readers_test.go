package cli_test

import (
	"context"
	"encoding/binary"
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"
	"go.yaml.in/yaml/v3"

	"truceline/cli"
)

// An answer is what a route or a command says of a shelling. Its question is the address or the command line.
type answer struct{ question, text string }

// These routes give signed bytes, files or the node's own state.
var withoutFindings = regexp.MustCompile(`/(entry|proof|records|checkpoint|policy|complete|accord|founding|network)$|` +
	`^/(tile|web|metrics|healthz|openapi|observer|v1/(entries|anchors|consistency|post-quantum|misbehaviour))`)

// answers asks every route with each of its filters, and runs every command that reads a node's ledger.
func (s *shelling) answers() map[string]answer {
	node, all := s.node, map[string]answer{}
	add := func(question, text string) { all[question] = answer{question, text} }
	for _, address := range s.addresses() {
		add(address, s.get(address))
	}
	dir := s.TempDir()
	for name, runs := range s.commands(dir) {
		for _, args := range runs {
			text := exits(s.T, 0, append(strings.Fields(name+" "+args), "--from", node)...)
			if name == "consultation export" {
				text = briefingText(dir+"/case") + s.verifyCase(s.T, 0, dir+"/case")
			} else if name == "verdict dossier" {
				text = plain(string(must(os.ReadFile(dir + "/dossier.html"))))
			}
			text = strings.NewReplacer(dir, "", node, "").Replace(strings.Join(strings.Fields(text), " "))
			add(strings.ReplaceAll(name+" "+args, dir, ""), text)
		}
	}
	return all
}

// commands returns the arguments with which to run each command. It fails if the program has a further one.
func (s *shelling) commands(dir string) map[string][]string {
	id, day := s.rounds[0].ID.String(), s.rounds[0].Time.Date()
	must(0, os.WriteFile(dir+"/founding", s.Founding(), 0o644))
	must(0, os.WriteFile(dir+"/list.csv", fmt.Appendf(nil, "time,lat,lon\n%s,47.95,37.9\n", midnight), 0o644))
	verified := " --policy " + dir + "/founding --checkpoint " + dir + "/seen"
	runs := map[string][]string{
		"verdict list": {
			"", "--party A", "--party A" + verified, "--outcome WITHDRAWN", "--events", "--events --party A",
			"--events --party A --json", "--barrages", "--barrages --party A",
		},
		"verdict show": {id}, "verdict export": {id + " --dir " + dir},
		"verdict dossier": {id + " --out " + dir + "/dossier.html"},
		"verdict match":   {dir + "/list.csv" + verified}, "report": {"--day " + day, "--format csv --day " + day},
		"consultation list": {""}, "consultation show": {s.consultation.String()},
		"consultation export": {s.consultation.String() + " --out " + dir + "/case"},
		"verdict wait":        {"--outcome INCONCLUSIVE"},
		// These show no finding, serve the routes, try out a draft's triggers, or write to the ledger.
		"verdict withdraw": nil, "accord ask": nil,
		"consultation protect": nil, "coverage export": nil,
		"misbehaviour list": nil, "misbehaviour show": nil, "observe": nil,
	}
	var walk func(prefix string, commands []*ucli.Command)
	walk = func(prefix string, commands []*ucli.Command) {
		for _, c := range commands {
			walk(prefix+c.Name+" ", c.Subcommands)
			if _, known := runs[prefix+c.Name]; !known && slices.ContainsFunc(c.Flags, func(f ucli.Flag) bool {
				text, ok := f.(*ucli.StringFlag)
				return ok && text.Usage == "`URL` of any node's public API"
			}) {
				s.Errorf("add the command %s%s to this test", prefix, c.Name)
			}
		}
	}
	walk("", cli.App().Commands)
	return runs
}

type parameter struct {
	Ref      string `yaml:"$ref"`
	Name, In string
	Required bool
	Schema   schema
}

type schema struct {
	Ref  string `yaml:"$ref"`
	Enum []string
}

var description struct {
	Paths map[string]struct {
		Parameters []parameter
		Get        struct {
			Summary    string
			Parameters []parameter
		}
	}
	Components struct {
		Parameters map[string]parameter
		Schemas    map[string]schema
	}
}

// parametersOf returns the parameters that openapi.yaml gives a route.
func parametersOf(route string) (all []parameter) {
	described, parts := description.Paths[route], description.Components
	if _, other, ok := strings.Cut(described.Get.Summary, "takes the filters of "); ok {
		all = parametersOf(other[:strings.Index(other, ",")])
	}
	for _, p := range slices.Concat(described.Parameters, described.Get.Parameters) {
		if name, ok := strings.CutPrefix(p.Ref, "#/components/parameters/"); ok {
			p = parts.Parameters[name]
		}
		if name, ok := strings.CutPrefix(p.Schema.Ref, "#/components/schemas/"); ok {
			p.Schema = parts.Schemas[name]
		}
		all = append(all, p)
	}
	return all
}

// addresses returns each route of openapi.yaml, alone and with each value of each filter.
func (s *shelling) addresses() []string {
	if description.Paths == nil {
		must(0, yaml.Unmarshal([]byte(s.get("/openapi.yaml")), &description))
	}
	all := []string{"/events?status=withdrawn&party=A", "/allegation?place=47.95,37.9&day=" + midnight.Date()}
	for route := range description.Paths {
		if withoutFindings.MatchString(route) {
			continue
		}
		bases, filters := []string{route + "?"}, []string{""}
		for _, p := range parametersOf(route) {
			var filled []string
			for _, value := range s.valuesOf(route, p) {
				for _, base := range bases {
					filled = append(filled, strings.Replace(base, "{"+p.Name+"}", value, 1))
					if p.In == "query" {
						filled[len(filled)-1] += p.Name + "=" + value + "&"
					}
				}
				if !p.Required && p.In == "query" {
					filters = append(filters, p.Name+"="+value)
				}
			}
			if p.Required || route == "/v1/stream" && p.Name == "from" {
				bases = filled
			}
		}
		for _, base := range bases {
			for _, filter := range filters {
				all = append(all, strings.TrimRight(base+filter, "?&"))
			}
		}
	}
	return all
}

// valuesOf returns the values of a parameter that concern the shelling.
func (s *shelling) valuesOf(route string, p parameter) []string {
	first, days := s.rounds[0], []string{s.rounds[0].Time.Date(), midnight.Date()}
	switch {
	case p.Name == "lang" || p.Name == "before" || p.In == "header":
		return nil
	case p.Schema.Enum != nil:
		return p.Schema.Enum
	case p.Name == "from" && (route == "/v1/stream" || route == "/v1/incidents/{id}"):
		return []string{"0"}
	case p.Name == "id" && strings.Contains(route, "consultation"):
		return []string{s.consultation.String()}
	case p.Name == "id" && strings.Contains(route, "inquir"):
		return []string{s.request(first).ID().String()}
	case p.Name == "id" && strings.Contains(route, "incident"):
		return []string{first.Verdict.Incident.String()}
	}
	values, known := map[string][]string{
		"id": {first.ID.String(), s.rounds[2].ID.String()}, "event": {first.ID.String()}, "figure": {"chart", "map"},
		"day": days, "from": days, "since": days, "until": days, "time": days[1:], "month": {days[0][:7]},
		"party": {"A"}, "origin": {"A"}, "clause": {"1"}, "current": {"true"}, "corrected": {"true"}, "limit": {"20"},
		"place": {"47.95,37.9", "48.03,37.9"}, "near": {"47.95,37.9,2"}, "bbox": {"37.8,47.9,38,48.1"},
		"kind": {"artillery"},
	}[p.Name]
	if !known {
		s.Errorf("%s: add the parameter %s to this test", route, p.Name)
	}
	return values
}

// recorder ends a stream after its second write, which has all past verdicts.
type recorder struct {
	*httptest.ResponseRecorder
	cancel func()
}

func (r recorder) Write(b []byte) (int, error) {
	if r.Body.Len() > 0 && r.Header().Get("Content-Type") == "text/event-stream" {
		r.cancel()
	}
	return r.ResponseRecorder.Write(b)
}

func (recorder) SetWriteDeadline(time.Time) error { return nil }
func (recorder) SetReadDeadline(time.Time) error  { return nil }

// get returns the text of an answer. That of a picture is its description.
func (s *shelling) get(address string) string {
	ctx, cancel := context.WithCancel(s.Context())
	defer cancel()
	w := recorder{httptest.NewRecorder(), cancel}
	s.server.Handler().ServeHTTP(w, httptest.NewRequestWithContext(ctx, "GET", address, nil))
	switch kind := w.Header().Get("Content-Type"); {
	case w.Code >= http.StatusInternalServerError:
		s.Errorf("%s: %d %s", address, w.Code, w.Body)
	case w.Code >= http.StatusBadRequest: // such as a parameter that needs another
		return ""
	case w.Header().Get("Location") != "":
		return s.get(must(must(http.NewRequest("GET", address, nil)).URL.Parse(w.Header().Get("Location"))).String())
	case kind == "image/png":
		const chunk = 33 // the first after the header
		return string(w.Body.Bytes()[chunk+8:][:binary.BigEndian.Uint32(w.Body.Bytes()[chunk:])])
	case strings.HasPrefix(kind, "text/html"):
		return plain(w.Body.String())
	case w.Header().Get("X-Truceline-Corrections") != "":
		return "X-Truceline-Corrections: " + w.Header().Get("X-Truceline-Corrections") + "\n" + w.Body.String()
	}
	return w.Body.String()
}

var isolates = strings.NewReplacer("\u2068", "", "\u2069", "")

// plain returns a page's body with its links and the map's data, but without the map's drawing.
func plain(page string) string {
	_, body, _ := strings.Cut(page, "<body")
	if above, drawing, ok := strings.Cut(body, `<div id="map" data-content`); ok {
		body = above + drawing[:strings.Index(drawing, "<svg")] + drawing[strings.Index(drawing, "<figcaption"):]
	}
	return strings.Join(strings.Fields(html.UnescapeString(isolates.Replace(body))), " ")
}
