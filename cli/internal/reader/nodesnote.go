package reader

import (
	"fmt"

	"truceline/cli/internal/client"
	"truceline/cli/internal/term"
	"truceline/publish/events"
	"truceline/publish/standing"
	"truceline/publish/view"
	"truceline/treaty"
)

// NodesNote asks the node about a standing breach for a correction that no verified log can show: one under an accord
// to which no link leads, or the loss of its sources where the rules write no entry on that. It returns a note, or "".
// A node may lie, so the verified verdict stays as it is.
func (r *Reader) NodesNote(id treaty.Hash, v *treaty.Verdict) string {
	if r.mirror == nil || r.cfg.Folder || v == nil || v.Outcome != treaty.Breach ||
		!standing.CanLoseSources(v) && !r.nodeHasMovedOn() {
		return ""
	}
	var verified, said view.Verdict
	path := "/v1/verdicts/" + id.String()
	if r.client.At(treaty.Hash{}).Read(r.c.Context, path, &verified) != nil || verified.StandingChange() != standing.Unchanged {
		return ""
	}
	b, err := r.node.At(treaty.Hash{}).GetWithRetry(r.c.Context, path, client.MaxAnswer)
	switch {
	case err != nil || r.node.Decode(b, path, &said) != nil:
		return "The node does not say whether this breach was corrected outside the ledger."
	case !said.StandingChange().Stands():
		by := said.ChangedBy
		return fmt.Sprintf("The node says: This breach was superseded by %s.", by.Short())
	case said.Unsourced && !verified.Unsourced:
		return "The node says: " + events.UnsourcedNote
	}
	return ""
}

// PrintNodesNote prints the result of NodesNote, if any.
func (r *Reader) PrintNodesNote(id treaty.Hash, v *treaty.Verdict) {
	if note := r.NodesNote(id, v); note != "" {
		term.Paragraph(r.c.App.ErrWriter, "", id.Short()+": "+note)
	}
}

// nodeHasMovedOn reports whether the node says that an accord is in force whose log is not copied. That is true after a
// handover by governments.
func (r *Reader) nodeHasMovedOn() bool {
	if r.hasMovedOn == nil {
		var network view.Network
		err := r.node.At(treaty.Hash{}).Read(r.c.Context, "/v1/network", &network)
		r.hasMovedOn = new(err == nil && network.Accord != r.mirror.Summary().Newest)
	}
	return *r.hasMovedOn
}
