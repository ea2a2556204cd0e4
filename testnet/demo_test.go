package testnet

import (
	"os"
	"path/filepath"
	"testing"

	"truceline/internal/fullset"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// A demo must carry one plain breach through four real nodes, from the sensors' messages to a verdict that verifies
// offline. Would catch a component that is not connected to the next.
func TestDemo(t *testing.T) {
	fullset.Only(t, "runs a network in real time")
	s, err := scenario.Builtin("breach")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	r, err := Demo(t.Context(), DemoConfig{Nations: 4, Scenario: s, Speed: 30, Dir: dir, Watch: Progress{
		Say: func(line string) { t.Log(line) },
	}})
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("\n%s", r.Table)
	if !r.OK() {
		t.Errorf("wrong verdicts, unverified ones or two ledgers: %v %v", r.Proofs.Problems, r.Violations)
	}
	if r.Table.Count[scenario.ResultRight] != 1 || r.Proofs.Verified < 1 {
		t.Errorf("the one breach of the night was not found: %s, %d proofs", r.Table.Summary(), r.Proofs.Verified)
	}
	for _, row := range r.Table.Rows {
		if row.Verdict != nil && row.Verdict.Outcome == treaty.Breach && row.Verdict.Final <= row.Event.Time {
			t.Errorf("a verdict was FINAL before the shot: %v", row.Verdict.Final)
		}
	}
	if u := r.EachNode; u == nil || u.CPU <= 0 || u.Memory <= 0 || u.Disk <= 0 || u.Sent <= 0 {
		t.Errorf("each node took %+v", u)
	}
	for _, name := range []string{AccordName, FoundingName, PolicyName} {
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
			t.Errorf("the founding left no %s: %v", name, err)
		}
	}
}

// Would catch a demo that starts despite an invalid configuration.
func TestDemoRefuses(t *testing.T) {
	for _, c := range []DemoConfig{
		{Nations: 3, Scenario: scenario.Default(), Speed: 1},
		{Nations: 36, Scenario: scenario.Default(), Speed: 1},
		{Nations: 4, Speed: 1},
		{Nations: 4, Scenario: scenario.Default()},
		{Nations: 4, Scenario: scenario.Default(), Speed: 1e9},
	} {
		if _, err := Demo(t.Context(), c); err == nil {
			t.Errorf("%+v was played", c)
		}
	}
}

// BenchmarkBusiestDay plays ten minutes of a war's busiest day through seven nodes. With -cpuprofile it shows each
// component's share of the processor time.
func BenchmarkBusiestDay(b *testing.B) {
	s, err := scenario.Builtin("busiest")
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		r, err := Demo(b.Context(), DemoConfig{Nations: 7, Scenario: s, Speed: 24})
		if err != nil {
			b.Fatal(err)
		}
		if !r.OK() {
			b.Errorf("%s: %v %v", r.Table.Summary(), r.Proofs.Problems, r.Violations)
		}
		b.Log(r.Table.Summary())
		b.ReportMetric(r.EachNode.CPU.Seconds(), "cpu-s/node")
	}
}
