package sensorio

import (
	"context"
	"fmt"
	"strings"
	"unicode"

	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// A DeadLetter summarizes, for operators, a message that could not be decoded or that the policy rejected.
type DeadLetter struct {
	Source string      `json:"source"`
	Peer   string      `json:"peer,omitempty"` // the sender, or the path of the file
	Time   treaty.Time `json:"time"`           // arrival time
	Reason string      `json:"reason"`
	Bytes  int         `json:"bytes"`
	// Excerpt is the beginning of the message, or of its row if it is a table. Binary data is shown in hexadecimal.
	Excerpt string `json:"excerpt,omitempty"`
}

// DeadLetters lists the newest dead letters, oldest first.
type DeadLetters struct {
	Total   int          `json:"total"` // including those beyond MaxListed
	Letters []DeadLetter `json:"letters"`
	// LetIn is a suggested entry for node.yaml that would admit the unidentified senders of these letters.
	LetIn string `json:"let_in,omitempty"`
}

// MaxListed bounds the dead letters in one response, and so its size to a few MB of JSON.
const MaxListed = 500

// maxExcerpt bounds an excerpt, in bytes of the message.
const maxExcerpt = 200

// appendBounded appends v to list, and drops the oldest element if list already has MaxListed.
func appendBounded[T any](list []T, v T) []T {
	if len(list) == MaxListed {
		copy(list, list[1:])
		list = list[:MaxListed-1]
	}
	return append(list, v)
}

// ReadLetters lists the dead letters that no redrive has resolved.
func ReadLetters(ctx context.Context, l *rawlog.Log) (DeadLetters, error) {
	out := DeadLetters{Letters: []DeadLetter{}}
	var unidentifiedRaws []Raw
	err := l.Letters(func(m rawlog.Letter) error {
		out.Total++
		if strings.Contains(m.Reason, ErrUnidentified.Error()) {
			unidentifiedRaws = appendBounded(unidentifiedRaws, m.Raw)
		}
		out.Letters = appendBounded(out.Letters, letterOf(&m.Raw, m.Reason))
		return ctx.Err()
	})
	if err != nil {
		return out, fmt.Errorf("read dead letters: %w", err)
	}
	out.LetIn = suggestEntry(unidentifiedRaws)
	return out, nil
}

// Letters lists the dead letters that no redrive has resolved.
func (in *Intake) Letters(ctx context.Context) (DeadLetters, error) {
	return ReadLetters(ctx, in.cfg.RawLog)
}

func letterOf(r *Raw, reason string) DeadLetter {
	return DeadLetter{
		Source: r.SourceID, Peer: r.Peer, Time: r.Recv, Reason: reason, Bytes: len(r.Bytes),
		Excerpt: excerpt(r),
	}
}

func excerpt(r *Raw) string {
	if r.MediaType == MediaUnread { // the message only repeats the reason
		return ""
	}
	text := string(r.Bytes[:min(len(r.Bytes), 16<<10)])
	if head, row, ok := strings.Cut(strings.TrimLeft(text, "\r\n"), "\n"); ok && strings.HasPrefix(r.MediaType, "text/csv") && head != "" {
		text = row
	}
	text = text[:min(len(text), maxExcerpt)]
	if strings.ContainsFunc(text, func(r rune) bool { return unicode.IsControl(r) && !unicode.IsSpace(r) }) {
		return fmt.Sprintf("% x", text[:min(len(text), maxExcerpt/3)])
	}
	return strings.ToValidUTF8(text, "\uFFFD")
}

// Redriven is the result of Redrive.
type Redriven struct {
	Letters int `json:"letters"` // dead letters examined
	Again   int `json:"again"`   // dead letters that now decode, and were put back into the raw log
	// Each has the results for the newest MaxListed dead letters, oldest first.
	Each []Redone `json:"each,omitempty"`
}

// Redone is the result of redriving one dead letter. Its Reason is the current error, or empty if it now decodes.
type Redone struct {
	DeadLetter
	Again bool `json:"again"`
}

// Redrive decodes every dead letter with the current configuration, and appends those that now pass to the raw log. The
// consumer then processes them as usual, but skips the detections that it had already taken from them. Redrive may be
// called while Run is running. Otherwise the next Run processes them.
func (in *Intake) Redrive(ctx context.Context) (done Redriven, err error) {
	in.redrive.Lock()
	defer in.redrive.Unlock()
	err = in.cfg.RawLog.Letters(func(m rawlog.Letter) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		done.Letters++
		if _, err := in.admit(in.configFor(m.Raw), m.Raw, false); err != nil {
			done.Each = appendBounded(done.Each, Redone{letterOf(&m.Raw, err.Error()), false})
			return nil
		}
		if err := in.cfg.RawLog.Redrive(m); err != nil {
			return err
		}
		done.Again++
		done.Each = appendBounded(done.Each, Redone{letterOf(&m.Raw, ""), true})
		return nil
	})
	if err != nil {
		return done, fmt.Errorf("redrive dead letters: %w", err)
	}
	return done, nil
}
