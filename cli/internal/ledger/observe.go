package ledger

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	ucli "github.com/urfave/cli/v2"
	"golang.org/x/sync/errgroup"

	"truceline/cli/internal/reader"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/mirror"
	"truceline/publish/site"
)

// ObserveCommand returns the command `truceline observe`.
func ObserveCommand() *ucli.Command {
	return &ucli.Command{
		Name: "observe", Usage: "serve the observers' site locally, from a verified ledger",
		Action: reader.Action(observeHere),
		Description: "Serves a node's site and API on this computer, from a copy of the ledger that the accord's " +
			"nations signed. Name the accord by its founding document, policy or fingerprint. Take that from a " +
			"source that you trust, not from the node.\n" +
			"\nThe command keeps the copy on disk, and follows a change of accord. Every page turns red if the " +
			"node withholds entries, or shows an old, shorter or different ledger.",
		Flags: reader.Flags(term.Text("listen", "127.0.0.1:8700", "where to serve the site (`ADDRESS`)")),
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
	if err := term.WriteNew(c, c.String("out"), site.Standalone(), 0o644); err != nil {
		return err
	}
	term.Printf(c, "%s\n", c.String("out"))
	term.Note(c, "SHA-256 %s\n", site.Digest())
	return nil
}

// observeHere serves the verified site on this machine until the command is interrupted.
func observeHere(c *ucli.Context, r *reader.Reader) error {
	cfg, err := r.Config()
	if err != nil {
		return err
	}
	if cfg.Members {
		return exit.Usagef("--from %s: give the address of a node's public API, not a node's folder", c.String("from"))
	}
	l, err := net.Listen("tcp", c.String("listen"))
	if err != nil {
		return exit.BadInput(fmt.Errorf("%w: choose another address with --listen", err))
	}
	defer l.Close()
	m, err := mirror.Open(cfg)
	if err != nil {
		return err
	}
	defer m.Close()
	term.Printf(c, "http://%s/\n", l.Addr())
	term.Note(c, "%s, accord %s. Open the address in a browser on this computer; Ctrl-C ends it.\n",
		term.Printable(cfg.Named.Net.Accord.Name), cfg.Named.Net.Digest.Short())
	running, ctx := errgroup.WithContext(c.Context)
	srv := &http.Server{
		Handler: m, ReadHeaderTimeout: 5 * time.Second, BaseContext: func(net.Listener) context.Context { return ctx },
	}
	running.Go(func() error { return errors.Join(m.Run(ctx), srv.Close()) })
	running.Go(func() error {
		if err := srv.Serve(l); !errors.Is(err, http.ErrServerClosed) {
			return err
		}
		return nil
	})
	return running.Wait()
}
