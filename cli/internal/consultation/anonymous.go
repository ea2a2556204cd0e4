package consultation

import (
	"crypto/ed25519"

	"filippo.io/age"
	"filippo.io/age/agessh"
)

// Versions up to 1.3.0 could encrypt confidential measures to the governments' Ed25519 keys. The header of such a file
// has one section, or stanza, for each recipient. They blanked the tag in it that would identify the key.

// anyStanza is an age identity that tries its key on every recipient's stanza in a file's header. It ignores the tags
// that normally identify the keys.
type anyStanza struct{ key ed25519.PrivateKey }

func (a anyStanza) Unwrap(stanzas []*age.Stanza) ([]byte, error) {
	identity, err := agessh.NewEd25519Identity(a.key)
	if err != nil {
		return nil, err
	}
	sample, err := identity.Recipient().Wrap(make([]byte, 16))
	if err != nil {
		return nil, err
	}
	for _, s := range stanzas {
		if len(s.Args) != 2 {
			continue
		}
		tagged := &age.Stanza{Type: s.Type, Args: []string{sample[0].Args[0], s.Args[1]}, Body: s.Body}
		if fileKey, err := identity.Unwrap([]*age.Stanza{tagged}); err == nil {
			return fileKey, nil
		}
	}
	return nil, age.ErrIncorrectIdentity
}
