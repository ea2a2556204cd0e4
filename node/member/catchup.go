package member

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"truceline/consensus/ledger"
	"truceline/node/peer"
	"truceline/treaty"
)

// What a node that is behind asks for, and what it answers to one. Nothing a peer sends here is believed: the ledger
// replays entries and holds them against a certificate, and a certificate proves itself.

// maxFetch bounds the entries held in memory while catching up, maxFetchBytes their size; who is further behind goes
// from certificate to certificate. Between two that every peer keeps lie fewer (ledger.Reach, keepEvery).
const (
	maxFetch      = 1 << 18
	maxFetchBytes = 512 << 20
	// fetchStep is about 5 MB of seals, which a link of 5 Mbit/s delivers within fetchPatience.
	fetchStep = 1 << 14
)

// fetcher gets ledger entries from peers, one peer at a time. A peer has the turn for no longer than patience, or a
// liar that hands them out as slowly as it may would keep a node, whose vote may be needed, from catching up for hours.
// Patience grows when nobody was fast enough, so links that are slow only cost time. One goroutine at a time may fetch.
type fetcher struct {
	net *treaty.Network
	// peers are the connected nations; call asks one of them.
	peers func() []treaty.Nation
	call  func(context.Context, treaty.Nation, peer.Method, []byte) ([]byte, error)

	step      uint64 // the preferred number of entries in one fetch; 0: maxFetch
	room      int    // bytes that it holds at most; an answer more
	firstPeer int    // whose turn is first
	patience  time.Duration
}

const (
	// fetchPatience is a peer's first turn: f liars cost f of them at most. At 10 MB/s it brings 100 MB.
	fetchPatience = 10 * time.Second
	// fetchTime is the longest: 100 kB/s bring in it what a step may hold.
	fetchTime = 90 * time.Minute
)

// fetch gets the ledger entries from a size on from whichever peer has them, up to a verified certificate or, if that
// is more than maxFetch away, up to an earlier one.
func (f *fetcher) fetch(
	ctx context.Context, from uint64, to *treaty.Certificate,
) (cert *treaty.Certificate, entries [][]byte, err error) {
	err = f.tryPeers(ctx, func(ctx context.Context, k treaty.Nation) (err error) {
		cert, entries, err = f.fetchFrom(ctx, k, from, to)
		return err
	})
	return cert, entries, err
}

// tryPeers gives each peer a turn until try succeeds. The next call begins with the following peer.
func (f *fetcher) tryPeers(ctx context.Context, try func(context.Context, treaty.Nation) error) error {
	last := errors.New("no connected peers")
	f.patience = max(f.patience, fetchPatience)
	f.firstPeer++
	peers, slow := f.peers(), false
	for i := range peers {
		k := peers[(i+f.firstPeer)%len(peers)]
		turn, cancel := context.WithTimeout(ctx, f.patience)
		err := try(turn, k)
		slow = slow || turn.Err() != nil
		cancel()
		if err == nil {
			f.patience, f.firstPeer = fetchPatience, f.firstPeer+i
			return nil
		}
		last = fmt.Errorf("from %s: %w", k, err)
	}
	if slow {
		f.patience = min(2*f.patience, fetchTime)
	}
	return last
}

// fetchFrom is one peer's turn. Where the entries are so large that not all fit, it is up to a certificate among those
// that do.
func (f *fetcher) fetchFrom(
	ctx context.Context, k treaty.Nation, from uint64, to *treaty.Certificate,
) (*treaty.Certificate, [][]byte, error) {
	cert, err := f.stepTowards(ctx, k, from, to)
	if err != nil {
		return nil, nil, err
	}
	entries, err := f.entries(ctx, k, from, cert.Checkpoint.Size)
	if got := uint64(len(entries)); err == nil && got < cert.Checkpoint.Size-from {
		if cert, err = f.certificate(ctx, k, from, from+got); err == nil {
			entries = entries[:cert.Checkpoint.Size-from]
		}
	}
	return cert, entries, err
}

// stepTowards is to, or a certificate on the way to it that is near enough.
func (f *fetcher) stepTowards(
	ctx context.Context, k treaty.Nation, from uint64, to *treaty.Certificate,
) (*treaty.Certificate, error) {
	if f.step > 0 && to.Checkpoint.Size-from > f.step {
		// A peer that has itself caught up in larger steps has no certificate this near.
		if cert, err := f.certificate(ctx, k, from, from+f.step); err == nil {
			return cert, nil
		}
	}
	if to.Checkpoint.Size-from <= maxFetch {
		return to, nil
	}
	return f.certificate(ctx, k, from, from+maxFetch)
}

// certificate is the last one of a peer that covers more than from and at most to entries.
func (f *fetcher) certificate(ctx context.Context, k treaty.Nation, from, to uint64) (*treaty.Certificate, error) {
	b, err := f.call(ctx, k, peer.MethodCertificate, binary.BigEndian.AppendUint64(nil, to))
	if err != nil {
		return nil, err
	}
	cert, err := treaty.DecodeCertificate(b)
	if err != nil {
		return nil, err
	}
	if size := cert.Checkpoint.Size; size <= from || size > to {
		return nil, fmt.Errorf("it has no certificate between %d and %d entries", from, to)
	}
	return cert, f.net.VerifyCertificate(cert)
}

// entries are those of a range, or as many of the first as fit.
func (f *fetcher) entries(ctx context.Context, k treaty.Nation, from, to uint64) (entries [][]byte, err error) {
	bytes := 0
	for at := from; at < to; {
		req := binary.BigEndian.AppendUint64(nil, at)
		req = binary.BigEndian.AppendUint64(req, to)
		b, err := f.call(ctx, k, peer.MethodEntries, req)
		if err != nil {
			return nil, err
		}
		more, err := splitEntries(b, to-at)
		if err != nil {
			return nil, err
		}
		entries = append(entries, more...)
		at += uint64(len(more))
		if bytes += len(b); bytes > f.room {
			return entries, nil
		}
		if at < to && len(b) < fullReply {
			return nil, fmt.Errorf("it has only %d of %d entries, or sends them in pieces that are too small",
				at-from, to-from)
		}
	}
	return entries, nil
}

// fullReply is the least an honest answer holds unless it is the last: one more entry would not have fitted.
const fullReply = peer.MaxReply - treaty.MaxRecord - 2

// splitEntries takes an answer apart: at most limit entries, each behind its 16-bit length (C2SP tlog-tiles).
func splitEntries(b []byte, limit uint64) (entries [][]byte, err error) {
	for len(b) > 0 {
		if len(b) < 2 || uint64(len(entries)) == limit {
			return nil, fmt.Errorf("%w: more or fewer entries than asked for", treaty.ErrMalformed)
		}
		size := int(binary.BigEndian.Uint16(b))
		if size == 0 || size > len(b)-2 {
			return nil, fmt.Errorf("%w: an entry of %d bytes where %d are left", treaty.ErrMalformed, size, len(b)-2)
		}
		entries = append(entries, b[2:2+size])
		b = b[2+size:]
	}
	return entries, nil
}

// serveEntries answers with as many final entries of the range as fit, each behind its 16-bit length.
func (n *Member) serveEntries(_ context.Context, _ treaty.Nation, req []byte) ([]byte, error) {
	return entriesReply(n.ledger, req)
}

func entriesReply(l *ledger.Ledger, req []byte) ([]byte, error) {
	if len(req) != 16 {
		return nil, fmt.Errorf("%w: a range is two numbers", treaty.ErrMalformed)
	}
	from, to := binary.BigEndian.Uint64(req), min(binary.BigEndian.Uint64(req[8:]), l.FinalSize())
	if from >= to {
		return nil, fmt.Errorf("this node has %d final entries", l.FinalSize())
	}
	var out []byte
	entries, failed := l.AllEntries(from, to)
	for _, e := range entries {
		if len(out)+len(e)+2 > peer.MaxReply {
			break
		}
		out = append(binary.BigEndian.AppendUint16(out, uint16(len(e))), e...)
	}
	if errors.Is(failed(), ledger.ErrArchived) {
		return nil, ledger.ErrArchived // without this machine's paths
	}
	return out, failed()
}

// serveCertificate answers with the last certificate of at most so many entries.
func (n *Member) serveCertificate(_ context.Context, _ treaty.Nation, req []byte) ([]byte, error) {
	return certificateReply(n.ledger, req)
}

func certificateReply(l *ledger.Ledger, req []byte) ([]byte, error) {
	if len(req) != 8 {
		return nil, fmt.Errorf("%w: a certificate is asked for by a size", treaty.ErrMalformed)
	}
	cert, err := l.CertificateUpTo(binary.BigEndian.Uint64(req))
	if err != nil {
		return nil, err
	}
	return treaty.Encode(cert), nil
}
