package evidence

import "errors"

// PutBefore stores the preceding accord and its notices, which cannot be fetched any more once that accord's network
// has ended.
func (s *Store) PutBefore(raw []byte) error { return s.write(key(kindBefore), raw) }

// Before returns the value that PutBefore stored, or nil.
func (s *Store) Before() ([]byte, error) {
	raw, err := s.get(key(kindBefore))
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	return raw, err
}
