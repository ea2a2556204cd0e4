package member

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"truceline/node/peer"
	"truceline/treaty"
)

// Catch-up trusts no peer: the ledger replays the fetched entries and compares the result with a certificate, which
// carries a quorum's signatures.

// maxFetch and maxFetchBytes bound the entries held in memory during catch-up. A node that is further behind catches up
// in several steps, each of which ends at a certificate. Every peer retains certificates that are closer together than
// these bounds (see ledger.Reach).
const (
	maxFetch      = 1 << 18
	maxFetchBytes = 512 << 20
	// fetchStep is the preferred number of entries in one fetch: about 5 MB of seals.
	fetchStep = 1 << 14
)

// fetcher downloads ledger entries from one peer at a time. It abandons a peer that makes no progress within a timeout.
// The timeout restarts whenever entries arrive, so a download over a slow connection can finish. Each attempt is also
// bounded as a whole: otherwise a hostile peer could trickle entries for hours to a node whose vote may be needed. A
// fetcher is not safe for concurrent use.
type fetcher struct {
	net *treaty.Network
	// `peers` returns the connected nations, and `call` sends one of them a request.
	peers func() []treaty.Nation
	call  func(context.Context, treaty.Nation, peer.Method, []byte) ([]byte, error)

	step      uint64 // the preferred number of entries in one fetch; 0: maxFetch
	maxBytes  int    // the size limit of one fetch, which the last reply may exceed
	firstPeer int    // the index of the peer to try first

	timeout  time.Duration // how long a peer may make no progress
	watchdog *time.Timer   // ends the current attempt after timeout
	// fastLink is set once a fast download has shown that this node's own connection is fast. A slow download is then
	// the peer's fault, so a whole attempt may last only one timeout.
	fastLink bool
}

const (
	// minFetchTimeout is the initial timeout, and therefore the delay that a silent peer causes.
	minFetchTimeout = 10 * time.Second
	// timeoutsPerAttempt bounds the duration of an attempt that keeps making progress, in multiples of the timeout. At
	// 1 Mbit/s that is enough if the entries average 2 kB.
	timeoutsPerAttempt = 32
	// maxFetchTimeout bounds the growth of the timeout. At this timeout, one attempt lasts long enough to download
	// maxFetchBytes at 27 kB/s.
	maxFetchTimeout = 10 * time.Minute
	// minPiece is the smallest number of received entries that counts as progress: about 80 kB of seals.
	minPiece = 256
)

// fetch downloads the ledger entries from index `from` up to the given verified certificate. If they exceed the limits
// of one fetch, it stops at an earlier certificate. It returns the certificate that covers the entries.
func (f *fetcher) fetch(
	ctx context.Context, from uint64, to *treaty.Certificate,
) (cert *treaty.Certificate, entries [][]byte, err error) {
	err = f.tryPeers(ctx, func(ctx context.Context, k treaty.Nation) (err error) {
		cert, entries, err = f.fetchFrom(ctx, k, from, to)
		return err
	})
	return cert, entries, err
}

// tryPeers calls `try` for each peer until one succeeds. The next call of tryPeers begins with the following peer. If
// f+1 peers time out, one of them is honest, so this node's own connection must be slow, and the timeout grows.
func (f *fetcher) tryPeers(ctx context.Context, try func(context.Context, treaty.Nation) error) error {
	last := errors.New("no connected peers")
	f.timeout = max(f.timeout, minFetchTimeout)
	f.firstPeer++
	peers, slow := f.peers(), 0
	for i := range peers {
		k := peers[(i+f.firstPeer)%len(peers)]
		timedOut, err := f.attempt(ctx, k, try)
		if err == nil {
			f.timeout, f.firstPeer = minFetchTimeout, f.firstPeer+i
			return nil
		}
		last = fmt.Errorf("from %s: %w", k, err)
		if timedOut {
			slow++
		}
		if slow > f.net.F || slow > 0 && i == len(peers)-1 {
			if !f.fastLink {
				f.timeout = min(2*f.timeout, maxFetchTimeout)
			}
			slow, f.fastLink = 0, false
		}
	}
	return last
}

// attempt calls `try` for peer k, with a context that ends if the peer is too slow.
func (f *fetcher) attempt(
	ctx context.Context, k treaty.Nation, try func(context.Context, treaty.Nation) error,
) (timedOut bool, err error) {
	limit := timeoutsPerAttempt * f.timeout
	if f.fastLink {
		limit = f.timeout
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	f.watchdog = time.AfterFunc(f.timeout, cancel)
	defer f.watchdog.Stop()
	if err = try(ctx, k); err != nil && ctx.Err() != nil {
		return true, fmt.Errorf("the download is too slow: %w", err)
	}
	return false, err
}

// progressed restarts the timeout of the current attempt.
func (f *fetcher) progressed() { f.watchdog.Reset(f.timeout) }

// fetchFrom is like fetcher.fetch, but asks only peer k. If the entries exceed maxBytes, it stops downloading, and
// returns the entries up to the last certificate that lies within the downloaded part.
func (f *fetcher) fetchFrom(
	ctx context.Context, k treaty.Nation, from uint64, to *treaty.Certificate,
) (*treaty.Certificate, [][]byte, error) {
	cert, err := f.stepTowards(ctx, k, from, to)
	if err != nil {
		return nil, nil, err
	}
	entries, err := f.entries(ctx, k, from, cert.Checkpoint.Size)
	if got := uint64(len(entries)); err == nil && got < cert.Checkpoint.Size-from {
		cert, err = f.certificate(ctx, k, from, from+got)
		if err == nil {
			entries = entries[:cert.Checkpoint.Size-from]
		}
	}
	return cert, entries, err
}

// stepTowards returns the certificate up to which the next fetch goes: the given one if it is near enough, or else an
// earlier one.
func (f *fetcher) stepTowards(
	ctx context.Context, k treaty.Nation, from uint64, to *treaty.Certificate,
) (*treaty.Certificate, error) {
	if f.step > 0 && to.Checkpoint.Size-from > f.step {
		// This may fail. A peer that has itself caught up in larger steps holds no certificate within f.step entries
		// after index `from`.
		if cert, err := f.certificate(ctx, k, from, from+f.step); err == nil {
			return cert, nil
		}
	}
	if to.Checkpoint.Size-from <= maxFetch {
		return to, nil
	}
	return f.certificate(ctx, k, from, from+maxFetch)
}

// certificate fetches and verifies peer k's last certificate whose size is in (from, to].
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
		return nil, fmt.Errorf("the peer has no certificate between %d and %d entries", from, to)
	}
	return cert, f.net.VerifyCertificate(cert)
}

// entries fetches the range [from, to) from peer k. It stops early once it has more than maxBytes. It asks for pieces
// that each take about a quarter of the timeout. A slow connection thus shows progress before the timeout, and a fast
// connection needs few requests.
func (f *fetcher) entries(ctx context.Context, k treaty.Nation, from, to uint64) (entries [][]byte, err error) {
	began, bytes := time.Now(), 0
	for at, piece := from, uint64(minPiece); at < to; {
		pieceBegan, end := time.Now(), min(at+piece, to)
		for at < end {
			req := binary.BigEndian.AppendUint64(nil, at)
			req = binary.BigEndian.AppendUint64(req, end)
			b, err := f.call(ctx, k, peer.MethodEntries, req)
			if err != nil {
				return nil, err
			}
			more, err := splitEntries(b, end-at)
			if err != nil {
				return nil, err
			}
			entries = append(entries, more...)
			at += uint64(len(more))
			bytes += len(b)
			if bytes > f.maxBytes {
				return entries, nil
			}
			if at < end && len(b) < minFullReply {
				return nil, fmt.Errorf("the peer has only %d of %d entries, or sends them in pieces that are too small",
					at-from, to-from)
			}
		}
		f.progressed()
		growth := min(8, float64(f.timeout/4)/float64(time.Since(pieceBegan)))
		piece = min(max(minPiece, uint64(growth*float64(piece))), maxFetch)
	}
	if bytes > 2*peer.MaxReply && time.Since(began) < minFetchTimeout/4 {
		f.fastLink = true
	}
	return entries, nil
}

// minFullReply is the minimum size of an honest peer's reply, unless the reply ends the requested range. A smaller
// reply would have had room for another entry.
const minFullReply = peer.MaxReply - treaty.MaxRecord - 2

// splitEntries decodes a reply of at most `limit` entries. Each has a 16-bit length prefix, as in C2SP tlog-tiles.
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
