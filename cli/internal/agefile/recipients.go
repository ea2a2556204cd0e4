// Package agefile reads recipients and identities in the formats of the age command, and decrypts files with them.
package agefile

import (
	"fmt"
	"io"
	"strings"

	"filippo.io/age"
	"filippo.io/age/agessh"
)

// ParseRecipients parses public keys, one in each line. It skips empty lines and comments. An error never quotes a
// line, which may be a secret key.
func ParseRecipients(lines []string) (all []age.Recipient, err error) {
	for i, line := range lines {
		if line = strings.TrimSpace(line); line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		var r age.Recipient
		switch {
		case strings.HasPrefix(line, "AGE-SECRET-KEY-"), strings.HasPrefix(line, "-----BEGIN"):
			return nil, fmt.Errorf("recipient %d is a secret key: give its public key, and keep the secret offline", i+1)
		case strings.HasPrefix(line, "age1pq1"):
			r, err = age.ParseHybridRecipient(line)
		case strings.HasPrefix(line, "ssh-"):
			r, err = agessh.ParseRecipient(line)
		default:
			r, err = age.ParseX25519Recipient(line)
		}
		if err != nil {
			return nil, fmt.Errorf("recipient %d is not a valid public key: "+
				"give one that begins with age1, age1pq1, ssh-ed25519 or ssh-rsa", i+1)
		}
		all = append(all, r)
	}
	return all, nil
}

// CheckTogether returns an error if one file cannot be encrypted to all the recipients.
func CheckTogether(recipients []age.Recipient) error {
	if _, err := age.Encrypt(io.Discard, recipients...); err != nil {
		return fmt.Errorf("%w; use only post-quantum recipients (age1pq1), or none of them", err)
	}
	return nil
}
