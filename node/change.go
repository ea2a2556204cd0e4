package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"truceline/internal/plain"
	"truceline/node/alert"
	"truceline/node/judging"
	"truceline/treaty"
)

// What a change of the accord asks of this nation. Each accord's node tells of the change that ends it, and the one
// with the machine's listeners how the others are: so each is told once.

// UntilLate is until when an accord that is followed at a time takes late evidence. Its members keep their nodes and
// keys as long.
func UntilLate(followed treaty.Time) treaty.Time { return followed.Add(judging.LateEvidence) }

// over is the one thing that is left to say once the accord has ended and this nation is not a member of the next: that
// nobody else is connected is not a fault then.
func (c *conditions) over() bool {
	i := slices.IndexFunc(c.s.Successors, func(x SuccessorStatus) bool { return x.Decided })
	if i < 0 || !c.leaves(&c.s.Successors[i]) || c.s.Clock.Now <= UntilLate(c.s.Successors[i].From) {
		return false
	}
	c.add(alert.Condition{
		Kind: alert.AccordEnded, Class: alert.Task, About: c.s.Network.Accord.String(),
		What: fmt.Sprintf("accord %s has ended, and %s is not a member of the next: this node is no longer needed",
			c.s.Network.Accord.Short(), c.s.Network.Node.Nation),
		Do: "stop it; " + destroy(c.s.KeysAt),
	})
	return true
}

func destroy(keysAt string) string {
	return "destroy treaty.key, cosign.key and node.key in " + cmp.Or(keysAt, "its keys' folder") +
		" and all their copies, and keep the data (Change the accord in docs/ACCORD.md)"
}

// beside is what is known here of the node under another accord; nil: nothing.
func (c *conditions) beside(accord treaty.Hash) *AccordStatus {
	if i := slices.IndexFunc(c.s.Accords, func(a AccordStatus) bool { return a.Accord == accord }); i >= 0 {
		return &c.s.Accords[i]
	}
	return nil
}

// front reports whether this is the node with the machine's listeners.
func (c *conditions) front() bool {
	return !slices.ContainsFunc(c.s.Accords, func(a AccordStatus) bool { return a.Front })
}

func (c *conditions) leaves(x *SuccessorStatus) bool {
	a := c.beside(x.Accord)
	return a != nil && a.Outside
}

func (c *conditions) accords() {
	decided := slices.ContainsFunc(c.s.Successors, func(x SuccessorStatus) bool { return x.Decided })
	for i := range c.s.Successors {
		switch x := &c.s.Successors[i]; {
		case x.Decided:
			c.takesOver(x)
		case !decided && x.DecideBy != 0: // older nodes do not say it
			c.undecided(x)
		}
	}
	if !c.front() {
		return
	}
	for _, a := range c.s.Accords {
		if a.Why != "" {
			c.add(alert.Condition{
				Kind: alert.Successor, Class: alert.Fault, About: a.Accord.String(),
				Do:   "correct that; if it does not start within a minute, restart the node",
				What: fmt.Sprintf("the node for accord %s has a fault: %s", a.Accord.Short(), a.Why),
			})
		}
		c.connections(&a)
		if a.Ended && a.KeysAt != "" {
			c.add(alert.Condition{
				Kind: alert.AccordEnded, Class: alert.Task, About: a.Accord.String(), Do: destroy(a.KeysAt),
				What: fmt.Sprintf("accord %s has ended, and its keys are still here", a.Accord.Short()),
			})
		}
	}
}

// connections reports an earlier accord that has stalled, and a successor that would begin without some nations.
func (c *conditions) connections(a *AccordStatus) {
	k := alert.Condition{About: a.Accord.String(), Do: "truceline node status --dir FOLDER/accords/" + a.Accord.Short() + "*"}
	switch {
	case a.From < c.s.Founded && a.Stalled != "":
		k.Kind, k.Class = alert.EarlierStalled, alert.Fault
		k.What = fmt.Sprintf("the earlier accord %s cannot take late evidence: %s", a.Accord.Short(), a.Stalled)
	case a.From > c.s.Clock.Now && len(a.Away) > 0:
		k.Kind, k.Class, k.Until = alert.NextUnconnected, alert.News, c.real(a.From)
		k.What = fmt.Sprintf("under the next accord, %s, there is no connection yet with %s", a.Accord.Short(),
			plain.List(a.Away))
		k.Do = "ask whether they have joined it, and check that its port is open in your firewall"
	default:
		return
	}
	c.add(k)
}

// undecided is a text that is to follow and has no quorum yet. It concerns this nation if it supports or has joined it,
// or if one honest nation at least supports it; without this nation's doing that ends when its time has come.
func (c *conditions) undecided(x *SuccessorStatus) {
	n, lead, now := &c.s.Network, x.From.Sub(x.DecideBy), c.s.Clock.Now
	ours, here := slices.Contains(x.Supporters, n.Node.Nation), c.beside(x.Accord) != nil
	if !ours && !here && (len(x.Supporters) <= n.F || now >= x.From) || now < x.DecideBy.Add(-2*lead) {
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
		k.Kind, k.Until = alert.SupportMissing, c.real(x.DecideBy)
		k.What = fmt.Sprintf("accord %s is to take over at %s: %d of %d nations support it, and %d must. Missing: %s",
			x.Accord.Short(), x.From, len(x.Supporters), n.N, n.Quorum, strings.Join(missing, ", "))
		if k.Do = "call them"; !ours {
			k.Do = "truceline accord support, if this nation wants it; call the others"
		}
		c.add(k)
		return
	}
	k.Kind, k.Since = alert.ChangeFailed, c.real(x.DecideBy)
	k.What = fmt.Sprintf("accord %s does not take over: %d of %d nations supported it in time, and %d must. "+
		"The present accord stays in force", x.Accord.Short(), len(x.Supporters), n.N, n.Quorum)
	k.Do = "draft it again for a later time (truceline accord amend)"
	if ours {
		k.Do += "; take the support back (truceline accord support --withdraw)"
	}
	if here {
		k.Do += "; remove accords/" + x.Accord.Short() + "* from the node's folder"
	}
	c.add(k)
}

// takesOver is the accord that is decided to take this one's place.
func (c *conditions) takesOver(x *SuccessorStatus) {
	a, n := c.beside(x.Accord), &c.s.Network
	k := alert.Condition{Kind: alert.Successor, Class: alert.Task, About: x.Accord.String(), Until: c.real(x.From)}
	takes := fmt.Sprintf("accord %s takes over at %s", x.Accord.Short(), x.From)
	switch {
	case a == nil && len(c.s.Accords) == 0 && c.s.Beside: // older nodes do not say which accords run
		return
	case a == nil:
		k.What = takes + ", and this nation's node has not joined it"
		k.Do = "before that: truceline node join, also if this nation is not a member of it (Change the accord in docs/ACCORD.md)"
	case a.Outside:
		k.Kind, k.Class, k.Until = alert.Leaving, alert.News, c.real(UntilLate(x.From))
		if c.s.Clock.Now >= x.From {
			takes = fmt.Sprintf("accord %s took over at %s", x.Accord.Short(), x.From)
		}
		k.What = takes + ", and " + string(n.Node.Nation) +
			" is not a member of it: this node takes late evidence for 31 days more"
		k.Do = "keep it running; then it says which keys to destroy"
	case a.Why != "" || !c.front(): // it is said with the other nodes, or has taken over
		return
	case a.Wrong != "" && c.s.Clock.Now >= x.DecideBy: // until then the others may still join
		k.Class = alert.Fault
		k.What = takes + ", and its node is not ready: " + a.Wrong
		k.Do = "truceline node status --dir FOLDER/accords/" + x.Accord.Short() + "*"
	case c.s.Clock.Now < x.From:
		k.Kind, k.Class, k.What, k.Do = alert.Takeover, alert.News, takes+", and its node is ready",
			"nothing: the node changes over by itself"
	default:
		return
	}
	c.add(k)
}
