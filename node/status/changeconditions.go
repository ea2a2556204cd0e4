package status

import (
	"cmp"
	"fmt"
	"slices"

	"truceline/internal/plain"
	"truceline/node/alert"
	"truceline/treaty"
)

// A machine runs one node for each accord. Each node reports on the handover from its own accord to the successor. Only
// the active node, which has the machine's listeners, reports on the other nodes. Thus no condition is reported twice.

// LateEvidenceDeadline returns the end of the period in which a replaced accord still accepts evidence. Its members
// keep their nodes and keys until then.
func LateEvidenceDeadline(replaced treaty.Time) treaty.Time {
	return replaced.Add(treaty.LateEvidence)
}

// retired reports whether the accord has ended and this nation is not a member of its successor. If so, it adds the
// task of stopping the node. No other condition, such as a disconnected peer, then applies.
func (c *conditions) retired() bool {
	i := slices.IndexFunc(c.s.Successors, func(x Successor) bool { return x.Decided })
	if i < 0 || !c.leaves(&c.s.Successors[i]) || c.s.Clock.Now <= LateEvidenceDeadline(c.s.Successors[i].From) {
		return false
	}
	c.add(alert.Condition{
		Kind: alert.AccordEnded, Class: alert.Task, About: c.s.Network.Accord.String(),
		What: fmt.Sprintf("accord %s has ended, and %s is not a member of its successor, "+
			"so this node is no longer needed",
			c.s.Network.Accord.Short(), c.s.Network.Node.Nation),
		Do: "shut down this node, then " + destroyKeysAdvice(c.s.KeysAt),
	})
	return true
}

func destroyKeysAdvice(keysAt string) string {
	return "destroy treaty.key, cosign*.key and node.key in " + cmp.Or(keysAt, "its keys' folder") +
		" and every copy of those keys, but keep the data (docs/governments/accord.md#change-the-accord)"
}

// accord returns the state of the machine's node under another accord, or nil.
func (c *conditions) accord(accord treaty.Hash) *Accord {
	if i := slices.IndexFunc(c.s.Accords, func(a Accord) bool { return a.Accord == accord }); i >= 0 {
		return &c.s.Accords[i]
	}
	return nil
}

// isActive reports whether this node is the one on this machine that serves the HTTP listeners.
func (c *conditions) isActive() bool {
	return !slices.ContainsFunc(c.s.Accords, func(a Accord) bool { return a.Front })
}

// leaves reports whether this nation is not a member of the successor.
func (c *conditions) leaves(x *Successor) bool {
	a := c.accord(x.Accord)
	return a != nil && a.Outside
}

func (c *conditions) accords() {
	decided := slices.ContainsFunc(c.s.Successors, func(x Successor) bool { return x.Decided })
	for i := range c.s.Successors {
		switch x := &c.s.Successors[i]; {
		case x.Decided:
			c.takesOver(x)
		case !decided:
			c.undecided(x)
		}
	}
	if !c.isActive() {
		return
	}
	for _, a := range c.s.Accords {
		if a.Why != "" {
			c.add(alert.Condition{
				Kind: alert.Successor, Class: alert.Fault, About: a.Accord.String(),
				Do:   "fix the fault; if the accord's node is not running a minute later, restart Truceline",
				What: fmt.Sprintf("the node for accord %s has a fault: %s", a.Accord.Short(), a.Why),
			})
		}
		c.connections(&a)
		if a.Ended && a.KeysAt != "" {
			c.add(alert.Condition{
				Kind: alert.AccordEnded, Class: alert.Task, About: a.Accord.String(), Do: destroyKeysAdvice(a.KeysAt),
				What: fmt.Sprintf("accord %s has ended, but its keys are still here", a.Accord.Short()),
			})
		}
	}
}

// connections adds a condition for an earlier accord whose finality has stalled, or for a successor whose node is not
// yet connected to all nations.
func (c *conditions) connections(a *Accord) {
	k := alert.Condition{About: a.Accord.String(), Do: statusCommand(a.Accord)}
	switch {
	case a.From < c.s.Founded && a.Stalled != "":
		k.Kind, k.Class = alert.EarlierStalled, alert.Fault
		k.What = fmt.Sprintf("the earlier accord %s cannot take late evidence: %s", a.Accord.Short(), a.Stalled)
	case a.From > c.s.Clock.Now && len(a.Away) > 0:
		k.Kind, k.Class, k.Until = alert.NextUnconnected, alert.News, c.wallTime(a.From)
		k.What = fmt.Sprintf("the node for the next accord, %s, has no connection yet with %s", a.Accord.Short(),
			list(a.Away))
		k.Do = "ask each nation named whether it has joined, " +
			"and check that the new accord's port is open in your firewall"
	default:
		return
	}
	c.add(k)
}

func statusCommand(accord treaty.Hash) string {
	return "for details, run truceline node status --dir FOLDER/accords/" + accord.Short() + "*"
}

// undecided adds a condition for a proposed successor that lacks a quorum's support. If this nation has neither
// supported the proposal nor set up a node for it, the condition applies only if more than f nations support it, and
// only until its proposed start.
func (c *conditions) undecided(x *Successor) {
	n, lead, now := &c.s.Network, x.From.Sub(x.DecideBy), c.s.Clock.Now
	supported, joined := slices.Contains(x.Supporters, n.Node.Nation), c.accord(x.Accord) != nil
	irrelevant := !supported && !joined && (len(x.Supporters) <= n.F || now >= x.From)
	if irrelevant || now < x.DecideBy.Add(-2*lead) {
		return
	}
	var missing []string
	for _, m := range n.Members {
		if !slices.Contains(x.Supporters, m.Nation) {
			missing = append(missing, string(m.Nation))
		}
	}
	k := alert.Condition{Class: alert.Task, About: x.Accord.String()}
	if now < x.DecideBy {
		k.Kind, k.Until = alert.SupportMissing, c.wallTime(x.DecideBy)
		k.What = fmt.Sprintf("accord %s is due to take over at %s. So far "+
			"%d of %d nations support it, and %d must. Missing: %s",
			x.Accord.Short(), moment(x.From.Std()), len(x.Supporters), n.N, n.Quorum, plain.List(missing))
		k.Do = "call the nations that have not yet backed the new accord"
		if !supported {
			k.Do = "if your government backs the new accord, run truceline node change and call the other nations"
		}
		c.add(k)
		return
	}
	k.Kind, k.Since = alert.ChangeFailed, c.wallTime(x.DecideBy)
	k.What = fmt.Sprintf("accord %s will not take over: %d of %d nations supported it in time, "+
		"and %d must do so for a change to pass. "+
		"The present accord stays in force", x.Accord.Short(), len(x.Supporters), n.N, n.Quorum)
	k.Do = "redraft the accord with a later start (truceline accord amend)"
	if supported {
		k.Do += "; withdraw this nation's support (truceline accord support --withdraw)"
	}
	if joined {
		k.Do += "; remove accords/" + x.Accord.Short() + "* from the node's folder"
	}
	c.add(k)
}

// takesOver adds a condition that states whether the machine is ready for the decided successor.
func (c *conditions) takesOver(x *Successor) {
	a, n := c.accord(x.Accord), &c.s.Network
	k := alert.Condition{Kind: alert.Successor, Class: alert.Task, About: x.Accord.String(), Until: c.wallTime(x.From)}
	takes := fmt.Sprintf("accord %s takes over at %s", x.Accord.Short(), moment(x.From.Std()))
	switch {
	case a == nil:
		k.What = takes + ", but this nation's node has not joined it"
		k.Do = "run truceline node join before the new accord starts, even if this nation is not a member " +
			"(docs/governments/accord.md#change-the-accord)"
	case a.Outside:
		k.Kind, k.Class, k.Until = alert.Leaving, alert.News, c.wallTime(LateEvidenceDeadline(x.From))
		if c.s.Clock.Now >= x.From {
			takes = fmt.Sprintf("accord %s took over at %s", x.Accord.Short(), moment(x.From.Std()))
		}
		k.What = takes + ", but " + string(n.Node.Nation) +
			" is not a member of it; this node will accept late evidence for 31 days from that date"
		k.Do = "this node is still needed, so keep it running until an alert tells you which keys to destroy"
	// c.accords reports the successor's problem, or the successor's node is already the active one
	case a.Why != "" || !c.isActive():
		return
	// Report a fault only from DecideBy, the deadline for supporting the successor. Until then, other nations may still
	// be setting up their nodes.
	case a.Wrong != "" && c.s.Clock.Now >= x.DecideBy:
		k.Class = alert.Fault
		k.What = takes + ", but its node is not ready: " + a.Wrong
		k.Do = statusCommand(x.Accord)
	case c.s.Clock.Now < x.From:
		k.Kind, k.Class, k.What, k.Do = alert.Takeover, alert.News, takes+", and its node is ready",
			"no action is needed: the node will switch to the new accord automatically"
	default:
		return
	}
	c.add(k)
}
