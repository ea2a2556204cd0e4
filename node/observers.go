package node

import (
	"context"
	"net/http"

	"golang.org/x/sync/errgroup"

	"truceline/consensus/ledger"
	"truceline/publish/api"
	"truceline/publish/index"
	"truceline/publish/view"
	"truceline/treaty"
)

// observers holds the two servers that show one accord's verdicts. Under an accord without a public log, both fields
// point to the same server.
type observers struct {
	// observer serves the members' full ledger, to the node itself and on the operator's listener.
	observer *api.Server
	// public serves the accord's public log, on the public listener.
	public *api.Server
}

// queries lets the node's parts query a log through its index and its view.Reader, without access to its HTTP server.
type queries struct {
	*index.Index
	*view.Reader
}

// Inquiry resolves a name that both embedded types have.
func (q queries) Inquiry(id treaty.Hash) (index.Inquiry, error) { return q.Index.Inquiry(id) }

func queriesOf(s *api.Server) queries { return queries{s.Index, s.Views} }

// audience selects one of an accord's two servers: the one for the members, or the public one. A server consults only
// those servers of other accords that have the same audience. Otherwise the public could see that a later accord has
// withdrawn a verdict before the withdrawal is published.
type audience func(*observers) *api.Server

func forMembers(o *observers) *api.Server { return o.observer }
func forPublic(o *observers) *api.Server  { return o.public }

// openObservers opens an accord's two servers: one for the members and one for the public. `shared` holds the settings
// that are the same for both.
func openObservers(c *Config, l *ledger.Ledger, shared api.Config) (o observers, err error) {
	shared.Places, shared.Licence = c.Places, c.DataLicence
	shared.Founding, shared.Basemap = c.Founding, c.Basemap
	shared.TrustedProxies, shared.PerSecond = c.TrustedProxies, c.ObserversPerSecond
	shared.Uncopied = c.uncopied
	open := func(cfg api.Config, who audience) (*api.Server, error) {
		cfg.Later = func() []*index.Index { return c.laterIndexes(who) }
		cfg.Before = func(read func(*view.Reader) error) error { return c.previousViews(who, read) }
		return api.New(cfg)
	}
	members, public := shared, shared
	members.Net, members.Ledger = c.Net.Ledger(), l
	if l.Public() == nil {
		o.observer, err = open(members, forPublic)
		o.public = o.observer
		return o, err
	}
	members.Registerer = nil // only the public server exports request counters
	if o.observer, err = open(members, forMembers); err != nil {
		return o, err
	}
	public.Net, public.Ledger = c.Net, l.Public()
	if settled := shared.Settled; settled != nil {
		// Do not show the public that a verdict is settled (no longer likely to be amended) until the attestation
		// deadline has passed. Otherwise the moment of settling would reveal when the verdict's incident was proposed.
		public.Settled = func(id treaty.Hash, v *treaty.Verdict) bool {
			return l.Public().FinalLedgerTime() >= v.LedgerTime.Add(c.Net.Accord.Policy.Deadline()) && settled(id, v)
		}
	}
	o.public, err = open(public, forPublic)
	return o, err
}

// index runs the servers' indexes until ctx ends or one fails.
func (o *observers) index(ctx context.Context) error {
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return o.observer.Run(ctx) })
	if o.public != o.observer {
		g.Go(func() error { return o.public.Run(ctx) })
	}
	return g.Wait()
}

// Observer returns the handler of the public API, for tests without sockets.
func (n *Node) Observer() http.Handler { return n.public.Handler() }

// LedgerObserver returns the handler of the observers' API for the members' ledger, which the operator's listener
// serves below /ledger. Under an accord that publishes everything, it is the same as Observer.
func (n *Node) LedgerObserver() http.Handler { return n.observer.Handler() }

// previousViews calls `read` with the view.Reader of the previous accord. It does nothing if that accord's ledger
// cannot be read.
func (c *Config) previousViews(who audience, read func(*view.Reader) error) (err error) {
	for _, a := range c.siblings().Accords() {
		if a.Accord == c.Net.Accord.Follows {
			err = a.withObserver(who, func(s *api.Server) error { return read(s.Views) })
		}
	}
	return err
}

// withObserver calls `read` with the accord's server for the given audience (the members or the public). It does
// nothing if the accord's ledger is not open.
func (a *AccordNode) withObserver(who audience, read func(*api.Server) error) (err error) {
	switch {
	case a.Node != nil:
		err = a.Node.proxiedRequests.use(func() error { return read(who(&a.Node.observers)) })
	case a.Archive != nil:
		err = a.Archive.use(func() error { return read(who(&a.Archive.observers)) })
	}
	return err
}

// laterIndexes returns the indexes of the later accords in this process.
func (c *Config) laterIndexes(who audience) (later []*index.Index) {
	for _, a := range c.siblings().Accords() {
		switch {
		case a.Net == nil || a.Net.Accord.Epoch <= c.Net.Accord.Epoch:
		case a.Node != nil:
			later = append(later, who(&a.Node.observers).Index)
		case a.Archive != nil:
			later = append(later, who(&a.Archive.observers).Index)
		}
	}
	return later
}
