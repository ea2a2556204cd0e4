package judging

import (
	"testing"
	"time"

	"truceline/sensorio/seal"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A node seals a window, gets a detection that was measured in it, and is down for five minutes. Would catch a node
// that then seals the detection late, although the other nations have waited for its next window.
func TestBacklogOfLastWindow(t *testing.T) {
	net := treatytest.New(4).Net
	policy, measured := &net.Accord.Policy, treatytest.Founded.Add(time.Hour)
	last, now := treaty.WindowOf(measured, policy.Window()), measured.Add(5*time.Minute)
	for open, want := range map[treaty.Window]treaty.Window{
		last: last + 1, last + 1: last + 1, last + 2: treaty.WindowOf(now, policy.Window()),
	} {
		s, err := seal.New(seal.Config{Accord: net.Digest, Nation: "AUT", Policy: *policy, Last: last})
		if err != nil {
			t.Fatal(err)
		}
		s.Add(now, treaty.Detection{Time: treaty.TimeQuantity{Value: measured}})
		s.Backdate(backlogFrom(last, open, policy))
		c, _ := s.Close(now.Add(policy.Window()), treaty.Hash{}, treaty.Hash{})
		if c.Seal.Window != want || c.Seal.Count != 1 {
			t.Errorf("with window %d open, the seal is %+v, want window %d", open, c.Seal, want)
		}
	}
}

// The sensors' link was slow before the node stopped. Would catch a delay that is harmless by itself, but makes the
// detection late after an outage.
func TestBacklogOfDelayedSensors(t *testing.T) {
	net := treatytest.New(4).Net
	policy, stopped := &net.Accord.Policy, treatytest.Founded.Add(time.Hour)
	last, now := treaty.WindowOf(stopped, policy.Window()), stopped.Add(5*time.Minute)
	for delay, want := range map[time.Duration]treaty.Window{
		50 * time.Second: last + 1, 190 * time.Second: last + 1, time.Hour: treaty.WindowOf(now, policy.Window()),
	} {
		s, err := seal.New(seal.Config{Accord: net.Digest, Nation: "AUT", Policy: *policy, Last: last})
		if err != nil {
			t.Fatal(err)
		}
		s.Add(now, treaty.Detection{Time: treaty.TimeQuantity{Value: stopped.Add(-delay)}})
		s.Backdate(backlogFrom(last, last+1, policy))
		c, _ := s.Close(now.Add(policy.Window()), treaty.Hash{}, treaty.Hash{})
		if c.Seal.Window != want || c.Seal.Count != 1 {
			t.Errorf("after a delay of %s, window %d is sealed, want %d", delay, c.Seal.Window, want)
		}
	}
}
