package observe

import (
	"bytes"

	"github.com/cockroachdb/pebble/v2"

	"truceline/internal/kv"
	"truceline/treaty"
)

// Readers of the records about an incident stop after maxDossierRecords. The index takes so few of each nation that
// all f liars together stay well below that; the ledger has the rest.
const (
	// remarksOfLiars is how many remarks about one incident or verdict f nations share.
	remarksOfLiars = 300
	// findingsOfOneNation bounds its attestations and withdrawals, of which only the first counts.
	findingsOfOneNation = 8
)

// indexAbout lists an attestation or a remark under its subject, unless its nation has used up its share there.
// Findings have a lane of their own, so that a nation's remarks do not displace them.
func (s *Server) indexAbout(b *pebble.Batch, i uint64, r *treaty.Record, about treaty.Hash) error {
	lane, room := []byte(r.Nation+"f"), findingsOfOneNation
	if r.Remark != nil && r.Remark.Withdraws == nil {
		lane, room = []byte(r.Nation+"r"), max(remarksOfOneNation+1, remarksOfLiars/max(1, s.cfg.Net.F))
	}
	k := s.key(kindAbout, about[:], be64(i))
	err := kv.Each(b, s.key(kindAbout, about[:]), k, func(_, v []byte) error {
		if bytes.Equal(v, lane) {
			room--
		}
		return nil
	})
	if err != nil || room <= 0 {
		return err
	}
	return b.Set(k, lane, nil)
}
