package testnet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"truceline/internal/wgs84"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/node/observe"
	"truceline/publish/view"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

const (
	// strikeClause is the clause that a strike breaks under the accord of a scenario.
	strikeClause = "7"
	// strikeDepthE7 puts the strike about 100 km north of the line, beyond all sensors.
	strikeDepthE7 = 9_000_000
	// stepPatience is the timeout of one step of the demo. Even if the clock runs in real time, it exceeds an inquiry's
	// hearing plus the accord's heartbeat (the longest time between two seals of a nation).
	stepPatience = 3 * time.Minute
)

// inquire has the honest nations' officers attribute a strike that no sensor saw, and returns the verdict.
func (m *mission) inquire(ctx context.Context, attacker treaty.Party) (Sighting, error) {
	net, officers, now := m.Net.Net, m.honest(), m.Clock.Now()
	line := net.Accord.Lines[0].Vertices
	front := line[len(line)-1]
	place := treaty.Position{LatE7: front.LatE7 + strikeDepthE7, LonE7: front.LonE7}

	var receipt api.Receipt
	request := api.Open{
		Area: treaty.Circle{Centre: place, RadiusM: 2000}, From: now, Until: now, Question: "Who struck the depot?",
	}
	for _, c := range officers[:net.F+1] {
		if err := c.operator().Post(ctx, "/v1/inquiries", request, &receipt); err != nil {
			return Sighting{}, err
		}
	}
	path := "/v1/inquiries/" + receipt.Inquiry.String()
	finding := api.Determine{
		Finding: treaty.Breach, Party: attacker, Clause: strikeClause, Class: treaty.ClassMissile, Time: now,
		Reasons: fmt.Sprintf("Only %s has missiles of this lot, and the scene shows the fresh crater.", attacker),
	}
	for i, x := range strikeExhibits(attacker, place, now) {
		id, err := officers[i].addExhibit(ctx, path, x)
		if err != nil {
			return Sighting{}, err
		}
		finding.Exhibits = append(finding.Exhibits, id)
	}
	s, err := m.decide(ctx, receipt.Inquiry, finding)
	if err != nil {
		return s, err
	}
	v := s.Verdict
	m.tell("A missile hits %.0f km behind the line. An inquiry on %d sources: %s by %s.",
		wgs84.Apart(front, v.Position)/1000, v.IndependentNations(), v.Outcome, v.Party)
	return s, m.reportHarm(ctx, s)
}

// reportHarm has enough nations report a strike's invented casualties to confirm them.
func (m *mission) reportHarm(ctx context.Context, strike Sighting) error {
	toll := treaty.HarmNumbers{Killed: new(uint32(3)), Hurt: new(uint32(11))}
	remark := (&treaty.Harm{Numbers: toll, Source: "own-medics"}).Remark(strike.Verdict.Incident)
	for _, c := range m.honest()[:m.Net.Net.F+1] {
		// This node may lag behind the one that has shown the verdict.
		err := await(ctx, "a report of harm", func() (bool, error) {
			return true, c.operator().Post(ctx, "/v1/remarks", remark, new(struct{}))
		})
		if err != nil {
			return err
		}
	}
	return await(ctx, "the confirmed harm", func() (bool, error) {
		v, err := getJSON[view.Verdict](ctx, m.Clients[0], "/v1/verdicts/"+strike.ID.String())
		return v.Harm != nil && v.Harm.Confirmed.Killed != nil, err
	})
}

// decide has a quorum of honest officers sign a finding, and returns the inquiry's verdict.
func (m *mission) decide(ctx context.Context, inquiry treaty.Hash, finding api.Determine) (Sighting, error) {
	officers := m.honest()[:m.Net.Net.Q]
	for i, c := range officers {
		m.watch.step("inquiry", i, len(officers), "officers", "")
		if err := c.determine(ctx, "/v1/inquiries/"+inquiry.String(), finding); err != nil {
			return Sighting{}, err
		}
	}
	m.watch.step("inquiry", len(officers), len(officers), "officers", "the accused may reply")
	s, err := officers[0].awaitDecision(ctx, inquiry)
	if v := s.Verdict; err == nil && (v.Outcome != finding.Finding || v.Party != finding.Party) {
		err = fmt.Errorf("the verdict differs from the officers' finding: %s", v.Summary)
	}
	return s, err
}

type exhibitFile struct {
	api.Add
	content string
}

// strikeExhibits returns two invented exhibits: a report on wreckage, and the metadata (a STAC Item) of a satellite
// image.
func strikeExhibits(attacker treaty.Party, place treaty.Position, at treaty.Time) []exhibitFile {
	lat, lon := place.Degrees()
	return []exhibitFile{{
		api.Add{Name: "wreckage.txt", Kind: treaty.ExhibitWreckage, Producer: "Patrol 2", From: at, Position: &place},
		fmt.Sprintf("EXERCISE. Tail section of a missile, from a lot that was delivered to %s.\n", attacker),
	}, {
		api.Add{Name: "scene.json", Kind: treaty.ExhibitSatellite, Producer: "Imagery centre"},
		fmt.Sprintf(`{"type": "Feature", "stac_version": "1.0.0", "id": "exercise", "bbox": [%f, %f, %f, %f], `+
			`"properties": {"datetime": "%s"}}`, lon-0.05, lat-0.05, lon+0.05, lat+0.05, at),
	}}
}

// consult waits for the consultation that a breach opens. The liar's government then answers that the guarantee does
// not apply, and the other governments answer that it does.
func (m *mission) consult(ctx context.Context, breach Sighting) error {
	party := breach.Verdict.Party
	var k view.Consultation
	awaitState := func(state treaty.ConsultationState, answers int) error {
		return await(ctx, "the state "+state.String(), func() (bool, error) {
			list, err := m.Clients[0].Consultations(ctx, party)
			if len(list) > 0 {
				k, err = getJSON[view.Consultation](ctx, m.Clients[0], "/v1/consultations/"+list[0].ID.String())
			}
			return k.State == state && len(k.Answers) == answers, err
		})
	}
	if err := awaitState(treaty.ConsultationOpen, 0); err != nil {
		return err
	}
	if !slices.ContainsFunc(k.Breaches, func(b view.Breach) bool { return b.ID == breach.ID }) {
		return errors.New("the consultation does not rest on the inquiry's verdict")
	}
	m.tell("That breach opens a consultation: does the guarantee apply because of %s?", k.Party)

	for i, c := range slices.Backward(m.Clients) {
		answer := scenario.GovernmentSpec{About: party, Stance: treaty.StanceAffirm}
		if m.isHostile(c) {
			answer.Stance = treaty.StanceReject
		}
		if err := m.answer(ctx, i, answer); err != nil {
			return err
		}
	}
	if err := awaitState(treaty.ConsultationAffirmed, len(m.Clients)); err != nil {
		return err
	}
	m.tell("%d of %d governments answer yes, and %d are needed: the guarantee is %s.",
		k.Counted.Affirm, len(k.Answers), k.ToAffirm, k.State)
	return nil
}

// await polls until a condition holds. It tolerates errors until then, because one node may lag behind another.
func await(ctx context.Context, what string, holds func() (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, stepPatience)
	defer cancel()
	for {
		ok, err := holds()
		if ok && err == nil {
			return nil
		}
		if ended := pause(ctx, 100*time.Millisecond); ended != nil {
			return fmt.Errorf("wait for %s: %w", what, errors.Join(ended, err))
		}
	}
}

// awaitInquiry waits until the node shows the inquiry as open, with at least the given number of exhibits.
func (c *Client) awaitInquiry(ctx context.Context, path string, exhibits int) error {
	return await(ctx, "the inquiry and its exhibits", func() (bool, error) {
		var k api.Case
		err := c.operator().Read(ctx, path, &k)
		return err == nil && k.State == treaty.InquiryOpen && len(k.Exhibits) >= exhibits, err
	})
}

func (c *Client) addExhibit(ctx context.Context, path string, x exhibitFile) (id treaty.Hash, err error) {
	if err := c.awaitInquiry(ctx, path, 0); err != nil {
		return id, err
	}
	err = c.operator().PostBytes(ctx, "/v1/exhibit-files", "application/octet-stream", []byte(x.content), &x.Add)
	if err != nil {
		return id, err
	}
	var receipt api.Receipt
	err = c.operator().Post(ctx, path+"/exhibits", x.Add, &receipt)
	return receipt.Exhibit, err
}

// determine has the node fetch the exhibits from its peers, and sign a determination.
func (c *Client) determine(ctx context.Context, path string, d api.Determine) error {
	if err := c.awaitInquiry(ctx, path, len(d.Exhibits)); err != nil {
		return err
	}
	err := await(ctx, "the exhibits' files", func() (bool, error) {
		var files []api.FileStatus
		err := c.operator().Post(ctx, path+"/fetch", api.Fetch{Exhibits: d.Exhibits}, &files)
		return !slices.ContainsFunc(files, func(s api.FileStatus) bool { return !s.Held() }), err
	})
	if err != nil {
		return err
	}
	return c.operator().Post(ctx, path+"/determinations", d, new(api.Receipt))
}

// awaitDecision returns an inquiry's verdict once the node's public listener shows it.
func (c *Client) awaitDecision(ctx context.Context, inquiry treaty.Hash) (s Sighting, err error) {
	err = await(ctx, "the verdict", func() (bool, error) {
		list, err := c.Verdicts(ctx)
		i := slices.IndexFunc(list, func(v observe.VerdictView) bool { return v.Verdict.Inquiry == inquiry })
		if i >= 0 {
			s = Sighting{VerdictView: list[i], From: c.Nation}
		}
		return i >= 0, err
	})
	return s, err
}
