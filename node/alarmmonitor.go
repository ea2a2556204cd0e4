package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"truceline/node/alert"
	"truceline/node/peer"
	"truceline/node/status"
	"truceline/sensorio"
	"truceline/treaty"
)

// silentAfter is the default limit on the silence of a live source.
const silentAfter = 15 * time.Minute

// alarmMonitor turns the node's status into alarm conditions, and passes them to the alerter and the log. It is a
// Prometheus collector of those conditions, the pending alerts and the verdicts.
type alarmMonitor struct {
	status   func() (own status.Status, others []*status.Status)
	registry prometheus.Gatherer
	log      *slog.Logger
	alerter  *alert.Alerter // nil without receivers
	outcomes func() map[treaty.Finding]int

	checks       atomic.Uint64 // the number of completed updates; see Node.SelfChecks
	disconnected string        // the last logged list of disconnected nations

	mu     sync.Mutex
	counts map[alert.Kind]int
	tasks  map[alert.Kind]int
	recent []status.Breach
}

var waitingDesc = prometheus.NewDesc(
	"truceline_duty_conditions", "Active alarms for the duty officer, by kind, as in truceline node status.",
	[]string{"kind"}, nil,
)

var tasksDesc = prometheus.NewDesc(
	"truceline_duty_tasks", "Those of truceline_duty_conditions that are tasks for a person, by kind.",
	[]string{"kind"}, nil,
)

var alertsDesc = prometheus.NewDesc("truceline_alerts_waiting",
	"Alerts that a receiver of node.yaml has not accepted yet.", nil, nil)

// verdictsDesc describes the metric that counts verdicts. The count covers the whole ledger, so that a restart does not
// reset it.
var verdictsDesc = prometheus.NewDesc(
	"truceline_verdicts_total", "FINAL verdicts in the ledger, by outcome.", []string{"outcome"}, nil,
)

// breachDesc describes a metric with one time series for each breach. A plain counter would miss breaches that became
// FINAL while the node or Prometheus was down.
var breachDesc = prometheus.NewDesc(
	"truceline_breach_timestamp_seconds",
	"When a breach of the last 24 hours became FINAL, in Unix time; one that was withdrawn is left out.",
	[]string{"verdict", "party", "clause"}, nil,
)

func (d *alarmMonitor) Describe(ch chan<- *prometheus.Desc) {
	ch <- waitingDesc
	ch <- tasksDesc
	ch <- alertsDesc
	ch <- verdictsDesc
	ch <- breachDesc
}

func (d *alarmMonitor) Collect(ch chan<- prometheus.Metric) {
	waiting := 0
	if d.alerter != nil {
		waiting = d.alerter.Status().Waiting
	}
	ch <- prometheus.MustNewConstMetric(alertsDesc, prometheus.GaugeValue, float64(waiting))
	outcomes := d.outcomes()
	for _, f := range []treaty.Finding{treaty.Breach, treaty.NoBreach, treaty.Inconclusive} {
		ch <- prometheus.MustNewConstMetric(verdictsDesc, prometheus.CounterValue, float64(outcomes[f]), f.String())
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, k := range alert.Kinds() {
		ch <- prometheus.MustNewConstMetric(waitingDesc, prometheus.GaugeValue, float64(d.counts[k]), string(k))
	}
	for k, count := range d.tasks {
		ch <- prometheus.MustNewConstMetric(tasksDesc, prometheus.GaugeValue, float64(count), string(k))
	}
	for _, b := range d.recent {
		if b.Change.Stands() {
			at := float64(b.Decided.Std().Unix())
			ch <- prometheus.MustNewConstMetric(breachDesc, prometheus.GaugeValue, at,
				b.ID.String(), string(b.Party), string(b.Clause))
		}
	}
}

func (d *alarmMonitor) set(all []alert.Condition, recent []status.Breach) {
	counts, tasks := map[alert.Kind]int{}, map[alert.Kind]int{}
	for _, c := range all {
		if time.Now().Before(c.Tell) { // export a condition only once its alert is due
			continue
		}
		counts[c.Kind]++
		if c.Class == alert.Task {
			tasks[c.Kind]++
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.counts, d.tasks, d.recent = counts, tasks, recent
}

func (n *Node) openAlarmMonitor() (err error) {
	n.recent = &status.Recent{Views: n.observer.Views, Nation: n.cfg.Nation}
	n.silence = silences(n.cfg.Sources, n.cfg.Silence)
	n.alarms = &alarmMonitor{status: n.statusByAccord, registry: n.cfg.Registry, log: n.log, outcomes: n.observer.Index.Outcomes}
	if len(n.cfg.Receivers) > 0 {
		if n.alarms.alerter, err = n.cfg.newAlerter(n.log); err != nil {
			return err
		}
	}
	n.disk = newDiskMonitor(n.cfg.FS, n.cfg.Dir)
	registry := n.cfg.Registry
	return errors.Join(registry.Register(n.alarms), registry.Register(n.disk.metric()), registry.Register(buildInfo()),
		registry.Register(upkeepMetrics{&n.cfg}))
}

func buildInfo() prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "truceline_build_info", Help: "Always 1. The labels give the versions of the program and of Go.",
		ConstLabels: prometheus.Labels{"version": peer.Version(), "goversion": runtime.Version()},
	}, func() float64 { return 1 })
}

func (c *Config) newAlerter(log *slog.Logger) (*alert.Alerter, error) {
	return alert.New(alert.Config{
		File: filepath.Join(c.Dir, "alerts.json"), FS: c.FS, FromBackup: c.FromBackup,
		Source: fmt.Sprintf("/truceline/%s/%s", c.Net.Digest.Short(), c.Nation),
		Nation: string(c.Nation), Exercise: c.Net.Accord.Exercise, Receivers: c.Receivers, Log: log,
	})
}

// silences returns Config.Silence with defaults for the sources that it omits.
func silences(sources []sensorio.SourceConfig, set map[string]time.Duration) map[string]time.Duration {
	out := map[string]time.Duration{}
	if !slices.ContainsFunc(sources, func(s sensorio.SourceConfig) bool { return s.ID != sensorio.PushID }) {
		out[sensorio.PushID] = silentAfter
	}
	for _, s := range sources {
		if s.Live != nil {
			out[s.ID] = silentAfter
		}
	}
	for id, d := range set {
		out[id] = d
	}
	return out
}

// update passes the current conditions to the metrics, the log and the alerter.
func (d *alarmMonitor) update(context.Context) {
	own, others := d.status()
	s := including(own, others)
	all := status.Conditions(&s, s.Now)
	d.set(all, s.Breaches)
	d.disconnected = logDisconnected(d.log, d.disconnected, all)
	if d.alerter != nil {
		d.alerter.Take(s.Now, status.Conditions(&own, s.Now)) // the other accords' nodes send their own alerts
	}
	d.checks.Add(1)
}

// gather returns the operator's metrics. Until the first periodic update it computes the conditions itself,
// because zeros would end a monitor's alarms at every restart.
func (d *alarmMonitor) gather() ([]*dto.MetricFamily, error) {
	if d.checks.Load() == 0 {
		s := including(d.status())
		d.set(status.Conditions(&s, s.Now), s.Breaches)
	}
	return d.registry.Gather()
}

// SelfChecks counts the running node's checks of its own status. The count grows every few seconds, even without peers.
// It stops if the ledger, the store, the sensor intake or the peer table is blocked, so a watchdog can detect a hang.
func (n *Node) SelfChecks() uint64 { return n.alarms.checks.Load() }

// logDisconnected logs which nations are disconnected, if that has changed. `before` is the result of the previous
// call.
func logDisconnected(log *slog.Logger, before string, all []alert.Condition) string {
	var messages []string
	for _, c := range all {
		if c.Kind == alert.Away || c.Kind == alert.NoQuorum {
			messages = append(messages, c.What)
		}
	}
	now := strings.Join(messages, "; ")
	switch {
	case now == before:
	case now == "":
		log.Info("all nations are connected")
	default:
		log.Warn(now)
	}
	return now
}
