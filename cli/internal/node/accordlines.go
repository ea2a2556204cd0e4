package node

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/term"
	"truceline/node/status"
	"truceline/treaty"
)

// accordsOf returns the accords that a status mentions, oldest first: the node's own accord, the other accords on its
// machine, and proposed successors. It returns nil if there is only the node's own accord, because the status's title
// already shows that one.
func accordsOf(s *status.Status) []status.Accord {
	all := append(slices.Clone(s.Accords), status.Accord{Accord: s.Network.Accord, Runs: true, From: s.Founded})
	for _, x := range s.Successors {
		if !slices.ContainsFunc(all, func(a status.Accord) bool { return a.Accord == x.Accord }) {
			all = append(all, status.Accord{Accord: x.Accord, From: x.From})
		}
	}
	if len(all) == 1 {
		return nil
	}
	slices.SortStableFunc(all, func(a, b status.Accord) int { return cmp.Compare(a.From, b.From) })
	return all
}

// accordState describes the stage of an accord's life cycle, such as "is in force".
func accordState(s *status.Status, a *status.Accord) string {
	now, until := treaty.TimeOf(sensorNow(s, s.Now)), a.Until
	for _, x := range s.Successors {
		switch {
		case x.Decided && a.Accord == s.Network.Accord:
			until = x.From
		case x.Accord != a.Accord || now >= x.From && x.Decided:
		case x.Decided && a.Outside:
			return fmt.Sprintf("takes over at %s, without %s", x.From, s.Network.Node.Nation)
		case x.Decided:
			return fmt.Sprintf("takes over at %s%s", x.From, problemHint(a))
		case now >= x.DecideBy:
			return fmt.Sprintf("does not take over: %d of %d nations supported it, and %d are needed",
				len(x.Supporters), s.Network.N, s.Network.Quorum)
		default:
			return fmt.Sprintf("is supported by %s (%d are needed), to take over at %s",
				cmp.Or(term.Join(x.Supporters), "nobody"), s.Network.Quorum, x.From)
		}
	}
	switch {
	case a.Why != "" && !a.Runs:
		return "cannot run"
	case a.Growing && !a.Outside:
		return "has been replaced; its ledger is completed from the others"
	case a.Growing:
		return "came before this nation joined; its ledger is copied from the others"
	case a.Ended:
		return "has ended; its ledger can be read"
	case now < a.From:
		return fmt.Sprintf("is to begin at %s%s", a.From, problemHint(a))
	case a.Outside:
		return fmt.Sprintf("is in force, without %s", s.Network.Node.Nation)
	case until != 0 && now >= until:
		return fmt.Sprintf("takes late evidence until %s%s", status.LateEvidenceDeadline(until), problemHint(a))
	}
	return "is in force" + problemHint(a)
}

// problemHint returns a pointer to the detailed status if the accord's node reports a problem, and "" otherwise.
func problemHint(a *status.Accord) string {
	if a.Wrong == "" {
		return ""
	}
	return "; see truceline node status --dir FOLDER/accords/" + a.Accord.Short() + "*"
}

// printStatusWithoutNode handles `node status` when --dir is the subfolder of an accord whose node is not running,
// while the node of the machine's active accord is running. It asks that node instead, and reports whether it handled
// the command.
func printStatusWithoutNode(c *ucli.Context) (bool, error) {
	dir := c.String("dir")
	machine := nodedir.Machine(dir)
	if machine == dir || nodedir.RunningIn(dir) != nil || nodedir.RunningIn(machine) == nil {
		return false, nil
	}
	cl, err := client.Local(machine)
	if err != nil {
		return false, err
	}
	var s status.Status
	if err := cl.Read(c.Context, "/v1/status", &s); err != nil {
		return false, err
	}
	i := slices.IndexFunc(s.Accords, func(a status.Accord) bool { return a.Accord.String() == filepath.Base(dir) })
	if i < 0 {
		return false, nil
	}
	a := &s.Accords[i]
	return true, command.PrintCheck(c, a, a.Why == "", func() {
		term.Printf(c, "accord %s %s\n", a.Accord.Short(), accordState(&s, a))
		if a.Why != "" {
			term.Printf(c, "%s\n", term.Printable(a.Why))
		}
	})
}
