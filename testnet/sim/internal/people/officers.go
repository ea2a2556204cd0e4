package people

import (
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
	Index           uint64
	Role            string        // in an event
	Replaces        []treaty.Hash // in an event; includes another accord's verdict on the same act
	*treaty.Verdict `json:"verdict"`
}

// watchVerdicts polls the latest breaches, and has officers react to the first breach of each act.
func (p person) watchVerdicts() {
	handled := map[*plot.Act]bool{}
	var newest treaty.Hash
	for {
		k := p.awaitNews(&newest, 10*time.Second, 30*time.Second)
		if k == "" {
			return
		}
		var list struct{ Verdicts []verdict }
		_ = p.Tools.Run(p.ctx, &list, "verdict", "list", "--outcome", "BREACH", "--limit", "40", "--from",
			p.Tools.Sites[k].Public)
		for _, v := range slices.Backward(list.Verdicts) {
			act := p.Plot.ActOf(v.Verdict)
			if act != nil && !act.Routine && v.Basis != treaty.BasisInquiry && !handled[act] {
				handled[act] = true
				p.Say("verdict %s is public: BREACH by %s at %s", v.ID.Short(), v.Party, plot.Clock(v.Time))
				// Each act has its own generator, so that the reaction does not depend on which poll finds the verdict.
				p.person(p.ctx, 1+uint64(slices.Index(p.Plot.Acts, act))).react(act, v)
			}
		}
	}
}

func (p person) react(act *plot.Act, v verdict) {
	nations := p.shuffled(p.accord().Nations)
	n := len(nations)
	disputed := p.chance(0.3) // some nations withdraw the verdict while others hold an inquiry into it
	if act.Party == "" || disputed || p.chance(0.15) {
		delay := time.Duration(p.IntN(3)) * time.Minute // an inquiry or a consultation may then be under way
		for _, k := range nations[:p.around(plot.Quorum(n), n)] {
			p.spawn(func(p person) { p.withdraw(k, v, delay) })
		}
	}
	if act.Party != "" && (disputed || p.chance(0.15)) {
		p.inquire(inquiry{act: act, clause: v.Clause, subject: v.ID}, v.ID.String())
	}
	if act.Party != "" && (!disputed && p.chance(0.3) || act.Kind == plot.Barrage && p.chance(0.7)) {
		p.spawn(func(p person) { p.correctEvent(act, v) })
	}
	if p.chance(0.4) {
		p.spawn(func(p person) { p.fileDenial(v.Party, v.ID) })
	}
	if act.Killed > 0 {
		p.countTheDead(act, v.ID)
	}
	for k := range p.Plot.Hostile {
		p.spawn(func(p person) { p.obstruct(k, v) })
	}
}

// countTheDead has f, f+1 or all nations report an act's dead from their own patrols, and one more from the media. An
// act has several verdicts, and officers cannot know which round killed. So each names any of those verdicts, or half
// of all nations name the first shot and the others the last impact.
func (p person) countTheDead(act *plot.Act, first treaty.Hash) {
	nations := p.shuffled(p.accord().Nations)
	firstHand, split := p.around(plot.Faulty(len(nations))+1, len(nations)), p.chance(0.4)
	second := []string{"", "", "own-medics", "media"}[p.IntN(4)] // a source that counts the same dead again
	if split {
		firstHand = len(nations)
	}
	for i, k := range nations[:min(len(nations), firstHand+1)] {
		source, choice := "own-patrol", p.Float64()
		if i == firstHand {
			source = "media"
		}
		if split {
			choice = 0.999 * float64(i%2)
		}
		p.spawn(func(p person) {
			if p.reportHarm(k, act, first, source, choice); second != "" && source != "media" {
				p.reportHarm(k, act, first, second, choice)
			}
		})
	}
}

// reportHarm reports the number of people that an act killed. `choice`, from 0 to below 1, selects one of the event's
// verdicts. Hostile nations and the media exaggerate.
func (p person) reportHarm(k treaty.Nation, act *plot.Act, first treaty.Hash, source string, choice float64) {
	if !p.pause(time.Minute, 3*time.Minute) {
		return
	}
	event, err := access.JSON[struct{ Verdicts []verdict }](p.Tools.GetPublic(p.ctx, k, "/v1/events/"+first.String()))
	if err != nil {
		return
	}
	under, killed := event.Verdicts[int(choice*float64(len(event.Verdicts)))], act.Killed
	if p.Plot.ActOf(under.Verdict) != act { // the event has joined a neighbouring act
		return
	}
	if p.Plot.IsHostile(k) || source == "media" {
		killed += p.IntN(10)
	}
	p.Checker.ReportingHarm(k, act, killed)
	report := func(killed int) bool {
		args := []string{"node", "harm", under.ID.String(), "--killed", strconv.Itoa(killed), "--source", source}
		_, ok := p.insist(k, append(args, p.inLedgerOf(k, under)...)...)
		return ok
	}
	if killed > 1 && p.chance(0.5) && report(killed-1) { // the first count is incomplete
		if !p.pause(time.Minute, 4*time.Minute) {
			return
		}
		_, _ = p.Tools.GetPublic(p.ctx, k, "/v1/today")
	}
	if report(killed) {
		p.Say("%s reports %d dead under verdict %s", k, killed, under.ID.Short())
		hit := slices.IndexFunc(event.Verdicts, func(v verdict) bool {
			return v.Role == "impact" && p.Plot.ActOf(v.Verdict) == act
		})
		if under.Role == "fire" && hit >= 0 && p.chance(0.5) { // the same victims, under the impact too
			under = event.Verdicts[hit]
			report(killed)
		}
		if p.pause(3*time.Second, 6*time.Second) { // the officer looks whether the report has arrived
			_, _ = p.Tools.GetPublic(p.ctx, k, "/v1/today")
		}
	}
}

// withdraw withdraws nation k's support for a verdict.
func (p person) withdraw(k treaty.Nation, v verdict, delay time.Duration) {
	if !p.pause(delay+time.Second, delay+time.Minute) {
		return
	}
	p.Checker.Stating(k, v.ID)
	withdrawal := []string{"verdict", "withdraw", v.ID.String(), "--text", "Our patrol found no firing position."}
	if _, ok := p.insist(k, append(withdrawal, p.inLedgerOf(k, v)...)...); ok {
		p.Say("%s withdraws its support for verdict %s", k, v.ID.Short())
	}
}

// reconsider has the nations withdraw a breach of each accord that has ended, in its successor's ledger.
func (p person) reconsider() {
	for _, a := range p.Plot.Accords[1:] {
		if !sleep.For(p.ctx, a.Judged.Sub(now())+5*time.Second) || a.Fails {
			continue
		}
		list, _ := p.verdicts(p.honestNations()[0], a.Before)
		isDoubtful := func(v verdict) bool { return v.Outcome == treaty.Breach && v.Incursion == nil }
		if i := slices.IndexFunc(list, isDoubtful); i >= 0 {
			for _, k := range p.honestNations() {
				p.spawn(func(p person) { p.withdraw(k, list[i], 0) })
			}
		}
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

// keepLog has the duty officers file remarks and invite observers while there are faults, so that every fault meets a
// fresh acknowledgement.
func (p person) keepLog() {
	for i := 0; p.pause(30*time.Second, 90*time.Second); i++ {
		k, observer := p.honestNations()[0], fmt.Sprintf("patrol %03d", i)
		switch {
		case !slices.ContainsFunc(p.Plot.Faults, func(f plot.Fault) bool { return f.From <= now() && now() < f.Until }):
		case p.chance(0.4):
			if _, err := p.Tools.Post(p.ctx, k, "/v1/invites", `{"name": "`+observer+`"}`); err == nil {
				p.Checker.Invited(k, observer)
				p.Cue(k, plot.OnStatement)
			}
		default:
			p.Remark(p.ctx, k)
		}
	}
}

// Remark has a nation's duty officer file a remark, and reports whether the node has acknowledged it.
func (p *People) Remark(ctx context.Context, k treaty.Nation) bool {
	r, err := access.JSON[receipt](p.Tools.Post(ctx, k, "/v1/remarks", `{"text": "`+promise.Confidential+` works."}`))
	if err == nil {
		p.acknowledged(k, r.Record, false)
	}
	return err == nil
}

// followActs has officers react to the acts for which sensors name nobody: exercises, columns and deep strikes.
// They also request the plot's consultations.
func (p person) followActs() {
	for _, r := range p.Plot.Requests {
		for _, k := range r.Nations {
			p.spawn(func(p person) {
				if !sleep.For(p.ctx, r.At.Sub(now())) {
					return
				}
				if _, ok := p.insist(k, "consultation", "ask", "--party", string(r.Party), "--text", "We are alarmed."); ok {
					p.Say("%s requests a consultation about %s", k, r.Party)
				}
			})
		}
	}
	for _, act := range p.Plot.Acts {
		p.spawn(func(p person) {
			switch act.Kind {
			case plot.Exercise:
				if sleep.For(p.ctx, act.At.Add(-plot.ExerciseAnnounced).Sub(now())) {
					p.announce(act)
				}
			case plot.Column:
				if sleep.For(p.ctx, act.At.Sub(now())) {
					p.answerAttack(act)
				}
			case plot.DeepStrike:
				if sleep.For(p.ctx, act.At.Sub(now())+10*time.Second) {
					p.inquire(inquiry{act: act, clause: "7"}, areaOf(act)...)
				}
			}
		})
	}
}

// announce has the plot's number of nations file the notice of an exercise. Some notices end before its last round.
// The hostile nations then sign the notice's end.
func (p person) announce(act *plot.Act) {
	from := treaty.TimeOf(act.At.Std().Add(-20 * time.Second).Truncate(time.Second))
	until := from.Add([]time.Duration{30 * time.Second, 3 * time.Minute, 3 * time.Minute}[p.IntN(3)])
	nations := p.honestNations()[:act.Filers]
	filed, ok := p.insist(nations[0], p.noticeCommand(act.Party, from, until)...)
	if !ok || !p.pause(3*time.Second, 6*time.Second) {
		return
	}
	for _, k := range nations[1:] {
		p.insist(k, "node", "notice", "join", filed.Notice.String(), "--whole-line")
	}
	p.Say("%v announce an exercise of %s from %s to %s", nations, act.Party, plot.Clock(from), plot.Clock(until))
	if !p.pause(time.Second, 3*time.Second) {
		return
	}
	for _, k := range p.accord().Nations {
		if p.Plot.IsHostile(k) { // they are too few to end the notice
			_, _ = p.sign(k, "node", "notice", "file", "--end", filed.Notice.String())
		}
	}
}

// noticeCommand returns the command that announces an exercise on the whole line. So that both forms of a notice are
// rehearsed, party A's notice names no area, and party B's names its zone if the rules narrow notices.
func (p person) noticeCommand(party treaty.Party, from, until treaty.Time) []string {
	args := []string{
		"node", "notice", "file", "--kind", "exercise", "--party", string(party), "--from", stamp(from), "--until", stamp(until),
	}
	if party == "B" && p.accord().Net.Accord.Policy.NarrowsNotices() {
		return append(args, "--zone", "withdrawal-b")
	}
	return append(args, "--whole-line")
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
