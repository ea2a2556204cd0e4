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

// maxAnswer bounds what is read of a receiver's answer, for the log.
const maxAnswer = 1 << 10

// webhook posts events to an address.
type webhook struct {
	url          string
	name, secret string // of a header; "" for none
	http         *http.Client
}

// NewWebhook is a receiver that gets each event as an HTTP POST and takes it with any status 2xx. header is one line,
// such as "Authorization: Bearer abc", or empty.
func NewWebhook(address, header string) (Receiver, error) {
	if err := CheckWebhook(address); err != nil {
		return nil, err
	}
	w := &webhook{url: address, http: &http.Client{
		Timeout: 10 * time.Second,
		// The secret is for the address in the configuration and no other.
		CheckRedirect: func(*http.Request, []*http.Request) error {
			return errors.New("it redirects elsewhere: write its final address")
		},
	}}
	if header = strings.TrimSpace(header); header == "" {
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

// CheckWebhook says what is wrong with an address.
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
	said, _ := io.ReadAll(io.LimitReader(resp.Body, maxAnswer)) // the status counts
	if resp.StatusCode/100 == 2 {
		return nil
	}
	err = fmt.Errorf("it answers %s: %q", resp.Status, said)
	if after, ok := retryAfter(resp.Header.Get("Retry-After"), time.Now()); ok {
		return &notBefore{err, after}
	}
	return err
}

// notBefore is the refusal of a receiver that says when it wants to be asked again.
type notBefore struct {
	error
	after time.Duration
}

// retryAfter reads the header of that name: seconds, or a date.
func retryAfter(header string, now time.Time) (after time.Duration, ok bool) {
	if seconds, err := strconv.ParseUint(header, 10, 32); err == nil {
		return time.Duration(seconds) * time.Second, true
	}
	at, err := http.ParseTime(header)
	return at.Sub(now), err == nil
}

// withoutAddress leaves the address out of an error: with many services who knows it may post there.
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

// NewCommand is a receiver that runs a program in a folder, without a shell, with the event on its standard input. Exit
// code 0 takes it.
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
	said := &head{limit: maxAnswer}
	cmd.Dir, cmd.Stdin, cmd.Stdout, cmd.Stderr = c.dir, bytes.NewReader(event), said, said
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + os.Getenv("HOME"), "LANG=C.UTF-8"}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) } // and what it has started
	cmd.WaitDelay = time.Second
	err := cmd.Run()
	switch {
	case err != nil && ctx.Err() != nil:
		return errors.New("it timed out")
	case errors.Is(err, exec.ErrWaitDelay): // it has ended well, and something that it started holds its output
		return nil
	case err != nil:
		return fmt.Errorf("%w: %q", err, said.kept)
	}
	return nil
}

// head keeps the beginning of what is written to it.
type head struct {
	kept  []byte
	limit int
}

func (h *head) Write(b []byte) (int, error) {
	h.kept = append(h.kept, b[:min(len(b), h.limit-len(h.kept))]...)
	return len(b), nil
}
