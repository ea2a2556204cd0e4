package exhibitstore

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"time"

	"truceline/node/peer"
	"truceline/treaty"
)

// A chunkRequest is the request of peer.MethodExhibit, in big-endian order. The reply holds the requested bytes, and is
// shorter than Length only at the end of the file.
type chunkRequest struct {
	Hash           treaty.Hash
	Offset, Length uint32
}

func (r chunkRequest) encode() []byte {
	return binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(r.Hash[:], r.Offset), r.Length)
}

// Serve answers peer.MethodExhibit.
func (s *Store) Serve(_ context.Context, nation treaty.Nation, raw []byte) ([]byte, error) {
	var req chunkRequest
	if _, err := binary.Decode(raw, binary.BigEndian, &req); err != nil || req.Length > peer.MaxExhibitChunk {
		return nil, treaty.ErrMalformed
	}
	d, _ := s.holder(req.Hash)
	f, err := d.fs.Open(d.path(req.Hash, content))
	if err != nil {
		return nil, peer.ErrNotFound
	}
	defer f.Close()
	chunk := make([]byte, req.Length)
	n, err := f.ReadAt(chunk, int64(req.Offset))
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, errors.New("the file cannot be read") // without the path, which the peer need not learn
	}
	// Do not log probes as downloads. A transfer requests the last byte to measure the round trip, and Holders requests
	// zero bytes.
	if probe := req.Offset > 0 && int64(req.Offset) == d.size(req.Hash, content)-1; n > 0 && !probe {
		s.logFetch(d, copyAt{nation, req.Hash})
	}
	return chunk[:n], nil
}

// relogAfter is the time after which a nation's further requests for a file are logged again.
const relogAfter = time.Hour

func (s *Store) logFetch(d folder, c copyAt) {
	s.mu.Lock()
	logged := time.Since(s.fetched[c]) < relogAfter
	if !logged {
		if len(s.fetched) > maxRemembered {
			clear(s.fetched)
		}
		s.fetched[c] = time.Now()
	}
	s.mu.Unlock()
	if !logged {
		f, _ := d.readLabel(c.file, label) // on an error f still has the hash, which suffices for the log
		s.cfg.Log.Info("a nation fetches an exhibit", "by", c.nation, "exhibit", f.String(), "sha256", c.file.String())
	}
}
