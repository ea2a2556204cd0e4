package node

import (
	"bytes"
	"crypto"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"

	"filippo.io/age"
	"filippo.io/age/agessh"

	"truceline/cli/internal/keyagent"
	"truceline/cli/internal/keys"
	"truceline/cli/internal/nodedir"
	"truceline/treaty"
)

// Every backup is encrypted to a key that is derived from the node key. A restore needs the node key anyway, so the
// operator has no further secret to keep.

// backupKeyLabel is what the node key signs to derive the backup's key. No peer can obtain that signature, because
// libp2p puts its own prefix before everything that it signs.
const backupKeyLabel = "truceline/backup-key/v1"

// ownBackupKey derives the backup's key under an accord. It uses a signature, because an agent gives nothing else.
func ownBackupKey(dir string, a *nodedir.Accord) (*agessh.Ed25519Identity, error) {
	return backupKeyIn(nodedir.KeyPlace(dir, a.File.Keys), a.File.Nation, keys.Listed(a.Net.Accord, a.File.Nation))
}

// backupKeyIn derives it from the node key in a key folder or an agent.
func backupKeyIn(place string, nation treaty.Nation, listed []treaty.Key) (*agessh.Ed25519Identity, error) {
	key, err := keys.Signer(place, nation, treaty.RoleNode, listed, keyagent.ForPerson)
	if err != nil {
		return nil, err
	}
	first, errFirst := key.Sign(nil, []byte(backupKeyLabel), crypto.Hash(0))
	second, errSecond := key.Sign(nil, []byte(backupKeyLabel), crypto.Hash(0))
	if err := errors.Join(errFirst, errSecond); err != nil {
		return nil, err
	}
	if !bytes.Equal(first, second) {
		return nil, errors.New("the node key's device randomizes its signatures, so no lasting key can be derived")
	}
	seed := sha256.Sum256(first)
	return agessh.NewEd25519Identity(ed25519.NewKeyFromSeed(seed[:]))
}

// ownRecipients returns the recipients of the accord in force and of those joined after it. Earlier keys are left out,
// because they may have been replaced for being stolen. `beside` are the backup's other recipients.
func ownRecipients(dir string, beside []age.Recipient) (own []age.Recipient, err error) {
	accords, current, _, err := nodedir.Accords(dir)
	if err != nil {
		return nil, err
	}
	for i := current; i < len(accords); i++ {
		key, err := ownBackupKey(dir, &accords[i])
		switch {
		case err != nil && i == current:
			return nil, err
		case err != nil:
		case len(beside) > 0 && isHybrid(beside[0]):
			own = append(own, secretRecipient{key.Recipient()})
		default:
			own = append(own, key.Recipient())
		}
	}
	return own, nil
}

func isHybrid(r age.Recipient) bool {
	_, is := r.(*age.HybridRecipient)
	return is
}

// secretRecipient is a recipient whose public key is never stored or shown. A quantum computer has nothing to start
// from, so it can stand beside post-quantum recipients, which age otherwise refuses.
type secretRecipient struct{ age.Recipient }

func (r secretRecipient) WrapWithLabels(fileKey []byte) ([]*age.Stanza, []string, error) {
	stanzas, err := r.Wrap(fileKey)
	return stanzas, []string{"postquantum"}, err
}

// ownIdentities returns the backup keys of all accords in a node's folder whose node key is at hand.
func ownIdentities(dir string) (all []age.Identity) {
	accords, _, _, _ := nodedir.Accords(dir) // the restore itself reports an unreadable folder
	for i := range accords {
		if key, err := ownBackupKey(dir, &accords[i]); err == nil {
			all = append(all, key)
		}
	}
	return all
}
