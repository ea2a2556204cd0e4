package verify

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/archive"
	"truceline/publish/exportdir"
	"truceline/publish/offline"
	"truceline/treaty"
)

// Ledger returns the command "ledger check". If `connect` is nil, the command reads folders only.
func Ledger(connect Connect) *ucli.Command {
	c := &ucli.Command{
		Name: "check", Usage: "verify a whole ledger and recount its verdicts",
		ArgsUsage: "DIR [LINK...]", Description: "The argument is a folder of truceline ledger save.",
		Flags:  append(TrustFlags(), PostQuantumFlag()),
		Action: func(c *ucli.Context) error { return ReadLedger(c, connect, "") },
	}
	if connect != nil {
		c.ArgsUsage = "URL|DIR [LINK...]"
		c.Description = "The argument is a node, a web server with files of truceline ledger save, or their folder.\n" +
			"The folder of a running node stands for its members' ledger, also where the accord publishes findings only."
	}
	return c
}

// openLedger returns the files and the trusted accord of the ledger that the command's argument names. For a folder it
// also returns the accords that lead there.
func openLedger(c *ucli.Context, connect Connect) (l archive.Config, t *Trust, h *offline.History, err error) {
	want := "a node's URL or a folder"
	if connect == nil {
		want = "the folder of a saved ledger"
	}
	if err := term.ArgCount(c, 1, -1, want); err != nil {
		return l, nil, nil, err
	}
	at := c.Args().First()
	info, err := os.Stat(at)
	switch isFolder := err == nil && info.IsDir() && (connect == nil || !isNodeFolder(at)); {
	case isFolder:
		l.From = archive.Folder(at)
		l.Files, err = exportdir.List(at)
	case connect == nil:
		err = exit.Usagef("%s is not a folder, and this program uses no network: "+
			"save the ledger first, with truceline ledger save", at)
	default:
		if l.From, err = connect(at); err == nil && c.NArg() == 1 {
			err = IfSuperseded(c, l.From, at)
		}
	}
	if err != nil {
		return l, nil, nil, err
	}
	if t, err = RequireTrust(c, c.String("policy"), c.Args().Tail()...); err != nil {
		return l, nil, nil, err
	}
	// A node's archive has no founding document.
	if l.Founding, err = l.From(c.Context, archive.FoundingPath, treaty.MaxFounding); err != nil {
		if t.Founding == nil {
			return l, nil, nil, exit.BadInput(fmt.Errorf("give the founding document with --policy: %w", err))
		}
		l.Founding = t.Founding
	}
	if l.Net, err = treaty.VerifyFounding(l.Founding); err == nil {
		h, err = t.Reach(l.Net)
	}
	if err != nil {
		err = fmt.Errorf("NOT VERIFIED: %w", err)
	}
	return l, t, h, err
}

func isNodeFolder(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, "node.yaml"))
	return err == nil
}

// ReadLedger verifies the ledger that the command's argument names, and prints a summary. Unless `out` is empty, it
// also saves the ledger in that folder.
func ReadLedger(c *ucli.Context, connect Connect, out string) error {
	config, trust, history, err := openLedger(c, connect)
	if err != nil {
		return err
	}
	d := term.NewDisplay(c.App.ErrWriter)
	defer d.Close()
	config.Into, config.Progress = out, func(done, total int64) {
		d.Progress(term.Bar{Label: "ledger", Done: done, Total: total, Unit: "entries"})
	}
	s, err := archive.Read(c.Context, config)
	if errors.Is(err, archive.ErrWrong) {
		return fmt.Errorf("NOT VERIFIED: %w", err)
	}
	if err != nil {
		return exit.BadInput(err)
	}
	d.Close()
	if s.PostQuantum, err = trust.Protect(history, s.PostQuantum); err == nil {
		err = Demand(c, s.PostQuantum)
	}
	if err != nil {
		return fmt.Errorf("NOT VERIFIED: %w", err)
	}
	later := s.Entries - int64(s.PostQuantum.Checkpoint)
	if c.Bool(postQuantum) {
		s = s.Protected
	}
	s.History = history.List()
	return command.Print(c, s, func() { printLedger(c, config.Net, s, later) })
}

// printLedger prints the summary of a verified ledger. `later` counts the entries after its post-quantum checkpoint.
func printLedger(c *ucli.Context, net *treaty.Network, s *archive.Summary, later int64) {
	var verdicts []string
	for _, outcome := range slices.Sorted(maps.Keys(s.Verdicts)) {
		if n := s.Verdicts[outcome]; n > 0 {
			verdicts = append(verdicts, fmt.Sprintf("%d %s", n, outcome))
		}
	}
	rows := [][]string{
		{"ledger", s.Origin + term.ExerciseMark(net.Accord.Exercise)},
		{"entries", fmt.Sprintf("%d, %d bytes", s.Entries, s.Bytes)},
		{"signed", s.Signed},
		{"verdicts", term.Dash(strings.Join(verdicts, ", "))},
		{"consultations", fmt.Sprint(s.Consultations)},
	}
	if s.Successor != nil {
		rows = append(rows, []string{
			"successor",
			fmt.Sprintf("accord %s, from %s", s.Successor.Accord, s.Successor.From),
		})
	}
	rows = append(append(rows, HistoryRows(s.History)...), ProtectionRow(s.PostQuantum))
	switch {
	case later > 0 && c.Bool(postQuantum):
		rows = append(rows, []string{"", fmt.Sprintf("not counted above: the last %d entries, which are newer", later)})
	case later > 0 && s.PostQuantum.Protected:
		rows = append(rows, []string{"", fmt.Sprintf("except the last %d entries, which are newer", later)})
	}
	term.Columns(c.App.Writer, rows)
	if s.NotRecounted == "" {
		term.Printf(c, "VERIFIED: every signature, and every verdict follows from what was signed.\n")
	} else {
		term.Printf(c, "VERIFIED: every signature. Not recounted: %s\n", s.NotRecounted)
	}
}
