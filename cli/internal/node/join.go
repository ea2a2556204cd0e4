package node

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/keyagent"
	"truceline/cli/internal/keys"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/run"
	"truceline/cli/internal/term"
	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/internal/postquantum"
	"truceline/treaty"
)

func joinCommand() *ucli.Command {
	return &ucli.Command{
		Name: "join", Usage: "add a successor accord to the node's folder", ArgsUsage: "FOUNDING",
		Before: command.Both(command.Require("dir"), command.Args(1, 1, "one founding document, or a link to it")),
		Action: nodeJoin,
		Description: "The node keeps running, and serves both accords around the change. Its service and the " +
			"addresses for sensors and observers stay the same. Each accord has its own ports for peers, " +
			"by default one higher than its predecessor's. After a handover, give the link instead of " +
			"the founding document.",
		Flags: []ucli.Flag{
			nodedir.Flag(),
			term.Text("keys", "", "the new keys' `FOLDER`, or agent:SOCKET; default: that in the node's folder"),
			&ucli.StringSliceFlag{Name: "listen", Usage: "libp2p multi`ADDRESS` for this accord; may be repeated"},
			&ucli.StringSliceFlag{Name: "peer", Usage: "another nation's address, as `CODE=MULTIADDRESS`; may be repeated"},
			peersFlag(), term.JSONFlag(),
		},
	}
}

func nodeJoin(c *ucli.Context) error {
	founding, err := readFounding(c.Args().First())
	if err != nil {
		return err
	}
	return join(c, founding)
}

func join(c *ucli.Context, founding founding) error {
	dir, net := c.String("dir"), founding.Network
	accords, _, _, err := nodedir.Accords(dir)
	if err != nil {
		return err
	}
	before, err := founding.predecessor(dir, accords)
	if err != nil {
		return err
	}
	at := nodedir.PartDir(dir, net.Digest)
	if founding.link != nil && slices.ContainsFunc(accords, func(a nodedir.Accord) bool { return a.Dir == at }) {
		if err := writePart(c, dir, at, partFile{nodedir.HandoverFile, founding.link, 0o644}); err != nil {
			return err
		}
		term.Printf(c, "%s\n", filepath.Join(at, nodedir.HandoverFile))
		return nil
	}
	if _, member := net.Member(before.File.Nation); !member {
		return leave(c, dir, &founding, before)
	}
	part, err := newPart(c, net, before)
	if err != nil {
		return err
	}
	if part.Keys, err = placeKeys(c, dir, at, part.Keys, before); err != nil {
		return err
	}
	// Keys in an agent were loaded from elsewhere, or cannot be copied.
	if hasNewKeys(net, before.Net, part.Nation) && !strings.HasPrefix(part.Keys, keyagent.Prefix) {
		if err := cmp.Or(nodedir.SetUncopiedKeys(dir, net.Digest),
			giveTo(dir, filepath.Join(dir, nodedir.UncopiedKeysFile))); err != nil {
			return err
		}
	}
	if err := writePart(
		c, dir, at, partFile{nodedir.HandoverFile, founding.link, 0o644},
		partFile{nodedir.FoundingFile, founding.document, 0o644}, partFile{nodedir.NodeFile, part.Encode(), 0o600},
	); err != nil {
		return err
	}
	return printJoined(c, net, part, filepath.Join(at, nodedir.NodeFile))
}

// partFile is a file to write into an accord's subfolder. It is skipped if text is nil.
type partFile struct {
	name string
	text []byte
	perm os.FileMode
}

// writePart creates an accord's subfolder, whose path is `at`, and writes files into it. When run as root, it makes the
// node's account the owner of the new files. It leaves the owner of existing files alone, because a node treats data
// whose ownership was changed as restored from a backup.
func writePart(c *ucli.Context, dir, at string, files ...partFile) error {
	for _, made := range []string{filepath.Dir(at), at} {
		if _, err := os.Stat(made); err == nil {
			continue
		}
		if err := errors.Join(term.MakeDir(made, 0o700), giveTo(dir, made)); err != nil {
			return err
		}
	}
	return writeFiles(c, dir, at, files...)
}

func writeFiles(c *ucli.Context, dir, at string, files ...partFile) error {
	for _, f := range files {
		if f.text == nil {
			continue
		}
		file := filepath.Join(at, f.name)
		if err := term.WriteNew(c, file, f.text, f.perm); err != nil {
			return err
		}
		if err := giveTo(dir, file); err != nil {
			return err
		}
	}
	return nil
}

// placeKeys returns the value of the setting "keys" for the node.yaml in an accord's subfolder, whose path is `at`. If
// the keys are inside the node's folder, or are the predecessor's keys, it copies them into the subfolder. The node's
// folder can then be moved, and destroying one accord's keys does not affect another accord.
func placeKeys(c *ucli.Context, dir, at, place string, before *nodedir.Accord) (string, error) {
	if err := giveKeys(dir, place); err != nil {
		return "", exit.BadInput(err)
	}
	if strings.HasPrefix(place, keyagent.Prefix) ||
		!within(dir, place) && place != nodedir.KeyPlace(dir, before.File.Keys) {
		keys, err := nodedir.RelativeKeys(at, place)
		return keys, exit.BadInput(err)
	}
	return nodedir.KeysDir, copyKeys(c, dir, place, filepath.Join(at, nodedir.KeysDir))
}

// copyKeys copies a node's keys into the folder `to`, which lies in the node's folder dir.
func copyKeys(c *ucli.Context, dir, from, to string) error {
	var files []partFile
	for _, name := range append(slices.Clone(run.KeyFiles), postquantum.KeyFileName) {
		key, err := durable.ReadKey(filepath.Join(from, name), treaty.MaxKeyFile)
		if name == postquantum.KeyFileName && errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return exit.BadInput(err)
		}
		files = append(files, partFile{name, key, 0o600})
	}
	if err := writePart(c, dir, filepath.Dir(to)); err != nil {
		return err
	}
	return writePart(c, dir, to, files...)
}

// newPart returns the node's settings for a successor accord, without writing anything. The result's `Keys` field says
// where the keys are now, before placeKeys may copy them.
func newPart(c *ucli.Context, net *treaty.Network, before *nodedir.Accord) (p nodefile.Part, err error) {
	dir, f := c.String("dir"), before.File
	p = nodefile.Part{
		Nation: f.Nation, Accord: net.Digest.String(), Founding: nodedir.FoundingFile, Data: "data",
		Listen: c.StringSlice("listen"),
	}
	if filepath.IsAbs(f.Data) && !within(dir, f.Data) { // the data is on a separate disk
		p.Data = filepath.Join(filepath.Dir(f.Data), "truceline-"+net.Digest.Short())
	}
	place := c.String("keys")
	if place == "" {
		if place = findKeys(dir, net, before); place == "" {
			return p, exit.Usagef("no folder in %s has the keys that this accord lists for %s: name it with --keys",
				dir, f.Nation)
		}
	}
	k, err := keys.LoadListed(place, f.Nation, keys.Listed(net.Accord, f.Nation), keyagent.ForPerson)
	if err == nil {
		err = run.CheckKeys(net, f.Nation, k)
	}
	if p.Keys = place; err != nil {
		return p, exit.BadInput(err)
	}
	var own []string
	if p.Peers, own, err = peersOf(c, net, f.Nation); err != nil {
		return p, err
	}
	switch own = nodefile.OnPortsOf(own, f.Listen); {
	case len(p.Listen) > 0:
	case own == nil:
		p.Listen = nodefile.NextPorts(f.Listen)
	case slices.ContainsFunc(own, func(l string) bool { return slices.Contains(f.Listen, l) }):
		return p, exit.Usagef("your card names a port that the predecessor accord uses until it ends: "+
			"choose another with --listen, and forward %s to it in your firewall", term.Join(own))
	default:
		p.Listen = own
	}
	if setting := f.Taken(p.Listen); setting != "" {
		return p, exit.Usagef("the port for the other nations, %s, is used by %s in node.yaml: "+
			"change that setting and restart the node, or choose another with --listen and tell the others",
			term.Join(p.Listen), setting)
	}
	for nation, addresses := range f.Peers {
		if _, member := net.Member(nation); member && len(p.Peers[nation]) == 0 {
			p.Peers[nation] = nodefile.NextPorts(addresses)
		}
	}
	return p, exit.BadInput(f.Under(p).Validate())
}

func within(dir, path string) bool {
	rel, err := nodedir.Relative(dir, path)
	return err == nil && !filepath.IsAbs(rel)
}

// findKeys returns the location of the keys that `net` lists for this nation: the predecessor's key location, or a
// subfolder of dir. It returns "" if it finds none.
func findKeys(dir string, net *treaty.Network, before *nodedir.Accord) string {
	nation := before.File.Nation
	if net.SharesKeys(before.Net, nation) {
		return nodedir.KeyPlace(dir, before.File.Keys)
	}
	list, _ := os.ReadDir(dir) // an unreadable folder is reported later
	for _, e := range list {
		place := filepath.Join(dir, e.Name())
		if k, err := keys.Load(place, nation); e.IsDir() && err == nil && run.CheckKeys(net, nation, k) == nil {
			return place
		}
	}
	return ""
}

func printJoined(c *ucli.Context, net *treaty.Network, p nodefile.Part, file string) error {
	result := map[string]any{
		"file": file, "nation": p.Nation, "accord": net.Digest, "from": net.Accord.Founded,
		"listen": p.Listen, "peers": p.Peers,
	}
	return command.Print(c, result, func() {
		term.Printf(c, "%s\n", file)
		term.Note(c, "%s joins accord %s%s, which begins at %s. A running node loads it automatically.\n"+
			"The others reach it at %s: open these ports.\n",
			p.Nation, net.Digest.Short(), term.ExerciseMark(net.Accord.Exercise), net.Accord.Founded, term.Join(p.Listen))
		var unknown []treaty.Nation
		for _, k := range net.Missing([]treaty.Nation{p.Nation}) {
			if len(p.Peers[k]) == 0 {
				unknown = append(unknown, k)
			}
		}
		if len(unknown) > 0 {
			term.Note(c, "No address of %s is known. The node learns it from the other nations.\n",
				term.Join(unknown))
		}
	})
}
