package node

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/accord"
	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/document"
	"truceline/cli/internal/keyagent"
	"truceline/cli/internal/keys"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/run"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node/filing"
	"truceline/node/status"
	"truceline/treaty"
)

// nextKeysDir is the subfolder that holds the new keys for a successor accord. They stay there from the time their card
// (the file of public keys) is written until the node joins the successor.
const nextKeysDir = "next-keys"

func changeCommand() *ucli.Command {
	return &ucli.Command{
		Name: "change", Usage: "take this nation's next step in a change of accord", ArgsUsage: "[DRAFT|FOUNDING]",
		Before: command.Both(command.Require("dir"), command.Args(0, 1, "a draft or a founding document")),
		Action: nodeChange,
		Description: "Without an argument it shows where the nation stands. The steps are:\n" +
			"  1. --new-keys or --card   write a card, if keys or address change\n" +
			"  2. successor.yaml         show the changes, check this machine, sign\n" +
			"  3. successor.cbor         support the successor and join it",
		Flags: []ucli.Flag{
			nodedir.Flag(),
			&ucli.BoolFlag{Name: "new-keys", Usage: "make new keys, and a card with them"},
			&ucli.BoolFlag{Name: "card", Usage: "write a card with the present keys"},
			term.Text("address", "", "for the card: this node's address (`HOST:PORT`)"),
			term.Text("government", "", "for the card: new government keys (`FILE` of keys government)"),
			term.Text("fingerprint", "", "for signing: all 16 `GROUPS`, as the others read them to you"),
			term.Text("keys", "", "new keys outside the node's folder (`FOLDER` or agent:SOCKET)"),
			&ucli.StringSliceFlag{Name: "listen", Usage: "libp2p multi`ADDRESS` under the successor; may be repeated"},
			accord.AcceptFlag(), peersFlag(), term.Text("out", "", "the `FILE` for the card or the signature"), term.JSONFlag(),
		},
	}
}

// change is one invocation of node change.
type change struct {
	c       *ucli.Context
	dir     string
	accords []nodedir.Accord
	active  *nodedir.Accord
	nation  treaty.Nation
}

func nodeChange(c *ucli.Context) error {
	accords, active, _, err := nodedir.Accords(c.String("dir"))
	if err != nil {
		return err
	}
	ch := &change{c, c.String("dir"), accords, &accords[active], accords[active].File.Nation}
	file := c.Args().First()
	if file == "" && (c.Bool("new-keys") || c.Bool("card")) {
		return ch.writeCard()
	} else if file == "" {
		return ch.showStanding()
	}
	peers := strings.TrimSuffix(file, filepath.Ext(file)) + ".peers.yaml"
	if _, err := os.Stat(peers); err == nil && !c.IsSet("peers") {
		if err := c.Set("peers", peers); err != nil {
			return err
		}
		c.String("peers") // mark the flag as read, so that it is not reported as unused
	}
	if f, err := readFounding(file); err == nil {
		return ch.supportAndJoin(f)
	} else if errors.Is(err, treaty.ErrIncomplete) {
		return err
	}
	draft, _, err := document.ReadAccord(file)
	if err != nil {
		return err
	}
	return ch.sign(draft)
}

func (ch *change) status() (*client.Client, *status.Status, error) {
	cl, err := client.Operator(ch.c)
	if err != nil {
		return nil, nil, err
	}
	s := new(status.Status)
	return cl, s, cl.Read(ch.c.Context, "/v1/status", s)
}

func (ch *change) joined(accord treaty.Hash) bool {
	_, err := os.Stat(filepath.Join(nodedir.PartDir(ch.dir, accord), nodedir.FoundingFile))
	return err == nil
}

func (ch *change) showStanding() error {
	_, s, err := ch.status()
	if err != nil {
		return err
	}
	commandLine := "truceline node change --dir " + ch.dir
	next := "For new keys: " + commandLine + " --new-keys\nWhen you get a draft: " + commandLine + " successor.yaml"
	if run.KeysPresent(filepath.Join(ch.dir, nextKeysDir))() {
		next = "The card is made. When you get the draft: " + commandLine + " successor.yaml"
	}
	for _, x := range s.Successors {
		switch {
		case ch.joined(x.Accord):
			next = "Nothing: the node changes over by itself."
		case x.Decided || s.Clock.Now < x.DecideBy:
			next = fmt.Sprintf("Get the founding document of accord %s, then: %s successor.cbor", x.Accord.Short(),
				commandLine)
		}
	}
	result := map[string]any{"accord": s.Network.Accord, "successors": s.Successors, "next": next}
	return command.Print(ch.c, result, func() {
		all := accordsOf(s)
		if all == nil {
			term.Printf(ch.c, "accord %s is in force, and no successor is supported\n", s.Network.Accord.Short())
		}
		for _, a := range all {
			term.Printf(ch.c, "accord %s %s\n", a.Accord.Short(), accordState(s, &a))
		}
		term.Printf(ch.c, "\nNext step of %s:\n%s\n", ch.nation, term.Indent("  ", next))
	})
}

// writeCard writes the nation's card, the file with its public keys for the successor accord. This is step 1 of `node
// change`. The card keeps the government's keys unless --government names new ones.
func (ch *change) writeCard() error {
	c, before := ch.c, ch.active.Net.Accord
	place, listed := nodedir.KeyPlace(ch.dir, ch.active.File.Keys), keys.Listed(before, ch.nation)
	government, err := accord.GovernmentKeys(c, ch.nation)
	if err != nil {
		return err
	}
	if government == nil {
		government = slices.DeleteFunc(slices.Clone(listed), func(k treaty.Key) bool {
			return k.Role != treaty.RoleGovernment && k.Role != treaty.RoleSpare
		})
	}
	if c.Bool("new-keys") {
		if place, listed = filepath.Join(ch.dir, nextKeysDir), nil; !run.KeysPresent(place)() {
			if err := errors.Join(keys.Generate(place, ch.nation), giveTo(ch.dir, place)); err != nil {
				return err
			}
		}
	}
	k, err := keys.LoadListed(place, ch.nation, listed, keyagent.ForPerson)
	if err == nil {
		k.PostQuantum, err = keys.PostQuantum(place, ch.nation, listed, keyagent.ForPerson)
	}
	if err != nil {
		return exit.BadInput(err)
	}
	member, _ := ch.active.Net.Member(ch.nation)
	return accord.WriteCard(c, ch.nation, member.Name, k, government)
}

// sign signs the successor's draft (step 2 of `node change`). It first checks that this machine will be able to join
// the successor.
func (ch *change) sign(draft *treaty.Accord) error {
	c := ch.c
	net, err := treaty.NewNetwork(draft)
	if err != nil {
		return exit.BadInput(err)
	}
	before, err := (&founding{Network: net}).predecessor(ch.dir, ch.accords)
	if err != nil {
		return err
	}
	if _, member := net.Member(ch.nation); !member {
		return exit.Usagef("%s is not a member of this draft and does not sign it: wait for its founding document", ch.nation)
	}
	_, s, err := ch.status()
	if err != nil {
		return err
	}
	if lead := before.Net.Accord.SuccessorLead(); draft.Founded < s.Clock.Now.Add(lead) {
		return exit.Usagef("the draft takes over at %s, and must be decided %s before: ask for one with a later time",
			draft.Founded, treaty.SpanWords(lead))
	}
	part, err := newPart(c, net, before)
	if err != nil {
		return err
	}
	if err := portsFree(part.Listen); err != nil {
		return err
	}
	if !c.Bool("json") {
		accord.ShowChanges(c, before.Net.Accord, draft)
	}
	if err := accord.Sign(c, draft, before.Net.Accord, ch.nation, part.Keys); err != nil {
		return err
	}
	command.Advise(c, "Send it to the drafter, and open %s in the firewall.\n"+
		"When you get the founding document: truceline node change --dir %s successor.cbor\n",
		term.Join(part.Listen), ch.dir)
	return nil
}

func portsFree(listen []string) error {
	for _, address := range listen {
		a, err := ma.NewMultiaddr(strings.TrimSuffix(address, "/quic-v1"))
		var l io.Closer
		if err == nil && strings.Contains(address, "/udp/") {
			l, err = manet.ListenPacket(a)
		} else if err == nil {
			l, err = manet.Listen(a)
		}
		if err != nil {
			return exit.Usagef("the successor's node could not listen on %s: %v. Free the port, or give --listen here "+
				"and in the last step", address, err)
		}
		_ = l.Close()
	}
	return nil
}

// supportAndJoin files the nation's support for the successor accord, and joins that accord (step 3 of `node change`).
// It is idempotent.
func (ch *change) supportAndJoin(f founding) error {
	c := ch.c
	before, err := f.predecessor(ch.dir, ch.accords)
	if err != nil {
		return err
	}
	_, member := f.Member(ch.nation)
	if member && !ch.joined(f.Digest) { // check that joining will work before filing support
		part, err := newPart(c, f.Network, before)
		if err != nil {
			return err
		}
		if err := portsFree(part.Listen); err != nil {
			return err
		}
	}
	if f.link == nil && before == ch.active {
		if err := ch.support(f); err != nil {
			return err
		}
	}
	if ch.joined(f.Digest) && f.link == nil {
		return ch.showStanding()
	}
	if err := join(c, f); err != nil || !member {
		return err
	}
	if err := ch.removeNextKeys(f.Network); err != nil {
		return err
	}
	if nodedir.UncopiedKeys(ch.dir) != "" {
		command.Advise(c, "Now renew the offline copy of the keys, and test it (docs/operators/recovery.md#back-up).\n")
	}
	return nil
}

func (ch *change) support(f founding) error {
	cl, s, err := ch.status()
	if err != nil {
		return err
	}
	if slices.ContainsFunc(s.Successors, func(x status.Successor) bool {
		return x.Accord == f.Digest && (x.Decided || slices.Contains(x.Supporters, ch.nation))
	}) {
		return nil
	}
	var done filing.Supported
	err = cl.PostBytes(ch.c.Context, "/v1/supports", "application/octet-stream", f.document, &done)
	if err != nil && cl.Read(ch.c.Context, "/v1/status", s) == nil &&
		slices.ContainsFunc(s.Successors, func(x status.Successor) bool { return x.Accord == f.Digest && x.Decided }) {
		return nil // a quorum decided the successor in the meantime
	}
	if err == nil {
		command.Advise(ch.c, "%s supports accord %s.\n", ch.nation, f.Digest.Short())
	}
	return err
}

// removeNextKeys deletes nextKeysDir once its keys have been copied to the successor's subfolder.
func (ch *change) removeNextKeys(net *treaty.Network) error {
	place := filepath.Join(ch.dir, nextKeysDir)
	copied := run.KeysPresent(filepath.Join(nodedir.PartDir(ch.dir, net.Digest), nodedir.KeysDir))()
	if k, err := keys.Load(place, ch.nation); !copied || err != nil || run.CheckKeys(net, ch.nation, k) != nil {
		return nil
	}
	return os.RemoveAll(place)
}
