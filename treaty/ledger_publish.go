package treaty

import (
	"bytes"
	"fmt"
	"time"
)

// Publish selects the part of the ledger that the public can read.
//
// With PublishEverything the ledger itself is public, and its seals reveal when each nation detected something. With
// PublishFindings only members read the ledger, and the public gets a second log. That public log holds the entries
// that the tally derives, in the same order and with the same ids as in the ledger. It grows only at whole minutes of
// ledger time.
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

// PublicTime returns t as the public may learn it. If the accord has a public log, t is rounded down to a whole minute.
func (p Policy) PublicTime(t Time) Time {
	if !p.HasPublicLog() {
		return t
	}
	return t - t%Time(PublishEvery)
}

// EntryTime returns the ledger time to write into an entry that the tally derives at t. If the accord has a public log,
// that is the next whole minute, at which the entry is published. A verdict's exact time would show how long the sound
// took to reach the sensors, and so how far they are from the gun.
func (p Policy) EntryTime(t Time) Time {
	if !p.HasPublicLog() {
		return t
	}
	return p.PublicTime(t).Add(PublishEvery)
}

// ledgerSuffix is appended to the C2SP name (origin) of the members' ledger, to distinguish it from the public log.
const ledgerSuffix = "/ledger"

// Origin returns the C2SP name of the log that n's checkpoints, cosignatures and policy file describe. Normally that is
// the log that the public reads. For a Network returned by the method Ledger, it is the members' ledger.
func (n *Network) Origin() string { return n.origin }

// Ledger returns a variant of n whose checkpoints, cosignatures and policy file describe the members' ledger instead of
// the public log. If the accord has no public log, it returns n itself.
func (n *Network) Ledger() *Network { return n.ledger }

// IsPublicLog reports whether the checkpoints of n are those of a public log, which holds no signed records.
func (n *Network) IsPublicLog() bool { return n.ledger != n }

// LogOf returns the variant of n with which to verify a checkpoint or proof. That is n.Ledger() if the text contains
// the C2SP name of the members' ledger, and otherwise n itself.
func (n *Network) LogOf(checkpointOrProof []byte) *Network {
	line := []byte("\n" + n.ledger.origin + "\n")
	if bytes.HasPrefix(checkpointOrProof, line[1:]) || bytes.Contains(checkpointOrProof, line) {
		return n.ledger
	}
	return n
}
