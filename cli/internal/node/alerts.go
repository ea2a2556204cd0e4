package node

import (
	"fmt"
	"path/filepath"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/run"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node/alert"
	"truceline/node/operator"
)

// nodeAlert sends a test alert to each receiver, and prints the results.
func nodeAlert(c *ucli.Context) error {
	tried, err := tryAlerts(c)
	if err != nil {
		return err
	}
	for _, t := range tried {
		if t.Error != "" {
			err = exit.ErrAnswerIsNo
			term.Printf(c, "%s: not taken: %s\n", t.Receiver, term.Printable(t.Error))
			continue
		}
		term.Printf(c, "%s: taken\n", t.Receiver)
	}
	return err
}

// tryAlerts sends the test alerts. If the node is running, the node sends them, because its service may have fewer
// permissions than this command.
func tryAlerts(c *ucli.Context) (tried []operator.TriedAlert, err error) {
	dir := c.String("dir")
	if nodedir.RunningIn(dir) != nil {
		cl, err := client.Operator(c)
		if err != nil {
			return nil, err
		}
		cl.HTTP.Timeout = time.Minute // a receiver may be slow
		if err = cl.PostBytes(c.Context, "/v1/alert", "", nil, &tried); err != nil || len(tried) > 0 {
			return tried, err
		}
		term.Note(c, "The running node has no receivers yet: restart it. This test uses the present node.yaml.\n")
	}
	f, err := nodedir.Read(dir)
	if err != nil {
		return nil, err
	}
	to, err := run.Receivers(dir, f.Alerts)
	if err == nil && len(to) == 0 {
		err = fmt.Errorf("%s has no alerts: add a receiver, as the comment there shows",
			filepath.Join(dir, nodedir.NodeFile))
	}
	if err != nil {
		return nil, exit.BadInput(err)
	}
	return operator.TryAlerts(c.Context, to, f.Nation), nil
}

// nodeAlarms writes alerting rules for Prometheus and a dashboard for Grafana.
func nodeAlarms(c *ucli.Context) error {
	out := c.String("out")
	if err := term.MakeDir(out, 0o755); err != nil {
		return err
	}
	files := []string{}
	for _, f := range alert.Files() {
		name := filepath.Join(out, f.Name)
		if err := term.WriteNew(c, name, f.Bytes, 0o644); err != nil {
			return err
		}
		files = append(files, name)
	}
	return command.Print(c, map[string]any{"files": files}, func() {
		for _, name := range files {
			term.Printf(c, "%s\n", name)
		}
		term.Note(c, "Name the first under rule_files of Prometheus, which is to read /metrics of the "+
			"operator's listener; import the second in Grafana.\n")
	})
}
