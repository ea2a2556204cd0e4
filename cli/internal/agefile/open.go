package agefile

import (
	"bufio"
	"bytes"
	"errors"
	"io"

	"filippo.io/age"
	"filippo.io/age/armor"
)

// ErrWrongIdentity means that Open was given none of a file's identities.
var ErrWrongIdentity = errors.New("the file is not encrypted to this identity")

// Magic is the prefix of a binary (not ASCII-armored) age file.
const Magic = "age-encryption.org/"

func encrypted(start []byte) bool {
	return bytes.HasPrefix(start, []byte(Magic)) || bytes.HasPrefix(start, []byte(armor.Header))
}

// Open returns the plaintext of a file that may be encrypted. Reading the plaintext fails if the ciphertext was altered
// or truncated.
func Open(file io.Reader, identities []age.Identity) (plaintext io.Reader, wasEncrypted bool, err error) {
	buffered := bufio.NewReader(file)
	start, _ := buffered.Peek(len(armor.Header)) // the next read returns any error again
	ciphertext := io.Reader(buffered)
	switch {
	case !encrypted(start):
		return buffered, false, nil
	case string(start) == armor.Header:
		ciphertext = armor.NewReader(buffered)
	}
	plaintext, err = age.Decrypt(ciphertext, identities...)
	if _, wrong := errors.AsType[*age.NoIdentityMatchError](err); wrong {
		err = ErrWrongIdentity
	}
	return plaintext, true, err
}
