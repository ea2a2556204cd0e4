package plot

import (
	"slices"
	"testing"

	"truceline/attribution"
	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
)

// Would catch a kind of movement that the judge does not even notice, so that its rehearsal tests nothing.
func TestMovementsGetVerdicts(t *testing.T) {
	judged := map[string]bool{}
	for seed := uint64(0); len(judged) <= len(movementKinds); seed++ {
		if seed == 100 {
			t.Fatalf("the seeds draw only %v", judged)
		}
		p := draw(seed)
		if !slices.ContainsFunc(p.Movements, func(m *Movement) bool { return !judged[m.Name] }) {
			continue
		}
		verdicts := judgeMovements(t, p)
		for _, m := range p.Movements {
			judged[m.Name] = true
			if !slices.ContainsFunc(verdicts, func(v scenario.Judged) bool {
				return p.MovementAt(v.Position) == m && m.Provable == (v.Outcome == treaty.Breach)
			}) {
				t.Errorf("seed %d: %s lacks its verdict among %+v", seed, m, verdicts)
			}
		}
	}
}

func judgeMovements(t *testing.T, p *Plot) []scenario.Judged {
	if err := p.Stage(); err != nil {
		t.Fatal(err)
	}
	net := p.Accords[0].Net
	judge, err := attribution.New(attribution.Config{Net: net})
	if err != nil {
		t.Fatal(err)
	}
	plots := slices.DeleteFunc(trial.Evidence(net, &scenario.Run{Feed: p.Reports}), func(e attribution.Evidence) bool {
		return e.Detection.Location == nil
	})
	verdicts, _ := trial.Verdicts(net, judge, plots, &treaty.LedgerFacts{Through: p.End})
	return verdicts
}
