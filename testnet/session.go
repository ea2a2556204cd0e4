package testnet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"truceline/sensorio"
	"truceline/testnet/feed"
	"truceline/treaty"
)

// Session plays things into a running testnet, wherever its nodes run, and compares what it decides with what happened.
type Session struct {
	Net     *Testnet
	Clients []*Client
	// Clock is the nodes' sensor clock.
	Clock *sensorio.Clock
	Watch Watch
	// Down says that a nation's node is down on purpose; may be nil.
	Down func(treaty.Nation) bool
	// Hostile are the nations that attack the network: what they show proves nothing, and nothing is asked of them.
	Hostile map[treaty.Nation]Hostile
	// Usage is what all nodes have taken by now; nil: that is not known.
	Usage func() (Usage, error)

	ownClock   bool          // nobody beyond this process goes by Clock: it may be slowed down
	expecting  bool          // Watch.Live awaits another verdict, so the play lasts until the deadline
	speed      float64       // at which the last play ran on the mean
	unfinished string        // why it did not come to its end
	behind     time.Duration // of the sensor clock, by which the ledger's time was behind it in the end
}

// joinWithin is how long a network may take to begin: n nodes that start on two cores, and time to get past those
// leaders that are hostile (testnet/sim/inclusion.go).
func joinWithin(n, hostile int) time.Duration {
	return 30*time.Second + time.Duration(n)*3*time.Second + time.Duration(hostile)*75*time.Second
}

// Join waits until every honest node that is not down takes part.
func (n *Session) Join(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, joinWithin(len(n.Clients), len(n.Hostile)))
	defer cancel()
	up := n.honest()
	return takePart(ctx, up, "takes part", func(done int) { n.Watch.step("starting", done+1, 2*len(up), "steps", "") })
}

// honest are the nodes that are not down and not hostile.
func (n *Session) honest() []*Client { return slices.DeleteFunc(n.up(), n.isHostile) }

func (n *Session) isHostile(c *Client) bool { return n.Hostile[c.Nation] != Hostile{} }

// lost says that a nation's detections need not be kept: its node is down, or hostile and refuses its own sensors.
func (n *Session) lost(k treaty.Nation) bool {
	return n.Hostile[k] != Hostile{} || n.Down != nil && n.Down(k)
}

// up are the nodes that are not down.
func (n *Session) up() []*Client {
	return slices.DeleteFunc(slices.Clone(n.Clients), func(c *Client) bool { return n.Down != nil && n.Down(c.Nation) })
}

// lead is real time between making a night up and its begin.
const lead = time.Second

// soon is the next whole second of the sensor clock that leaves time to prepare.
func (n *Session) soon() treaty.Time {
	return treaty.TimeOf(n.Clock.At(time.Now().Add(lead)).Std().Truncate(time.Second).Add(time.Second))
}

// Scenario plays a made-up night from now on, waits until the network has judged all of it, verifies every verdict, and
// reports. The testnet must have been founded on the scenario's land.
func (n *Session) Scenario(ctx context.Context, s *feed.Scenario) (*Report, error) {
	if err := n.onItsLand(s); err != nil {
		return nil, err
	}
	began := time.Now()
	n.Watch.step("making the night up", 0, 1, "night", "")
	night, err := s.Play(n.Net.Net.Nations())
	if err != nil {
		return nil, err
	}
	told, err := n.falseOrigins(s)
	if err != nil {
		return nil, err
	}
	start := n.soon() // a long night takes a while to make up
	night.Postpone(start.Sub(treaty.TimeOf(s.Start)))
	play := Playback(night.Feed)
	if told != nil {
		told.Postpone(start.Sub(treaty.TimeOf(s.Start)))
		for k, h := range n.Hostile {
			if h.FalseOrigin {
				play[k] = told.Feed[k]
			}
		}
	}
	n.Watch.say("the night has %s, reported by %d detections of %d nations' sensors; the sensor clock runs %g times as fast as real time",
		events(len(night.Truth)), play.total(), len(play), n.Clock.Speed())
	r, verdicts, err := n.judgeNight(ctx, s, night, start)
	if err != nil {
		return nil, err
	}
	r.Outcome = n.outcome(ctx, verdicts)
	r.Took = time.Since(began).Round(time.Millisecond)
	return r, nil
}

// judgeNight plays a night that begins at start. It returns the verdicts, and a report without its Outcome.
func (n *Session) judgeNight(
	ctx context.Context, s *feed.Scenario, night *feed.Night, start treaty.Time,
) (*Report, []Sighting, error) {
	answered := make(chan error, 1)
	answering, stop := context.WithCancel(ctx)
	defer stop()
	go func() { answered <- n.governments(answering, s, start) }()
	before, err := n.usage()
	if err != nil {
		return nil, nil, err
	}
	verdicts, err := n.play(ctx, night.Feed, start, night.Ends)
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
		r.EachNode = after.each(before, len(n.Clients))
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

// score compares events with the verdicts that stand.
func score(events []feed.Event, verdicts []Sighting) *feed.Table {
	var judged []feed.Judged
	for _, v := range Standing(verdicts) {
		judged = append(judged, feed.JudgedOf(v.ID.Short(), v.Verdict, v.Final))
	}
	return feed.Score(events, judged)
}

// falseOrigins is the night as those tell it who say that every shot came from the other side, nil where nobody does.
func (n *Session) falseOrigins(s *feed.Scenario) (*feed.Night, error) {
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

func events(n int) string {
	if n == 1 {
		return "1 event"
	}
	return fmt.Sprintf("%d events", n)
}

// onItsLand refuses a scenario whose clauses the accord does not have: all that it is about would be missed.
func (n *Session) onItsLand(s *feed.Scenario) error {
	has := n.Net.Net.Accord
	now := *s
	now.Start = n.soon().Std()
	want, err := now.Accord(has.Members, has.Founded)
	if err != nil {
		return err
	}
	for _, c := range want.Clauses {
		if !slices.ContainsFunc(has.Clauses, func(h treaty.Clause) bool { return h.Text == c.Text }) {
			return fmt.Errorf("scenario %s needs a clause that this testnet's accord lacks (%s): "+
				"found a testnet for it with truceline testnet up --scenario %s", s.Name, c.Text, s.Name)
		}
	}
	// Scenario.Accord omits Answers if the members lack government keys, so check the scenario too.
	needed := want.Answers != nil || len(s.Governments) > 0
	if needed && (has.Answers == nil || want.Answers == nil || *has.Answers != *want.Answers) {
		return fmt.Errorf("scenario %s needs consultations that this testnet's accord does not have: "+
			"found a testnet for it with truceline testnet up --scenario %s", s.Name, s.Name)
	}
	return nil
}

// settle is how long after the last report the network is given before anybody asks whether it is done: the sound of
// the last event needs 45 s for 15 km.
const settle = 50 * time.Second

// play plays detections that come in from start to end, shows how it goes, and returns every verdict of that time when
// the network has judged everything.
func (n *Session) play(ctx context.Context, p Playback, start, end treaty.Time) ([]Sighting, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	f := Follow(n.Net.Net, slices.DeleteFunc(slices.Clone(n.Clients), n.isHostile), n.Clock.Now, nil)
	followed := make(chan struct{})
	go func() { defer close(followed); f.Run(ctx) }()
	played := make(chan error, 1)
	go func() { played <- Play(ctx, p, n.Clients, n.Clock, n.lost) }()
	until := end.Add(settle)
	live := func(now treaty.Time) {
		if n.Watch.Live != nil {
			n.Watch.Live(now, int64(max(start, min(now, until))-start)/1e9, int64(until-start)/1e9, f.Cases(),
				f.Verdicts())
		}
	}
	pace := newPacer(n.Clock)
	if n.ownClock {
		go pace.keep(ctx, f, n.honest(), n.Watch)
	}
	err := n.wait(ctx, f, until, played, live)
	n.speed = pace.speed()
	var all []Sighting
	if err == nil {
		live(n.Clock.Now()) // what has come since the last look
		all, err = everyVerdict(ctx, n.honest(), f)
	}
	cancel()
	<-followed
	// An earlier run's verdicts are not this one's.
	return slices.DeleteFunc(all, func(s Sighting) bool { return s.Verdict.Time < start }), err
}

// wait returns when everything is played and no incident is open, or when their deadline has passed and nothing moves
// any more.
func (n *Session) wait(
	ctx context.Context, f *Follower, until treaty.Time, played chan error, live func(now treaty.Time),
) error {
	policy := n.Net.Net.Accord.Policy
	late := until.Add(policy.Deadline() + 2*policy.Heartbeat())
	const giveUp = 30 * time.Second // real time in which nothing moves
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
			nextLook = time.Now().Add(50 * time.Since(began)) // a day has 60,000 verdicts
		}
		if !done || now < until {
			continue
		}
		backfilling := backfills.waiting(ctx, n.honest())
		open, ledger := f.Open()
		if open == 0 && !n.expecting && ledger >= until && behind(ctx, n.honest()) < settle/5 {
			if backfilling {
				continue
			}
			n.behind = now.Sub(ledger)
			return nil
		}
		if now <= late {
			continue
		}
		if stillSince.IsZero() || open != lastOpen || ledger > lastLedger && ledger < until { // a slow computer gets on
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

// everyVerdict is what the follower saw, and anything that a node lists beside it.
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

// catchUpWithin is how long a node may be behind the one that is farthest when ledgers are compared.
const catchUpWithin = 30 * time.Second

// Inspect checks the ledgers of running nodes against each other, over their observers' listeners. It first gives every
// node time to reach what any of them has now.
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
		if errors.Is(err, errGone) {
			ch, err = Chain{Nation: c.Nation, Entries: noBytes, Notes: noBytes}, nil
		}
		if err != nil {
			return []string{fmt.Sprintf("%s cannot be inspected: %v", c.Nation, err)}
		}
		if c.Ledger {
			public, err := HTTPChain(ctx, c.Public())
			if err != nil && !errors.Is(err, errGone) {
				return []string{fmt.Sprintf("the public log of %s cannot be inspected: %v", c.Nation, err)}
			} else if err == nil {
				ch.Public = &public
			}
		}
		in.Chains = append(in.Chains, ch)
	}
	return Check(in)
}
