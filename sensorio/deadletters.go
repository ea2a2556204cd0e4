package sensorio

import (
	"context"
	"fmt"
	"strings"
	"unicode"

	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// DeadLetter is a message that could not be decoded, or that a rule refused, as people read of it.
type DeadLetter struct {
	Source string      `json:"source"`
	Peer   string      `json:"peer,omitempty"` // who was at the other end, or the file
	Time   treaty.Time `json:"time"`           // when it came in
	Reason string      `json:"reason"`
	Bytes  int         `json:"bytes"`
	// Excerpt is what the message begins with; of a table the row, and in hexadecimal where it is not text.
	Excerpt string `json:"excerpt,omitempty"`
}

// DeadLetters are the newest ones, oldest first.
type DeadLetters struct {
	Total   int          `json:"total"` // with those that are not listed
	Letters []DeadLetter `json:"letters"`
	// LetIn is the entry for node.yaml that would let in those senders of them whom nobody knows.
	LetIn string `json:"let_in,omitempty"`
}

// MaxListed bounds the letters of one answer: some MB of JSON at worst.
const MaxListed = 500

// maxExcerpt bounds an excerpt, in bytes of the message.
const maxExcerpt = 200

// newest appends to a list of which the last MaxListed count.
func newest[T any](list []T, v T) []T {
	if len(list) == MaxListed {
		copy(list, list[1:])
		list = list[:MaxListed-1]
	}
	return append(list, v)
}

// ReadLetters lists the dead letters that no redrive has resolved.
func ReadLetters(ctx context.Context, l *rawlog.Log) (DeadLetters, error) {
	out := DeadLetters{Letters: []DeadLetter{}}
	var strange []Raw
	err := l.Letters(func(m rawlog.Letter) error {
		out.Total++
		if strings.Contains(m.Reason, ErrUnidentified.Error()) {
			strange = newest(strange, m.Raw)
		}
		out.Letters = newest(out.Letters, letterOf(&m.Raw, m.Reason))
		return ctx.Err()
	})
	if err != nil {
		return out, fmt.Errorf("read dead letters: %w", err)
	}
	out.LetIn = letIn(strange)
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
	if r.MediaType == MediaUnread { // the reason says it all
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

// Redriven says what Redrive did.
type Redriven struct {
	Letters int `json:"letters"` // dead letters looked at
	Again   int `json:"again"`   // of them put back for decoding, because they decode now
	// Each is what became of the newest MaxListed, oldest first.
	Each []Redone `json:"each,omitempty"`
}

// Redone is what became of one letter. Its reason is today's, and none where it decodes.
type Redone struct {
	DeadLetter
	Again bool `json:"again"`
}

// Redrive tries every dead letter with the configured decoders and puts those that decode now back into the raw log,
// where they take the usual way; what had been decoded from them before is passed over. It works while Run runs, and
// without: then the next Run decodes them.
func (in *Intake) Redrive(ctx context.Context) (done Redriven, err error) {
	in.redrive.Lock()
	defer in.redrive.Unlock()
	err = in.cfg.RawLog.Letters(func(m rawlog.Letter) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		done.Letters++
		if _, err := in.admit(in.configFor(m.Raw), m.Raw, false); err != nil {
			done.Each = newest(done.Each, Redone{letterOf(&m.Raw, err.Error()), false})
			return nil
		}
		if err := in.cfg.RawLog.Redrive(m); err != nil {
			return err
		}
		done.Again++
		done.Each = newest(done.Each, Redone{letterOf(&m.Raw, ""), true})
		return nil
	})
	if err != nil {
		return done, fmt.Errorf("redrive dead letters: %w", err)
	}
	return done, nil
}
