package keys

import (
	"bytes"
	"crypto"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"filippo.io/age"
	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/custody"
	"truceline/cli/internal/hybrid"
	"truceline/cli/internal/keyagent"
	"truceline/cli/internal/term"
	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/internal/postquantum"
	"truceline/treaty"
)

func postQuantumCommand() *ucli.Command {
	return &ucli.Command{
		Name: "post-quantum", Usage: "add a post-quantum key to a key folder", Action: keysPostQuantum,
		Before: command.Require("nation", "dir"),
		Description: "A node's folder gets " + postquantum.KeyFileName + ". The key takes effect once an accord " +
			"lists it: make a new card, from which truceline accord amend drafts the successor.\n\n" +
			"A government's folder gets " + hybrid.KeyFileName + ", and NATION.recipient for the other " +
			"governments. It needs no new accord.\n\nA key that exists is kept.",
		Flags: []ucli.Flag{
			term.Text("nation", "", "the nation (`CODE`)"), term.Text("dir", "", "the keys' `FOLDER`"), term.JSONFlag(),
		},
	}
}

// postQuantumKeys are a folder's keys that resist quantum computers. Either may be nil.
type postQuantumKeys struct {
	cosign       *postquantum.PrivateKey
	confidential *age.HybridIdentity
}

func keysPostQuantum(c *ucli.Context) error {
	nation, err := term.Nation(c)
	if err != nil {
		return err
	}
	dir := c.String("dir")
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return exit.Usagef("%s is not a folder: name the key folder. For keys in an agent, name the folder of their "+
			"offline copy or an empty one, and then run truceline keys load", dir)
	}
	if _, err := os.Stat(filepath.Join(dir, "node.yaml")); err == nil {
		return exit.Usagef("%s is a node's folder: name the folder that `keys` in its node.yaml names", dir)
	}
	present, err := keyFiles(dir, nation)
	if err != nil {
		return exit.BadInput(err)
	}
	government := slices.IndexFunc(present, func(k treaty.KeyFile) bool {
		return slices.Contains(governmentRoles, k.Role)
	})
	var made postQuantumKeys
	// `present` lists a node's keys before a government's. If a government's key is at index 0, the folder therefore
	// has no node's keys, and needs no cosigning key.
	if government != 0 {
		made.cosign, err = ensureCosignKey(dir, nation)
	}
	if government >= 0 && err == nil {
		made.confidential, err = ensureConfidentialKey(dir, &present[government])
	}
	if err != nil {
		return exit.BadInput(err)
	}
	if err := showKeys(c, nation, dir, nil, nil, made); err != nil {
		return err
	}
	term.Note(c, "Renew the offline copy and the custodians' shares.\n")
	if made.cosign != nil {
		term.Note(c, "The key counts once an accord lists it. For the successor's card:\n"+
			"truceline node change --dir NODE --card\n")
	}
	if made.confidential != nil {
		noteRecipient(c, dir, nation)
	}
	return nil
}

func noteRecipient(c *ucli.Context, dir string, nation treaty.Nation) {
	command.Advise(c, "Send %s to the other governments, for confidential measures.\n",
		filepath.Join(dir, hybrid.RecipientFileName(nation)))
}

// ensureCosignKey returns a folder's ML-DSA-44 key, which it creates if there is none.
func ensureCosignKey(dir string, nation treaty.Nation) (*postquantum.PrivateKey, error) {
	key, err := readCosignKey(dir, nation)
	if key != nil || err != nil {
		return key, err
	}
	if key, err = postquantum.GenerateKey(); err != nil {
		return nil, err
	}
	return key, createKey(dir, postquantum.KeyFileName, postquantum.EncodeKey(nation, key))
}

// ensureConfidentialKey returns the government's post-quantum decryption key (a hybrid age identity) in dir, and
// creates the key if there is none. It also signs the recipient file, which holds the public key.
func ensureConfidentialKey(dir string, government *treaty.KeyFile) (*age.HybridIdentity, error) {
	key, err := Confidential(dir)
	if key == nil && err == nil {
		if key, err = age.GenerateHybridIdentity(); err == nil {
			err = createKey(dir, hybrid.KeyFileName, hybrid.EncodeKey(government.Nation, key))
		}
	}
	if err != nil {
		return nil, err
	}
	file := filepath.Join(dir, hybrid.RecipientFileName(government.Nation))
	return key, durable.WriteFile(file, hybrid.SignRecipient(government, key.Recipient()), 0o644)
}

// createKey writes a new key file. Under root it gives the file to the folder's owner, so that the node can read it.
func createKey(dir, name string, b []byte) error {
	path := filepath.Join(dir, name)
	if err := durable.CreateNew(path, b, 0o600); err != nil || os.Geteuid() != 0 {
		return err
	}
	info, err := os.Stat(dir)
	if err != nil {
		return err
	}
	owner := info.Sys().(*syscall.Stat_t)
	return os.Lchown(path, int(owner.Uid), int(owner.Gid))
}

// readOptional parses a key file. It returns nil if there is none.
func readOptional[K any](path string, parse func([]byte) (*K, error)) (*K, error) {
	b, err := durable.ReadKey(path, treaty.MaxKeyFile)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case errors.Is(err, durable.ErrExposed):
		return nil, fmt.Errorf("%w: if nobody has read it, chmod 600 %s; otherwise replace the key", err, path)
	case err != nil:
		return nil, err
	}
	key, err := parse(b)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return key, nil
}

func readCosignKey(dir string, nation treaty.Nation) (*postquantum.PrivateKey, error) {
	return readOptional(filepath.Join(dir, postquantum.KeyFileName), func(b []byte) (*postquantum.PrivateKey, error) {
		return postquantum.ParseKey(b, nation)
	})
}

// Confidential returns the key in a government's folder that decrypts the measures that other governments disclose in
// confidence. It returns nil if the folder has no such key.
func Confidential(dir string) (*age.HybridIdentity, error) {
	return readOptional(filepath.Join(dir, hybrid.KeyFileName), hybrid.ParseKey)
}

// agentSecretName is the name of a nation's ML-DSA-44 seed in an ssh-agent.
func agentSecretName(nation treaty.Nation) string {
	return fmt.Sprintf("truceline %s %s", nation, treaty.KindMLDSA44)
}

// PostQuantum returns a nation's ML-DSA-44 key from a folder or an ssh-agent, or nil if there is none. If the agent has
// several such keys, PostQuantum returns the one whose public key is in `listed`, or else the agent's last key.
func PostQuantum(place string, nation treaty.Nation, listed []treaty.Key, within time.Duration) (crypto.Signer, error) {
	socket, inAgent := strings.CutPrefix(place, keyagent.Prefix)
	if !inAgent {
		key, err := readCosignKey(place, nation)
		if key == nil {
			return nil, err // a literal nil, so that the interface value is nil
		}
		return key, nil
	}
	seeds, err := keyagent.New(socket, within).Secrets(agentSecretName(nation))
	if err != nil {
		return nil, fmt.Errorf("the ML-DSA-44 key: %w", err)
	}
	var key crypto.Signer
	for _, seed := range seeds {
		if key, err = postquantum.KeyFromSeed(seed[:]); err != nil {
			return nil, err
		}
		if bytes.Equal(postquantum.Public(key).Public, postquantum.Listed(listed)) {
			break
		}
	}
	return key, nil
}

// secrets returns the keys in the form that package custody splits among custodians.
func (p postQuantumKeys) secrets() (secrets []custody.Secret) {
	if p.cosign != nil {
		secrets = append(secrets, custody.Secret{Name: postquantum.KeyFileName, Bytes: p.cosign.Bytes()})
	}
	if p.confidential != nil {
		secrets = append(secrets, custody.Secret{Name: hybrid.KeyFileName, Bytes: []byte(p.confidential.String())})
	}
	return secrets
}

// restoreSecrets writes the key files that custodians' shares have restored.
func restoreSecrets(dir string, nation treaty.Nation, secrets []custody.Secret) (p postQuantumKeys, err error) {
	for _, s := range secrets {
		switch s.Name {
		case postquantum.KeyFileName:
			if p.cosign, err = postquantum.KeyFromSeed(s.Bytes); err == nil {
				err = createKey(dir, s.Name, postquantum.EncodeKey(nation, p.cosign))
			}
		case hybrid.KeyFileName:
			if p.confidential, err = hybrid.ParseKey(s.Bytes); err == nil {
				err = createKey(dir, s.Name, hybrid.EncodeKey(nation, p.confidential))
			}
		default:
			err = fmt.Errorf("the shares hold an unknown key, %q: use a newer version of truceline", s.Name)
		}
		if err != nil {
			return p, err
		}
	}
	return p, nil
}

// postQuantumView is the public half of a post-quantum key.
type postQuantumView struct {
	Kind        string `json:"kind"`
	File        string `json:"file"`
	Fingerprint string `json:"fingerprint"`
}

func (p postQuantumKeys) views(place string) (views []postQuantumView) {
	add := func(kind, name string, public []byte) {
		views = append(views, postQuantumView{kind, fileIn(place, name), fingerprint(public)})
	}
	if p.cosign != nil {
		add(treaty.KindMLDSA44.String(), postquantum.KeyFileName, p.cosign.PublicKey().Bytes())
	}
	if p.confidential != nil {
		add("mlkem768x25519", hybrid.KeyFileName, []byte(p.confidential.Recipient().String()))
	}
	return views
}
