package finalize

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"truceline/consensus/finality"
	"truceline/internal/kv"
	"truceline/treaty"
)

// Receive queues a finality frame from a peer. It blocks that peer's stream while the peer's queue is full.
func (f *Finalizer) Receive(ctx context.Context, from treaty.Nation, raw []byte) {
	f.inbox.put(ctx, from, raw)
}

// maxDrain bounds the messages verified at once.
const maxDrain = 256

// step verifies messages in one batch, and passes the valid ones to the machine.
func (f *Finalizer) step(batch []inboxMessage) (effects []finality.Effect) {
	var opened []*finality.Opened
	var signed []*treaty.Signed
	var from []treaty.Nation
	for _, msg := range batch {
		if o := f.open(msg, &effects); o != nil {
			opened, signed, from = append(opened, o), append(signed, o.Signed), append(from, msg.from)
		}
	}
	for i, err := range f.cfg.Net.VerifyAll(signed) {
		var msg finality.Message
		if err == nil {
			msg, err = opened[i].Finish(f.cfg.Net)
		}
		if err != nil {
			f.refuse(from[i], err)
			continue
		}
		f.cfg.Heard(opened[i])
		// Compare only a status that its signer sent itself. A forwarded one may describe a Raft log that has since
		// been discarded.
		if msg.Status != nil && msg.From == from[i] {
			f.forks.record(msg.From, msg.Status)
			f.lookForForks()
		}
		effects = append(effects, f.machine.Step(f.now(), msg)...)
	}
	return effects
}

// open parses a frame. If the frame holds a signed message, open returns the message, and the caller must still verify
// its signature. If the frame holds a certificate or a cosignature, open verifies that itself, passes it to the state
// machine, and returns nil.
func (f *Finalizer) open(m inboxMessage, effects *[]finality.Effect) *finality.Opened {
	if len(m.raw) < 2 {
		return nil
	}
	body := m.raw[1:]
	var err error
	switch m.raw[0] {
	case wireSigned:
		var o *finality.Opened
		if o, err = finality.Parse(body); err == nil {
			if now := f.machine.Height(); o.Height > now+1 {
				f.future.add(m, o.Height, now)
			}
			if !f.machine.Wants(o.Signed.Header.Claims.Issuer, o.Place) {
				return nil
			}
			return o
		}
	case WireCertificate:
		var c *treaty.Certificate
		if c, err = treaty.DecodeCertificate(body); err == nil {
			if c.Height < f.machine.Height() || c.Step == treaty.StepPrepare && !f.machine.Wants(m.from, votesOf(c)) {
				return nil
			}
			if err = f.cfg.Net.VerifyCertificate(c); err == nil {
				*effects = append(*effects, f.machine.Step(f.now(), finality.Message{From: m.from, Certificate: c})...)
				return nil
			}
		}
	case wireCosignature:
		c := new(treaty.Cosignature)
		if err = treaty.Decode(body, treaty.MaxCertificate, c); err == nil {
			if !f.machine.WantsCosignature(c.Size) {
				*effects = append(*effects, f.machine.Late(f.now(), m.from, c.Size)...)
				return nil
			}
			if err = f.cfg.Net.Ledger().VerifyCosignature(c); err == nil {
				*effects = append(*effects, f.machine.Step(f.now(), finality.Message{From: m.from, Cosignature: c})...)
				return nil
			}
		}
	case wireCosigned:
		var cs []*treaty.Cosignature
		if err = treaty.Decode(body, maxCosigned, &cs); err == nil {
			if len(cs) > 0 && cs[0] != nil && !f.machine.WantsCosignature(cs[0].Size) {
				return nil
			}
			if err = f.cfg.Net.Ledger().VerifyCosigned(cs); err == nil {
				*effects = append(*effects, f.machine.Step(f.now(), finality.Message{From: m.from, Cosigned: cs})...)
				return nil
			}
		}
	case wirePublic:
		if err = f.takePublic(m.from, body); err == nil {
			return nil
		}
	default:
		err = fmt.Errorf("%w: finality frame of kind %d", treaty.ErrMalformed, m.raw[0])
	}
	f.refuse(m.from, err)
	return nil
}

// votesOf returns the height, round and step of a certificate's votes.
func votesOf(c *treaty.Certificate) finality.Place {
	return finality.Place{Type: treaty.TypeVote, Height: c.Height, Round: c.Round, Step: c.Step}
}

// maxCosigned bounds the cosignatures of one checkpoint: each is a nation, three numbers, a hash and 64 bytes.
const maxCosigned = treaty.MaxNations * 160

// refuse counts an invalid frame as a violation by its sender. The mesh ignores a repeat offender for a while, so that
// it cannot keep this node busy.
func (f *Finalizer) refuse(from treaty.Nation, err error) {
	f.cfg.Log.Debug("a finality frame is refused", slog.String("from", string(from)), slog.Any("error", err))
	f.cfg.Violation(from, "bad finality frame")
}

// perform executes the state machine's effects in order, and then the effects that they cause. If several effects ask
// to store the vote state, perform stores only the newest state, when it reaches the first of these effects. That is
// safe because each state includes the earlier states.
func (f *Finalizer) perform(ctx context.Context, effects []finality.Effect) error {
	for len(effects) > 0 {
		var state *finality.State
		for _, e := range effects {
			if e.Persist != nil {
				state = e.Persist
			}
		}
		var next []finality.Effect
		for _, e := range effects {
			var more []finality.Effect
			var err error
			switch {
			case e.Persist != nil && state != nil:
				err = f.persist(state)
				state = nil
			case e.Say != nil:
				more, err = f.signAndSend(e.Say)
			case e.Certified != nil:
				more, err = f.settle(e.Certified)
			case e.Cosigned != nil:
				err = f.storeCosigned(e.Cosigned)
			case e.Equivocation != nil:
				f.noteEquivocation(*e.Equivocation)
			}
			if err != nil {
				return err
			}
			next = append(next, more...)
		}
		if ctx.Err() != nil {
			return nil
		}
		effects = next
	}
	return nil
}

// persist syncs the vote state. It must precede the sending of the votes.
func (f *Finalizer) persist(state *finality.State) error {
	if err := f.cfg.DB.Set(KeyVoted, state.Encode(), kv.Sync); err != nil {
		return fmt.Errorf("store votes: %w", err)
	}
	f.unsynced = false // the sync covers all earlier writes to the write-ahead log
	if p := state.Prepared; p != nil {
		f.cfg.Prepared(state.Height, p.Checkpoint)
	}
	return nil
}

// broadcastInterval is how often this nation sends a vote to all nations, instead of only to the nation that collects
// the votes. Every peer thus knows a recent vote of this nation. If this node is later restored from a backup, any q-1
// peers can show that its disk lacks votes. Broadcasts also expose conflicting votes.
const broadcastInterval = 5 * time.Second

// signAndSend signs and sends one finality message. It also passes this nation's votes and round changes to its own
// state machine.
func (f *Finalizer) signAndSend(s *finality.Say) ([]finality.Effect, error) {
	switch {
	case s.Certificate != nil:
		f.cfg.Send(s.To, append([]byte{WireCertificate}, treaty.Encode(s.Certificate)...))
		return nil, nil
	case s.Cosignature != nil:
		f.cfg.Send(s.To, append([]byte{wireCosignature}, treaty.Encode(s.Cosignature)...))
		return nil, nil
	case s.Cosigned != nil:
		f.cfg.Send(s.To, append([]byte{wireCosigned}, treaty.Encode(s.Cosigned)...))
		return nil, nil
	}
	var t treaty.ContentType
	var v any
	switch {
	case s.Status != nil:
		if f.machine.Round() >= forkRounds {
			s.To = "" // broadcast, so that every nation can detect a fork
		}
		t, v = treaty.TypeStatus, s.Status
	case s.Proposal != nil:
		t, v = treaty.TypeProposal, s.Proposal
	case s.Vote != nil:
		if now := time.Now(); s.To == "" || now.Sub(f.broadcastAt) > broadcastInterval {
			s.To, f.broadcastAt = "", now
		}
		t, v = treaty.TypeVote, s.Vote
	case s.RoundChange != nil:
		t, v = treaty.TypeRoundChange, s.RoundChange
	default:
		panic(fmt.Sprintf("finality: empty statement: %+v", s))
	}
	raw, err := f.cfg.Signer.Sign(t, treaty.Encode(v))
	if errors.Is(err, treaty.ErrNotSigned) {
		// The key is unavailable. Treat this like a lost message: the state machine retransmits, and the other nations
		// continue.
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if s.To != f.cfg.Nation { // no message is needed if this nation collects the votes itself
		f.cfg.Send(s.To, append([]byte{wireSigned}, raw...))
	}
	if s.Vote == nil && s.RoundChange == nil {
		return nil, nil
	}
	o, err := finality.Parse(raw)
	if err != nil {
		panic(fmt.Sprintf("this node cannot read its own vote: %v", err))
	}
	msg, err := o.Finish(f.cfg.Net)
	if err != nil {
		panic(fmt.Sprintf("this node's own vote is invalid: %v", err))
	}
	return f.machine.Step(f.now(), msg), nil
}
