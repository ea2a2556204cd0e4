package node

import (
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/keyagent"
	"truceline/cli/internal/keys"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/run"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node/operator"
	"truceline/treaty"
)

func nodeInit(c *ucli.Context) error {
	nation, err := term.Nation(c)
	if err != nil {
		return err
	}
	founding, err := readFounding(c.String("founding"))
	if err != nil {
		return err
	}
	net := founding.Network
	keys, err := keys.LoadListed(c.String("keys"), nation, keys.Listed(net.Accord, nation), keyagent.ForPerson)
	if err == nil {
		err = errors.Join(net.Accord.CheckRules(), run.CheckKeys(net, nation, keys))
	}
	if err != nil {
		return exit.BadInput(err)
	}
	peers, own, err := peersOf(c, net, nation)
	if err != nil {
		return err
	}
	dir := c.String("dir")
	f := &nodefile.File{
		Nation: nation, Accord: net.Digest.String(), Founding: nodedir.FoundingFile, Data: "data",
		Listen: c.StringSlice("listen"),
		Peers:  peers, Observe: c.String("observe"), Operator: c.String("operator"),
		Review: c.Bool("review"), LogLevel: slog.LevelInfo, Archive: "archive", Keep: "90d",
	}
	if len(f.Listen) == 0 {
		f.Listen = nodefile.OnPortsOf(own, nil)
	}
	if len(f.Listen) == 0 {
		f.Listen = []string{"/ip4/0.0.0.0/tcp/4701", "/ip4/0.0.0.0/udp/4701/quic-v1"}
	}
	if f.Keys, err = nodedir.RelativeKeys(dir, c.String("keys")); err != nil {
		return exit.BadInput(err)
	}
	if before := c.String("before"); before != "" {
		if err := inheritSettings(f, dir, before, &founding); err != nil {
			return err
		}
	}
	if err := f.Validate(); err != nil {
		return exit.BadInput(err)
	}
	if err := errors.Join(giveKeys(dir, c.String("keys")), term.MakeDir(dir, 0o700)); err != nil {
		return err
	}
	if err := writeFiles(
		c, dir, dir, partFile{nodedir.HandoverFile, founding.link, 0o644},
		partFile{nodedir.FoundingFile, founding.document, 0o644},
		partFile{nodedir.NodeFile, append(f.Encode(), '\n'), 0o600},
	); err != nil {
		return err
	}
	archive := filepath.Join(dir, f.Archive)
	if err := term.MakeDir(archive, 0o700); err != nil {
		return err
	}
	if err := giveTo(dir, archive); err != nil {
		return err
	}
	for _, name := range []string{operator.SensorTokenFile, operator.MonitorTokenFile} {
		if _, err := operator.EnsureToken(dir, name); err != nil {
			return err
		}
		if err := giveTo(dir, filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	result := map[string]any{
		"file": filepath.Join(dir, nodedir.NodeFile), "nation": nation,
		"accord": net.Digest,
	}
	return command.Print(c, result, func() {
		term.Printf(c, "%s\n", filepath.Join(dir, nodedir.NodeFile))
		term.Note(c, "Node of %s under accord %s%s. Read the file through, then: truceline node run --dir %s\n", nation,
			net.Digest.Short(), term.ExerciseMark(net.Accord.Exercise), dir)
	})
}

// peersFlag returns the flag --peers, which names a file with the nodes' addresses.
func peersFlag() ucli.Flag {
	return term.Text("peers", "", "the `FILE` with the nations' addresses, written by accord draft")
}

// peersOf returns the other nations' addresses from the file --peers, overridden by any --peer flags. `own` lists the
// addresses that the file publishes for this node.
func peersOf(
	c *ucli.Context, net *treaty.Network, self treaty.Nation,
) (peers map[treaty.Nation][]string, own []string, err error) {
	if peers, err = peerFlags(c.StringSlice("peer"), net, self); err != nil || c.String("peers") == "" {
		return peers, nil, err
	}
	b, err := term.ReadFile(c.String("peers"), nodefile.MaxSize)
	if err != nil {
		return nil, nil, err
	}
	all, err := nodefile.ParsePeers(b)
	if err != nil {
		return nil, nil, exit.BadInput(fmt.Errorf("%s: %w", c.String("peers"), err))
	}
	for _, k := range net.Missing([]treaty.Nation{self}) {
		if len(peers[k]) == 0 && len(all[k]) > 0 {
			peers[k] = all[k]
		}
	}
	return peers, all[self], nil
}

func peerFlags(flags []string, net *treaty.Network, self treaty.Nation) (map[treaty.Nation][]string, error) {
	out := map[treaty.Nation][]string{}
	for _, p := range flags {
		k, addr, ok := strings.Cut(p, "=")
		if _, member := net.Member(treaty.Nation(k)); !ok || !member || treaty.Nation(k) == self || addr == "" {
			return nil, exit.Usagef("--peer %q: want CODE=MULTIADDRESS of another member of the accord: %s", p,
				term.Join(net.Missing([]treaty.Nation{self})))
		}
		out[treaty.Nation(k)] = append(out[treaty.Nation(k)], addr)
	}
	return out, nil
}
