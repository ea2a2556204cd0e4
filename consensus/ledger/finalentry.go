package ledger

import (
	"truceline/treaty"
)

// FinalEntry returns the FINAL entry with the given id, or nil if there is none.
func (l *Ledger) FinalEntry(id treaty.Hash) ([]byte, error) {
	i, final, found := l.Find(id)
	if !found || !final {
		return nil, nil
	}
	return l.Entry(i)
}
