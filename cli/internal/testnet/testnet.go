// Package testnet implements the commands that run whole networks on this machine: `truceline testnet`, `demo`,
// `evaluate` and `bench`.
package testnet

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/scenariofile"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/testnet"
	"truceline/testnet/scenarios"
	"truceline/treaty"
)

// Command returns the command `truceline testnet`. newApp returns the whole program, so that the simulated users in a
// rehearsal can run its commands.
func Command(newApp func() *ucli.App) *ucli.Command {
	dir := term.Text("dir", "testnet", "the testnet's folder")
	one := func(name, usage string, do func(context.Context, *testnet.Processes, testnet.Seat) error) *ucli.Command {
		return &ucli.Command{
			Name: name, Usage: usage, ArgsUsage: "NATION...", Flags: []ucli.Flag{dir},
			Action: func(c *ucli.Context) error { return eachSeat(c, do) },
		}
	}
	party := term.Text("party", "A", "the party on whose side the shooter stands")
	line := &ucli.Float64Flag{Name: "line-distance", Value: 200, Usage: "metres from the contact line to the shooter"}
	return &ucli.Command{
		Name: "testnet", Usage: "run a network of real processes on this machine",
		Subcommands: []*ucli.Command{
			{
				Name: "up", Usage: "found a network and start a process for each nation", Action: testnetUp,
				Flags: []ucli.Flag{
					dir, &ucli.IntFlag{Name: "nations", Value: 5, Usage: "the number of nations, 4 to 40"},
					term.Text("scenario", scenarios.Default,
						"built-in scenario or YAML file, which supplies the accord's line and zones"),
					&ucli.Float64Flag{
						Name: "speed", Value: 1,
						Usage: "speed factor of all nodes' sensor clock",
					},
					term.Text("publish", "everything",
						"`WHAT` the public listeners show: everything, or findings, which hides the sensors"),
					&ucli.StringSliceFlag{
						Name: "adversary", Usage: "a hostile nation and what it does, as `NATION=BEHAVIOURS`, joined by + (see truceline testnet adversaries); may be repeated",
					},
					&ucli.BoolFlag{
						Name:  "more-than-f",
						Usage: "allow more than f hostile nations; the network may then stop or lie",
					},
					&ucli.IntFlag{Name: "until-exit", Usage: "stop all nodes when the process `PID` ends; $$ in a shell script"}, term.JSONFlag(),
				},
			},
			{
				Name: "adversaries", Usage: "list the hostile behaviours for exercises",
				Flags: []ucli.Flag{term.JSONFlag()}, Action: testnetAdversaries,
			},
			{
				Name: "run", Usage: "play a scenario or a recording to the running nodes",
				Action: testnetRun,
				Flags: []ucli.Flag{
					dir, term.Text("scenario", "", "built-in scenario or YAML file"),
					&ucli.Uint64Flag{Name: "seed", Usage: "random seed for the scenario"},
					term.Text("recording", "", "folder of a live-fire test, or of a whole firing position"), line,
					party,
					&ucli.BoolFlag{
						Name:  "strict",
						Usage: "exit with 1 unless every event was judged correctly",
					},
					term.JSONFlag(),
				},
			},
			{
				Name: "scenario", Usage: "print a built-in scenario, to copy and change",
				ArgsUsage: scenarioUsage(), Action: testnetScenario,
				Before:      command.Args(1, 1, "one scenario: "+strings.Join(scenarios.Names(), ", ")),
				Description: "A scenario that says \"like: breach\" takes its land, weather and sensors from that, and needs only a name and events.",
			},
			{
				Name: "status", Usage: "show the state of every node", Flags: []ucli.Flag{dir, term.JSONFlag()},
				Action: testnetStatus,
			},
			one("stop", "stop nodes gracefully, and wait for them",
				func(ctx context.Context, p *testnet.Processes, s testnet.Seat) error {
					return p.Stop(ctx, s)
				}),
			one("kill", "kill nodes at once, as a power cut would",
				func(ctx context.Context, p *testnet.Processes, s testnet.Seat) error {
					return p.Kill(ctx, s)
				}),
			one("pause", "pause nodes, as an overloaded machine would",
				func(_ context.Context, p *testnet.Processes, s testnet.Seat) error {
					return p.Pause(s)
				}),
			one("resume", "resume paused nodes", func(_ context.Context, p *testnet.Processes, s testnet.Seat) error {
				return p.Resume(s)
			}),
			{
				Name: "restart", Usage: "restart nodes; without names, all that are down", ArgsUsage: "[NATION...]",
				Flags:  []ucli.Flag{dir},
				Action: testnetRestart,
			},
			{Name: "down", Usage: "stop all nodes; their folders stay", Flags: []ucli.Flag{dir}, Action: testnetDown},
			campaignCommand(newApp),
			{
				Name: "evaluate", Usage: "play a recorded live-fire test, and compare with the survey", Action: testnetEvaluate,
				Before: command.Require("data"),
				Flags: []ucli.Flag{
					term.Text("data", "", "folder of firing positions FP*, or one of them"),
					&ucli.IntFlag{Name: "nations", Value: 5, Usage: "the number of nations, 4 to 35"},
					&ucli.Float64Flag{
						Name: "speed", Value: 20,
						Usage: "speed factor of the sensor clock; it slows down while verdicts are pending",
					},
					&ucli.IntFlag{Name: "every", Value: 1, Usage: "play only every n-th test"}, line, party,
					term.Text("dir", "", "keep the networks' files in this folder"),
					&ucli.BoolFlag{Name: "shots", Usage: "print a line for every shot and verdict"}, term.JSONFlag(),
				},
			},
		},
	}
}

// nodeFileOf returns the node.yaml for one nation's node in a testnet.
func nodeFileOf(s testnet.Seat, accord treaty.Hash, pace testnet.Pace, clock *testnet.ClockBase) ([]byte, error) {
	f := &nodefile.File{
		Nation: s.Nation, Accord: accord.String(), Founding: testnet.FoundingName, Keys: testnet.KeysName,
		Data:   testnet.DataName,
		Listen: s.Ports.Multiaddrs(), Peers: map[treaty.Nation][]string{}, Observe: s.Ports.ObserveAddr(),
		Operator: s.Ports.OperatorAddr(),
		Timing: nodefile.Timing{
			Heartbeat: pace.Timing.Heartbeat, Election: pace.Timing.Election, Lease: pace.Timing.Lease,
			Commit: pace.Timing.Commit,
			Round:  pace.RoundTimeout,
		},
		LogLevel: slog.LevelInfo,
	}
	f.Observers = map[treaty.Nation]string{}
	for k, at := range s.Peers {
		if k != s.Nation {
			f.Peers[k], f.Observers[k] = at, s.Observers[k]
		}
	}
	f.Adversary = s.Hostile.Cast
	if clock != nil {
		f.Clock = &nodefile.Clock{At: clock.At, Base: clock.Base, Speed: clock.Speed}
	}
	return append(f.Encode(), '\n'), f.Validate()
}

func testnetUp(c *ucli.Context) error {
	land, err := scenariofile.Read(c.String("scenario"))
	if err != nil {
		return err
	}
	if _, err := testnet.Open(c.String("dir")); err == nil {
		return exit.Usagef("there is a testnet in %s already: truceline testnet restart --dir %s starts its nodes again; for a new one choose another --dir",
			c.String("dir"), c.String("dir"))
	}
	var publish treaty.Publish
	if publish.UnmarshalText([]byte(c.String("publish"))) != nil {
		return exit.Usagef("--publish %q: use findings or everything", c.String("publish"))
	}
	p, err := testnet.Up(testnet.UpConfig{
		Publish: publish,
		Dir:     c.String("dir"), Nations: c.Int("nations"), Land: land, Speed: c.Float64("speed"), NodeFile: nodeFileOf,
		Adversaries: c.StringSlice("adversary"), MoreThanF: c.Bool("more-than-f"), UntilExit: c.Int("until-exit"),
	})
	if err != nil {
		return exit.BadInput(err)
	}
	d := term.NewDisplay(c.App.ErrWriter)
	s := p.Session(newNightView(d).watch())
	defer s.Close()
	if err = s.Join(c.Context); err == nil {
		err = p.Clone(c.Context)
	}
	d.Close()
	if err != nil {
		return errors.Join(err, p.Down(context.WithoutCancel(c.Context)))
	}
	return command.Print(c, runningOf(p), func() { printRunning(c, d, p) })
}

func printRunning(c *ucli.Context, d *term.Display, p *testnet.Processes) {
	term.Printf(c, "%d nations run under accord %s in %s; the network decides.\n\n", p.Net.N, p.Net.Digest.Short(),
		p.Dir)
	rows := [][]string{}
	for i, x := range p.Seats {
		row := []string{fmt.Sprint(i + 1), string(x.Nation), x.Name, "http://" + x.Ports.ObserveAddr()}
		if x.Hostile != (testnet.Hostile{}) {
			row = append(row, d.Paint(term.Warn, "HOSTILE: "+x.Hostile.String()))
		}
		rows = append(rows, row)
	}
	term.Columns(c.App.Writer, rows)
	term.Printf(c, "\nNext: truceline testnet run --dir %s --scenario %s\nEnd:  truceline testnet down --dir %s\n",
		p.Dir, c.String("scenario"), p.Dir)
}

// runningOf returns the --json output of testnet up: each node's addresses, and its folder with the operator's token.
func runningOf(p *testnet.Processes) map[string]any {
	nations := []map[string]any{}
	for _, s := range p.Seats {
		nations = append(nations, map[string]any{
			"nation": s.Nation, "dir": s.Dir, "observe": "http://" + s.Ports.ObserveAddr(),
			"operator": "http://" + s.Ports.OperatorAddr(),
		})
	}
	return map[string]any{"dir": p.Dir, "accord": p.Net.Digest, "quorum": p.Net.Q, "nations": nations}
}

func testnetAdversaries(c *ucli.Context) error {
	all := testnet.Behaviours()
	return command.Print(c, all, func() {
		rows := [][]string{{"BEHAVIOUR", "A NATION THAT"}}
		for _, b := range all {
			name := b.Name
			if b.Takes != "" {
				name += strings.Replace(":"+b.Takes, ":[", "[:", 1)
			}
			rows = append(rows, []string{name, b.Does})
		}
		term.Columns(c.App.Writer, rows)
		term.Note(c, "\nSeveral are joined with +: "+
			"truceline testnet up --nations 7 --adversary XAL=censor:XBO --adversary XCA=flooder+clock:+5h\n"+
			"At most f of the nations may be hostile (1 of 4 to 6, 2 of 7). "+
			"Exercises only: a real accord's node refuses.\n")
	})
}

func testnetScenario(c *ucli.Context) error {
	text, err := scenarios.Get(c.Args().First())
	if err != nil {
		return exit.BadInput(err)
	}
	term.Printf(c, "%s", text)
	return nil
}

func openTestnet(c *ucli.Context) (*testnet.Processes, error) {
	p, err := testnet.Open(c.String("dir"))
	return p, exit.BadInput(err)
}

func testnetRun(c *ucli.Context) error {
	if (c.String("scenario") == "") == (c.String("recording") == "") {
		return exit.Usagef("give --scenario or --recording")
	}
	p, err := openTestnet(c)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(p.Seats, p.Running) {
		return exit.Unreachable(fmt.Errorf("no node of this testnet runs: start them with truceline testnet restart --dir %s", p.Dir))
	}
	if err := p.UseAccordInForce(c.Context); err != nil {
		return err
	}
	d := term.NewDisplay(c.App.ErrWriter)
	s := p.Session(newNightView(d).watch())
	defer s.Close()
	if c.String("recording") != "" {
		r, err := s.Recording(c.Context, testnet.RecordingConfig{
			Dir: c.String("recording"), LineM: c.Float64("line-distance"), Party: treaty.Party(c.String("party")),
		})
		d.Close()
		if err != nil {
			return err
		}
		return showFire(c, d, []*testnet.FireReport{r}, true)
	}
	night, err := scenarioOf(c)
	if err != nil {
		return err
	}
	r, err := s.Scenario(c.Context, night)
	d.Close()
	if err != nil {
		return err
	}
	return showReport(c, d, r)
}

// showFire prints the results of playing live-fire recordings to a network.
func showFire(c *ucli.Context, d *term.Display, rs []*testnet.FireReport, shots bool) error {
	if len(rs) > 1 {
		rs = append(rs, testnet.Total("all", rs))
	}
	ok, slow := true, false
	for _, r := range rs {
		ok, slow = ok && (r.OK() || r.Wrong == 0 && r.TooSlow()), slow || r.TooSlow()
	}
	if err := command.Print(c, rs, func() { printFire(c, d, rs, shots) }); err != nil {
		return err
	}
	if !ok {
		return &exit.Error{Code: exit.No, Err: errors.New("the network was wrong: see the table")}
	}
	if slow {
		return &exit.Error{Code: exit.No, Err: errTooSlow}
	}
	return nil
}

func printFire(c *ucli.Context, d *term.Display, rs []*testnet.FireReport, shots bool) {
	for _, r := range rs {
		if shots && len(r.Rows) > 0 {
			term.Printf(c, "\n%s\n%s", r.Name, r)
		}
	}
	term.Printf(c, "\nShooters %g m from the line, on the side of %s:\n\n%s", rs[0].LineM, rs[0].Party,
		testnet.FireTable(rs))
	term.Printf(c, "%s", hostileLines(d, rs[0].Hostile))
	for _, r := range rs {
		for _, x := range append(r.Proofs.Problems, r.Violations...) {
			term.Printf(c, "  %s\n", d.Paint(term.Bad, term.Printable(r.Name+": "+x)))
		}
		if r.Unfinished != "" {
			term.Printf(c, "  %s\n", d.Paint(term.Warn, r.Name+": "+r.Unfinished))
		}
	}
}

func testnetEvaluate(c *ucli.Context) error {
	d := term.NewDisplay(c.App.ErrWriter)
	rs, err := testnet.Evaluate(c.Context, testnet.EvaluateConfig{
		Data: c.String("data"), Nations: c.Int("nations"), Speed: c.Float64("speed"), LineM: c.Float64("line-distance"),
		Party: treaty.Party(c.String("party")), Only: c.Int("every"), Dir: c.String("dir"),
		Watch: newNightView(d).watch(),
	})
	d.Close()
	if err != nil {
		return err
	}
	return showFire(c, d, rs, c.Bool("shots"))
}
