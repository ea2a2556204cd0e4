package inquiry

import (
	"cmp"
	"os"
	"path/filepath"

	ucli "github.com/urfave/cli/v2"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/exit"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/publish/exportdir"
	"truceline/publish/inquiryfolder"
	"truceline/publish/offline"
	"truceline/treaty"
)

func exportCommand() *ucli.Command {
	return &ucli.Command{
		Name: "export", Usage: "write an inquiry's case folder", ArgsUsage: "INQUIRY", Action: export,
		Before: oneInquiry,
		Description: "The folder has the signed entries with their proofs, and the files that this node holds. A summary " +
			"is written beside it. It describes the exhibits, so it is confidential even without the files. " +
			"For the public, use truceline verdict export.",
		Flags: client.OperatorFlags(term.Text("out", "", "the new `FOLDER` (default inquiry-ID)"),
			&ucli.BoolFlag{Name: "no-files", Usage: "leave out the exhibits' files"}),
	}
}

func export(c *ucli.Context) error {
	s, err := connect(c)
	if err != nil {
		return err
	}
	dir := filepath.Clean(cmp.Or(c.String("out"), "inquiry-"+s.ID.Short()))
	if _, err := os.Lstat(dir); err == nil {
		return exit.Usagef("%s exists: give a new folder with --out", dir)
	}
	if err := term.MakeDir(filepath.Dir(dir), 0o755); err != nil {
		return err
	}
	// Write to a temporary folder, and rename it only after it verifies.
	partial, err := os.MkdirTemp(filepath.Dir(dir), ".partial-")
	if err != nil {
		return exit.BadInput(err)
	}
	defer os.RemoveAll(partial)
	result, err := s.writeFolder(partial)
	if err == nil {
		err = os.Rename(partial, dir)
	}
	if err == nil {
		err = verify.WriteSummary(dir, result)
	}
	if err != nil {
		return err
	}
	written := map[string]any{
		"folder": dir, "page": result.Page, "missing_files": result.MissingFiles, "post_quantum": result.PostQuantum,
	}
	return command.Print(c, written, func() {
		term.Printf(c, "wrote %s: %s, %s, %d of %s\n", dir, result.State,
			term.Count(len(result.Determinations), "determination"), len(result.Exhibits)-len(result.MissingFiles),
			term.Count(len(result.Exhibits), "file"))
		term.Printf(c, "Read the summary: %s\n", result.Page)
		verify.NoteProtection(c, result.PostQuantum)
		if len(result.MissingFiles) > 0 && !c.Bool("no-files") {
			term.Note(c, "To add the other files: truceline inquiry get %s --out %s\n", s.ID.Short(),
				filepath.Join(dir, inquiryfolder.Files))
		}
	})
}

func (s *session) writeFolder(dir string) (*inquiryfolder.Result, error) {
	ctx := s.c.Context
	net, founding, err := s.ledger().Accord(ctx)
	if err != nil {
		return nil, err
	}
	files := exportdir.Files{inquiryfolder.Founding: founding}
	if _, files[offline.LineageFile], err = s.ledger().Lineage(ctx, offline.MaxLineage); err != nil {
		return nil, err
	}
	checkpoint, err := s.addEntries(files)
	if err != nil {
		return nil, err
	}
	proof, gap := s.ledger().ProveTree(ctx, net, checkpoint)
	if err = files.Write(ctx, dir, 0o600); err == nil && proof != nil {
		err = term.WriteNew(s.c, filepath.Join(dir, offline.PostQuantumFile), proof, 0o600)
	}
	for _, x := range s.Exhibits {
		if err == nil && x.Status.Held() && !s.c.Bool("no-files") {
			_, err = s.save(x, filepath.Join(dir, inquiryfolder.Files))
		}
	}
	if err != nil {
		return nil, err
	}
	folder, err := inquiryfolder.Read(dir, new(offline.Lineage))
	if err != nil {
		return nil, err
	}
	result, err := folder.Verify()
	if err == nil && gap != nil {
		result.PostQuantum = gap
	}
	return result, err
}

// ledger returns a client that reads the full ledger (not the public log) of the inquiry's accord. That accord may be
// older than the one in force.
func (s *session) ledger() *client.Client {
	listener := s.node.At(treaty.Hash{})
	listener.Base.Path += "/ledger"
	return listener.At(s.Accord)
}

// addEntries adds the inquiry's entries and their inclusion proofs to `files`, and returns the proofs' checkpoint.
func (s *session) addEntries(files exportdir.Files) (checkpoint []byte, err error) {
	var proofs api.Proofs
	if err := s.read("/proofs", &proofs); err != nil {
		return nil, err
	}
	for _, p := range proofs.Entries {
		var path tlog.RecordProof
		for _, hash := range p.Path {
			path = append(path, tlog.Hash(hash))
		}
		inquiryfolder.AddEntry(files, p.Index, p.Entry, treaty.FormatProof(p.Index, path, proofs.Checkpoint))
	}
	return proofs.Checkpoint, nil
}
