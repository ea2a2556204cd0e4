// Package access gives a rehearsal's simulated people the tools of real users: the programs truceline and
// truceline-verify, and HTTP connections to the nodes' listeners. The connections are in memory, so that they work in
// virtual time.
package access

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"truceline/treaty"
)

// Program runs one command in this process, and returns its exit code. Several may run at once.
type Program func(ctx context.Context, args []string, stdout, stderr io.Writer) int

// Site holds the addresses and credentials with which users reach a nation's machine.
type Site struct {
	Nation treaty.Nation
	// Public and Operator are the addresses of the listeners.
	Public, Operator string
	// Dir is a folder on disk with the operator's token.
	Dir, Token string
}

// DutyOfficer is the name of the officer who does a machine's daily work.
const DutyOfficer = "duty"

// DirOf returns the folder with an officer's own token.
func (s *Site) DirOf(officer string) string { return filepath.Join(s.Dir, officer) }

// Tools holds the programs truceline and truceline-verify, and the in-memory network. Commands use
// http.DefaultTransport, which the caller must set to the network's transport.
type Tools struct {
	Truceline, Verifier Program
	Net                 *Network
	Sites               map[treaty.Nation]*Site
}

// Failure is the error of a command that exited with a nonzero code.
type Failure struct {
	Command  string
	Code     int
	Messages string
}

func (f *Failure) Error() string {
	return fmt.Sprintf("%s: exit code %d: %s", f.Command, f.Code, f.Messages)
}

// Run runs a command of truceline with --json, and decodes its output into `result` unless that is nil. It decodes the
// output even if the command fails.
func (t *Tools) Run(ctx context.Context, result any, args ...string) error {
	return t.run(ctx, t.Truceline, result, args)
}

// RunAt is like Run, for a command that acts through nation k's operator listener, unless args name another listener.
// It uses the duty officer's token, or the administrator's for the commands of truceline accord.
func (t *Tools) RunAt(ctx context.Context, k treaty.Nation, result any, args ...string) error {
	if !slices.Contains(args, "--operator") {
		args = append(args, "--operator", t.Sites[k].Operator)
	}
	dir := t.Sites[k].DirOf(DutyOfficer)
	if args[0] == "accord" {
		dir = t.Sites[k].Dir
	}
	return t.Run(ctx, result, append(args, "--dir", dir)...)
}

// Text runs a command of truceline, and returns all that a person would read, on one line.
func (t *Tools) Text(ctx context.Context, args ...string) string {
	var out bytes.Buffer
	t.Truceline(t.Net.newClient(ctx), args, &out, &out)
	return strings.Join(strings.Fields(out.String()), " ")
}

// Verify runs a command of truceline-verify.
func (t *Tools) Verify(ctx context.Context, args ...string) error {
	return t.run(ctx, t.Verifier, nil, args)
}

func (t *Tools) run(ctx context.Context, p Program, result any, args []string) error {
	var stdout, stderr bytes.Buffer
	code := p(t.Net.newClient(ctx), append(args[:len(args):len(args)], "--json"), &stdout, &stderr)
	var err error
	if result != nil {
		err = json.Unmarshal(stdout.Bytes(), result)
	}
	if code != 0 {
		messages := stderr.String()
		if _, reason, ok := strings.Cut(messages, "truceline: "); ok { // skip the notes that precede the error
			messages = reason
		} else {
			messages += stdout.String()
		}
		messages = strings.Join(strings.Fields(messages), " ")
		return &Failure{strings.Join(args[:2], " "), code, fmt.Sprintf("%.300s", messages)}
	}
	return err
}

// StatusError is an HTTP response other than 200.
type StatusError struct {
	Path string
	Code int
	Body string
}

func (e *StatusError) Error() string {
	return fmt.Sprintf("%s: status %d: %.200s", e.Path, e.Code, e.Body)
}

// GetPublic reads a path of a nation's public listener.
func (t *Tools) GetPublic(ctx context.Context, k treaty.Nation, path string) ([]byte, error) {
	return t.get(ctx, t.Sites[k].Public, path, "")
}

// GetOperator reads a path of a nation's operator listener, without a token.
func (t *Tools) GetOperator(ctx context.Context, k treaty.Nation, path string) ([]byte, error) {
	return t.get(ctx, t.Sites[k].Operator, path, "")
}

// GetAsAdministrator is like GetOperator, with the administrator's token.
func (t *Tools) GetAsAdministrator(ctx context.Context, k treaty.Nation, path string) ([]byte, error) {
	return t.get(ctx, t.Sites[k].Operator, path, t.Sites[k].Token)
}

// Post sends JSON to a path of a nation's operator listener, with the administrator's token.
func (t *Tools) Post(ctx context.Context, k treaty.Nation, path, body string) ([]byte, error) {
	return t.request(ctx, http.MethodPost, t.Sites[k].Operator, path, t.Sites[k].Token, body)
}

// Pause makes new connections to a nation's listeners wait until the given time.
func (t *Tools) Pause(k treaty.Nation, until time.Time) {
	t.Net.pause(t.Sites[k].Public, until)
	t.Net.pause(t.Sites[k].Operator, until)
}

// GetLedger reads a path of the members' API, which shows an accord's whole ledger. It uses a nation's operator
// listener.
func (t *Tools) GetLedger(ctx context.Context, k treaty.Nation, accord treaty.Hash, path string) ([]byte, error) {
	return t.GetAsAdministrator(ctx, k, "/ledger/accords/"+accord.String()+path)
}

func (t *Tools) get(ctx context.Context, address, path, token string) ([]byte, error) {
	return t.request(ctx, http.MethodGet, address, path, token, "")
}

func (t *Tools) request(ctx context.Context, method, address, path, token, content string) ([]byte, error) {
	request, err := http.NewRequestWithContext(t.Net.newClient(ctx), method, "http://"+address+path,
		strings.NewReader(content))
	if err != nil {
		return nil, err
	}
	if content != "" {
		request.Header.Set("Content-Type", "application/json")
	}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := (&http.Client{Transport: t.Net.Transport()}).Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		return nil, &StatusError{path, response.StatusCode, strings.Join(strings.Fields(string(body)), " ")}
	}
	return body, err
}

// JSON decodes the result of a GET request.
func JSON[T any](body []byte, err error) (value T, _ error) {
	if err == nil {
		err = json.Unmarshal(body, &value)
	}
	return value, err
}
