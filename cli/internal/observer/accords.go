package observer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/treaty"
)

// An Accord is a trusted accord on a node. Trust extends in both directions: a founding document names its predecessor,
// and a ledger names its successor.
type Accord struct {
	Net      *treaty.Network
	Founding []byte
	Client   *client.Client // of this accord's log
}

// ErrNotServed means that a node does not have an accord. An honest node's nation may not be a member of it.
var ErrNotServed = errors.New("the node does not have this accord")

// maxPredecessors bounds the search for the user's accord, which a lying node could make endless.
const maxPredecessors = 256

// Named returns the accord that --policy or --fingerprint names: the node's accord in force, or an earlier one.
func Named(c *ucli.Context, cl *client.Client) (Accord, error) {
	var first error
	for at, i := cl.At(treaty.Hash{}), 0; i < maxPredecessors; i++ {
		var served []byte
		net, founding, err := verify.TrustedAccord(c, func() (_ []byte, err error) {
			served, err = at.GetWithRetry(c.Context, "/v1/founding", treaty.MaxFounding)
			return served, err
		})
		if err == nil {
			a, err := Open(c.Context, cl, net.Digest)
			if !errors.Is(err, ErrNotServed) {
				return a, err
			}
			if _, none := cl.Get(c.Context, "/v1/founding", treaty.MaxFounding); none != nil {
				return Accord{net, founding, cl}, nil // a node can run without the document
			}
			return a, fmt.Errorf("NOT VERIFIED: the node belongs to another accord, and lacks the ledger of yours, %s: "+
				"ask another node", net.Digest.Short())
		}
		if i == 0 {
			first = err
		}
		other, err := treaty.VerifyFounding(served)
		if err != nil || other.Accord.Follows.IsZero() {
			break
		}
		at = cl.At(other.Accord.Follows)
	}
	return Accord{}, first
}

// Open returns the accord with a trusted digest from the node of `cl`. It prefers the accord's own address, which a
// change of accord does not move.
func Open(ctx context.Context, cl *client.Client, digest treaty.Hash) (Accord, error) {
	for _, at := range []*client.Client{cl.At(digest), cl.At(treaty.Hash{})} {
		founding, err := at.GetWithRetry(ctx, "/v1/founding", treaty.MaxFounding)
		if codeOf(err) == http.StatusNotFound {
			continue
		}
		if err != nil {
			return Accord{}, err
		}
		net, err := treaty.VerifyFounding(founding)
		if err != nil {
			return Accord{}, fmt.Errorf("%w: the node's founding document: %v", errFalse, err)
		}
		if net.Digest == digest {
			return Accord{net, founding, at}, nil
		}
	}
	return Accord{}, fmt.Errorf("%w: %s", ErrNotServed, digest.Short())
}

// Pinned returns the accord that a client's address names, or zero.
func Pinned(cl *client.Client) treaty.Hash {
	_, text, _ := strings.Cut(cl.Base.Path, "/accords/")
	digest, _ := treaty.ParseHash(text)
	return digest
}

// askForSuccessor returns the entry in which a's ledger names its successor, or nil if the node admits none. Only a
// reader of the whole ledger can tell whether that is true.
func (a Accord) askForSuccessor(ctx context.Context) (*treaty.Successor, error) {
	entry, err := a.Client.GetWithRetry(ctx, "/v1/successor/entry", treaty.MaxRecord)
	var proof []byte
	if err == nil {
		proof, err = a.Client.GetWithRetry(ctx, "/v1/successor/proof", treaty.MaxProof)
	}
	if err != nil {
		return nil, ctx.Err()
	}
	if _, _, err := treaty.VerifyEntry(entry, proof, a.Client.Log(a.Net).Policy()); err != nil {
		return nil, fmt.Errorf("%w: the successor of accord %s: %v", errFalse, a.Net.Digest.Short(), err)
	}
	return a.Net.ParseSuccessor(entry)
}

// HasTakenOver reports whether a successor, which may be nil, is in force: by this computer's clock, or by the time at
// which the nations signed its predecessor's ledger.
func HasTakenOver(s *treaty.Successor, signed treaty.Time) bool {
	return s != nil && max(treaty.TimeOf(time.Now()), signed) >= s.From
}

// Reach follows verified links from a to the accord with the given digest. If that is zero, it follows them to the last
// accord that has taken over and that the node has.
func (a Accord) Reach(ctx context.Context, digest treaty.Hash) (Accord, error) {
	at := a
	for at.Net.Digest != digest {
		s, err := at.askForSuccessor(ctx)
		if err != nil {
			return at, err
		}
		if s == nil || digest.IsZero() && !HasTakenOver(s, 0) {
			break
		}
		next, err := Open(ctx, a.Client, s.Accord)
		if errors.Is(err, ErrNotServed) {
			break
		}
		if err != nil {
			return at, err
		}
		at = next
	}
	if digest.IsZero() || at.Net.Digest == digest {
		return at, nil
	}
	for at = a; at.Net.Digest != digest; {
		if at.Net.Accord.Follows.IsZero() {
			return at, fmt.Errorf("%w: no verified link leads from your accord %s to accord %s", errFalse,
				a.Net.Digest.Short(), digest.Short())
		}
		var err error
		if at, err = Open(ctx, a.Client, at.Net.Accord.Follows); err != nil {
			return at, err
		}
	}
	return at, nil
}

// NoteFollowed tells the user that a result is of another accord than the one that the user named.
func NoteFollowed(c *ucli.Context, named, reached treaty.Hash) {
	if named != reached {
		term.Paragraph(c.App.ErrWriter, "", fmt.Sprintf("This is the ledger of accord %s. Signed records link it to "+
			"your accord, and the link is verified.", reached.Short()))
	}
}
