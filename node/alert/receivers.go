package alert

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// maxAnswer bounds the part of a receiver's response that is read for the log.
const maxAnswer = 1 << 10

// webhook posts events to an address.
type webhook struct {
	url          string
	name, secret string // an optional header and its value
	http         *http.Client
}

// NewWebhook returns a receiver that POSTs each event, and treats any 2xx status as success. `header` is empty or one
// line, such as "Authorization: Bearer abc".
func NewWebhook(address, header string) (Receiver, error) {
	if err := CheckWebhook(address); err != nil {
		return nil, err
	}
	w := &webhook{url: address, http: &http.Client{
		Timeout: 10 * time.Second,
		// A redirect could leak the secret to another address.
		CheckRedirect: func(*http.Request, []*http.Request) error {
			return errors.New("it redirects elsewhere: write its final address")
		},
	}}
	header = strings.TrimSpace(header)
	if header == "" {
		return w, nil
	}
	name, secret, ok := strings.Cut(header, ":")
	w.name, w.secret = strings.TrimSpace(name), strings.TrimSpace(secret)
	if !ok || w.name == "" || w.secret == "" || strings.ContainsAny(w.name, " \t") ||
		strings.ContainsAny(header, "\r\n") {
		return nil, errors.New("the webhook's header is not a single line such as Authorization: Bearer SECRET")
	}
	return w, nil
}

// CheckWebhook returns an error unless address is an HTTP or HTTPS URL without credentials.
func CheckWebhook(address string) error {
	u, err := url.Parse(address)
	switch {
	case err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https":
		return errors.New("the webhook is not an address such as https://alarm.example/truceline")
	case u.User != nil:
		return errors.New("the webhook's address holds a password: put it into the file of the header")
	}
	return nil
}

func (w *webhook) Name() string { return "webhook" }

func (w *webhook) Deliver(ctx context.Context, event []byte) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, w.url, bytes.NewReader(event))
	if err != nil {
		return withoutAddress(err)
	}
	req.Header.Set("Content-Type", "application/cloudevents+json; charset=utf-8")
	req.Header.Set("User-Agent", "truceline")
	if w.name != "" {
		req.Header.Set(w.name, w.secret)
	}
	resp, err := w.http.Do(req)
	if err != nil {
		return withoutAddress(err)
	}
	defer resp.Body.Close()
	output, _ := io.ReadAll(io.LimitReader(resp.Body, maxAnswer)) // only the status decides success
	if resp.StatusCode/100 == 2 {
		return nil
	}
	err = fmt.Errorf("it answers %s: %q", resp.Status, output)
	if after, ok := retryAfter(resp.Header.Get("Retry-After"), time.Now()); ok {
		return &retryAfterError{err, after}
	}
	return err
}

// retryAfterError is a refusal with a Retry-After header.
type retryAfterError struct {
	error
	after time.Duration
}

// retryAfter parses a Retry-After header, which holds seconds or a date.
func retryAfter(header string, now time.Time) (after time.Duration, ok bool) {
	if seconds, err := strconv.ParseUint(header, 10, 32); err == nil {
		return time.Duration(seconds) * time.Second, true
	}
	at, err := http.ParseTime(header)
	return at.Sub(now), err == nil
}

// withoutAddress removes the URL from an error, because many services use the URL itself as the credential.
func withoutAddress(err error) error {
	var u *url.Error
	if errors.As(err, &u) {
		return u.Err
	}
	return err
}

// command runs a program for each event.
type command struct {
	dir  string
	args []string
}

// NewCommand returns a receiver that runs a program in dir, without a shell, with the event on its standard input. Exit
// code 0 means success.
func NewCommand(dir string, args []string) (Receiver, error) {
	if len(args) == 0 || args[0] == "" {
		return nil, errors.New("the alerts' command is empty")
	}
	path, err := exec.LookPath(args[0])
	if err != nil {
		return nil, fmt.Errorf("the alerts' command: %w", err)
	}
	return &command{dir, append([]string{path}, args[1:]...)}, nil
}

func (c *command) Name() string { return "command" }

func (c *command) Deliver(ctx context.Context, event []byte) error {
	cmd := exec.CommandContext(ctx, c.args[0], c.args[1:]...)
	output := &prefixWriter{limit: maxAnswer}
	cmd.Dir, cmd.Stdin, cmd.Stdout, cmd.Stderr = c.dir, bytes.NewReader(event), output, output
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + os.Getenv("HOME"), "LANG=C.UTF-8"}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) } // the whole process group
	cmd.WaitDelay = time.Second
	err := cmd.Run()
	switch {
	case err != nil && ctx.Err() != nil:
		return errors.New("it timed out")
	case errors.Is(err, exec.ErrWaitDelay): // the program succeeded, but a child keeps its output open
		return nil
	case err != nil:
		return fmt.Errorf("%w: %q", err, output.kept)
	}
	return nil
}

// prefixWriter keeps the first `limit` bytes written to it.
type prefixWriter struct {
	kept  []byte
	limit int
}

func (h *prefixWriter) Write(b []byte) (int, error) {
	h.kept = append(h.kept, b[:min(len(b), h.limit-len(h.kept))]...)
	return len(b), nil
}
