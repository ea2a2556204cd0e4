package client

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/nodedir"
	"truceline/cli/term"
	"truceline/node"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// beginning is what a person may give of an id: most output shows 12 characters, and 8 are unlikely to meet twice by
// chance.
var beginning = regexp.MustCompile(`^[0-9a-f]{8,63}$`)

// ID reads the one argument as an id of a thing, or as its beginning: then it must fit exactly one of those that
// list gives. Whoever can make ids at will can make two that begin alike, so a beginning is never sent to a node.
func ID(c *ucli.Context, thing, where string, list func() ([]treaty.Hash, error)) (treaty.Hash, error) {
	given := c.Args().First()
	id, err := treaty.ParseHash(given)
	if err == nil {
		return id, nil
	}
	if !beginning.MatchString(given) {
		return id, term.Usagef("%q is not a valid %s's id: copy it from %s, all 64 characters or at least the first 8", given,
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
		return id, term.Usagef("no %s that %s shows begins with %s: give all 64 characters of an older one", thing,
			where, given)
	case 1:
		return id, nil
	}
	return id, term.Usagef("the prefix %s matches %d ids: give more characters\n%s", given, len(fit),
		strings.Join(words, "\n"))
}

// A prefix is looked up among the newest someVerdicts, and that of a verdict then among manyVerdicts.
const someVerdicts, manyVerdicts = 2000, 30_000

// VerdictID reads the one argument, a verdict's id.
func VerdictID(c *ucli.Context) (treaty.Hash, error) {
	if err := term.ArgCount(c, 1, 1, "one verdict's id"); err != nil {
		return treaty.Hash{}, err
	}
	return ID(c, "verdict", "truceline verdict list", func() (ids []treaty.Hash, err error) {
		from := c.String("from")
		if r := nodedir.RunningIn(c.String("dir")); r != nil && r.Observe != "" && !c.IsSet("from") {
			from = r.Observe
		}
		cl, err := New(from)
		if err != nil {
			return nil, err
		}
		all, err := NewestVerdicts(c, cl, Filter{}, someVerdicts)
		fits := func(v view.Verdict) bool { return strings.HasPrefix(v.ID.String(), c.Args().First()) }
		if err == nil && all.Next != "" && !slices.ContainsFunc(all.Verdicts, fits) {
			all, err = NewestVerdicts(c, cl, Filter{}, manyVerdicts)
		}
		if err != nil {
			return nil, err
		}
		for _, v := range all.Verdicts {
			ids = append(ids, v.ID)
		}
		return ids, nil
	})
}

// WaitingFor lists the incidents and events that wait for the duty officer.
func WaitingFor(c *ucli.Context, cl *Client) (ids []treaty.Hash, err error) {
	var items []node.ReviewItem
	if err := cl.Read(c.Context, "/v1/review", &items); err != nil {
		return nil, err
	}
	for _, it := range items {
		ids = append(ids, it.Incident, it.Event)
	}
	return ids, nil
}

// IncidentsOf lists the incidents that a node knows by what it lists: those that wait for review and, for a node on
// this machine, those that its newest verdicts are about.
func IncidentsOf(c *ucli.Context, cl *Client) ([]treaty.Hash, error) {
	ids, err := WaitingFor(c, cl)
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
