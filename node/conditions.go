package node

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/internal/plain"
	"truceline/node/alert"
	"truceline/node/member"
	"truceline/node/peer"
	"truceline/treaty"
)

// When something begins to count.
const (
	standsAfter = 15 * time.Second
	// clockOff is how far the others' clocks may be from this node's: a seal is refused at 5 s.
	clockOff = time.Second
	// lowDisk and lowShare: less free than both is little.
	lowDisk, lowShare = 2 << 30, 10 // bytes, and per cent
	// elsewhereFor is how long it is told that another node had this nation's keys: it stops by itself within seconds.
	elsewhereFor = time.Hour
	// unsteadyFor is within what time a source must be lost sensorio.KeptLosses times to be at fault, and how long that
	// is told.
	unsteadyFor = 10 * time.Minute
	// lateFor is how long by the sensors' clock it is told that what a source heard came late.
	lateFor = 10 * time.Minute
	// maxBehind is how many entries may wait to become FINAL.
	maxBehind = 1000
)

// Conditions is everything that waits for the duty officer, the worst first: what status shows, alerts tell and metrics
// count. It is a pure function. now is used where the status does not say when it was made.
func Conditions(s *Status, now time.Time) []alert.Condition {
	if !s.Now.IsZero() {
		now = s.Now
	}
	c := &conditions{s: s, now: now, started: now.Add(-s.Network.Node.Uptime)}
	if c.over() {
		return c.all
	}
	c.finality()
	c.nations()
	c.machine()
	c.keysAndEvidence()
	c.sensors()
	c.movedSensors()
	c.overloads()
	c.tasks()
	c.accords()
	c.news()
	return c.all
}

// Quiet reports whether nothing is wrong and nothing waits: what is only news does not count.
func Quiet(all []alert.Condition) bool { return !slices.ContainsFunc(all, waits) }

func waits(c alert.Condition) bool { return c.Class != alert.News }

type conditions struct {
	s            *Status
	now, started time.Time
	all          []alert.Condition
}

func (c *conditions) add(k alert.Condition) { c.all = append(c.all, k) }

// fault adds a fault of which there is one at a time.
func (c *conditions) fault(k alert.Kind, since time.Time, do, what string, args ...any) {
	c.add(alert.Condition{Kind: k, Class: alert.Fault, What: fmt.Sprintf(what, args...), Do: do, Since: since})
}

// real is a time of the sensors' clock by the machine's; zero for 0.
func (c *conditions) real(t treaty.Time) time.Time {
	if t == 0 {
		return time.Time{}
	}
	if c.s.Clock.Now == 0 || c.s.Clock.Speed <= 0 {
		return t.Std().UTC()
	}
	return c.now.Add(time.Duration(float64(t.Sub(c.s.Clock.Now)) / c.s.Clock.Speed)).Round(time.Millisecond)
}

// standsStill is finality that stands still; nil: it does not.
func standsStill(since, now time.Time) *alert.Condition {
	if since.IsZero() || now.Sub(since) < standsAfter {
		return nil
	}
	return &alert.Condition{
		Kind: alert.Finality, Class: alert.Fault, Since: since, After: standsAfter,
		What: fmt.Sprintf("finality has stalled: nothing has become FINAL for %s, although records are waiting",
			now.Sub(since).Round(time.Second)),
		Do: "call the nations that are not connected; if all are, look at this node's log, clock and disk",
	}
}

// toDo is what helps against a problem of the member.
var toDo = map[member.ProblemKind]string{
	member.LedgerStalled: "the node recovers automatically; if it does not within minutes, check its log",
	member.BackupMode: "nothing: backup mode ends once enough other nations have finalized a later checkpoint " +
		"(Restore in docs/RECOVER.md)",
	member.KeyElsewhere: "find out who started it, and never run a copy of a node's folder; if it was not you, the keys are stolen: tell the other guarantors",
	member.KeysAway:     "restart the key agent, unlock it, or check its token; the node then resumes automatically",
	member.KeysSlow:     "check the key agent, its token and its other clients",
	member.DiskSlow:     "check the disk's health and its other load",
	member.JudgeFailed:  "send the stack trace in the node's log to the maintainers: a breach may have no verdict",
	member.SearchSlow:   "give this node a faster processor, or reduce the machine's other load; late events are still judged",
	member.NoticesAway: "find out why the predecessor's node is not running (truceline node status); " +
		"a new member fetches them from the other nations",
	member.NoQuorum: "bring back the nations that are not connected",
	"index":         "restart the node; if that does not help, truceline node fsck",
	member.NoLeader: "nothing: the nations choose another within seconds; if not, check the connections",
}

func (c *conditions) finality() {
	v := &c.s.Network.Node
	if k := standsStill(c.s.WaitsSince, c.now); k != nil {
		c.add(*k)
	}
	if at := c.s.ElsewhereAt; !at.IsZero() && c.now.Sub(at) < elsewhereFor {
		c.add(alert.Condition{
			Kind: alert.KeyElsewhere, Class: alert.Task, Do: toDo[member.KeyElsewhere],
			What: fmt.Sprintf("another node with this nation's keys was started; it was heard last at %s UTC",
				at.UTC().Format(time.TimeOnly)),
		})
	}
	for _, p := range c.s.Problems {
		if p.Kind == member.KeyElsewhere {
			continue // said above
		}
		since := time.Time{}
		if p.Kind == member.NoQuorum {
			since = c.lostAt(c.s.Network.N - c.s.Network.Quorum + 1)
		}
		c.fault(alert.Kind(p.Kind), since, toDo[p.Kind], "%s", p.Text)
	}
	if len(c.s.Problems) == 0 && v.Problem != "" && !slices.ContainsFunc(c.all, func(k alert.Condition) bool {
		return k.Kind == alert.Finality
	}) {
		c.fault(alert.OtherProblem, time.Time{},
			"the node resumes when the cause is gone; docs/RECOVER.md lists the causes", "%s", v.Problem)
	}
	if v.Margin == 0 {
		c.fault(alert.NoMargin, c.lostAt(c.s.Network.N-c.s.Network.Quorum),
			"bring back the nations that are not connected",
			"no margin: one more nation lost, and nothing becomes FINAL")
	}
	if v.Margin >= 0 && v.TentativeSize > v.CosignedSize+maxBehind {
		c.fault(alert.Behind, time.Time{},
			"look at disk and clock of this node; it is catching up, or finality has stalled",
			"%d entries wait to become FINAL", v.TentativeSize-v.CosignedSize)
	}
}

// lostAt is when the k-th of the nations that are away now went.
func (c *conditions) lostAt(k int) time.Time {
	var went []time.Time
	for _, p := range c.s.Peers {
		if !p.Connected {
			at := p.Since
			if at.IsZero() {
				at = c.started
			}
			went = append(went, at)
		}
	}
	slices.SortFunc(went, time.Time.Compare)
	if k < 1 || k > len(went) {
		return time.Time{}
	}
	return went[k-1].UTC()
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
			"check the addresses under peers in node.yaml, the network, and call those nations", "not connected: %s",
			strings.Join(away, ", "))
	}
	about := func(k alert.Kind, class alert.Class, n treaty.Nation, do, what string, args ...any) {
		c.add(alert.Condition{Kind: k, Class: class, About: string(n), Do: do, What: fmt.Sprintf(what, args...)})
	}
	for _, p := range c.s.Peers {
		if !p.DroppedUntil.IsZero() {
			about(alert.Dropped, alert.Fault, p.Nation, "tell that nation: its node breaks the protocol",
				"no records are accepted from %s until %s: %s",
				p.Nation, p.DroppedUntil.UTC().Format(time.TimeOnly), p.LastViolation)
		}
	}
	for _, m := range c.s.Network.Members {
		if m.Problem == runsTwice {
			about(alert.Twice, alert.Fault, m.Nation, "tell that nation: it must find and stop one of them", "%s: %s",
				m.Nation, m.Problem)
		}
	}
	for _, f := range c.s.Floods {
		about(alert.Flood, alert.Task, f.Nation, "tell that nation and the other guarantors, and watch the disk",
			"%s floods the ledger: %d remarks and similar records, and %d MiB in all, within an hour",
			f.Nation, f.Statements,
			f.Bytes>>20)
	}
	for _, k := range c.s.Network.Node.Equivocators {
		about(alert.VotedTwice, alert.Task, k, "keep the evidence (it is in the log) and tell the other guarantors",
			"%s was caught voting twice", k)
	}
	for _, k := range c.s.Network.Node.Contradicting {
		about(alert.Contradiction, alert.Task, k, "tell the other guarantors", "%s signed two "+
			"conflicting attestations", k)
	}
}

// otherProtocol is a nation whose program and this one understand nothing of each other.
func (c *conditions) otherProtocol(p *peer.PeerStatus) {
	k := alert.Condition{
		Kind: alert.Away, Class: alert.Fault, About: string(p.Nation), Do: "ask that nation to upgrade its node",
		What: fmt.Sprintf("%s counts as not connected: it speaks protocol %d of older programs, and this node %d",
			p.Nation, p.OtherProtocol, peer.ProtocolVersion),
	}
	if p.OtherProtocol > peer.ProtocolVersion {
		k.Do, k.What = "upgrade this node", strings.Replace(k.What, "older", "newer", 1)
	}
	c.add(k)
}

func (c *conditions) machine() {
	if off, n, ok := ClockError(c.s); ok && off.Abs() > clockOff {
		which := "behind"
		if off > 0 {
			which = "ahead"
		}
		c.fault(alert.Clock, time.Time{},
			"repair NTP or GNSS on this machine: evidence that is sealed by a wrong clock does not count as independent",
			"this node's clock is %s %s the clocks of %d other nations", off.Abs().Round(100*time.Millisecond), which,
			n)
	}
	d := c.s.Disk
	switch {
	case c.s.Sensors.Low:
		c.fault(alert.DiskFull, time.Time{}, "free space on the disk of the data folder; "+
			"intake then resumes automatically", "the disk is almost full: sensor intake is paused")
	case d.Total > 0 && d.Free < lowDisk && d.Free < d.Total/100*lowShare:
		c.fault(alert.DiskLow, time.Time{}, "free space on the disk of the data folder before it is full",
			"the disk has only %d MiB left", d.Free>>20)
	}
	if a := c.s.Alerts; a != nil && !a.Failing.IsZero() {
		c.fault(alert.AlertsFail, a.Failing,
			"check alerts in node.yaml and their receiver; delivery is retried",
			"%d alerts are not delivered: %s", a.Waiting, a.Error)
	}
}

func (c *conditions) keysAndEvidence() {
	if c.s.KeysGone {
		c.fault(alert.KeysGone, time.Time{}, "put them back from your offline copy; do not stop the node before",
			"this node's keys are no longer in %s, so it cannot start again", c.s.KeysAt)
	}
	if why := c.s.CitedCopy.Problem; why != "" {
		c.fault(alert.EvidenceCopy, time.Time{}, "check the folder that evidence_copy in node.yaml names, and its disk",
			"cited evidence is not being copied: %s", why)
	}
	if lost := c.s.CitedLost; len(lost) > 0 {
		var names []string
		for _, l := range lost[:min(len(lost), 5)] {
			names = append(names, l.String())
		}
		c.add(alert.Condition{
			Kind: alert.EvidenceLost, Class: alert.Task, About: names[0],
			What: fmt.Sprintf("cited evidence is lost: %s (%d in all)", strings.Join(names, "; "), len(lost)),
			Do:   "if a second copy exists, name it under evidence_copy in node.yaml and restart the node",
		})
	}
}

// ClockError is how far this node's clock is ahead of the others': the median of those nations that have told theirs,
// so that no f liars can make it up. ok is false when too few have.
func ClockError(s *Status) (ahead time.Duration, nations int, ok bool) {
	var theirs []time.Duration
	for _, p := range s.Peers {
		if p.Connected && p.ClockAhead != nil {
			theirs = append(theirs, *p.ClockAhead)
		}
	}
	if len(theirs) < 2*s.Network.F+1 {
		return 0, len(theirs), false
	}
	slices.Sort(theirs)
	return -theirs[(len(theirs)-1)/2], len(theirs), true
}

func (c *conditions) tasks() {
	for _, r := range c.s.Reviews {
		k := alert.Condition{
			Kind: alert.Review, Class: alert.Task, About: r.Incident.String(), Since: c.real(r.Since),
			Until: c.real(r.Deadline),
			Do:    "truceline node review list, then approve, change or decline it",
		}
		if k.What = fmt.Sprintf("incident %s waits for review: %s", r.Incident.Short(), r.Finding); r.Deadline == 0 {
			k.What += "; its deadline has passed, and an answer counts only while the verdict is INCONCLUSIVE"
		}
		c.add(k)
	}
	if more := c.s.Review - len(c.s.Reviews); more > 0 {
		c.add(alert.Condition{
			Kind: alert.Review, Class: alert.Task, About: "more",
			What: fmt.Sprintf("%d more incidents wait for review", more), Do: "truceline node review list",
		})
	}
	for _, q := range c.s.Consultations {
		if !q.Owed || q.State != treaty.ConsultationOpen {
			continue
		}
		began, due := c.real(q.Began), c.real(q.Due)
		c.add(alert.Condition{
			Kind: alert.AnswerDue, Class: alert.Task, About: fmt.Sprintf("%s/%d", q.ID, q.Round), Since: began,
			Until: due,
			Tell:  began.Add(due.Sub(began) / 2), // that there is a consultation is told at once
			What: fmt.Sprintf("this nation's government has not answered in consultation %s about party %s",
				q.ID.Short(), q.Party),
			Do: "bring it to the government: truceline consultation show " + q.ID.String(),
		})
	}
}

func (c *conditions) news() {
	for _, w := range c.s.Withdrawing {
		c.add(alert.Condition{
			Kind: alert.Withdrawing, Class: alert.News, About: w.Verdict.String(),
			What: fmt.Sprintf("%s no longer stand by verdict %s; once %d nations do not, it is withdrawn",
				plain.List(w.By), w.Verdict.Short(), c.s.Network.Quorum),
			Do: "read why on its page (truceline verdict show " + w.Verdict.String() +
				"), and decide whether this nation does: truceline verdict withdraw",
		})
	}
	for _, q := range c.s.Consultations {
		c.add(alert.Condition{
			Kind: alert.Consultation, Class: alert.News, About: fmt.Sprintf("%s/%d", q.ID, q.Round),
			Since: c.real(q.Began), Until: c.real(q.Due),
			What: fmt.Sprintf("the governments consult about party %s (%s, round %d)", q.Party, q.State, q.Round),
			Do:   "truceline consultation show " + q.ID.String(),
		})
	}
	c.breaches()
}

// barragePause is how long a party must commit no breach before its next one is an alert again. The rule
// TrucelineBreach for Prometheus has the same number.
const barragePause = 15 * time.Minute

// breaches lists the recent breaches. Only the first of a barrage is an alert.
func (c *conditions) breaches() {
	// A breach at the old end of the list may follow one that has left the list.
	listedFrom := c.s.Clock.Now.Add(-recentFor)
	if len(c.s.Breaches) >= maxBreaches {
		listedFrom = c.s.Breaches[0].Decided
	}
	last := map[treaty.Party]treaty.Time{}
	for _, b := range c.s.Breaches {
		k := alert.Condition{
			Kind: alert.Breach, Class: alert.News, About: b.ID.String(), Since: c.real(b.Decided),
			What: b.Summary, Do: "truceline verdict show " + b.Verdict.String(),
			Silent: b.Decided < max(last[b.Party], listedFrom).Add(barragePause),
		}
		if last[b.Party] = b.Decided; b.Party != "" {
			c.add(k)
		}
		if k.Silent = false; b.Withdrawn {
			k.Kind, k.What = alert.BreachUndone,
				fmt.Sprintf("verdict %s is superseded by a later one", b.ID.Short())
			c.add(k)
		}
	}
}
