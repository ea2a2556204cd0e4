package sensorio

import (
	"fmt"
	"slices"
	"time"

	"truceline/treaty"
)

// A PartialDecoder is a Decoder that does not use everything that its format can state.
type PartialDecoder interface {
	// Unused names the fields, classes and records of a message that do not affect its detections. A name is the same
	// for every message, so it contains no measured value.
	Unused(Raw) []string
}

// Unused returns the names of the parts of a message that d does not use.
func Unused(d Decoder, r Raw) (names []string) {
	partial, ok := d.(PartialDecoder)
	if !ok || isSourceNotice(r.MediaType) {
		return nil
	}
	defer func() { _ = recover() }() // a stored message must not stop the node at every start
	return partial.Unused(r)
}

const (
	maxUnusedNames = 100
	maxUnusedRunes = 120
	// unusedPerSecond is how many messages of a source the intake examines each second: it parses them a second time.
	unusedPerSecond = 100
)

// UnusedNames collects the results of Unused, each name once. Senders choose the names, so the list is bounded. A full
// list ends in "and more".
type UnusedNames []string

// Add appends the names that are new.
func (u *UnusedNames) Add(names ...string) {
	for _, name := range names {
		if len(name) > maxUnusedRunes {
			name = fmt.Sprintf("%.*s", maxUnusedRunes, name)
		}
		switch {
		case slices.Contains(*u, name):
		case len(*u) < maxUnusedNames:
			*u = append(*u, name)
		case len(*u) == maxUnusedNames:
			*u = append(*u, "and more")
		}
	}
}

// unusedQuota counts the messages of one source that were examined in the current second.
type unusedQuota struct {
	since    treaty.Time
	examined int
}

func (q *unusedQuota) take(now treaty.Time) bool {
	if now.Sub(q.since).Abs() >= time.Second {
		*q = unusedQuota{since: now}
	}
	q.examined++
	return q.examined <= unusedPerSecond
}

// recordUnused adds the unused parts of a message to the statistics of its source.
func (in *Intake) recordUnused(r Raw) {
	for _, p := range in.inputs {
		if p.cfg.ID == r.SourceID && p.quota.take(r.Recv) {
			names := Unused(p.cfg.Decoder, r)
			p.mu.Lock()
			p.unused.Add(names...)
			p.mu.Unlock()
		}
	}
}
