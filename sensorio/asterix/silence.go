package asterix

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/sensorio"
	"truceline/treaty"
)

// MediaSilence is the media type of a silence record, which states that a sender has timed out.
const MediaSilence = "application/vnd.truceline.asterix-silence"

// silenceFormat is the text of a silence record. A Watch writes the record when a sender times out. It passes through
// the raw log like a message, and decodes to a status that the sensor is down. No ASTERIX message has this form.
const silenceFormat = "%d/%d silent for %d until %d" // SAC, SIC, timeout in ns, Unix time in ns

// A Watch wraps a source, and inserts a silence record whenever a sender times out.
type Watch struct {
	sensorio.Source
	// Speakers keeps another peer from hiding a radar's silence. Set it before the first Read.
	Speakers Speakers

	timeout     time.Duration
	senders     []sender
	lastReadEnd time.Time // when the last Read returned; zero if there was none since Connect
}

// A sender is the timeout state of one monitored SAC/SIC.
type sender struct {
	from     Source
	peer     string    // the peer that last sent its data
	deadline time.Time // when the sender times out; zero if it already has
}

// NewWatch returns a Watch that reports each of the sensors once it has sent nothing through s for the duration
// patience.
func NewWatch(s sensorio.Source, sensors []Sensor, patience time.Duration) *Watch {
	w := &Watch{Source: s, timeout: patience}
	for i := range sensors {
		if from := sensors[i].Source; !slices.ContainsFunc(w.senders, func(o sender) bool { return o.from == from }) {
			w.senders = append(w.senders, sender{from: from})
		}
	}
	return w
}

// Connect connects the source and restarts the timeout of every sender.
func (w *Watch) Connect(ctx context.Context) error {
	err := w.Source.Connect(ctx)
	w.lastReadEnd = time.Time{}
	for i := range w.senders {
		w.senders[i].deadline = time.Now().Add(w.timeout)
	}
	return err
}

// Measure registers the metrics of the source, if it has any.
func (w *Watch) Measure(reg prometheus.Registerer, source string) error {
	if m, ok := w.Source.(sensorio.Measured); ok {
		return m.Measure(reg, source)
	}
	return nil
}

// Read returns the next message, or a silence record if a sender times out first.
func (w *Watch) Read(ctx context.Context) (raw sensorio.Raw, ack sensorio.Ack, err error) {
	if !w.lastReadEnd.IsZero() { // time between two calls of Read does not count as silence
		for i := range w.senders {
			if s := &w.senders[i]; !s.deadline.IsZero() {
				s.deadline = s.deadline.Add(time.Since(w.lastReadEnd))
			}
		}
	}
	defer func() { w.lastReadEnd = time.Now() }()
	wait, first := ctx, w.nextDue()
	if first != nil {
		var stop context.CancelFunc
		wait, stop = context.WithDeadline(ctx, first.deadline)
		defer stop()
	}
	raw, ack, err = w.Source.Read(wait)
	switch {
	case err == nil:
		w.resetDeadlines(raw)
	case wait.Err() != nil && ctx.Err() == nil:
		return w.silenceRecord(first), nil, nil
	}
	return raw, ack, err
}

// nextDue returns the sender with the earliest deadline, or nil if all have timed out.
func (w *Watch) nextDue() (out *sender) {
	for i := range w.senders {
		if s := &w.senders[i]; !s.deadline.IsZero() && (out == nil || s.deadline.Before(out.deadline)) {
			out = s
		}
	}
	return out
}

func (w *Watch) resetDeadlines(raw sensorio.Raw) {
	records, _ := Parse(raw.Bytes, nil) // the decoder reports malformed messages
	for i := range records {
		from, ok := records[i].source()
		for k := range w.senders {
			if s := &w.senders[k]; ok && s.from == from && w.Speakers.allow(raw.Peer, from) {
				s.deadline, s.peer = time.Now().Add(w.timeout), raw.Peer
			}
		}
	}
}

func (w *Watch) silenceRecord(s *sender) sensorio.Raw {
	text := fmt.Sprintf(silenceFormat, s.from.SAC, s.from.SIC, int64(w.timeout), int64(treaty.TimeOf(s.deadline)))
	s.deadline = time.Time{}
	return sensorio.Raw{Peer: s.peer, MediaType: MediaSilence, Bytes: []byte(text)}
}

// decodeSilence converts a silence record to an ERROR status for each sensor of the sender. The time comes from this
// node's clock.
func (d *Decoder) decodeSilence(raw sensorio.Raw) (out []treaty.Detection, err error) {
	var from Source
	var patience, until int64
	if len(raw.Bytes) <= 128 {
		_, err = fmt.Sscanf(string(raw.Bytes), silenceFormat, &from.SAC, &from.SIC, &patience, &until)
	}
	if err != nil || fmt.Sprintf(silenceFormat, from.SAC, from.SIC, patience, until) != string(raw.Bytes) {
		return nil, fmt.Errorf("%w: not a record of silence: only a node writes them", treaty.ErrMalformed)
	}
	for i := range d.all {
		s := &d.all[i]
		if s.Source != from {
			continue
		}
		p := report{sensor: s, d: s.detection()}
		p.d.Raw, p.d.TimeSource = treaty.HashOf(raw.Bytes), treaty.TimeUnknown
		p.d.Time = treaty.TimeQuantity{Value: treaty.Time(until), SigmaNs: patience}
		if raw.Recv != 0 {
			// The deadline and the reception were read from the clock separately: never date the status after its
			// reception.
			p.d.Time.Value = min(p.d.Time.Value, raw.Recv)
		}
		if err := p.status(statusError); err != nil {
			return nil, fmt.Errorf("sender %s%w", from, err)
		}
		out = append(out, p.out...)
	}
	if out == nil {
		return nil, fmt.Errorf("%w: SAC/SIC %s is not configured", sensorio.ErrIdentity, from)
	}
	return out, nil
}
