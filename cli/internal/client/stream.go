package client

import (
	"context"
	"io"
	"net/http"
)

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
