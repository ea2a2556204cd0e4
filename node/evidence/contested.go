package evidence

import "errors"

// PutContestedGround stores the node's own counts of incursions, and the contested ground of earlier accords.
func (s *Store) PutContestedGround(raw []byte) error { return s.write(key(kindContested), raw) }

// ContestedGround returns the value that PutContestedGround stored, or nil.
func (s *Store) ContestedGround() ([]byte, error) {
	raw, err := s.get(key(kindContested))
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	return raw, err
}
