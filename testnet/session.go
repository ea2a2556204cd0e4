package testnet

import (
	"context"
	"fmt"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/internal/nodehttp"
	"truceline/sensorio"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// Session plays scenarios and recordings to a running testnet, and compares its verdicts with the true events. The
// nodes may run in this process or in others.
type Session struct {
	Net     *Testnet
	Clients []*Client
	// Clock is the nodes' sensor clock.
	Clock *sensorio.Clock
	Watch Progress
	// Down reports whether a nation's node is down on purpose. It may be nil.
	Down func(treaty.Nation) bool
	// Hostile lists the attacking nations. The session neither trusts their responses nor checks their ledgers.
	Hostile map[treaty.Nation]Hostile
	// Usage returns the total resource usage of all nodes so far. It is nil if the usage is unknown.
	Usage func() (Usage, error)

	ownClock   bool          // no other process uses Clock, so it may be slowed down
	expecting  bool          // Watch.Live expects another verdict, so the playback waits
	speed      float64       // the clock's mean speed during the last playback
	unfinished string        // why the last playback did not finish
	behind     time.Duration // lag of ledger time behind the sensor clock at the end
}

// joinWithin returns the time that a network may take to reach finality. It allows for n nodes that start on two cores,
// and for replacing each hostile leader (see testnet/sim/inclusion_test.go).
func joinWithin(n, hostile int) time.Duration {
	return 30*time.Second + time.Duration(n)*3*time.Second + time.Duration(hostile)*75*time.Second
}

// Join waits until finality advances at every honest node that is up.
func (n *Session) Join(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, joinWithin(len(n.Clients), len(n.Hostile)))
	defer cancel()
	up := n.honest()
	return awaitFinality(ctx, up, "takes part", func(done int) {
		n.Watch.step("starting", done+1, 2*len(up), "steps", "")
	})
}

// honest returns the clients of the nodes that are neither down nor hostile.
func (n *Session) honest() []*Client { return slices.DeleteFunc(n.up(), n.isHostile) }

func (n *Session) isHostile(c *Client) bool { return n.Hostile[c.Nation] != Hostile{} }

// mayLoseDetections reports whether a nation's node may drop its sensors' detections, because it is down or hostile.
func (n *Session) mayLoseDetections(k treaty.Nation) bool {
	return n.Hostile[k] != Hostile{} || n.Down != nil && n.Down(k)
}

// up returns the clients of the nodes that are not down.
func (n *Session) up() []*Client {
	return slices.DeleteFunc(slices.Clone(n.Clients), func(c *Client) bool { return n.Down != nil && n.Down(c.Nation) })
}

// leadTime is the real time between preparing a playback and starting it.
const leadTime = time.Second

// nextStart returns the first whole second of the sensor clock that is more than leadTime away.
func (n *Session) nextStart() treaty.Time {
	return treaty.TimeOf(n.Clock.At(time.Now().Add(leadTime)).Std().Truncate(time.Second).Add(time.Second))
}

// Scenario simulates s from now on, waits until the network has judged all events, verifies every verdict, and returns
// a report. The testnet's accord must contain the scenario's clauses.
func (n *Session) Scenario(ctx context.Context, s *scenario.Scenario) (*Report, error) {
	if err := n.checkAccordFits(s); err != nil {
		return nil, err
	}
	began := time.Now()
	n.Watch.step("making the night up", 0, 1, "night", "")
	night, err := s.Under(n.Net.Net.Accord).Play(n.Net.Net.Nations())
	if err != nil {
		return nil, err
	}
	falseNight, err := n.falseOrigins(s)
	if err != nil {
		return nil, err
	}
	start := n.nextStart() // chosen only now, because simulating a long scenario takes time
	night.Postpone(start.Sub(treaty.TimeOf(s.Start)))
	play := Playback(night.Feed)
	if falseNight != nil {
		falseNight.Postpone(start.Sub(treaty.TimeOf(s.Start)))
		for k, h := range n.Hostile {
			if h.FalseOrigin {
				play[k] = falseNight.Feed[k]
			}
		}
	}
	n.Watch.say("the night has %s, reported by %d detections of %d nations' sensors; the sensor clock runs %g times as fast as real time",
		countEvents(len(night.Truth)), play.total(), len(play), n.Clock.Speed())
	r, verdicts, err := n.judgeNight(ctx, s, night, start)
	if err != nil {
		return nil, err
	}
	r.Outcome = n.outcome(ctx, verdicts)
	r.Took = time.Since(began).Round(time.Millisecond)
	return r, nil
}

// judgeNight plays a scenario's simulated detections to the nodes, beginning at `start`. It returns the verdicts, and a
// Report whose Outcome is not filled in yet.
func (n *Session) judgeNight(
	ctx context.Context, s *scenario.Scenario, night *scenario.Run, start treaty.Time,
) (*Report, []Sighting, error) {
	answered := make(chan error, 1)
	answering, stop := context.WithCancel(ctx)
	defer stop()
	go func() { answered <- n.governments(answering, s, start) }()
	before, err := n.usage()
	if err != nil {
		return nil, nil, err
	}
	verdicts, err := n.play(ctx, night.Feed, start, evidenceEnds(n.Net.Net.Accord, night))
	if err != nil {
		return nil, nil, err
	}
	after, err := n.usage()
	if err != nil {
		return nil, nil, err
	}
	if len(s.Governments) > 0 {
		if err := <-answered; err != nil {
			return nil, nil, err
		}
	}
	r := &Report{Scenario: s.Name, Seed: s.Seed, Events: len(night.Truth)}
	if n.Usage != nil {
		r.EachNode = after.perNode(before, len(n.Clients))
	}
	if r.Consultations, err = n.consulted(ctx, s, start); err != nil {
		return nil, nil, err
	}
	r.Table = score(night.Truth, verdicts)
	if n.unfinished != "" {
		r.Table.Unfinished()
	}
	r.measure()
	return r, verdicts, nil
}

// evidenceEnds returns the time until which nodes wait for evidence on a night's events. Where the accord excepts air
// defence, they open the incident of a heavy weapon's shot only once its round could have been heard to land.
func evidenceEnds(a *treaty.Accord, night *scenario.Run) treaty.Time {
	end := night.Ends
	if !slices.ContainsFunc(a.Clauses, func(c treaty.Clause) bool { return c.Excepts(treaty.ExceptAirDefence) }) {
		return end
	}
	for _, e := range night.Truth {
		if treaty.ClassLaunch.Covers(e.Class) || e.Class == treaty.ClassExplosion {
			end = max(end, e.Time.Add(attribution.LandingWait))
		}
	}
	return end
}

// score compares the true events with the standing verdicts.
func score(events []scenario.Event, verdicts []Sighting) *scenario.Table {
	var judged []scenario.Judged
	for _, v := range Standing(verdicts) {
		judged = append(judged, scenario.JudgedOf(v.ID.Short(), v.Verdict, v.Final))
	}
	return scenario.Score(events, judged)
}

// falseOrigins simulates s with every event moved to the other side. The nations with Hostile.FalseOrigin report this
// false version. falseOrigins returns nil if there is no such nation.
func (n *Session) falseOrigins(s *scenario.Scenario) (*scenario.Run, error) {
	for _, h := range n.Hostile {
		if h.FalseOrigin {
			return s.OtherSide().Play(n.Net.Net.Nations())
		}
	}
	return nil, nil
}

func (n *Session) usage() (Usage, error) {
	if n.Usage == nil {
		return Usage{}, nil
	}
	return n.Usage()
}

func countEvents(n int) string {
	if n == 1 {
		return "1 event"
	}
	return fmt.Sprintf("%d events", n)
}

// checkAccordFits returns an error if the accord lacks clauses or consultations that s needs. The network would
// otherwise miss the scenario's events.
func (n *Session) checkAccordFits(s *scenario.Scenario) error {
	has := n.Net.Net.Accord
	now := *s
	now.Start = n.nextStart().Std()
	want, err := now.Accord(has.Members, has.Founded)
	if err != nil {
		return err
	}
	for _, c := range want.Clauses {
		if c.Act.NeedsInquiry() && !s.Terms.NoIncursion {
			continue // the same pack lacks these clauses under older rules
		}
		if !slices.ContainsFunc(has.Clauses, func(h treaty.Clause) bool { return h.Text == c.Text }) {
			return fmt.Errorf("scenario %s needs a clause that this testnet's accord lacks (%s): "+
				"found a testnet for it with truceline testnet up --scenario %s", s.Name, c.Text, s.Name)
		}
	}
	// want.Answers holds the scenario's terms for consultations. It is nil if the members lack government keys, even
	// when the scenario has such terms. So also check whether any government answers in the scenario.
	needed := want.Answers != nil || len(s.Governments) > 0
	if needed && (has.Answers == nil || want.Answers == nil || *has.Answers != *want.Answers) {
		return fmt.Errorf("scenario %s needs consultations that this testnet's accord does not have: "+
			"found a testnet for it with truceline testnet up --scenario %s", s.Name, s.Name)
	}
	return nil
}

// settleTime is the minimum wait after the last detection before a playback counts as finished. Sound takes 45 s to
// travel 15 km.
const settleTime = 50 * time.Second

// play posts the detections between `start` and `end`, and reports progress to Watch. It waits until the network has
// judged everything, and returns the verdicts on events at or after `start`.
func (n *Session) play(ctx context.Context, p Playback, start, end treaty.Time) ([]Sighting, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	f := Follow(n.Net.Net, slices.DeleteFunc(slices.Clone(n.Clients), n.isHostile), n.Clock.Now, nil)
	followed := make(chan struct{})
	go func() { defer close(followed); f.Run(ctx) }()
	played := make(chan error, 1)
	go func() { played <- Play(ctx, p, n.Clients, n.Clock, n.mayLoseDetections) }()
	until := end.Add(settleTime)
	live := func(now treaty.Time) {
		if n.Watch.Live != nil {
			n.Watch.Live(now, int64(max(start, min(now, until))-start)/1e9, int64(until-start)/1e9, f.Cases(),
				f.Verdicts())
		}
	}
	pace := newPacer(n.Clock)
	if n.ownClock {
		go pace.run(ctx, f, n.honest(), n.Watch)
	}
	err := n.wait(ctx, f, until, played, live)
	n.speed = pace.speed()
	var all []Sighting
	if err == nil {
		live(n.Clock.Now()) // report the updates since the last poll
		all, err = everyVerdict(ctx, n.honest(), f)
	}
	cancel()
	<-followed
	// Drop the verdicts of earlier runs on the same network.
	return slices.DeleteFunc(all, func(s Sighting) bool { return s.Verdict.Time < start }), err
}

// wait returns when all detections are posted and no incident is open. After the incidents' deadline has passed, it
// also gives up if the network makes no progress, and then stores the reason in n.unfinished.
func (n *Session) wait(
	ctx context.Context, f *Follower, until treaty.Time, played chan error, live func(now treaty.Time),
) error {
	policy := n.Net.Net.Accord.Policy
	late := until.Add(policy.Deadline() + 2*policy.Heartbeat())
	const giveUp = 30 * time.Second // real time without progress
	var stillSince, nextLook time.Time
	var backfills backfillWatch
	var lastOpen int
	var lastLedger treaty.Time
	done := false
	for {
		select {
		case err := <-played:
			if err != nil {
				return err
			}
			done, played = true, nil
		case <-time.After(200 * time.Millisecond):
		case <-ctx.Done():
			return ctx.Err()
		}
		now := n.Clock.Now()
		if began := time.Now(); !began.Before(nextLook) {
			live(now)
			// Spend at most 2 % of the time on progress reports: a busy day has 60,000 verdicts.
			nextLook = time.Now().Add(50 * time.Since(began))
		}
		if !done || now < until {
			continue
		}
		backfilling := backfills.waiting(ctx, n.honest())
		open, ledger := f.Open()
		if open == 0 && !n.expecting && ledger >= until && searchLag(ctx, n.honest()) < settleTime/5 {
			if backfilling {
				continue
			}
			n.behind = now.Sub(ledger)
			return nil
		}
		if now <= late {
			continue
		}
		// Any progress restarts the timeout, so that a slow computer can finish.
		if stillSince.IsZero() || open != lastOpen || ledger > lastLedger && ledger < until {
			stillSince, lastOpen, lastLedger = time.Now(), open, ledger
		}
		if time.Since(stillSince) > giveUp {
			n.unfinished = fmt.Sprintf("not decided yet: %d incidents are still open, and the ledger's time is %s of a night until %s", open, ledger, until)
			return nil
		}
	}
}

// outcome verifies every verdict and compares the ledgers of the honest nodes that are up.
func (n *Session) outcome(ctx context.Context, verdicts []Sighting) Outcome {
	up := n.honest()
	o := Outcome{
		Speed: n.speed, Behind: n.behind, Nations: n.Net.Net.N, Faulty: n.Net.Net.F, Quorum: n.Net.Net.Q,
		Judged: len(up),
	}
	for _, c := range n.Clients {
		if n.Down != nil && n.Down(c.Nation) {
			o.Down = append(o.Down, c.Nation)
		}
		if n.isHostile(c) {
			o.Hostile = append(o.Hostile, HostileNation{c.Nation, n.Hostile[c.Nation].String()})
		}
	}
	o.Proofs = Prove(ctx, n.Net, up, verdicts, func(done int) {
		n.Watch.step("verifying verdicts offline", done, len(verdicts), "verdicts", "")
	})
	n.Watch.step("comparing ledgers", 0, len(up), "ledgers", "")
	o.Violations = Inspect(ctx, n.Net, up)
	o.Unfinished, n.unfinished = n.unfinished, ""
	n.Watch.step("comparing ledgers", len(up), len(up), "ledgers", "")
	return o
}

// everyVerdict returns the verdicts that the follower has seen, plus any others that a node lists.
func everyVerdict(ctx context.Context, clients []*Client, f *Follower) ([]Sighting, error) {
	all := f.Verdicts()
	have := map[treaty.Hash]bool{}
	for _, s := range all {
		have[s.ID] = true
	}
	for _, c := range clients {
		list, err := c.Verdicts(ctx)
		if err != nil {
			return nil, err
		}
		for _, v := range list {
			if !have[v.ID] {
				have[v.ID] = true
				all = append(all, Sighting{VerdictView: v, From: c.Nation})
			}
		}
	}
	return all, nil
}

// catchUpWithin is the time that nodes get to catch up with the longest ledger before the ledgers are compared.
const catchUpWithin = 30 * time.Second

// Inspect runs Check on the ledgers of running nodes, read through their observers' listeners. It first gives every
// node time to catch up with the longest ledger.
func Inspect(ctx context.Context, t *Testnet, clients []*Client) []string {
	in := Inspection{Net: t.Net}
	for _, c := range clients {
		if size, err := checkpointSize(ctx, c); err == nil {
			in.Reach = max(in.Reach, size)
		}
	}
	deadline, cancel := context.WithTimeout(ctx, catchUpWithin)
	defer cancel()
	for _, c := range clients {
		for {
			size, err := checkpointSize(deadline, c)
			if err == nil && size >= in.Reach || pause(deadline, retryEvery/2) != nil {
				break
			}
		}
		ch, err := HTTPChain(ctx, c)
		if nodehttp.IsNotFound(err) {
			ch, err = Chain{Nation: c.Nation, Entries: noBytes, Notes: noBytes}, nil
		}
		if err != nil {
			return []string{fmt.Sprintf("%s cannot be inspected: %v", c.Nation, err)}
		}
		if c.Ledger {
			public, err := HTTPChain(ctx, c.Public())
			if err != nil && !nodehttp.IsNotFound(err) {
				return []string{fmt.Sprintf("the public log of %s cannot be inspected: %v", c.Nation, err)}
			} else if err == nil {
				ch.Public = &public
			}
		}
		in.Chains = append(in.Chains, ch)
	}
	return Check(in)
}
