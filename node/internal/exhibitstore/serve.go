package exhibitstore

import (
	"context"
	"encoding/binary"
	"errors"
	"io"

	"truceline/node/peer"
	"truceline/treaty"
)

// A chunkRequest is the request of peer.MethodExhibit, in big-endian order. The reply is the bytes of the file, and is
// shorter only at its end.
type chunkRequest struct {
	Hash           treaty.Hash
	Offset, Length uint32
}

func (r chunkRequest) encode() []byte {
	return binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(r.Hash[:], r.Offset), r.Length)
}

// Serve answers peer.MethodExhibit.
func (s *Store) Serve(_ context.Context, _ treaty.Nation, raw []byte) ([]byte, error) {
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
	return chunk[:n], nil
}
