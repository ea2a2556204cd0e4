package node

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"truceline/node/internal/accordmux"
	"truceline/node/operator"
)

type server struct {
	srv *http.Server
	ln  net.Listener
}

func (n *Node) openListeners() error {
	listen := n.cfg.OpenListener
	if listen == nil {
		listen = net.Listen
	}
	forOperator := operator.AuditHandshakes(operator.NewServer(n.operatorListener(), n.log), n.cfg.Access, n.log)
	for _, l := range []struct {
		addr string
		tls  *tls.Config
		srv  *http.Server
		at   *net.Listener
	}{
		{n.cfg.Observe, nil, n.public.HTTPServer(n.routeByAccord((*Node).Observer, (*Archive).Handler)), &n.observeAt},
		{n.cfg.Operator, n.cfg.OperatorTLS, forOperator, &n.operatorAt},
		{n.cfg.Sensors, n.cfg.SensorsTLS, operator.NewServer(n.sensors, n.log), &n.sensorsAt},
	} {
		if l.addr == "" {
			continue
		}
		ln, err := listen("tcp", l.addr)
		if err != nil {
			return fmt.Errorf("%w (is another node using this address?)", err)
		}
		if l.tls != nil {
			ln = tls.NewListener(ln, l.tls)
		}
		*l.at = ln
		n.servers = append(n.servers, server{l.srv, ln})
	}
	return nil
}

// operatorListener returns the handler of the operator's listener. It serves the operator's API and the full ledger,
// which only members may see, for all accords of the process.
func (n *Node) operatorListener() http.Handler {
	api := n.routeByAccord(func(o *Node) http.Handler { return o.operator }, n.archiveOperator)
	ledger := n.routeByAccord((*Node).LedgerObserver, func(a *Archive) http.Handler { return a.observer.Handler() })
	return operator.WithLedger(api, operator.Private(ledger),
		operator.Config{Token: n.cfg.OperatorToken, Access: n.cfg.Access, Log: n.log})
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

// serve runs the HTTP listeners and the observers' index.
func (n *Node) serve(ctx context.Context) error {
	failed := make(chan error, len(n.servers))
	for _, s := range n.servers {
		go func() { failed <- s.srv.Serve(s.ln) }()
	}
	indexed := make(chan error, 1)
	go func() { indexed <- n.observers.index(ctx) }()
	var err error
	select {
	case <-ctx.Done():
		err = <-indexed
	case err = <-indexed:
	case err = <-failed:
	}
	for _, s := range n.servers {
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

// ObserveAddr returns the address of the public listener, or "" if there is none.
func (n *Node) ObserveAddr() string { return addr(n.observeAt) }

// OperatorAddr returns the address of the operator's listener, or "" if there is none.
func (n *Node) OperatorAddr() string { return addr(n.operatorAt) }

// SensorsAddr returns the address of the sensors' listener, or "" if there is none.
func (n *Node) SensorsAddr() string { return addr(n.sensorsAt) }

func addr(l net.Listener) string {
	if l == nil {
		return ""
	}
	return l.Addr().String()
}
