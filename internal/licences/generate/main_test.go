package main

import (
	"regexp"
	"testing"

	"truceline/internal/licences"
)

// Would catch a module, script or notice that was added or upgraded without its licence.
func TestLicencesAreCurrent(t *testing.T) {
	embedded := map[string]string{"truceline": licences.Truceline, "truceline-verify": licences.Verifier}
	for program, got := range embedded {
		want, err := generate(program)
		if err != nil {
			t.Fatal(err)
		}
		if got != want {
			t.Errorf("the licences of %s are out of date: run go generate ./internal/licences", program)
		}
	}
}

// Would catch a generator that overlooks a kind of licence file.
func TestKindsOfLicences(t *testing.T) {
	for _, label := range []string{
		`Truceline: NOTICE`, `Truceline: leaflet.LICENSE`, `the Go standard library and runtime: LICENSE`,
		`hashicorp/raft@\S+ LICENSE`, `client_golang@\S+ NOTICE`, `paho.golang@\S+ epl-v20`, `pion/\S+ LICENSES/MIT`,
		`klauspost/compress@\S+ \S+/LICENSE`,
	} {
		if !regexp.MustCompile(label).MatchString(licences.Truceline) {
			t.Errorf("%s is missing", label)
		}
	}
}
