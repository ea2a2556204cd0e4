package report

import (
	"fmt"
	"strings"

	"truceline/internal/messages"
	"truceline/treaty"
)

// Notice is a party's advance notification that excuses an act.
type Notice struct {
	treaty.Notice
	Nations []treaty.Nation `json:"nations,omitempty"`
	Accord  treaty.Hash     `json:"accord,omitzero"` // set if it was filed under an earlier accord
}

// Text describes the notice in a language. `party` is the name of the party that gave the notice.
func (n *Notice) Text(w *messages.Catalogue, party string) string {
	kind := w.Text("notice." + n.Kind.String())
	parts := []string{party}
	if n.Classes != n.Kind.Excusable() { // a list of all classes would tell the reader nothing
		for _, c := range n.Classes.All() {
			parts = append(parts, w.Text("class."+c.String()))
		}
	}
	if n.Area.RadiusM > 0 {
		parts = append(parts, fmt.Sprintf("%s ± %d m", Place(n.Area.Centre), n.Area.RadiusM))
	}
	for _, s := range append(parts, n.Zone) {
		if s != "" {
			kind += ", " + s
		}
	}
	args := messages.Args{
		"kind": kind, "from": w.Time(n.From.Std()), "until": w.Time(n.Until.Std()),
		"nations": codes(n.Nations),
	}
	if n.Accord.IsZero() {
		return w.Text("detail.notice", args)
	}
	args["accord"] = n.Accord.Short()
	return w.Text("detail.notice.before", args)
}

func codes(ks []treaty.Nation) string {
	out := make([]string, len(ks))
	for i, k := range ks {
		out[i] = string(k)
	}
	return strings.Join(out, ", ")
}
