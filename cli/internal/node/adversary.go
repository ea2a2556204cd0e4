package node

import (
	"encoding/binary"
	"errors"
	"fmt"

	"truceline/cli/internal/nodefile"
	"truceline/node"
	"truceline/testnet/adversary"
	"truceline/treaty"
)

// hostile implements run.Adversary, for exercises only. It returns nil for an honest node.
func hostile(f *nodefile.File, dir string, network *treaty.Network, keys node.Keys) (node.Tamper, error) {
	if f.Adversary == "" {
		return nil, nil
	}
	if !network.Accord.Exercise {
		return nil, errors.New("adversary: a hostile node is allowed only under an exercise accord: " +
			"remove it from node.yaml")
	}
	cast, err := adversary.ParseCast(f.Adversary, network)
	if err != nil {
		return nil, fmt.Errorf("adversary: %w", err)
	}
	seed := binary.BigEndian.Uint64(network.Digest[:]) + uint64(network.Index(f.Nation))
	return cast.Play(adversary.Self{Net: network, Nation: f.Nation, Key: keys.Treaty, Seed: seed, Dir: dir})
}
