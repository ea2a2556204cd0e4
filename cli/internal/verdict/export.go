package verdict

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/outfile"
	"truceline/cli/internal/reader"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/publish/offline"
	"truceline/treaty"
)

// verdictExport saves a verdict with its proofs. It writes nothing unless they verify, because readers trust a saved
// file.
func verdictExport(c *ucli.Context, r *reader.Reader) error {
	if c.IsSet("out") && c.IsSet("dir") {
		return exit.Usagef("give --out for one file or --dir for three, not both")
	}
	cl, id, err := namedVerdict(c, r)
	if err != nil {
		return err
	}
	entry, err := entryOf(c, cl, id)
	if err != nil {
		return err
	}
	proof, err := cl.Get(c.Context, "/v1/verdicts/"+id.String()+"/proof", treaty.MaxProof)
	if err != nil {
		return err
	}
	policy, err := cl.Get(c.Context, "/v1/policy", treaty.MaxPolicy)
	if err != nil {
		return err
	}
	v, err := offline.Verify(entry, proof, policy, false)
	if err != nil {
		return fmt.Errorf("the node's answer does not verify; nothing was written; ask another node: %w", err)
	}
	anchor, anchorProof, err := anchorOf(c, cl, v, entry)
	if err != nil {
		return err
	}
	net, accords, err := cl.Lineage(c.Context, verify.MaxPacked)
	if err != nil {
		return err
	}
	if !bytes.Equal(policy, net.LogOf(proof).Policy()) {
		return errors.New("the node's policy is not that of its accord; nothing was written; ask another node")
	}
	var ownProof []byte
	ownProof, v.PostQuantum = cl.ProtectEntry(c.Context, nil, entry)
	if ownProof == nil && anchorProof != nil {
		v.PostQuantum.Reason = "only the anchor has one: verify with the founding document of the newest accord"
	}
	if packed := offline.Pack(entry, proof, policy); c.String("out") != "" {
		if anchor != nil {
			packed = append(packed, offline.PackAnchor(anchor)...)
		}
		packed = slices.Concat(packed, offline.PackPostQuantum(ownProof), offline.PackPostQuantum(anchorProof), accords)
		return exportPacked(c, r, cl, v, packed)
	}
	files := []string{id.String() + ".verdict", id.String() + ".tlog-proof", "policy.txt"}
	dir := c.String("dir")
	if err := term.MakeDir(dir, 0o755); err != nil {
		return err
	}
	for i := range files {
		files[i] = filepath.Join(dir, files[i])
	}
	// Write the policy first, so that nothing is written if the folder holds another network's policy.
	if err := term.WriteNew(c, files[2], policy, 0o644); err != nil {
		return err
	}
	if err := term.WriteNew(c, files[0], entry, 0o644); err != nil {
		return err
	}
	if err := writeProof(c, files[1], proof, entry, policy); err != nil {
		return err
	}
	lineage := filepath.Join(dir, offline.LineageFile)
	if err := outfile.Write(c.Context, lineage, accords, 0o644); err != nil {
		return exit.BadInput(err)
	}
	written := map[string]any{"entry": files[0], "proof": files[1], "policy": files[2], "accords": lineage, "verified": v}
	if file := filepath.Join(dir, id.String()+".anchor"); anchor != nil {
		// Overwrite an existing anchor proof, which an older accord may have signed.
		if err := outfile.Write(c.Context, file, anchor, 0o644); err != nil {
			return exit.BadInput(err)
		}
		files, written["anchor"] = append(files, file), file
		if anchorProof == nil { // remove the post-quantum proof of the overwritten anchor
			if err := os.Remove(file + offline.PostQuantumSuffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return exit.BadInput(err)
			}
		}
	}
	// Do not add the post-quantum proofs to `files`, because scripts pass that list to older programs. `verdict verify`
	// finds the proofs by their file names.
	for key, proof := range map[string][]byte{"entry": ownProof, "anchor": anchorProof} {
		if proof == nil {
			continue
		}
		file := written[key].(string) + offline.PostQuantumSuffix
		if err := outfile.Write(c.Context, file, proof, 0o644); err != nil {
			return exit.BadInput(err)
		}
		written[key+"_post_quantum"] = file
	}
	noteLaterVerdicts(c, cl, id)
	return command.Print(c, written, func() {
		for _, f := range files {
			term.Printf(c, "%s\n", f)
		}
		term.Note(c, "%s%s\n", term.Outcome(v.Verdict), term.ExerciseMark(v.Exercise))
		verify.NoteProtection(c, v.PostQuantum)
		if ownProof != nil {
			term.Note(c, "Keep it with the other files: %s\n", files[0]+offline.PostQuantumSuffix)
		}
		noteHowToVerify(r, files[0])
	})
}

// exportPacked writes a verified verdict as one file.
func exportPacked(c *ucli.Context, r *reader.Reader, cl *client.Client, v *offline.Verified, packed []byte) error {
	file := c.String("out")
	if err := term.WriteNew(c, file, packed, 0o644); err != nil {
		return err
	}
	noteLaterVerdicts(c, cl, v.ID)
	return command.Print(c, map[string]any{"file": file, "verified": v}, func() {
		term.Printf(c, "%s\n", file)
		term.Note(c, "%s%s\n", term.Outcome(v.Verdict), term.ExerciseMark(v.Exercise))
		verify.NoteProtection(c, v.PostQuantum)
		noteHowToVerify(r, file)
	})
}

func noteHowToVerify(r *reader.Reader, file string) {
	r.Unverified("Only the node has named the keys so far. To check it against the accord that you trust:\n"+
		"truceline verify %s founding.cbor\n", file)
}

// entryOf fetches a verdict's ledger entry, and checks that its hash is id.
func entryOf(c *ucli.Context, cl *client.Client, id treaty.Hash) ([]byte, error) {
	entry, err := cl.Locate(c.Context, "/v1/verdicts/"+id.String()+"/entry", treaty.MaxRecord)
	if err != nil {
		return nil, err
	}
	if got := treaty.HashOf(entry); got != id {
		return nil, fmt.Errorf("the node sent another entry (%s): ask another node", got.Short())
	}
	return entry, nil
}

// writeProof writes an inclusion proof. If the file already holds a valid proof under an earlier checkpoint, it keeps
// that one.
func writeProof(c *ucli.Context, file string, proof, entry, policy []byte) error {
	err := outfile.Create(c.Context, file, proof, 0o644)
	if !errors.Is(err, durable.ErrExists) {
		return exit.BadInput(err)
	}
	old, err := outfile.Read(file, treaty.MaxProof)
	if err == nil {
		_, err = offline.Verify(entry, old, policy, false)
	}
	if err != nil {
		return exit.Usagef("%s exists and does not prove this verdict: move it away (%w)", file, err)
	}
	return nil
}
