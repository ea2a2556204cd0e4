package accord

import (
	"fmt"
	"slices"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
	"truceline/node/filing"
	"truceline/node/status"
	"truceline/treaty"
)

// takeover holds the deadlines and the quorum for a successor to replace an accord, and the members that leave.
type takeover struct {
	From     treaty.Time `json:"from"`
	DecideBy treaty.Time `json:"decide_by"`
	TooLate  bool        `json:"too_late,omitempty"`
	// Quorum is the number of nations that must support the successor by DecideBy.
	Quorum int `json:"quorum"`
	// Members lists the predecessor's nations. Only their support counts.
	Members []treaty.Nation `json:"members"`
	// Leaving are the members that the successor drops. They keep their nodes and keys until LateUntil.
	Leaving   []treaty.Nation `json:"leaving,omitempty"`
	LateUntil treaty.Time     `json:"late_until"`
}

func takeoverOf(before, a *treaty.Accord) *takeover {
	t := &takeover{
		From: a.Founded, DecideBy: a.Founded.Add(-before.SuccessorLead()), Quorum: treaty.Quorum(len(before.Members)),
		LateUntil: status.LateEvidenceDeadline(a.Founded),
	}
	t.TooLate = !before.Exercise && treaty.TimeOf(time.Now()) > t.DecideBy // an exercise may use a simulated clock
	for _, m := range before.Members {
		t.Members = append(t.Members, m.Nation)
		if !slices.ContainsFunc(a.Members, func(x treaty.Member) bool { return x.Nation == m.Nation }) {
			t.Leaving = append(t.Leaving, m.Nation)
		}
	}
	return t
}

// print prints the conditions of the takeover.
func (t *takeover) print(c *ucli.Context) {
	term.Printf(c, "\nHow it takes over\n")
	lines := []string{fmt.Sprintf("%d of %s must support it until %s (truceline node change); it takes over at %s.",
		t.Quorum, term.Join(t.Members), t.DecideBy, t.From)}
	if t.TooLate {
		lines = append(lines, "That deadline has passed. If too few supported it, draft it again with a later time.")
	}
	if len(t.Leaving) > 0 {
		lines = append(lines, fmt.Sprintf("Leaving members: %s. Their nodes run until %s, for late evidence; "+
			"then they destroy their keys.", term.Join(t.Leaving), t.LateUntil))
	}
	for _, l := range lines {
		for _, part := range term.Folded(l, 76) {
			term.Printf(c, "  %s\n", part)
		}
	}
}

// printNextSteps prints what remains to be done after this nation has supported a successor. It counts this nation as a
// supporter even if the status s does not show that yet.
func printNextSteps(c *ucli.Context, s *status.Status, done *filing.Supported, file string) {
	own, joined := s.Network.Node.Nation, slices.ContainsFunc(s.Accords, func(a status.Accord) bool {
		return a.Accord == done.Accord
	})
	x := status.Successor{}
	if i := slices.IndexFunc(s.Successors, func(x status.Successor) bool { return x.Accord == done.Accord }); i >= 0 {
		x = s.Successors[i]
	}
	var missing []treaty.Nation
	for _, m := range s.Network.Members {
		if m.Nation != own && !slices.Contains(x.Supporters, m.Nation) {
			missing = append(missing, m.Nation)
		}
	}
	switch need := s.Network.Quorum - (len(s.Network.Members) - len(missing)); {
	case x.Decided || need <= 0:
		term.Note(c, "Enough nations support it: it takes over.\n")
	default:
		lead := (&treaty.Accord{Exercise: s.Network.Exercise}).SuccessorLead()
		term.Note(c, "It needs %d more of %s, until %s.\n", need, term.Join(missing), done.From.Add(-lead))
	}
	if !joined {
		term.Note(c, "Next: truceline node join %s --dir FOLDER\n", term.Printable(file))
	}
}
