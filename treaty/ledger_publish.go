package treaty

import (
	"bytes"
	"fmt"
	"time"
)

// Publish selects the part of the ledger that the public can read.
//
// With PublishEverything the ledger itself is public, and its seals reveal when each nation detected something. With
// PublishFindings only members read the ledger, and the public gets a second log: the ledger's derived entries, in the
// same order and with the same ids. That log grows only at whole minutes of ledger time.
type Publish uint8

// The settings. PublishFindings needs rules 2.
const (
	PublishEverything Publish = iota
	PublishFindings
)

var publishNames = [...]string{"everything", "findings"}

func (p Publish) String() string {
	if int(p) < len(publishNames) {
		return publishNames[p]
	}
	return fmt.Sprintf("%d?", p)
}

func (p Publish) MarshalText() ([]byte, error) { return []byte(p.String()), nil }

func (p *Publish) UnmarshalText(b []byte) error {
	for i, name := range publishNames {
		if name == string(b) {
			*p = Publish(i)
			return nil
		}
	}
	return fmt.Errorf("%w: publish %q: use findings or everything", ErrMalformed, b)
}

// HasPublicLog reports whether the public reads a log of its own instead of the ledger.
func (p Policy) HasPublicLog() bool { return p.Publish == PublishFindings }

// PublishEvery is the interval of ledger time at which a public log grows.
const PublishEvery = time.Minute

// PublicTime returns a time as the public may learn it: with a public log, the whole minute at or before it.
func (p Policy) PublicTime(t Time) Time {
	if !p.HasPublicLog() {
		return t
	}
	return t - t%Time(PublishEvery)
}

// EntryTime returns the ledger time to write into an entry derived at t. With a public log it is the next whole minute,
// when the entry is published, because a verdict's exact time would reveal how far the sensors are from the gun.
func (p Policy) EntryTime(t Time) Time {
	if !p.HasPublicLog() {
		return t
	}
	return p.PublicTime(t).Add(PublishEvery)
}

// ledgerSuffix is appended to the origin of the members' ledger, to distinguish it from the public log.
const ledgerSuffix = "/ledger"

// Origin returns the C2SP name of the log that n's checkpoints, cosignatures and policy describe. That is the log that
// the public reads, unless n is the result of Ledger.
func (n *Network) Origin() string { return n.origin }

// Ledger returns the network with the checkpoints, cosignatures and policy of the members' ledger. Without a public log
// that is n itself.
func (n *Network) Ledger() *Network { return n.ledger }

// IsPublicLog reports whether the checkpoints of n are those of a public log, which holds no signed records.
func (n *Network) IsPublicLog() bool { return n.ledger != n }

// LogOf returns n.Ledger() for a checkpoint or proof that names the members' ledger, and n for any other.
func (n *Network) LogOf(checkpointOrProof []byte) *Network {
	line := []byte("\n" + n.ledger.origin + "\n")
	if bytes.HasPrefix(checkpointOrProof, line[1:]) || bytes.Contains(checkpointOrProof, line) {
		return n.ledger
	}
	return n
}
