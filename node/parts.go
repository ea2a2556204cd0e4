package node

import (
	"context"
	"log/slog"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"truceline/internal/kv"
	"truceline/node/backup"
	"truceline/node/filing"
	"truceline/node/inspect"
	"truceline/node/operator"
	"truceline/node/peer"
	"truceline/publish/api"
	"truceline/publish/events"
	"truceline/publish/view"
	"truceline/treaty"
)

// This file gives the packages below node the parts of the node that they need.

func (n *Node) openBackups() error {
	n.backups = n.cfg.backupSource(n.member.DB())
	checkpoint := n.backups.Checkpoint
	n.backups.Checkpoint = func(dir string) error {
		return n.member.Guard(func() error { return checkpoint(dir) })
	}
	n.closers = append(n.closers, n.backups.Close)
	return n.backups.RemoveStale()
}

func (c *Config) backupSource(db kv.DB) *backup.Source {
	return &backup.Source{
		FS: c.FS, Dir: c.Dir, Nation: c.Nation, Accord: c.Net.Digest,
		Checkpoint: db.Checkpoint,
	}
}

func (n *Node) openObservers() (err error) {
	n.observers, err = openObservers(&n.cfg, n.member.Ledger(), api.Config{
		DB: n.member.DB(), Network: n.Network, Gatherer: n.cfg.Registry, Registerer: n.cfg.Registry, Log: n.log,
		NoticesBefore: n.member.NoticesBefore, Settled: n.settled, Judging: n.member.Gaps().Unjudged,
	})
	if err != nil {
		return err
	}
	n.closers = append(n.closers, func() error { n.proxiedRequests.close(); return nil })
	return nil
}

func (n *Node) openOperator() error {
	cfg, m := &n.cfg, n.member
	n.filer = &filing.Filer{
		Net: cfg.Net, Nation: cfg.Nation, Ledger: m.Ledger(), Index: queriesOf(n.observer),
		Tally: m.Tally, Submit: m.Submit,
		Peers:          func() []peer.PeerStatus { return m.Status().Peers },
		CarriedNotices: m.NoticesBefore, Earlier: n.others.earlierAccords, Now: cfg.Clock.Now, Log: n.log,
	}
	n.inspector = &inspect.Inspector{
		Net: cfg.Net, Nation: cfg.Nation, Ledger: m.Ledger(), Evidence: m.Evidence(), Pseudonyms: n.pseudonyms,
		Tally: m.Tally, CarriedNotices: m.NoticesBefore, Sightings: m.Sightings, Now: cfg.Clock.Now,
		Contested:  m.Contested,
		FinalEvent: n.observer.Views.EventOf,
		FinalEvents: func(f *view.Filter) ([]events.Event, error) {
			return n.observer.Views.Events(context.Background(), f)
		},
	}
	n.recordings = &inspect.Recordings{
		Net: cfg.Net, Nation: cfg.Nation, DB: m.DB(), Ledger: m.Ledger(), Index: n.observer.Index,
		Pseudonyms: n.pseudonyms,
	}
	api := operator.Config{
		Net: cfg.Net, Nation: cfg.Nation, Places: cfg.Places, Log: n.log,
		Token: cfg.OperatorToken, SensorToken: cfg.SensorToken, MonitorToken: cfg.MonitorToken, Access: cfg.Access,
		Status: n.Status, Listening: m.Gaps().Listening, Receivers: cfg.Receivers,
		Metrics: prometheus.Gatherers{prometheus.GathererFunc(n.alarms.gather), processMetrics()},
		Filer:   n.filer, Inspector: n.inspector, Recordings: n.recordings, Backups: n.backups, Decide: m.Decide,
		Events: m.ReviewService(), Exhibits: n.exhibits, Intake: n.intake, Invites: n.invites, InvitesDisabled: n.invitesDisabled,
		ReportListener: func() (address string, usesTLS bool) {
			if cfg.Sensors != "" {
				return n.SensorsAddr(), cfg.SensorsTLS != nil
			}
			return n.OperatorAddr(), cfg.OperatorTLS != nil
		},
		Inquiries: n.inquiries, Others: n.others.operators, Redriven: n.faults.redriven,
	}
	n.closers = append(n.closers, func() error { return cfg.flushAudit(true) })
	n.operatorParts = &api
	n.operator, n.sensors = operator.Handler(api), operator.SensorHandler(api)
	return nil
}

// processMetrics describes the process's memory, goroutines and open files. They have a registry of their own, so that
// a public request for the node's metrics does not collect them.
func processMetrics() prometheus.Gatherer {
	r := prometheus.NewRegistry()
	r.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return r
}

// auditSignature implements member.Config.Signed.
func (n *Node) auditSignature(ctx context.Context, r *treaty.Record) {
	if n.cfg.Access == nil {
		return
	}
	if err := operator.AuditSignature(ctx, n.cfg.Access.Audit, n.member.Evidence(), r); err != nil {
		n.log.Error("a signature is not in the audit log", slog.String("record", r.ID.String()), slog.Any("error", err))
	}
}

// archiveOperator returns the operator's API for an ended accord, with this node's token and pseudonyms.
func (n *Node) archiveOperator(a *Archive) http.Handler {
	return operator.ArchiveHandler(operator.Config{
		Net: a.cfg.Net, Token: n.cfg.OperatorToken, Access: n.cfg.Access, Log: n.log, Backups: a.backups,
		Recordings: &inspect.Recordings{
			Net: a.cfg.Net, Nation: a.cfg.Nation, DB: a.replica.DB, Ledger: a.ledger, Index: a.observer.Index,
			Pseudonyms: n.pseudonyms,
		},
	})
}
