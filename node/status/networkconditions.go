package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/node/alert"
	"truceline/node/member"
	"truceline/node/peer"
	"truceline/publish/index"
	"truceline/treaty"
)

const (
	// stalledAfter is how long records may wait before finality counts as stalled.
	stalledAfter = 15 * time.Second
	// duplicateKeyAlarm is how long the alarm about a second node with this nation's keys stays on. The second node
	// stops within seconds, so the alarm must outlast it.
	duplicateKeyAlarm = time.Hour
	// maxBehind is how many entries may wait to become FINAL before an alarm is raised.
	maxBehind = 1000
)

// finalityStalled returns a fault if records have waited too long for finality, and otherwise nil.
func finalityStalled(since, now time.Time) *alert.Condition {
	if since.IsZero() || now.Sub(since) < stalledAfter {
		return nil
	}
	return &alert.Condition{
		Kind: alert.Finality, Class: alert.Fault, Since: since, After: stalledAfter,
		What: fmt.Sprintf("finality has stalled: nothing has become final for %s, although records are waiting",
			span(now.Sub(since))),
		Do: "call any nation that is disconnected; if all are connected, check this node's log, clock and disk",
	}
}

// remedies maps each kind of problem to advice for the operator.
var remedies = map[member.ProblemKind]string{
	member.LedgerStalled: "the node should recover within minutes; if it does not, check its log",
	member.BackupMode: "no action is needed: " +
		"backup mode ends once enough other nations have signed a later checkpoint; " +
		"if too many nodes are down or in backup mode, see docs/operators/recovery.md#restore",
	member.KeyElsewhere: "find out who started the second node; if it was not your team, " +
		"treat the keys as stolen and tell the other nations. Never run a copy of a node's folder",
	member.KeysAway:    "restart the key agent, unlock it, or check its token; the node will then resume automatically",
	member.KeysSlow:    "check the key agent, its token and its other clients",
	member.DiskSlow:    "check whether the disk is faulty or busy with other programs",
	member.JudgeFailed: "send the stack trace in the node's log to the maintainers: a breach may have no verdict",
	member.JudgingStalled: "mend any other fault of this node first; if there is none, restart the node " +
		"before the evidence expires, ask the other nations to check theirs, and send its log to the maintainers",
	member.AllowanceLow: "wait, since each seal restores some of it, and file only what is urgent; " +
		"tell the other nations, because one of them may be getting this nation's records rejected",
	member.SearchSlow: "give this node a faster processor, or reduce the machine's other load; " +
		"late events are still judged",
	member.NoticesAway: "find out why the predecessor's node is not running (truceline node status); " +
		"a new member fetches the notices from the other nations",
	member.HistoryMissing: "wait; if the range does not shrink, correct the stated cause " +
		"(docs/operators/storage.md#a-start-from-a-snapshot)",
	member.NoQuorum: "ask the disconnected nations to restore their nodes; " +
		"if too many are in backup mode, see docs/operators/recovery.md#restore",
	"keys-gone":     "restore the keys from your offline copy, and keep the node running until you have done so",
	"index":         "restart the node; if that does not help, run truceline node fsck",
	member.NoLeader: "a new leader should be elected within seconds; if none is, check the connections",
}

func (c *conditions) finality() {
	v := &c.s.Network.Node
	if k := finalityStalled(c.s.WaitsSince, c.now); k != nil {
		c.add(*k)
	}
	if at := c.s.ElsewhereAt; !at.IsZero() && c.now.Sub(at) < duplicateKeyAlarm {
		c.add(alert.Condition{
			Kind: alert.KeyElsewhere, Class: alert.Task, Do: remedies[member.KeyElsewhere],
			What: fmt.Sprintf("another node with this nation's keys was started; it was last seen at %s UTC",
				at.UTC().Format(time.TimeOnly)),
		})
	}
	for _, p := range c.s.Problems {
		if p.Kind == member.KeyElsewhere {
			continue // reported above
		}
		since := time.Time{}
		if p.Kind == member.NoQuorum {
			since = c.lostAt(c.s.Network.N - c.s.Network.Quorum + 1)
		}
		c.fault(alert.Kind(p.Kind), since, remedies[p.Kind], "%s", p.Text)
	}
	if len(c.s.Problems) == 0 && v.Problem != "" && !slices.ContainsFunc(c.all, func(k alert.Condition) bool {
		return k.Kind == alert.Finality
	}) {
		c.fault(alert.OtherProblem, time.Time{},
			"the node will resume once the problem is fixed; see docs/operators/recovery.md for possible causes",
			"%s", v.Problem)
	}
	if v.Margin <= 0 && v.Margin+len(Silent(c.s.Network.Members)) >= 0 { // with fewer connected nations, no-quorum applies
		c.fault(alert.NoMargin, c.lostAt(c.s.Network.N-c.s.Network.Quorum),
			"ask the nations that are away to restore their nodes",
			"no margin: if one more nation goes offline, no verdict can become final")
	}
	switch lead := &c.s.Lead; {
	case v.Margin < 0: // a quorum is not connected, so the leader is not to blame
	case lead.Slow != "":
		c.add(alert.Condition{
			Kind: alert.LeaderSlow, Class: alert.Fault, About: string(lead.Slow), Since: lead.SlowSince,
			After: stalledAfter,
			What: fmt.Sprintf("records have been waiting %s to become final while %s has been leading the network",
				span(c.now.Sub(lead.SlowSince)), lead.Slow),
			Do: "a slow leader is replaced automatically. If the same leader is often slow, " +
				"tell the other nations; if every leader is slow, check this node's connections and disk",
		})
	case v.TentativeSize > v.CosignedSize+maxBehind:
		c.fault(alert.Behind, time.Time{},
			"check this node's disk and clock; either the node is catching up or finality has stalled",
			"%d entries are waiting to become final", v.TentativeSize-v.CosignedSize)
	}
}

// lostAt returns the time at which the k-th of the currently disconnected nations lost its connection.
func (c *conditions) lostAt(k int) time.Time {
	var losses []time.Time
	for _, p := range c.s.Peers {
		if !p.Connected {
			at := p.Since
			if at.IsZero() {
				at = c.started
			}
			losses = append(losses, at)
		}
	}
	slices.SortFunc(losses, time.Time.Compare)
	if k < 1 || k > len(losses) {
		return time.Time{}
	}
	return losses[k-1].UTC()
}

func (c *conditions) nations() {
	var away []string
	for _, p := range c.s.Peers {
		switch {
		case p.OtherProtocol != 0:
			c.otherProtocol(&p)
		case !p.Connected:
			away = append(away, string(p.Nation))
		}
	}
	if len(away) > 0 {
		c.fault(alert.Away, c.lostAt(1),
			"check your network and the peer addresses in node.yaml, then call the disconnected nations",
			"not connected: %s",
			strings.Join(away, ", "))
	}
	about := func(k alert.Kind, class alert.Class, n treaty.Nation, do, what string, args ...any) {
		c.add(alert.Condition{Kind: k, Class: class, About: string(n), Do: do, What: fmt.Sprintf(what, args...)})
	}
	for _, k := range Silent(c.s.Network.Members) {
		about(alert.Away, alert.Fault, k, "have "+string(k)+" check its node's status, log and clock, and restart it",
			"%s counts as away: it is %s", k, SealsNothing)
	}
	for _, p := range c.s.Peers {
		if !p.DroppedUntil.IsZero() {
			about(alert.Dropped, alert.Fault, p.Nation,
				"tell "+string(p.Nation)+" that its node is violating the protocol",
				"no records will be accepted from %s until %s UTC: %s",
				p.Nation, p.DroppedUntil.UTC().Format(time.TimeOnly), p.LastViolation)
		}
	}
	for _, m := range c.s.Network.Members {
		if m.Problem == runsTwice {
			about(alert.Twice, alert.Fault, m.Nation,
				"ask "+string(m.Nation)+" to shut down one of its two nodes", "%s: %s",
				m.Nation, m.Problem)
		}
	}
	for _, f := range c.s.Floods {
		about(alert.Flood, alert.Task, f.Nation,
			"tell "+string(f.Nation)+" and the other nations, and check that this node has enough disk space",
			"%s is flooding the ledger: in one hour it has added %d MiB, including %d remarks and similar records",
			f.Nation, f.Bytes>>20, f.Statements)
	}
	for _, k := range c.s.Paused {
		if !slices.ContainsFunc(c.s.Floods, func(f index.Flood) bool { return f.Nation == k }) {
			about(alert.Flood, alert.Task, k, "tell "+string(k)+" and the other nations",
				"%s is flooding the ledger with records that have no effect, so its records are being delayed", k)
		}
	}
	for _, k := range c.s.Network.Node.Equivocators {
		about(alert.VotedTwice, alert.Task, k,
			"keep the node's log, which holds the evidence, and tell the other nations",
			"%s was caught voting twice", k)
	}
	for _, k := range c.s.Network.Node.Contradicting {
		about(alert.Contradiction, alert.Task, k, "tell the other nations",
			"%s signed two conflicting attestations", k)
	}
}

// otherProtocol reports a peer whose protocol version is incompatible with this node's.
func (c *conditions) otherProtocol(p *peer.PeerStatus) {
	k := alert.Condition{
		Kind: alert.Away, Class: alert.Fault, About: string(p.Nation),
		Do: "ask " + string(p.Nation) + " to upgrade its node",
		What: fmt.Sprintf("%s counts as not connected: it speaks protocol %d of older programs, "+
			"but this node speaks protocol %d",
			p.Nation, p.OtherProtocol, peer.ProtocolVersion),
	}
	if p.OtherProtocol > peer.ProtocolVersion {
		k.Do, k.What = "upgrade this node", strings.Replace(k.What, "older", "newer", 1)
	}
	c.add(k)
}
