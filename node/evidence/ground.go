package evidence

import (
	"math"

	"truceline/treaty"
)

// These values have the keys of overloads, at times that never come. The fsck of version 1.2.0 would report a new kind
// of key as damage, and a node must be able to go back to that version.
const (
	slotBlind treaty.Time = math.MaxInt64 - iota
	slotContested
	slotLapse
)

// PutBlind replaces the encoded state of the sensors and the blind sectors. The write is synced.
func (s *Store) PutBlind(raw []byte) error { return s.PutOverloads(slotBlind, raw) }

// Blind returns the value that PutBlind stored, or nil.
func (s *Store) Blind() ([]byte, error) { return s.Overloads(slotBlind) }

// PutContestedGround stores the node's own counts of incursions, and the contested ground of earlier accords.
func (s *Store) PutContestedGround(raw []byte) error { return s.PutOverloads(slotContested, raw) }

// ContestedGround returns the value that PutContestedGround stored, or nil.
func (s *Store) ContestedGround() ([]byte, error) { return s.Overloads(slotContested) }

// PutLapse stores the latest period that went unjudged because of an outage.
func (s *Store) PutLapse(raw []byte) error { return s.PutOverloads(slotLapse, raw) }

// Lapse returns the value that PutLapse stored, or nil.
func (s *Store) Lapse() ([]byte, error) { return s.Overloads(slotLapse) }
