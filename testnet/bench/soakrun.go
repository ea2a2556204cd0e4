package bench

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"math"
	"path/filepath"
	"strings"
	"time"

	"truceline/attribution"
	"truceline/internal/sleep"
	"truceline/node"
	"truceline/node/judging"
	"truceline/node/judging/search"
	"truceline/sensorio"
	"truceline/testnet"
	"truceline/treaty"
)

// soakRun is the state of RunSoak.
type soakRun struct {
	SoakConfig
	soakSensors
	net   *testnet.Testnet
	clock *sensorio.Clock
	nodes []*node.Node
	stop  func()
	fail  context.CancelCauseFunc
	// sensorAPI holds a client of each node.
	sensorAPI []*testnet.Client
}

func (r *soakRun) start(ctx context.Context) (err error) {
	shared := &judging.SharedWork{Model: func(*attribution.Judge, []attribution.Evidence) search.Analysis {
		return noEvents{}
	}}
	nodes, stop, err := start(ctx, r.net, r.fail, func(cfg *node.Config) {
		cfg.Clock, cfg.Shared, cfg.Operator = r.clock, shared, "127.0.0.1:0"
		cfg.Log = slog.New(slog.DiscardHandler) // the fast clock causes warnings
		// Caches that fill slowly would look like growth.
		cfg.CacheBytes, cfg.MemTableBytes = 1<<20, 4<<20
	})
	if err != nil {
		return err
	}
	r.nodes, r.stop, r.sensorAPI = nodes, stop, nil
	for i, n := range nodes {
		r.sensorAPI = append(r.sensorAPI, testnet.NewClient(r.net.Seats[i].Nation, "", n.OperatorAddr()))
	}
	return nil
}

// noEvents is the analysis of a judge that finds nothing, and is therefore never asked to examine an event.
type noEvents struct{ search.Analysis }

func (noEvents) Search([]attribution.Event, treaty.Time) (none []attribution.Event, _ attribution.Unjudged) {
	return none, attribution.Unjudged{}
}

// hour plays one virtual hour. Sounds are reported in its first fifth, and the sensors' statuses at its middle. The
// sensors report once a minute, because every window with detections costs the network several rounds of votes.
func (r *soakRun) hour(ctx context.Context, h *SoakHour) error {
	const busyMinutes, statusMinute = 12, 30
	part := func(n, i, parts int) int { return n*(i+1)/parts - n*i/parts }
	begin, sealed := r.clock.Now(), r.seals()
	sounds, statuses := part(r.Detections, h.Hour-1, r.Hours)-r.Sensors, r.Sensors
	for m := range busyMinutes {
		if err := r.post(ctx, begin.Add(time.Duration(m)*time.Minute), part(sounds, m, busyMinutes), false); err != nil {
			return err
		}
	}
	middle := begin.Add(statusMinute * time.Minute)
	if h.Hour == max(1, r.Hours/3) {
		const standstill = 1e-6 // no window ends, so each nation has one unsealed status at the restart
		if err := errors.Join(r.advance(ctx, middle), r.clock.SetSpeed(standstill),
			r.post(ctx, middle, r.Nations, true)); err != nil {
			return err
		}
		r.stop()
		if err := errors.Join(r.clock.SetSpeed(leastSpeed), r.start(ctx)); err != nil {
			return err
		}
		statuses -= r.Nations
	}
	if err := r.post(ctx, middle, statuses, true); err != nil {
		return err
	}
	if err := r.readBack(ctx, begin, h); err != nil {
		return err
	}
	h.Seals = r.seals() - sealed
	return filepath.Walk(r.net.Dir, func(path string, f fs.FileInfo, err error) error {
		if err == nil && !f.IsDir() && strings.Contains(path, filepath.Join(testnet.DataName, "raw")) {
			h.Disk += f.Size()
		}
		return nil // the stores delete files all the time
	})
}

// seals returns the number of the nations' ordered records, of which nearly all are seals.
func (r *soakRun) seals() (n int) {
	for _, m := range r.nodes[0].Network().Members {
		n += int(m.LastSeq)
	}
	return n
}

// leastSpeed is the speed of the sensors' clock while it waits for the nodes.
const leastSpeed = 2

// advance runs the sensors' clock until the given time, as fast as the ledger follows it.
func (r *soakRun) advance(ctx context.Context, until treaty.Time) error {
	const step, slack = 10 * time.Millisecond, 10 * time.Second
	for r.clock.Now() < until {
		// Without detections, only the heartbeats' seals advance ledger time.
		allowed := r.nodes[0].Member().Ledger().FinalLedgerTime().Add(r.net.Net.Accord.Policy.Heartbeat() + slack)
		speed := float64(min(until, allowed).Sub(r.clock.Now()) / step)
		err := r.clock.SetSpeed(min(max(speed, leastSpeed), sensorio.MaxSpeed))
		sleep.For(ctx, step)
		if err = errors.Join(err, r.clock.SetSpeed(leastSpeed), ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

// post reports n new detections at the given time, and returns when the nodes have acknowledged them.
func (r *soakRun) post(ctx context.Context, at treaty.Time, n int, statuses bool) error {
	const atOnce = 2000
	err := r.advance(ctx, at)
	for ; n > 0 && err == nil; n -= atOnce {
		reports := r.report(r.net.Net.Nations(), min(n, atOnce), r.clock.Now(), statuses)
		if err = testnet.Play(ctx, reports, r.sensorAPI, r.clock, nil); r.Progress != nil {
			r.Progress(int64(r.sent))
		}
	}
	return err
}

// lostAfter is the time after the end of its hour at which a detection that is in no revealed batch counts as lost.
const lostAfter = 10 * time.Minute

// readBack lets the hour from `begin` end, and counts its revealed batches on the nodes' disks.
func (r *soakRun) readBack(ctx context.Context, begin treaty.Time, h *SoakHour) error {
	first, counted := treaty.WindowOf(begin, r.net.Net.Accord.Policy.Window()), map[treaty.Hash]bool{}
	count := func(digest treaty.Hash, b *treaty.Batch) {
		if counted[digest] {
			return
		}
		counted[digest] = true
		h.Detections, h.Batches = h.Detections+len(b.Detections), h.Batches+int64(len(treaty.Encode(b)))
		for i := range b.Detections {
			r.count(&b.Detections[i])
		}
	}
	end := max(begin.Add(time.Hour), r.clock.Now())
	for t := end; t <= end.Add(lostAfter); t = t.Add(time.Minute) {
		if err := r.advance(ctx, t); err != nil {
			return err
		}
		for _, n := range r.nodes { // a node that lags behind the fast clock may have skipped another's batch
			if err := n.Member().Evidence().EachRevealed(first, math.MaxUint64, count); err != nil || r.distinct == r.sent {
				return err
			}
		}
	}
	return nil
}
