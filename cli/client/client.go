// Package client queries a node over HTTP, and resolves the ids and filters that users type. Every response is bounded
// in size and time.
package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"net/url"
	"os"
	"os/user"
	"path/filepath"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/archive"
	"truceline/cli/nodedir"
	"truceline/cli/term"
	"truceline/internal/sleep"
	"truceline/node"
	"truceline/treaty"
)

// Client asks one node over HTTP. It trusts nothing that comes back: every answer is bounded in size and time.
type Client struct {
	Base *url.URL
	HTTP *http.Client
	// Ledger reports whether Base leads to the members' ledger instead of what the accord publishes.
	Ledger bool
	dir    string // the node's folder, where the operator's token is; "": not known
	// speaker is the header by which a node knows who speaks for the nation.
	speaker http.Header
	remote  bool // Base is an operator's listener that the user named
}

// MaxAnswer bounds a JSON answer: a page of 500 verdicts of about 2 KiB, or a network with a 3,000-vertex line.
const MaxAnswer = 8 << 20

// New takes "127.0.0.1:8701" or a URL. It also takes the folder of a node that runs on this machine, and then reads
// the members' ledger from that node's operator listener; and a folder of truceline ledger save.
func New(at string) (*Client, error) {
	if _, err := os.Stat(filepath.Join(at, archive.FoundingPath)); err == nil && at != "" {
		return savedLedger(at)
	}
	if _, err := os.Stat(filepath.Join(at, nodedir.NodeFile)); err == nil && at != "" {
		return ledgerOf(at)
	}
	return atAddress(at)
}

func ledgerOf(dir string) (*Client, error) {
	at, err := operatorAddress(dir)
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
	return cl, errors.Join(cl.useLocalTLS(dir), cl.Authenticate())
}

// Log returns the network with the origin and policy of the log that the client reads.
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
		return nil, term.Usagef("%q is not an address of a node: want HOST:PORT or http(s)://HOST:PORT", at)
	}
	return &Client{Base: u, HTTP: &http.Client{
		Timeout: 30 * time.Second,
		// A node never redirects; whoever does wants us to ask somebody else.
		CheckRedirect: func(*http.Request, []*http.Request) error { return errors.New("the node redirects elsewhere") },
	}}, nil
}

// Status is an answer that is no 200.
type Status struct {
	StatusCode int
	Text       string
	RetryAfter string // Retry-After
}

// refuses reports whether the request was at fault, so that asking again or elsewhere is of no use.
func (s *Status) refuses() bool {
	return s.StatusCode >= 400 && s.StatusCode < 500 && s.StatusCode != http.StatusRequestTimeout &&
		s.StatusCode != http.StatusTooManyRequests
}

func (s *Status) Error() string { return fmt.Sprintf("the node answers %d: %s", s.StatusCode, s.Text) }

// Do sends one request and reads at most limit bytes of the answer.
func (c *Client) Do(ctx context.Context, method, path, kind string, body []byte, limit int) ([]byte, error) {
	resp, err := c.Send(ctx, method, path, kind, body)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	return c.Answer(resp, path, limit)
}

// Send sends one request; the caller reads the answer and closes it.
func (c *Client) Send(ctx context.Context, method, path, kind string, body []byte) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, method, c.Base.String()+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	if body != nil {
		req.Header.Set("Content-Type", kind)
	}
	return c.send(c.HTTP, req)
}

func (c *Client) send(via *http.Client, req *http.Request) (*http.Response, error) {
	ctx := req.Context()
	maps.Copy(req.Header, c.speaker)
	resp, err := via.Do(req)
	if err != nil {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		return nil, term.Unreachable(fmt.Errorf("%w: %s", err, c.connectionAdvice(err)))
	}
	return resp, nil
}

// Answer reads an answer of at most limit bytes; one that is no 200 is an error.
func (c *Client) Answer(resp *http.Response, path string, limit int) ([]byte, error) {
	b, err := io.ReadAll(io.LimitReader(resp.Body, int64(limit)+1))
	if err != nil {
		return nil, term.Unreachable(fmt.Errorf("read the answer of %s: %w", c.Base.Host, err))
	}
	if len(b) > limit {
		return nil, term.Unreachable(fmt.Errorf("the answer of %s to %s is over %d bytes: "+
			"it is not a Truceline node, or it is faulty", c.Base.Host, path, limit))
	}
	if resp.StatusCode == http.StatusOK {
		return b, nil
	}
	var e struct {
		Error string `json:"error"`
	}
	said := &Status{resp.StatusCode, "", resp.Header.Get("Retry-After")}
	ours := json.Unmarshal(b, &e) == nil && e.Error != ""
	if said.Text = e.Error; !ours {
		said.Text = strings.TrimSpace(string(b[:min(len(b), 200)]))
	}
	if ours && said.refuses() {
		return b, said // a node was reached, and its answer is no
	}
	return b, term.Unreachable(said)
}

// Get reads bytes.
func (c *Client) Get(ctx context.Context, path string, limit int) ([]byte, error) {
	return c.Do(ctx, http.MethodGet, path, "", nil, limit)
}

// Locate reads bytes that may belong to an accord before the one in force, for which a node answers too. What is asked
// from then on is asked of the accord that they belong to.
func (c *Client) Locate(ctx context.Context, path string, limit int) ([]byte, error) {
	resp, err := c.Send(ctx, http.MethodGet, path, "", nil)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	b, err := c.Answer(resp, path, limit)
	below, before := strings.CutPrefix(resp.Header.Get("Content-Location"), "/accords/")
	if accord, _, _ := strings.Cut(below, "/"); before && err == nil {
		if _, bad := treaty.ParseHash(accord); bad == nil {
			c.Base = c.Base.JoinPath("accords", accord)
		}
	}
	return b, err
}

// Read reads a JSON answer into v.
func (c *Client) Read(ctx context.Context, path string, v any) error {
	b, err := c.Get(ctx, path, MaxAnswer)
	if err != nil {
		return err
	}
	return c.Decode(b, path, v)
}

// Post posts in the nation's name: a JSON value, with the operator's token where the node has one. It reads the answer
// into v.
func (c *Client) Post(ctx context.Context, path string, body, v any) error {
	raw, err := json.Marshal(body)
	if err != nil {
		return err
	}
	return c.PostBytes(ctx, path, "application/json", raw, v)
}

// PostBytes is like Post for a body that is already encoded.
func (c *Client) PostBytes(ctx context.Context, path, kind string, raw []byte, v any) error {
	if err := c.Authenticate(); err != nil {
		return err
	}
	b, err := c.Do(ctx, http.MethodPost, path, kind, raw, MaxAnswer)
	if err != nil {
		return err
	}
	return c.Decode(b, path, v)
}

// Authenticate makes the requests that follow carry the officer's own token, or else the operator's.
func (c *Client) Authenticate() error {
	c.speaker = http.Header{"From": {account()}}
	if file := os.Getenv(tokenVariable); file != "" {
		token, err := readToken(file)
		if err == nil {
			c.speaker.Set("Authorization", "Bearer "+token)
		}
		return term.BadInput(err)
	}
	if c.dir != "" {
		token, err := node.ReadOperatorToken(nodedir.Machine(c.dir))
		switch {
		case err == nil:
			c.speaker.Set("Authorization", "Bearer "+token)
		case !errors.Is(err, fs.ErrNotExist): // a node without the setting has none
			return term.BadInput(fmt.Errorf("the operator's token: %w", err))
		}
	}
	return nil
}

// account is who runs this command, for the node's log.
func account() string {
	host, _ := os.Hostname()
	name := os.Getenv("SUDO_USER")
	if u, err := user.Current(); name == "" && err == nil {
		name = u.Username
	}
	return term.Printable(name + "@" + host)
}

// Decode reads a JSON answer that is here already into v.
func (c *Client) Decode(b []byte, path string, v any) error {
	if err := json.Unmarshal(b, v); err != nil {
		return term.Unreachable(fmt.Errorf("%s%s sent a response that this version of Truceline cannot read: %w",
			c.Base.Host, path, err))
	}
	return nil
}

// Operator finds a node by --operator or by the running.json in --dir, where the operator's token is too.
func Operator(c *ucli.Context) (*Client, error) {
	at, dir := c.String("operator"), c.String("dir")
	if at == "" && dir == "" {
		return nil, term.Usagef("%s: give --operator ADDRESS, or --dir FOLDER of a node on this machine", term.Path(c))
	}
	if at == "" {
		return Local(dir)
	}
	cl, err := operatorAt(at, dir)
	if err != nil {
		return nil, err
	}
	cl.remote = true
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
	return cl, cl.useLocalTLS(dir)
}

func operatorAt(at, dir string) (*Client, error) {
	cl, err := atAddress(at)
	if err != nil {
		return nil, err
	}
	cl.dir = dir
	// Most requests need no token, and the others get an error that names it. But an officer's own must be usable.
	if err := cl.Authenticate(); err != nil && os.Getenv(tokenVariable) != "" {
		return nil, err
	}
	return cl, nil
}

// operatorAddress returns the operator's listener of the node that runs in a folder.
func operatorAddress(dir string) (string, error) {
	switch r := nodedir.RunningIn(dir); {
	case r == nil:
		return "", term.Unreachable(fmt.Errorf("no node runs in %s: start it with truceline node run --dir %s", dir, dir))
	case r.Operator == "":
		return "", term.Unreachable(fmt.Errorf("the node in %s has no operator listener: set operator in node.yaml", dir))
	default:
		return r.Operator, nil
	}
}

// GetWithRetry is like Get, but retries after HTTP 429.
func (c *Client) GetWithRetry(ctx context.Context, path string, limit int) ([]byte, error) {
	for {
		b, err := c.Get(ctx, path, limit)
		if s, ok := errors.AsType[*Status](err); !ok || s.StatusCode != http.StatusTooManyRequests {
			return b, err
		}
		if !sleep.For(ctx, 2*time.Second) {
			return nil, ctx.Err()
		}
	}
}

// File implements archive.Source.
func (c *Client) File(ctx context.Context, path string, limit int) ([]byte, error) {
	return c.GetWithRetry(ctx, "/"+path, limit)
}

// Code is the answer's HTTP status.
func (s *Status) Code() int { return s.StatusCode }
