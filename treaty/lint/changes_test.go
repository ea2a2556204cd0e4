package lint

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// rules is an accord in which every list has an item.
func rules() *treaty.Accord {
	return good(func(a *treaty.Accord) {
		treatytest.Consulting(a)
		a.Policy.Rules = 2
		s, z := &a.Stretches[0], &a.Zones[0]
		s.Watchers, s.Resilience = treaty.ListOf(slices.Clone(treatytest.Names[:4])...), 1
		z.Watchers, z.Resilience = slices.Clone(treatytest.Names[:4]), 1
	})
}

// Would catch a field of the accord whose change is not shown to the successor's signers.
func TestNoChangeIsSilent(t *testing.T) {
	shown := map[string]bool{ // fields that differ in every successor, and that CheckFollows validates
		"Origin": true, "Epoch": true, "Exercise": true, "Founded": true, "Follows": true,
	}
	before, changed := rules(), 0
	var walk func(path string, v func(*treaty.Accord) reflect.Value)
	walk = func(path string, at func(*treaty.Accord) reflect.Value) {
		v := at(before)
		switch v.Kind() {
		case reflect.Pointer:
			if !v.IsNil() {
				walk(path, func(a *treaty.Accord) reflect.Value { return at(a).Elem() })
			}
		case reflect.Struct:
			for i := range v.NumField() {
				if name := v.Type().Field(i).Name; !shown[path+name] && name != "Keys" && name != "HAEmm" {
					walk(path+name+".", func(a *treaty.Accord) reflect.Value { return at(a).Field(i) })
				}
			}
		case reflect.Slice:
			if v.Len() > 0 {
				walk(path, func(a *treaty.Accord) reflect.Value { return at(a).Index(0) })
			}
		default:
			after := rules()
			x := at(after)
			switch x.Kind() {
			case reflect.String:
				x.SetString(x.String() + "x")
			case reflect.Int64:
				x.SetInt(x.Int() + 100_000_000)
			default:
				x.SetUint(x.Uint() + 1)
			}
			if changed++; len(Changes(before, after)) <= len(Changes(before, rules())) {
				t.Errorf("%s was changed, and nothing is said", strings.TrimSuffix(path, "."))
			}
		}
	}
	walk("", func(a *treaty.Accord) reflect.Value { return reflect.ValueOf(a).Elem() })
	if changed < 50 {
		t.Errorf("only %d fields were changed", changed)
	}
}

// Would catch a wrong description of a change.
func TestChangesInWords(t *testing.T) {
	for name, c := range map[string]struct {
		change func(a *treaty.Accord)
		want   string
	}{
		"line moved south": {func(a *treaty.Accord) {
			a.Lines[0].Vertices = []treaty.Position{
				{LatE7: 480e6, LonE7: 370e6},
				{LatE7: 480e6, LonE7: 380e6},
				{LatE7: 479e6, LonE7: 381e6},
				{LatE7: 480e6, LonE7: 382e6},
				{LatE7: 480e6, LonE7: 390e6},
			}
		}, "line: 26.8 km of its 160.7 km lie where it was not, and it leaves 14.0 km of where it was / it runs up to 10.7 km into the ground that B (Southern side) held, at 47.9036 N 38.1036 E"},
		"line turned": {func(a *treaty.Accord) {
			v := a.Lines[0].Vertices
			v[0], v[1] = v[1], v[0]
		}, "line: its direction is reversed, so that each party holds what was the other's / redrawn, nowhere by more than 50 m"},
		"a line later": {func(a *treaty.Accord) {
			next := a.Lines[0]
			next.From = a.Founded + 1e18
			a.Lines[0].Until = next.From
			a.Lines = append(a.Lines, next)
		}, "later lines: "},
		"joins": {func(a *treaty.Accord) { a.Members = treatytest.Accord(5, nil).Members }, "member EST: Nation EST"},
		"leaves": {func(a *treaty.Accord) {
			a.Members[0] = treatytest.Accord(5, nil).Members[4]
		}, "member AUT: Nation AUT -> "},
		"clause": {
			func(a *treaty.Accord) { a.Clauses[0].WithinMm = 5_000_000 },
			"clause 1: Where: both parties, within 20 km of the line in force. -> Where: both parties, within 5 km of the line in force.",
		},
		"clause gone": {func(a *treaty.Accord) { a.Clauses = a.Clauses[:3] }, "clause 2: No guns. / Forbidden"},
		"policy":      {func(a *treaty.Accord) { a.Policy.WindowNs *= 2 }, "window: 2s -> 4s"},
	} {
		var got []string
		for _, x := range Changes(good(nil), good(c.change)) {
			s := strings.Join(x.Now, " / ")
			if x.Was != nil {
				s = strings.Join(x.Was, " / ") + " -> " + s
			}
			got = append(got, fmt.Sprintf("%s: %s", x.About, s))
		}
		if !strings.Contains(strings.Join(got, "\n"), c.want) {
			t.Errorf("%s: want %q in\n%s", name, c.want, strings.Join(got, "\n"))
		}
	}
}

// Would catch a changed key that the nation's other keys hide, also if it only changes its holder.
func TestEveryKeyIsNamed(t *testing.T) {
	before := rules()
	for i, k := range before.Members[0].Keys {
		swapped, fewer := rules(), rules()
		a, b := swapped.Members[0].Keys, swapped.Members[1].Keys
		a[i], b[i] = b[i], a[i]
		fewer.Members[0].Keys = slices.Delete(fewer.Members[0].Keys, i, i+1)
		for verb, changes := range map[string][]Change{
			"replaces": Changes(before, swapped), "removed": Changes(before, fewer), "added": Changes(fewer, before),
		} {
			if !slices.ContainsFunc(changes, func(c Change) bool {
				return c.About == "keys of AUT" && len(c.Now) == 1 &&
					strings.HasPrefix(c.Now[0], k.Role.String()+" key") && strings.Contains(c.Now[0], verb)
			}) {
				t.Errorf("%s key, %s: %v", k.Role, verb, changes)
			}
		}
	}
}
