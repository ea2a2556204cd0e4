package testnet

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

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
	Ledger bool
	http   *http.Client
}

// NewClient returns a client that keeps a few idle connections open.
func NewClient(k treaty.Nation, observeAddr, operatorAddr string) *Client {
	t := &http.Transport{MaxIdleConnsPerHost: 4, IdleConnTimeout: 30 * time.Second}
	return &Client{Nation: k, Observe: observeAddr, Operator: operatorAddr, http: &http.Client{Transport: t}}
}

// Close closes the client's idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

const (
	maxResponseBytes = 32 << 20
	requestTimeout   = 20 * time.Second
	maxRetries       = 60
)

// errNotFound reports HTTP 404: the node does not have the resource, or not yet.
var errNotFound = errors.New("not there")

// Public returns a client of the same node that reads its public listener.
func (c *Client) Public() *Client {
	public := *c
	public.Ledger = false
	return &public
}

// observers returns where the client reads the observers' API, and the header to send there.
func (c *Client) observers() (addr string, header http.Header, err error) {
	if !c.Ledger {
		return c.Observe, nil, nil
	}
	header, err = c.token()
	return c.Operator + "/ledger", header, err
}

// token returns a header with the operator's token, or an empty header if the node has no token.
func (c *Client) token() (http.Header, error) {
	header := http.Header{}
	if c.Dir == "" {
		return header, nil
	}
	switch token, err := operator.ReadToken(c.Dir); {
	case err == nil:
		header.Set("Authorization", "Bearer "+token)
	case !errors.Is(err, fs.ErrNotExist): // a node that requires no token has no token file
		return nil, fmt.Errorf("%s: %w", c.Nation, err)
	}
	return header, nil
}

// read sends a GET request to the observers' API, and returns the response body.
func (c *Client) read(ctx context.Context, path string) ([]byte, error) {
	addr, header, err := c.observers()
	if err != nil {
		return nil, err
	}
	return c.do(ctx, http.MethodGet, addr, path, header, nil)
}

// do sends a request. If the node asks for a later attempt, do retries up to maxRetries times.
func (c *Client) do(ctx context.Context, method, addr, path string, header http.Header, body []byte) ([]byte, error) {
	var last error
	for range maxRetries {
		b, wait, err := c.doOnce(ctx, method, addr, path, header, body)
		if wait == 0 {
			return b, err
		}
		last = err
		if err := pause(ctx, wait); err != nil {
			return nil, err
		}
	}
	return nil, last
}

// doOnce sends a request once. If `wait` is not zero, the request may be retried after that delay.
func (c *Client) doOnce(
	ctx context.Context, method, addr, path string, header http.Header, body []byte,
) (_ []byte, wait time.Duration, _ error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, "http://"+addr+path, bytes.NewReader(body))
	if err != nil {
		return nil, 0, err
	}
	maps.Copy(req.Header, header)
	res, err := c.http.Do(req)
	if err != nil {
		return nil, 0, fmt.Errorf("%s: %w", c.Nation, err)
	}
	defer func() { _ = res.Body.Close() }()
	b, err := io.ReadAll(io.LimitReader(res.Body, maxResponseBytes))
	switch {
	case err != nil:
		return nil, 0, fmt.Errorf("%s: %s: %w", c.Nation, path, err)
	case res.StatusCode == http.StatusOK:
		return b, 0, nil
	case res.StatusCode == http.StatusNotFound:
		return nil, 0, fmt.Errorf("%s: %s: %w: %s", c.Nation, path, errNotFound, oneLine(b))
	case res.StatusCode == http.StatusTooManyRequests,
		res.StatusCode == http.StatusServiceUnavailable && res.Header.Get("Retry-After") != "":
		seconds, err := strconv.Atoi(res.Header.Get("Retry-After"))
		if err != nil || seconds < 1 || seconds > 30 {
			seconds = 1
		}
		return nil, time.Duration(seconds) * time.Second / 2,
			fmt.Errorf("%s: %s: %s: %s", c.Nation, path, res.Status, oneLine(b))
	}
	return nil, 0, fmt.Errorf("%s: %s: %s: %s", c.Nation, path, res.Status, oneLine(b))
}

func oneLine(b []byte) string { return strings.Join(strings.Fields(string(b[:min(len(b), 300)])), " ") }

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
	b, err := c.read(ctx, path)
	if err != nil {
		return v, err
	}
	return decode[T](c, path, b)
}

func decode[T any](c *Client, path string, b []byte) (v T, err error) {
	if err := json.Unmarshal(b, &v); err != nil {
		return v, fmt.Errorf("%s: %s: %w", c.Nation, path, err)
	}
	return v, nil
}

// postAsOperator posts to the operator's listener, with the operator's token.
func (c *Client) postAsOperator(ctx context.Context, path, mediaType string, body []byte) ([]byte, error) {
	header, err := c.token()
	if err != nil {
		return nil, err
	}
	header.Set("Content-Type", mediaType)
	return c.do(ctx, http.MethodPost, c.Operator, path, header, body)
}

// Network returns the node's report on the network and on itself.
func (c *Client) Network(ctx context.Context) (view.Network, error) {
	return getJSON[view.Network](ctx, c, "/v1/network")
}

// Status returns the status that the node shows its operator.
func (c *Client) Status(ctx context.Context) (status.Status, error) {
	header, err := c.token()
	if err != nil {
		return status.Status{}, err
	}
	b, err := c.do(ctx, http.MethodGet, c.Operator, "/v1/status", header, nil)
	if err != nil {
		return status.Status{}, err
	}
	return decode[status.Status](c, "/v1/status", b)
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

// Checkpoint returns the latest cosigned checkpoint, unverified. It fails with errNotFound until an entry is FINAL.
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
			if len(b) < 2 || len(b)-2 < int(binary.BigEndian.Uint16(b)) {
				return nil, fmt.Errorf("%s: the entry bundle %d ends early", c.Nation, k)
			}
			n := int(binary.BigEndian.Uint16(b))
			if i >= from && i < to {
				out = append(out, b[2:2+n])
			}
			b = b[2+n:]
		}
	}
	return out, nil
}

// Post sends detections to the node's sensor intake, and returns once the node has stored them durably.
func (c *Client) Post(ctx context.Context, ds []treaty.Detection) (sensorio.Answer, error) {
	var body bytes.Buffer
	for i := range ds {
		line, err := ndjson.Encode(&ds[i])
		if err != nil {
			return sensorio.Answer{}, err
		}
		body.Write(line)
		body.WriteByte('\n')
	}
	b, err := c.do(ctx, http.MethodPost, c.Operator, "/v1/detections",
		http.Header{"Content-Type": {sensorio.MediaNDJSON}}, body.Bytes())
	if err != nil {
		return sensorio.Answer{}, err
	}
	return decode[sensorio.Answer](c, "/v1/detections", b)
}

// Remark submits a remark (a free-text record) in the nation's name, and returns its id once the node has stored it
// durably.
func (c *Client) Remark(ctx context.Context, text string) (treaty.Hash, error) {
	body, err := json.Marshal(treaty.Remark{Text: text})
	if err != nil {
		return treaty.Hash{}, err
	}
	b, err := c.postAsOperator(ctx, "/v1/remarks", "application/json", body)
	if err != nil {
		return treaty.Hash{}, err
	}
	a, err := decode[struct{ Record string }](c, "/v1/remarks", b)
	if err != nil {
		return treaty.Hash{}, err
	}
	return treaty.ParseHash(a.Record)
}

// Stream calls `each` for every verdict that becomes FINAL, until ctx ends or the stream breaks. It starts after the
// ledger index `last`. If that index is negative, it delivers only new verdicts.
func (c *Client) Stream(ctx context.Context, last int64, each func(observe.VerdictView)) error {
	addr, header, err := c.observers()
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+addr+"/v1/stream", nil)
	if err != nil {
		return err
	}
	maps.Copy(req.Header, header)
	if last >= 0 {
		req.Header.Set("Last-Event-ID", strconv.FormatInt(last, 10))
	}
	res, err := c.http.Do(req)
	if err != nil {
		return fmt.Errorf("%s: %w", c.Nation, err)
	}
	defer func() { _ = res.Body.Close() }()
	if res.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: stream of verdicts: %s", c.Nation, res.Status)
	}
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
