package promise

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"truceline/internal/sleep"
	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// lasting is the minimum duration of a fault for which an alarm is required.
const lasting = time.Minute

// pagedWithin is how long a node waits before it sends an alarm to its receiver.
const pagedWithin = 15 * time.Second

// lateAlarmFor is how long the alarm about late detections outlasts the last of them.
const lateAlarmFor = 10*time.Minute + reconnectWithin

// These are the quiet periods after which the alarms about rejected and lost messages end.
const (
	rejectedAlarmFor = 15*time.Minute + reconnectWithin
	lostAlarmFor     = time.Hour
)

// alarm is one of the conditions that `truceline node status` reports.
type alarm struct {
	Kind, Class, About, What string
	Since                    time.Time
}

func (a alarm) String() string { return a.Kind + ": " + a.What }

func (a alarm) names(k treaty.Nation) bool { return strings.Contains(a.About+" "+a.What, string(k)) }

// lossKinds are the kinds of the conditions that tell of lost or endangered data. They are tasks, and not faults.
var lossKinds = []string{"messages-lost", "dead-letters", "sensors-late", "evidence-lost", "key-elsewhere"}

// floodKind is the task that names a nation which has flooded the ledger, or has been paused, within the last hour.
const floodKind = "nation-floods"

// alarms returns the alarms in a nation's status. `fails` is true if the command's exit code is not 0.
func (c *Checker) alarms(ctx context.Context, k treaty.Nation) (_ []alarm, fails bool, _ error) {
	var status struct {
		Conditions []alarm
		Network    struct {
			Node struct{ Leader treaty.Nation }
		}
	}
	err := c.tools.RunAt(ctx, k, &status, "node", "status")
	if err != nil && status.Conditions == nil {
		return nil, true, err
	}
	leader := status.Network.Node.Leader
	return slices.DeleteFunc(status.Conditions, func(a alarm) bool {
		// A hostile leader causes these alarms, which must end soon after an honest one has taken over.
		byLeader := len(c.plot.Hostile) > 0 && slices.Contains([]string{"no-leader", "leader-slow"}, a.Kind) &&
			(leader == "" || c.plot.IsHostile(leader) || time.Since(a.Since) < lasting)
		return byLeader || a.Class != "fault" && a.Kind != floodKind && !slices.Contains(lossKinds, a.Kind)
	}), err != nil, nil
}

// dueAlarm is an alarm that a node must have. It names a nation, unless that is "".
type dueAlarm struct {
	Kind   string
	Nation treaty.Nation
}

// dueAlarms returns the alarms for the lasting faults that a running nation's node can know of at time t.
func (c *Checker) dueAlarms(fs faults, k treaty.Nation, t treaty.Time) (due []dueAlarm) {
	a := c.plot.InForce(t)
	lasted := func(d time.Duration, holds func(treaty.Time) bool) bool {
		for then := t.Add(-d); then <= t; then = then.Add(time.Second) {
			if !holds(then) {
				return false
			}
		}
		// Two faults may leave a gap of less than a second.
		return !slices.ContainsFunc(fs, func(f plot.Fault) bool { return f.Until > t.Add(-d) && f.Until <= t && !holds(f.Until) })
	}
	has := func(kind plot.FaultKind) func(treaty.Time) bool {
		return func(then treaty.Time) bool { return fs.at(k, then, then, kind) }
	}
	add := func(holds bool, kind string, about treaty.Nation) {
		if holds {
			due = append(due, dueAlarm{kind, about})
		}
	}
	// During a change of accord, the status may come from either accord's node, and each handover restarts the nodes.
	accords := []*plot.Accord{a}
	if a.Before != nil && t < a.Judged {
		accords = append(accords, a.Before)
	}
	inAll := func(holds func(*plot.Accord) bool) bool {
		return !slices.ContainsFunc(accords, func(a *plot.Accord) bool { return !holds(a) })
	}
	steady := func(d time.Duration) bool { return len(accords) == 1 && !fs.restarted(k, t.Add(-d), t) }
	for _, peer := range a.Nations {
		member := inAll(func(a *plot.Accord) bool { return slices.Contains(a.Nations, peer) })
		add(member && lasted(lasting, func(then treaty.Time) bool { return !fs.linked(k, peer, then) }), "nations-away", peer)
	}
	lacksQuorum := func(d time.Duration) bool {
		return inAll(func(a *plot.Accord) bool {
			return lasted(d, func(then treaty.Time) bool { return fs.reach(k, a.Nations, then) < plot.Quorum(len(a.Nations)) })
		})
	}
	add(lacksQuorum(lasting), "no-quorum", "")
	add(steady(lasting) && len(c.plot.Hostile) == 0 && !fs.at(k, t.Add(-lasting), t, plot.OneWayCut) &&
		!slices.ContainsFunc(a.Nations, func(n treaty.Nation) bool { return fs.restarted(n, t.Add(-lasting), t) }) &&
		lasted(lasting, func(then treaty.Time) bool {
			return fs.reach(k, a.Nations, then) == plot.Quorum(len(a.Nations))
		}), "no-margin", "")
	for _, kind := range slices.Sorted(maps.Keys(defectAlarms)) {
		noticed := kind != plot.FailedCopy || c.hasCopied(fs, k, t)
		add(noticed && steady(lasting) && lasted(lasting, has(kind)), defectAlarms[kind], "")
	}
	// Within a minute even a quiet node has a record waiting, unless it has started without a quorum and cannot sign.
	add(lacksQuorum(2*lasting) && steady(plot.LongestOutage), "finality", "")
	// A node knows that its clock is wrong from 2f+1 peers. One that has just restarted need not have answered yet.
	answering := slices.DeleteFunc(c.plot.Honest(a), func(n treaty.Nation) bool {
		return fs.restarted(n, t.Add(-10*time.Second), t)
	})
	add(steady(lasting) && lasted(lasting, func(then treaty.Time) bool {
		return fs.at(k, then, then, plot.WrongClock, plot.DriftingClock) &&
			fs.reach(k, answering, then)-1 > 2*plot.Faulty(len(a.Nations))
	}), "clock", "")
	// The node notices a locked agent when it next signs, which a node that has started without a quorum does not.
	add(steady(lasting) && lasted(lasting+5*time.Second, func(then treaty.Time) bool {
		return has(plot.LockedKeys)(then) && fs.reach(k, c.plot.Honest(a), then) >= plot.Quorum(len(a.Nations))
	}) && !fs.at(k, t.Add(-lasting), t, plot.Replacement), "keys-away", "")
	silence := c.plot.Silence + 30*time.Second
	add(len(c.plot.Reports[k]) > 0 && steady(silence) && lasted(silence, has(plot.SilentSensors)), "sensors-silent", "")
	add(lasted(lasting, has(plot.LowDisk)) && !has(plot.FullDisk)(t), "disk-low", "")
	// The node notices a full disk when a sensor reports.
	reporting := len(c.plot.Reports[k]) > 0 && !fs.at(k, t.Add(-lasting), t, plot.SilentSensors, plot.Pause)
	add(reporting && steady(lasting) && lasted(lasting, has(plot.FullDisk)), "disk-full", "")
	for _, f := range fs {
		sent := f.Kind == plot.BadMessages && f.Affects(k) && f.Until > t && steady(t.Sub(f.From)) && t.Sub(f.From) >= lasting
		add(sent, "dead-letters", "")
		add(sent, "sensors-late", "")
	}
	add(steady(lasting) && lasted(lasting, has(plot.LostArchive)), "archive", "")
	// The node looks for its exhibits once a minute.
	add(steady(lasting) && lasted(lasting+5*time.Second, has(plot.LostExhibit)), "evidence-lost", "")
	for _, f := range fs { // a file that a restart has just begun may be empty
		before := f.From.Add(-2 * lasting)
		hadData := !fs.restarted(k, before, f.From-1) && !fs.at(k, before, f.From, plot.Pause, plot.SilentSensors)
		add(f.Kind == plot.LostRawLog && f.Affects(k) && f.Until > t && t.Sub(f.From) < lostAlarmFor && hadData,
			"messages-lost", "")
	}
	return due
}

var defectAlarms = map[plot.FaultKind]string{
	plot.FailedCopy: "evidence-copy", plot.UnmountedArchive: "archive", plot.DisconnectedSource: "source-down",
	plot.DeletedKeys: "keys-gone", plot.MissedBackup: "backup-stale", plot.ExpiredCertificate: "certificate-expired",
}

// hasCopied reports whether a node has surely used the failed disk of its second copy by time t, as it does at a start.
func (c *Checker) hasCopied(fs faults, k treaty.Nation, t treaty.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Contains(c.plot.KeepsCopy, k) && slices.ContainsFunc(fs, func(f plot.Fault) bool {
		used := slices.ContainsFunc(c.failedCopies, func(r receipt) bool {
			return r.nation == k && r.at >= f.From && r.at < t.Add(-time.Second) && !fs.restarted(k, r.at, t)
		})
		return f.Kind == plot.FailedCopy && f.Affects(k) && f.Until > t && (used || fs.at(k, f.From, t, plot.PowerCut))
	})
}

// ExpectAlarms checks that every honest node raises the alarms for the lasting faults that it can know of: in its
// status, for a monitor, and to its receiver. Call it just before a fault is repaired.
func (c *Checker) ExpectAlarms(ctx context.Context) {
	fs := c.faultsSoFar()
	for _, k := range c.honest() {
		// A node that has just started need not answer yet, and one that was paused need not have caught up.
		if fs.at(k, now().Add(-5*time.Second), now(), stopping...) || fs.restarted(k, now().Add(-5*time.Second), now()) {
			continue
		}
		due := c.dueAlarms(fs, k, now())
		if len(due) == 0 {
			continue
		}
		alarms, fails, err := c.alarms(ctx, k)
		_, health := c.tools.GetOperator(ctx, k, "/healthz")
		metrics, _ := c.tools.GetOperator(ctx, k, "/metrics")
		if again := c.faultsSoFar(); len(again) > len(fs) || err != nil && c.plot.InForce(now()).Judged > now() {
			continue // the node may be handing over, or have lost its power at a cue
		}
		status, _ := errors.AsType[*access.StatusError](health)
		onlyTasks := !slices.ContainsFunc(due, func(d dueAlarm) bool { return !slices.Contains(lossKinds, d.Kind) })
		c.expect(Alarms, onlyTasks || fails && status != nil && status.Code == http.StatusServiceUnavailable, now(),
			"%s is healthy despite %v: status fails: %t; /healthz: %v", k, due, fails, health)
		// The metrics and the alerts follow the status with a delay.
		steady := !fs.at(k, now().Add(-lasting/2), now(), stopping...) && !fs.restarted(k, now().Add(-lasting/2), now()) &&
			c.plot.InForce(now()).Judged < now()
		dueEarlier := c.dueAlarms(fs, k, now().Add(-pagedWithin))
		for _, d := range due {
			raised := slices.ContainsFunc(alarms, func(a alarm) bool { return a.Kind == d.Kind && a.names(d.Nation) })
			c.expect(Alarms, raised, now(), "%s lacks the alarm %v; it has %v (%v)", k, d, alarms, err)
			if steady && slices.Contains(dueEarlier, d) {
				c.expect(Alarms, countsCondition(string(metrics), d.Kind), now(), "the metrics of %s lack the alarm %v", k, d)
				paged := slices.ContainsFunc(c.openAlerts(k), func(a alert) bool { return a.Data.Kind == d.Kind })
				c.expect(Alarms, paged, now(), "%s has sent no alert for %v", k, d)
			}
		}
	}
}

// ExpectReconnected waits until the nodes must have reconnected after a repair. It then checks that no honest node
// misses an honest peer, unless a further fault has interfered.
func (c *Checker) ExpectReconnected(ctx context.Context) {
	repaired := now()
	if !sleep.For(ctx, reconnectWithin) || c.plot.InForce(now()).Judged > repaired {
		return
	}
	for _, k := range c.honest() {
		alarms, _, err := c.alarms(ctx, k)
		if err != nil || slices.ContainsFunc(c.faultsSoFar(), func(f plot.Fault) bool {
			return f.Until > repaired && !slices.Contains(harmless, f.Kind)
		}) {
			return
		}
		away := slices.ContainsFunc(alarms, func(a alarm) bool {
			return a.Kind == "nations-away" && slices.ContainsFunc(c.honest(), a.names)
		})
		c.expect(Alarms, !away, now(), "%s has not reconnected since %s: %v", k, plot.Clock(repaired), alarms)
	}
}

// countsCondition reports whether Prometheus metrics show a condition of the given kind.
func countsCondition(metrics, kind string) bool {
	for line := range strings.Lines(metrics) {
		if strings.HasPrefix(line, "truceline_duty_conditions{") && strings.Contains(line, `"`+kind+`"`) &&
			!strings.HasSuffix(line, " 0\n") {
			return true
		}
	}
	return false
}

var (
	// hostileKinds are the kinds of alarm that a hostile nation can cause without being named in them.
	hostileKinds = []string{"no-margin", "finality"}
	// ownKinds are the kinds of alarm that no hostile nation can cause, even for a while.
	ownKinds = slices.AppendSeq(
		[]string{"no-quorum", "clock", "disk-low", "disk-full", "sensors-silent", "keys-away"}, maps.Values(defectAlarms))
)

// ExpectCalm checks that no honest node has an alarm, apart from those that hostile nations cause, and that each has
// told its receiver that the repaired faults are over.
func (c *Checker) ExpectCalm(ctx context.Context) {
	hostile, fs := slices.Collect(maps.Keys(c.plot.Hostile)), c.faultsSoFar()
	for _, k := range c.honest() {
		replaced := fs.at(k, 0, now(), plot.Replacement) // its list of sent alerts is lost
		lostEvidence := replaced || fs.at(k, 0, now(), plot.LostRawLog, plot.FullDisk)
		hadBacklog := fs.at(k, now().Add(-lateAlarmFor), now(), plot.PowerCut, plot.Pause, plot.BadMessages, plot.FullDisk)
		alarms, _, err := c.alarms(ctx, k)
		if g := c.plot.Glutton; g != nil && now() > g.Until {
			named := slices.ContainsFunc(alarms, func(a alarm) bool { return a.Kind == floodKind && a.names(g.Nation) })
			c.expect(Alarms, named, now(), "%s does not report the flood of %s; it has %v", k, g.Nation, alarms)
		}
		alarms = slices.DeleteFunc(c.expectBlind(k, alarms), func(a alarm) bool {
			byHostile := slices.ContainsFunc(hostile, a.names) && !slices.ContainsFunc(c.honest(), a.names) &&
				a.Kind != "leader-slow"
			busy := a.Kind == "alerts-fail" && time.Since(a.Since) < 5*time.Second // see Pager
			return byHostile || busy || len(hostile) > 0 && slices.Contains(hostileKinds, a.Kind) ||
				a.Kind == "evidence-lost" && lostEvidence || a.Kind == "sensors-late" && hadBacklog ||
				a.Kind == "dead-letters" && fs.at(k, now().Add(-rejectedAlarmFor), now(), plot.BadMessages) ||
				a.Kind == "messages-lost" && fs.at(k, now().Add(-lostAlarmFor), now(), plot.LostRawLog)
		})
		c.expect(Alarms, err == nil && len(alarms) == 0, now(), "%s has alarms without a fault: %v (%v)", k, alarms, err)
		open := slices.DeleteFunc(c.openAlerts(k), func(a alert) bool {
			return replaced || a.Data.Class != "fault" || a.Data.Kind == "sector-blind" && c.blinded() ||
				len(hostile) > 0 && !slices.Contains(ownKinds, a.Data.Kind)
		})
		c.expect(Alarms, len(open) == 0, now(), "%s has not reported the end of %v", k, open)
	}
}

// alert is a CloudEvent that a node has sent to its receiver.
type alert struct {
	Source string
	Data   struct {
		alarm
		Nation treaty.Nation
		Over   bool
	}
}

// openAlerts returns the alerts that a nation's node for the accord in force has sent, and not declared over.
func (c *Checker) openAlerts(k treaty.Nation) (open []alert) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, a := range c.alerts {
		if a.Data.Nation != k || !strings.Contains(a.Source, c.plot.InForce(now()).Net.Digest.Short()) {
			continue
		}
		open = slices.DeleteFunc(open, func(b alert) bool { return a.Data.Kind == b.Data.Kind && a.Data.About == b.Data.About })
		if !a.Data.Over {
			open = append(open, a)
		}
	}
	return open
}

// Pager is a node's receiver of alerts. It refuses every third delivery, as a busy server does.
type Pager struct {
	Checker *Checker
	// HasPower reports whether the node can still send anything.
	HasPower   func() bool
	deliveries int
}

// Name implements alert.Receiver.
func (*Pager) Name() string { return "pager" }

// Deliver implements alert.Receiver.
func (p *Pager) Deliver(_ context.Context, event []byte) error {
	if !p.HasPower() {
		return errors.New("the machine has no power")
	}
	if p.deliveries++; p.deliveries%3 == 1 {
		return errors.New("the receiver is busy")
	}
	var a alert
	err := json.Unmarshal(event, &a)
	if err == nil {
		record(p.Checker, &p.Checker.alerts, a)
	}
	return err
}
