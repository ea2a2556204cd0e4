package people

import (
	"time"

	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// answerAttack has the officers take up each inquiry into the column. Nobody requests one. Under rules 6 they
// sometimes take the column for a harmless one.
func (p person) answerAttack(column *plot.Act) {
	seen := map[treaty.Hash]bool{}
	for p.pause(20*time.Second, 40*time.Second) {
		var list []struct{ ID treaty.Hash }
		nations := p.honestNations()
		_ = p.Tools.RunAt(p.ctx, nations[0], &list, "inquiry", "list")
		for _, q := range list {
			var f caseFile
			if seen[q.ID] || p.Tools.RunAt(p.ctx, nations[0], &f, "inquiry", "show", q.ID.String()) != nil {
				continue
			}
			if seen[q.ID] = true; f.Subject.Incursion != nil {
				p.Say("inquiry %s into the incursion %s is %s", q.ID.Short(), f.Subject.ID.Short(), f.State)
				into := inquiry{id: q.ID.String(), act: column, clause: plot.IncursionClause}
				if p.accord().Rules >= 6 && p.Plot.Seed%3 == 0 {
					into.doubts = []treaty.Finding{treaty.NoBreach}
				}
				p.workOn(into, nations)
			}
		}
	}
}
