package verify

import (
	"fmt"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/cli/offline"
	"truceline/treaty"
)

// splitAnchor finds an anchor proof, which proves a verdict with the keys of a later accord. The proof may be inside a
// packed (single-file) verdict, or be a separate file among `paths`. `rest` is `paths` without that separate file.
func splitAnchor(paths []string) (rest []string, anchor *treaty.AnchorProof, err error) {
	for _, path := range paths {
		b, err := term.ReadFile(path, maxProofFile)
		if err != nil {
			return nil, nil, err
		}
		p := offline.UnpackAnchor(b)
		if p != nil {
			anchor = p
		}
		if packed, _ := offline.Unpack(b); p == nil || packed != nil {
			rest = append(rest, path)
		}
	}
	return rest, anchor, nil
}

// verifyAnchored verifies a verdict whose accord is older than the trusted accord. It uses the anchor proof, in which
// the later accord's nations vouch for the older ledger. If the trusted accord is not later than the verdict's accord,
// `done` is false, and the caller must use the verdict's own proof.
func verifyAnchored(c *ucli.Context, export verdictFiles, names []string, files [][]byte) (done bool, err error) {
	var trusted *treaty.Network
	for i, b := range files {
		if treaty.IsVerdict(b) {
			export.entry = b
		} else if net, err := document.FoundingIn(names[i], b); err != nil {
			return true, err
		} else if net != nil {
			trusted = net
		}
	}
	_, _, epoch, err := treaty.PeekVerdict(export.entry)
	if err != nil || trusted == nil || trusted.Accord.Epoch <= epoch {
		return false, nil
	}
	v, history, err := followAnchor(export.entry, export.anchor, trusted, export.links)
	if err == nil {
		err = export.protect(c, v, trusted, history)
	}
	if c.Bool("json") {
		return true, printResult(c, v, err)
	}
	if err != nil {
		return true, fmt.Errorf("NOT VERIFIED: %w", err)
	}
	showVerdict(c, v, history)
	return true, nil
}

// followAnchor follows links from the trusted accord to the accord that signed the anchor (a statement of an earlier
// log's final root). It then verifies the verdict with the signing accord's keys.
func followAnchor(
	entry []byte, anchor *treaty.AnchorProof, trusted *treaty.Network, links []*treaty.Link,
) (v *offline.Verified, history *offline.History, err error) {
	if len(links) > 0 {
		_, by, _, err := treaty.PeekAnchored(anchor.Entry)
		if err == nil {
			history, err = offline.Walk(trusted, links)
		}
		if err == nil {
			trusted, err = history.To(by)
		}
		if err != nil {
			return nil, nil, err
		}
	}
	if v, err = offline.VerifyAnchored(entry, anchor, trusted); err != nil {
		return nil, nil, err
	}
	if v.Founded = true; history != nil {
		v.History = history.Steps
	}
	return v, history, nil
}
