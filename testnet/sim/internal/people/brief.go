package people

import (
	"slices"
	"strconv"
	"time"

	"truceline/internal/sleep"
	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// followBrief plays the honest officers of a brief plot. They are diligent, so that the checker can demand a result.
func (p person) followBrief() {
	b := p.Plot.Brief
	p.chatter(b.Healed)
	if b.Withdrawal != 0 {
		p.withdrawBreach(b.Withdrawal)
	}
	if b.Inquired == nil && b.Round.Killed == 0 {
		return
	}
	// A node counts a flood only since its start, so the reports of harm come after the last power cut.
	for _, f := range p.Plot.Faults {
		if f.Cue == "" {
			sleep.For(p.ctx, f.Until.Sub(now()))
		}
	}
	verdicts := p.awaitVerdicts("", now().Add(p.Plot.Limit()))
	if b.Inquired != nil {
		p.inquireInSteps(b.Inquired)
	}
	if b.Round.Killed > 0 && verdicts != nil {
		first, killed := verdicts[len(verdicts)-1].ID.String(), strconv.Itoa(b.Round.Killed)
		for _, k := range p.honestNations()[:p.accord().Net.F+1] {
			p.Checker.ReportingHarm(k, b.Round, b.Round.Killed)
			p.insist(k, "node", "harm", first, "--killed", killed, "--source", "own-medics")
		}
	}
}

// chatter has the honest nations file remarks, so that every fault meets records that are under way. At the end each
// nation files one more, however long its node takes to accept that.
func (p person) chatter(healed treaty.Time) {
	for now() < healed.Add(plot.BusyFor) && sleep.For(p.ctx, time.Duration(p.Int64N(int64(800*time.Millisecond)))) {
		p.Remark(p.ctx, p.honestNations()[0])
	}
	for _, k := range p.honestNations() {
		for !p.Remark(p.ctx, k) && sleep.For(p.ctx, time.Second) {
		}
	}
}

// awaitVerdicts returns the verdicts that match a query, newest first, or nil if there is none by the given time.
func (p person) awaitVerdicts(query string, until treaty.Time) []verdict {
	for now() < until && sleep.For(p.ctx, 2*time.Second) {
		list, _ := access.JSON[struct{ Verdicts []verdict }](
			p.Tools.GetLedger(p.ctx, p.honestNations()[0], p.accord().Net.Digest, "/v1/verdicts?limit=500"+query))
		if len(list.Verdicts) > 0 {
			return list.Verdicts
		}
	}
	return nil
}

// withdrawBreach has a quorum of honest nations withdraw the newest breach, from the given time on.
func (p person) withdrawBreach(from treaty.Time) {
	sleep.For(p.ctx, from.Sub(now()))
	if breaches := p.awaitVerdicts("&outcome=BREACH", p.Plot.End); breaches != nil {
		for _, k := range p.honestNations()[:p.accord().Net.Q] {
			p.withdraw(k, breaches[0], 0)
		}
		p.Cue(p.honestNations()[0], plot.OnWithdrawal)
	}
}

// inquireInSteps has every honest nation find a breach on one exhibit, which is a source too few, and then on two.
func (p person) inquireInSteps(act *plot.Act) {
	nations, q := p.honestNations(), inquiry{act: act, clause: "1"}
	requested, ok := p.insist(nations[0], slices.Concat([]string{"inquiry", "open", "--question", "Who fired?"},
		areaOf(act))...)
	if !ok {
		return
	}
	q.id = requested.Inquiry.String()
	for _, k := range nations[1:][:p.accord().Net.F] {
		p.insist(k, "inquiry", "join", q.id)
	}
	for filed, filer := range nations[:2] {
		p.look(filer, q, 20*time.Second, 40*time.Second)
		p.addExhibit(filer, q)
		for _, k := range nations {
			for done := false; !done; {
				f, pending := p.look(k, q, 20*time.Second, 40*time.Second)
				sources := p.honestSources(f)
				done = !pending || len(sources) > 2*filed && p.accuse(k, q, f, act.Party, sources...)
			}
		}
	}
}
