package sensor

import (
	"fmt"
	"strings"

	"truceline/cli/internal/term"
	"truceline/sensorio"
)

// unusedMessages counts the valid messages that yield no detection, by reason.
type unusedMessages struct {
	Reasons []passedFor
	others  int                  // number of messages whose reason is not among the first maxReasons
	parts   sensorio.UnusedNames // ignored fields of messages that did yield detections
}

type passedFor struct {
	Messages int    `json:"messages"`
	Reason   string `json:"reason"`
}

// maxReasons limits how many reasons for unused messages are listed, because each client of a server may cause a
// different reason.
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

// noteWidth is the column at which notes are wrapped.
const noteWidth = 80

// lines formats the counts, with one line per reason.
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

// partsNote lists the ignored fields. Callers print it to standard error, because scripts count the lines on standard
// output.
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
