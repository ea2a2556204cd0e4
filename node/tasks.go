package node

import (
	"context"
	"log/slog"
	"time"
)

const (
	// pollInterval is the time between two runs of most periodic tasks.
	pollInterval = 5 * time.Second
	// strikePollInterval is the time between two checks whether the verdict on a passage (a flight across the line) has
	// been withdrawn. If so, the verdict on the strike that ended the passage must be withdrawn too.
	strikePollInterval = 2 * time.Second
	// inquiryPollInterval is the time between two checks of the open inquiries. It is short because the verdict under
	// inquiry can change. Under version 3 of the rules, this nation's outdated determination then keeps counting until
	// the node replaces it.
	inquiryPollInterval = 250 * time.Millisecond
	// sourcesPollInterval is shorter than pollInterval, so that a restart does not resolve the alarm for lost sources.
	sourcesPollInterval = time.Second
)

// A task is periodic work whose failure does not stop the node.
type task struct {
	name     string
	interval time.Duration
	run      func(context.Context) error
}

// tasks returns the periodic tasks that the node's accord and siblings require.
func (n *Node) tasks() []task {
	accord, siblings := n.cfg.Net.Accord, n.cfg.siblings()
	tasks := []task{
		{"update the conditions", pollInterval, infallible(n.alarms.update)},
		{"save the faults of sensor input", pollInterval, func(context.Context) error { return n.faults.Save() }},
		{"measure the disk", pollInterval, n.disk.update},
		{"collect post-quantum cosignatures", pollInterval, n.notes.collect},
		{"record a flood of refusals", pollInterval, func(context.Context) error { return n.cfg.flushAudit(false) }},
	}
	if n.reserve != nil {
		tasks = append(tasks, task{"refill the disk's reserve", pollInterval, n.reserve.Refill})
	}
	if accord.Answers != nil || siblings.HasAdjacent() {
		tasks = append(tasks, task{"request consultations", pollInterval, func(ctx context.Context) error {
			left, err := n.filer.RequestConsultations(ctx, siblings.Unfinished())
			if left != nil {
				siblings.SetUnfinished(left)
			}
			return err
		}})
	}
	if !accord.Follows.IsZero() {
		tasks = append(tasks, task{"fetch earlier accords' post-quantum notes", pollInterval, n.notes.fetchEarlier},
			task{"take over the ended accords' invitations", pollInterval, n.cfg.inheritInvites(n.invites)})
	}
	if accord.Policy.AnchorsEarlierLogs() && !accord.Follows.IsZero() {
		tasks = append(tasks, task{"anchor earlier accords", pollInterval, infallible(n.filer.FileAnchors)})
	}
	if accord.Inquiries != nil || !accord.Follows.IsZero() {
		tasks = append(tasks, task{"check the sources of breaches", sourcesPollInterval, n.checkSources})
	}
	if accord.Inquiries != nil {
		tasks = append(tasks, task{"maintain the open inquiries", inquiryPollInterval, n.inquiries.Maintain})
	}
	if accord.Inquiries != nil && !accord.Follows.IsZero() {
		tasks = append(tasks, task{"continue the predecessor's inquiries", pollInterval, n.inquiries.Continue})
	}
	if accord.Policy.JudgesFlights() {
		tasks = append(tasks, task{"withdraw strikes", strikePollInterval, infallible(n.filer.WithdrawStrikes)})
	}
	return tasks
}

func infallible(run func(context.Context)) func(context.Context) error {
	return func(ctx context.Context) error {
		run(ctx)
		return nil
	}
}

// poll runs the task at its interval until ctx ends.
func (t task) poll(ctx context.Context, log *slog.Logger) {
	tick := time.NewTicker(t.interval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if err := t.run(ctx); err != nil && ctx.Err() == nil {
			log.Error("a task failed and is retried", slog.String("task", t.name), slog.Any("error", err))
		}
	}
}
