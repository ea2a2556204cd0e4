package node

import (
	"bytes"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"

	"truceline/node/alert"
	"truceline/treaty"
)

// Around a change of the accord a nation's machine runs a node for each, in one process, and one of them has the
// machine's listeners. It answers for the others too: a verdict, a source or another thing that it does not know may be
// theirs, and all that lies below /accords/DIGEST/ is that accord's own.

// AccordNode is this nation's node under another accord, in the same process.
type AccordNode struct {
	Accord  treaty.Hash
	Net     *treaty.Network // nil: its founding document cannot be read
	Node    *Node           // nil: it does not run
	Archive *Archive        // in its place once the accord has ended
	Why     string          // it does not run as it should; "": all is well
	Front   bool            // it has the machine's listeners and sensors
	KeysAt  string          // where the keys of an accord that has ended still lie
	Growing bool            // Archive is a replica that may still get entries
}

// AccordStatus is how the node under another accord is.
type AccordStatus struct {
	Accord treaty.Hash `json:"accord"`
	Runs   bool        `json:"runs"`
	Ended  bool        `json:"ended,omitempty"` // its ledger can be read
	Why    string      `json:"problem,omitempty"`
	Front  bool        `json:"front,omitempty"` // it has the machine's listeners and sensors
	// Follows is the accord before it, From when it takes that one's place, and Until when another takes its own, if
	// that is decided.
	Follows treaty.Hash `json:"follows,omitzero"`
	From    treaty.Time `json:"from,omitempty"`
	Until   treaty.Time `json:"until,omitempty"`
	Outside bool        `json:"outside,omitempty"` // this nation is not a member of it
	Wrong   string      `json:"wrong,omitempty"`   // the worst of what its node shows as wrong or waiting
	KeysAt  string      `json:"keys_at,omitempty"` // where its keys still lie though it has ended
	// Growing means that this machine is copying its ledger from other nations.
	Growing bool `json:"growing,omitempty"`
	// Stalled is why its network makes nothing final, although it should. Away are the nations that it has no connection
	// with.
	Stalled string          `json:"stalled,omitempty"`
	Away    []treaty.Nation `json:"away,omitempty"`
}

// otherAccords is how this nation's other nodes in this process are.
func (n *Node) otherAccords() (out []AccordStatus) {
	for _, a := range n.cfg.siblings().Accords() {
		s := AccordStatus{
			Accord: a.Accord,
			Ended:  a.Archive != nil && !a.Growing, Growing: a.Growing, Why: a.Why, Front: a.Front, KeysAt: a.KeysAt,
		}
		if a.Net != nil {
			_, member := a.Net.Member(n.cfg.Nation)
			s.Follows, s.From, s.Outside = a.Net.Accord.Follows, a.Net.Accord.Founded, !member
		}
		if a.Node != nil && a.Node.guests.TryRLock() { // else it closes
			told := s
			err := a.Node.member.Guard(func() error { return a.Node.fillIn(&told) })
			if err == nil {
				s = told
			} else { // its store has failed, and this node goes on
				s.Why = err.Error()
			}
			a.Node.guests.RUnlock()
		}
		out = append(out, s)
	}
	return out
}

// fillIn fills in what the status of another accord's node says of this one.
func (n *Node) fillIn(s *AccordStatus) error {
	s.Runs = true
	own := n.alone()
	all := Conditions(&own, own.Now)
	if i := slices.IndexFunc(all, waits); i >= 0 {
		s.Wrong = all[i].What
	}
	for _, c := range all {
		if (c.Kind == alert.Finality || c.Kind == alert.NoQuorum) && n.cfg.HandedOver == nil {
			s.Stalled = c.What
		}
	}
	for _, p := range own.Peers {
		if !p.Connected {
			s.Away = append(s.Away, p.Nation)
		}
	}
	s.Until = n.next(n.succession()).From
	return nil
}

// deadAfter is after how many heartbeats without a word a network has ended: on a quiet line its time goes on with
// each.
const deadAfter = 10

// TakenOverBy reports whether another accord of this nation's has taken over from this node's: its time has come and its
// network works. If the members of this one have chosen none, it must have ended by then: else the draft has failed.
func (n *Node) TakenOverBy(next *Node) bool {
	a, now := next.cfg.Net.Accord, next.member.Ledger().FinalLedgerTime()
	if a.Follows != n.cfg.Net.Digest || now < a.Founded {
		return false
	}
	if chosen := n.next(n.succession()).Accord; !chosen.IsZero() {
		return chosen == next.cfg.Net.Digest
	}
	last := n.member.Ledger().FinalLedgerTime()
	return last < a.Founded && n.silentBeside(next)
}

// maxAskedTwice is how long a request may be that is put to several nodes.
const maxAskedTwice = 64 << 10

// forAll answers for all nodes in this process. handler is the part of a node that is asked, archive that of one that
// has ended; nil: none is.
func (n *Node) forAll(handler func(*Node) http.Handler, archive func(*Archive) http.Handler) http.Handler {
	own := handler(n)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		others := n.cfg.siblings().Accords()
		if below, ok := strings.CutPrefix(r.URL.Path, "/accords/"); ok {
			accord, _, within := strings.Cut(below, "/")
			if !within {
				http.Redirect(w, r, "/accords/"+accord+"/", http.StatusMovedPermanently)
				return
			}
			own := http.StripPrefix("/accords/"+accord, own)
			if accord == n.cfg.Net.Digest.String() {
				own.ServeHTTP(w, r)
				return
			}
			i := slices.IndexFunc(others, func(a AccordNode) bool { return a.Accord.String() == accord })
			if i < 0 || !others[i].answer(w, r, "/accords/"+accord, handler, archive) {
				reply(w, http.StatusNotFound, map[string]string{"error": "no node for this accord runs here"})
			}
			return
		}
		if len(others) == 0 || !mayBeAnothers(r.URL.Path) {
			own.ServeHTTP(w, r)
			return
		}
		again, ok := repeatable(r)
		if !ok {
			own.ServeHTTP(w, r)
			return
		}
		first := &unlessUnknown{ResponseWriter: w, header: http.Header{}}
		own.ServeHTTP(first, again())
		if !first.unknown {
			return
		}
		for _, o := range slices.Backward(others) {
			at := "/accords/" + o.Accord.String() + r.URL.Path // whose policy and founding document belong to it
			there := &unlessUnknown{ResponseWriter: w, header: http.Header{"Content-Location": {at}}}
			if o.answer(there, again(), "", handler, archive) && !there.unknown {
				return
			}
		}
		own.ServeHTTP(w, again()) // nobody knows it: in the words of this node
	})
}

// mayBeAnothers reports whether a path names one thing, which another accord's node may know: by its id, as a source, or
// by an observer's link. What each accord has of its own, such as a checkpoint or a successor, is never another's.
func mayBeAnothers(path string) bool {
	return strings.HasPrefix(path, "/v1/sources/") || strings.HasPrefix(path, "/report/") ||
		slices.ContainsFunc(strings.Split(path, "/"), func(part string) bool {
			_, err := treaty.ParseHash(part)
			return err == nil
		})
}

// answer has the node answer, or its archive, without the prefix of a path. It is false when neither can.
func (a *AccordNode) answer(
	w http.ResponseWriter, r *http.Request, prefix string,
	handler func(*Node) http.Handler, archive func(*Archive) http.Handler,
) bool {
	switch {
	case a.Node != nil:
		return a.Node.guests.answer(w, r, http.StripPrefix(prefix, handler(a.Node)))
	case a.Archive != nil && archive != nil:
		return a.Archive.guests.answer(w, r, http.StripPrefix(prefix, archive(a.Archive)))
	}
	return false
}

// guests are the requests that are answered on another node's listener.
type guests struct{ sync.RWMutex }

// answer is false once they are closed.
func (g *guests) answer(w http.ResponseWriter, r *http.Request, h http.Handler) bool {
	if !g.TryRLock() {
		return false
	}
	defer g.RUnlock()
	h.ServeHTTP(w, r)
	return true
}

// while is false if nothing can be read here any more.
func (g *guests) while(read func() error) (ok bool, err error) {
	if !g.TryRLock() {
		return false, nil
	}
	defer g.RUnlock()
	return true, read()
}

// close waits for those that are being answered, and takes no more.
func (g *guests) close() { g.Lock() }

// repeatable makes copies of a request, each as it came; ok is false where its body is long.
func repeatable(r *http.Request) (again func() *http.Request, ok bool) {
	var body []byte
	if r.ContentLength != 0 {
		if r.ContentLength < 0 || r.ContentLength > maxAskedTwice {
			return nil, false
		}
		var err error
		if body, err = io.ReadAll(r.Body); err != nil {
			r.Body = io.NopCloser(io.MultiReader(bytes.NewReader(body), failing{err}))
			return nil, false
		}
	}
	return func() *http.Request {
		c := r.Clone(r.Context())
		if r.ContentLength != 0 {
			c.Body = io.NopCloser(bytes.NewReader(body))
		}
		return c
	}, true
}

type failing struct{ err error }

func (f failing) Read([]byte) (int, error) { return 0, f.err }

// unlessUnknown passes an answer on, unless it is that there is no such thing.
type unlessUnknown struct {
	http.ResponseWriter
	header         http.Header
	begun, unknown bool
}

func (u *unlessUnknown) Header() http.Header { return u.header }

func (u *unlessUnknown) WriteHeader(code int) {
	if u.unknown = code == http.StatusNotFound; u.unknown || u.begun {
		return
	}
	u.begun = true
	maps.Copy(u.ResponseWriter.Header(), u.header)
	u.ResponseWriter.WriteHeader(code)
}

func (u *unlessUnknown) Write(b []byte) (int, error) {
	if !u.begun && !u.unknown {
		u.WriteHeader(http.StatusOK)
	}
	if u.unknown {
		return len(b), nil
	}
	return u.ResponseWriter.Write(b)
}

// Unwrap is for http.ResponseController: answers that stream are flushed.
func (u *unlessUnknown) Unwrap() http.ResponseWriter { return u.ResponseWriter }
