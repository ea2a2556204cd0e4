package observe

import (
	"encoding/binary"

	"github.com/cockroachdb/pebble/v2"

	"truceline/internal/kv"
	"truceline/treaty"
)

// overQuota counts a remark as the tally does, and reports whether it is beyond its nation's quota. The index leaves
// such a remark out, so no page, count of harm or coverage rests on it.
func (s *Server) overQuota(b *pebble.Batch, r *treaty.Record) (bool, error) {
	if !s.cfg.Net.Accord.Policy.LimitsRemarks() || r.Remark.Withdraws != nil {
		return false, nil
	}
	k, used := s.key(kindRemarks, []byte(r.Nation)), uint64(0)
	v, err := kv.Get(b, k)
	if err != nil {
		return false, err
	}
	if len(v) == 8 {
		used = binary.BigEndian.Uint64(v)
	}
	return used >= treaty.MaxRemarks, b.Set(k, be64(used+1), nil)
}

// renewQuotas begins the quotas again, at an hourly count.
func (s *Server) renewQuotas(b *pebble.Batch) error {
	if !s.cfg.Net.Accord.Policy.LimitsRemarks() {
		return nil
	}
	return b.DeleteRange(s.key(kindRemarks), s.key(kindRemarks+1), nil)
}
