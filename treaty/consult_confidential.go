package treaty

import "fmt"

// Confidential is what a government tells some others of its measures and not the public. Its answer, which everybody
// sees, has the digest alone. Whoever is given this can show later that it is what the government said then.
type Confidential struct {
	Answer []byte `cbor:"1,keyasint" json:"answer"` // as the government has signed it
	Salt   Hash   `cbor:"2,keyasint" json:"salt"`   // or the digest of a few words could be guessed
	Text   string `cbor:"3,keyasint" json:"text"`
}

// MaxConfidential bounds an encoded Confidential: some 30 pages beside the answer.
const MaxConfidential = 64 << 10

// Digest is what the answer has of it.
func (c *Confidential) Digest() Hash { return HashOf(append(c.Salt[:], c.Text...)) }

// OpenConfidential reads what a government has told, and checks that its answer is signed and names exactly this text.
func (n *Network) OpenConfidential(raw []byte) (c *Confidential, a *Answer, who Nation, err error) {
	c = new(Confidential)
	if err := Decode(raw, MaxConfidential, c); err != nil {
		return nil, nil, "", fmt.Errorf("confidential measures: %w", err)
	}
	if a, who, err = n.OpenAnswer(c.Answer); err != nil {
		return nil, nil, "", err
	}
	if a.Confidential != c.Digest() {
		return nil, nil, "", fmt.Errorf("%w: these are not the confidential measures that the answer of %s names",
			ErrMalformed, who)
	}
	return c, a, who, checkText("confidential measures", c.Text, MaxConfidential)
}
