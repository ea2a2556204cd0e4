package consultation

import (
	"cmp"
	"fmt"
	"os"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/exit"
	"truceline/publish/casefolder"
	"truceline/publish/offline"
	"truceline/treaty"
)

func consultationExport(c *ucli.Context) error {
	dir := c.String("out")
	if err := cmp.Or(verify.CheckLanguage(c), term.RequireFlags(c, "out")); err != nil {
		return err
	}
	if there, err := os.ReadDir(dir); err == nil && len(there) > 0 {
		return exit.Usagef("%s holds files already: name a new folder", dir)
	}
	cl, err := client.New(c.String("from"))
	if err != nil {
		return err
	}
	v, err := readConsultation(c, cl)
	if err != nil {
		return err
	}
	trust, err := verify.ReadTrust(c, c.String("policy"))
	if err != nil {
		return err
	}
	net, lineage, err := cl.Lineage(c.Context, offline.MaxLineage)
	if err != nil {
		return err
	}
	trustsNode := !trust.Given()
	trust.Assume(net)
	if _, err = trust.Unpack(lineage); err == nil {
		_, err = trust.Reach(net)
	}
	if err != nil {
		return fmt.Errorf("NOT VERIFIED: %w", err)
	}
	d, err := collect(c, cl, &v)
	if err != nil {
		return err
	}
	done, err := verifyExport(c, cl, d, v.ID)
	if err == nil {
		err = trust.Describe(done)
	}
	if err != nil {
		return fmt.Errorf("the node's answer does not verify; nothing was written; ask another node: %w", err)
	}
	if err := casefolder.Write(c.Context, dir, d, lineage); err != nil {
		return err
	}
	if err := done.WriteBriefing(dir, c.String("lang")); err != nil {
		return err
	}
	return command.Print(c, map[string]any{"folder": dir, "page": done.Page, "verified": done}, func() {
		term.Printf(c, "%s\n", dir)
		verify.ShowConsultation(c, done)
		if d.PostQuantum != nil && !done.PostQuantum.Protected {
			term.Note(c, "To add the post-quantum proof later: truceline consultation protect %s\n", dir)
		}
		if trustsNode {
			term.Note(c, "This result is valid only if the node named the true accord.\n")
		}
		term.Note(c, "To check it, anywhere: truceline verify %s founding.cbor\n", dir)
	})
}

// verifyExport verifies the dossier of the consultation with the given id, and adds its post-quantum proofs.
func verifyExport(c *ucli.Context, cl *client.Client, d *offline.Dossier, id treaty.Hash) (*casefolder.Result, error) {
	proven, err := offline.VerifyConsultation(d)
	if err != nil {
		return nil, err
	}
	if proven.ID != id {
		return nil, fmt.Errorf("it is consultation %s", proven.ID.Short())
	}
	if proven, err = protect(c, cl, d, proven); err != nil {
		return nil, err
	}
	return casefolder.NewResult(proven), nil
}
