package match

import "truceline/internal/messages"

// A Note is an assumption that was made about an address. Its message has the key match.note.KIND.
type Note struct {
	kind string
	args messages.Args
}

// Text words the note as a clause, without a capital letter or a full stop.
func (n Note) Text(w *messages.Catalogue) string { return w.Text("match.note."+n.kind, n.args) }

// English words some notes in English.
func English(notes []Note) (texts []string) {
	for _, n := range notes {
		texts = append(texts, n.Text(messages.For("en")))
	}
	return texts
}
