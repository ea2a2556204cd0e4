package verify

import (
	"fmt"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/treaty"
)

// trustFlags returns the flags of a command that verifies a folder which contains its own policy (the list of the
// nations' keys).
func trustFlags() []ucli.Flag {
	return []ucli.Flag{
		term.Text("fingerprint", "", "the policy's `FINGERPRINT`, from somebody you trust"),
		term.Text("policy", "", "a trusted policy or founding document (`FILE`), instead of the one in the folder"),
		PostQuantumFlag(), term.JSONFlag(),
	}
}

// checkFingerprint returns an error if --fingerprint is set and is not the policy's.
func checkFingerprint(c *ucli.Context, policy []byte) error {
	digest := treaty.HashOf(policy)
	switch document.OnlyLetters(c.String("fingerprint")) {
	case "", document.OnlyLetters(digest.Fingerprint()), document.OnlyLetters(digest.Spoken()):
		return nil
	}
	return fmt.Errorf("the policy's fingerprint is not the one given: the policy was replaced. "+
		"Its fingerprint is\n%s", digest.Fingerprint())
}

// noteUntrusted warns if the user gave neither --fingerprint nor --policy, so that the result depends on the folder's
// own, untrusted policy (the list of the nations' keys).
func noteUntrusted(c *ucli.Context) {
	if document.OnlyLetters(c.String("fingerprint")) == "" && c.String("policy") == "" {
		term.Note(c, "This result is valid only if the policy is the network's: anybody can write one. "+
			"Compare its fingerprint with somebody you trust,\n"+
			"or give the founding document: --policy founding.cbor\n")
	}
}
