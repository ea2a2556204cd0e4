// Package hybrid defines a government's post-quantum key for confidential measures: a hybrid age identity (ML-KEM-768
// with X25519), and the recipient file with its public key. The accord cannot list this key, because released programs
// refuse an accord with an unknown kind of key. Instead, a government key that the accord does list signs the recipient
// file.
package hybrid

import (
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"fmt"
	"regexp"
	"slices"

	"filippo.io/age"

	"truceline/treaty"
)

// KeyFileName is the name of the private key in a government's key folder.
const KeyFileName = "confidential.key"

// MaxRecipient is the maximum size of a recipient file, which holds a government's public encryption key of 1,959
// characters, a signature and a title.
const MaxRecipient = 8 << 10

// RecipientFileName returns the name of a government's recipient file.
func RecipientFileName(nation treaty.Nation) string { return string(nation) + ".recipient" }

// EncodeKey returns the content of a private key's file. The age program can read it too.
func EncodeKey(nation treaty.Nation, key *age.HybridIdentity) []byte {
	return fmt.Appendf(nil, "# Truceline private key. Secret: it opens confidential measures.\n# nation: %s\n%s\n",
		nation, key)
}

var keyText = regexp.MustCompile(`AGE-SECRET-KEY-PQ-1[0-9A-Z]+`)

// ParseKey reads the file of a private key. The error never quotes the file.
func ParseKey(b []byte) (*age.HybridIdentity, error) {
	key, err := age.ParseHybridIdentity(string(keyText.Find(b)))
	if err != nil {
		return nil, errors.New("the file holds no hybrid age key, or was changed: restore it from your copy")
	}
	return key, nil
}

func signedText(nation treaty.Nation, recipient string) []byte {
	return fmt.Appendf(nil, "truceline/confidential-recipient/v1\n%s\n%s\n", nation, recipient)
}

// SignRecipient returns a recipient file for r, signed with the government's key. The age program can read it too.
func SignRecipient(government *treaty.KeyFile, r *age.HybridRecipient) []byte {
	sig := ed25519.Sign(government.Private, signedText(government.Nation, r.String()))
	return fmt.Appendf(nil, "# Truceline: a government's public key for confidential measures.\n"+
		"# nation: %s\n# signature: %s\n%s\n", government.Nation, base64.StdEncoding.EncodeToString(sig), r)
}

var recipientText = regexp.MustCompile(`# signature: ([A-Za-z0-9+/]{86}==)\s+(age1pq1[0-9a-z]+)`)

// OpenRecipient reads a recipient file, and checks that one of the member's government keys has signed it.
func OpenRecipient(b []byte, m treaty.Member) (*age.HybridRecipient, error) {
	found := recipientText.FindSubmatch(b)
	if found == nil {
		return nil, errors.New("this is not a government's recipient file: truceline keys post-quantum makes one")
	}
	sig, _ := base64.StdEncoding.DecodeString(string(found[1])) // the pattern admits only base64
	recipient := string(found[2])
	if !slices.ContainsFunc(m.Keys, func(k treaty.Key) bool {
		return (k.Role == treaty.RoleGovernment || k.Role == treaty.RoleSpare) && k.Kind == treaty.KindEd25519 &&
			ed25519.Verify(k.Public, signedText(m.Nation, recipient), sig)
	}) {
		return nil, fmt.Errorf("no government key that the accord lists for %s has signed this file: "+
			"ask that government for its present file", m.Nation)
	}
	return age.ParseHybridRecipient(recipient)
}
