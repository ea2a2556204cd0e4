package node

import (
	"errors"
	"io"
	"log/slog"
	"strings"
	"testing"

	"truceline/node/member"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// quietTamper panics if any of its methods is called.
type quietTamper struct{ Tamper }

// Would catch a node that runs under rules that it does not know. Its ledger would diverge at once.
func TestUnknownRulesDoNotRun(t *testing.T) {
	f := treatytest.NewWith(4, func(a *treaty.Accord) { a.Policy.Rules = treaty.NewestRules + 1 })
	ks := f.Keys["AUT"]
	err := Config{
		Settings: member.Settings{
			Dir: t.TempDir(), Net: f.Net, Nation: "AUT", Keys: Keys{Treaty: ks.Treaty, Cosign: ks.Cosign, Node: ks.Node},
			Listen: []string{"/ip4/127.0.0.1/tcp/0"}, Log: slog.New(slog.DiscardHandler),
		},
	}.Validate()
	if !errors.Is(err, treaty.ErrUnknownRules) {
		t.Errorf("a node under later rules: %v", err)
	}
}

// Would catch a node that accepts a Tamper under a real accord, or refuses one in an exercise.
func TestTamperInExercisesOnly(t *testing.T) {
	for _, exercise := range []bool{true, false} {
		f := treatytest.NewWith(4, func(a *treaty.Accord) {
			a.Exercise = exercise
			if !exercise {
				a.Origin = "test.truceline/1"
			}
		})
		k := f.Net.Nations()[0]
		ks := f.Keys[k]
		cfg := Config{
			Settings: member.Settings{
				Dir: t.TempDir(), Net: f.Net, Nation: k, Keys: Keys{Treaty: ks.Treaty, Cosign: ks.Cosign, Node: ks.Node},
				Listen: []string{"/ip4/127.0.0.1/tcp/0"}, Log: slog.New(slog.NewTextHandler(io.Discard, nil)),
			},
		}
		if err := cfg.Validate(); err != nil {
			t.Fatalf("exercise %t: without Tamper: %v", exercise, err)
		}
		cfg.Tamper = quietTamper{}
		if err := cfg.Validate(); exercise != (err == nil) || err != nil && !strings.Contains(err.Error(), "Tamper") {
			t.Errorf("exercise %t: with Tamper: %v", exercise, err)
		}
	}
}
