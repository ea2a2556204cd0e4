package lint

import (
	"fmt"
	"slices"
	"strings"

	"truceline/treaty"
)

// triggers reports triggers that can never be met, and warns of those that a single verdict of the sensors meets.
func (l *linter) triggers() {
	length := l.a.LineLength(l.a.Founded)
	for _, s := range l.a.Stretches {
		if s.FromMm >= length {
			l.add(Warning, "stretch-beyond", "stretch "+s.ID,
				fmt.Sprintf("give a part of the line, which is %d km long", length/1_000_000),
				"it begins where the line has ended: nothing is counted in it")
		}
	}
	for i := range l.a.Triggers {
		t := &l.a.Triggers[i]
		where := "trigger " + t.ID
		spans := int64(t.Within() / treaty.Quarter)
		switch {
		case int64(t.Quarters) > spans:
			l.add(Error, "trigger-never", where, "lower quarters, or raise within",
				"it asks for %d quarter-hours within %s, which has %d", t.Quarters, treaty.SpanWords(t.Within()), spans)
		case int(t.Stretches) > len(l.a.Stretches):
			// The packs' trigger for an offensive must not make a line of two stretches an error.
			level := Error
			if l.a.Policy.JudgesGround() && l.countedAnywhere(t) {
				level = Warning
			}
			l.add(level, "trigger-never", where, "lower stretches, or divide the line into more",
				"it asks for breaches in %d stretches; the accord has %d", t.Stretches, len(l.a.Stretches))
		case l.neverBroken(t):
			l.add(Error, "trigger-never", where, "name clauses that are in force",
				"none of its clauses is ever in force")
		case t.Quarters == 1 && t.Stretches <= 1 && slices.ContainsFunc(t.Clauses, l.protectsSite):
			l.add(Warning, "trigger-single", where, "ask for two quarter-hours or more",
				"a single hit on a protected zone puts the guarantee to the governments, and its holder can stage one")
		case t.Quarters == 1 && t.Stretches <= 1 && !l.onlyByInquiry(t):
			l.add(Warning, "trigger-single", where,
				"keep it for the gravest acts; for others ask for more quarter-hours",
				"a single quarter-hour with one breach of clause %s puts the guarantee to the governments",
				clauseList(t))
		}
	}
	if l.a.Answers != nil && len(l.a.Triggers) == 0 {
		l.add(Warning, "trigger-none", "triggers", "add triggers, unless this is meant",
			"no breach is ever put to the governments by itself: f+1 nations must ask")
	}
}

// countedAnywhere reports whether another trigger counts the same clauses as t, wherever they are broken.
func (l *linter) countedAnywhere(t *treaty.Trigger) bool {
	return slices.ContainsFunc(l.a.Triggers, func(o treaty.Trigger) bool {
		return o.Stretches == 0 && slices.Equal(o.Clauses, t.Clauses)
	})
}

func (l *linter) neverBroken(t *treaty.Trigger) bool {
	for i := range l.a.Clauses {
		if c := &l.a.Clauses[i]; t.Covers(c.ID) && !l.inForce(c).empty() {
			return false
		}
	}
	return true
}

func clauseList(t *treaty.Trigger) string {
	ids := make([]string, len(t.Clauses))
	for i, c := range t.Clauses {
		ids[i] = string(c)
	}
	return strings.Join(ids, " or ")
}
