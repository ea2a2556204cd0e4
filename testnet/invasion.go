package testnet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"truceline/internal/outline"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// InvasionScenario is the name of the built-in scenario that Invasion plays.
const InvasionScenario = "invasion"

// incursionClause is the rule packs' clause on incursions.
const incursionClause = "G1"

// An invasion is the state of one run of Invasion.
type invasion struct {
	mission
	attacker treaty.Party
}

// Invasion is like Mission for InvasionScenario: a party shells the line, destroys sensors and sends a column across.
// The officers name it in an inquiry, and the governments answer. All nations are honest.
func Invasion(ctx context.Context, c DemoConfig, done func(ctx context.Context, r *MissionReport, page string)) error {
	m, began := &invasion{mission: mission{watch: c.Watch}}, time.Now()
	return runDemo(ctx, c, nil, func(ctx context.Context, n *Session, s *scenario.Scenario) error {
		if len(s.Movers) == 0 {
			return fmt.Errorf("demo: scenario %s has no column: use scenario invasion", s.Name)
		}
		m.Session, m.attacker = n, treaty.Party(s.Movers[0].Side)
		return m.narrate(ctx, fmt.Sprintf("side %s will attack", m.attacker), began, done,
			func() (*MissionReport, error) { return m.run(ctx, s) })
	})
}

func (m *invasion) run(ctx context.Context, s *scenario.Scenario) (*MissionReport, error) {
	night, err := s.Under(m.Net.Net.Accord).Play(m.Net.Net.Nations())
	if err != nil {
		return nil, err
	}
	start := m.nextStart()
	night.Postpone(start.Sub(treaty.TimeOf(s.Start)))
	m.events = night.Truth
	m.Watch.Live = func(_ treaty.Time, done, total int64, _ []Case, verdicts []Sighting) {
		m.watch.step("judging", int(done), int(total), "s", "")
		m.expecting = m.tellAttack(ctx, verdicts) != nil
	}
	r, verdicts, err := m.judgeNight(ctx, s, night, start)
	if err != nil {
		return nil, err
	}
	if err := m.tellAttack(ctx, verdicts); err != nil {
		return nil, fmt.Errorf("demo: %w; on a slow computer, try --speed 5\n%s", err, r.Table)
	}
	breach, err := m.nameInvader(ctx, majorIncursion(verdicts))
	if err != nil {
		return nil, fmt.Errorf("demo: hold the inquiry: %w", err)
	}
	if err := m.consult(ctx, breach); err != nil {
		return nil, fmt.Errorf("demo: consult the governments: %w", err)
	}
	r.Outcome = m.outcome(ctx, append(verdicts, breach))
	return &MissionReport{Report: r, Steps: m.steps, Undecided: []string{}}, ctx.Err()
}

// tellAttack prints, in order, the steps of the attack that the network has newly confirmed. It returns an error for
// the first step that is not confirmed.
func (m *invasion) tellAttack(ctx context.Context, verdicts []Sighting) error {
	rows := score(m.events, verdicts).Rows
	steps := []func() error{
		func() error { return m.tellBarrage(rows) },
		func() error { return m.tellBlindSector(ctx) },
		func() error { return m.tellColumn(majorIncursion(verdicts)) },
		func() error { return m.tellDefence(rows) },
	}
	for _, step := range steps[len(m.steps):] {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

func (m *invasion) tellBarrage(rows []scenario.Row) error {
	for _, r := range rows {
		if v := r.Verdict; v != nil && r.Result == scenario.ResultRight && v.Party == m.attacker {
			m.tell("A barrage begins %s: %s by side %s.", placeName(v.Position), v.Outcome, v.Party)
			return nil
		}
	}
	return errors.New("the barrage was not attributed to the party that fired")
}

func (m *invasion) tellBlindSector(ctx context.Context) error {
	status, err := m.Clients[0].Status(ctx)
	if err != nil || len(status.BlindSectors) == 0 {
		return errors.Join(errors.New("the lost sensors raised no alarm"), err)
	}
	sector := status.BlindSectors[0]
	m.tell("Sensors are destroyed. An alarm says that %d km of the line are blind.", sector.Km)
	return nil
}

// majorIncursion returns the standing verdict on a major incursion, or nil.
func majorIncursion(verdicts []Sighting) *treaty.Verdict {
	for _, s := range Standing(verdicts) {
		if in := s.Verdict.Incursion; in != nil && in.Major {
			return s.Verdict
		}
	}
	return nil
}

func (m *invasion) tellColumn(v *treaty.Verdict) error {
	if v == nil || v.Incursion.CameFrom != m.attacker {
		return errors.New("the column was not reported as a major incursion")
	}
	in := v.Incursion
	m.tell("A column crosses from the ground of %s: so far %d vehicles, %d armoured, %d m deep. "+
		"Sensors name nobody for it.", in.CameFrom, in.Vehicles, in.Armoured, in.DepthM)
	return nil
}

func (m *invasion) tellDefence(rows []scenario.Row) error {
	i := slices.IndexFunc(rows, func(r scenario.Row) bool {
		return r.Event != nil && r.Event.ID == defenceID && r.Verdict != nil && r.Verdict.Contested
	})
	if i < 0 {
		return errors.New("the defender's fire was not recognized as coming from contested ground")
	}
	m.tell("Side %s fires back from contested ground: %s. It is not accused.",
		rows[i].Event.Party, rows[i].Verdict.Outcome)
	return nil
}

// nameInvader has a quorum of officers decide the inquiry that a major incursion has opened, and returns its verdict.
func (m *invasion) nameInvader(ctx context.Context, incursion *treaty.Verdict) (s Sighting, err error) {
	net, first := m.Net.Net, m.Clients[0]
	status, err := first.Status(ctx)
	if err != nil || len(status.Inquiries) != 1 || len(status.Inquiries[0].Joined) > 0 {
		return s, errors.Join(errors.New("the incursion has not opened one inquiry"), err)
	}
	m.tell("The incursion has opened an inquiry by itself. The hearing lasts %s.",
		treaty.SpanWords(net.Accord.Inquiries.UrgentHearing()))
	id := status.Inquiries[0].ID
	exhibit, err := first.addExhibit(ctx, "/v1/inquiries/"+id.String(), heldGround(incursion, m.Clock.Now()))
	if err != nil {
		return s, err
	}
	s, err = m.decide(ctx, id, api.Determine{
		Finding: treaty.Breach, Party: m.attacker, Clause: incursionClause,
		Exhibits: []treaty.Hash{exhibit}, Occupied: exhibit,
		Reasons: fmt.Sprintf("The survey shows the tanks of a brigade of %s, dug in around the village.", m.attacker),
	})
	if err != nil {
		return s, err
	}
	v := s.Verdict
	if v.Occupation == nil {
		return s, fmt.Errorf("the verdict lacks the occupied ground: %s", v.Summary)
	}
	m.tell("%d officers examine an aerial survey: %s by %s, which occupies %s.",
		len(v.Attesters), v.Outcome, v.Party, outline.AreaText(v.Occupation.AreaM2))
	return s, nil
}

// heldGround returns an invented exhibit: the outline of a salient north of an incursion's crossing point.
func heldGround(incursion *treaty.Verdict, at treaty.Time) exhibitFile {
	lat, lon := incursion.Position.Degrees()
	return exhibitFile{
		api.Add{Name: "survey.geojson", Kind: treaty.ExhibitAerial, Producer: "Survey flight 3", From: at},
		fmt.Sprintf(`{"type": "Polygon", "coordinates": [[[%f, %f], [%f, %f], [%f, %f], [%f, %f], [%[1]f, %[2]f]]]}`,
			lon-0.025, lat+0.002, lon+0.025, lat-0.001, lon+0.014, lat+0.016, lon-0.01, lat+0.019),
	}
}
