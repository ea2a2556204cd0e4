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

	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/internal/sleep"
	"truceline/node/operator"
	"truceline/publish/mirror"
	"truceline/treaty"
)

// Client is an HTTP client of one node. The node is not trusted, so every response is bounded in size and time.
type Client struct {
	Base *url.URL
	HTTP *http.Client
	// Ledger reports whether Base serves the members' ledger, as opposed to the log that the accord publishes.
	Ledger bool
	dir    string // the node's folder, which holds the operator's token; "" if unknown
	// authHeader identifies the caller to the operator's listener. Authenticate sets it.
	authHeader http.Header
	remote     bool // Base is an operator's listener that the user named
}

// MaxAnswer is the maximum size of a JSON response. It fits a page of 500 verdicts of about 2 KiB, or a network with a
// 3,000-vertex line.
const MaxAnswer = 8 << 20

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
	return &Client{Base: u, HTTP: &http.Client{
		Timeout: 30 * time.Second,
		// A node never redirects, so a redirect is an attempt to send the client to another server.
		CheckRedirect: func(*http.Request, []*http.Request) error { return errors.New("the node redirects elsewhere") },
	}}, nil
}

// Status is the error for an HTTP response whose status is not 200.
type Status struct {
	StatusCode int
	Text       string
	RetryAfter string // the Retry-After header
}

// isClientError reports whether the request was at fault, so that retrying or asking another node is pointless.
func (s *Status) isClientError() bool {
	return s.StatusCode >= 400 && s.StatusCode < 500 && s.StatusCode != http.StatusRequestTimeout &&
		s.StatusCode != http.StatusTooManyRequests
}

func (s *Status) Error() string { return fmt.Sprintf("the node answers %d: %s", s.StatusCode, s.Text) }

// Do sends one request, and returns at most `limit` bytes of the response. `kind` is the content type of the request's
// body.
func (c *Client) Do(ctx context.Context, method, path, kind string, body []byte, limit int) ([]byte, error) {
	resp, err := c.Send(ctx, method, path, kind, body)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	return c.Answer(resp, path, limit)
}

// Send sends one request. The caller must read and close the response body.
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
	maps.Copy(req.Header, c.authHeader)
	resp, err := via.Do(req)
	if err != nil {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if errors.Is(err, mirror.ErrCorrupt) {
			return nil, errors.Unwrap(err) // without the node's address, since the node is not at fault
		}
		return nil, exit.Unreachable(fmt.Errorf("%w: %s", err, c.connectionAdvice(err)))
	}
	return resp, nil
}

// Answer reads a response body of at most limit bytes. A status other than 200 gives an error that wraps *Status.
func (c *Client) Answer(resp *http.Response, path string, limit int) ([]byte, error) {
	b, err := io.ReadAll(io.LimitReader(resp.Body, int64(limit)+1))
	if err != nil {
		return nil, exit.Unreachable(fmt.Errorf("read the answer of %s: %w", c.Base.Host, err))
	}
	if len(b) > limit {
		return nil, exit.Unreachable(fmt.Errorf("the answer of %s to %s is over %d bytes: "+
			"it is not a Truceline node, or it is faulty", c.Base.Host, path, limit))
	}
	if resp.StatusCode == http.StatusOK {
		return b, nil
	}
	var e struct {
		Error string `json:"error"`
	}
	status := &Status{resp.StatusCode, "", resp.Header.Get("Retry-After")}
	ours := json.Unmarshal(b, &e) == nil && e.Error != ""
	if status.Text = e.Error; !ours {
		status.Text = strings.TrimSpace(string(b[:min(len(b), 200)]))
	}
	if ours && status.isClientError() {
		return b, status // the node itself refused the request, so do not report it as unreachable
	}
	return b, exit.Unreachable(status)
}

// Get fetches path and returns a response body of at most limit bytes.
func (c *Client) Get(ctx context.Context, path string, limit int) ([]byte, error) {
	return c.Do(ctx, http.MethodGet, path, "", nil, limit)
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

// Read fetches path and decodes the JSON response into v.
func (c *Client) Read(ctx context.Context, path string, v any) error {
	b, err := c.Get(ctx, path, MaxAnswer)
	if err != nil {
		return err
	}
	return c.Decode(b, path, v)
}

// Post sends body as JSON, authenticated with the operator's token if the node has one, and decodes the response into
// v.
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

// Authenticate adds a token to all later requests: the officer's own if TRUCELINE_TOKEN_FILE is set, or else the
// operator's.
func (c *Client) Authenticate() error {
	c.authHeader = http.Header{"From": {Account()}}
	if file := os.Getenv(tokenVariable); file != "" {
		token, err := readToken(file)
		if err == nil {
			c.authHeader.Set("Authorization", "Bearer "+token)
		}
		return exit.BadInput(err)
	}
	if c.dir != "" {
		token, err := operator.ReadToken(nodedir.Machine(c.dir))
		switch {
		case err == nil:
			c.authHeader.Set("Authorization", "Bearer "+token)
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

// Decode decodes the JSON response b into v. path is used only in the error message.
func (c *Client) Decode(b []byte, path string, v any) error {
	if err := json.Unmarshal(b, v); err != nil {
		return exit.Unreachable(fmt.Errorf("%s%s sent a response that this version of Truceline cannot read: %w",
			c.Base.Host, path, err))
	}
	return nil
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
		return "", exit.Unreachable(fmt.Errorf("no node runs in %s: start it with truceline node run --dir %s", dir, dir))
	case r.Operator == "":
		return "", exit.Unreachable(fmt.Errorf("the node in %s has no operator listener: set operator in node.yaml", dir))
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

// Code returns the response's HTTP status code.
func (s *Status) Code() int { return s.StatusCode }
