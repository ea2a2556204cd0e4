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

// MediaSilence is the media type of a timeout message. A Watch creates such a message when a sender has fallen silent.
const MediaSilence = "application/vnd.truceline.asterix-silence"

// silenceFormat is the text of the message that a Watch creates when a sender times out. The message is stored in the
// raw log like any other, and decodes to a status that the sensor is down. No ASTERIX message has this form.
const silenceFormat = "%d/%d silent for %d until %d" // the sender's two codes, timeout in ns, Unix time in ns

// A Watch wraps a source of ASTERIX messages. Whenever a sender has been silent for too long, the Watch inserts a
// timeout message, which decodes to a status that the sensor is down.
type Watch struct {
	sensorio.Source
	// Speakers decides which peers may send for each radar. Only their messages restart the radar's timeout, so another
	// peer cannot hide that the radar is silent. Set it before the first Read.
	Speakers Speakers

	timeout     time.Duration
	senders     []sender
	lastReadEnd time.Time // when the last Read returned; zero if there was none since Connect
}

// A sender is the timeout state of one monitored radar or other sender of ASTERIX.
type sender struct {
	from     Source
	peer     string    // the peer that last delivered this sender's data
	deadline time.Time // when the sender times out; zero if it already has
}

// NewWatch returns a Watch over the source s. Each of the given sensors times out once it has sent nothing for as long
// as `patience`.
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

// Read returns the next message from the source. If a sender times out first, Read returns a message that reports the
// timeout.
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

// decodeSilence converts a Watch's timeout message to an ERROR status for each sensor of the silent sender. The status
// is dated by this node's clock, not by the sensor's.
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
			// The deadline and the time of reception come from separate readings of the clock, so the deadline can be
			// the later one. A status must never be dated after its reception.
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
