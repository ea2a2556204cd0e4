package node

import (
	"context"
	"net/http"

	"truceline/node/alert"
	"truceline/treaty"
)

// TriedAlert is what a receiver of alerts made of a trial.
type TriedAlert struct {
	Receiver string `json:"receiver"`
	Error    string `json:"error,omitempty"` // "": it has taken it
}

// TryAlerts sends each receiver an alert that says nothing but that alerts arrive.
func TryAlerts(ctx context.Context, receivers []alert.Receiver, nation treaty.Nation) []TriedAlert {
	all := []TriedAlert{}
	for _, r := range receivers {
		tried := TriedAlert{Receiver: r.Name()}
		if err := alert.Try(ctx, r, string(nation)); err != nil {
			tried.Error = err.Error()
		}
		all = append(all, tried)
	}
	return all
}

func (n *Node) postAlert(w http.ResponseWriter, r *http.Request) {
	n.logSpoken(r, "this is a test alert")
	reply(w, http.StatusOK, TryAlerts(r.Context(), n.cfg.Receivers, n.cfg.Nation))
}
