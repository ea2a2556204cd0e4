package sensorio

import (
	"slices"
	"time"

	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// loggedMessage is an entry of the raw log, with what earlier runs know about it.
type loggedMessage struct {
	rawlog.Entry
	source *SourceConfig
	// If an earlier run stored the message as a dead letter, decodedEarlier lists the detections that it could decode.
	hasLetter      bool
	decodedEarlier []treaty.Hash
}

// yields reports whether this entry is the one that contributes the detection d. A message that was decoded only in
// part may be in the raw log twice: the original contributes what was decoded then, and the redriven copy the rest.
func (m *loggedMessage) yields(d *treaty.Detection) bool {
	return (!m.hasLetter || listsDetection(m.decodedEarlier, d)) && !listsDetection(m.Done, d)
}

// listsDetection reports whether a dead letter's list names d. Older versions of the program wrote idOf, not doneKey.
func listsDetection(list []treaty.Hash, d *treaty.Detection) bool {
	return len(list) > 0 && (slices.Contains(list, doneKey(d)) || slices.Contains(list, idOf(d)))
}

// outcome is the result of processing one message.
type outcome struct {
	// `waiting` holds the ids of the message's detections that still have to be sealed. alreadySealed holds the ids of
	// its detections that were sealed before a crash.
	waiting, alreadySealed []treaty.Hash
	letter                 *rawlog.Letter
}

// processMessage handles live input: it decodes and checks a message that is not yet completely sealed, and returns
// the detections to seal.
func (in *Intake) processMessage(m loggedMessage) (ds []treaty.Detection, out outcome) {
	good, err := in.admit(m.source, m.Raw, true)
	if len(good) > 0 {
		in.recordUnused(m.Raw)
	} else if err == nil {
		in.countPassedOver(m.source, m.Raw)
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	for i := range good {
		d := &good[i]
		if !m.yields(d) {
			continue
		}
		switch toSeal, id := in.sealedForm(*d); {
		case in.noteSeen(&m, d, id):
			in.duplicates++
			in.metrics.rejected.WithLabelValues(m.source.ID, "duplicate").Inc()
		case in.track.wasSealed(id):
			out.alreadySealed = append(out.alreadySealed, id)
		default:
			out.waiting = append(out.waiting, id)
			ds = append(ds, toSeal)
			in.countAccepted(&m, d)
		}
	}
	if err != nil && !m.hasLetter {
		out.letter = in.newLetter(&m, good, err)
	}
	return ds, out
}

// replayMessage rereads a message that was completely sealed before a restart, to rebuild the duplicate filter. It
// seals and counts nothing.
func (in *Intake) replayMessage(m loggedMessage) {
	// An accepted message must not change the sensors' reference positions again. A dead letter is checked like live
	// input, which restores the list of refused positions. The earlier run has reported the error.
	good, _ := in.admit(m.source, m.Raw, m.hasLetter)
	in.mu.Lock()
	defer in.mu.Unlock()
	for i := range good {
		if d := &good[i]; m.yields(d) {
			_, id := in.sealedForm(*d)
			in.noteSeen(&m, d, id)
		}
	}
}

// sealedForm returns d as the other nations will see it, and the id of that form.
func (in *Intake) sealedForm(d treaty.Detection) (treaty.Detection, treaty.Hash) {
	if in.cfg.Conceal != nil {
		d = in.cfg.Conceal(d)
	}
	return d, idOf(&d)
}

// noteSeen enters d in the duplicate filter, and reports whether d was seen before. The caller holds in.mu.
func (in *Intake) noteSeen(m *loggedMessage, d *treaty.Detection, id treaty.Hash) (duplicate bool) {
	return in.track.has(id) || in.dedupe.isDuplicate(d, m.Raw.Recv, m.Position)
}

// countAccepted counts a detection that will be sealed. The caller holds in.mu.
func (in *Intake) countAccepted(m *loggedMessage, d *treaty.Detection) {
	in.accepted++
	in.radars.Add(d)
	in.metrics.accepted(m.source.ID, m.Raw.Recv, d)
	if by := lateBy(d, m.Raw.Recv); by > 0 {
		in.recordLate(m.source, m.Raw.Recv, by)
	}
}

// newLetter counts and returns the dead letter of a message that yielded only `good`. The caller holds in.mu.
func (in *Intake) newLetter(m *loggedMessage, good []treaty.Detection, err error) *rawlog.Letter {
	in.deadLetters++
	reason := reasonOf(err)
	in.metrics.decodeErrors.WithLabelValues(m.source.ID, reason).Inc()
	if isPolicy(reason) {
		in.metrics.rejected.WithLabelValues(m.source.ID, reason).Inc()
	}
	letter := &rawlog.Letter{Origin: m.Position, Decoder: m.source.Decoder.Name(), Reason: err.Error(), Raw: m.Raw}
	for i := range good {
		letter.Done = append(letter.Done, doneKey(&good[i]))
	}
	return letter
}

// countPassedOver counts a message that yielded no detection, if its decoder gives a reason for skipping it.
func (in *Intake) countPassedOver(c *SourceConfig, r Raw) {
	why := PassedOver(c.Decoder, r)
	if why == "" {
		return
	}
	in.metrics.passed.WithLabelValues(c.ID).Inc()
	for _, p := range in.inputs {
		if p.cfg.ID == c.ID {
			p.mu.Lock()
			p.passed, p.passedFor = p.passed+1, why
			p.mu.Unlock()
		}
	}
}

// recordLate records in the source's statistics that a detection arrived late, and by how much.
func (in *Intake) recordLate(c *SourceConfig, recv treaty.Time, by time.Duration) {
	in.metrics.late.WithLabelValues(c.ID).Inc()
	for _, p := range in.inputs {
		if p.cfg.ID == c.ID {
			p.mu.Lock()
			p.lateAt, p.lateBy = recv, by
			p.mu.Unlock()
		}
	}
}

// doneKey returns the key by which a dead letter remembers a detection that was successfully decoded from its message.
// The key omits the fields Trust and Mode. They come from the configuration, which the operator may correct before the
// message is decoded again.
func doneKey(d *treaty.Detection) treaty.Hash {
	c := *d
	c.Trust, c.Mode = 0, 0
	return keyOf(&c)
}
