package judging

import (
	"bytes"
	"log/slog"
	"slices"
	"sync/atomic"

	"truceline/consensus/tally"
	"truceline/node/judging/internal/incursion"
	"truceline/treaty"
)

// incursions keeps the contested ground that is not in this accord's ledger: this node's own counts, and the ground
// that was contested under the predecessor. Both outlast their evidence, so they are stored.
type incursions struct {
	cfg     *Config
	queue   incursion.Queue               // only the pipeline's goroutine uses it
	counter *incursion.Counter            // only the running search uses it
	carried func() []treaty.CountedNotice // the predecessor's notices
	state   atomic.Pointer[groundState]
	stored  []byte // the encoded state on disk
}

// groundState is immutable.
type groundState struct {
	Counts    []incursion.Count `cbor:"1,keyasint,omitempty"`
	Inherited treaty.Contests   `cbor:"2,keyasint,omitempty"`
	// Superseded holds the inherited contests whose verdicts this accord has superseded.
	Superseded treaty.Contests `cbor:"3,keyasint,omitempty"`
}

func newIncursions(cfg *Config) *incursions {
	g := &incursions{cfg: cfg, counter: incursion.New(cfg.Net, nil), stored: treaty.Encode(groundState{})}
	g.state.Store(new(groundState))
	return g
}

// load reads the stored state. A corrupt value is logged and ignored, because the other nations still withhold their
// votes from an accusation.
func (g *incursions) load() error {
	raw, err := g.cfg.Store.ContestedGround()
	if err != nil || raw == nil {
		return err
	}
	s := new(groundState)
	if err := treaty.DecodeStored(raw, s); err != nil {
		g.cfg.Log.Error("the stored incursions are corrupt", slog.Any("error", err))
		return nil
	}
	g.state.Store(s)
	g.counter, g.stored = incursion.New(g.cfg.Net, s.Counts), raw
	return nil
}

// publish stores a new state if it differs. After a failed write, the next call tries again.
func (g *incursions) publish(s groundState) {
	if raw := treaty.Encode(s); !bytes.Equal(raw, g.stored) {
		if err := g.cfg.Store.PutContestedGround(raw); err != nil {
			g.cfg.Log.Error("the incursions cannot be stored", slog.Any("error", err))
		} else {
			g.stored = raw
		}
	}
	g.state.Store(&s)
}

// input returns the evidence for the next count, up to the given window.
func (g *incursions) input(through treaty.Window) incursion.Input {
	in := incursion.Input{
		Plots: g.queue.Take(through), Now: through.End(g.cfg.Net.Accord.Policy.Window()), Facts: new(treaty.LedgerFacts),
	}
	if len(in.Plots) > 0 {
		g.cfg.Tally(func(s *tally.State) { in.Facts = s.Facts(in.Now) })
		in.Facts.Carried = g.carried()
	}
	in.Facts.Contested = g.recorded()
	return in
}

// counted adopts the worker's counts.
func (g *incursions) counted(counts []incursion.Count) {
	s := *g.state.Load()
	s.Counts = counts
	g.publish(s)
}

// inherit copies the contested ground from this nation's node under the predecessor, for as long as that node runs.
func (g *incursions) inherit(final treaty.Time) {
	follows := g.cfg.Net.Accord.Follows
	if follows.IsZero() {
		return
	}
	s := *g.state.Load()
	if b := g.cfg.ownNodeIn(follows, 0); b != nil { // without a time of change, it does not wait for notices
		s.Inherited = slices.Clone(b.contested)
		for i := range s.Inherited {
			s.Inherited[i].Reversible = false // this accord's tally does not know that ground
		}
	}
	var closed []treaty.Hash
	g.cfg.Tally(func(t *tally.State) { closed = t.ClosedVerdicts() })
	s.Inherited = slices.DeleteFunc(slices.Clone(s.Inherited), func(c treaty.Contest) bool {
		if slices.Contains(closed, c.Verdict) && s.Superseded.Index(c.Verdict) < 0 {
			c.Until, c.ClosedAt, c.Inert = final, final, g.cfg.Net.Accord.Policy.RestoresBreaches()
			s.Superseded = append(slices.Clip(s.Superseded), c)
		}
		return s.Superseded.Index(c.Verdict) >= 0 || c.Until != 0 && final.Sub(c.Until) > treaty.ContestLife
	})
	g.publish(s)
}

// recorded returns the contests of the predecessors and of the ledger.
func (g *incursions) recorded() (all treaty.Contests) {
	s := g.state.Load()
	g.cfg.Tally(func(t *tally.State) { all = t.Contests() })
	g.markReversible(all)
	return slices.Concat(s.Inherited, s.Superseded, all)
}

func (g *incursions) contested() treaty.Contests {
	recorded := g.recorded()
	all := incursion.Contested(g.state.Load().Counts, recorded)
	if g.cfg.Net.Accord.Forbids(treaty.ActIncursion) { // otherwise a count never enters the ledger
		g.markReversible(all[len(recorded):])
	}
	return all
}

func (g *incursions) markReversible(contests treaty.Contests) {
	for i := range contests {
		contests[i].Reversible = g.cfg.Net.Accord.Policy.RestoresBreaches()
	}
}

// covers reports whether an incursion's count includes the people and vehicles at a time and place.
func (g *incursions) covers(t treaty.Time, p treaty.Position) bool {
	return slices.ContainsFunc(g.state.Load().Counts, func(k incursion.Count) bool { return k.Contains(t, p) })
}

// Contested returns the ground on which this node does not accuse an invaded party, including contests that have ended
// recently. It is safe for concurrent use.
func (p *Pipeline) Contested() treaty.Contests { return p.finder.incursions.contested() }
