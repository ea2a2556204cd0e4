package ledger

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/accord"
	"truceline/cli/client"
	"truceline/cli/observer"
	"truceline/cli/offline"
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
	cfg := observer.Config{Node: watched{client.Tiles{Client: cl}}, Address: cl.Base.String()}
	if cfg.Net, cfg.Founding, err = accordToObserve(c, func() ([]byte, error) { return cl.Get(c.Context, "/v1/founding", treaty.MaxFounding) }); err != nil {
		return err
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

// accordToObserve is the network that the reader names. Where he has no founding document the node's is taken, if it is
// of the same accord.
func accordToObserve(c *ucli.Context, founding func() ([]byte, error)) (*treaty.Network, []byte, error) {
	file, typed := c.String("policy"), accord.OnlyLetters(c.String("fingerprint"))
	if (file == "") == (typed == "") {
		return nil, nil, term.Usagef("give --policy FILE or --fingerprint GROUPS, one of them: which accord it is about")
	}
	var policy []byte
	if file != "" {
		b, err := term.ReadFile(file, max(treaty.MaxPolicy, treaty.MaxFounding))
		if err != nil {
			return nil, nil, err
		}
		if made, err := accord.PolicyIn(file, b); err != nil {
			return nil, nil, err
		} else if made != nil {
			net, err := treaty.VerifyFounding(b)
			return net, b, err
		}
		policy = offline.Restore(b)
	}
	b, err := founding()
	if err != nil {
		return nil, nil, fmt.Errorf("the node does not show the founding document; ask another node, or give the document with --policy: %w", err)
	}
	net, err := treaty.VerifyFounding(b)
	if err != nil {
		return nil, nil, fmt.Errorf("NOT VERIFIED: the node's founding document: %w", err)
	}
	if policy != nil && !bytes.Equal(net.Policy(), policy) {
		return nil, nil, fmt.Errorf("NOT VERIFIED: the node is of accord %s, and %s is the policy of another",
			net.Digest.Short(), file)
	}
	if policy == nil && typed != net.Digest.String() && typed != accord.OnlyLetters(net.Digest.Spoken()) {
		return nil, nil, fmt.Errorf("NOT VERIFIED: the node is of another accord than the fingerprint's: its own begins %.4s %.4s", net.Digest, net.Digest.String()[4:])
	}
	return net, b, nil
}

// watched is a node as package observer asks it.
type watched struct{ client.Tiles }

func (w watched) Get(ctx context.Context, path string, limit int) ([]byte, error) {
	return w.Patiently(ctx, path, limit)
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
