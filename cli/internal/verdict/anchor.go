package verdict

import (
	"fmt"
	"strings"

	ucli "github.com/urfave/cli/v2"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/cli/internal/client"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/internal/nodehttp"
	"truceline/publish/offline"
	"truceline/publish/view"
	"truceline/treaty"
)

// anchorOf returns the encoded anchor proof of a verdict, which proves the verdict with a later accord's keys. It uses
// the newest accord that has vouched for the log of the verdict's accord. It also returns the post-quantum proof of
// that anchor. Each result is nil if no such proof exists. cl must read the log of the verdict's accord.
func anchorOf(
	c *ucli.Context, cl *client.Client, v *offline.Verified, entry []byte,
) (anchor, postQuantum []byte, err error) {
	if !strings.Contains(cl.Base.Path, "/accords/") || cl.Ledger {
		return nil, nil, nil
	}
	newest := cl.At(treaty.Hash{})
	var view view.Anchor
	if err = newest.Read(c.Context, "/v1/anchors/"+v.Accord.String(), &view); nodehttp.IsNotFound(err) {
		return nil, nil, nil
	} else if err != nil {
		return nil, nil, err
	}
	p, err := proveAnchored(c, cl, &view, v.Index, entry)
	if err != nil {
		return nil, nil, exit.Unreachable(
			fmt.Errorf("the node's anchor does not prove the verdict; ask another node: %w", err))
	}
	_, by, _, _ := treaty.PeekAnchored(p.Entry) // proveAnchored has parsed it already
	postQuantum, protection := newest.Under(c.Context, by).ProtectEntry(c.Context, nil, p.Entry)
	if postQuantum == nil && !c.Bool("json") {
		term.Note(c, "The anchor has no post-quantum proof: %s.\n", term.Printable(protection.Reason))
	}
	return treaty.Encode(p), postQuantum, nil
}

func proveAnchored(
	c *ucli.Context, cl *client.Client, view *view.Anchor, index uint64, entry []byte,
) (*treaty.AnchorProof, error) {
	anchored, _, _, err := treaty.PeekAnchored(view.Entry)
	if err != nil {
		return nil, err
	}
	a := &anchored.Anchor
	path, err := cl.Entries(tlog.Tree{N: int64(a.Size), Hash: tlog.Hash(a.Root)}).Prove(c.Context, int64(index))
	if err != nil {
		return nil, err
	}
	p := &treaty.AnchorProof{Entry: view.Entry, Proof: []byte(view.Proof), Index: index, Path: []treaty.Hash{}}
	for _, h := range path {
		p.Path = append(p.Path, treaty.Hash(h))
	}
	return p, a.Includes(entry, index, p.Path)
}
