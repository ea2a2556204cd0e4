package accord

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/document"
	"truceline/cli/internal/outfile"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/exit"
	"truceline/publish/offline"
	"truceline/treaty"
)

func historyCommand(out func(value, usage string) ucli.Flag) *ucli.Command {
	return &ucli.Command{
		Name: "history", Usage: "show the successors of a trusted accord, verified offline",
		ArgsUsage: "FOUNDING [LINK...]", Action: accordHistory,
		Before: command.Args(1, -1, "the founding document that you trust, then links"),
		Description: "A link is a file that proves which accord follows another. --next makes a link from the " +
			"ledger of the last accord (--from). If that network is lost, it makes the link from the " +
			"governments' statements (--handover, --checkpoint). The post-quantum proof of a link is the file " +
			"LINK.post-quantum beside it.",
		Flags: []ucli.Flag{
			term.Text("next", "", "make a link to the accord of this founding document, or of a node (`FILE|URL`)"),
			term.Text("from", "", "`URL` of a node of the predecessor"),
			&ucli.StringSliceFlag{Name: "handover", Usage: "a `FILE` of truceline accord handover; may be repeated"},
			term.Text("checkpoint", "", "the cosigned checkpoint that the handovers name (`FILE`)"),
			out("", "the link (`FILE`; default: ACCORD.link)"), verify.FingerprintFlag(),
			verify.PostQuantumFlag(), term.JSONFlag(),
		},
	}
}

func accordHistory(c *ucli.Context) error {
	names, proofs, err := verify.SplitProofs(c.Args().Slice())
	if err != nil {
		return err
	}
	names, links, err := document.SplitLinks(names)
	if err != nil {
		return err
	}
	if len(names) != 1 {
		return exit.Usagef("%s: want one founding document, the one that you trust, and links; not %s", term.Path(c),
			strings.Join(names, " and "))
	}
	trusted, err := document.ReadNetwork(names[0])
	if err != nil {
		return err
	}
	if err := verify.CheckFingerprint(c, trusted); err != nil {
		return fmt.Errorf("NOT VERIFIED: %w", err)
	}
	h, err := offline.Walk(trusted, links)
	if err != nil {
		return err
	}
	var (
		file, before = "", h.Last()
		made         *treaty.Link
		proof        []byte
		fetched      *offline.Protection
	)
	if c.String("next") != "" {
		if made, err = newLink(c, before); err != nil {
			return err
		}
		links = append(links, made)
		if h, err = offline.Walk(trusted, links); err != nil {
			return fmt.Errorf("nothing was written: %w", err)
		}
		proof, fetched = protectLink(c, before, made)
		proofs.Add("the node's answer", proof)
	}
	if err := proofs.ProtectHistory(c, h, links); err != nil {
		return fmt.Errorf("NOT VERIFIED: %w", err)
	}
	if made != nil {
		file = cmp.Or(c.String("out"), h.Last().Digest.Short()+".link")
		if err := writeLink(c, file, before, made, proof); err != nil {
			return err
		}
	}
	result := struct {
		*offline.History
		Link string `json:"link,omitempty"`
	}{h, file}
	return command.Print(c, result, func() { printHistory(c, h, file, fetched) })
}

// printHistory prints a chain of accords. `file` and `fetched` describe the new link, if one was made.
func printHistory(c *ucli.Context, h *offline.History, file string, fetched *offline.Protection) {
	rows := [][]string{}
	for i, s := range h.Steps {
		rows = append(rows, []string{
			s.Accord.Short(), "from " + s.From.String(), term.Printable(s.Name),
			term.Join(s.Members), verify.StepStatus(i, s),
		})
		if p := s.PostQuantum; p != nil {
			rows[i] = append(rows[i], map[bool]string{true: "post-quantum", false: "Ed25519 only"}[p.Protected])
		}
	}
	term.Columns(c.App.Writer, rows)
	if file != "" {
		term.Printf(c, "%s\n", file)
		verify.NoteProtection(c, fetched)
	}
	term.Note(c, "Compare the first accord's fingerprint with somebody you trust: anybody can found a network.\n")
}

// maxSignature bounds a file with a government's signature.
const maxSignature = 4 << 10

// protectLink fetches the post-quantum proof of a new link.
func protectLink(c *ucli.Context, before *treaty.Network, l *treaty.Link) ([]byte, *offline.Protection) {
	if len(l.Entry) == 0 {
		return nil, offline.Unprotected("governments sign a handover with Ed25519 alone")
	}
	cl, err := client.New(c.String("from"))
	if err != nil {
		return nil, offline.Unprotected("%v", err)
	}
	return cl.Under(c.Context, before.Digest).ProtectEntry(c.Context, before, l.Entry)
}

// writeLink writes a link, and also its post-quantum proof unless proof is nil. The file may already hold a valid link
// for the same ledger entry, perhaps with an earlier checkpoint. In that case writeLink keeps the existing link, and
// only adds the proof.
func writeLink(c *ucli.Context, file string, before *treaty.Network, l *treaty.Link, proof []byte) error {
	if err := term.WriteNew(c, file, treaty.Encode(l), 0o644); err != nil {
		_, old, _ := document.SplitLinks([]string{file})
		if proof == nil || len(old) != 1 || !bytes.Equal(old[0].Entry, l.Entry) {
			return err
		}
		if _, _, bad := before.Follow(old[0]); bad != nil {
			return err
		}
	}
	if proof == nil {
		return nil
	}
	return exit.BadInput(outfile.Write(c.Context, file+offline.PostQuantumSuffix, proof, 0o644))
}

// newLink builds the link from the accord `before` to its successor. The link's evidence comes from a node, or from
// handovers: the governments' signed statements that name the successor of a network that has lost its quorum.
func newLink(c *ucli.Context, before *treaty.Network) (l *treaty.Link, err error) {
	l = new(treaty.Link)
	if l.Founding, err = fileOrNode(c, c.String("next"), "/v1/founding", treaty.MaxFounding); err != nil {
		return nil, err
	}
	for _, name := range c.StringSlice("handover") {
		b, err := term.ReadFile(name, maxSignature)
		if err != nil {
			return nil, err
		}
		l.Handovers = append(l.Handovers, b)
	}
	if len(l.Handovers) > 0 {
		if c.String("checkpoint") == "" {
			return nil, exit.Usagef("--handover needs --checkpoint: the checkpoint that the governments name")
		}
		l.Checkpoint, err = term.ReadFile(c.String("checkpoint"), treaty.MaxCheckpointNote)
		return l, err
	}
	if c.String("from") == "" {
		return nil, exit.Usagef("--next needs --from, a node of accord %s, whose ledger names the successor; "+
			"or the --handover of its governments", before.Digest.Short())
	}
	cl, err := client.New(c.String("from"))
	if err != nil {
		return nil, err
	}
	// Once the successor has taken over, the node's top-level paths serve the successor, and the predecessor is served
	// under /accords/DIGEST.
	at := "/accords/" + before.Digest.String() + "/v1/successor/"
	l.Entry, err = cl.Get(c.Context, at+"entry", treaty.MaxRecord)
	var answer *client.Status
	if errors.As(err, &answer) && answer.Code() == http.StatusNotFound { // the node serves only one accord
		at = "/v1/successor/"
		l.Entry, err = cl.Get(c.Context, at+"entry", treaty.MaxRecord)
	}
	if err != nil {
		return nil, err
	}
	l.Proof, err = cl.Get(c.Context, at+"proof", treaty.MaxProof)
	return l, err
}

// fileOrNode reads the file whose name is `at`. If `at` is a URL, it fetches `path` from that node instead.
func fileOrNode(c *ucli.Context, at, path string, limit int) ([]byte, error) {
	if !strings.Contains(at, "://") {
		return term.ReadFile(at, limit)
	}
	cl, err := client.New(at)
	if err != nil {
		return nil, err
	}
	return cl.Get(c.Context, path, limit)
}
