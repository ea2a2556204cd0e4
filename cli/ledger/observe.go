package ledger

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/client"
	"truceline/cli/internal/verify"
	"truceline/cli/observer"
	"truceline/cli/term"
	"truceline/node/observe"
	"truceline/treaty"
)

// ObserveCommand is truceline observe.
func ObserveCommand() *ucli.Command {
	return &ucli.Command{
		Name: "observe", Usage: "the observers' page on this computer, with everything verified that a node answers",
		Action: observeHere,
		Description: "It serves the page on this computer, asks the node, and shows a verdict only when the accord's nations signed it. Say which\n" +
			"accord by its founding document, its policy or its fingerprint, from somebody you trust and not from the node.\n" +
			"It reads the whole ledger in the background, and names what the node keeps back.\n" +
			"The largest ledger seen is remembered in a file: a node that later shows a shorter one, or another, is found out.",
		Flags: []ucli.Flag{
			term.Text("from", "http://127.0.0.1:8701", "`URL` of any node's public API"),
			term.Text("policy", "", "the founding document or policy (`FILE`)"), term.Text("fingerprint", "", "the accord's fingerprint instead: all 16 groups or words (`GROUPS`)"),
			term.Text("listen", "127.0.0.1:8700", "where to serve the page (`ADDRESS`)"),
			term.Text("checkpoint", "", "`FILE` that remembers the largest ledger seen (default ACCORD.checkpoint in this folder)"),
		},
		Subcommands: []*ucli.Command{{
			Name: "page", Usage: "write the observers' page as one file, which verifies everything in a browser",
			Action: observePage,
			Description: "Open the file from your disk, then give it a node's address and the accord's fingerprint. Every program of one version writes\n" +
				"the same bytes, and truceline version names their SHA-256.",
			Flags: []ucli.Flag{term.Text("out", "truceline-observer.html", "`FILE` to write")},
		}},
	}
}

func observePage(c *ucli.Context) error {
	if err := term.WriteNew(c, c.String("out"), observe.Page(), 0o644); err != nil {
		return err
	}
	term.Printf(c, "%s\n", c.String("out"))
	term.Note(c, "SHA-256 %s\n", treaty.HashOf(observe.Page()))
	return nil
}

// observeHere serves until it is interrupted.
func observeHere(c *ucli.Context) error {
	cl, err := client.New(c.String("from"))
	if err != nil {
		return err
	}
	if err := verify.IfSuperseded(c, cl.File, cl.Base.String()); err != nil {
		return err
	}
	cfg := observer.Config{Node: watched{client.Tiles{Client: cl}}, Address: cl.Base.String()}
	if cfg.Net, cfg.Founding, err = verify.TrustedAccord(c, func() ([]byte, error) { return cl.Get(c.Context, "/v1/founding", treaty.MaxFounding) }); err != nil {
		return err
	}
	if cl.Ledger {
		return term.Usagef("--from %s: give the address of a node's public API, not a node's folder", c.String("from"))
	}
	file := c.String("checkpoint")
	if file == "" {
		file = cfg.Net.Digest.Short() + ".checkpoint"
	}
	if cfg.Memory, err = observer.MemoryIn(c, file, cfg.Address); err != nil {
		return err
	}
	page, err := observer.New(cfg)
	if err != nil {
		return term.BadInput(fmt.Errorf("%s: %w", file, err))
	}
	if err := page.Begin(c.Context); err != nil {
		return err
	}
	l, err := net.Listen("tcp", c.String("listen"))
	if err != nil {
		return term.BadInput(fmt.Errorf("%w: choose another address with --listen", err))
	}
	term.Printf(c, "http://%s/\n", l.Addr())
	term.Note(c, "%s, accord %s. Open the address in a browser on this computer; Ctrl-C ends it.\n",
		term.Printable(cfg.Net.Accord.Name), cfg.Net.Digest.Short())
	srv := &http.Server{Handler: page, ReadHeaderTimeout: 5 * time.Second, BaseContext: func(net.Listener) context.Context {
		return c.Context
	}}
	go page.ReadAll(c.Context)
	ended := context.AfterFunc(c.Context, func() { _ = srv.Close() })
	defer ended()
	if err := srv.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// watched is a node as package observer asks it.
type watched struct{ client.Tiles }

func (w watched) Get(ctx context.Context, path string, limit int) ([]byte, error) {
	return w.GetWithRetry(ctx, path, limit)
}

func (w watched) Open(ctx context.Context, path, lastEvent string) (io.ReadCloser, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, w.Base.String()+path, http.NoBody)
	if err != nil {
		return nil, err
	}
	if lastEvent != "" {
		r.Header.Set("Last-Event-ID", lastEvent)
	}
	endless := *w.HTTP
	endless.Timeout = 0
	a, err := endless.Do(r)
	if err != nil {
		return nil, term.Unreachable(err)
	}
	if a.StatusCode != http.StatusOK {
		a.Body.Close()
		return nil, term.Unreachable(&client.Status{StatusCode: a.StatusCode, Text: a.Status})
	}
	return a.Body, nil
}
