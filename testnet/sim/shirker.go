package sim

import (
	"context"

	"truceline/node"
	"truceline/node/peer"
	"truceline/treaty"
)

// shirker is a hostile node that proposes and attests nothing, and withholds a quarter of its batches. A hostile node
// that helps with verdicts would hide the failure of an honest one.
type shirker struct{}

func (shirker) Author(body treaty.Body) treaty.Body {
	switch body.(type) {
	case *treaty.Incident, *treaty.Attestation:
		return &treaty.Remark{Text: "Nothing to report."}
	}
	return body
}

func (shirker) Out(_ treaty.Nation, c peer.Class, msg []byte) [][]byte {
	if c == peer.Evidence && treaty.HashOf(msg)[0]%4 == 0 {
		return nil
	}
	return [][]byte{msg}
}

func (shirker) In(treaty.Nation, peer.Class, []byte) bool    { return true }
func (shirker) Serve(treaty.Nation) bool                     { return false }
func (shirker) Run(context.Context, node.AdversaryAPI) error { return nil }
