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

// MediaSilence marks a record of silence.
const MediaSilence = "application/vnd.truceline.asterix-silence"

// A record of silence says that a sender has not been heard for too long: a Watch writes it, it goes through the raw
// log like a message, and it decodes to a status that the sensor is down. Nothing on the wire has this form.
const silenceForm = "%d/%d silent for %d until %d" // SAC, SIC, ns, ns since 1970

// Watch is a source that also reports senders that fall silent.
type Watch struct {
	sensorio.Source
	// Speakers keeps another peer from hiding a radar's silence. Set it before the first Read.
	Speakers Speakers

	patience time.Duration
	senders  []sender
	left     time.Time // when the last Read ended; zero: none has since Connect
}

// sender is one that is listened for.
type sender struct {
	from Source
	peer string    // who spoke for it last
	due  time.Time // when patience ends; zero: it has ended
}

// NewWatch listens for all sensors of a configuration in what a source brings.
func NewWatch(s sensorio.Source, sensors []Sensor, patience time.Duration) *Watch {
	w := &Watch{Source: s, patience: patience}
	for i := range sensors {
		if from := sensors[i].Source; !slices.ContainsFunc(w.senders, func(o sender) bool { return o.from == from }) {
			w.senders = append(w.senders, sender{from: from})
		}
	}
	return w
}

// Connect connects the source; from now on everybody is waited for.
func (w *Watch) Connect(ctx context.Context) error {
	err := w.Source.Connect(ctx)
	w.left = time.Time{}
	for i := range w.senders {
		w.senders[i].due = time.Now().Add(w.patience)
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

// Read returns the next message, or the record of a silence.
func (w *Watch) Read(ctx context.Context) (raw sensorio.Raw, ack sensorio.Ack, err error) {
	if !w.left.IsZero() { // while nobody read, nobody could be heard
		for i := range w.senders {
			if s := &w.senders[i]; !s.due.IsZero() {
				s.due = s.due.Add(time.Since(w.left))
			}
		}
	}
	defer func() { w.left = time.Now() }()
	wait, first := ctx, w.first()
	if first != nil {
		var stop context.CancelFunc
		wait, stop = context.WithDeadline(ctx, first.due)
		defer stop()
	}
	raw, ack, err = w.Source.Read(wait)
	switch {
	case err == nil:
		w.heard(raw)
	case wait.Err() != nil && ctx.Err() == nil:
		return w.silence(first), nil, nil
	}
	return raw, ack, err
}

// first is the sender whose patience ends first; nil: all are silent.
func (w *Watch) first() (out *sender) {
	for i := range w.senders {
		if s := &w.senders[i]; !s.due.IsZero() && (out == nil || s.due.Before(out.due)) {
			out = s
		}
	}
	return out
}

func (w *Watch) heard(raw sensorio.Raw) {
	records, _ := Parse(raw.Bytes, nil) // the decoder says what is wrong with it
	for i := range records {
		from, ok := records[i].source()
		for k := range w.senders {
			if s := &w.senders[k]; ok && s.from == from && w.Speakers.allow(raw.Peer, from) {
				s.due, s.peer = time.Now().Add(w.patience), raw.Peer
			}
		}
	}
}

func (w *Watch) silence(s *sender) sensorio.Raw {
	text := fmt.Sprintf(silenceForm, s.from.SAC, s.from.SIC, int64(w.patience), int64(treaty.TimeOf(s.due)))
	s.due = time.Time{}
	return sensorio.Raw{Peer: s.peer, MediaType: MediaSilence, Bytes: []byte(text)}
}

// silence reads the record of one: a status for each sensor of the sender. The clock is ours.
func (d *Decoder) silence(raw sensorio.Raw) (out []treaty.Detection, err error) {
	var from Source
	var patience, until int64
	if len(raw.Bytes) <= 128 {
		_, err = fmt.Sscanf(string(raw.Bytes), silenceForm, &from.SAC, &from.SIC, &patience, &until)
	}
	if err != nil || fmt.Sprintf(silenceForm, from.SAC, from.SIC, patience, until) != string(raw.Bytes) {
		return nil, fmt.Errorf("%w: not a record of silence: only a node writes them", treaty.ErrMalformed)
	}
	for i := range d.all {
		s := &d.all[i]
		if s.Source != from {
			continue
		}
		p := report{s: s, d: s.detection()}
		p.d.Raw, p.d.TimeSource = treaty.HashOf(raw.Bytes), treaty.TimeUnknown
		p.d.Time = treaty.TimeQuantity{Value: treaty.Time(until), SigmaNs: patience}
		if raw.Recv != 0 {
			// two clocks of ours: what is older is certainly not of the future
			p.d.Time.Value = min(p.d.Time.Value, raw.Recv)
		}
		if err := p.status(statusError); err != nil {
			return nil, fmt.Errorf("sender %s%w", from, err)
		}
		out = append(out, p.out...)
	}
	if out == nil {
		return nil, fmt.Errorf("%w: nobody has configured SAC/SIC %s", sensorio.ErrIdentity, from)
	}
	return out, nil
}
