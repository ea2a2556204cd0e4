package accordfile

import (
	"fmt"
	"slices"
	"strings"

	"truceline/treaty"
)

// cardDoc is the YAML form of a Card, a nation's file of public keys.
type cardDoc struct {
	docMember `yaml:",inline"`
	Address   string   `yaml:"address,omitempty"`
	Signature docBytes `yaml:"signature"`
}

// FormatCard returns a card as YAML.
func FormatCard(c *treaty.Card) []byte {
	doc := cardDoc{Address: c.Address, Signature: c.Signature}
	fill(&doc.docMember, &c.Member)
	return marshalYAML(doc)
}

// ParseCard reads a nation's file of public keys, and checks its signature. Errors: ErrMalformed, ErrTooLarge,
// ErrBadSignature.
func ParseCard(b []byte) (*treaty.Card, error) {
	var doc cardDoc
	found, err := decodeYAML(b, treaty.MaxCard, &doc)
	if err != nil {
		return nil, fmt.Errorf("card: %w", err)
	}
	if len(found) > 0 {
		return nil, fmt.Errorf("%w: card: %s", treaty.ErrMalformed, strings.Join(found, "; "))
	}
	c := &treaty.Card{Address: doc.Address, Signature: doc.Signature}
	fill(&c.Member, &doc.docMember)
	if err := c.Verify(); err != nil {
		return nil, err
	}
	return c, nil
}

// docGovernment is the YAML file in which a government exports its public keys.
type docGovernment struct {
	Nation treaty.Nation `yaml:"nation"`
	Keys   []docKey      `yaml:"keys"`
}

// FormatGovernmentKeys returns a government's public keys as YAML, for inclusion in its nation's Card.
func FormatGovernmentKeys(nation treaty.Nation, keys []treaty.Key) []byte {
	var doc docGovernment
	fill(&doc, &treaty.Member{Nation: nation, Keys: keys})
	return marshalYAML(doc)
}

// ParseGovernmentKeys parses the output of FormatGovernmentKeys.
func ParseGovernmentKeys(b []byte) (treaty.Nation, []treaty.Key, error) {
	var doc docGovernment
	found, err := decodeYAML(b, treaty.MaxCard, &doc)
	if err == nil && len(found) > 0 {
		err = fmt.Errorf("%w: %s", treaty.ErrMalformed, strings.Join(found, "; "))
	}
	if err != nil {
		return "", nil, fmt.Errorf("government's public keys: %w", err)
	}
	var m treaty.Member
	fill(&m, &doc)
	keys := m.Keys
	if !doc.Nation.Valid() || len(keys) == 0 || slices.ContainsFunc(keys, func(k treaty.Key) bool {
		return k.Role != treaty.RoleGovernment && k.Role != treaty.RoleSpare
	}) {
		return "", nil, fmt.Errorf("%w: want a nation and its keys of role %s and %s", treaty.ErrMalformed, treaty.RoleGovernment,
			treaty.RoleSpare)
	}
	return doc.Nation, keys, nil
}
