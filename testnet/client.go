package testnet

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/nodehttp"
	"truceline/node/observe"
	"truceline/node/operator"
	"truceline/node/status"
	"truceline/publish/view"
	"truceline/sensorio"
	"truceline/sensorio/ndjson"
	"truceline/treaty"
)

// Client is an HTTP client for one node's observers' listener and operator's listener. It does not verify responses.
type Client struct {
	Nation   treaty.Nation
	Observe  string // host:port
	Operator string
	// Dir is the node's folder, which holds the operator's token. If Dir is empty, no token is sent.
	Dir string
	// Ledger makes the client read the members' ledger on the operator's listener, instead of the public listener.
	Ledger    bool
	transport *http.Transport
}

// NewClient returns a client that keeps a few idle connections open.
func NewClient(k treaty.Nation, observeAddr, operatorAddr string) *Client {
	t := &http.Transport{MaxIdleConnsPerHost: 4, IdleConnTimeout: 30 * time.Second}
	return &Client{Nation: k, Observe: observeAddr, Operator: operatorAddr, transport: t}
}

// Close closes the client's idle connections.
func (c *Client) Close() { c.transport.CloseIdleConnections() }

const (
	maxResponseBytes = 32 << 20
	maxRetries       = 60
)

// Public returns a client of the same node that reads its public listener.
func (c *Client) Public() *Client {
	public := *c
	public.Ledger = false
	return &public
}

// at returns a client of the listener at an address, without a token.
func (c *Client) at(address string) *nodehttp.Client {
	listener := nodehttp.New(&url.URL{Scheme: "http", Host: address}, c.transport)
	listener.Retries, listener.Header = maxRetries, http.Header{}
	listener.Explain = func(err error) error { return fmt.Errorf("%s: %w", c.Nation, err) }
	return &listener
}

// operator returns a client of the operator's listener, with the operator's token if that can be read. Otherwise the
// node's refusal says that a token is needed.
func (c *Client) operator() *nodehttp.Client {
	listener := c.at(c.Operator)
	if token, err := operator.ReadToken(c.Dir); c.Dir != "" && err == nil {
		listener.Header.Set("Authorization", "Bearer "+token)
	}
	return listener
}

// observers returns a client of the observers' API.
func (c *Client) observers() *nodehttp.Client {
	if !c.Ledger {
		return c.at(c.Observe)
	}
	listener := c.operator()
	listener.Base.Path = "/ledger"
	return listener
}

// read sends a GET request to the observers' API, and returns the response body.
func (c *Client) read(ctx context.Context, path string) ([]byte, error) {
	return c.observers().Get(ctx, path, maxResponseBytes)
}

// pause sleeps for d. It returns the context's error if ctx ends first.
func pause(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-t.C:
		return nil
	}
}

func getJSON[T any](ctx context.Context, c *Client, path string) (v T, err error) {
	err = c.observers().Read(ctx, path, &v)
	return v, err
}

// Network returns the node's report on the network and on itself.
func (c *Client) Network(ctx context.Context) (view.Network, error) {
	return getJSON[view.Network](ctx, c, "/v1/network")
}

// Status returns the status that the node shows its operator.
func (c *Client) Status(ctx context.Context) (s status.Status, err error) {
	err = c.operator().Read(ctx, "/v1/status", &s)
	return s, err
}

// Verdicts returns all FINAL verdicts, oldest first.
func (c *Client) Verdicts(ctx context.Context) ([]observe.VerdictView, error) {
	var out []observe.VerdictView
	for path := "/v1/verdicts?limit=500"; path != ""; {
		page, err := getJSON[view.VerdictList](ctx, c, path)
		if err != nil {
			return nil, err
		}
		out = append(out, page.Verdicts...)
		if path = page.Next; len(page.Verdicts) == 0 {
			break
		}
	}
	slices.Reverse(out)
	return out, nil
}

// Evidence returns a verdict's ledger entry and inclusion proof. With the policy file, they prove the verdict offline.
func (c *Client) Evidence(ctx context.Context, id treaty.Hash) (entry, proof []byte, err error) {
	if entry, err = c.read(ctx, "/v1/verdicts/"+id.String()+"/entry"); err != nil {
		return nil, nil, err
	}
	proof, err = c.read(ctx, "/v1/verdicts/"+id.String()+"/proof")
	return entry, proof, err
}

// Checkpoint returns the latest cosigned checkpoint, unverified. It fails with status 404 until an entry is FINAL.
func (c *Client) Checkpoint(ctx context.Context) ([]byte, error) {
	return c.read(ctx, "/checkpoint")
}

// bundleSize is the number of entries in a full entry bundle of tlog-tiles.
const bundleSize = 256

// Entries returns the ledger entries in [from, to), read from tlog-tiles entry bundles. `size` must be the size of one
// of the node's checkpoints, because it determines the width of the last, partial bundle.
func (c *Client) Entries(ctx context.Context, from, to, size uint64) ([][]byte, error) {
	var out [][]byte
	for k := from / bundleSize; k*bundleSize < to; k++ {
		width := min(bundleSize, size-k*bundleSize)
		tile := tlog.Tile{H: 8, L: -1, N: int64(k), W: int(width)}
		b, err := c.read(ctx, "/"+torchwood.TilePath(tile))
		if err != nil {
			return nil, err
		}
		for i := k * bundleSize; i < k*bundleSize+width; i++ {
			var entry []byte
			if entry, b, err = torchwood.ReadTileEntry(b); err != nil {
				return nil, fmt.Errorf("%s: the entry bundle %d: %w", c.Nation, k, err)
			}
			if i >= from && i < to {
				out = append(out, entry)
			}
		}
	}
	return out, nil
}

// Post sends detections to the node's sensor intake, and returns once the node has stored them durably.
func (c *Client) Post(ctx context.Context, ds []treaty.Detection) (a sensorio.Answer, err error) {
	var body bytes.Buffer
	for i := range ds {
		line, err := ndjson.Encode(&ds[i])
		if err != nil {
			return a, err
		}
		body.Write(line)
		body.WriteByte('\n')
	}
	err = c.at(c.Operator).PostBytes(ctx, "/v1/detections", sensorio.MediaNDJSON, body.Bytes(), &a)
	return a, err
}

// Remark submits a remark (a free-text record) in the nation's name, and returns its id once the node has stored it
// durably.
func (c *Client) Remark(ctx context.Context, text string) (treaty.Hash, error) {
	var receipt struct{ Record treaty.Hash }
	err := c.operator().Post(ctx, "/v1/remarks", treaty.Remark{Text: text}, &receipt)
	return receipt.Record, err
}

// Stream calls `each` for every verdict that becomes FINAL, until ctx ends or the stream breaks. It starts after the
// ledger index `last`. If that index is negative, it delivers only new verdicts.
func (c *Client) Stream(ctx context.Context, last int64, each func(observe.VerdictView)) error {
	listener := c.observers()
	if last >= 0 {
		listener.Header.Set("Last-Event-ID", strconv.FormatInt(last, 10))
	}
	res, err := listener.Stream(ctx, http.MethodGet, "/v1/stream", nil, 0)
	if err != nil {
		return err
	}
	defer func() { _ = res.Body.Close() }()
	lines := bufio.NewScanner(res.Body)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		data, ok := bytes.CutPrefix(lines.Bytes(), []byte("data: "))
		if !ok {
			continue
		}
		var v observe.VerdictView
		if err := json.Unmarshal(data, &v); err != nil || v.Verdict == nil {
			return fmt.Errorf("%s: stream of verdicts: not a verdict: %w", c.Nation,
				errors.Join(err, treaty.ErrMalformed))
		}
		each(v)
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("%s: stream of verdicts: %w", c.Nation, err)
	}
	return fmt.Errorf("%s: stream of verdicts: %w", c.Nation, io.ErrUnexpectedEOF)
}
