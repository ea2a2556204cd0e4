package testnet

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	language "truceline/internal/messages"
	joined "truceline/publish/events"
	"truceline/publish/report"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// findings holds the FINAL incidents and verdicts of the demo scenario "mission", matched to the scenario's events.
type findings struct {
	net       *treaty.Network
	liar      *Seat
	events    []scenario.Event
	cases     []Case
	verdicts  []Sighting
	verdictOn map[string]Sighting // the standing verdict, by the id of its event
}

func (m *mission) findings(cases []Case, verdicts []Sighting) *findings {
	f := &findings{m.Net.Net, m.liarSeat(), m.events, cases, verdicts, map[string]Sighting{}}
	for _, row := range score(m.events, verdicts).Rows {
		if row.Event != nil && row.Verdict != nil {
			i := slices.IndexFunc(verdicts, func(s Sighting) bool { return s.ID.Short() == row.Verdict.ID })
			f.verdictOn[row.Event.ID] = verdicts[i]
		}
	}
	return f
}

// tellFindings prints, in order, the steps of the demo's narration that the ledger has newly confirmed. It returns an
// error for the first step that the ledger does not confirm. It checks the printed steps again, because a verdict can
// be amended.
func (m *mission) tellFindings(f *findings) error {
	for i, step := range []func() (string, error){f.gun, f.airDefence, f.invention, f.concealment} {
		line, err := step()
		if err != nil {
			return err
		}
		if i == len(m.steps) {
			m.tell("%s", line)
		}
	}
	return nil
}

// breach returns the verdict on an event if it accuses the party that fired, and otherwise nil.
func (f *findings) breach(id string) *treaty.Verdict {
	v := f.verdictOn[id].Verdict
	if v == nil || v.Outcome != treaty.Breach || v.Party != findEvent(f.events, id).Party {
		return nil
	}
	return v
}

func (f *findings) gun() (string, error) {
	v := f.breach(gunID)
	if v == nil {
		return "", errors.New("the gun was not attributed to the party that fired")
	}
	return fmt.Sprintf("A gun fires %s: %s by side %s.", placeName(v.Position), v.Outcome, v.Party), nil
}

func (f *findings) airDefence() (string, error) {
	v := f.verdictOn[defenceID].Verdict
	if v == nil || v.Outcome == treaty.Breach || !slices.Contains(v.Reasons, treaty.ReasonAirDefence) {
		return "", errors.New("air defence was not recognized")
	}
	return fmt.Sprintf("Side %s shoots down a drone: %s. Air defence is not accused.",
		findEvent(f.events, defenceID).Party, v.Outcome), nil
}

func (f *findings) invention() (string, error) {
	v := f.verdictOn[inventedID].Verdict
	if v == nil || v.Outcome == treaty.Breach {
		return "", errors.New("the invented shot was not rejected")
	}
	var accusers []Said
	if i := slices.IndexFunc(f.cases, func(c Case) bool { return c.ID == v.Incident }); i >= 0 {
		accusers = slices.Clone(f.cases[i].Attested)
	}
	accusers = slices.DeleteFunc(accusers, func(s Said) bool { return s.Finding != treaty.Breach })
	if len(accusers) != 1 || accusers[0].Nation != f.liar.Nation {
		return "", fmt.Errorf("only %s should have attested the invented shot, but %v did", f.liar.Nation, accusers)
	}
	return fmt.Sprintf("%s invents a shot by %s, and fails: it gets %d of the %d votes needed.",
		f.liar.Name, accusers[0].Party, len(accusers), f.net.Q), nil
}

func (f *findings) concealment() (string, error) {
	v := f.breach(hiddenID)
	if v == nil || slices.Contains(v.Independent, f.liar.Nation) || slices.Contains(v.Attesters, f.liar.Nation) {
		return "", fmt.Errorf("the hidden shot was not attributed without the help of %s", f.liar.Name)
	}
	return fmt.Sprintf("%s misdates a shot by %s, and fails: %s, heard by %d other nations.",
		f.liar.Name, v.Party, v.Outcome, v.IndependentNations()), nil
}

// undecided returns a sentence for each standing INCONCLUSIVE verdict.
func (f *findings) undecided() (lines []string) {
	for _, s := range Standing(f.verdicts) {
		if s.Verdict.Outcome == treaty.Inconclusive {
			lines = append(lines, f.explain(s))
		}
	}
	return lines
}

func (f *findings) explain(s Sighting) string {
	v := s.Verdict
	plain := strings.NewReplacer("_", " ", " ", ", ", "[", "", "]", "")
	text := func(code any) string { return strings.ToLower(plain.Replace(fmt.Sprint(code))) }
	switch {
	case s.ID == f.verdictOn[inventedID].ID:
		return "The invented shot: no other nation confirms it."
	case v.Flight != nil && v.Flight.CameFrom != "":
		return fmt.Sprintf("A %s from the ground of %s: a track does not show whose it is.",
			text(v.Flight.Kind), v.Flight.CameFrom)
	case v.Class == treaty.ClassImpact:
		return fmt.Sprintf("A blast %s, perhaps an impact: it alone does not show who fired.", placeName(v.Position))
	case joined.IsBlast(v):
		return fmt.Sprintf("A blast %s: its cause is not established.", placeName(v.Position))
	case slices.Contains(v.Reasons, treaty.ReasonAirDefence):
		return fmt.Sprintf("Fire %s: it may be air defence.", placeName(v.Position))
	}
	return fmt.Sprintf("Possible %s %s: %s.", text(v.Class), placeName(v.Position), text(v.Reasons))
}

// placeName returns a place name in the form that fits the middle of a sentence.
func placeName(p treaty.Position) string {
	english, _ := language.In("en")
	return strings.Replace(report.PlaceName(english, nil, p), "Near ", "near ", 1)
}
