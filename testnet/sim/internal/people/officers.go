package people

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"truceline/internal/sleep"
	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/plot"
	"truceline/testnet/sim/internal/promise"
	"truceline/treaty"
)

// verdict is a verdict as commands print it.
type verdict struct {
	ID              treaty.Hash
	*treaty.Verdict `json:"verdict"`
}

// watchVerdicts polls the latest breaches, and has officers react to the first breach of each act.
func (p person) watchVerdicts() {
	handled := map[*plot.Act]bool{}
	for p.pause(10*time.Second, 30*time.Second) {
		var list struct{ Verdicts []verdict }
		site := p.Tools.Sites[p.honestNations()[0]]
		_ = p.Tools.Run(p.ctx, &list, "verdict", "list", "--outcome", "BREACH", "--limit", "40", "--from", site.Public)
		for _, v := range slices.Backward(list.Verdicts) {
			if act := p.Plot.ActOf(v.Verdict); act != nil && !handled[act] {
				handled[act] = true
				p.Say("verdict %s is public: BREACH by %s at %s", v.ID.Short(), v.Party, plot.Clock(v.Time))
				// Each act has its own generator, so that the reaction does not depend on which poll finds the verdict.
				p.person(p.ctx, 1+uint64(slices.Index(p.Plot.Acts, act))).react(act, v)
			}
		}
	}
}

func (p person) react(act *plot.Act, v verdict) {
	switch {
	case act.Party == "" || p.chance(0.1):
		p.everyNation(func(p person, k treaty.Nation) { p.withdraw(k, v) })
	case p.chance(0.3):
		p.inquire(act, v.Clause, v.ID.String())
	}
	if act.Killed > 0 {
		p.everyNation(func(p person, k treaty.Nation) { p.reportHarm(k, act, v.ID) })
	}
	for k := range p.Plot.Hostile {
		p.spawn(func(p person) { p.obstruct(k, v) })
	}
}

// reportHarm reports the number of people that an act killed. An act such as a barrage has many verdicts, and officers
// cannot know which round killed them. So the report names one of those verdicts at random.
func (p person) reportHarm(k treaty.Nation, act *plot.Act, first treaty.Hash) {
	if p.chance(0.2) || !p.pause(20*time.Second, 3*time.Minute) {
		return
	}
	event, err := access.JSON[struct{ Verdicts []verdict }](p.Tools.GetPublic(p.ctx, k, "/v1/events/"+first.String()))
	if err != nil {
		return
	}
	n := len(event.Verdicts)
	under, killed := event.Verdicts[[]int{0, min(1, n-1), p.IntN(n)}[p.IntN(3)]], act.Killed
	if p.Plot.IsHostile(k) {
		killed += p.IntN(10)
	}
	p.Checker.ReportingHarm(k, act, killed)
	report := []string{"node", "harm", under.ID.String(), "--killed", strconv.Itoa(killed), "--source", "own-patrol"}
	if _, ok := p.insist(k, append(report, p.inLedgerOf(k, under)...)...); ok {
		p.Say("%s reports %d dead under verdict %s", k, killed, under.ID.Short())
	}
}

// withdraw usually withdraws nation k's support for a verdict. Sometimes it does nothing, so that some withdrawals fall
// short of a quorum.
func (p person) withdraw(k treaty.Nation, v verdict) {
	if p.chance(0.15) || !p.pause(20*time.Second, 2*time.Minute) {
		return
	}
	p.Checker.Stating(k, v.ID)
	withdrawal := []string{"verdict", "withdraw", v.ID.String(), "--text", "Our patrol found no firing position."}
	if _, err := p.sign(k, append(withdrawal, p.inLedgerOf(k, v)...)...); err == nil {
		p.Say("%s withdraws its support for verdict %s", k, v.ID.Short())
	}
}

// inLedgerOf returns the command-line flags that send a statement on verdict v to the previous accord's node. It
// returns nil unless v belongs to that accord, and that accord is still running.
func (p person) inLedgerOf(k treaty.Nation, v verdict) []string {
	// A rehearsal ends the previous accord without the usual notice of 31 days. So officers stop using that accord's
	// node this long before it ends.
	const closing = 20 * time.Second
	if a := p.accord(); v.Time < a.From && now() < a.Judged.Add(-closing) {
		return []string{"--operator", p.Tools.Sites[k].Operator + "/accords/" + a.Before.Net.Digest.String()}
	}
	return nil
}

// obstruct plays a hostile officer's reaction to a breach. The officer's commands must all remain without effect.
func (p person) obstruct(k treaty.Nation, v verdict) {
	if !p.pause(time.Second, 20*time.Second) {
		return
	}
	switch p.IntN(3) {
	case 0:
		_, _ = p.sign(k, "verdict", "withdraw", v.ID.String(), "--text", "It never happened.")
	case 1:
		_, _ = p.sign(k, "consultation", "ask", "--party", string(plot.Other(v.Party)), "--text", "They began it.")
	case 2:
		_, _ = p.sign(k, p.noticeCommand(v.Party, p.Plot.Start, p.Plot.End)...)
	}
}

// review plays the officer of the one nation whose assessments need an officer's review. An honest officer approves the
// assessments, with one command for each event. A hostile officer declines or changes each assessment.
func (p person) review() {
	k := p.Plot.Reviewer
	for k != "" && p.pause(10*time.Second, 40*time.Second) {
		var waiting []struct{ Incident, Event treaty.Hash }
		_ = p.Tools.RunAt(p.ctx, k, &waiting, "node", "review", "list")
		decided := map[treaty.Hash]bool{}
		for _, item := range waiting {
			decision, id := []string{"approve"}, item.Event
			if p.Plot.IsHostile(k) {
				decision, id = [][]string{{"decline"}, {"change", "--finding", "NO_BREACH"}}[p.IntN(2)], item.Incident
			}
			if decided[id] {
				continue
			}
			decided[id] = true
			_, _ = p.sign(k, slices.Concat([]string{"node", "review"}, decision,
				[]string{id.String(), "--officer", "Duty officer", "--why", "I have read the case."})...)
		}
	}
}

// followActs has officers react to the acts that they learn of without sensors: exercises and deep strikes.
func (p person) followActs() {
	for _, act := range p.Plot.Acts {
		p.spawn(func(p person) {
			switch act.Kind {
			case plot.Exercise:
				if sleep.For(p.ctx, act.At.Add(-plot.ExerciseAnnounced).Sub(now())) {
					p.announce(act)
				}
			case plot.DeepStrike:
				if sleep.For(p.ctx, act.At.Sub(now())+10*time.Second) {
					lat, lon := act.Place.Degrees()
					p.inquire(act, "7", "--place", fmt.Sprintf("%.5f,%.5f", lat, lon),
						"--since", stamp(act.At.Add(-time.Minute)), "--until", stamp(now()))
				}
			}
		})
	}
}

// announce has f+1 nations file the notice of an exercise.
func (p person) announce(act *plot.Act) {
	from := treaty.TimeOf(act.At.Std().Add(-20 * time.Second).Truncate(time.Second))
	notice := promise.Notice{Party: act.Party, From: from, Until: from.Add(3 * time.Minute)}
	defer func() { p.Checker.Announced(notice) }()
	nations := p.honestNations()[:p.accord().Net.F+1]
	filed, ok := p.insist(nations[0], p.noticeCommand(notice.Party, notice.From, notice.Until)...)
	if !ok || !p.pause(3*time.Second, 6*time.Second) {
		return
	}
	for _, k := range nations[1:] {
		p.insist(k, "node", "notice", "join", filed.Notice.String())
	}
	p.pause(5*time.Second, 10*time.Second)
	var list []struct {
		ID     treaty.Hash
		Covers treaty.Time
	}
	_ = p.Tools.RunAt(p.ctx, nations[0], &list, "node", "notice", "list")
	for _, item := range list {
		if item.ID == filed.Notice {
			notice.Covers = item.Covers
		}
	}
	p.Say("%v announce an exercise of %s until %s; it counts from %s", nations, notice.Party, plot.Clock(notice.Until),
		plot.Clock(cmp.Or(notice.Covers, notice.Until)))
}

// noticeCommand returns the command that announces an exercise on the whole line. So that both forms of a notice are
// rehearsed, party A's notice names no area, and party B's names its zone if the rules narrow notices.
func (p person) noticeCommand(party treaty.Party, from, until treaty.Time) []string {
	args := []string{
		"node", "notice", "file", "--kind", "exercise", "--party", string(party), "--from", stamp(from), "--until", stamp(until),
	}
	if party == "B" && p.accord().Net.Accord.Policy.NarrowsNotices() {
		args = append(args, "--zone", "withdrawal-b")
	}
	return args
}

// Support has the given nations sign their support for a successor accord, and reports whether all their nodes
// acknowledged it.
func (p *People) Support(ctx context.Context, next *plot.Accord, nations []treaty.Nation) bool {
	officer := p.person(ctx, uint64(next.From))
	return !slices.ContainsFunc(nations, func(k treaty.Nation) bool {
		_, ok := officer.insist(k, "accord", "support", p.founding(next))
		return !ok
	})
}
