package client

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node/inspect"
	"truceline/publish/events"
	"truceline/publish/view"
	"truceline/treaty"
)

// idPrefix matches an abbreviated id. Most output shows 12 characters, and 8 rarely collide by chance.
var idPrefix = regexp.MustCompile(`^[0-9a-f]{8,63}$`)

// ID parses the command's argument as a full id, or as a prefix that matches exactly one of the ids that `list`
// returns. `thing` names the kind of id, and `where` names the command that lists such ids; both appear in error
// messages. A prefix is never sent to a node, because an attacker can generate ids with the same prefix.
func ID(c *ucli.Context, thing, where string, list func() ([]treaty.Hash, error)) (treaty.Hash, error) {
	return ParseID(c.Args().First(), thing, where, list)
}

// ParseID is like ID, for the value of a flag.
func ParseID(given, thing, where string, list func() ([]treaty.Hash, error)) (treaty.Hash, error) {
	id, err := treaty.ParseHash(given)
	if err == nil {
		return id, nil
	}
	if !idPrefix.MatchString(given) {
		return id, exit.Usagef("%q is not a valid %s's id: copy it from %s, all 64 characters or at least the first 8", given,
			thing, where)
	}
	all, err := list()
	if err != nil {
		return id, err
	}
	fit := map[treaty.Hash]bool{}
	words := []string{}
	for _, x := range all {
		if strings.HasPrefix(x.String(), given) && !fit[x] {
			fit[x], id = true, x
			words = append(words, x.String())
		}
	}
	switch len(fit) {
	case 0:
		return id, exit.Usagef("no %s that %s shows begins with %s: give all 64 characters of an older one", thing,
			where, given)
	case 1:
		return id, nil
	}
	return id, exit.Usagef("the prefix %s matches %d ids: give more characters\n%s", given, len(fit),
		strings.Join(words, "\n"))
}

// These constants limit how many of the newest verdicts are searched for an abbreviated id. The search first covers
// someVerdicts verdicts. If it looks for a verdict's id and finds no match, it is widened to manyVerdicts verdicts.
const someVerdicts, manyVerdicts = 2000, 30_000

// pageAddress matches the address of a verdict's or an event's page.
var pageAddress = regexp.MustCompile(`/(verdict|event)/([0-9a-f]{64})(?:$|[?#])`)

// NoteMainVerdict names the main verdict of an event that is a breach, if the given verdict of that event is none. The
// id of an event is often that of an impact or a crossing.
func NoteMainVerdict(c *ucli.Context, e *events.Event, id treaty.Hash) {
	if m := e.Member(id); m != nil && m.Verdict != nil && e.Status == events.Breach && m.Verdict.Party != e.Party {
		term.Paragraph(c.App.ErrWriter, "", fmt.Sprintf("Verdict %s concerns only a part of an event. "+
			"The event's main verdict is a BREACH by %s, the node says:", id.Short(), term.Printable(string(e.Party))))
		term.Note(c, "%s\n", e.Lead)
	}
}

// VerdictID parses the command's only argument as a verdict's id, a prefix of one, or the address of a page. An event's
// address means its main verdict.
func VerdictID(c *ucli.Context) (treaty.Hash, error) {
	from := c.String("from")
	if r := nodedir.RunningIn(c.String("dir")); r != nil && r.Observe != "" && !c.IsSet("from") {
		from = r.Observe
	}
	return VerdictIDAt(c, func() (*Client, error) { return New(from) })
}

// VerdictIDAt is like VerdictID, but calls `connect` if it needs a node.
func VerdictIDAt(c *ucli.Context, connect func() (*Client, error)) (treaty.Hash, error) {
	if err := term.ArgCount(c, 1, 1, "one verdict's id"); err != nil {
		return treaty.Hash{}, err
	}
	if address := pageAddress.FindStringSubmatch(c.Args().First()); address != nil {
		id, err := treaty.ParseHash(address[2])
		if err != nil || address[1] == "verdict" {
			return id, err
		}
		cl, err := connect()
		if err != nil {
			return id, err
		}
		var e events.Event
		err = cl.Read(c.Context, "/v1/events/"+id.String(), &e)
		return e.Lead, err
	}
	return ID(c, "verdict", "truceline verdict list", func() (ids []treaty.Hash, err error) {
		cl, err := connect()
		if err != nil {
			return nil, err
		}
		ids, earlier, err := verdictsBeginning(c, cl)
		for n := 0; n < MaxEarlierAccords && len(ids) == 0 && !earlier.IsZero(); n++ {
			ids, earlier, _ = verdictsBeginning(c, cl.At(earlier)) // the node need not have that ledger
		}
		return ids, err
	})
}

// MaxEarlierAccords bounds the search for an abbreviated id, which a lying node could make endless.
const MaxEarlierAccords = 8

// verdictsBeginning returns the ids of one accord's verdicts that begin with the command's argument, and the accord's
// predecessor.
func verdictsBeginning(c *ucli.Context, cl *Client) (ids []treaty.Hash, earlier treaty.Hash, err error) {
	all, err := NewestVerdicts(c, cl, Filter{}, someVerdicts)
	fits := func(v view.Verdict) bool { return strings.HasPrefix(v.ID.String(), c.Args().First()) }
	if err == nil && all.Next != "" && !slices.ContainsFunc(all.Verdicts, fits) {
		all, err = NewestVerdicts(c, cl, Filter{}, manyVerdicts)
	}
	if err != nil {
		return nil, earlier, err
	}
	for _, v := range all.Verdicts {
		if fits(v) {
			ids = append(ids, v.ID)
		}
	}
	return ids, all.EarlierAccord, nil
}

// WaitingFor returns the ids of the incidents and events that await the duty officer's review.
func WaitingFor(c *ucli.Context) (ids []treaty.Hash, err error) {
	items, err := Get[[]inspect.ReviewItem](c, "/v1/review")
	for _, it := range items {
		ids = append(ids, it.Incident, it.Event)
	}
	return ids, err
}

// IncidentsOf returns the ids of the incidents that await review and, for a node on this machine, those of its newest
// verdicts.
func IncidentsOf(c *ucli.Context) ([]treaty.Hash, error) {
	ids, err := WaitingFor(c)
	at := nodedir.RunningIn(c.String("dir"))
	if err != nil || at == nil || at.Observe == "" {
		return ids, err
	}
	public, err := New(at.Observe)
	if err != nil {
		return nil, err
	}
	var all *view.VerdictList
	if all, err = NewestVerdicts(c, public, Filter{}, someVerdicts); err != nil {
		return nil, fmt.Errorf("look for the incident among the verdicts: %w", err)
	}
	for _, v := range all.Verdicts {
		ids = append(ids, v.Verdict.Incident)
	}
	return ids, nil
}
