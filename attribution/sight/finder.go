package sight

import (
	"truceline/attribution/ground"
	"truceline/treaty"
)

// Finder finds the crossings, flights, movements and parked weapons that one accord forbids. It is immutable.
type Finder struct {
	accord *treaty.Accord
	rules  *treaty.Rules
	atlas  *ground.Atlas
}

// New returns a Finder for an accord, its rules and its map.
func New(a *treaty.Accord, rules *treaty.Rules, atlas *ground.Atlas) *Finder {
	return &Finder{a, rules, atlas}
}
