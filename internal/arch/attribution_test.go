package arch

import (
	"slices"
	"strings"
	"testing"
)

// attributionLayers are those of package attribution, the lowest first. A package imports those of lower layers only.
// One fit places a shot by what was heard and by sight lines, so sound needs sight, and sight knows nothing of sound;
// judge alone weighs what both found.
var attributionLayers = [][]string{
	{"attribution/num"},
	{"attribution/ballistic", "attribution/event", "attribution/ground", "attribution/internal/outgoing", "attribution/weapon"},
	{"attribution/internal/motion"},
	{"attribution/sight", "attribution/internal/flight"},
	{"attribution/sound"},
	{"attribution/judge"},
	{"attribution"},
}

// besideAttribution are packages that none of the layers may import: one sorts verdicts for people, one says where fire
// would be found, one is for tests.
var besideAttribution = []string{"attribution/barrage", "attribution/cover", "attribution/worldtest"}

// attributionError says why an import within attribution breaks its layers, "" when it does not.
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
		return "it is in none of attributionLayers: say there who may use it"
	case layer(target) >= layer(pkg):
		return "those who judge know those who find, and not the other way round: what is found must not depend on who would be blamed"
	}
	return ""
}

// Would catch a search for events that asks what the accord makes of them, or a knot of packages that only move
// together.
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
