package node

import (
	"path/filepath"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/term"
	"truceline/node/status"
)

// leave stores a successor accord that does not include this nation in the node's folder. The node can then report how
// long it must keep running.
func leave(c *ucli.Context, dir string, next *founding, before *nodedir.Accord) error {
	at := nodedir.PartDir(dir, next.Digest)
	err := writePart(c, dir, at, partFile{nodedir.HandoverFile, next.link, 0o644},
		partFile{nodedir.FoundingFile, next.document, 0o644})
	if err != nil {
		return err
	}
	file, from := filepath.Join(at, nodedir.FoundingFile), next.Accord.Founded
	result := map[string]any{
		"file": file, "nation": before.File.Nation, "accord": next.Digest, "from": from, "leaves": true,
		"until": status.LateEvidenceDeadline(from),
	}
	return command.Print(c, result, func() {
		term.Printf(c, "%s\n", file)
		term.Note(c, "%s is not a member of accord %s, which is to take over at %s.\n"+
			"Keep this node running until %s: it takes late evidence. "+
			"Then truceline node status says which keys to destroy.\n",
			before.File.Nation, next.Digest.Short(), from, status.LateEvidenceDeadline(from))
	})
}
