package testnet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"truceline/testnet/scenario"
	"truceline/treaty"
)

// MissionScenario is the name of the built-in scenario that Mission plays.
const MissionScenario = "mission"

// MissionReport is the result of Mission. Its table compares the sensors' verdicts with the events.
type MissionReport struct {
	*Report
	Steps []string `json:"steps"`
	// Undecided explains each INCONCLUSIVE verdict.
	Undecided []string `json:"undecided"`
}

// Ids of the events that the demo narrates. All but inventedID are in the scenario.
const (
	gunID      = "gun"
	defenceID  = "defence"
	hiddenID   = "hidden"
	inventedID = "invented"
)

// A mission is the state of one run of Mission.
type mission struct {
	*Session
	watch  Progress
	liar   *liar
	events []scenario.Event // the true events, and the one that the liar invents
	steps  []string
}

// Mission is like Demo for MissionScenario, but the last nation lies, a forger edits a verdict, officers hold an
// inquiry and governments answer. Watch.Say gets a line for each step once the ledger or the verifier has confirmed
// that step. A step that does not happen is an error.
//
// At the end Mission calls `done` with the URL of one node's page. The nodes keep running until `done` returns.
func Mission(ctx context.Context, c DemoConfig, done func(ctx context.Context, r *MissionReport, page string)) error {
	m, began := &mission{watch: c.Watch, liar: new(liar)}, time.Now()
	return runDemo(ctx, c, m.liar, func(ctx context.Context, n *Session, s *scenario.Scenario) error {
		m.Session = n
		n.Hostile = map[treaty.Nation]Hostile{m.liarSeat().Nation: {Cast: "invents a shot and hides another"}}
		return m.narrate(ctx, m.liarSeat().Name+" will lie", began, done,
			func() (*MissionReport, error) { return m.run(ctx, s) })
	})
}

// narrate introduces the network and the plot, runs the steps, and passes their report to `done`.
func (m *mission) narrate(
	ctx context.Context, plot string, began time.Time, done func(context.Context, *MissionReport, string),
	steps func() (*MissionReport, error),
) error {
	m.Watch = Progress{Step: m.watch.Step}
	net, page := m.Net.Net, "http://"+m.Clients[0].Observe
	m.watch.say("%d nations watch a simulated ceasefire between the sides %s and %s. Each runs a real node. "+
		"A verdict needs %d of them, and %s.",
		net.N, net.Accord.Parties[0].Code, net.Accord.Parties[1].Code, net.Q, plot)
	if err := m.Join(ctx); err != nil {
		return err
	}
	m.watch.say("Watch the verdicts on the map: %s", page)
	m.watch.say("")
	r, err := steps()
	if err != nil {
		return err
	}
	r.Took = time.Since(began).Round(time.Millisecond)
	// Slow the clock to real time, so that the web page keeps showing the day on which the scenario played.
	if err := m.Clock.SetSpeed(1); err != nil {
		return err
	}
	done(ctx, r, page)
	return nil
}

func (m *mission) liarSeat() *Seat { return &m.Net.Seats[len(m.Net.Seats)-1] }

// tell records and prints the next step of the demo's narration.
func (m *mission) tell(format string, args ...any) {
	m.steps = append(m.steps, fmt.Sprintf(format, args...))
	m.watch.say("%d. %s", len(m.steps), m.steps[len(m.steps)-1])
}

func (m *mission) run(ctx context.Context, s *scenario.Scenario) (*MissionReport, error) {
	r, seen, err := m.playNight(ctx, s)
	if err != nil {
		return nil, err
	}
	hidden := seen.verdictOn[hiddenID]
	if err := m.forge(ctx, hidden.ID); err != nil {
		return nil, fmt.Errorf("demo: edit a verdict: %w", err)
	}
	strike, err := m.inquire(ctx, hidden.Verdict.Party)
	if err != nil {
		return nil, fmt.Errorf("demo: hold an inquiry: %w", err)
	}
	if err := m.consult(ctx, strike); err != nil {
		return nil, fmt.Errorf("demo: consult the governments: %w", err)
	}
	r.Outcome = m.outcome(ctx, append(seen.verdicts, strike))
	return &MissionReport{Report: r, Steps: m.steps, Undecided: seen.undecided()}, ctx.Err()
}

// playNight plays the scenario to the nodes, and prints each step when its verdict becomes FINAL.
func (m *mission) playNight(ctx context.Context, s *scenario.Scenario) (*Report, *findings, error) {
	night, start, err := m.stage(s)
	if err != nil {
		return nil, nil, err
	}
	var cases []Case
	m.Watch.Live = func(_ treaty.Time, done, total int64, latest []Case, verdicts []Sighting) {
		cases = latest
		m.watch.step("judging", int(done), int(total), "s", "")
		m.expecting = m.tellFindings(m.findings(cases, verdicts)) != nil
	}
	r, verdicts, err := m.judgeNight(ctx, s, night, start)
	if err != nil {
		return nil, nil, err
	}
	seen := m.findings(cases, verdicts)
	if err := m.tellFindings(seen); err != nil {
		return nil, nil, fmt.Errorf("demo: %w; on a slow computer, try --scenario mission --speed 5\n%s", err, r.Table)
	}
	return r, seen, nil
}

// stage simulates the sensors' reports, and tells the lying node which shot to invent and which to hide. The liar's
// sensors report a shot by the other party a minute before the hidden one, and misdate the sounds of that one.
func (m *mission) stage(s *scenario.Scenario) (*scenario.Run, treaty.Time, error) {
	i := slices.IndexFunc(s.Events, func(e scenario.EventSpec) bool { return e.ID == hiddenID })
	if i < 0 {
		return nil, 0, fmt.Errorf("demo: scenario %s has no event %q: use scenario mission", s.Name, hiddenID)
	}
	story, invented := *s, s.OtherSide().Events[i]
	invented.ID, invented.At = inventedID, invented.At-time.Minute
	invented.ImpactAlongKm, invented.ImpactOffM = 0, 0
	story.Events = append(slices.Clone(s.Events), invented)

	night, err := s.Play(m.Net.Net.Nations())
	lie, lieErr := story.Play(m.Net.Net.Nations())
	if err := errors.Join(err, lieErr); err != nil {
		return nil, 0, err
	}
	start, nation := m.nextStart(), m.liarSeat().Nation
	night.Postpone(start.Sub(treaty.TimeOf(s.Start)))
	lie.Postpone(start.Sub(treaty.TimeOf(s.Start)))
	misdate(lie.Feed[nation], findEvent(night.Truth, hiddenID))
	night.Feed[nation] = lie.Feed[nation]
	m.events = append(slices.Clone(night.Truth), findEvent(lie.Truth, inventedID))
	m.liar.instruct(nation, findEvent(m.events, inventedID), findEvent(m.events, hiddenID))
	return night, start, nil
}

// findEvent returns the event with an id, or the zero event.
func findEvent(events []scenario.Event, id string) scenario.Event {
	if i := slices.IndexFunc(events, func(e scenario.Event) bool { return e.ID == id }); i >= 0 {
		return events[i]
	}
	return scenario.Event{}
}

// forge changes the party of a FINAL breach, and verifies the original and the copy as an offline reader does.
func (m *mission) forge(ctx context.Context, id treaty.Hash) error {
	entry, proof, err := m.Clients[0].Evidence(ctx, id)
	if err != nil {
		return err
	}
	if _, _, err := treaty.VerifyEntry(entry, proof, m.Net.Policy); err != nil {
		return err
	}
	net := m.Net.Net
	v, err := net.ParseVerdict(entry)
	if err != nil {
		return err
	}
	v.Party = net.Accord.Parties[1-net.Accord.Party(v.Party)].Code
	if _, _, err := treaty.VerifyEntry(net.VerdictEntry(v), proof, m.Net.Policy); err == nil {
		return errors.New("the edited verdict verifies")
	}
	m.tell("That verdict is edited to blame %s. The original verifies; the copy does not.", v.Party)
	return nil
}
