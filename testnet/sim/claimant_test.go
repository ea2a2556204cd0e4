package sim

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/internal/sleep"
	"truceline/node"
	"truceline/node/judging/search"
	"truceline/node/peer"
	"truceline/sensorio/ndjson"
	"truceline/treaty"
)

// claimant is an adversary that knows when a shot will be fired. It collects all revealed evidence, and proposes
// incidents according to a script.
type claimant struct {
	w      *World
	me     treaty.Nation
	script func(context.Context, *claimant)
	node.AdversaryAPI

	mu             sync.Mutex
	shot           treaty.Time                 // time of the shot; zero until the scenario starts
	seals          map[treaty.Hash]treaty.Hash // seal ids by batch digest
	batches        map[treaty.Hash]*treaty.Batch
	hollow         treaty.Hash  // digest of its fake seal, which claims many detections but has no batch
	noAttestations bool         // replaces its attestations with remarks
	scriptOnly     bool         // only the script proposes incidents
	withholding    bool         // withholds its batches from now on
	held           []byte       // the first withheld batch
	heldAt         time.Time    // when held was first withheld
	late           bytes.Buffer // detections of its sensors that the script posts later
}

// runClaimant runs a test in which one of four nations is a claimant. The others must find the shot that is fired 40 s
// after the scenario starts.
func runClaimant(t *testing.T, script func(context.Context, *claimant), play func(*World, *claimant)) {
	runClaimantWith(t, nil, script, play)
}

// runClaimantWith is like runClaimant, with a model in place of the judge.
func runClaimantWith(
	t *testing.T, model search.Model, script func(context.Context, *claimant), play func(*World, *claimant),
) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{
			Seed: seed, model: model,
			Hostile: map[int]func(*World, int) node.Tamper{3: func(w *World, i int) node.Tamper {
				return &claimant{
					w: w, me: w.Net.Nations()[i], script: script, seals: map[treaty.Hash]treaty.Hash{},
					batches: map[treaty.Hash]*treaty.Batch{},
				}
			}},
		})
		w.StartAll()
		w.Ready()
		c := w.seats[3].tamper.(*claimant)
		c.mu.Lock()
		c.shot = treaty.TimeOf(time.Now()).Add(41 * time.Second)
		c.mu.Unlock()
		play(w, c)
		w.End()
	})
}

func (c *claimant) Author(b treaty.Body) treaty.Body {
	s, ok := b.(*treaty.Seal)
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, says := b.(*treaty.Attestation); says && c.noAttestations {
		return &treaty.Remark{Text: "nothing"}
	}
	if in, proposes := b.(*treaty.Incident); proposes && c.scriptOnly && in.Class != treaty.ClassOther {
		return &treaty.Remark{Text: "nothing"}
	}
	if _, known := c.seals[c.hollow]; !ok || known || s.Count > 0 {
		return b
	}
	c.hollow = treaty.HashOf([]byte("nothing"))
	seal := &treaty.Seal{Window: s.Window, Prev: s.Prev, Digest: c.hollow, Count: treaty.MaxDetections}
	if c.w.Net.Accord.Policy.SealsHaveRoots() {
		seal.Root = c.hollow
	}
	return seal
}

func (c *claimant) Out(_ treaty.Nation, k peer.Class, m []byte) [][]byte {
	c.keep(k, m)
	c.mu.Lock()
	defer c.mu.Unlock()
	if k != peer.Evidence || !c.withholding {
		return [][]byte{m}
	}
	if c.held == nil {
		c.held, c.heldAt = bytes.Clone(m), time.Now()
	}
	return nil
}

func (c *claimant) In(_ treaty.Nation, k peer.Class, m []byte) bool { c.keep(k, m); return true }

// Serve answers normally until a batch is withheld. From then on it stalls each request almost to its timeout, and
// refuses.
func (c *claimant) Serve(treaty.Nation) bool {
	c.mu.Lock()
	busy := c.held != nil
	c.mu.Unlock()
	if busy {
		time.Sleep(1400 * time.Millisecond)
	}
	return !busy
}

func (c *claimant) Run(ctx context.Context, h node.AdversaryAPI) error {
	c.AdversaryAPI = h
	for c.fired() == 0 {
		if !sleep.For(ctx, 100*time.Millisecond) {
			return nil
		}
	}
	c.script(ctx, c)
	return nil
}

func (c *claimant) fired() treaty.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.shot
}

func (c *claimant) keep(k peer.Class, m []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch k {
	case peer.Records:
		if r, err := treaty.ParseRecord(m); err == nil && r.Seal != nil && r.Seal.Count > 0 {
			c.seals[r.Seal.Digest] = r.ID
		}
	case peer.Evidence:
		if b, err := treaty.DecodeBatch(m); err == nil {
			c.batches[treaty.HashOf(m)] = b
		}
	}
}

// evidence returns all revealed detections that the claimant has seen, in chronological order.
func (c *claimant) evidence() (out []attribution.Evidence) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for d, b := range c.batches {
		for i := range b.Detections {
			if id, ok := c.seals[d]; ok {
				out = append(out, attribution.Evidence{
					Ref: treaty.Ref{Seal: id, Index: uint32(i)}, Nation: b.Nation,
					Detection: &b.Detections[i], Independent: true,
				})
			}
		}
	}
	slices.SortFunc(out, func(a, b attribution.Evidence) int {
		if d := a.Detection.Time.Value.Sub(b.Detection.Time.Value); d != 0 {
			return int(d)
		}
		return a.Ref.Compare(b.Ref)
	})
	return out
}

// wait waits until at least k detections satisfy want, and returns them.
func (c *claimant) wait(ctx context.Context, k int, want func(attribution.Evidence) bool) (found []treaty.Ref) {
	for len(found) < k && sleep.For(ctx, 5*time.Millisecond) {
		found = nil
		for _, e := range c.evidence() {
			if want(e) {
				found = append(found, e.Ref)
			}
		}
	}
	return found
}

func isStatus(e attribution.Evidence) bool { return e.Detection.Status != nil }

// heard returns a filter for the acoustic arrivals within half a minute after t.
func heard(t treaty.Time) func(attribution.Evidence) bool {
	return func(e attribution.Evidence) bool { return within(e.Detection, t) }
}

func within(d *treaty.Detection, t treaty.Time) bool {
	return d.Arrival != nil && d.Time.Value > t && d.Time.Value < t.Add(30*time.Second)
}

// event returns the event that the honest nations' search will find for the shot at the given time.
func (c *claimant) event(at treaty.Time) (best attribution.Event) {
	j, err := attribution.New(attribution.Config{Net: c.w.Net})
	if err != nil {
		panic(err)
	}
	for _, e := range j.Associate(c.evidence()) {
		if e.Time > at.Add(-3*time.Second) && len(e.Members) > len(best.Members) {
			best = e
		}
	}
	return best
}

// propose proposes an incident, backdated by more than the nations wait for evidence.
func (c *claimant) propose(ctx context.Context, amends treaty.Hash, cites ...treaty.Ref) treaty.Hash {
	r, err := c.Submit(ctx, &treaty.Incident{
		Time: c.Now().Add(-70 * time.Second), Class: treaty.ClassOther,
		Amends: amends, Cites: treaty.NewCites(cites),
	})
	if err != nil {
		if ctx.Err() == nil {
			c.w.t.Error(err)
		}
		return treaty.Hash{}
	}
	return r.ID
}

// report posts an observer's report so vague that it matches any shot within minutes.
func (c *claimant) report(ctx context.Context) {
	line, err := ndjson.Encode(&treaty.Detection{
		Sensor: "post", Modality: treaty.ModalityHuman, Mode: treaty.ModeSimulated, Class: treaty.ClassUndetermined,
		Time: treaty.TimeQuantity{Value: c.Now(), SigmaNs: 1e9}, TimeSource: treaty.TimeGNSS, Trust: treaty.TrustManual,
		Confidence: 500_000,
		Pose: treaty.Pose{
			Position: treaty.Position{LatE7: 452_000_000, LonE7: 615_000_000, HAEmm: 120_000},
			SigmaMm:  10_000,
		},
		Human: &treaty.HumanReport{
			Means: "STATIC", Observation: "HEARD", CountMin: 1, CountMax: 1,
			Azimuth: &treaty.Angle{SigmaUrad: 3_000_000},
		},
	})
	if err == nil {
		err = c.Post(ctx, append(line, '\n'))
	}
	if err != nil && ctx.Err() == nil {
		c.w.t.Error(err)
	}
}
