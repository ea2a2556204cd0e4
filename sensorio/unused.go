package sensorio

import (
	"fmt"
	"slices"
	"time"

	"truceline/treaty"
)

// A PartialDecoder is a Decoder that ignores some parts of its format, and can name them.
type PartialDecoder interface {
	// Unused names the parts of a message, such as fields or columns, that do not affect its detections. A name must
	// not contain a measured value, so that the same part has the same name in every message.
	Unused(Raw) []string
}

// Unused returns the names of the parts of a message that d does not use.
func Unused(d Decoder, r Raw) (names []string) {
	partial, ok := d.(PartialDecoder)
	if !ok || isSourceNotice(r.MediaType) {
		return nil
	}
	// Ignore a panic. The message is already in the raw log, and would otherwise crash the node at every start.
	defer func() { _ = recover() }()
	return partial.Unused(r)
}

const (
	maxUnusedNames = 100
	maxUnusedRunes = 120
	// unusedPerSecond bounds how many messages of a source are examined for ignored parts each second. The limit is
	// needed because each examined message is parsed a second time.
	unusedPerSecond = 100
)

// UnusedNames collects the names of message parts that a decoder ignored, each name once. Senders choose the names, so
// the list is bounded. A full list ends in "and more".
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

// unusedQuota limits how many messages of one source are examined each second for parts that the decoder ignores. It
// counts the messages examined in the current second.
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
