package api

import (
	"encoding/json"
	"net/http"
	"strings"
	"sync"
	"time"

	"truceline/publish/index"
	"truceline/publish/view"
	"truceline/treaty"
)

// statusAPI serves the state of the network and the node. It caches that state for networkMaxAge, because reading it
// takes locks that consensus needs.
type statusAPI struct {
	views *view.Reader

	mu     sync.Mutex
	readAt time.Time
	state  view.Network
}

const networkMaxAge = time.Second

func (a *statusAPI) read() (state view.Network, readAt time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if now := time.Now(); now.Sub(a.readAt) >= networkMaxAge {
		a.readAt, a.state = now, a.views.Network()
	}
	return a.state, a.readAt
}

func (a *statusAPI) current() view.Network {
	state, _ := a.read()
	return state
}

// pageRevision is the revision of a page, which shows the node's problem beside what the logs say.
func (a *statusAPI) pageRevision() treaty.Hash {
	state := a.current()
	return index.Stamp(a.views.Revision(), state.Node.Problem, state.Checked.Warnings())
}

// networkRevision is the revision of an answer that shows the state of the network.
func (a *statusAPI) networkRevision() treaty.Hash {
	_, readAt := a.read()
	return index.Stamp(a.views.Revision(), readAt.UnixNano())
}

// clockRevision returns a cache revision that also changes every second, for responses that depend on the time.
func (a *statusAPI) clockRevision() treaty.Hash {
	return index.Stamp(a.views.Revision(), time.Now().Unix())
}

func (a *statusAPI) network(w http.ResponseWriter, _ *http.Request) error {
	body, err := json.Marshal(a.current())
	return writeEncodedJSON(w, body, err)
}

// health responds with "ok", or with status 503 and all problems.
func (a *statusAPI) health(w http.ResponseWriter, _ *http.Request) error {
	state := a.current()
	problems := state.Checked.Warnings()
	if state.Node.Problem != "" {
		problems = append(problems, state.Node.Problem)
	}
	problems = append(problems, a.views.Index.Problems()...)
	if len(problems) > 0 {
		return &statusError{code: http.StatusServiceUnavailable, text: strings.Join(problems, "; ")}
	}
	w.Header().Set("Cache-Control", "no-store")
	return writeBody(w, textType, []byte("ok\n"), nil)
}
