package agefile

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"filippo.io/age"
	"filippo.io/age/agessh"
	"golang.org/x/crypto/ssh"
)

// ParseIdentities parses a key file from age-keygen, or an OpenSSH private key. It calls `passphrase` if the file is
// encrypted.
func ParseIdentities(file []byte, passphrase func() ([]byte, error)) ([]age.Identity, error) {
	if encrypted(file) {
		var err error
		if file, err = unlock(file, passphrase); err != nil {
			return nil, err
		}
	}
	if !bytes.Contains(file, []byte("PRIVATE KEY-----")) {
		identities, err := age.ParseIdentities(bytes.NewReader(file))
		if err != nil {
			return nil, errors.New("it contains no identity: give a file of age-keygen or an SSH private key, " +
				"and not the public key")
		}
		return identities, nil
	}
	identity, err := agessh.ParseIdentity(file)
	if locked, ok := errors.AsType[*ssh.PassphraseMissingError](err); ok && locked.PublicKey != nil {
		identity, err = agessh.NewEncryptedSSHIdentity(locked.PublicKey, file, passphrase)
	}
	return []age.Identity{identity}, err
}

// unlock decrypts an identity file that age --passphrase wrote.
func unlock(file []byte, passphrase func() ([]byte, error)) ([]byte, error) {
	secret, err := passphrase()
	if err != nil {
		return nil, err
	}
	identity, err := age.NewScryptIdentity(string(secret))
	if err != nil {
		return nil, err
	}
	r, _, err := Open(bytes.NewReader(file), []age.Identity{identity})
	if errors.Is(err, ErrWrongIdentity) {
		return nil, errors.New("the passphrase is wrong")
	}
	if err != nil {
		return nil, fmt.Errorf("decrypt the identity: %w", err)
	}
	return io.ReadAll(r)
}
