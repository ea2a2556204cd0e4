package sensor

import (
	"log/slog"
	"net/http"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node"
	"truceline/sensorio"
)

func printRedriven(c *ucli.Context, done sensorio.Redriven) {
	for _, e := range done.Each {
		became := "still cannot be decoded"
		if e.Again {
			became = "is decoded again"
		}
		printLetter(c, &e.DeadLetter, became)
	}
	term.Printf(c, "%d dead letters: %d are decoded again, %d still cannot be\n", done.Letters, done.Again,
		done.Letters-done.Again)
}

// redrive has the running node decode its dead letters again. If the node is stopped, it decodes them in this process.
func redrive(c *ucli.Context) (sensorio.Redriven, error) {
	if dir := c.String("dir"); stopped(c, dir) {
		return redriveStopped(c, dir)
	}
	return client.Call[sensorio.Redriven](c, http.MethodPost, "/v1/redrive")
}

func redriveStopped(c *ucli.Context, dir string) (done sensorio.Redriven, err error) {
	f, err := nodedir.Read(dir)
	if err != nil {
		return done, err
	}
	log := slog.New(slog.NewTextHandler(c.App.ErrWriter, &slog.HandlerOptions{Level: slog.LevelWarn}))
	data, unlock, err := lockStoppedNode(dir, f, log)
	if err != nil {
		return done, err
	}
	defer unlock()
	list, inv, err := nodedir.Sources(dir, f, log)
	if err != nil {
		return done, exit.BadInput(err)
	}
	net, _, err := nodedir.Founding(dir, f)
	if err != nil {
		return done, exit.BadInput(err)
	}
	for i := range list {
		list[i].Line = sensorio.LineOf(net.Accord)
	}
	return node.Redrive(c.Context, data, list, inv, log)
}
