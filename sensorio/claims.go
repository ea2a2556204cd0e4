package sensorio

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"truceline/treaty"
)

// Any sender can write any sensor's name into a message. The configuration therefore lists the sensors for which each
// source, or each of its senders (peers), may report. No sensor may be listed twice. Without these lists, the holder of
// any credential could impersonate every sensor of the nation unnoticed. A listed name that ends in "*" matches every
// name with that prefix.

// A Binding lists the sensors for which one sender (peer) of a source may report.
type Binding struct {
	// Peer is the sender's identity as the transport reports it in Raw.Peer: the name of a certificate, a broker's user
	// or a key. An empty Peer matches any peer of the source.
	Peer    string
	Sensors []treaty.SensorID
}

// A claim is the configured right of a source, or of one of its peers, to report for a sensor.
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

// claimant returns a description, for error messages, of the source or sender that may report for c's sensor.
func (c claim) claimant() string {
	if c.peer == "" {
		return fmt.Sprintf("source %q", c.source)
	}
	return fmt.Sprintf("peer %q of source %q", c.peer, c.source)
}

// Covers reports whether a listed name matches a sensor. A listed name that ends in "*" matches by prefix.
func Covers(listed, sensor treaty.SensorID) bool {
	prefix, many := strings.CutSuffix(string(listed), "*")
	return listed == sensor || many && strings.HasPrefix(string(sensor), prefix)
}

// overlap reports whether some sensor would match both listed names.
func overlap(a, b treaty.SensorID) bool {
	x, manyX := strings.CutSuffix(string(a), "*")
	y, manyY := strings.CutSuffix(string(b), "*")
	return a == b || manyX && strings.HasPrefix(y, x) || manyY && strings.HasPrefix(x, y)
}

// claims is an index of which source or sender may report for which sensor. Lookup must be fast, because the lists have
// thousands of names, and every detection is checked.
type claims struct {
	exact    map[treaty.SensorID]claim
	prefixes []claim // entries whose sensor name ends in "*"
}

func (cs *claims) add(c claim) {
	if strings.HasSuffix(string(c.sensor), "*") {
		cs.prefixes = append(cs.prefixes, c)
		return
	}
	if cs.exact == nil {
		cs.exact = map[treaty.SensorID]claim{}
	}
	if _, twice := cs.exact[c.sensor]; !twice {
		cs.exact[c.sensor] = c
	}
}

// find looks up which source or sender may report for the sensor s.
func (cs *claims) find(s treaty.SensorID) (claim, bool) {
	if c, ok := cs.exact[s]; ok {
		return c, true
	}
	for _, c := range cs.prefixes {
		if Covers(c.sensor, s) {
			return c, true
		}
	}
	return claim{}, false
}

// CheckClaims returns an error for every sensor that the configuration assigns to two sources, or to two senders of one
// source.
func CheckClaims(sources []SourceConfig) error {
	var before claims
	var errs []error
	against := func(c, b claim) {
		if c.source != b.source || c.peer != b.peer {
			errs = append(errs, fmt.Errorf("%s claims sensor %q, which %s claims already as %q: "+
				"a sensor can have only one source", c.claimant(), c.sensor, b.claimant(), b.sensor))
		}
	}
	for i := range sources {
		for _, c := range sources[i].claims() {
			if b, ok := before.exact[c.sensor]; ok {
				against(c, b)
			}
			for _, b := range before.prefixes {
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

// bindClaims gives every source a shared index of which source may report for which sensor. A source without a list of
// its own sensors needs the index to refuse the sensors that belong to other sources.
func bindClaims(sources []SourceConfig) {
	all := new(claims)
	for i := range sources {
		for _, c := range sources[i].claims() {
			all.add(c)
		}
		sources[i].all = all
	}
}

// speaksFor returns an error unless the given peer of this source may report for the sensor.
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
				c.ID, m.claimant())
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
