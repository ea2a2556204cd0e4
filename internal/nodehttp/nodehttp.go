// Package nodehttp is the HTTP client of a node, for commands and for test networks. The node is not trusted, so every
// response is bounded in size and time.
package nodehttp

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"truceline/internal/exit"
	"truceline/internal/sleep"
)

// Client is a client of one listener of a node.
type Client struct {
	Base *url.URL
	HTTP *http.Client
	// Header is sent with every request.
	Header http.Header
	// Retries is how often Do repeats a request if the node asks for a later attempt.
	Retries int
	// Explain, unless nil, returns the error for a request that got no response, or nil for the usual one.
	Explain func(error) error
}

// MaxAnswer is the maximum size of a JSON response. It fits a page of 500 verdicts of about 2 KiB, or a network with a
// 3,000-vertex line.
const MaxAnswer = 8 << 20

// New returns a client of the listener at `base`. A nil transport means http.DefaultTransport.
func New(base *url.URL, transport http.RoundTripper) Client {
	return Client{Base: base, HTTP: &http.Client{
		Transport: transport, Timeout: 30 * time.Second,
		// A node never redirects, so a redirect is an attempt to send the client to another server.
		CheckRedirect: func(*http.Request, []*http.Request) error { return errors.New("the node redirects elsewhere") },
	}}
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

// Code returns the response's HTTP status code.
func (s *Status) Code() int { return s.StatusCode }

// IsNotFound reports whether a node has answered with status 404.
func IsNotFound(err error) bool {
	s, ok := errors.AsType[*Status](err)
	return ok && s.StatusCode == http.StatusNotFound
}

// retryAfter returns how long to wait before repeating a request that failed with err, or 0 if the node has not asked
// for a later attempt. It is half of the time that the node names, which is a generous estimate.
func retryAfter(err error) time.Duration {
	s, ok := errors.AsType[*Status](err)
	if !ok || s.StatusCode != http.StatusTooManyRequests &&
		(s.StatusCode != http.StatusServiceUnavailable || s.RetryAfter == "") {
		return 0
	}
	seconds, _ := strconv.Atoi(s.RetryAfter)
	return time.Duration(min(max(seconds, 1), 30)) * time.Second / 2
}

// Do sends a request, and returns at most `limit` bytes of the response. `kind` is the content type of the request's
// body.
func (c *Client) Do(ctx context.Context, method, path, kind string, body []byte, limit int) ([]byte, error) {
	for left := c.Retries; ; left-- {
		resp, err := c.Send(ctx, method, path, kind, body)
		if err != nil {
			return nil, err
		}
		b, err := c.Answer(resp, path, limit)
		_ = resp.Body.Close()
		wait := retryAfter(err)
		if wait == 0 || left == 0 {
			return b, err
		}
		if !sleep.For(ctx, wait) {
			return nil, ctx.Err()
		}
	}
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
	maps.Copy(req.Header, c.Header)
	resp, err := via.Do(req)
	if err != nil {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if c.Explain != nil && c.Explain(err) != nil {
			return nil, c.Explain(err)
		}
		return nil, exit.Unreachable(fmt.Errorf("%w: is the node running, and is this its address?", err))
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

// Read fetches path and decodes the JSON response into v.
func (c *Client) Read(ctx context.Context, path string, v any) error {
	b, err := c.Get(ctx, path, MaxAnswer)
	if err != nil {
		return err
	}
	return c.Decode(b, path, v)
}

// Post sends body as JSON, and decodes the response into v.
func (c *Client) Post(ctx context.Context, path string, body, v any) error {
	raw, err := json.Marshal(body)
	if err != nil {
		return err
	}
	return c.PostBytes(ctx, path, "application/json", raw, v)
}

// PostBytes is like Post for a body that is already encoded.
func (c *Client) PostBytes(ctx context.Context, path, kind string, raw []byte, v any) error {
	b, err := c.Do(ctx, http.MethodPost, path, kind, raw, MaxAnswer)
	if err != nil {
		return err
	}
	return c.Decode(b, path, v)
}

// Decode decodes the JSON response b into v. path is used only in the error message.
func (c *Client) Decode(b []byte, path string, v any) error {
	if err := json.Unmarshal(b, v); err != nil {
		return exit.Unreachable(fmt.Errorf("%s%s sent a response that this version of Truceline cannot read: %w",
			c.Base.Host, path, err))
	}
	return nil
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

// Stream sends or requests a large file, without a time limit. `body` has `size` bytes, and may be nil. A status other
// than 200 is an error. The caller closes the response.
func (c *Client) Stream(ctx context.Context, method, path string, body io.Reader, size int64) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, method, c.Base.String()+path, body)
	if err != nil {
		return nil, err
	}
	req.ContentLength = size
	req.Header.Set("Content-Type", "application/octet-stream")
	unlimited := *c.HTTP
	unlimited.Timeout = 0
	resp, err := c.send(&unlimited, req)
	if err != nil || resp.StatusCode == http.StatusOK {
		return resp, err
	}
	defer resp.Body.Close()
	_, err = c.Answer(resp, path, MaxAnswer)
	return nil, err
}
