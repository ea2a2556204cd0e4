package alert

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"truceline/internal/durable"
)

// sentAlert is a condition of which an event was made.
type sentAlert struct {
	Condition Condition `json:"condition"`
	At        time.Time `json:"at"`
}

// outgoing is an event that a receiver has not taken yet.
type outgoing struct {
	ID    string          `json:"id"`
	Event json.RawMessage `json:"event"`
	To    []string        `json:"to"` // receivers that have not taken it
}

// book is what must outlive the process: what was told, and what is still to be delivered, the oldest first.
type book struct {
	Version int         `json:"version"`
	Told    []sentAlert `json:"told"`
	Out     []outgoing  `json:"out"`
}

const (
	bookVersion = 1
	// maxTold bounds tasks and news that are remembered; more are told when others are over. Faults are few by their
	// nature.
	maxTold = 2000
	maxBook = 32 << 20
)

func openBook(file string) (*book, error) {
	raw, err := durable.ReadFile(file, maxBook)
	if errors.Is(err, fs.ErrNotExist) {
		return &book{Version: bookVersion}, nil
	}
	b := new(book)
	if err == nil {
		err = json.Unmarshal(raw, b)
	}
	if err == nil && b.Version != bookVersion {
		err = fmt.Errorf("it has version %d, this program writes %d", b.Version, bookVersion)
	}
	if err != nil {
		return nil, fmt.Errorf("the list of sent alerts cannot be read: remove %s, and active alerts are sent again: %w", file, err)
	}
	return b, nil
}

func (b *book) save(file string) error {
	raw, err := json.Marshal(b)
	if err == nil {
		err = durable.WriteFile(file, raw, 0o600)
	}
	if err != nil {
		return fmt.Errorf("save the list of sent alerts: %w", err)
	}
	return nil
}

// name tells conditions apart.
type name struct {
	kind  Kind
	about string
}

func (c *Condition) name() name { return name{c.Kind, c.About} }

const (
	// lasting is how long a fault must last before it is told: connections come and go.
	lasting = 15 * time.Second
	// rest is how long a fault must be gone before it is over.
	rest = time.Minute
	// remembered is how long what needs no "over" is not told again: longer than it is looked for.
	remembered = 25 * time.Hour
)

// change is what is to be told now.
type change struct {
	Condition
	over bool
}

// sight is since when a condition has been seen, or missed, without a break.
type sight struct{ seen, missed time.Time }

// compare holds what is now against what was told. sights is the caller's memory, of this process alone; started is
// when the node started.
func (b *book) compare(now, started time.Time, conditions []Condition, sights map[name]sight) (changes []change) {
	present, known, others := map[name]bool{}, map[name]bool{}, 0
	for _, t := range b.Told {
		if known[t.Condition.name()] = true; t.Condition.Class != Fault {
			others++
		}
	}
	for _, c := range conditions {
		if present[c.name()] {
			continue
		}
		present[c.name()] = true
		s := sights[c.name()]
		if s.missed = (time.Time{}); s.seen.IsZero() {
			s.seen = now
		}
		sights[c.name()] = s
		if c.Since.IsZero() {
			c.Since = s.seen
		}
		if known[c.name()] || c.Silent || now.Before(c.Tell) || c.Class == Fault && now.Sub(c.Since) < lasting ||
			c.Class != Fault && others >= maxTold {
			continue
		}
		if c.Class != Fault {
			others++
		}
		b.Told = append(b.Told, sentAlert{c, now})
		changes = append(changes, change{c, false})
	}
	b.Told = slices.DeleteFunc(b.Told, func(t sentAlert) bool {
		c := t.Condition
		if present[c.name()] {
			return false
		}
		if c.Class != Fault {
			return now.Sub(t.At) > remembered
		}
		s := sights[c.name()]
		if s.seen = (time.Time{}); s.missed.IsZero() {
			s.missed = now
		}
		sights[c.name()] = s
		over := now.Sub(s.missed) >= rest && now.Sub(started) >= c.After+rest
		if over {
			changes = append(changes, change{c, true})
			delete(sights, c.name())
		}
		return over
	})
	for k := range sights {
		if !present[k] && !known[k] {
			delete(sights, k)
		}
	}
	return changes
}
