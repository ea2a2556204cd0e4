package cases

import (
	"cmp"
	"fmt"
	"slices"

	"truceline/node/judging/internal/incursion"
	"truceline/treaty"
)

// parseCount returns the count of an incursion that a line of a history describes.
func (w *world) parseCount(c command) incursion.Count {
	in := treaty.Incursion{
		CameFrom: treaty.Party(cmp.Or(c.options["from"], "B")), Vehicles: uint32(c.number("vehicles", "0")),
		Armoured: uint32(c.number("armoured", "0")), People: uint32(c.number("people", "0")),
		Major: c.has("major"), CountedAt: start.Add(c.duration("grown", "1s")),
	}
	contest := w.fix.Net.Accord.ContestOf(in, start, north(c.number("north", "0")))
	if c.has("expired") {
		return incursion.Count{Contest: contest, Cites: treaty.NewCites([]treaty.Ref{{Seal: treaty.Hash{1}}})}
	}
	return incursion.Count{Contest: contest, Cites: treaty.NewCites(w.refs("b50,c50"))}
}

// count replaces the node's count at the same place.
func (w *world) count(k incursion.Count) {
	w.counts = slices.DeleteFunc(slices.Clone(w.counts), func(o incursion.Count) bool {
		return o.Position == k.Position
	})
	w.counts = append(w.counts, k)
	w.deliverEvents()
}

func describeIncursion(in *treaty.Incursion) string {
	if in == nil {
		return ""
	}
	return fmt.Sprintf(", incursion of %d, contests %d km", in.Vehicles+in.People, in.ReachM()/1000)
}
