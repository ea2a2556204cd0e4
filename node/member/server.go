package member

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"truceline/consensus/ledger"
	"truceline/node/evidence"
	"truceline/node/member/internal/history"
	"truceline/node/member/internal/snapshot"
	"truceline/node/peer"
	"truceline/treaty"
)

// peerServer answers peers' requests for batches of evidence, and for this and earlier accords' ledgers.
type peerServer struct {
	net     *treaty.Network
	ledger  *ledger.Ledger
	store   *evidence.Store
	earlier EarlierFunc // may be nil
	tamper  Tamper      // nil on an honest node
	// predecessor returns the encoded preceding accord with its notices, or nil if they are unknown or the digest is
	// not that accord's.
	predecessor func(accord treaty.Hash) []byte
}

// register installs the server's handlers. The mesh must not have started yet.
func (s *peerServer) register(mesh *peer.Mesh) {
	mesh.Handle(peer.MethodBatch, s.serveBatch)
	mesh.Handle(peer.MethodEntries, s.serveEntries)
	mesh.Handle(peer.MethodCertificate, s.serveCertificate)
	mesh.Handle(peer.MethodSnapshot, s.serveSnapshot)
	mesh.Handle(peer.MethodEarlier, s.serveEarlier)
	mesh.Handle(peer.MethodHistory, s.serveHistory)
}

// serveBatch returns the revealed batch with the requested digest. If the digest is that of the preceding accord, it
// returns that accord with its notices instead.
func (s *peerServer) serveBatch(_ context.Context, from treaty.Nation, req []byte) ([]byte, error) {
	if len(req) != len(treaty.Hash{}) {
		return nil, fmt.Errorf("%w: a request for a batch must be its digest", treaty.ErrMalformed)
	}
	if s.tamper != nil && !s.tamper.Serve(from) {
		return nil, peer.ErrNotFound
	}
	if raw := s.predecessor(treaty.Hash(req)); raw != nil {
		return raw, nil
	}
	return s.store.Revealed(treaty.Hash(req)) // never serves a batch that this nation has not revealed yet
}

// serveEntries returns as many final entries of the requested range as fit in a reply, each with a length prefix.
func (s *peerServer) serveEntries(_ context.Context, _ treaty.Nation, req []byte) ([]byte, error) {
	return entriesReply(s.ledger, req)
}

func entriesReply(l *ledger.Ledger, req []byte) ([]byte, error) {
	if len(req) != 16 {
		return nil, fmt.Errorf("%w: a request for entries must have two 64-bit indexes", treaty.ErrMalformed)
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
		return nil, ledger.ErrArchived // do not reveal local paths to the peer
	}
	return out, failed()
}

// serveCertificate returns the last certificate that does not exceed the requested ledger size.
func (s *peerServer) serveCertificate(_ context.Context, _ treaty.Nation, req []byte) ([]byte, error) {
	return certificateReply(s.ledger, req)
}

func certificateReply(l *ledger.Ledger, req []byte) ([]byte, error) {
	if len(req) != 8 {
		return nil, fmt.Errorf("%w: a request for a certificate must have a 64-bit size", treaty.ErrMalformed)
	}
	cert, err := l.CertificateUpTo(binary.BigEndian.Uint64(req))
	if err != nil {
		return nil, err
	}
	return treaty.Encode(cert), nil
}

// serveSnapshot returns the list of the ledger's snapshots, or a chunk of one.
func (s *peerServer) serveSnapshot(_ context.Context, _ treaty.Nation, req []byte) ([]byte, error) {
	return snapshot.Serve(s.ledger, req)
}

// A request of peer.MethodEarlier holds an accord's digest, then one of these bytes to select what is requested, and
// then the arguments.
const (
	earlierFounding byte = iota
	earlierCertificate
	earlierEntries
	earlierNote
	earlierPublicNote
)

// EarlierFunc calls `read` with the founding document and ledger of another accord, if this machine has them.
type EarlierFunc func(accord treaty.Hash, read func(founding []byte, l *ledger.Ledger) error) error

// serveEarlier returns an earlier accord's founding document, or a part of its ledger.
func (s *peerServer) serveEarlier(_ context.Context, _ treaty.Nation, req []byte) (reply []byte, err error) {
	const digest = len(treaty.Hash{})
	if len(req) <= digest {
		return nil, fmt.Errorf("%w: the request names no accord", treaty.ErrMalformed)
	}
	if s.earlier == nil {
		return nil, peer.ErrNotFound
	}
	err = s.earlier(treaty.Hash(req), func(founding []byte, l *ledger.Ledger) (err error) {
		switch args := req[digest+1:]; req[digest] {
		case earlierFounding:
			reply = founding
		case earlierCertificate:
			reply, err = certificateReply(l, args)
		case earlierEntries:
			reply, err = entriesReply(l, args)
		case earlierNote:
			_, reply, _ = l.Cosigned()
		case earlierPublicNote:
			if l.Public() != nil {
				_, reply, _ = l.Public().Cosigned()
			}
		}
		return err
	})
	if err == nil && reply == nil {
		err = peer.ErrNotFound
	}
	return reply, err
}

// serveHistory answers peer.MethodHistory. The request holds the digest of this or an earlier accord, followed by a
// request of package history.
func (s *peerServer) serveHistory(ctx context.Context, _ treaty.Nation, req []byte) (reply []byte, err error) {
	const digest = len(treaty.Hash{})
	switch {
	case len(req) < digest:
		return nil, fmt.Errorf("%w: the request names no accord", treaty.ErrMalformed)
	case treaty.Hash(req) == s.net.Digest:
		return history.Serve(ctx, s.ledger, req[digest:])
	case s.earlier != nil:
		err = s.earlier(treaty.Hash(req), func(_ []byte, l *ledger.Ledger) (err error) {
			reply, err = history.Serve(ctx, l, req[digest:])
			return err
		})
	}
	if err == nil && reply == nil {
		err = peer.ErrNotFound
	}
	return reply, err
}
