package mirror

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"time"

	"truceline/internal/exit"
	"truceline/publish/archive"
	"truceline/publish/offline"
	"truceline/treaty"
)

// An Accord is a trusted accord on a node. Trust extends in both directions: a founding document names its predecessor,
// and a ledger names its successor.
type Accord struct {
	Net      *treaty.Network
	Founding []byte         // nil if the node runs without the document
	From     archive.Source // the files of this accord's log
}

var (
	// ErrNotServed means that a node does not have an accord. An honest node's nation may not be a member of it.
	ErrNotServed = errors.New("the node does not have this accord")
	// errFalse marks an answer that contradicts what the nations have signed. Its text must not quote that answer,
	// or the node could write into the warning.
	errFalse = errors.New("NOT VERIFIED")
)

// Fetch returns the accord in force at a source. Nothing vouches for it yet.
func Fetch(ctx context.Context, from archive.Source) (a Accord, err error) {
	a.From = from
	b, err := getText(ctx, from, archive.FoundingPath, treaty.MaxFounding)
	if err == nil {
		a.Founding = b
		a.Net, err = treaty.VerifyFounding(b)
	} else if statusOf(err) == http.StatusNotFound {
		if b, err = getText(ctx, from, "v1/accord", treaty.MaxAccordFile); err == nil {
			a.Net, err = offline.ParseAccord(b) // the digest identifies an accord without its signatures too
		}
	}
	switch {
	case statusOf(err) == http.StatusNotFound || errors.Is(err, errWebPage):
		return a, ErrNotServed
	case err != nil && b != nil:
		return a, fmt.Errorf("%w: the founding document is malformed, or lacks a nation's signature", errFalse)
	}
	return a, err
}

// Locate returns the accord with a trusted digest from a node. It prefers the accord's own address, which a change of
// accord does not move.
func Locate(ctx context.Context, node archive.Source, digest treaty.Hash) (Accord, error) {
	own := func(ctx context.Context, path string, limit int) ([]byte, error) {
		return node(ctx, "accords/"+digest.String()+"/"+path, limit)
	}
	for _, from := range []archive.Source{own, node} {
		a, err := Fetch(ctx, from)
		if err == nil && a.Net.Digest == digest || err != nil && !errors.Is(err, ErrNotServed) {
			return a, err
		}
	}
	return Accord{}, fmt.Errorf("%w: %s", ErrNotServed, digest.Short())
}

// askForSuccessor returns the entry in which a log names its successor, or nil if the node admits none. Only a copy of
// the whole log can tell whether that is true.
func (l *log) askForSuccessor(ctx context.Context) (*treaty.Successor, error) {
	entry, err := get(ctx, l.From, "v1/successor/entry", treaty.MaxRecord)
	var proof []byte
	if err == nil {
		proof, err = getText(ctx, l.From, "v1/successor/proof", treaty.MaxProof)
	}
	if err != nil {
		return nil, nil
	}
	if _, _, err := treaty.VerifyEntry(entry, proof, l.net.Policy()); err != nil {
		return nil, fmt.Errorf("%w: the link to its successor has no valid proof", errFalse)
	}
	return l.Net.ParseSuccessor(entry)
}

// patience bounds a request with its repetitions, or a node could stall a reader for ever with status 429.
const patience = time.Minute

// get fetches a file. Its error omits the node's own words, because pages and terminals show it as this program's.
func get(ctx context.Context, from archive.Source, path string, limit int) ([]byte, error) {
	asking, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	b, err := from(asking, path, limit)
	switch said, refused := errors.AsType[interface {
		error
		Code() int
	}](err); {
	case err == nil:
		return b, nil
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case asking.Err() != nil:
		return nil, exit.Unreachable(fmt.Errorf("the node does not deliver /%s within a minute", path))
	case refused:
		return nil, exit.Unreachable(refusal{path, said.Code()})
	case errors.Is(err, fs.ErrNotExist):
		return nil, exit.BadInput(refusal{path, http.StatusNotFound})
	}
	return nil, err
}

// A refusal is an HTTP status other than 200.
type refusal struct {
	path   string
	status int
}

func (r refusal) Error() string {
	return fmt.Sprintf("/%s is not available (status %d)", r.path, r.status)
}

// statusOf returns the status of a refusal, or 0.
func statusOf(err error) int {
	r, _ := errors.AsType[refusal](err)
	return r.status
}

var errWebPage = exit.Unreachable(errors.New("a web page answers in place of the node: " +
	"check the address, and whether your network asks you to sign in"))

// getText is like get, for a file that cannot begin with "<".
func getText(ctx context.Context, from archive.Source, path string, limit int) ([]byte, error) {
	b, err := get(ctx, from, path, limit)
	if bytes.HasPrefix(bytes.TrimSpace(b), []byte("<")) {
		return nil, errWebPage
	}
	return b, err
}
