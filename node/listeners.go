package node

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"truceline/internal/httplimit"
	"truceline/node/operator"
	"truceline/publish/accordmux"
)

// listeners holds the node's HTTP servers, and their addresses. An address is "" if the node has no such listener.
type listeners struct {
	servers                    []server
	observe, operator, sensors string
}

type server struct {
	srv *http.Server
	ln  net.Listener
}

// OpenFiles returns the number of file descriptors that a node can need: the connections that its listeners admit, and
// an allowance for stores, peers and sources.
func (c *Config) OpenFiles() int {
	need := 2048
	for _, address := range []string{c.Observe, c.Operator, c.Sensors} {
		if address != "" {
			need += httplimit.MaxConns
		}
	}
	return need
}

// open listens at the configured addresses.
func (l *listeners) open(cfg *Config, public, forOperator, forSensors *http.Server) error {
	listen := cfg.OpenListener
	if listen == nil {
		listen = net.Listen
	}
	for _, want := range []struct {
		addr string
		tls  *tls.Config
		srv  *http.Server
		at   *string
	}{
		{cfg.Observe, nil, public, &l.observe},
		{cfg.Operator, cfg.OperatorTLS, forOperator, &l.operator},
		{cfg.Sensors, cfg.SensorsTLS, forSensors, &l.sensors},
	} {
		if want.addr == "" {
			continue
		}
		ln, err := listen("tcp", want.addr)
		if err != nil {
			return fmt.Errorf("%w (is another node using this address?)", err)
		}
		if want.tls != nil {
			ln = tls.NewListener(ln, want.tls)
		}
		*want.at = ln.Addr().String()
		l.servers = append(l.servers, server{want.srv, ln})
	}
	return nil
}

// serve runs the servers beside `index`, which keeps their pages current, until either ends.
func (l *listeners) serve(ctx context.Context, index func(context.Context) error) error {
	failed := make(chan error, len(l.servers))
	for _, s := range l.servers {
		go func() { failed <- s.srv.Serve(s.ln) }()
	}
	indexed := make(chan error, 1)
	go func() { indexed <- index(ctx) }()
	var err error
	select {
	case <-ctx.Done():
		err = <-indexed
	case err = <-indexed:
	case err = <-failed:
	}
	for _, s := range l.servers {
		stop, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		if s.srv.Shutdown(stop) != nil {
			_ = s.srv.Close()
		}
		cancel()
	}
	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return err
}

func (n *Node) openListeners() error {
	return n.listeners.open(&n.cfg, n.public.HTTPServer(n.routeByAccord((*Node).Observer, (*Archive).Handler)),
		operator.AuditHandshakes(operator.NewServer(n.operatorListener(), n.log), n.cfg.Access, n.log),
		operator.NewServer(n.sensors, n.log))
}

// operatorListener returns the handler of the operator's listener. It serves the operator's API and the full ledger,
// which only members may see, for all accords of the process.
func (n *Node) operatorListener() http.Handler {
	api := n.routeByAccord(func(o *Node) http.Handler { return o.operator }, n.archiveOperator)
	ledger := n.routeByAccord((*Node).LedgerObserver, func(a *Archive) http.Handler { return a.observer.Handler() })
	return operator.WithLedger(api, operator.Private(ledger),
		operator.Config{Net: n.cfg.Net, Token: n.cfg.OperatorToken, Access: n.cfg.Access, Log: n.log})
}

// routeByAccord returns a handler for all accords of the process. `running` returns the handler for an accord whose
// node runs, and `ended` the handler for an accord that has ended.
func (n *Node) routeByAccord(running func(*Node) http.Handler, ended func(*Archive) http.Handler) http.Handler {
	others := func() (all []accordmux.Accord) {
		for _, a := range n.cfg.siblings().Accords() {
			route := accordmux.Accord{Digest: a.Accord}
			switch {
			case a.Node != nil:
				route.Handler, route.WhileOpen = running(a.Node), a.Node.proxiedRequests.whileOpen
			case a.Archive != nil:
				route.Handler, route.WhileOpen = ended(a.Archive), a.Archive.whileOpen
			default:
				continue
			}
			all = append(all, route)
		}
		return all
	}
	return &accordmux.Mux{Digest: n.cfg.Net.Digest, Own: running(n), Others: others}
}

// ObserveAddr returns the address of the public listener, or "" if there is none.
func (n *Node) ObserveAddr() string { return n.listeners.observe }

// OperatorAddr returns the address of the operator's listener, or "" if there is none.
func (n *Node) OperatorAddr() string { return n.listeners.operator }

// SensorsAddr returns the address of the sensors' listener, or "" if there is none.
func (n *Node) SensorsAddr() string { return n.listeners.sensors }
