package operator

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"truceline/internal/durable"
)

// The files in a node's folder that hold its tokens.
const (
	// TokenFile holds the operator's token. Anybody who can read it can sign for the nation.
	TokenFile        = "operator.token"
	SensorTokenFile  = "sensor.token"
	MonitorTokenFile = "monitor.token"
)

const minTokenLength, maxTokenLength = 32, 256

// ReadToken reads the operator's token from a node's folder.
func ReadToken(dir string) (string, error) { return readToken(filepath.Join(dir, TokenFile)) }

func readToken(file string) (string, error) {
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

// EnsureToken reads the token in the named file of a node's folder, and creates a missing one.
func EnsureToken(dir, name string) (string, error) {
	file := filepath.Join(dir, name)
	token, err := readToken(file)
	if !errors.Is(err, fs.ErrNotExist) {
		return token, err
	}
	secret := make([]byte, 32)
	_, _ = rand.Read(secret) // never fails
	token = hex.EncodeToString(secret)
	return token, durable.CreateNew(file, []byte(token+"\n"), 0o600)
}

// signTimeout limits a request that signs a record. It is shorter than the clients' timeout, so that a client gets an
// answer before it gives up.
const signTimeout = 15 * time.Second

// signing applies signTimeout to a handler that signs for the nation.
func signing(h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), signTimeout)
		defer cancel()
		h(w, r.WithContext(ctx))
	}
}
