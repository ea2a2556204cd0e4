package sources

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"truceline/internal/durable"
	"truceline/sensorio"
	"truceline/sensorio/adapter"
	"truceline/sensorio/directory"
)

// resolvePath resolves a configured path relative to dir. An empty or absolute path is returned unchanged.
func resolvePath(dir, path string) string {
	if path == "" || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(dir, path)
}

type fileOptions struct {
	// The file or named pipe.
	Path string `yaml:"path"`
}

// Validate reports all problems.
func (o *fileOptions) Validate() error {
	if o.Path == "" || o.Path == "-" {
		return errors.New("path: name a file or a named pipe (standard input is transport stdin)")
	}
	return nil
}

func newFile(o Options, r OpenFormat, env Env) (Input, error) {
	path := resolvePath(env.Dir, o.(*fileOptions).Path)
	return Input{Source: sensorio.NewStream(sensorio.StreamConfig{
		Open: func(context.Context) (io.ReadCloser, error) {
			return open(path)
		}, Cut: r.Cut, MediaType: r.MediaType, Peer: path,
		Again: func() bool { return isPipe(path) },
	})}, nil
}

// open opens a file for reading. It opens a named pipe for writing too, so that the call does not block until a writer
// appears, and reads do not end when the last writer leaves (pipe(7), fifo(7)).
func open(path string) (*os.File, error) {
	mode := os.O_RDONLY
	if isPipe(path) {
		mode = os.O_RDWR
	}
	return os.OpenFile(path, mode, 0)
}

func isPipe(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode()&os.ModeNamedPipe != 0
}

func newStdin(_ Options, r OpenFormat, env Env) (Input, error) {
	if env.Stdin == nil {
		return Input{}, errors.New("there is no standard input here")
	}
	return Input{Source: sensorio.NewStream(sensorio.StreamConfig{
		Open: func(context.Context) (io.ReadCloser, error) {
			return env.Stdin, nil
		}, Cut: r.Cut, MediaType: r.MediaType, Peer: "standard input",
	})}, nil
}

func newDirectory(o Options, r OpenFormat, env Env) (Input, error) {
	cfg := *o.(*directory.Config)
	cfg.Dir, cfg.MoveTo = resolvePath(env.Dir, cfg.Dir), resolvePath(env.Dir, cfg.MoveTo)
	cfg.Memory = filepath.Join(env.State, url.PathEscape(env.ID)+".done")
	cfg.Cut, cfg.MediaType, cfg.Log = r.Cut, r.MediaType, env.Log
	return Input{Source: directory.New(cfg)}, nil
}

func newProgram(o Options, r OpenFormat, env Env) (Input, error) {
	cfg := *o.(*adapter.Config)
	cfg.Dir = cmp.Or(resolvePath(env.Dir, cfg.Dir), env.Dir)
	cfg.Cut, cfg.MediaType, cfg.Log = r.Cut, r.MediaType, env.Log
	live := new(sensorio.Live)
	if cfg.Spool {
		live.Resumed = func() bool { return true }
	}
	return Input{Source: adapter.New(cfg), Live: live}, nil
}

// httpOptions list the senders that may post messages to a source over HTTP.
type httpOptions struct {
	// The file of each sender's token. `identity.peers` uses the same names.
	Tokens map[string]string `yaml:"tokens"`
}

// Bounds on the length of a token, in bytes. The minimum is 16 random bytes in hexadecimal.
const (
	minToken = 32
	maxToken = 256
)

// Validate reports all problems.
func (o *httpOptions) Validate() error {
	if len(o.Tokens) == 0 {
		return errors.New("tokens: name at least one sender and the file of its token (openssl rand -hex 32)")
	}
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(o.Tokens)) {
		if name == "" || o.Tokens[name] == "" {
			errs = append(errs, fmt.Errorf("tokens: %q: give the sender a name and the file of its token", name))
		}
	}
	return errors.Join(errs...)
}

func newHTTP(o Options, _ OpenFormat, env Env) (Input, error) {
	tokens := map[[sha256.Size]byte]string{}
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(o.(*httpOptions).Tokens)) {
		b, err := durable.ReadKey(resolvePath(env.Dir, o.(*httpOptions).Tokens[name]), maxToken)
		if err != nil {
			errs = append(errs, fmt.Errorf("token of %q: %w", name, err))
			continue
		}
		token := strings.TrimSpace(string(b))
		sum := sha256.Sum256([]byte(token))
		switch {
		case len(token) < minToken:
			errs = append(errs, fmt.Errorf("token of %q: %d characters, at least %d are needed: openssl rand -hex 32",
				name, len(token), minToken))
		case tokens[sum] != "":
			errs = append(errs, fmt.Errorf("token of %q: it is the token of %q too", name, tokens[sum]))
		}
		tokens[sum] = name
	}
	if err := errors.Join(errs...); err != nil {
		return Input{}, err
	}
	return Input{Authenticate: func(r *http.Request) (string, error) {
		token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
		sum := sha256.Sum256([]byte(token))
		name := ""
		for s, n := range tokens { // compare with all tokens, so that timing reveals nothing
			if subtle.ConstantTimeCompare(s[:], sum[:]) == 1 {
				name = n
			}
		}
		if !ok || name == "" {
			return "", errors.New("credential: send the token that this source was given for you (Authorization: Bearer ...)")
		}
		return name, nil
	}}, nil
}
