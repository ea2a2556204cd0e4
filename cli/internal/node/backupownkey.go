package node

import (
	"bytes"
	"crypto"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"filippo.io/age"
	"filippo.io/age/agessh"
	"golang.org/x/crypto/ssh"

	"truceline/cli/internal/keyagent"
	"truceline/cli/internal/keys"
	"truceline/cli/internal/nodedir"
	"truceline/internal/durable"
	"truceline/treaty"
)

// Every backup is encrypted to a key that is derived from the node key. A restore needs the node key anyway, so the
// operator has no further secret to keep. It is also encrypted to the government's keys, which are offline from the
// start, in case the copy of the node key is lost or outdated.

// backupKeyLabel is what the node key signs to derive the backup's key. No peer can obtain that signature, because
// libp2p puts its own prefix before everything that it signs.
const backupKeyLabel = "truceline/backup-key/v1"

const nodeKeyFile = "node.key"

// ownBackupKey derives the backup's key under an accord.
func ownBackupKey(dir string, a *nodedir.Accord) (*agessh.Ed25519Identity, error) {
	nation, place := a.File.Nation, nodedir.KeyPlace(dir, a.File.Keys)
	key, err := keys.Signer(place, nation, treaty.RoleNode, keys.Listed(a.Net.Accord, nation), keyagent.ForPerson)
	if err != nil {
		return nil, err
	}
	return deriveBackupKey(key)
}

// deriveBackupKey derives the backup's key from a node key. It uses a signature, because an agent gives nothing else.
func deriveBackupKey(key crypto.Signer) (*agessh.Ed25519Identity, error) {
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
	postQuantum := len(beside) > 0 && isHybrid(beside[0])
	for i := current; i < len(accords); i++ {
		key, err := ownBackupKey(dir, &accords[i])
		switch {
		case err != nil && i == current:
			return nil, err
		case err != nil:
		case postQuantum:
			own = append(own, secretRecipient{key.Recipient()})
		default:
			own = append(own, key.Recipient())
		}
		if !postQuantum { // the government's keys are public, so a quantum computer could open the backup
			own = append(own, governmentRecipients(&accords[i])...)
		}
	}
	return own, nil
}

// governmentRecipients returns the government's keys that an accord lists. A key that is no point of the curve has no
// owner, and is skipped.
func governmentRecipients(a *nodedir.Accord) (all []age.Recipient) {
	for _, k := range keys.Listed(a.Net.Accord, a.File.Nation) {
		public, err := ssh.NewPublicKey(ed25519.PublicKey(k.Public))
		if err != nil || !isGovernments(k) {
			continue
		}
		if r, err := agessh.NewEd25519Recipient(public); err == nil {
			all = append(all, r)
		}
	}
	return all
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

// identitiesIn returns the node's and the government's backup keys in a folder or an agent. The nation is not known
// until the backup is open.
func identitiesIn(place string) (own, government []age.Identity, err error) {
	if socket, ok := strings.CutPrefix(place, keyagent.Prefix); ok {
		own, err = identitiesInAgent(keyagent.New(socket, keyagent.ForPerson))
		return own, nil, err
	}
	for _, role := range []treaty.KeyRole{treaty.RoleNode, treaty.RoleGovernment, treaty.RoleSpare} {
		file := filepath.Join(place, role.String()+".key")
		b, err := durable.ReadKey(file, treaty.MaxKeyFile)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return nil, nil, err
		}
		parsed, _ := ssh.ParseRawPrivateKey(b) // the next line reports a failure
		key, ok := parsed.(ed25519.PrivateKey)
		if !ok {
			return nil, nil, fmt.Errorf("%s holds no Ed25519 key: use another copy", file)
		}
		var identity *agessh.Ed25519Identity
		if role == treaty.RoleNode {
			identity, err = deriveBackupKey(key)
			own = append(own, identity)
		} else {
			identity, err = agessh.NewEd25519Identity(key)
			government = append(government, identity)
		}
		if err != nil {
			return nil, nil, err
		}
	}
	if len(own)+len(government) == 0 {
		return nil, nil, fmt.Errorf("%s has neither node.key nor a government's key: name the keys' folder", place)
	}
	return own, government, nil
}

// identitiesInAgent uses the keys that `keys load` has named as node keys, or else all, as on a hardware token.
func identitiesInAgent(agent *keyagent.Agent) (all []age.Identity, err error) {
	held, err := agent.Keys()
	isNodeKey := func(k keyagent.Key) bool { return strings.HasSuffix(k.Comment, " "+treaty.RoleNode.String()) }
	named := slices.ContainsFunc(held, isNodeKey)
	for _, k := range held {
		if named && !isNodeKey(k) {
			continue
		}
		identity, failed := deriveBackupKey(agent.Signer(k.Public))
		if err = errors.Join(err, failed); failed == nil {
			all = append(all, identity)
		}
	}
	if len(all) == 0 {
		return nil, err
	}
	return all, nil
}
