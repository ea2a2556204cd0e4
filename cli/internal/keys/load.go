package keys

import (
	"crypto"
	"crypto/ed25519"
	"fmt"
	"slices"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/keyagent"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node"
	"truceline/treaty"
)

// agentComment returns the comment under which a nation's key is stored in an ssh-agent.
func agentComment(nation treaty.Nation, r treaty.KeyRole) string {
	return fmt.Sprintf("truceline %s %s", nation, r)
}

// Listed returns the public keys that an accord lists for a nation, or nil if the nation is not a member.
func Listed(a *treaty.Accord, nation treaty.Nation) []treaty.Key {
	for _, m := range a.Members {
		if m.Nation == nation {
			return m.Keys
		}
	}
	return nil
}

// Signer returns a nation's key for role r. `keys` is a folder, or agent:SOCKET for an ssh-agent. `listed` holds the
// nation's public keys from the accord. From an agent, Signer selects the key that is listed for the role or, if none
// is listed, the key whose comment is agentComment. `within` is how long to wait for the agent's signature.
func Signer(
	keys string, nation treaty.Nation, r treaty.KeyRole, listed []treaty.Key, within time.Duration,
) (crypto.Signer, error) {
	socket, ok := strings.CutPrefix(keys, keyagent.Prefix)
	if !ok {
		private, err := loadKey(keyPath(keys, r), nation, r)
		if err != nil {
			return nil, err // a literal nil, so that the interface value is nil
		}
		return private, nil
	}
	var public ed25519.PublicKey
	for _, k := range listed {
		if k.Role == r && k.Kind == treaty.KindEd25519 {
			public = k.Public
		}
	}
	key, err := keyagent.New(socket, within).Find(public, agentComment(nation, r))
	if err != nil {
		return nil, fmt.Errorf("the %s key: %w", r, err)
	}
	return key, nil
}

// CalledFlag returns the flag --called, which assigns roles to the keys in an ssh-agent, identified by their comments.
// The flag is needed as long as no accord lists the keys.
func CalledFlag() ucli.Flag {
	return &ucli.StringSliceFlag{
		Name: "called", Usage: "the role of a key in the agent, by the comment that ssh-add -l shows, such as " +
			"treaty=cardno:000612345678 (`ROLE=COMMENT`)",
	}
}

// calledKeys returns the public keys that the flag --called selects from the ssh-agent that `place` names, each with
// its role.
func calledKeys(c *ucli.Context, place string) (listed []treaty.Key, err error) {
	for _, f := range c.StringSlice("called") {
		name, comment, _ := strings.Cut(f, "=")
		var r treaty.KeyRole
		socket, ok := strings.CutPrefix(place, keyagent.Prefix)
		if err := r.UnmarshalText([]byte(name)); err != nil || !slices.Contains(roles, r) || comment == "" || !ok {
			return nil, exit.Usagef("--called %q: want treaty, cosign or node, = and the comment of a key in an agent "+
				"(agent:SOCKET)", f)
		}
		key, err := keyagent.New(socket, keyagent.ForPerson).Find(nil, comment)
		if err != nil {
			return nil, exit.BadInput(err)
		}
		listed = append(listed, treaty.Key{Role: r, Kind: treaty.KindEd25519, Public: key.Public().(ed25519.PublicKey)})
	}
	return listed, nil
}

// LoadCalled is like Load, but uses the keys that --called selects, and also loads the ML-DSA-44 key if there is one.
func LoadCalled(c *ucli.Context, place string, nation treaty.Nation) (node.Keys, error) {
	listed, err := calledKeys(c, place)
	if err != nil {
		return node.Keys{}, err
	}
	ks, err := LoadListed(place, nation, listed, keyagent.ForPerson)
	if err == nil {
		ks.PostQuantum, err = PostQuantum(place, nation, nil, keyagent.ForPerson)
	}
	return ks, exit.BadInput(err)
}

func keysLoad(c *ucli.Context) error {
	nation, keys, more, err := flagKeys(c)
	if err != nil {
		return err
	}
	agent := keyagent.New(strings.TrimPrefix(c.String("agent"), keyagent.Prefix), keyagent.ForPerson)
	public := map[treaty.KeyRole]ed25519.PublicKey{}
	var roles []treaty.KeyRole
	for _, k := range keys {
		if err := agent.Add(k.Private, agentComment(nation, k.Role)); err != nil {
			return exit.BadInput(err)
		}
		public[k.Role] = k.Private.Public().(ed25519.PublicKey)
		roles = append(roles, k.Role)
	}
	// Do not load the government's decryption key into the ssh-agent, because that key is only ever read from its file.
	if more.confidential = nil; more.cosign != nil {
		if err := agent.AddSecret(keyagent.Secret(more.cosign.Bytes()), agentSecretName(nation)); err != nil {
			return exit.BadInput(err)
		}
	}
	if err := showKeys(c, nation, c.String("dir"), roles, public, more); err != nil {
		return err
	}
	term.Note(c, "The agent has them. In node.yaml: keys: %s%s\n", keyagent.Prefix,
		strings.TrimPrefix(c.String("agent"), keyagent.Prefix))
	return nil
}
