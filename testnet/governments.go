package testnet

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"truceline/internal/durable"
	"truceline/publish/view"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// Consulted holds the expected (Should) and actual (Did) sequence of states of the consultation about a party.
type Consulted struct {
	Party  treaty.Party               `json:"party"`
	Should []treaty.ConsultationState `json:"should"`
	Did    []treaty.ConsultationState `json:"did"`
}

// Right reports whether the consultation went through the expected states.
func (c *Consulted) Right() bool { return slices.Equal(c.Should, c.Did) }

// governments submits the consultation answers that the scenario prescribes. Each answer is signed with the government
// key in its nation's folder, and submitted through another nation's node.
func (n *Session) governments(ctx context.Context, s *scenario.Scenario, start treaty.Time) error {
	for _, g := range s.Governments {
		if err := n.Clock.SleepUntil(ctx, start.Add(g.At)); err != nil {
			return err
		}
		for _, i := range g.Who {
			if i < 0 || i >= len(n.Net.Seats) {
				continue // the scenario names more governments than this network has
			}
			err := n.answer(ctx, i, g)
			if errors.Is(err, errClosed) {
				break
			}
			if err != nil {
				return err
			}
			n.Watch.say("the government of %s answers about %s: %s", n.Net.Seats[i].Nation, g.About, g.Stance)
		}
	}
	return nil
}

// errClosed reports that earlier answers have already closed a consultation, which then accepts no further answer. The
// error is expected: a scenario lists enough answers for networks of several sizes, and a small network needs fewer of
// them.
var errClosed = errors.New("the consultation is closed already")

// answer signs one government's answer, and submits it through another nation's node. If that node is down, it tries
// the next node.
func (n *Session) answer(ctx context.Context, i int, g scenario.GovernmentSpec) error {
	seat := &n.Net.Seats[i]
	b, err := durable.ReadKey(filepath.Join(seat.Dir, GovernmentName, treaty.RoleGovernment.String()+".key"),
		treaty.MaxKeyFile)
	if err != nil {
		return err
	}
	key, err := treaty.ParseKeyFile(b, seat.Nation, treaty.RoleGovernment)
	if err != nil {
		return err
	}
	for k := 0; ; k++ {
		c := n.Clients[(i+1+k)%len(n.Clients)]
		err := n.fileAnswer(ctx, c, seat.Nation, key.Private, g)
		if err == nil || errors.Is(err, errClosed) {
			return err
		}
		if ctx.Err() != nil || k > 20*len(n.Clients) {
			return fmt.Errorf("answer of %s: %w", seat.Nation, err)
		}
		_ = pause(ctx, retryEvery) // if ctx has ended, the next attempt returns the error
	}
}

func (n *Session) fileAnswer(
	ctx context.Context, c *Client, nation treaty.Nation, key ed25519.PrivateKey, g scenario.GovernmentSpec,
) error {
	list, err := c.Consultations(ctx, g.About)
	if err != nil {
		return err
	}
	if len(list) == 0 {
		return fmt.Errorf("%s knows no consultation about %s yet", c.Nation, g.About)
	}
	if g.Stance == treaty.StanceClose && list[0].State == treaty.ConsultationClosed {
		return errClosed
	}
	now := n.Clock.Now()
	raw, err := treaty.SignAnswer(n.Net.Net, nation, key, &treaty.Answer{
		Consultation: list[0].ID, Number: uint64(now), Stance: g.Stance, Mandate: treaty.MandateNotNeeded, Time: now,
	})
	if err != nil {
		return err
	}
	return c.operator().PostBytes(ctx, "/v1/answers", "application/cose", raw, new(struct{}))
}

// Consultations returns the consultations about a party, newest first.
func (c *Client) Consultations(ctx context.Context, about treaty.Party) ([]view.Consultation, error) {
	list, err := getJSON[view.ConsultationList](ctx, c, "/v1/consultations?party="+string(about))
	return list.Consultations, err
}

// consulted returns the expected and actual states of each consultation in the scenario. It ignores changes of state
// before the given time.
func (n *Session) consulted(ctx context.Context, s *scenario.Scenario, since treaty.Time) (out []Consulted, err error) {
	for _, party := range slices.Sorted(maps.Keys(s.Consultations)) {
		list, err := n.honest()[0].Consultations(ctx, party)
		if err != nil {
			return nil, err
		}
		c := Consulted{Party: party, Should: s.Consultations[party]}
		for _, v := range slices.Backward(list) {
			for _, e := range v.Events {
				if e.LedgerTime >= since && (len(c.Did) == 0 || c.Did[len(c.Did)-1] != e.State) {
					c.Did = append(c.Did, e.State)
				}
			}
		}
		out = append(out, c)
	}
	return out, nil
}
