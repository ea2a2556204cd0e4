package testnet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/testnet"
	"truceline/treaty"
)

// seatStatus is one node's line of status.
type seatStatus struct {
	Number  int           `json:"number"`
	Nation  treaty.Nation `json:"nation"`
	Name    string        `json:"name"`
	Running bool          `json:"running"`
	// Nodes is the number of running processes. It is 2 if a hostile nation runs a second copy of its node.
	Nodes    int    `json:"nodes"`
	Observe  string `json:"observe"`
	Operator string `json:"operator"`
	Leader   string `json:"leader,omitempty"`
	Final    uint64 `json:"final_size"`
	Margin   int    `json:"margin"`
	Problem  string `json:"problem,omitempty"`
	Hostile  string `json:"hostile,omitempty"` // the nation's hostile behaviours
}

// statusWithin is the timeout for one node's status request.
const statusWithin = 10 * time.Second

// seatStatuses queries all nodes concurrently, so that a paused node does not delay the others.
func seatStatuses(ctx context.Context, p *testnet.Processes) []seatStatus {
	s := p.Session(testnet.Progress{})
	defer s.Close()
	all := make([]seatStatus, len(p.Seats))
	var wg sync.WaitGroup
	for i, x := range p.Seats {
		wg.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, statusWithin)
			defer cancel()
			st := seatStatus{
				Number: i + 1, Nation: x.Nation, Name: x.Name, Nodes: p.Nodes(x),
				Observe: "http://" + x.Ports.ObserveAddr(), Operator: "http://" + x.Ports.OperatorAddr(),
				Hostile: x.Hostile.String(),
			}
			st.Running = st.Nodes > 0
			if !st.Running {
				st.Problem = "not running"
			} else if v, err := s.Clients[i].Network(ctx); errors.Is(err, context.DeadlineExceeded) {
				st.Problem = fmt.Sprintf("runs, but does not answer within %s: paused or overloaded", statusWithin)
			} else if err != nil {
				st.Problem = err.Error()
			} else {
				st.Leader, st.Final, st.Margin, st.Problem = v.Node.Leader, v.Node.CosignedSize, v.Node.Margin,
					v.Node.Problem
			}
			all[i] = st
		})
	}
	wg.Wait()
	return all
}

func testnetStatus(c *ucli.Context) error {
	p, err := openTestnet(c)
	if err != nil {
		return err
	}
	all := seatStatuses(c.Context, p)
	// Problems of hostile nations do not affect the exit code.
	troubled := slices.ContainsFunc(all, func(st seatStatus) bool { return st.Problem != "" && st.Hostile == "" })
	return command.PrintCheck(c, all, !troubled, func() { printSeats(c, all) })
}

func printSeats(c *ucli.Context, all []seatStatus) {
	rows := [][]string{{"", "NATION", "NAME", "FINAL", "ORDER LED BY", "MAY STILL FAIL", "OBSERVERS", "PROBLEM"}}
	for _, st := range all {
		problem := term.Printable(st.Problem)
		if st.Hostile != "" {
			problem = strings.TrimSuffix("HOSTILE: "+st.Hostile+"; "+problem, "; ")
		}
		if st.Nodes > 1 {
			problem += fmt.Sprintf("; %d nodes of it run", st.Nodes)
		}
		rows = append(rows, []string{
			fmt.Sprint(st.Number), string(st.Nation), st.Name, fmt.Sprint(st.Final), term.Printable(st.Leader),
			fmt.Sprint(st.Margin), st.Observe, problem,
		})
	}
	term.Columns(c.App.Writer, rows)
}

func eachSeat(c *ucli.Context, do func(context.Context, *testnet.Processes, testnet.Seat) error) error {
	if err := term.ArgCount(c, 1, -1, "nations: codes, or numbers from 1"); err != nil {
		return err
	}
	p, err := openTestnet(c)
	if err != nil {
		return err
	}
	var seats []testnet.Seat
	for _, name := range c.Args().Slice() {
		s, err := p.Seat(name)
		if err != nil {
			return exit.BadInput(err)
		}
		seats = append(seats, s)
	}
	for _, s := range seats {
		if err := do(c.Context, p, s); err != nil {
			return err
		}
		term.Printf(c, "%s: %s\n", s.Nation, c.Command.Name)
	}
	return nil
}

// testnetRestart restarts the named nodes, or all that are down.
func testnetRestart(c *ucli.Context) error {
	restart := func(ctx context.Context, p *testnet.Processes, s testnet.Seat) error { return p.Restart(ctx, s) }
	if c.Args().Present() {
		return eachSeat(c, restart)
	}
	p, err := openTestnet(c)
	if err != nil {
		return err
	}
	// Try every node, so that one with a damaged store does not keep the others down.
	var errs []error
	for _, s := range p.Seats {
		if p.Running(s) {
			continue
		}
		if err := restart(c.Context, p, s); err != nil {
			errs = append(errs, err)
			continue
		}
		term.Printf(c, "%s: %s\n", s.Nation, c.Command.Name)
	}
	return errors.Join(errs...)
}

func testnetDown(c *ucli.Context) error {
	p, err := openTestnet(c)
	if err != nil {
		return err
	}
	if err := p.Down(c.Context); err != nil {
		return err
	}
	term.Printf(c, "all %d nodes have ended; their folders stay in %s\n", len(p.Seats), p.Dir)
	term.Note(c, "Start them again: truceline testnet restart --dir %s\n", p.Dir)
	return nil
}
