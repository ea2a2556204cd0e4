package ledger

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/observer"
	"truceline/cli/internal/term"
	"truceline/node/observe/page"
)

// ObserveCommand returns the command `truceline observe`.
func ObserveCommand() *ucli.Command {
	return &ucli.Command{
		Name: "observe", Usage: "serve the observers' page locally, with all verdicts verified",
		Action: observeHere,
		Description: "Serves the page on this computer, and shows a verdict only if the accord's nations signed " +
			"it. Name the accord by its founding document, policy or fingerprint. Take that from a " +
			"source that you trust, not from the node.\n" +
			"\nThe command reads the whole ledger, and builds every list from its entries, so the node " +
			"cannot withhold a verdict. It follows a change of accord. It saves the largest checkpoint, and " +
			"refuses a node that later shows a shorter or different ledger.",
		Flags: []ucli.Flag{
			term.Text("from", "http://127.0.0.1:8701", "`URL` of any node's public API"),
			term.Text("policy", "", "the founding document or policy (`FILE`)"), term.Text("fingerprint", "", "the accord's fingerprint instead: all 16 groups or words (`GROUPS`)"),
			term.Text("listen", "127.0.0.1:8700", "where to serve the page (`ADDRESS`)"),
			term.Text("checkpoint", "", "`FILE` that remembers the largest ledger seen (default ACCORD.checkpoint in this folder)"),
		},
		Subcommands: []*ucli.Command{{
			Name: "page", Usage: "write the verifying observers' page as one file",
			Action: observePage,
			Description: "Open the file in a browser, and enter a node's address and the accord's fingerprint. All " +
				"programs of one version write the same bytes; truceline version prints their SHA-256.",
			Flags: []ucli.Flag{term.Text("out", "truceline-observer.html", "`FILE` to write")},
		}},
	}
}

func observePage(c *ucli.Context) error {
	if err := term.WriteNew(c, c.String("out"), page.Standalone(), 0o644); err != nil {
		return err
	}
	term.Printf(c, "%s\n", c.String("out"))
	term.Note(c, "SHA-256 %s\n", page.Digest())
	return nil
}

// observeHere serves the verifying observers' page on this machine until the command is interrupted.
func observeHere(c *ucli.Context) error {
	cl, err := client.New(c.String("from"))
	if err != nil {
		return err
	}
	if cl.Ledger {
		return term.Usagef("--from %s: give the address of a node's public API, not a node's folder", c.String("from"))
	}
	named, err := observer.Named(c, cl)
	if err != nil {
		return err
	}
	cfg := observer.Config{Trusted: named.Net.Digest, Pinned: !observer.Pinned(cl).IsZero()}
	if cfg.Accord, err = named.Reach(c.Context, observer.Pinned(cl)); err != nil {
		return fmt.Errorf("NOT VERIFIED: %w", err)
	}
	cfg.Memory = func(a observer.Accord) (observer.Memory, error) {
		return observer.MemoryIn(c, observer.CheckpointFile(c, a.Net.Digest, cfg.Trusted), a.Client.Base.String())
	}
	accord := cfg.Accord.Net
	page, err := observer.New(cfg)
	if err != nil {
		return term.BadInput(fmt.Errorf("%s: %w", observer.CheckpointFile(c, accord.Digest, cfg.Trusted), err))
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
		term.Printable(accord.Accord.Name), accord.Digest.Short())
	observer.NoteFollowed(c, cfg.Trusted, accord.Digest)
	srv := &http.Server{Handler: page, ReadHeaderTimeout: 5 * time.Second, BaseContext: func(net.Listener) context.Context {
		return c.Context
	}}
	var reading sync.WaitGroup
	ctx, stop := context.WithCancel(c.Context)
	reading.Go(func() { page.Run(ctx) })
	defer reading.Wait()
	defer stop()
	ended := context.AfterFunc(c.Context, func() { _ = srv.Close() })
	defer ended()
	if err := srv.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
