package sensor

import (
	"fmt"
	"strings"

	"truceline/cli/term"
	"truceline/sensorio"
)

// unusedMessages counts messages that report nothing, by the reason.
type unusedMessages struct {
	Reasons []passedFor
	others  int                  // for further reasons
	parts   sensorio.UnusedNames // of the messages that do report something
}

type passedFor struct {
	Messages int    `json:"messages"`
	Reason   string `json:"reason"`
}

// maxReasons bounds those that are listed: they may name every client of a server.
const maxReasons = 20

func (p *unusedMessages) add(reason string) {
	for i := range p.Reasons {
		if p.Reasons[i].Reason == reason {
			p.Reasons[i].Messages++
			return
		}
	}
	if len(p.Reasons) == maxReasons {
		p.others++
		return
	}
	p.Reasons = append(p.Reasons, passedFor{1, reason})
}

// noteWidth is the column at which notes are folded.
const noteWidth = 80

// lines are for people.
func (p *unusedMessages) lines(path string) (out string) {
	for _, r := range p.Reasons {
		out += fmt.Sprintf("%s: %s passed over: %s\n", term.Printable(path), messages(r.Messages),
			term.Printable(r.Reason))
	}
	if p.others > 0 {
		out += fmt.Sprintf("%s: %s passed over for other reasons\n", term.Printable(path), messages(p.others))
	}
	return out
}

// partsNote names the unused parts. It goes to standard error, because scripts count the lines of the answer.
func (p *unusedMessages) partsNote(path string) string {
	if len(p.parts) == 0 {
		return ""
	}
	note := term.Printable(path + ": not used: " + strings.Join(p.parts, ", "))
	return strings.Join(term.Folded(note, noteWidth), "\n") + "\n"
}

func messages(n int) string {
	if n == 1 {
		return "1 message"
	}
	return fmt.Sprintf("%d messages", n)
}
