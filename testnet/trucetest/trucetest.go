// Package trucetest runs a whole network inside a Go test, as net/http/httptest runs a server.
//
//	net := trucetest.Start(t, trucetest.Options{Speed: 10})
//	net.Play("breach")
//	v := net.Wait("a breach by B", time.Minute, func(v *observe.VerdictView) bool { return v.Verdict.Party == "B" })
//
// Package observe is truceline/node/observe. The nodes run in the test's process, with their own disks and ports, and
// stop with the test. Their log is printed if the test fails.
package trucetest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"truceline/node/observe"
	"truceline/sensorio"
	"truceline/testnet"
	"truceline/testnet/scenario"
	"truceline/testnet/scenarios"
	"truceline/treaty"
)

// Options configures a network. The zero value is four nations under the default scenario's accord, in real time.
type Options struct {
	Nations int
	// Scenario is the name of a built-in scenario, or a scenario in YAML. It supplies the accord's parties, line, zones
	// and clauses.
	Scenario string
	// Speed is the rate of the sensor clock relative to real time. The default is 1.
	Speed float64
}

// Net is a running network. Net.Clients has a client for each node. Client.Observe and Client.Operator hold the
// HOST:PORT of that node's listeners. Detections must be timestamped by Net.Clock.
type Net struct {
	*testnet.Session
	t testing.TB
	// ctx ends with the test or with the first node that stops by itself.
	ctx context.Context
}

// Start founds a network, and returns once finality advances. It fails the test on any error.
func Start(t testing.TB, o Options) *Net {
	t.Helper()
	land := parseScenario(t, o.Scenario)
	if o.Nations == 0 {
		o.Nations = treaty.MinNations
	}
	if o.Speed == 0 {
		o.Speed = 1
	}
	now := treaty.TimeOf(time.Now())
	clock, err := sensorio.NewClock(now.Std(), now, o.Speed)
	if err != nil {
		t.Fatalf("trucetest: %v", err)
	}
	land.Start = now.Std()
	dir := t.TempDir()
	log, err := os.Create(filepath.Join(dir, "nodes.log"))
	if err != nil {
		t.Fatalf("trucetest: %v", err)
	}
	ctx, session, stop, err := testnet.Local(t.Context(), testnet.LocalConfig{
		Dir: filepath.Join(dir, "net"), Nations: o.Nations, Scenario: land, Founded: now.Add(-time.Minute),
		Clock: clock,
		Log:   slog.New(slog.NewTextHandler(log, nil)),
	})
	if err != nil {
		t.Fatalf("trucetest: %v", err)
	}
	t.Cleanup(func() {
		if err := stop(); err != nil {
			t.Errorf("trucetest: a node has stopped by itself: %v", err)
		}
		_ = log.Close()
		if t.Failed() {
			t.Logf("the nodes' log ends with\n%s", tail(log.Name()))
		}
	})
	n := &Net{session, t, ctx}
	if err := n.Join(ctx); err != nil {
		t.Fatalf("trucetest: the network does not begin: %v", n.cause(err))
	}
	return n
}

// shownLog is the number of bytes from the end of the nodes' log that a failed test prints.
const shownLog = 32 << 10

func tail(path string) []byte {
	b, err := os.ReadFile(path)
	if err != nil {
		return []byte(err.Error())
	}
	if len(b) > shownLog {
		_, b, _ = bytes.Cut(b[len(b)-shownLog:], []byte("\n"))
	}
	return b
}

// parseScenario parses s, which is the name of a built-in scenario or a scenario in YAML.
func parseScenario(t testing.TB, s string) *scenario.Scenario {
	t.Helper()
	if s == "" {
		s = scenarios.Default
	}
	text, err := scenarios.Get(s)
	if err != nil && strings.Contains(s, "\n") {
		text, err = []byte(s), nil
	}
	if err != nil {
		t.Fatalf("trucetest: %v", err)
	}
	parsed, err := scenario.Parse(text)
	if err != nil {
		t.Fatalf("trucetest: %v", err)
	}
	return parsed
}

// Play posts a scenario's detections to the nodes, and returns when they have stored them all. Use Wait for the
// resulting verdicts.
func (n *Net) Play(name string) {
	n.t.Helper()
	s := parseScenario(n.t, name)
	night, err := s.Play(n.Net.Net.Nations())
	if err != nil {
		n.t.Fatalf("trucetest: %v", err)
	}
	night.Postpone(n.Clock.Now().Sub(treaty.TimeOf(s.Start)))
	if err := testnet.Play(n.ctx, testnet.Playback(night.Feed), n.Clients, n.Clock, nil); err != nil {
		n.t.Fatalf("trucetest: play %s: %v", s.Name, n.cause(err))
	}
}

// Wait returns the first FINAL verdict that is not superseded and for which `takes` returns true. In the result,
// `Settled` is true if no open incident could still supersede the verdict. If no such verdict appears within the given
// real time, Wait fails the test with a message that includes the description `what`.
func (n *Net) Wait(what string, within time.Duration, takes func(v *observe.VerdictView) bool) *observe.VerdictView {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(n.ctx, within)
	defer cancel()
	look := time.NewTicker(100 * time.Millisecond)
	defer look.Stop()
	for {
		all, err := n.Clients[0].Verdicts(ctx)
		for i := range all {
			if v := &all[i]; !v.IsSuperseded() && takes(v) {
				return v
			}
		}
		select {
		case <-look.C:
		case <-ctx.Done():
			err = n.cause(errors.Join(ctx.Err(), err))
			n.t.Fatalf("trucetest: waited %s for %s: %v; FINAL so far:%s", within, what, err, list(all))
		}
	}
}

// list formats verdicts for a failure message, one on each line.
func list(all []observe.VerdictView) string {
	if len(all) == 0 {
		return " nothing"
	}
	var b strings.Builder
	for _, v := range all {
		fmt.Fprintf(&b, "\n  %s %s %s", v.Verdict.Time, v.Status, v.Verdict.Summary)
	}
	return b.String()
}

// cause returns the reason why the network stopped, or err if it is still running.
func (n *Net) cause(err error) error {
	if c := context.Cause(n.ctx); c != nil {
		return c
	}
	return err
}
