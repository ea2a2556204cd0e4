package consultation

import (
	"fmt"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/publish/casefolder"
	"truceline/publish/offline"
)

func protectCommand() *ucli.Command {
	return &ucli.Command{
		Name: "protect", Usage: "add the post-quantum proof to an exported consultation", ArgsUsage: "FOLDER",
		Before: command.Args(1, 1, "the folder of an exported consultation"),
		Action: consultationProtect,
		Description: "An export has the latest entries, which the nations cosign with ML-DSA-44 only at the next " +
			"hourly count. Run this command after that count. It fails while the proof does not exist.",
		Flags: []ucli.Flag{client.FromFlag(), term.JSONFlag()},
	}
}

func consultationProtect(c *ucli.Context) error {
	dir := c.Args().First()
	folder, err := casefolder.Read(dir, new(offline.Lineage))
	if err != nil {
		return err
	}
	d := folder.Dossier
	for part := d; part != nil; part = part.Before {
		part.PostQuantum = nil // discard any existing proof, which may be damaged
	}
	proven, err := offline.VerifyConsultation(d)
	if err != nil {
		return fmt.Errorf("NOT VERIFIED: %w", err)
	}
	cl, err := client.New(c.String("from"))
	if err != nil {
		return err
	}
	if proven, err = protect(c, cl, d, proven); err != nil {
		return err
	}
	if err := proven.PostQuantum.Err(); err != nil {
		return err
	}
	if err := casefolder.WritePostQuantum(dir, d); err != nil {
		return err
	}
	return command.Print(c, map[string]any{"folder": dir, "post_quantum": proven.PostQuantum}, func() {
		term.Columns(c.App.Writer, [][]string{verify.ProtectionRow(proven.PostQuantum)})
	})
}

// protect adds post-quantum proofs to d, an exported consultation that is already verified. It returns the result of
// verifying d again with those proofs.
func protect(
	c *ucli.Context, cl *client.Client, d *offline.Dossier, proven *offline.Consulted,
) (*offline.Consulted, error) {
	var gap *offline.Protection
	for part, result := d, proven; part != nil && gap == nil; part, result = part.Before, result.Before {
		part.PostQuantum, gap = cl.Under(c.Context, result.Accord).ProveTree(c.Context, result.Net, part.Checkpoint)
	}
	if d.PostQuantum == nil {
		proven.PostQuantum = gap
		return proven, nil
	}
	return offline.VerifyConsultation(d)
}
