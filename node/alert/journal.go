package alert

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/vfsfile"
)

// sentAlert is a condition for which an event has been created.
type sentAlert struct {
	Condition Condition `json:"condition"`
	At        time.Time `json:"at"`
	// Restored marks a fault or task that was read from a backup. The lost machine may since have reported its end.
	Restored bool `json:"restored,omitempty"`
}

// outgoing is an alert, encoded as a CloudEvent, that some receiver has not accepted yet.
type outgoing struct {
	ID    string          `json:"id"`
	Event json.RawMessage `json:"event"`
	To    []string        `json:"to"` // the remaining receivers

	condition conditionKey // as in Event
}

// journal is the Alerter's durable state: the sent alerts and the undelivered events, the oldest first.
type journal struct {
	Version int         `json:"version"`
	Sent    []sentAlert `json:"told"`
	Out     []outgoing  `json:"out"`
}

const (
	journalVersion = 1
	// maxNews bounds the sent news items that are remembered. Beyond it, new ones are sent only when older ones have
	// expired. Faults and tasks need no limit, because they are forgotten when they end.
	maxNews = 2000
)

func openJournal(disk vfs.FS, file string) (*journal, error) {
	f, err := disk.Open(file)
	if errors.Is(err, fs.ErrNotExist) {
		return &journal{Version: journalVersion}, nil
	}
	b := new(journal)
	if err == nil {
		err = errors.Join(json.NewDecoder(f).Decode(b), f.Close())
	}
	for i := range b.Out {
		var e event
		err = errors.Join(err, json.Unmarshal(b.Out[i].Event, &e))
		b.Out[i].condition = e.Data.key()
	}
	if err == nil && b.Version != journalVersion {
		err = fmt.Errorf("it has version %d, this program writes %d", b.Version, journalVersion)
	}
	if err != nil {
		return nil, fmt.Errorf(
			"the list of sent alerts cannot be read: remove %s, and active alerts are sent again: %w", file, err)
	}
	return b, nil
}

func (b *journal) save(disk vfs.FS, file string) error {
	raw, err := json.Marshal(b)
	if err == nil {
		err = vfsfile.Replace(disk, disk.PathDir(file), file, raw)
	}
	if err != nil {
		return fmt.Errorf("save the list of sent alerts: %w", err)
	}
	return nil
}

// conditionKey identifies a condition.
type conditionKey struct {
	kind  Kind
	about string
}

func (c *Condition) key() conditionKey { return conditionKey{c.Kind, c.About} }

const (
	// raiseAfter is how long a fault must last before it is sent, because connections often drop briefly.
	raiseAfter = 15 * time.Second
	// clearAfter is how long a fault or task must be absent before it counts as over.
	clearAfter = time.Minute
	// suppressFor is how long a sent news item is remembered, so that it is not sent again. It exceeds the time for
	// which the node lists news.
	suppressFor = 25 * time.Hour
)

// mayBeBrief reports whether c is a fault that may still end within raiseAfter. A failed copy does not, because the
// node retries it after a minute.
func (c *Condition) mayBeBrief(now time.Time) bool {
	return c.Class == Fault && c.Kind != EvidenceCopy && now.Sub(c.Since) < raiseAfter
}

// change is the start or end of a condition.
type change struct {
	Condition
	over bool
}

// presence records since when a condition has been continuously present or absent.
type presence struct{ seen, missed time.Time }

// compare updates the list of sent alerts from the current conditions, and returns the conditions that have begun or
// ended. `presences` is in-memory state that the caller keeps between calls. `started` is the node's start time.
func (b *journal) compare(
	now, started time.Time, conditions []Condition, presences map[conditionKey]presence,
) (changes []change) {
	present, known, news := map[conditionKey]bool{}, map[conditionKey]bool{}, 0
	restored := map[conditionKey]bool{}
	for _, t := range b.Sent {
		known[t.Condition.key()], restored[t.Condition.key()] = true, t.Restored
		if t.Condition.Class == News {
			news++
		}
	}
	for _, c := range conditions {
		if present[c.key()] {
			continue
		}
		present[c.key()] = true
		s := presences[c.key()]
		s.missed = time.Time{}
		if s.seen.IsZero() {
			s.seen = now
		}
		presences[c.key()] = s
		if c.Since.IsZero() {
			c.Since = s.seen
		}
		sent := known[c.key()] && !restored[c.key()]
		if sent || c.Silent || now.Before(c.Tell) || c.mayBeBrief(now) || c.Class == News && news >= maxNews {
			continue
		}
		if c.Class == News {
			news++
		}
		if restored[c.key()] {
			b.Sent = slices.DeleteFunc(b.Sent, func(t sentAlert) bool { return t.Condition.key() == c.key() })
		}
		b.Sent = append(b.Sent, sentAlert{Condition: c, At: now})
		changes = append(changes, change{c, false})
	}
	b.Sent = slices.DeleteFunc(b.Sent, func(t sentAlert) bool {
		c := t.Condition
		if present[c.key()] {
			return false
		}
		if c.Class == News {
			return now.Sub(t.At) > suppressFor
		}
		s := presences[c.key()]
		s.seen = time.Time{}
		if s.missed.IsZero() {
			s.missed = now
		}
		presences[c.key()] = s
		over := now.Sub(s.missed) >= clearAfter && now.Sub(started) >= c.After+clearAfter
		if over {
			changes = append(changes, change{c, true})
			delete(presences, c.key())
		}
		return over
	})
	for k := range presences {
		if !present[k] && !known[k] {
			delete(presences, k)
		}
	}
	return changes
}
