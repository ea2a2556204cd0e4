package operator

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"truceline/internal/durable"
)

// TokenFile is the file in a node's folder that holds the operator's token. Its reader can sign for the nation.
const TokenFile = "operator.token"

const minTokenLength, maxTokenLength = 32, 256

// ReadToken reads the operator's token from a node's folder.
func ReadToken(dir string) (string, error) {
	file := filepath.Join(dir, TokenFile)
	b, err := durable.ReadKey(file, maxTokenLength)
	if err != nil {
		return "", err
	}
	token := strings.TrimSpace(string(b))
	if len(token) < minTokenLength {
		return "", fmt.Errorf("%s has %d characters, at least %d are needed: "+
			"remove it and start the node, which makes a new one", file, len(token), minTokenLength)
	}
	return token, nil
}

// EnsureToken is like ReadToken, but creates a missing token.
func EnsureToken(dir string) (string, error) {
	token, err := ReadToken(dir)
	if !errors.Is(err, fs.ErrNotExist) {
		return token, err
	}
	secret := make([]byte, 32)
	_, _ = rand.Read(secret) // never fails
	token = hex.EncodeToString(secret)
	return token, durable.CreateNew(filepath.Join(dir, TokenFile), []byte(token+"\n"), 0o600)
}

// signTimeout limits a request that signs. It is shorter than the clients' timeout, so they learn the result.
const signTimeout = 15 * time.Second

func (s *api) validToken(token string) bool {
	want := s.Token
	return want == "" || subtle.ConstantTimeCompare([]byte(token), []byte(want)) == 1
}

func (s *api) hasToken(r *http.Request) bool {
	token, isBearer := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	return s.Token == "" || isBearer && s.validToken(token)
}

// signing wraps a handler that signs for the nation: it requires the token and applies signTimeout.
func (s *api) signing(h http.HandlerFunc) http.HandlerFunc {
	return s.requireToken(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), signTimeout)
		defer cancel()
		h(w, r.WithContext(ctx))
	})
}

// requireToken rejects requests without the operator's bearer token.
func (s *api) requireToken(h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !s.hasToken(r) {
			w.Header().Add("WWW-Authenticate", "Bearer")
			writeError(w, http.StatusUnauthorized,
				fmt.Errorf("this needs the operator's token: give the truceline command --dir FOLDER, "+
					"the node's folder; a program sends what FOLDER/%s holds, as Authorization: Bearer TOKEN",
					TokenFile))
			return
		}
		h(w, r)
	}
}

// requireTokenIfHidden protects a route that shows sensor positions, if HideSensors is set. For browsers it also
// accepts the token as the password of basic authentication.
func (s *api) requireTokenIfHidden(h http.HandlerFunc) http.HandlerFunc {
	if !s.HideSensors {
		return h
	}
	withToken := s.requireToken(h)
	return func(w http.ResponseWriter, r *http.Request) {
		if _, password, ok := r.BasicAuth(); ok && s.validToken(password) {
			h(w, r)
			return
		}
		w.Header().Add("WWW-Authenticate", `Basic realm="any user name; the password is in `+TokenFile+`"`)
		withToken(w, r)
	}
}

// audit logs a privileged action with the caller's address and name.
func (s *api) audit(r *http.Request, message string, attrs ...any) {
	s.Log.Info(message, append(attrs, slog.String("by", callerName(r)), slog.String("address", r.RemoteAddr))...)
}

// callerName returns the name that the caller claims in the From header. It is not authenticated.
func callerName(r *http.Request) string {
	name := r.Header.Get("From")
	return name[:min(len(name), 100)]
}
