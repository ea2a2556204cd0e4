package term

import (
	"strings"
	"testing"

	ucli "github.com/urfave/cli/v2"
)

func TestUnusedFlagIsReported(t *testing.T) {
	for args, want := range map[string]string{
		"draft --json":                  "",
		"draft --json --time 3 --out x": "tool: warning: --time had no effect with these arguments\n",
		"draft --time 3":                "",
		"draft --help":                  "",
	} {
		app := NewApp(&ucli.App{Name: "tool", Commands: []*ucli.Command{{
			Name: "draft", Flags: []ucli.Flag{JSONFlag(), Text("out", "", ""), &ucli.IntFlag{Name: "time"}},
			Action: func(c *ucli.Context) error {
				if Printf(c, "%s", c.String("out")); !c.Bool("json") {
					Printf(c, "%d", c.Int("time"))
				}
				return nil
			},
		}}})
		var out, errs strings.Builder
		if code := Run(t.Context(), app, strings.Fields(args), nil, &out, &errs); code != 0 || errs.String() != want {
			t.Errorf("%s: exit code %d, %q", args, code, errs.String())
		}
	}
}
