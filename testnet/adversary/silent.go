package adversary

import (
	"truceline/node/peer"
	"truceline/treaty"
)

// Silent receives everything, but sends no vote, record or batch. It still answers Raft, so the leader counts it as up.
type Silent struct{ base }

// NewSilent returns a Silent.
func NewSilent(s Self) *Silent { return &Silent{newBase(s)} }

// Out drops every outgoing frame.
func (*Silent) Out(treaty.Nation, peer.Class, []byte) [][]byte { return nil }

// Serve refuses every request.
func (*Silent) Serve(treaty.Nation) bool { return false }

// Unheeding changes no message. Its only effect is that a node with any Tamper skips the signing guard, the check that
// keeps a node with a stale disk from signing. So the node does not ask its peers what it last signed. It signs at
// once, and keeps running even if its nation has a second node.
type Unheeding struct{ base }

// NewUnheeding returns an Unheeding.
func NewUnheeding(s Self) *Unheeding { return &Unheeding{newBase(s)} }

// Withholder seals normally, but reveals its batches to at most one nation. If it then cites those detections, the
// other nations cannot check them.
type Withholder struct {
	base
	friend treaty.Nation // the only nation that receives batches; may be empty
}

// NewWithholder returns a Withholder that reveals its batches only to `friend`. If `friend` is empty, no nation
// receives them.
func NewWithholder(s Self, friend treaty.Nation) *Withholder { return &Withholder{newBase(s), friend} }

// Out drops the batches for all nations except w.friend.
func (w *Withholder) Out(to treaty.Nation, c peer.Class, msg []byte) [][]byte {
	if c == peer.Evidence && to != w.friend {
		return nil
	}
	return [][]byte{msg}
}

// Serve answers only the requests of w.friend, the one nation that may receive the batches.
func (w *Withholder) Serve(to treaty.Nation) bool { return to == w.friend }
