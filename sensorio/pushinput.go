package sensorio

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"truceline/treaty"
)

// ErrBusy means that the queue is full or the node is stopping. The message was not stored, and must be resent.
var ErrBusy = errors.New("the queue is full, or the node is stopping; nothing was kept, send it again")

// A PushInput lets another part of the node, such as the observers' web form, submit single messages to a source.
type PushInput struct {
	in *Intake
	p  *input
}

// PushInput returns the PushInput of the source with the given id. That source's SourceConfig.Source must be nil.
func (in *Intake) PushInput(id string) (*PushInput, error) {
	for _, p := range in.inputs {
		if p.cfg.ID == id && p.cfg.Source == nil {
			return &PushInput{in, p}, nil
		}
	}
	return nil, fmt.Errorf("intake: no source %q that is pushed to", id)
}

// Decoder returns the source's decoder.
func (s *PushInput) Decoder() Decoder { return s.p.cfg.Decoder }

// Authenticate returns the peer that sent r, or an error if its credential is refused.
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

// Sensors returns the configured names of the sensors for which peer may report.
func (s *PushInput) Sensors(peer string) []treaty.SensorID {
	list := slices.Clone(s.p.cfg.Sensors)
	for _, b := range s.p.cfg.Bindings {
		if b.Peer == peer {
			list = append(list, b.Sensors...)
		}
	}
	return list
}

// Try decodes and checks a message as the intake would, but does not store it.
func (s *PushInput) Try(raw Raw) ([]treaty.Detection, error) {
	return s.in.admit(&s.p.cfg, s.in.stamp(s.p, raw), false)
}

// Keep stores a message, and returns nil once it is durable. It returns ErrBusy at once if the queue is full.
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
