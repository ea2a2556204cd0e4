package evidence

import "errors"

// PutBefore stores the state inherited from the predecessor, which is unobtainable once that accord's network ends.
func (s *Store) PutBefore(raw []byte) error { return s.write(key(kindBefore), raw) }

// Before returns the value that PutBefore stored, or nil.
func (s *Store) Before() ([]byte, error) {
	raw, err := s.get(key(kindBefore))
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	return raw, err
}
