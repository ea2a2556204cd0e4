package adversary

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/node"
	"truceline/treaty"
)

// Behaviour is one named way in which a node can be hostile.
type Behaviour struct {
	Name string
	// Does completes the sentence "a nation that ...".
	Does string
	// Takes describes the argument that may follow the name after a colon: "" for none, "NATION" for a required nation,
	// or "[NATION]" for an optional one.
	Takes string
	make  func(Self, treaty.Nation) (node.Tamper, error)
}

// Behaviours returns all behaviours, sorted by name.
func Behaviours() []Behaviour { return slices.Clone(behaviours) }

// Cloner is the name of the behaviour that runs two nodes for one nation. The caller must start the second node.
const Cloner = "cloner"

// Laggards names the behaviours of a Raft leader that orders every record in time, but still tries to delay or suppress
// a verdict.
var Laggards = []string{"cosignature-keeper", "reorderer", "slow-leader"}

var behaviours = []Behaviour{
	{
		"accuser", "wants another Raft leader all the time, without cause", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewAccuser(s), nil },
	},
	{
		"amnesiac", "votes again, differently, after each start", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewAmnesiac(s), nil },
	},
	{
		"censor", "as Raft leader, omits a nation's records", "NATION",
		func(s Self, k treaty.Nation) (node.Tamper, error) { return NewCensor(s, k), nil },
	},
	{
		Cloner, "runs a second node from a copy of its folder, without the check for a second instance", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewUnheeding(s), nil },
	},
	{
		"commit-liar", "as Raft leader, tells half of the nations that everything is committed, " +
			"and the others that nothing is",
		"",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewCommitLiar(s), nil },
	},
	{
		"copycat", "seals the digests that others sealed", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewCopycat(s), nil },
	},
	{
		"cosignature-keeper", "passes no cosignature on; as Raft leader, begins heights quickly", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewCosignatureKeeper(s), nil },
	},
	{
		"equivocator", "tells different nations different votes", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewEquivocator(s), nil },
	},
	{
		"false-acker", "acknowledges entries and snapshots that it did not store", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewFalseAcker(s), nil },
	},
	{
		"favourer", "as Raft leader, talks to only half of the nations, and does not vote", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewFavourer(s), nil },
	},
	{
		"flooder", "fills every queue and quota, for a minute and a half after each start", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewFlooder(s, 90*time.Second), nil },
	},
	{
		"forker", "as Raft leader, shows half of the nations a different log", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewForker(s) },
	},
	{
		Framer, "in inquiries, copies and invents exhibits, and accuses the wrong party", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return newFramer(s), nil },
	},
	{
		"fuzzer", "signs records of every type with odd contents, for a minute and a half after each start", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return newFuzzer(s), nil },
	},
	{
		"idler", "as Raft leader, sends heartbeats and no entries", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewIdler(s), nil },
	},
	{
		"mumbler", "as Raft leader, never advances the commit index", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewMumbler(s), nil },
	},
	{
		"order-poisoner", "as Raft leader, sends malformed entries", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewPoison(s) },
	},
	{
		"phantom", "claims microphones that do not exist, beside each one of the others", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return newPhantom(s), nil },
	},
	{
		"plagiarist", "reports what others revealed as heard by its own sensors", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewPlagiarist(s), nil },
	},
	{
		"poisoner", "sends malformed frames", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewPoisoner(s), nil },
	},
	{
		"promise-breaker", "as Raft leader, omits a nation's records, like a censor",
		"NATION",
		func(s Self, k treaty.Nation) (node.Tamper, error) { return NewCensor(s, k), nil },
	},
	{
		"reorderer", "as Raft leader, orders seals with detections, or a nation's records, 7 s after all others",
		"[NATION]",
		func(s Self, k treaty.Nation) (node.Tamper, error) { return newReordererOf(s, k), nil },
	},
	{
		"replayer", "replays old frames, and statements that it signed under another accord", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewReplayer(s) },
	},
	{
		"silent", "hears everything and says nothing", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewSilent(s), nil },
	},
	{
		"slow-leader", "as Raft leader, has only its oldest records certified, as late as possible", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewSlowLeader(s), nil },
	},
	{
		"slow-snapshot", "as Raft leader, sends snapshots byte by byte", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewSnapshotBomber(s, true), nil },
	},
	{
		"snapshot-bomber", "as Raft leader, sends malformed snapshots", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewSnapshotBomber(s, false), nil },
	},
	{
		"talker", "buries other nations' harm reports under more than a thousand remarks", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return newTalker(s), nil },
	},
	{
		"teaser", "shows its votes for a checkpoint to one nation only, and no second ones", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewTeaser(s), nil },
	},
	{
		"term-bomber", "claims later Raft terms in its responses, and claims to lead them", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewTermBomber(s), nil },
	},
	{
		"usurper", "refuses entries, and sends entries although it is not the leader", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewUsurper(s), nil },
	},
	{
		"withholder", "seals its batches and shows them to nobody, or to one nation only", "[NATION]",
		func(s Self, k treaty.Nation) (node.Tamper, error) { return NewWithholder(s, k), nil },
	},
	{
		"zombie", "as Raft leader, sends heartbeats and orders only its own records", "",
		func(s Self, _ treaty.Nation) (node.Tamper, error) { return NewCensor(s), nil },
	},
}

// Cast is the list of one nation's behaviours, as written after --adversary NATION=, such as "censor:POL+flooder".
type Cast []Role

// Role is one behaviour of a Cast, with its target.
type Role struct {
	Behaviour Behaviour
	Against   treaty.Nation // "" if the behaviour names no nation
}

// maxRoles is the maximum number of behaviours in a Cast.
const maxRoles = 8

// ParseCast parses behaviours joined by "+". Any nation that they name must be a member of the accord.
func ParseCast(text string, net *treaty.Network) (c Cast, err error) {
	parts := strings.Split(text, "+")
	if len(parts) > maxRoles {
		return nil, fmt.Errorf("%d behaviours at once: at most %d", len(parts), maxRoles)
	}
	for _, part := range parts {
		name, against, named := strings.Cut(part, ":")
		at := slices.IndexFunc(behaviours, func(b Behaviour) bool { return b.Name == name })
		if at < 0 {
			return nil, fmt.Errorf("%q is not a behaviour: use one of %s", name, strings.Join(names(), ", "))
		}
		r := Role{behaviours[at], treaty.Nation(against)}
		_, member := net.Member(r.Against)
		switch {
		case named && r.Behaviour.Takes == "":
			return nil, fmt.Errorf("%s: %q is against everybody: leave out %q", part, name, ":"+against)
		case named && !member:
			return nil, fmt.Errorf("%s: %q is not in the accord's roster", part, against)
		case !named && r.Behaviour.Takes == "NATION":
			return nil, fmt.Errorf("%q needs a nation: write %s:NATION", name, name)
		}
		c = append(c, r)
	}
	return c, nil
}

func names() (out []string) {
	for _, b := range behaviours {
		out = append(out, b.Name)
	}
	return out
}

// String formats the list of behaviours in the syntax of ParseCast.
func (c Cast) String() string {
	var parts []string
	for _, r := range c {
		part := r.Behaviour.Name
		if r.Against != "" {
			part += ":" + string(r.Against)
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, "+")
}

// Play returns a Tamper that combines all behaviours in c.
func (c Cast) Play(s Self) (node.Tamper, error) {
	var all All
	for i, r := range c {
		s := s
		s.Seed += uint64(i) << 32
		t, err := r.Behaviour.make(s, r.Against)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", r.Behaviour.Name, err)
		}
		all = append(all, t)
	}
	return all, nil
}
