package verify

import (
	"cmp"
	"fmt"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/offline"
	"truceline/treaty"
)

// Misbehaviour returns the command "misbehaviour verify".
func Misbehaviour() *ucli.Command {
	return &ucli.Command{
		Name: "verify", Usage: "verify a proof of misbehaviour, offline",
		ArgsUsage: "ENTRY ACCORD [PROOF]",
		Before:    command.Args(2, 4, "the entry, the founding document, and perhaps the proof"),
		Action:    verifyMisbehaviour,
		Description: "ACCORD is the founding document or the accord file: the nations' keys in it are all\n" +
			"that the proof needs. With PROOF the command also checks that the entry is FINAL in the ledger.\n" +
			"A post-quantum proof of the entry may be given as a further file.",
		Flags: []ucli.Flag{FingerprintFlag(), PostQuantumFlag(), term.JSONFlag()},
	}
}

func verifyMisbehaviour(c *ucli.Context) error {
	names, proofs, err := SplitProofs(c.Args().Slice())
	if err != nil {
		return err
	}
	if len(names) < 2 || len(names) > 3 {
		return exit.Usagef("%s: want the entry, the accord, and perhaps the proof", term.Path(c))
	}
	names = append(names, "")
	entry, err := term.ReadFile(names[0], treaty.MaxRecord)
	if err != nil {
		return err
	}
	net, err := document.ReadNetwork(names[1])
	if err != nil {
		return err
	}
	var proof []byte
	if names[2] != "" {
		if proof, err = term.ReadFile(names[2], treaty.MaxProof); err != nil {
			return err
		}
	}
	proof = offline.Restore(proof)
	v, err := offline.VerifyMisbehaviour(net, entry, proof)
	err = offline.Rewritten(offline.Rewritten(err, names[0], entry), names[2], proof)
	if err = cmp.Or(CheckFingerprint(c, net), err); err == nil {
		v.PostQuantum, err = offline.ProtectEntry(net, entry, proofs.files...)
	}
	if err == nil {
		err = cmp.Or(proofs.checkAbout(nil, entry), Demand(c, v.PostQuantum))
	}
	if err != nil {
		return fail(c, "NOT PROVEN", err)
	}
	return command.Print(c, v, func() { printMisbehaviour(c, net, v) })
}

func printMisbehaviour(c *ucli.Context, net *treaty.Network, v *offline.Convicted) {
	term.Printf(c, "%s: %s%s\n\n", term.NewDisplay(c.App.Writer).Paint(term.Bad, "PROVEN"), term.Printable(v.Text),
		term.ExerciseMark(v.Exercise))
	rows := [][]string{{"id", v.ID.String()}, {"reported by", string(v.Reporter)}, {"accord", v.Accord.String()}}
	if v.Final {
		rows = append(rows, []string{"entry", fmt.Sprintf("%d of a ledger of %d", v.Index, v.Checkpoint)},
			[]string{"signers", fmt.Sprintf("%d of %d nations, quorum %d", v.Signers, net.N, net.Q)})
	}
	term.Columns(c.App.Writer, append(rows, ProtectionRow(v.PostQuantum)))
}
