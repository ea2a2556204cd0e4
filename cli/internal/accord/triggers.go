package accord

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/attribution"
	"truceline/cli/internal/client"
	"truceline/cli/internal/reader"
	"truceline/cli/internal/scenariofile"
	"truceline/cli/internal/term"
	"truceline/consensus/tally/consult"
	"truceline/internal/exit"
	"truceline/publish/barrage"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// metTrigger is an occasion on which the replayed verdicts meet a trigger. On a real network, the governments would
// then be asked to answer a consultation.
type metTrigger struct {
	Time    treaty.Time     `json:"time"`
	Party   treaty.Party    `json:"party"`
	Grounds *treaty.Grounds `json:"grounds"`
	Summary string          `json:"summary"`
}

// judged is a verdict with its id.
type judged struct {
	id treaty.Hash
	*treaty.Verdict
}

// accordTriggers prints which of an accord's triggers a series of verdicts would have met. The verdicts come from a
// node, from files, or from a scenario. Unless `lands` is nil, every round is supposed to land there.
func accordTriggers(c *ucli.Context, r *reader.Reader, lands *treaty.Position) error {
	if err := term.ArgCount(c, 1, -1, "one accord file, template or founding document, and verdicts' files if you have any"); err != nil {
		return err
	}
	net, err := triggersOf(c.Args().First())
	if err != nil {
		return err
	}
	var vs []judged
	switch files := c.Args().Tail(); {
	case c.String("scenario") != "":
		net, vs, err = scenarioVerdicts(net, c.String("scenario"), lands)
	case len(files) > 0:
		js, e := VerdictsIn(files)
		for _, j := range js {
			vs = append(vs, judged{j.ID, j.Verdict})
		}
		err = e
	default:
		var cl *client.Client
		if cl, err = r.Client(); err == nil {
			all, e := client.NewestVerdicts(c, cl, client.Filter{}, c.Int("limit"))
			if err = e; err == nil {
				defer client.NoteEarlier(c, all.EarlierAccord)
				for _, v := range slices.Backward(all.Verdicts) {
					vs = append(vs, judged{v.ID, v.Verdict})
				}
			}
		}
	}
	if err == nil && lands != nil && c.String("scenario") == "" {
		err = supposeLanding(net, vs, lands)
	}
	if err != nil {
		return err
	}
	met := replayTriggers(net, vs)
	if c.Bool("json") {
		return term.PrintJSON(c, map[string]any{"verdicts": len(vs), "met": met})
	}
	for _, m := range met {
		term.Printf(c, "%s  %s\n", m.Time.Std().Format("2006-01-02 15:04"), term.Printable(m.Summary))
	}
	term.Printf(c, "%s; met a trigger: %s. A trigger that is met again before its first deadline opens no "+
		"new consultation.\n", term.Count(len(vs), "verdict"), term.Count(len(met), "time"))
	return nil
}

// triggersOf is like networkOfTerms, but requires that the accord has triggers.
func triggersOf(file string) (*treaty.Network, error) {
	net, err := networkOfTerms(file)
	if err == nil && net.Accord.Answers == nil {
		return nil, exit.Usagef("%s has no triggers: add answers, triggers and quiet (truceline accord init shows how)",
			file)
	}
	return net, err
}

// replayTriggers feeds verdicts, in order of ledger time, to the consultation state machine, and returns the triggers
// met. It assumes that all nations are online and that no government answers.
func replayTriggers(net *treaty.Network, vs []judged) []metTrigger {
	met, state, now := []metTrigger{}, consult.New(net), treaty.Time(0)
	take := func(entries [][]byte) {
		for _, e := range entries {
			if k, err := net.ParseConsultation(e); err == nil && k.Event == treaty.EventTrigger {
				met = append(met, metTrigger{k.LedgerTime, k.Party, k.Grounds, k.Summary})
			}
		}
	}
	for _, v := range vs {
		for now = cmp.Or(now, v.LedgerTime); now < v.LedgerTime; {
			// Advance by at most a minute at a time, because the consultation state machine would mistake a longer step
			// for an outage of the ledger.
			next := min(now.Add(time.Minute), v.LedgerTime)
			take(state.Advance(now, next, func() int { return net.N }))
			now = next
		}
		take(state.Judged(now, v.id, v.Verdict))
	}
	return met
}

// scenarioVerdicts returns the verdicts that an honest network would reach on a scenario's events. It uses the
// scenario's line and the accord's clauses, and moves the events to one day after the accord's founding.
func scenarioVerdicts(
	net *treaty.Network, name string, lands *treaty.Position,
) (_ *treaty.Network, vs []judged, err error) {
	b, err := scenariofile.Read(name)
	if err != nil {
		return nil, nil, err
	}
	s, err := scenario.Parse(b)
	if err != nil {
		return nil, nil, exit.BadInput(fmt.Errorf("%s: %w", name, err))
	}
	land, err := s.Accord(net.Accord.Members, treaty.TimeOf(s.Start)-1)
	if err != nil {
		return nil, nil, exit.BadInput(err)
	}
	night, err := s.Play(net.Nations())
	if err != nil {
		return nil, nil, exit.BadInput(err)
	}
	drafted, a := net.Accord, *net.Accord
	a.Lines = land.Lines
	a.Lines[0].From, a.Lines[0].Until = a.Founded, 0
	if net, err = treaty.NewNetwork(&a); err != nil {
		return nil, nil, exit.BadInput(err)
	}
	j, err := attribution.New(attribution.Config{Net: net})
	if err != nil {
		return nil, nil, exit.BadInput(err)
	}
	later := a.Founded.Add(24 * time.Hour).Sub(treaty.TimeOf(s.Start))
	for _, e := range night.Truth {
		side := land.Party(e.Party)
		if e.Expect != scenario.ExpectBreach || side < 0 {
			continue
		}
		v := &treaty.Verdict{
			Outcome: treaty.Breach, Party: a.Parties[side].Code, Class: e.Class, Time: e.Time.Add(later),
			Position: e.Position, LedgerTime: e.Time.Add(later + time.Minute),
		}
		var landing treaty.Landing
		if impact := scenario.ImpactOf(night.Truth, &e); lands != nil {
			landing = landingsAt(drafted, *lands, v.Time)[side]
		} else if impact != nil {
			landing = landingsAt(&a, impact.Position, v.Time)[side]
		}
		if v.Clause = clauseOfShot(j, v, side, landing); v.Clause != "" {
			vs = append(vs, judged{treaty.HashOf([]byte(e.ID)), v})
		}
	}
	slices.SortStableFunc(vs, func(a, b judged) int { return cmp.Compare(a.LedgerTime, b.LedgerTime) })
	return net, vs, nil
}

// VerdictsIn reads the ledger entries of verdicts from files. They must all belong to one accord.
func VerdictsIn(files []string) (js []barrage.Judged, err error) {
	var of treaty.Hash
	for i, name := range files {
		b, err := term.ReadFile(name, treaty.MaxRecord)
		if err != nil {
			return nil, err
		}
		v, accord, _, err := treaty.PeekVerdict(b)
		if err != nil {
			return nil, exit.BadInput(fmt.Errorf("%s: %w; want .verdict files as truceline verdict export writes them",
				name, err))
		}
		if i > 0 && accord != of {
			return nil, exit.Usagef("%s is under another accord than %s: group the verdicts of one network", name,
				files[0])
		}
		of = accord
		js = append(js, barrage.Judged{ID: treaty.HashOf(b), Verdict: v})
	}
	return js, nil
}

// clauseOfShot returns the most specific clause that the shot of a verdict breaks, or "". `side` is the index of the
// party that fired.
func clauseOfShot(j *attribution.Judge, v *treaty.Verdict, side int, landing treaty.Landing) (id treaty.ClauseID) {
	did := treaty.Conduct{
		Time: v.Time, Act: treaty.ActFire, Weapons: weaponsOf(treaty.ActFire, v.Class, 0), Landing: landing,
	}
	charges, _ := j.Ask(v.Position, did, noNotices())
	deepest := 0
	for _, ch := range charges {
		if ch.Inapplicable == 0 && ch.Class > treaty.Whole/2 && ch.Place[side] > treaty.Whole/2 && ch.Depth > deepest {
			deepest, id = ch.Depth, ch.Clause.ID
		}
	}
	return id
}

// supposeLanding refines the clause of each breach by fire, as if its round had landed at a place.
func supposeLanding(net *treaty.Network, vs []judged, lands *treaty.Position) error {
	j, err := attribution.New(attribution.Config{Net: net})
	if err != nil {
		return exit.BadInput(err)
	}
	for _, v := range vs {
		side := net.Accord.Party(v.Party)
		if v.Outcome != treaty.Breach || v.Flight != nil || side < 0 {
			continue
		}
		shot := *v.Verdict
		shot.Time = max(v.Time, net.Accord.Founded) // the terms under discussion may begin after the verdicts
		landing := landingsAt(net.Accord, *lands, shot.Time)[side]
		if id := clauseOfShot(j, &shot, side, landing); id.IsWithin(v.Clause) {
			v.Clause = id
		}
	}
	return nil
}
