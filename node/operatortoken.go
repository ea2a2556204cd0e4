package node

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

// OperatorTokenFile is the file in a node's folder that holds the operator's token. Who can read it speaks for the
// nation.
const OperatorTokenFile = "operator.token"

const minOperatorToken, maxOperatorToken = 32, 256

// ReadOperatorToken reads the operator's token from a node's folder.
func ReadOperatorToken(dir string) (string, error) {
	file := filepath.Join(dir, OperatorTokenFile)
	b, err := durable.ReadKey(file, maxOperatorToken)
	if err != nil {
		return "", err
	}
	token := strings.TrimSpace(string(b))
	if len(token) < minOperatorToken {
		return "", fmt.Errorf("%s has %d characters, at least %d are needed: remove it and start the node, which makes a new one", file, len(token), minOperatorToken)
	}
	return token, nil
}

// MakeOperatorToken reads the operator's token from a node's folder, and makes it where there is none.
func MakeOperatorToken(dir string) (string, error) {
	token, err := ReadOperatorToken(dir)
	if !errors.Is(err, fs.ErrNotExist) {
		return token, err
	}
	secret := make([]byte, 32)
	_, _ = rand.Read(secret) // never fails
	token = hex.EncodeToString(secret)
	return token, durable.CreateNew(filepath.Join(dir, OperatorTokenFile), []byte(token+"\n"), 0o600)
}

// speakWithin is how long a request to speak for the nation may wait. It is shorter than what clients wait, so that
// they hear whether anything was signed.
const speakWithin = 15 * time.Second

// isOperator reports whether who has this token speaks for the nation.
func (n *Node) isOperator(token string) bool {
	want := n.cfg.OperatorToken
	return want == "" || subtle.ConstantTimeCompare([]byte(token), []byte(want)) == 1
}

// forNation lets only who has the operator's token speak for the nation.
func (n *Node) forNation(h http.HandlerFunc) http.HandlerFunc {
	return n.forOperator(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), speakWithin)
		defer cancel()
		h(w, r.WithContext(ctx))
	})
}

// forOperator lets only who has the operator's token in.
func (n *Node) forOperator(h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
		if n.cfg.OperatorToken != "" && !ok || !n.isOperator(token) {
			w.Header().Add("WWW-Authenticate", "Bearer")
			refuse(w, http.StatusUnauthorized,
				fmt.Errorf("this needs the operator's token: give the truceline command --dir FOLDER, "+
					"the node's folder; a program sends what FOLDER/%s holds, as Authorization: Bearer TOKEN",
					OperatorTokenFile))
			return
		}
		h(w, r)
	}
}

// showsSensors guards a route that shows where sensors stand, if the node hides them. A browser asks its user for a
// password, which is the token.
func (n *Node) showsSensors(h http.HandlerFunc) http.HandlerFunc {
	if !n.cfg.HideSensors {
		return h
	}
	withToken := n.forOperator(h)
	return func(w http.ResponseWriter, r *http.Request) {
		if _, password, ok := r.BasicAuth(); ok && n.isOperator(password) {
			h(w, r)
			return
		}
		w.Header().Add("WWW-Authenticate", `Basic realm="any user name; the password is in `+OperatorTokenFile+`"`)
		withToken(w, r)
	}
}

// logSpoken notes who had this node speak for the nation. By is what the caller says of itself.
func (n *Node) logSpoken(r *http.Request, what string, about ...any) {
	by := r.Header.Get("From")
	n.log.Info(what, append(about, slog.String("by", by[:min(len(by), 100)]), slog.String("address", r.RemoteAddr))...)
}
