package node

import (
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/node/alert"
	"truceline/node/status"
)

func nodeStatus(c *ucli.Context) error {
	if done, err := printStatusWithoutNode(c); done || err != nil {
		return err
	}
	s, err := client.Get[status.Status](c, "/v1/status")
	if err != nil {
		return err
	}
	troubles := Troubles(&s)
	result := map[string]any{
		"status": s, "healthy": len(troubles) == 0, "troubles": troubles,
		"conditions": status.Conditions(&s, time.Now()),
	}
	return command.PrintCheck(c, result, len(troubles) == 0, func() {
		for _, l := range StatusLines(&s, term.NewDisplay(c.App.Writer), time.Now()) {
			term.Printf(c, "%s\n", l)
		}
	})
}

// Trouble is a problem in a node's status, with its remedy.
type Trouble struct {
	What string `json:"what"`
	Do   string `json:"do"`
}

// Troubles returns the faults in a status, and the tasks that await a person. It omits purely informational conditions.
func Troubles(s *status.Status) []Trouble {
	out := []Trouble{}
	for _, c := range status.Conditions(s, time.Now()) {
		if c.Class != alert.News {
			out = append(out, Trouble{term.Printable(c.What), term.Printable(c.Do)})
		}
	}
	return out
}
