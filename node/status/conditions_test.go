package status

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/node/alert"
	"truceline/node/judging"
	"truceline/node/member"
	"truceline/node/peer"
	"truceline/publish/index"
	"truceline/publish/standing"
	"truceline/publish/view"
	"truceline/sensorio"
	"truceline/treaty"
)

var noon = time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)

// at returns a time in seconds after noon.
func at(seconds float64) time.Time { return noon.Add(time.Duration(seconds * float64(time.Second))) }

// healthy returns the status of a node that has run for an hour in a network of four nations.
func healthy() *Status {
	s := &Status{
		Network: view.Network{
			N: 4, F: 1, Quorum: 3,
			Node: view.Node{Nation: "AUT", Margin: 1, Uptime: time.Hour},
		},
		Now: noon, Clock: Clock{treaty.TimeOf(noon), 1}, Disk: Disk{Free: 90 << 30, Total: 100 << 30},
		Sensors: sensorio.Stats{Sources: []sensorio.SourceStats{{
			ID: "array", Connected: true,
			Heard: treaty.TimeOf(noon), LastError: "connection refused",
		}}},
		Silence: map[string]time.Duration{"array": 15 * time.Minute},
	}
	for _, k := range []treaty.Nation{"BEL", "CZE", "DNK"} {
		ahead := time.Duration(0)
		s.Peers = append(s.Peers, peer.PeerStatus{
			Nation: k, Connected: true, Since: noon.Add(-time.Hour),
			ClockAhead: &ahead,
		})
	}
	return s
}

// advance moves both clocks forward.
func (s *Status) advance(seconds float64) {
	d := time.Duration(seconds * float64(time.Second))
	s.Now, s.Clock.Now, s.Network.Node.Uptime = s.Now.Add(d), s.Clock.Now.Add(time.Duration(float64(d)*s.Clock.Speed)),
		s.Network.Node.Uptime+d
}

// Would catch a missed condition, a false alarm on a quiet night, and a wrong Since or Until.
func TestConditions(t *testing.T) {
	t.Parallel()
	incident := treaty.HashOf([]byte("incident"))
	away := func(s *Status, i int, since float64) {
		s.Peers[i].Connected, s.Peers[i].Since, s.Peers[i].ClockAhead = false, at(since), nil
		s.Network.Node.Margin--
	}
	for _, c := range []struct {
		history string
		happen  func(*Status)
		want    string // kind, subject, and since and until in seconds after noon
	}{
		{"a quiet night", func(s *Status) { s.FinalAt = at(-50) }, ""},
		{"this node's link is congested in one direction", func(s *Status) {
			for i := range s.Peers {
				s.Peers[i].ClockAhead, s.Peers[i].RTT = new(-1200*time.Millisecond), 2500*time.Millisecond
			}
		}, ""},
		{"the raw log has lost a file", func(s *Status) { s.Sensors.RawLost = 4096 }, "messages-lost raw log"},
		{"a record has waited for 14 s", func(s *Status) { s.WaitsSince = noon; s.advance(14) }, ""},
		{"a record has waited for 15 s", func(s *Status) { s.WaitsSince = noon; s.advance(15) }, "finality since 0"},
		{"one nation is disconnected", func(s *Status) { away(s, 1, -3) }, "no-margin since -3, nations-away since -3"},
		{"two nations are disconnected", func(s *Status) {
			away(s, 1, -3)
			away(s, 0, -1)
			s.Problems = []member.Problem{{Kind: member.NoQuorum, Text: "too few"}}
		}, "no-quorum since -1, nations-away since -3"},
		{"two speak other protocols", func(s *Status) {
			s.Peers[0].Connected, s.Peers[0].OtherProtocol = false, peer.ProtocolVersion-1
			s.Peers[1].Connected, s.Peers[1].OtherProtocol = false, peer.ProtocolVersion+1
		}, "nations-away BEL, nations-away CZE"},
		{"a disk that is slow in backup mode", func(s *Status) {
			s.Problems = []member.Problem{{Kind: member.BackupMode}, {Kind: member.DiskSlow}}
		}, "backup-mode, disk-slow"},
		{"a copy of the node ran for a moment", func(s *Status) {
			s.ElsewhereAt, s.Problems = noon, []member.Problem{{Kind: member.KeyElsewhere}}
			s.advance(3599)
		}, "key-elsewhere, sensors-silent array since 0"},
		{"a copy of the node ran an hour ago", func(s *Status) {
			s.ElsewhereAt = noon
			s.advance(3600)
		}, "sensors-silent array since 0"},
		{"a problem without a kind", func(s *Status) {
			s.Network.Node.Problem = "Raft has no leader"
		}, "problem"},
		{"one nation's clock is off", func(s *Status) { *s.Peers[0].ClockAhead = time.Hour }, ""},
		{"this node's clock is off", func(s *Status) {
			*s.Peers[0].ClockAhead, *s.Peers[2].ClockAhead = 1100*time.Millisecond, time.Hour
		}, "clock"},
		{"only two peers report a clock offset", func(s *Status) {
			for i := range 2 {
				*s.Peers[i].ClockAhead = time.Hour
			}
			s.Peers[2].ClockAhead = nil
		}, ""},
		{"the disk fills up", func(s *Status) { s.Disk.Free = 1 << 30 }, "disk-low"},
		{"a small disk has room", func(s *Status) { s.Disk = Disk{Free: 1 << 30, Total: 2 << 30} }, ""},
		{"the disk is full", func(s *Status) { s.Disk.Free, s.Sensors.Low = 1<<20, true }, "disk-full"},
		{"the array is silent", func(s *Status) { s.advance(901) }, "sensors-silent array since 0"},
		{"the array is allowed to be silent", func(s *Status) { s.Silence["array"] = 0; s.advance(1e6) }, ""},
		{"nothing heard, and the node has just started", func(s *Status) {
			s.Sensors.Sources[0].Heard, s.Network.Node.Uptime = 0, time.Minute
		}, ""},
		{"nothing heard since the start", func(s *Status) {
			s.Sensors.Sources[0].Heard, s.Network.Node.Uptime = 0, time.Minute
			s.advance(900)
		}, "sensors-silent array since -60"},
		{"an exercise that runs ten times as fast", func(s *Status) {
			s.Clock.Speed = 10
			s.advance(91)
		}, "sensors-silent array since 0"},
		{"the array is disconnected", func(s *Status) { s.Sensors.Sources[0].Connected = false }, "source-down array"},
		{"the array dropped twice", func(s *Status) { s.Sensors.Sources[0].Losses = []time.Time{noon, noon} }, ""},
		{"the adapter keeps crashing, but is running now", func(s *Status) {
			s.Sensors.Sources[0].Losses = []time.Time{
				noon, noon.Add(time.Second), noon.Add(2 * time.Second),
				noon.Add(3 * time.Second), noon.Add(4 * time.Second),
			}
		}, "source-down array since 0"},
		{"a sensor's clock is an hour behind", func(s *Status) {
			s.Sensors.Sources[0].LateAt, s.Sensors.Sources[0].LateBy = treaty.TimeOf(noon), time.Hour
			s.advance(599)
		}, "sensors-late array"},
		{"the sensor's clock was corrected", func(s *Status) {
			s.Sensors.Sources[0].LateAt, s.Sensors.Sources[0].LateBy = treaty.TimeOf(noon), time.Hour
			s.advance(600)
		}, ""},
		{"a sensor is unlisted", func(s *Status) {
			s.Sensors.Unlisted = []sensorio.Unlisted{{Sensor: "a", Entry: "- {}"}, {Sensor: "b"}}
		}, "sensors-unlisted inventory, sensors-unlisted statuses"},
		{"a sensor is unlisted in an exercise", func(s *Status) {
			s.Network.Exercise, s.Sensors.Unlisted = true, []sensorio.Unlisted{{Sensor: "a", Entry: "- {}"}}
		}, ""},
		{"two sensors have jumped", func(s *Status) { s.Sensors.Moved = []treaty.SensorID{"a", "b"} }, "sensors-moved"},
		{"a nation floods the ledger", func(s *Status) {
			s.Floods = []index.Flood{{Nation: "BEL"}}
		}, "nation-floods BEL"},
		{"a nation is paused", func(s *Status) { s.Paused = []treaty.Nation{"BEL"} }, "nation-floods BEL"},
		{"a flooding nation is paused", func(s *Status) {
			s.Floods, s.Paused = []index.Flood{{Nation: "BEL"}}, []treaty.Nation{"BEL"}
		}, "nation-floods BEL"},
		{"fire is too dense at two places, and one nation is over its share", func(s *Status) {
			several := []treaty.Nation{"AUT", "BEL"}
			s.Overloads = []judging.Overload{
				{TooDense: true, Nations: several},
				{TooDense: true, FromKm: 90, Nations: several},
				{Nations: several[1:]},
			}
		}, "too-dense 1970-01-01T00:00:00Z, nation-over-limit BEL"},
		{"a recording has ended", func(s *Status) {
			s.Sensors.Sources[0].Connected, s.Sensors.Sources[0].Ended = false, true
			s.advance(1e6)
		}, ""},
		{"a review waits", func(s *Status) {
			s.Review, s.Reviews = 1, []Review{{
				incident, treaty.Breach, treaty.TimeOf(at(-20)),
				treaty.TimeOf(at(100)),
			}}
		}, "review " + incident.String() + " since -20 until 100"},
		{"a review is overdue", func(s *Status) {
			s.Review, s.Reviews = 3, []Review{{incident, treaty.Breach, treaty.TimeOf(at(-20)), 0}}
		}, "review " + incident.String() + " since -20, review more"},
		{"our government owes an answer in a consultation", func(s *Status) {
			s.Consultations = []Consultation{{
				ID: incident, Party: "A", State: treaty.ConsultationOpen, Round: 2,
				Began: treaty.TimeOf(at(-5)), Owed: true, Due: treaty.TimeOf(at(60)),
			}}
		}, "answer-due " + incident.String() + "/2 since -5 until 60, consultation " + incident.String() +
			"/2 since -5 until 60"},
		{"our government has answered", func(s *Status) {
			s.Consultations = []Consultation{{
				ID: incident, Party: "A", State: treaty.ConsultationOpen, Round: 2,
				Began: treaty.TimeOf(at(-5)),
			}}
		}, "consultation " + incident.String() + "/2 since -5"},
		{"a breach, which is withdrawn", func(s *Status) {
			s.Breaches = []Breach{{
				ID: incident, Verdict: incident, Party: "B", Decided: treaty.TimeOf(at(-9)),
				Change: standing.Replaced,
			}}
		}, "breach " + incident.String() + " since -9, breach-withdrawn " + incident.String() + " since -9"},
		{"an old breach is withdrawn", func(s *Status) {
			s.Breaches = []Breach{{
				ID: incident, Verdict: incident, Decided: treaty.TimeOf(at(-9)),
				Change: standing.Replaced,
			}}
		}, "breach-withdrawn " + incident.String() + " since -9"},
		{"some nations no longer stand by a finding", func(s *Status) {
			s.Withdrawing = []tally.Withdrawal{{Verdict: incident, By: []treaty.Nation{"AUT"}}}
		}, "withdrawing " + incident.String()},
		{"a successor is decided", func(s *Status) {
			s.Successors = []Successor{
				{Accord: incident, From: treaty.TimeOf(at(90)), Decided: true},
				{Accord: treaty.Hash{2}, From: treaty.TimeOf(at(90))},
			}
		}, "successor " + incident.String() + " until 90"},
		{"the webhook is down", func(s *Status) {
			s.Alerts = &alert.Status{Waiting: 2, Failing: at(-7), Error: "webhook: refused"}
		}, "alerts-fail since -7"},
	} {
		s := healthy()
		c.happen(s)
		var got []string
		all := Conditions(s, time.Time{})
		for _, k := range all {
			words := []string{string(k.Kind), k.About}
			if !k.Since.IsZero() {
				words = append(words, "since", fmt.Sprint(k.Since.Sub(noon).Seconds()))
			}
			if !k.Until.IsZero() {
				words = append(words, "until", fmt.Sprint(k.Until.Sub(noon).Seconds()))
			}
			got = append(got, strings.Join(strings.Fields(strings.Join(words, " ")), " "))
			if k.Class == "" || k.What == "" && len(s.Problems) == 0 && k.Kind != alert.Breach ||
				k.Do == "" && k.Kind != alert.OtherProblem {
				t.Errorf("%s: %s lacks a description or a remedy: %+v", c.history, k.Kind, k)
			}
			if !slices.Contains(alert.Kinds(), k.Kind) {
				t.Errorf("%s: metrics do not know %s", c.history, k.Kind)
			}
		}
		if g := strings.Join(got, ", "); g != c.want {
			t.Errorf("%s:\n got  %s\n want %s", c.history, g, c.want)
		}
		kind, _, _ := strings.Cut(c.want, " ")
		news := slices.Contains([]string{"consultation", "breach", "breach-withdrawn", "withdrawing"}, kind)
		if Quiet(all) != (c.want == "" || news) {
			t.Errorf("%s: quiet is %v", c.history, Quiet(all))
		}
	}
}

// Would catch a barrage that pages for each round, and a breach of the other party that it hides.
func TestBarragePagesOnce(t *testing.T) {
	t.Parallel()
	s := healthy()
	breach := func(party treaty.Party, seconds float64) {
		id := treaty.Hash{byte(len(s.Breaches) + 1)}
		s.Breaches = append(s.Breaches, Breach{ID: id, Verdict: id, Party: party, Decided: treaty.TimeOf(at(seconds))})
	}
	for i := range 26 {
		breach("A", -3600+40*float64(i))
	}
	breach("B", -2500)
	breach("A", -10)
	var pages []time.Time
	for _, c := range Conditions(s, noon) {
		if c.Kind == alert.Breach && !c.Silent {
			pages = append(pages, c.Since)
		}
	}
	slices.SortFunc(pages, time.Time.Compare)
	if want := []time.Time{at(-3600), at(-2500), at(-10)}; !slices.EqualFunc(pages, want, time.Time.Equal) {
		t.Errorf("pages at %v, want %v", pages, want)
	}
}

// Would catch a slow leader for which the operator is told to check the node's own disk.
func TestSlowLeaderIsNamed(t *testing.T) {
	now := time.Now()
	s := Status{Lead: Leader{Slow: "BEL", SlowSince: now.Add(-20 * time.Second)}}
	s.Network.Node.Margin, s.Network.Node.TentativeSize = 1, 2*maxBehind
	all := Conditions(&s, now)
	if len(all) == 0 || all[0].Kind != alert.LeaderSlow || all[0].About != "BEL" ||
		slices.ContainsFunc(all, func(c alert.Condition) bool { return c.Kind == alert.Behind }) {
		t.Errorf("%+v", all)
	}
}
