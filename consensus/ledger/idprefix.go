package ledger

import (
	"bytes"

	"truceline/internal/kv"
	"truceline/treaty"
)

// IDsWithPrefix returns the ids of stored entries that begin with prefix. A prefix of fewer than four bytes can give a
// long list. Use Find to learn whether an entry is final.
func (l *tree) IDsWithPrefix(prefix []byte) (ids []treaty.Hash, err error) {
	var first treaty.Hash
	last := treaty.Hash(bytes.Repeat([]byte{0xff}, len(first)))
	copy(first[:], prefix)
	copy(last[:], prefix)
	err = kv.Each(l.store.db, l.store.idKey(first), append(l.store.idKey(last), 0), func(key, _ []byte) error {
		ids = append(ids, treaty.Hash(key[len(key)-len(first):]))
		return nil
	})
	return ids, err
}
