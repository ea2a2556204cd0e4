package node

import (
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node/alert"
	"truceline/node/status"
)

func nodeStatus(c *ucli.Context) error {
	if done, err := printStatusWithoutNode(c); done || err != nil {
		return err
	}
	cl, err := client.Operator(c)
	if err != nil {
		return err
	}
	var s status.Status
	if err := cl.Read(c.Context, "/v1/status", &s); err != nil {
		return err
	}
	troubles := Troubles(&s)
	if c.Bool("json") {
		if err := term.PrintJSON(c, map[string]any{
			"status": s, "healthy": len(troubles) == 0, "troubles": troubles,
			"conditions": status.Conditions(&s, time.Now()),
		}); err != nil {
			return err
		}
	} else {
		for _, l := range StatusLines(&s, term.NewDisplay(c.App.Writer), time.Now()) {
			term.Printf(c, "%s\n", l)
		}
	}
	if len(troubles) > 0 {
		return exit.ErrAnswerIsNo
	}
	return nil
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
