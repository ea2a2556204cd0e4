package observe

import (
	"encoding/json"
	"net/http"
	"strings"
	"sync"
	"time"

	"truceline/node/observe/view"
)

// statusAPI serves the state of the network and the node. It caches that state for networkMaxAge, because reading it
// takes locks that consensus needs, and its JSON can reach a megabyte.
type statusAPI struct {
	views *view.Reader

	mu     sync.Mutex
	readAt time.Time
	body   []byte
	state  view.Network
}

const networkMaxAge = time.Second

// read returns the cached state of the network, both as JSON and as a value.
func (a *statusAPI) read() (body []byte, state view.Network, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if now := time.Now(); a.body == nil || now.Sub(a.readAt) >= networkMaxAge {
		a.readAt, a.state = now, a.views.Network()
		a.body, err = json.Marshal(a.state)
	}
	return a.body, a.state, err
}

func (a *statusAPI) current() view.Network {
	_, state, _ := a.read() // only the JSON can fail
	return state
}

func (a *statusAPI) network(w http.ResponseWriter, _ *http.Request) error {
	body, _, err := a.read()
	return writeEncodedJSON(w, body, err)
}

// health responds with "ok", or with status 503 and all problems.
func (a *statusAPI) health(w http.ResponseWriter, _ *http.Request) error {
	var problems []string
	_, state, err := a.read()
	if err != nil {
		problems = append(problems, "the state of the network cannot be shown: "+err.Error())
	}
	if problem := state.Node.Problem; problem != "" {
		problems = append(problems, problem)
	}
	problems = append(problems, a.views.Index.Problems()...)
	if len(problems) > 0 {
		return &statusError{code: http.StatusServiceUnavailable, text: strings.Join(problems, "; ")}
	}
	w.Header().Set("Cache-Control", "no-store")
	return writeBody(w, textType, []byte("ok\n"), nil)
}
