package adversary

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"truceline/consensus/tally"
	"truceline/internal/sleep"
	"truceline/node"
	"truceline/node/peer"
	"truceline/treaty"
)

// Glutton uses up its quotas and its allowance with records that make the other nations work, and then falls silent. It
// reaches the limits of the tally only after tally.ShrinkLimits.
type Glutton struct {
	*fuzzer
	from, until treaty.Time
	// firstWindow is the window of all seals that the node makes itself. It lies in 1970, so the Glutton can still seal
	// every window within the horizon.
	firstWindow treaty.Window
	silent      atomic.Bool

	// Only Run uses the remaining fields. They survive a restart of the node.
	done     int // the number of finished steps of the flood
	notices  []treaty.Notice
	finished bool // the ledger has begun to take the last records
}

// NewGlutton returns a Glutton that begins its flood at `from`, and sends its last records at `until`.
func NewGlutton(s Self, from, until treaty.Time) *Glutton {
	g := &Glutton{fuzzer: newFuzzer(s), from: from, until: until}
	g.firstWindow = oneOf[treaty.Window](g.bodies.rng, 1, 1_000)
	return g
}

// Author backdates the node's own seals.
func (g *Glutton) Author(body treaty.Body) treaty.Body {
	if s, ok := body.(*treaty.Seal); ok {
		return &treaty.Seal{Window: g.firstWindow, Prev: s.Prev}
	}
	return body
}

// Out drops every frame once the Glutton is silent.
func (g *Glutton) Out(_ treaty.Nation, _ peer.Class, msg []byte) [][]byte {
	if g.silent.Load() {
		return nil
	}
	return [][]byte{msg}
}

// Postpone keeps a silent Glutton that is the Raft leader from ordering its own records.
func (g *Glutton) Postpone(r *treaty.Record) bool { return g.silent.Load() && r.Nation == g.Nation }

// Run floods the ledger, and falls silent before the other nations answer. The Glutton exceeds its allowance only at
// the end of its period, because at most f nations are paused at once, and its pause would protect the others.
func (g *Glutton) Run(ctx context.Context, h node.AdversaryAPI) error {
	active, cancel := context.WithTimeout(ctx, g.until.Sub(h.Now()))
	defer cancel()
	steps := []func(context.Context, node.AdversaryAPI){g.submitStatements, g.submitIncidents}
	for ; g.done < len(steps) && sleep.For(active, max(time.Second, g.from.Sub(h.Now()))); g.done++ {
		steps[g.done](active, h)
		for g.ownStatus(h).Waiting > 0 && sleep.For(active, time.Second) {
		}
	}
	if ctx.Err() != nil {
		return nil
	}
	g.silent.Store(true)
	if !sleep.For(ctx, max(time.Second, g.until.Sub(h.Now()))) || g.finished {
		return nil
	}
	return g.sendBackdated(ctx, h)
}

// submit returns the id of the record, or zero if the node has refused the body or is stopping.
func submit(ctx context.Context, h node.AdversaryAPI, body treaty.Body) (id treaty.Hash) {
	if r, err := h.Submit(ctx, body); err == nil {
		id = r.ID
	}
	return id
}

// submitStatements exceeds the quotas of the records that people write, and adds some with odd contents.
func (g *Glutton) submitStatements(ctx context.Context, h node.AdversaryAPI) {
	accord := g.Net.Accord
	area := treaty.Circle{Centre: accord.Lines[0].Vertices[0], RadiusM: 1}
	for i := range treaty.MaxFilings + 1 {
		from := []treaty.Time{h.Now(), h.Now().Add(-accord.Policy.Horizon()), 1 << 62}[i%3] + treaty.Time(i)
		notice := treaty.Notice{
			Kind: treaty.ExceptExercise, Party: accord.Parties[i%2].Code, From: from, Until: from.Add(time.Hour),
			Classes: treaty.ExceptExercise.Excusable(), Area: area,
		}
		g.notices = append(g.notices, notice)
		submit(ctx, h, &notice)
	}
	inquiry := func(i int) *treaty.InquiryRequest {
		return &treaty.InquiryRequest{Area: area, From: 1, Until: treaty.Time(1 + i), Question: "?"}
	}
	for i := range treaty.MaxInquiries + 1 {
		submit(ctx, h, inquiry(i))
	}
	for i := range treaty.MaxOpenExhibitBytes/treaty.MaxExhibitFile + 1 {
		submit(ctx, h, &treaty.InquiryExhibit{
			Inquiry: inquiry(0).ID(), File: treaty.Hash{1, byte(i)}, Size: treaty.MaxExhibitFile,
			MediaType: "image/png", Name: "x", Kind: treaty.ExhibitPhoto, Producer: "x",
		})
	}
	for _, p := range accord.Parties {
		submit(ctx, h, &treaty.Request{Party: p.Code, Text: "request"})
	}
	g.readLedger(ctx, h.Observer)
	for range 40 {
		g.mu.Lock()
		body := g.bodies.next(h.Now())
		g.mu.Unlock()
		if _, isSeal := body.(*treaty.Seal); !isSeal { // a seal would use up the old windows
			submit(ctx, h, body)
		}
	}
}

// sealAll seals as many windows as one record may cite, and never reveals them. The first windows pass the horizon
// before the other nations stop waiting for the last.
func (g *Glutton) sealAll(ctx context.Context, h node.AdversaryAPI) (seals []treaty.Hash) {
	policy := &g.Net.Accord.Policy
	// A seal may name its author's last ordered seal, even a rejected one.
	prev := submit(ctx, h, &treaty.Seal{Window: g.firstWindow})
	oldest := treaty.WindowOf(h.Now().Add(25*time.Second-policy.Horizon()), policy.Window())
	newest := treaty.WindowOf(h.Now(), policy.Window()) - 1
	for w := oldest; w <= newest; w++ {
		if len(seals) == edgeSeals {
			w = max(w, newest+1+edgeSeals-treaty.MaxCitedSeals)
		}
		digest := treaty.HashOf(g.noise(32))
		seal := &treaty.Seal{Window: w, Prev: prev, Digest: digest, Root: digest, Count: treaty.MaxDetections}
		prev = submit(ctx, h, seal)
		seals = append(seals, prev)
	}
	return seals
}

const (
	// edgeSeals is the number of seals at either end of the horizon from which the false incidents choose.
	edgeSeals = 8
	// quorumIncidents, divided by the quorum, exceeds a nation's shrunk quotas on a line of four fronts.
	quorumIncidents = 1_530
)

// submitIncidents exceeds the quotas of incidents, of remarks and of BREACH votes.
func (g *Glutton) submitIncidents(ctx context.Context, h node.AdversaryAPI) {
	accord, seals := g.Net.Accord, g.sealAll(ctx, h)
	// An answer that does not confirm an incident repeats its first citation, in the order of the seals' ids.
	expiring := slices.MinFunc(seals[:edgeSeals], treaty.CompareHash)
	fresh := slices.MaxFunc(seals[len(seals)-edgeSeals:], treaty.CompareHash)
	stops := accord.CoverageStops(treaty.DayOf(h.Now()))
	var incidents []treaty.Hash
	for i := range quorumIncidents / g.Net.Q {
		in := &treaty.Incident{Time: h.Now(), Class: treaty.ClassArtillery, Position: stops[i%len(stops)].Beside(1e6)}
		refs := []treaty.Ref{{Seal: expiring, Index: uint32(i)}, {Seal: fresh, Index: uint32(i)}}
		g.mu.Lock()
		switch odd := g.bodies; {
		case i == 0:
			refs = nil
			for _, id := range seals {
				refs = append(refs, treaty.Ref{Seal: id, Index: treaty.MaxDetections - 1})
			}
		case i%20 == 1:
			in.Time = odd.oddTime(in.Time)
		case i%20 == 2:
			in.IncursionFrom, in.Time = accord.Parties[i/20%2].Code, in.Time+treaty.Time(i)
		case i%100 == 3:
			in.Amends = odd.recent(odd.incidents)
		case i%100 == 4:
			refs = []treaty.Ref{{Seal: odd.recent(odd.seals)}} // another nation's detection
		}
		g.mu.Unlock()
		in.Cites = treaty.NewCites(refs)
		incidents = append(incidents, submit(ctx, h, in))
	}
	g.submitVotes(ctx, h, incidents, fresh)
	for range treaty.MaxRemarks + 1 { // the incidents have restored the allowance that the remarks use
		submit(ctx, h, &treaty.Remark{Text: "remark"})
	}
}

// submitVotes attests a BREACH to some incidents, each time with as many detections of a seal as a vote may cite.
func (g *Glutton) submitVotes(ctx context.Context, h node.AdversaryAPI, incidents []treaty.Hash, seal treaty.Hash) {
	for i, id := range incidents[5:14] {
		g.mu.Lock()
		vote := g.bodies.assessment(h.Now(), treaty.Breach, g.Net.Accord.Parties[0].Code, treaty.Cites{{Seal: seal}})
		g.mu.Unlock()
		vote.Clause = g.Net.Accord.Clauses[0].ID
		for k := range treaty.MaxCites {
			vote.Cites[0].Indexes = append(vote.Cites[0].Indexes, uint32((i*treaty.MaxCites+k)%treaty.MaxDetections))
		}
		submit(ctx, h, &treaty.Attestation{Incident: id, Assessment: vote})
	}
}

// sendBackdated ends the Glutton's notices, and exceeds its allowance with incidents that cite unknown seals. It signs
// these records itself, and dates them 1970, so they do not advance ledger time.
func (g *Glutton) sendBackdated(ctx context.Context, h node.AdversaryAPI) error {
	signer, err := g.signer()
	if err != nil {
		return err
	}
	var bodies []treaty.Body
	for _, notice := range g.notices {
		notice.End = true
		bodies = append(bodies, &notice)
	}
	refs := make([]treaty.Ref, treaty.MaxCitedSeals)
	for i := range refs {
		refs[i].Seal = treaty.HashOf(g.noise(32))
	}
	junk := &treaty.Incident{Time: 1, Class: treaty.ClassOther, Cites: treaty.NewCites(refs)}
	bodies = append(bodies, slices.Repeat([]treaty.Body{junk}, 1+tally.MaxAllowance/len(treaty.Encode(junk)))...)
	last := g.ownStatus(h).LastSeq
	for !g.finished { // an outage may lose the records
		for i, body := range bodies {
			r, err := signer.SignRecord(last+1+uint64(i), 1, body)
			if err != nil {
				return err
			}
			for _, to := range g.others() {
				h.Send(to, peer.Records, r.Raw())
			}
		}
		if !sleep.For(ctx, 20*time.Second) {
			return nil
		}
		g.finished = g.ownStatus(h).LastSeq > last
	}
	return nil
}
