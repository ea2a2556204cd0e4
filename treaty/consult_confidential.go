package treaty

import "fmt"

// Confidential describes measures (actions) that a government discloses to some other governments, but not to the
// public. The government's public answer contains only the digest of the text. With that digest a recipient can later
// prove what the text said.
type Confidential struct {
	Answer []byte `cbor:"1,keyasint" json:"answer"` // the government's signed answer
	Salt   Hash   `cbor:"2,keyasint" json:"salt"`   // prevents guessing a short text from its digest
	Text   string `cbor:"3,keyasint" json:"text"`
}

// MaxConfidential bounds an encoded Confidential: the answer and about 30 pages of text.
const MaxConfidential = 64 << 10

// Digest returns the salted hash of the text, which Answer.Confidential must equal.
func (c *Confidential) Digest() Hash { return HashOf(append(c.Salt[:], c.Text...)) }

// OpenConfidential decodes confidential measures. It verifies the enclosed answer's signature, and that the answer
// commits to exactly this text.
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
