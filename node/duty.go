package node

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/node/alert"
	"truceline/sensorio"
	"truceline/treaty"
)

// lookEvery is how often the conditions are worked out for metrics and alerts.
const lookEvery = 5 * time.Second

// silentAfter is how long a source may say nothing that should always have something to say.
const silentAfter = 15 * time.Minute

// duty counts the conditions, and the alerts that wait, for metrics.
type duty struct {
	alerter  *alert.Alerter // nil: there is none
	outcomes func() map[treaty.Finding]int
	mu       sync.Mutex
	counts   map[alert.Kind]int
	recent   []BreachStatus
}

var waitingDesc = prometheus.NewDesc(
	"truceline_duty_conditions", "Active alarms for the duty officer, by kind, as in truceline node status.",
	[]string{"kind"}, nil,
)

var alertsDesc = prometheus.NewDesc("truceline_alerts_waiting",
	"Alerts that a receiver of node.yaml has not accepted yet.", nil, nil)

// verdictsDesc counts the ledger's and not this process's, so that a restart hides none.
var verdictsDesc = prometheus.NewDesc(
	"truceline_verdicts_total", "FINAL verdicts in the ledger, by outcome.", []string{"outcome"}, nil,
)

// breachDesc has a series for each breach, because a counter says nothing of what became FINAL while the node or
// Prometheus was down.
var breachDesc = prometheus.NewDesc(
	"truceline_breach_timestamp_seconds",
	"When a breach of the last 24 hours became FINAL, in Unix time; one that was withdrawn is left out.",
	[]string{"verdict", "party", "clause"}, nil,
)

func (d *duty) Describe(ch chan<- *prometheus.Desc) {
	ch <- waitingDesc
	ch <- alertsDesc
	ch <- verdictsDesc
	ch <- breachDesc
}

func (d *duty) Collect(ch chan<- prometheus.Metric) {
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
	for _, b := range d.recent {
		if !b.Withdrawn {
			at := float64(b.Decided.Std().Unix())
			ch <- prometheus.MustNewConstMetric(breachDesc, prometheus.GaugeValue, at,
				b.ID.String(), string(b.Party), string(b.Clause))
		}
	}
}

func (d *duty) set(all []alert.Condition, recent []BreachStatus) {
	counts := map[alert.Kind]int{}
	for _, c := range all {
		if !time.Now().Before(c.Tell) { // Prometheus pages no earlier than an alert is sent
			counts[c.Kind]++
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.counts, d.recent = counts, recent
}

func (n *Node) openDuty() (err error) {
	n.recent = &recent{observer: n.observer, nation: n.cfg.Nation}
	n.silence = silences(n.cfg.Sources, n.cfg.Silence)
	if len(n.cfg.Receivers) > 0 {
		if n.alerter, err = n.newAlerter(); err != nil {
			return err
		}
	}
	n.duty = &duty{alerter: n.alerter, outcomes: n.observer.Outcomes}
	return n.cfg.Registry.Register(n.duty)
}

func (n *Node) newAlerter() (*alert.Alerter, error) {
	return alert.New(alert.Config{
		File:   filepath.Join(n.cfg.Dir, "alerts.json"),
		Source: fmt.Sprintf("/truceline/%s/%s", n.cfg.Net.Digest.Short(), n.cfg.Nation),
		Nation: string(n.cfg.Nation), Exercise: n.cfg.Net.Accord.Exercise, Receivers: n.cfg.Receivers, Log: n.log,
	})
}

// silences is Config.Silence with what is not set.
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

// watch works out the conditions from time to time, for metrics and alerts.
func (n *Node) watch(ctx context.Context) error {
	away := ""
	return n.nowAndThen(ctx, "work out the conditions", func() error {
		s := n.Status()
		all := Conditions(&s, s.Now)
		n.duty.set(all, s.Breaches)
		away = n.logAway(away, all)
		if n.alerter != nil {
			n.alerter.Take(s.Now, all)
		}
		return nil
	})
}

// logAway tells the log which nations are not connected, once and again when that changes. It returns what it has told;
// before is what it told last.
func (n *Node) logAway(before string, all []alert.Condition) string {
	var whats []string
	for _, c := range all {
		if c.Kind == alert.Away || c.Kind == alert.NoQuorum {
			whats = append(whats, c.What)
		}
	}
	now := strings.Join(whats, "; ")
	switch {
	case now == before:
	case now == "":
		n.log.Info("all nations are connected")
	default:
		n.log.Warn(now)
	}
	return now
}

// nowAndThen does a task every few seconds until ctx ends. Where it fails it is tried again: the rest of the node does
// not wait for it.
func (n *Node) nowAndThen(ctx context.Context, task string, do func() error) error {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		if err := do(); err != nil && ctx.Err() == nil {
			n.log.Error("a task failed and is retried", slog.String("task", task), slog.Any("error", err))
		}
	}
}

// getHealth is 200 when truceline node status says that nothing is wrong, and else 503 and what is, one on each line.
func (n *Node) getHealth(w http.ResponseWriter, _ *http.Request) {
	s := n.Status()
	all := Conditions(&s, s.Now)
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	if Quiet(all) {
		_, _ = w.Write([]byte("ok\n"))
		return
	}
	w.WriteHeader(http.StatusServiceUnavailable)
	for _, c := range all {
		if c.Class != alert.News {
			_, _ = fmt.Fprintf(w, "%s: %s\n", c.Kind, strings.Join(strings.Fields(c.What), " "))
		}
	}
}
