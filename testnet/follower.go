package testnet

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"filippo.io/torchwood"

	"truceline/consensus/tally"
	"truceline/internal/nodehttp"
	"truceline/node/observe"
	"truceline/publish/standing"
	"truceline/treaty"
)

// Sighting is a verdict, with the time at which a node first showed it as FINAL.
type Sighting struct {
	observe.VerdictView
	// Final is the time, on the nodes' sensor clock, at which a node first showed the verdict as FINAL. From is that
	// node's nation.
	Final treaty.Time
	From  treaty.Nation
}

// Case is one incident with its attestations and verdict, read from the ledger's FINAL entries.
type Case struct {
	ID       treaty.Hash
	Seen     treaty.Time // when this process first read the incident, on the sensor clock
	Incident treaty.Incident
	Proposer treaty.Nation
	// Attested holds the nations' attestations in ledger order.
	Attested []Said
	// Verdict is the latest verdict, or nil while the incident is open.
	Verdict *treaty.Verdict
}

// Said is the finding that one nation has attested.
type Said struct {
	Nation  treaty.Nation
	Finding treaty.Finding
	Party   treaty.Party
}

// Follower observes a network over HTTP. It reads verdicts from the event streams of several nodes, and incidents from
// one node's ledger.
type Follower struct {
	net     *treaty.Network
	clients []*Client
	now     func() treaty.Time
	changed func()

	mu       sync.Mutex
	verdicts map[treaty.Hash]*Sighting
	order    []treaty.Hash
	cases    map[treaty.Hash]*Case
	opened   []treaty.Hash
	// `tally` replays the ledger's entries, without verifying them, to find the open incidents.
	tally *tally.State
	read  uint64 // number of ledger entries read
}

// maxStreams limits the number of nodes from which a Follower streams verdicts. One stream is enough. With several, a
// verdict counts as FINAL when the first stream delivers it.
const maxStreams = 4

// Follow returns a Follower. After each update the Follower calls `changed`, unless it is nil, from one of its own
// goroutines.
func Follow(net *treaty.Network, clients []*Client, now func() treaty.Time, changed func()) *Follower {
	if changed == nil {
		changed = func() {}
	}
	return &Follower{
		net: net, clients: clients, now: now, changed: changed,
		verdicts: map[treaty.Hash]*Sighting{}, cases: map[treaty.Hash]*Case{}, tally: tally.New(net),
	}
}

// Run follows the network until ctx ends. It tolerates nodes that stop and restart.
func (f *Follower) Run(ctx context.Context) {
	var wg sync.WaitGroup
	for _, c := range f.clients[:min(maxStreams, len(f.clients))] {
		wg.Go(func() { f.stream(ctx, c) })
	}
	wg.Go(func() { f.tail(ctx) })
	wg.Wait()
}

func (f *Follower) stream(ctx context.Context, c *Client) {
	last := int64(0) // entry 0 is never a verdict, so this skips none
	for ctx.Err() == nil {
		// A broken stream resumes after the last verdict received.
		_ = c.Stream(ctx, last, func(v observe.VerdictView) {
			last = int64(v.Index)
			f.addVerdict(c.Nation, v)
		})
		if pause(ctx, 300*time.Millisecond) != nil {
			return
		}
	}
}

func (f *Follower) addVerdict(from treaty.Nation, v observe.VerdictView) {
	f.mu.Lock()
	_, known := f.verdicts[v.ID]
	if !known {
		f.verdicts[v.ID] = &Sighting{VerdictView: v, Final: f.now(), From: from}
		f.order = append(f.order, v.ID)
	}
	f.mu.Unlock()
	if !known {
		f.changed()
	}
}

// tail polls one node for new FINAL entries. After an error it moves on to the next node.
func (f *Follower) tail(ctx context.Context) {
	at := 0
	for ctx.Err() == nil {
		c := f.clients[at%len(f.clients)]
		fresh, err := f.readNewEntries(ctx, c)
		if err != nil && !nodehttp.IsNotFound(err) {
			at++
		}
		if fresh {
			f.changed()
		}
		if pause(ctx, 250*time.Millisecond) != nil {
			return
		}
	}
}

func (f *Follower) readNewEntries(ctx context.Context, c *Client) (fresh bool, err error) {
	size, err := checkpointSize(ctx, c)
	f.mu.Lock()
	from := f.read
	f.mu.Unlock()
	if err != nil || size <= from {
		return false, err
	}
	entries, err := c.Entries(ctx, from, size, size)
	if err != nil {
		return false, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, e := range entries {
		if f.applyEntry(e) {
			fresh = true
		}
	}
	f.read = size
	return fresh, nil
}

// applyEntry updates the incidents in f.cases with one ledger entry, and reports whether they changed. The entry is not
// verified, because the incidents are only displayed.
func (f *Follower) applyEntry(e []byte) bool {
	if treaty.IsVerdict(e) {
		v, err := f.net.ParseVerdict(e)
		if err != nil || f.cases[v.Incident] == nil {
			return false
		}
		f.cases[v.Incident].Verdict = v
		return true
	}
	r, err := treaty.ParseRecord(e)
	if err != nil {
		return false // not a record, for example a consultation
	}
	if got := f.tally.Apply(r); !got.Taken || got.Rejected != "" {
		return false // for example a second proposal for the same event
	}
	switch {
	case r.Incident != nil:
		f.cases[r.ID] = &Case{ID: r.ID, Seen: f.now(), Incident: *r.Incident, Proposer: r.Nation}
		f.opened = append(f.opened, r.ID)
		return true
	case r.Attestation != nil && f.cases[r.Attestation.Incident] != nil:
		c, a := f.cases[r.Attestation.Incident], &r.Attestation.Assessment
		c.Attested = append(c.Attested, Said{r.Nation, a.Finding, a.Party})
		return true
	}
	return false
}

// Cases returns the incidents so far, oldest first.
func (f *Follower) Cases() []Case {
	f.mu.Lock()
	defer f.mu.Unlock()
	out := make([]Case, 0, len(f.opened))
	for _, id := range f.opened {
		c := *f.cases[id]
		c.Attested = slices.Clone(c.Attested)
		out = append(out, c)
	}
	return out
}

// Verdicts returns the verdicts so far, in the order in which they were seen.
func (f *Follower) Verdicts() []Sighting {
	f.mu.Lock()
	defer f.mu.Unlock()
	out := make([]Sighting, 0, len(f.order))
	for _, id := range f.order {
		out = append(out, *f.verdicts[id])
	}
	return out
}

// Open returns the number of incidents that await their first verdict, and the ledger time, as of the entries read so
// far.
func (f *Follower) Open() (incidents int, ledger treaty.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.tally.Incidents()), f.tally.LedgerTime()
}

// waiting returns the incidents that await their first verdict.
func (f *Follower) waiting() []tally.IncidentView {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.tally.Incidents()
}

// Standing returns the verdicts that currently stand. It omits superseded verdicts. It also omits an INCONCLUSIVE
// verdict if another verdict on the same event remains in force. If a verdict only confirms earlier ones, its
// Sighting.Final is set to the time at which the earliest of those verdicts became FINAL.
func Standing(all []Sighting) []Sighting {
	byID := map[treaty.Hash]Sighting{}
	var verdicts standing.Set
	for _, s := range all {
		byID[s.ID] = s
		verdicts.Add(s.ID, s.Verdict)
	}
	var out []Sighting
	for _, s := range all {
		if verdicts.Superseded(s.ID) || !s.YieldsTo.IsZero() {
			continue
		}
		for prev, ok := byID[s.Verdict.Amends]; ok; prev, ok = byID[prev.Verdict.Amends] {
			if !standing.ChangeBy(prev.Verdict, s.Verdict).Stands() {
				break // the earlier verdict differs, so its time does not count
			}
			s.Final = prev.Final
		}
		out = append(out, s)
	}
	return out
}

// checkpointSize returns the size of a node's latest cosigned checkpoint, without verifying it.
func checkpointSize(ctx context.Context, c *Client) (uint64, error) {
	note, err := c.Checkpoint(ctx)
	if err != nil {
		return 0, err
	}
	text, _, ok := cutNote(note)
	if !ok {
		return 0, treaty.ErrMalformed
	}
	cp, err := torchwood.ParseCheckpoint(text)
	if err != nil || cp.N < 0 {
		return 0, errors.Join(treaty.ErrMalformed, err)
	}
	return uint64(cp.N), nil
}
