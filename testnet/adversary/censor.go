package adversary

import (
	"slices"
	"sync/atomic"

	"truceline/node/peer"
	"truceline/treaty"
)

// Censor ignores the records of its victims, so as Raft leader it never orders them. It is otherwise honest. A Censor
// of all nations is the behaviour "zombie": it sends heartbeats, and orders only its own records.
type Censor struct {
	base
	victims []treaty.Nation // if empty, all nations
	off     atomic.Bool
}

// NewCensor returns a Censor of the given nations, or of all nations if none is given.
func NewCensor(s Self, victims ...treaty.Nation) *Censor {
	return &Censor{base: newBase(s), victims: victims}
}

// Behave makes the Censor honest if `well` is true, and hostile again if it is false.
func (c *Censor) Behave(well bool) { c.off.Store(well) }

// In drops the victims' records, whichever nation relays them.
func (c *Censor) In(_ treaty.Nation, class peer.Class, msg []byte) bool {
	if class != peer.Records || c.off.Load() {
		return true
	}
	r, err := treaty.ParseRecord(msg)
	return err != nil || len(c.victims) > 0 && !slices.Contains(c.victims, r.Nation)
}
