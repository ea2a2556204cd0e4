package testnet

import (
	"context"
	"sync"
	"time"

	"truceline/node"
	"truceline/node/peer"
	"truceline/testnet/adversary"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// artilleryClause is the clause that a gun breaks under the accord of a scenario.
const artilleryClause = "1.3"

// A liar is a node.Tamper that accuses a party of an invented shot, and denies a real one.
type liar struct {
	adversary.All // no behaviours, so the inherited methods change nothing

	mu               sync.Mutex
	nation           treaty.Nation
	invented, hidden scenario.Event
	evidence         []treaty.Ref // the liar's sealed detections of the invented shot; may hold duplicates
	accusation       *treaty.Attestation
}

func (l *liar) instruct(nation treaty.Nation, invented, hidden scenario.Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.nation, l.invented, l.hidden = nation, invented, hidden
}

// misdate dates the sounds of a shot early, and states so large an error that a fit does not discard them.
func misdate(reports []scenario.Timed, shot scenario.Event) {
	const early, statedError = 600 * time.Millisecond, 150 * time.Millisecond
	for i := range reports {
		if d := &reports[i].Detection; d.Arrival != nil && d.Time.Value > shot.Time && d.Time.Value <= shot.LastArrival {
			d.Time = treaty.TimeQuantity{Value: d.Time.Value.Add(-early), SigmaNs: int64(statedError)}
		}
	}
}

// Out collects references to the detections that the lying nation seals after the time of the invented shot. It changes
// no message.
func (l *liar) Out(_ treaty.Nation, class peer.Class, msg []byte) [][]byte {
	if class != peer.Records {
		return [][]byte{msg}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	r, err := treaty.ParseRecord(msg)
	if err == nil && r.Seal != nil && r.Nation == l.nation && r.Time > l.invented.Time && l.accusation == nil {
		for i := range r.Seal.Count {
			l.evidence = append(l.evidence, treaty.Ref{Seal: r.ID, Index: i})
		}
	}
	return [][]byte{msg}
}

// Run proposes the invented shot and attests a breach, as soon as the false detections are sealed.
func (l *liar) Run(ctx context.Context, api node.AdversaryAPI) error {
	for pause(ctx, 100*time.Millisecond) == nil {
		l.mu.Lock()
		shot, evidence := l.invented, l.evidence
		l.mu.Unlock()
		if len(evidence) > 0 && api.Now() > shot.LastArrival {
			return l.accuse(ctx, api, shot, treaty.NewCites(evidence))
		}
	}
	return nil
}

func (l *liar) accuse(ctx context.Context, api node.AdversaryAPI, shot scenario.Event, cites treaty.Cites) error {
	incident := &treaty.Incident{Time: shot.Time, Position: shot.Position, Class: shot.Class, Cites: cites}
	r, err := api.Submit(ctx, incident)
	if err != nil {
		return err
	}
	a := &treaty.Attestation{Incident: r.ID, Assessment: treaty.Assessment{
		Finding: treaty.Breach, Party: shot.Party, Clause: artilleryClause, Class: shot.Class,
		Time: shot.Time, Position: shot.Position, Covariance: treaty.Covariance{EE: 1e8, NN: 1e8},
		Likelihood: treaty.Certain, Confidence: treaty.ConfidenceHigh, Control: treaty.PartyOdds{A: treaty.Certain},
		Cites: cites,
	}}
	l.mu.Lock()
	l.accusation = a
	l.mu.Unlock()
	_, err = api.Submit(ctx, a)
	return err
}

// Author replaces the node's honest attestations: it attests a breach for the invented shot, and NO_BREACH for the
// hidden one.
func (l *liar) Author(body treaty.Body) treaty.Body {
	l.mu.Lock()
	defer l.mu.Unlock()
	honest, ok := body.(*treaty.Attestation)
	switch {
	case !ok:
	case l.accusation != nil && honest.Incident == l.accusation.Incident:
		return l.accusation
	case honest.Assessment.Time.Sub(l.hidden.Time).Abs() < 5*time.Second:
		denial := *honest
		denial.Assessment.Finding, denial.Assessment.Party, denial.Assessment.Clause = treaty.NoBreach, "", ""
		return &denial
	}
	return body
}
