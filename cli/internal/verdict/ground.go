package verdict

import (
	"strings"

	"truceline/cli/internal/term"
	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/incursiontext"
	"truceline/publish/standing"
	"truceline/treaty"
)

// groundClass returns the word that a table shows in place of the class of an act on the ground, or "".
func groundClass(role events.Role) string { return strings.ToUpper(string(role)) }

// groundText describes an incursion, an occupation or interference, or why contested ground has set a breach aside. It
// is empty for any other verdict.
func groundText(v *treaty.Verdict) string {
	english := messages.For("en")
	switch {
	case standing.IsContested(v):
		return english.Text("contested.why")
	case events.GroundRole(v) == "":
		return ""
	}
	// Without the accord, a party's name is its code.
	story := incursiontext.Story(english, new(treaty.Accord), v)
	return term.Printable(strings.TrimSpace(incursiontext.Name(english, v) + ". " + story))
}
