package treaty_test

import (
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"

	"truceline/treaty"
	"truceline/treaty/accordfile"
	"truceline/treaty/treatytest"
)

// Would catch a successor that reuses a key which may be stolen, turns a real accord into an exercise, or keeps the old
// ledger's origin.
func TestCheckFollows(t *testing.T) {
	first := treatytest.New(4)
	before := first.Net.Accord
	for name, c := range map[string]struct {
		n      int
		change func(*treaty.Accord)
		want   string
	}{
		"all keys new": {4, nil, ""},
		"one joins":    {5, nil, ""},
		"a moved line": {4, func(a *treaty.Accord) {
			a.Lines = []treaty.Line{{From: a.Founded, SigmaMm: 1, Vertices: a.Lines[0].Vertices[:2]}}
		}, ""},
		"a key that stays": {4, func(a *treaty.Accord) {
			a.Members[1].Keys[2] = before.Members[1].Keys[2]
		}, "BEL's node key was BEL's node key"},
		"another nation's": {5, func(a *treaty.Accord) {
			a.Members[4].Keys[1].Public = before.Members[0].Keys[2].Public
		}, "EST's cosign key was AUT's node key"},
		"nobody's successor": {4, func(a *treaty.Accord) { a.Follows = treaty.Hash{} }, "names no accord"},
		"another's successor": {4, func(a *treaty.Accord) {
			a.Follows = h("other")
		}, "it follows accord " + h("other").Short()},
		"no exercise any more": {4, func(a *treaty.Accord) {
			a.Exercise, a.Origin = false, "line/2"
		}, "it is not an exercise and follows one"},
		"the same ledger":   {4, func(a *treaty.Accord) { a.Origin = before.Origin }, "origin"},
		"an epoch left out": {4, func(a *treaty.Accord) { a.Epoch++ }, "its epoch is 3, must be 2"},
		"before its time":   {4, func(a *treaty.Accord) { a.Founded = before.Founded }, "not later than its predecessor"},
	} {
		err := treatytest.Next(first, c.n, c.change).Net.Accord.CheckFollows(before)
		if c.want == "" && err != nil ||
			c.want != "" && (!errors.Is(err, treaty.ErrMalformed) || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
}

// Would catch a successor's file that loses its predecessor's digest, and a draft that cannot become a valid accord.
func TestSuccessorFile(t *testing.T) {
	before := treatytest.Accord(4, treatytest.Consulting)
	draft := before.Successor(before.Founded + 1)
	line := must(json.Marshal(accordfile.LineFeature(&draft.Lines[0])))
	terms, err := accordfile.ParseTemplate(accordfile.FormatTerms(draft, []string{"line.geojson"}), func(string) ([]byte, error) {
		return line, nil
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if terms.Origin != "EXERCISE.test.truceline/2" || terms.Epoch != 2 || terms.Follows != before.Digest() ||
		!reflect.DeepEqual(terms.Lines, before.Lines) || len(terms.Members) > 0 {
		t.Errorf("the draft is %+v", terms)
	}
	a := treatytest.Next(treatytest.New(4), 5, nil).Net.Accord
	back, err := accordfile.Parse(accordfile.Format(a), nil)
	if err != nil || !reflect.DeepEqual(a, back) {
		t.Errorf("came back different (%v): %+v", err, back)
	}
}
