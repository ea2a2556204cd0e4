package arch

import (
	"slices"
	"strings"
	"testing"
)

// attributionLayers lists the layers of package attribution, lowest first. A package may import only lower layers.
// sound imports sight, because one fit locates a shot from both arrivals and sight lines. Only judge weighs the results
// of both.
var attributionLayers = [][]string{
	{"attribution/num"},
	{"attribution/ballistic", "attribution/event", "attribution/ground", "attribution/internal/outgoing", "attribution/weapon"},
	{"attribution/internal/gunfire", "attribution/internal/motion"},
	{"attribution/sight", "attribution/internal/flight"},
	{"attribution/sound"},
	{"attribution/judge"},
	{"attribution"},
}

// besideAttribution lists the packages that no layer may import: barrage groups verdicts for readers, cover computes
// where fire would be detected, and worldtest serves tests.
var besideAttribution = []string{"publish/barrage", "attribution/cover", "attribution/worldtest"}

// attributionError returns the reason why an import within attribution violates its layers, or "" if it is allowed.
func attributionError(pkg, target string) string {
	part := func(p string) string {
		if in(p, "attribution/internal") {
			return p
		}
		return strings.Join(strings.Split(p+"/", "/")[:2], "/")
	}
	layer := func(p string) int {
		return slices.IndexFunc(attributionLayers, func(l []string) bool {
			return slices.Contains(l, strings.TrimSuffix(part(p), "/"))
		})
	}
	switch {
	case part(pkg) == part(target) || in(pkg, besideAttribution...):
		return ""
	case in(target, besideAttribution...):
		return "no verdict may depend on it"
	case layer(pkg) < 0 || layer(target) < 0:
		return "it is in none of attributionLayers: add it to a layer"
	case layer(target) >= layer(pkg):
		return "only lower layers may be imported: the search for events must not depend on which party would be blamed"
	}
	return ""
}

// Would catch a search for events that depends on the accord's judgement of them, and packages that depend on each
// other.
func TestAttributionLayers(t *testing.T) {
	for _, s := range sources(t) {
		if s.test || !in(s.pkg, "attribution") {
			continue
		}
		for _, i := range s.imports {
			if !i.ours || !in(i.path, "attribution") {
				continue
			}
			if why := attributionError(s.pkg, i.path); why != "" {
				t.Errorf("%s:%d imports %s: %s", s.path, i.line, i.path, why)
			}
		}
	}
	for _, c := range []struct {
		pkg, target string
		ok          bool
	}{
		{"attribution", "attribution/judge", true},
		{"attribution/judge", "attribution", false},
		{"attribution/judge", "attribution/sound", true},
		{"attribution/sound", "attribution/judge", false},
		{"attribution/sound", "attribution/sight", true},
		{"attribution/sight", "attribution/sound", false},
		{"attribution/event", "attribution/ground", false},
		{"attribution/sight", "attribution/worldtest", false},
		{"attribution/worldtest", "attribution/event", true},
		{"attribution/ballistic/firing", "attribution/ballistic", true},
		{"attribution/sound", "attribution/locate", false},
	} {
		if why := attributionError(c.pkg, c.target); (why == "") != c.ok {
			t.Errorf("%s imports %s: allowed %v, want %v; %s", c.pkg, c.target, why == "", c.ok, why)
		}
	}
}
