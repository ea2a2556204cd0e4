package sensorio

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"truceline/treaty"
)

// A sensor's name in a payload is a claim. What binds it to a channel is the configuration: a source lists the sensors
// that it may speak for, or that each of its peers may, and no sensor has two that speak for it: else one who holds any
// credential could speak as every sensor of the nation, and nobody would see it.
// A name that ends in "*" stands for all that begin so.

// Binding says which sensors one peer of a source may speak for.
type Binding struct {
	// Peer is the credential as the transport knows it (Raw.Peer): a certificate's name, a broker's user, a key's name.
	// Empty: any peer of the source.
	Peer    string
	Sensors []treaty.SensorID
}

// claim is one entry of a source's lists.
type claim struct {
	source, peer string
	sensor       treaty.SensorID
}

func (c *SourceConfig) claims() (out []claim) {
	for _, s := range c.Sensors {
		out = append(out, claim{c.ID, "", s})
	}
	for _, b := range c.Bindings {
		for _, s := range b.Sensors {
			out = append(out, claim{c.ID, b.Peer, s})
		}
	}
	return out
}

// who names the side that claims, for a person.
func (c claim) who() string {
	if c.peer == "" {
		return fmt.Sprintf("source %q", c.source)
	}
	return fmt.Sprintf("peer %q of source %q", c.peer, c.source)
}

// Covers reports whether a listed name stands for a sensor.
func Covers(listed, sensor treaty.SensorID) bool {
	prefix, many := strings.CutSuffix(string(listed), "*")
	return listed == sensor || many && strings.HasPrefix(string(sensor), prefix)
}

// overlap reports whether some sensor may be meant by both listed names.
func overlap(a, b treaty.SensorID) bool {
	x, manyX := strings.CutSuffix(string(a), "*")
	y, manyY := strings.CutSuffix(string(b), "*")
	return a == b || manyX && strings.HasPrefix(y, x) || manyY && strings.HasPrefix(x, y)
}

// claims are the entries of one or more sources, to be found quickly: lists have thousands of names, and every
// detection is looked up.
type claims struct {
	exact map[treaty.SensorID]claim
	many  []claim // those that end in "*"
}

func (cs *claims) add(c claim) {
	if strings.HasSuffix(string(c.sensor), "*") {
		cs.many = append(cs.many, c)
		return
	}
	if cs.exact == nil {
		cs.exact = map[treaty.SensorID]claim{}
	}
	if _, twice := cs.exact[c.sensor]; !twice {
		cs.exact[c.sensor] = c
	}
}

// find returns the claim that covers a sensor.
func (cs *claims) find(s treaty.SensorID) (claim, bool) {
	if c, ok := cs.exact[s]; ok {
		return c, true
	}
	for _, c := range cs.many {
		if Covers(c.sensor, s) {
			return c, true
		}
	}
	return claim{}, false
}

// CheckClaims refuses sensors for which two sources, or two peers of one, would speak. It reports all of them.
func CheckClaims(sources []SourceConfig) error {
	var before claims
	var errs []error
	against := func(c, b claim) {
		if c.source != b.source || c.peer != b.peer {
			errs = append(errs, fmt.Errorf("%s claims sensor %q, which %s claims already as %q: "+
				"a sensor can have only one source", c.who(), c.sensor, b.who(), b.sensor))
		}
	}
	for i := range sources {
		for _, c := range sources[i].claims() {
			if b, ok := before.exact[c.sensor]; ok {
				against(c, b)
			}
			for _, b := range before.many {
				if overlap(c.sensor, b.sensor) {
					against(c, b)
				}
			}
			if strings.HasSuffix(string(c.sensor), "*") {
				for _, s := range slices.Sorted(maps.Keys(before.exact)) {
					if Covers(c.sensor, s) {
						against(c, before.exact[s])
					}
				}
			}
			before.add(c)
		}
	}
	return errors.Join(errs...)
}

// bindClaims tells each source what all claim, so that an open list is open only for what is left.
func bindClaims(sources []SourceConfig) {
	all := new(claims)
	for i := range sources {
		for _, c := range sources[i].claims() {
			all.add(c)
		}
		sources[i].all = all
	}
}

// speaksFor reports whether a peer of the source may deliver for a sensor.
func (c *SourceConfig) speaksFor(peer string, sensor treaty.SensorID) error {
	address, stranger := strings.CutSuffix(peer, withoutCredential)
	if stranger {
		peer = address
	}
	own := c.Operators && !stranger
	if c.all != nil {
		if m, ok := c.all.find(sensor); ok && m.source == c.ID && (own || m.peer == "" || m.peer == peer) {
			return nil
		} else if ok {
			return fmt.Errorf("%w: %q came from peer %q of source %q, and %s speaks for it", ErrClaimed, sensor, peer,
				c.ID, m.who())
		}
	}
	switch {
	case stranger:
		return unidentified(address)
	case len(c.Sensors)+len(c.Bindings) > 0 && !own:
		return ErrIdentity
	case c.Anybody && c.FreeNames:
		return fmt.Errorf("%w: the source does not authenticate senders, so it accepts only listed sensors. If %q is yours, list it under sensors in its "+
			"identity in node.yaml, then truceline sensor redrive", ErrIdentity, sensor)
	}
	return nil
}
