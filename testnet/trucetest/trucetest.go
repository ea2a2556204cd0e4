// Package trucetest runs a whole network inside a Go test, as net/http/httptest runs a server.
//
//	net := trucetest.Start(t, trucetest.Options{Speed: 10})
//	net.Play("breach")
//	v := net.Wait("a breach by B", time.Minute, func(v *observe.VerdictView) bool { return v.Verdict.Party == "B" })
//
// The nodes run in the test's process, with their own disks and ports, and stop with the test. Their log is printed if
// the test fails.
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
	"truceline/testnet/feed"
	"truceline/testnet/scenarios"
	"truceline/treaty"
)

// Options are what a network may be told. The zero value is four nations on the land of the built-in scenarios, in real
// time.
type Options struct {
	Nations int
	// Scenario is a built-in scenario's name or a scenario as YAML: its land is what the accord is about.
	Scenario string
	// Speed is how many times as fast as real time the sensor clock runs; 0: 1.
	Speed float64
}

// Net is a network that runs. Its Clients speak to the nodes: their fields Observe and Operator are where these listen,
// HOST:PORT. Detections have the times of its Clock.
type Net struct {
	*testnet.Session
	t testing.TB
	//nolint:containedctx // it ends with the test or with the first node that stops by itself
	ctx context.Context
}

// Start founds a network and returns when it decides. The test fails where that cannot be.
func Start(t testing.TB, o Options) *Net {
	t.Helper()
	land := scenario(t, o.Scenario)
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

// shownLog is how much of the nodes' log a failed test shows.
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

// scenario reads a built-in scenario, or one that is given as text.
func scenario(t testing.TB, s string) *feed.Scenario {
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
	parsed, err := feed.Parse(text)
	if err != nil {
		t.Fatalf("trucetest: %v", err)
	}
	return parsed
}

// Play plays a scenario's detections into the nodes, and returns when they have all of them. What comes of it is for
// Wait.
func (n *Net) Play(name string) {
	n.t.Helper()
	s := scenario(n.t, name)
	night, err := s.Play(n.Net.Net.Nations())
	if err != nil {
		n.t.Fatalf("trucetest: %v", err)
	}
	night.Postpone(n.Clock.Now().Sub(treaty.TimeOf(s.Start)))
	if err := testnet.Play(n.ctx, testnet.Playback(night.Feed), n.Clients, n.Clock, nil); err != nil {
		n.t.Fatalf("trucetest: play %s: %v", s.Name, n.cause(err))
	}
}

// Wait returns the first FINAL verdict that takes says yes to, of those that nothing has superseded; v.Settled says
// that nothing open could. The test fails when there is none within a real time; what says then what it waited for.
func (n *Net) Wait(what string, within time.Duration, takes func(v *observe.VerdictView) bool) *observe.VerdictView {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(n.ctx, within)
	defer cancel()
	look := time.NewTicker(100 * time.Millisecond)
	defer look.Stop()
	for {
		all, err := n.Clients[0].Verdicts(ctx)
		for i := range all {
			if v := &all[i]; v.SupersededBy.IsZero() && takes(v) {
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

// list is verdicts in words.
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

// cause is why the network ended, where that is why something failed.
func (n *Net) cause(err error) error {
	if c := context.Cause(n.ctx); c != nil {
		return c
	}
	return err
}
