package verify

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/archive"
	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/cli/offline"
	"truceline/treaty"
)

// Ledger returns the command "ledger check". If `connect` is nil, the command reads folders only.
func Ledger(connect Connect) *ucli.Command {
	c := &ucli.Command{
		Name: "check", Usage: "verify a whole ledger and recount its verdicts",
		ArgsUsage: "DIR", Description: "The argument is a folder of truceline ledger save.",
		Flags:  append(TrustFlags(), PostQuantumFlag()),
		Action: func(c *ucli.Context) error { return ReadLedger(c, connect, "") },
	}
	if connect != nil {
		c.ArgsUsage = "URL|DIR"
		c.Description = "The argument is a node, a web server with files of truceline ledger save, or their folder.\n" +
			"The folder of a running node stands for its members' ledger, also where the accord publishes findings only."
	}
	return c
}

// TrustFlags returns the flags that TrustedAccord reads, and --json.
func TrustFlags() []ucli.Flag {
	return []ucli.Flag{
		term.Text("policy", "", "the founding document or policy `FILE` that you trust"),
		term.Text("fingerprint", "", "or the accord's fingerprint (`GROUPS`)"), term.JSONFlag(),
	}
}

// ledgerSource returns the files of the ledger that the command's argument names.
func ledgerSource(c *ucli.Context, connect Connect) (archive.Source, error) {
	want := "a node's URL or a folder"
	if connect == nil {
		want = "the folder of a saved ledger"
	}
	if err := term.ArgCount(c, 1, 1, want); err != nil {
		return nil, err
	}
	at := c.Args().First()
	if info, err := os.Stat(at); err == nil && info.IsDir() && (connect == nil || !isNodeFolder(at)) {
		return archive.Folder(at), nil
	}
	if connect == nil {
		return nil, term.Usagef("%s is not a folder, and this program uses no network: "+
			"save the ledger first, with truceline ledger save", at)
	}
	return connect(at)
}

func isNodeFolder(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, "node.yaml"))
	return err == nil
}

// ReadLedger verifies the ledger that the command's argument names, and prints a summary. Unless `out` is empty, it
// also saves the ledger in that folder.
func ReadLedger(c *ucli.Context, connect Connect, out string) error {
	from, err := ledgerSource(c, connect)
	if err != nil {
		return err
	}
	if err := IfSuperseded(c, from, c.Args().First()); err != nil {
		return err
	}
	net, founding, err := TrustedAccord(c, func() ([]byte, error) {
		return from(c.Context, archive.FoundingPath, treaty.MaxFounding)
	})
	if err != nil {
		return term.BadInput(err)
	}
	d := term.NewDisplay(c.App.ErrWriter)
	defer d.Close()
	s, err := archive.Read(c.Context, archive.Config{
		Net: net, Founding: founding, From: from, Into: out,
		Progress: func(done, total int64) {
			d.Progress(term.Bar{Label: "ledger", Done: done, Total: total, Unit: "entries"})
		},
	})
	if errors.Is(err, archive.ErrWrong) {
		return fmt.Errorf("NOT VERIFIED: %w", err)
	}
	if err != nil {
		return term.BadInput(err)
	}
	d.Close()
	if err := Demand(c, s.PostQuantum); err != nil {
		return fmt.Errorf("NOT VERIFIED: %w", err)
	}
	later := s.Entries - int64(s.PostQuantum.Checkpoint)
	if c.Bool(postQuantum) {
		s = s.Protected
	}
	if c.Bool("json") {
		return term.PrintJSON(c, s)
	}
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
	rows = append(rows, ProtectionRow(s.PostQuantum))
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
	return nil
}

// TrustedAccord returns the network that --policy or --fingerprint identifies, and its founding document. Unless
// --policy is itself a founding document, it calls `founding` to obtain one, and checks that the document belongs to
// the identified accord.
func TrustedAccord(c *ucli.Context, founding func() ([]byte, error)) (*treaty.Network, []byte, error) {
	file, typed := c.String("policy"), document.OnlyLetters(c.String("fingerprint"))
	if (file == "") == (typed == "") {
		return nil, nil, term.Usagef("give either --policy FILE or --fingerprint GROUPS, to identify the accord")
	}
	var policy []byte
	if file != "" {
		b, err := term.ReadFile(file, max(treaty.MaxPolicy, treaty.MaxFounding))
		if err != nil {
			return nil, nil, err
		}
		if made, err := document.PolicyIn(file, b); err != nil {
			return nil, nil, err
		} else if made != nil {
			net, err := treaty.VerifyFounding(b)
			return net, b, err
		}
		policy = offline.Restore(b)
	}
	b, err := founding()
	if err != nil {
		return nil, nil, fmt.Errorf("the node does not show the founding document; ask another node, "+
			"or give the document with --policy: %w", err)
	}
	net, err := treaty.VerifyFounding(b)
	if err != nil {
		return nil, nil, fmt.Errorf("NOT VERIFIED: the node's founding document: %w", err)
	}
	if policy != nil && !bytes.Equal(net.Policy(), policy) {
		return nil, nil, fmt.Errorf("NOT VERIFIED: the node belongs to accord %s, "+
			"but %s is the policy of another accord", net.Digest.Short(), file)
	}
	if policy == nil && typed != net.Digest.String() && typed != document.OnlyLetters(net.Digest.Spoken()) {
		return nil, nil, fmt.Errorf("NOT VERIFIED: the node belongs to another accord, "+
			"whose fingerprint begins %.4s %.4s", net.Digest, net.Digest.String()[4:])
	}
	return net, b, nil
}
