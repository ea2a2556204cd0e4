package people

import (
	"slices"
	"strconv"
	"time"

	"truceline/internal/sleep"
	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/plot"
	"truceline/testnet/sim/internal/promise"
	"truceline/treaty"
)

// correctEvent waits for a barrage's further rounds. Officers then withdraw its last round or its whole event, or
// inquire into the event.
func (p person) correctEvent(act *plot.Act, first verdict) {
	if !p.pause(45*time.Second, 2*time.Minute) {
		return
	}
	nations, last := p.honestNations(), first
	for _, v := range p.breachesOfEvent(nations[0], first.ID) {
		if p.Plot.ActOf(v.Verdict) == act {
			last = v
		}
	}
	if last.ID != first.ID && p.chance(0.3) {
		for _, k := range nations {
			p.spawn(func(p person) { p.withdraw(k, last, 0) })
		}
		return
	}
	if p.accord().Net.Accord.Policy.CorrectsEvents() && p.chance(0.6) {
		q := inquiry{act: act, clause: last.Clause, doubts: []treaty.Finding{treaty.NoBreach}[:min(1, p.IntN(3))]}
		p.hold(q, []string{last.ID.String(), "--event", "--question", "Who fired?" + promise.WholeEvent})
		return
	}
	for _, k := range nations[:p.around(p.accord().Net.Q, len(nations))] {
		p.spawn(func(p person) { p.withdrawEvent(k, last) })
	}
}

// breachesOfEvent returns the standing breaches of a verdict's event, as a nation's own node shows them.
func (p person) breachesOfEvent(k treaty.Nation, id treaty.Hash) []verdict {
	event, _ := access.JSON[struct{ Verdicts []verdict }](
		p.Tools.GetAsAdministrator(p.ctx, k, "/ledger/v1/events/"+id.String()))
	return slices.DeleteFunc(event.Verdicts, func(v verdict) bool { return v.Outcome != treaty.Breach })
}

func (p person) withdrawEvent(k treaty.Nation, v verdict) {
	if !p.pause(time.Second, 30*time.Second) {
		return
	}
	breaches := p.breachesOfEvent(k, v.ID)
	for _, b := range breaches {
		for _, id := range append(b.Replaces, b.ID) {
			p.Checker.Stating(k, id)
		}
	}
	if len(breaches) == 0 {
		return
	}
	command := []string{"verdict", "withdraw", v.ID.String(), "--event", "--text", "It was a quarry."}
	if _, err := p.sign(k, append(command, p.inLedgerOf(k, v)...)...); err == nil {
		p.Checker.WithdrewEvent(k, v.ID)
		p.Say("%s withdraws its support for the event of verdict %s", k, v.ID.Short())
	}
}

// recant has the given nations retract their exhibits once an inquiry has found a breach. Sometimes the nations then
// withdraw that breach.
func (p person) recant(q inquiry, filers []treaty.Nation) {
	f, pending := caseFile{}, true
	for pending {
		f, pending = p.look(filers[0], q, 15*time.Second, 30*time.Second)
	}
	if f.Decision.Verdict == nil || f.Decision.Outcome != treaty.Breach {
		return
	}
	// The doubt may arise only under the successor.
	if next := p.Plot.InForce(p.Plot.End); next != p.accord() && p.chance(0.7) &&
		!sleep.For(p.ctx, next.From.Sub(now())+2*time.Minute) {
		return
	}
	for _, x := range f.Exhibits {
		if !slices.Contains(filers, x.Nation) {
			continue
		}
		_, ok := p.insist(x.Nation, "inquiry", "retract", q.id, x.ID.String(), "--text", promise.Confidential, "--yes")
		if ok {
			p.Say("%s retracts its exhibit in inquiry %.12s", x.Nation, q.id)
		}
	}
	if q.act.Kind != plot.Column && p.chance(0.25) {
		breach := verdict{ID: f.Decision.ID, Verdict: f.Decision.Verdict}
		for _, k := range p.honestNations() {
			p.spawn(func(p person) { p.withdraw(k, breach, 15*time.Second) })
		}
	}
}

// countTheDeadIn has f or more nations report an act's dead as soon as the inquiry into it has opened.
func (p person) countTheDeadIn(q inquiry) {
	nations := p.honestNations()
	if _, pending := p.look(nations[0], q, 10*time.Second, 20*time.Second); !pending {
		return
	}
	for _, k := range nations[:p.around(p.accord().Net.F+1, len(nations))] {
		p.Checker.ReportingHarm(k, q.act, q.act.Killed)
		_, ok := p.insist(k, "node", "harm", q.id, "--killed", strconv.Itoa(q.act.Killed), "--source", "own-medics")
		if ok {
			p.Say("%s reports %d dead in inquiry %.12s", k, q.act.Killed, q.id)
		}
	}
}
