package sensorio

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"truceline/treaty"
)

// ErrBusy: the queue is full, or the node is stopping. Nothing was kept; send it again.
var ErrBusy = errors.New("the queue is full, or the node is stopping; nothing was kept, send it again")

// PushInput is a source that single messages are pushed to: what a form, or another listener of the node, brings.
type PushInput struct {
	in *Intake
	p  *input
}

// PushInput finds the source id, which must be configured without a Source.
func (in *Intake) PushInput(id string) (*PushInput, error) {
	for _, p := range in.inputs {
		if p.cfg.ID == id && p.cfg.Source == nil {
			return &PushInput{in, p}, nil
		}
	}
	return nil, fmt.Errorf("intake: no source %q that is pushed to", id)
}

// Decoder is the source's.
func (s *PushInput) Decoder() Decoder { return s.p.cfg.Decoder }

// Authenticate names the peer of a request, or says why it is refused.
func (s *PushInput) Authenticate(r *http.Request) (peer string, err error) {
	return s.in.authenticate(s.p, r)
}

func (in *Intake) authenticate(p *input, r *http.Request) (peer string, err error) {
	if p.cfg.Authenticate == nil {
		return r.RemoteAddr, nil
	}
	if peer, err = p.cfg.Authenticate(r); err != nil {
		in.metrics.rejected.WithLabelValues(p.cfg.ID, "credential").Inc()
	}
	return peer, err
}

// Sensors are those that a peer may speak for by name, as the configuration spells them.
func (s *PushInput) Sensors(peer string) []treaty.SensorID {
	list := slices.Clone(s.p.cfg.Sensors)
	for _, b := range s.p.cfg.Bindings {
		if b.Peer == peer {
			list = append(list, b.Sensors...)
		}
	}
	return list
}

// Try says what would become of a message, and keeps nothing.
func (s *PushInput) Try(raw Raw) ([]treaty.Detection, error) {
	return s.in.admit(&s.p.cfg, s.in.stamp(s.p, raw), false)
}

// Keep returns nil when the message survives a power cut. It does not wait for room: ErrBusy.
func (s *PushInput) Keep(ctx context.Context, raw Raw) error {
	kept := make(chan error, 1)
	it := queued{s.in.stamp(s.p, raw), func(_ context.Context, err error) error { kept <- err; return nil }}
	if !s.p.queue.offer(it) {
		return ErrBusy
	}
	select {
	case err := <-kept:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Door is PushInput.
//
// Deprecated: use PushInput.
type Door = PushInput

// Door is PushInput.
//
// Deprecated: use PushInput.
func (in *Intake) Door(id string) (*Door, error) { return in.PushInput(id) }
