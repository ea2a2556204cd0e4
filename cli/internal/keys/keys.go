// Package keys implements `truceline keys`, and loads keys for other commands from a folder or an ssh-agent. It never
// overwrites a key, and refuses key files that other accounts can read.
package keys

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/custody"
	"truceline/cli/internal/keyagent"
	"truceline/cli/internal/term"
	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/internal/postquantum"
	"truceline/node"
	"truceline/treaty"
	"truceline/treaty/accordfile"
)

// roles are the roles of a node's three Ed25519 keys. Each key has its own file.
var roles = []treaty.KeyRole{treaty.RoleTreaty, treaty.RoleCosign, treaty.RoleNode}

func keyPath(dir string, r treaty.KeyRole) string { return filepath.Join(dir, r.String()+".key") }

// Command returns the command `truceline keys`.
func Command() *ucli.Command {
	return &ucli.Command{
		Name: "keys", Usage: "create, store and back up a nation's private keys", Subcommands: []*ucli.Command{
			{
				Name: "new", Usage: "create a nation's keys; never overwrites", Action: keysNew,
				Before: command.Require("nation", "dir"),
				Description: "Writes treaty.key, cosign.key, node.key and the post-quantum " + postquantum.KeyFileName +
					", readable by you alone, and prints the fingerprints of the public keys. The private keys " +
					"never leave this machine. Next: truceline accord card.",
				Flags: []ucli.Flag{term.Text("nation", "", "ISO 3166-1 alpha-3 `CODE`, such as POL"), term.Text("dir", "", "the keys' `FOLDER`, made if missing"), term.JSONFlag()},
			},
			{
				Name: "government", Usage: "create a government's keys for consultations",
				Before: command.Require("nation", "dir"),
				Action: keysGovernment,
				Description: "Run this on a government machine without a network. It writes government.key, " +
					"government-spare.key and public.yaml. Keep the spare key in another place. Give public.yaml " +
					"to the node's operator, for truceline accord card --government public.yaml. For confidential " +
					"measures it writes confidential.key, and NATION.recipient for the other governments.",
				Flags: []ucli.Flag{term.Text("nation", "", "ISO 3166-1 alpha-3 `CODE`, such as POL"), term.Text("dir", "", "the keys' `FOLDER`, made if missing"), term.JSONFlag()},
			},
			postQuantumCommand(),
			{
				Name: "show", Usage: "show the fingerprints of a nation's public keys", Action: keysShow,
				Before: command.Require("nation", "dir"),
				Flags: []ucli.Flag{
					term.Text("nation", "", "the nation (`CODE`)"), term.Text("dir", "", "the keys' `FOLDER`, or agent:SOCKET"),
					CalledFlag(), term.JSONFlag(),
				},
			},
			{
				Name: "load", Usage: "put a folder's keys into a key agent (ssh-agent)", Action: keysLoad,
				Before: command.Require("nation", "dir", "agent"),
				Description: "The agent may run on another machine, or hold the keys in hardware; accord card --called " +
					"then assigns the keys to their roles. Write agent:SOCKET wherever a command or node.yaml " +
					"expects the key folder. The keys must be plain Ed25519. An agent cannot sign with the ML-DSA-44 " +
					"key: it only stores that key, and the node reads it when it starts.\n" +
					"\nThe node must reach the agent when it starts. If the agent fails later, the node follows " +
					"the ledger and signs nothing. A signature should take less than 200 ms. For that, gpg-agent " +
					"needs s2k-count 65536 in gpg-agent.conf, and therefore a long passphrase. Two nodes that " +
					"share one agent are detected only after some seconds.",
				Flags: []ucli.Flag{term.Text("nation", "", "the nation (`CODE`)"), term.Text("dir", "", "the keys' `FOLDER`"), term.Text("agent", "", "the agent's `SOCKET`"), term.JSONFlag()},
			},
			{
				Name: "split", Usage: "split the keys into shares for several custodians",
				Before: command.Require("nation", "dir", "out"),
				Action: keysSplit,
				Description: "Writes one file for each custodian. Any --need of the files restore the keys; fewer reveal " +
					"nothing (Shamir's secret sharing).",
				Flags: []ucli.Flag{
					term.Text("nation", "", "the nation (`CODE`)"), term.Text("dir", "", "the keys' `FOLDER`"), term.Text("out", "", "the `FOLDER` for the custodians' files"),
					&ucli.IntFlag{Name: "custodians", Value: 5, Usage: "the number of custodians (`N`)"},
					&ucli.IntFlag{Name: "need", Value: 3, Usage: "the number of shares that restore the keys (`K`)"}, term.JSONFlag(),
				},
			},
			{
				Name: "join", Usage: "restore keys from custodians' shares", ArgsUsage: "SHARE...", Action: keysJoin,
				Before: command.Both(command.Require("dir"),
					command.Args(2, custody.MaxCustodians, "the custodians' shares")),
				Flags: []ucli.Flag{term.Text("dir", "", "the new keys' `FOLDER`, made if missing"), term.JSONFlag()},
			},
		},
	}
}

func keysNew(c *ucli.Context) error {
	nation, dir, public, err := makeKeys(c, roles)
	if err != nil {
		return err
	}
	cosign, err := ensureCosignKey(dir, nation)
	if err != nil {
		return exit.BadInput(err)
	}
	if err := showKeys(c, nation, dir, roles, public, postQuantumKeys{cosign: cosign}); err != nil {
		return err
	}
	term.Note(c, "Keep an offline copy in a safe, and never start a second node with it.\n"+
		"Next: truceline accord card --nation %s --name NAME --keys %s\n", nation, dir)
	return nil
}

// governmentRoles are the roles of a government's main and spare keys.
var governmentRoles = []treaty.KeyRole{treaty.RoleGovernment, treaty.RoleSpare}

func keysGovernment(c *ucli.Context) error {
	nation, dir, public, err := makeKeys(c, governmentRoles)
	if err != nil {
		return err
	}
	var keys []treaty.Key
	for _, r := range governmentRoles {
		keys = append(keys, treaty.Key{Role: r, Kind: treaty.KindEd25519, Public: public[r]})
	}
	file := filepath.Join(dir, "public.yaml")
	if err := term.WriteNew(c, file, accordfile.FormatGovernmentKeys(nation, keys), 0o644); err != nil {
		return err
	}
	var added postQuantumKeys
	private, err := loadKey(keyPath(dir, treaty.RoleGovernment), nation, treaty.RoleGovernment)
	if err == nil {
		added.confidential, err = ensureConfidentialKey(dir, &treaty.KeyFile{Nation: nation, Private: private})
	}
	if err != nil {
		return exit.BadInput(err)
	}
	if err := showKeys(c, nation, dir, governmentRoles, public, added); err != nil {
		return err
	}
	noteRecipient(c, dir, nation)
	term.Note(c, "Move %s to another safe place. %s goes to the operator of the nation's node:\n"+
		"truceline accord card --nation %s --name NAME --keys KEYS --government public.yaml\n",
		keyPath(dir, treaty.RoleSpare), file, nation)
	return nil
}

// makeKeys generates one key for each role, for the nation --nation in the folder --dir.
func makeKeys(
	c *ucli.Context, roles []treaty.KeyRole,
) (nation treaty.Nation, dir string, public map[treaty.KeyRole]ed25519.PublicKey, err error) {
	if nation, err = term.Nation(c); err != nil {
		return "", "", nil, err
	}
	dir = c.String("dir")
	public, err = generate(dir, nation, roles)
	return nation, dir, public, err
}

// Generate writes a new set of a node's keys into a folder.
func Generate(dir string, nation treaty.Nation) error {
	_, err := generate(dir, nation, roles)
	if err == nil {
		_, err = ensureCosignKey(dir, nation)
	}
	return err
}

func generate(dir string, nation treaty.Nation, roles []treaty.KeyRole) (public map[treaty.KeyRole]ed25519.PublicKey, err error) {
	// Check all the files before writing any, so that a conflict does not leave a partial set.
	for _, r := range roles {
		if _, err := os.Lstat(keyPath(dir, r)); !errors.Is(err, fs.ErrNotExist) {
			if err == nil {
				err = durable.ErrExists
			}
			return nil, exit.Usagef("%s: %w, and may be in use; give another --dir. For a change of accord, use truceline node change",
				keyPath(dir, r), err)
		}
	}
	if err := term.MakeDir(dir, 0o700); err != nil {
		return nil, err
	}
	public = map[treaty.KeyRole]ed25519.PublicKey{}
	for _, r := range roles {
		pub, private, err := ed25519.GenerateKey(nil)
		if err != nil {
			return nil, fmt.Errorf("make the %s key: %w", r, err)
		}
		f := treaty.KeyFile{Nation: nation, Role: r, Private: private}
		if err := durable.CreateNew(keyPath(dir, r), f.Encode(), 0o600); err != nil {
			return nil, exit.BadInput(err)
		}
		public[r] = pub
	}
	return public, nil
}

func keysShow(c *ucli.Context) error {
	nation, err := term.Nation(c)
	if err != nil {
		return err
	}
	keys, err := LoadCalled(c, c.String("dir"), nation)
	if err != nil {
		return err
	}
	cosign, _ := keys.PostQuantum.(*postquantum.PrivateKey)
	return showKeys(c, nation, c.String("dir"), roles, map[treaty.KeyRole]ed25519.PublicKey{
		treaty.RoleTreaty: keys.Treaty.Public().(ed25519.PublicKey),
		treaty.RoleCosign: keys.Cosign.Public().(ed25519.PublicKey),
		treaty.RoleNode:   keys.Identity().Public().(ed25519.PublicKey),
	}, postQuantumKeys{cosign: cosign})
}

// keyView describes one public key in a command's output.
type keyView struct {
	Role        treaty.KeyRole `json:"role"`
	File        string         `json:"file"`
	Public      []byte         `json:"public"`
	Fingerprint string         `json:"fingerprint"`
}

// fileIn returns the path of the key file `name` in the folder `place`. If `place` names an ssh-agent, it returns
// `place` itself.
func fileIn(place, name string) string {
	if strings.HasPrefix(place, keyagent.Prefix) {
		return place
	}
	return filepath.Join(place, name)
}

func fingerprint(public []byte) string {
	return strings.ReplaceAll(treaty.HashOf(public).Fingerprint(), "\n", " ")
}

func showKeys(
	c *ucli.Context, nation treaty.Nation, dir string, roles []treaty.KeyRole,
	public map[treaty.KeyRole]ed25519.PublicKey, more postQuantumKeys,
) error {
	keys := []keyView{}
	for _, r := range roles {
		keys = append(keys, keyView{r, fileIn(dir, keyPath("", r)), public[r], fingerprint(public[r])})
	}
	// The post-quantum keys get a separate list, because scripts assume that each role occurs once in "keys".
	others := append([]postQuantumView{}, more.views(dir)...)
	return command.Print(c, map[string]any{"nation": nation, "keys": keys, "post_quantum": others}, func() {
		for _, k := range keys {
			term.Printf(c, "%s %-6s  %s\n%12s%s\n", nation, k.Role, k.File, "", k.Fingerprint)
		}
		for _, k := range others {
			term.Printf(c, "%s %s  %s\n%12s%s\n", nation, k.Kind, k.File, "", k.Fingerprint)
		}
	})
}

// Load is like LoadListed, but for an interactive command that has no accord from which to take the public keys.
func Load(dir string, nation treaty.Nation) (node.Keys, error) {
	return LoadListed(dir, nation, nil, keyagent.ForPerson)
}

// LoadListed loads a nation's three Ed25519 keys by calling [Signer] for each. It does not load the optional ML-DSA-44
// key; [PostQuantum] does. The error names every unusable key, and the remedy.
func LoadListed(dir string, nation treaty.Nation, listed []treaty.Key, within time.Duration) (node.Keys, error) {
	var ks node.Keys
	var errs []error
	for _, r := range roles {
		key, err := Signer(dir, nation, r, listed, within)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		switch r {
		case treaty.RoleTreaty:
			ks.Treaty = key
		case treaty.RoleCosign:
			ks.Cosign = key
		case treaty.RoleNode:
			if private, ok := key.(ed25519.PrivateKey); ok {
				ks.Node = private
			} else {
				ks.NodeSigner = key
			}
		}
	}
	return ks, errors.Join(errs...)
}

func loadKey(path string, nation treaty.Nation, r treaty.KeyRole) (ed25519.PrivateKey, error) {
	b, err := durable.ReadKey(path, treaty.MaxKeyFile)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("there is no %s key at %s: make keys with truceline keys new, or name their folder", r,
			path)
	case errors.Is(err, fs.ErrPermission):
		return nil, fmt.Errorf("%w: run this as the account that owns the keys", err)
	case errors.Is(err, durable.ErrExposed):
		return nil, fmt.Errorf("%w: if nobody has read it, chmod 600 %s; if somebody may have, make new keys and a new accord", err, path)
	case err != nil:
		return nil, err
	}
	k, err := treaty.ParseKeyFile(b, nation, r)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return k.Private, nil
}
