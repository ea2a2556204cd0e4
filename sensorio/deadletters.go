package sensorio

import (
	"context"
	"fmt"
	"math"
	"strings"
	"unicode"

	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// A DeadLetter summarizes, for operators, a message that could not be decoded or that failed the intake's checks.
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
	Total   int          `json:"total"` // number of all dead letters, including those not listed
	Letters []DeadLetter `json:"letters"`
	// LetIn is a suggested entry for node.yaml that would admit the unidentified senders of these letters.
	LetIn string `json:"let_in,omitempty"`
}

// MaxListed bounds the dead letters in one response, and so its size to a few MB of JSON.
const MaxListed = 500

// maxExcerpt bounds the number of bytes of a message that DeadLetter.Excerpt shows.
const maxExcerpt = 200

// appendBounded appends v to the list, and drops the oldest element if the list already has MaxListed elements.
func appendBounded[T any](list []T, v T) []T {
	if len(list) == MaxListed {
		copy(list, list[1:])
		list = list[:MaxListed-1]
	}
	return append(list, v)
}

// ReadLetters lists the dead letters in l, except those that [Intake.Redrive] has since decoded successfully.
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

// Letters lists the dead letters, except those that [Intake.Redrive] has since decoded successfully.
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
	if r.MediaType == MediaUnread { // this message's text is the same as the dead letter's Reason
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

// Redriven is the result of [Intake.Redrive], which decodes all dead letters again.
type Redriven struct {
	Letters int `json:"letters"` // dead letters examined
	Again   int `json:"again"`   // dead letters that now decode, and were put back into the raw log
	// Each lists the individual results for the newest MaxListed dead letters, oldest first.
	Each []Redone `json:"each,omitempty"`
}

// Redone is the result of decoding one dead letter again. Its Reason is the current error, or empty if it now decodes.
type Redone struct {
	DeadLetter
	Again bool `json:"again"`
}

// Redrive decodes every dead letter again with the current configuration. Each message that now passes the checks is
// appended to the raw log. [Intake.Run] processes such a message as usual, but skips any detections that were already
// accepted from it the first time. Redrive may be called during Run; otherwise the next Run processes the messages.
func (in *Intake) Redrive(ctx context.Context) (done Redriven, err error) {
	in.redrive.Lock()
	defer in.redrive.Unlock()
	err = in.cfg.RawLog.Letters(func(m rawlog.Letter) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		done.Letters++
		m.Raw.Recv = in.correctedArrival(m.Raw)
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

// correctedArrival returns a message's arrival time. If the node's clock may have been behind, that is no earlier than
// the message's last detection. Otherwise a sensor whose own clock was ahead could get its wrong times accepted, once
// they have passed.
func (in *Intake) correctedArrival(r Raw) treaty.Time {
	if in.cfg.ClockInDoubt == nil || !in.cfg.ClockInDoubt(r.Recv) {
		return r.Recv
	}
	ds, _ := decodeAndCheck(in.configFor(r), math.MaxInt64, r) // the caller decodes again, and reports the error
	last := r.Recv
	for i := range ds {
		last = max(last, ds[i].Time.Value)
	}
	if last.Sub(r.Recv) <= in.cfg.MaxClockError || last.Sub(in.cfg.Clock.Now()) > in.cfg.MaxClockError {
		return r.Recv
	}
	return last
}
