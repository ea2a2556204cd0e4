package finalize

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"truceline/treaty"
)

// The public log is a pure function of the certified ledger, so its checkpoints need no vote. When the log grows, each
// nation sends its cosignature to all others, at most once a minute. A checkpoint is complete once q nations have
// cosigned it.
//
// A cosignature of the public log need not be stored before it is sent. The entries were synced with their certificate,
// so this node can never hold a different log.

const (
	// repeatPublicAfter is the minimum interval at which a cosignature is repeated for nations that were offline.
	repeatPublicAfter = 30 * time.Second
	// answerPublicAfter is the minimum interval between two answers to one nation's cosignature. It keeps two nodes
	// from answering each other for ever.
	answerPublicAfter = 5 * time.Second
	// keepPublic is the number of one nation's cosignatures that are kept, since nations publish each minute's
	// checkpoint at slightly different times.
	keepPublic = 3
)

// publicCosignatures are the latest cosignatures of the public log.
type publicCosignatures struct {
	own    *treaty.Cosignature
	sentAt time.Time
	of     map[treaty.Nation][]*treaty.Cosignature // oldest first
	// answeredAt is when this node last sent its own cosignature to each nation in answer to theirs.
	answeredAt map[treaty.Nation]time.Time
}

// answerDue reports whether a nation may be answered now, and if so notes the answer.
func (p *publicCosignatures) answerDue(k treaty.Nation, now time.Time) bool {
	if p.own == nil || now.Sub(p.answeredAt[k]) < answerPublicAfter {
		return false
	}
	if p.answeredAt == nil {
		p.answeredAt = map[treaty.Nation]time.Time{}
	}
	p.answeredAt[k] = now
	return true
}

// add keeps a verified cosignature, unless the same nation has already cosigned a checkpoint that is at least as large.
func (p *publicCosignatures) add(c *treaty.Cosignature) {
	if p.of == nil {
		p.of = map[treaty.Nation][]*treaty.Cosignature{}
	}
	if p.wants(c) {
		have := append(p.of[c.Nation], c)
		p.of[c.Nation] = have[max(0, len(have)-keepPublic):]
	}
}

func (p *publicCosignatures) wants(c *treaty.Cosignature) bool {
	have := p.of[c.Nation]
	return len(have) == 0 || have[len(have)-1].Size < c.Size
}

// largestQuorum returns the cosignatures of the largest checkpoint that a quorum has cosigned, or nil. It considers
// only sizes greater than `above` and at most upTo. It returns exactly q cosignatures, so that the published checkpoint
// does not show which nations are absent.
func (p *publicCosignatures) largestQuorum(net *treaty.Network, above, upTo uint64) (best []*treaty.Cosignature) {
	groups := map[treaty.Checkpoint][]*treaty.Cosignature{}
	for _, k := range net.Nations() {
		for _, c := range p.of[k] {
			at := treaty.Checkpoint{Size: c.Size, Root: c.Root}
			groups[at] = append(groups[at], c)
			if len(groups[at]) == net.Q && c.Size > above && c.Size <= upTo {
				best, above = slices.Clone(groups[at]), c.Size
			}
		}
	}
	return best
}

// cosignPublic cosigns the public checkpoint of the last certificate, and sends the cosignature when it is due.
func (f *Finalizer) cosignPublic() error {
	log, p := f.cfg.Ledger.Public(), &f.public
	if log == nil {
		return nil
	}
	due, err := log.Due()
	if err != nil {
		return err
	}
	if due.Size > 0 && !f.machine.Muted() && (p.own == nil || p.own.Size < due.Size) {
		minute := time.Now().Truncate(treaty.PublishEvery).Unix()
		own, err := f.cfg.Net.Cosign(f.cfg.Nation, f.cfg.Cosign, due, uint64(max(1, minute)))
		switch {
		case err == nil:
			p.own, p.sentAt = own, time.Time{}
			p.add(own)
		case !errors.Is(err, treaty.ErrNotSigned): // if the key is unavailable, try again at the next certificate
			return err
		}
	}
	if p.own != nil && !f.machine.Muted() && time.Since(p.sentAt) >= repeatPublicAfter {
		p.sentAt = time.Now()
		f.cfg.Send("", append([]byte{wirePublic}, treaty.Encode(p.own)...))
	}
	return f.storePublic(due.Size)
}

// takePublic processes a peer's cosignature of the public log. An error means that the peer has violated the protocol.
func (f *Finalizer) takePublic(from treaty.Nation, body []byte) error {
	log, c := f.cfg.Ledger.Public(), new(treaty.Cosignature)
	if err := treaty.Decode(body, treaty.MaxCertificate, c); err != nil {
		return err
	}
	if log == nil || c.Nation != from {
		return fmt.Errorf("%w: another nation's cosignature, or one of a public log that the accord lacks",
			treaty.ErrMalformed)
	}
	// A nation that cosigns a checkpoint that is already complete may have been replaced. It shows no verdict until it
	// has a quorum's cosignatures, so answer it at once.
	if c.Size <= log.CosignedSize() && !f.machine.Muted() && f.public.answerDue(from, time.Now()) {
		f.cfg.Send(from, append([]byte{wirePublic}, treaty.Encode(f.public.own)...))
	}
	if c.Size <= log.CosignedSize() || !f.public.wants(c) {
		return nil
	}
	if err := f.cfg.Net.VerifyCosignature(c); err != nil {
		return err
	}
	f.public.add(c)
	due, err := log.Due()
	if err == nil {
		err = f.storePublic(due.Size)
	}
	if err != nil {
		f.cfg.Fatal(err)
	}
	return nil
}

// storePublic stores the largest checkpoint of the public log that a quorum has cosigned and whose size is at most
// upTo, unless it is already stored.
func (f *Finalizer) storePublic(upTo uint64) error {
	log := f.cfg.Ledger.Public()
	cosigs := f.public.largestQuorum(f.cfg.Net, log.CosignedSize(), upTo)
	if cosigs == nil || cosigs[0].Size < log.Missing().To {
		return nil
	}
	note, err := f.cfg.Net.CheckpointNote(cosigs)
	if err == nil {
		err = log.SetCosigned(note)
	}
	if err != nil {
		return fmt.Errorf("cosigned checkpoint of the public log: %w", err)
	}
	f.cfg.Published(cosigs[0].Size)
	return nil
}
