// Package client queries a node over HTTP, and resolves the ids and filters that users type. Every response is bounded
// in size and time.
package client

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"os/user"
	"path/filepath"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/term"
	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/internal/nodehttp"
	"truceline/node/operator"
	"truceline/treaty"
)

// Client is a client of the node, folder or saved ledger that a user has named.
type Client struct {
	nodehttp.Client
	// Ledger reports whether Base serves the members' ledger, as opposed to the log that the accord publishes.
	Ledger bool
	dir    string // the node's folder, which holds the operator's token; "" if unknown
}

// Status is the error for an HTTP response whose status is not 200.
type Status = nodehttp.Status

// MaxAnswer is the maximum size of a JSON response.
const MaxAnswer = nodehttp.MaxAnswer

// New returns a client for `at`, which is an address such as "127.0.0.1:8701", a URL, or a folder. For the folder of a
// running node, the client reads the members' ledger from that node's operator listener. For a folder written by
// truceline ledger save, it reads the saved ledger.
func New(at string) (*Client, error) {
	if isSavedLedger(at) {
		return savedLedger(at)
	}
	if _, err := os.Stat(filepath.Join(at, nodedir.NodeFile)); err == nil && at != "" {
		return ledgerOf(at)
	}
	if machine := nodedir.Machine(at); machine != at && nodedir.RunningIn(machine) != nil {
		return ledgerOf(at) // the first accord's subfolder has no node.yaml
	}
	return atAddress(at)
}

func ledgerOf(dir string) (*Client, error) {
	machine := nodedir.Machine(dir)
	at, err := operatorAddress(dir)
	if err != nil && machine != dir { // the active node also serves the accords that have ended
		at, err = operatorAddress(machine)
		at += "/accords/" + filepath.Base(dir)
	}
	if err != nil {
		return nil, err
	}
	host, accord, other := strings.Cut(at, "/accords/")
	if at = host + "/ledger"; other {
		at += "/accords/" + accord
	}
	cl, err := atAddress(at)
	if err != nil {
		return nil, err
	}
	cl.dir, cl.Ledger = dir, true
	return cl, errors.Join(cl.useLocal(dir), cl.Authenticate())
}

// Log returns `net`, adjusted to the log that the client reads: the members' ledger, or the log that the accord
// publishes. The result has that log's origin (name) and verification policy.
func (c *Client) Log(net *treaty.Network) *treaty.Network {
	if c.Ledger {
		return net.Ledger()
	}
	return net
}

func atAddress(at string) (*Client, error) {
	if !strings.Contains(at, "://") {
		at = "http://" + at
	}
	u, err := url.Parse(strings.TrimRight(at, "/"))
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, exit.Usagef("%q is not an address of a node: want HOST:PORT or http(s)://HOST:PORT", at)
	}
	return &Client{Client: nodehttp.New(u, nil)}, nil
}

// Locate is like Get for a resource that may belong to an earlier accord than the one in force. If the resource does,
// Locate changes c.Base so that later requests go to that accord too.
func (c *Client) Locate(ctx context.Context, path string, limit int) ([]byte, error) {
	resp, err := c.Send(ctx, http.MethodGet, path, "", nil)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	b, err := c.Answer(resp, path, limit)
	below, before := strings.CutPrefix(resp.Header.Get("Content-Location"), "/accords/")
	if accord, _, _ := strings.Cut(below, "/"); before && err == nil {
		if digest, bad := treaty.ParseHash(accord); bad == nil {
			c.Base = c.At(digest).Base
		}
	}
	return b, err
}

// Post sends body as JSON, authenticated with the operator's token if the node has one, and decodes the response into
// v.
func (c *Client) Post(ctx context.Context, path string, body, v any) error {
	if err := c.Authenticate(); err != nil {
		return err
	}
	return c.Client.Post(ctx, path, body, v)
}

// PostBytes is like Post for a body that is already encoded.
func (c *Client) PostBytes(ctx context.Context, path, kind string, raw []byte, v any) error {
	if err := c.Authenticate(); err != nil {
		return err
	}
	return c.Client.PostBytes(ctx, path, kind, raw, v)
}

// Authenticate adds a token to all later requests: the officer's own if TRUCELINE_TOKEN_FILE is set, or else the
// operator's.
func (c *Client) Authenticate() error {
	c.Header = http.Header{"From": {Account()}}
	if file := os.Getenv(tokenVariable); file != "" {
		token, err := readToken(file)
		if err == nil {
			c.Header.Set("Authorization", "Bearer "+token)
		}
		return exit.BadInput(err)
	}
	if c.dir != "" {
		token, err := operator.ReadToken(nodedir.Machine(c.dir))
		switch {
		case err == nil:
			c.Header.Set("Authorization", "Bearer "+token)
		case !errors.Is(err, fs.ErrNotExist): // the file is absent before the node's first start
			return exit.BadInput(fmt.Errorf("the operator's token: %w", err))
		}
	}
	return nil
}

// Account returns the user@host that runs this command, for the node's log.
func Account() string {
	host, _ := os.Hostname()
	name := os.Getenv("SUDO_USER")
	if u, err := user.Current(); name == "" && err == nil {
		name = u.Username
	}
	return term.Printable(name + "@" + host)
}

// Operator returns a client of a node's operator listener. The address comes from --operator, or from running.json in
// --dir. The operator's token is read from --dir.
func Operator(c *ucli.Context) (*Client, error) {
	at, dir := c.String("operator"), c.String("dir")
	if at == "" && dir == "" {
		return nil, exit.Usagef("%s: give --operator ADDRESS, or --dir FOLDER of a node on this machine", term.Path(c))
	}
	if at == "" {
		return Local(dir)
	}
	cl, err := operatorAt(at, dir)
	if err != nil {
		return nil, err
	}
	cl.Explain = explainTLS
	return cl, cl.useRemoteTLS()
}

// Local returns a client of the operator's listener of the node that runs in a folder.
func Local(dir string) (*Client, error) {
	at, err := operatorAddress(dir)
	if err != nil {
		return nil, err
	}
	cl, err := operatorAt(at, dir)
	if err != nil {
		return nil, err
	}
	return cl, cl.useLocal(dir)
}

func operatorAt(at, dir string) (*Client, error) {
	cl, err := atAddress(at)
	if err != nil {
		return nil, err
	}
	cl.dir = dir
	// Tolerate an unreadable operator's token: a certificate or an exercise may admit the caller, and otherwise the
	// node's refusal gives the remedy. But if an officer has set TRUCELINE_TOKEN_FILE, report an unusable file at once.
	if err := cl.Authenticate(); err != nil && os.Getenv(tokenVariable) != "" {
		return nil, err
	}
	return cl, nil
}

// operatorAddress returns the address of the operator listener of the node that runs in dir.
func operatorAddress(dir string) (string, error) {
	switch r := nodedir.RunningIn(dir); {
	case r == nil:
		if held, _ := durable.Locked(nodedir.Machine(dir)); held {
			return "", exit.Unreachable(fmt.Errorf("no node answers in %s: it is starting or reopening, or another "+
				"command holds the folder; try again shortly", dir))
		}
		return "", exit.Unreachable(fmt.Errorf("no node runs in %s: start it with truceline node run --dir %s", dir, dir))
	case r.Operator == "":
		return "", exit.Unreachable(fmt.Errorf("the node in %s has no operator listener: set operator in node.yaml", dir))
	default:
		return r.Operator, nil
	}
}
