package sensor

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/sensorio/miniseed"
	"truceline/treaty"
)

// channelView summarises one channel of a miniSEED recording.
type channelView struct {
	Channel  string      `json:"channel"` // an FDSN source identifier
	Version  uint8       `json:"version"` // of miniSEED
	Encoding string      `json:"encoding"`
	Rate     float64     `json:"samples_per_s"`
	Records  int         `json:"records"`
	Samples  int64       `json:"samples"`
	First    treaty.Time `json:"first"`
	End      treaty.Time `json:"end"`
	// Gaps counts the records that begin more than half a sample away from the end of the previous one.
	Gaps int `json:"gaps"`
}

// isRecording reports whether a file begins with a miniSEED record.
func isRecording(head []byte) bool { return miniseed.Begins(head) }

// recordDefects counts the records that are skipped or defective, and keeps the first warning and the first error.
type recordDefects struct {
	text, blank, odd, bad int
	warning               string
	err                   error
}

// note counts the result of reading one record, and reports whether that record has samples.
func (o *recordDefects) note(rec *miniseed.Record, err error) bool {
	switch {
	case errors.Is(err, miniseed.ErrBlank):
		o.blank++
	case err != nil:
		if o.bad++; o.bad == 1 {
			o.err = err
		}
	case rec.Encoding == miniseed.Text:
		o.text++
	default:
		if rec.Warning != "" {
			o.odd++
			o.warning = cmp.Or(o.warning, rec.Warning)
		}
		return true
	}
	return false
}

// surveyRecording summarises the channels in a miniSEED file.
func surveyRecording(file string, in io.Reader) (out []*channelView, over recordDefects, err error) {
	channels := map[string]*channelView{}
	for r := miniseed.NewReader(in); ; {
		rec, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if !over.note(&rec, err) {
			if _, one := errors.AsType[*miniseed.RecordError](err); err != nil && !one {
				break
			}
			continue
		}
		id := rec.Source.String()
		v := channels[id]
		if v == nil {
			if len(channels) == maxFlows {
				return nil, over, exit.BadInput(fmt.Errorf("%s has more than %d channels", file, maxFlows))
			}
			v = &channelView{
				Channel: id, Version: rec.Version, Encoding: rec.Encoding.String(), Rate: rec.Rate,
				First: rec.Start, End: rec.Start,
			}
			channels[id] = v
		}
		step := 0.0
		if rec.Rate > 0 {
			step = 1e9 / rec.Rate
		}
		if v.Records > 0 && math.Abs(float64(rec.Start-v.End)) > step/2 {
			v.Gaps++
		}
		v.Records++
		v.Samples += int64(rec.Samples)
		v.First, v.End = min(v.First, rec.Start), rec.Start+treaty.Time(math.Round(step*float64(rec.Samples)))
	}
	for _, id := range slices.Sorted(maps.Keys(channels)) {
		out = append(out, channels[id])
	}
	return out, over, nil
}

// inspectRecording lists the channels of a miniSEED recording. It detects no events, because that needs the stations'
// positions.
func inspectRecording(c *ucli.Context, f *sensorFile) error {
	in, err := f.open()
	if err != nil {
		return err
	}
	defer in.Close()
	list, over, err := surveyRecording(f.path, in)
	if err != nil {
		return err
	}
	err = command.Print(c, list, func() {
		t := term.Table{Head: []string{"CHANNEL", "RATE", "ENCODING", "RECORDS", "SAMPLES", "FIRST", "FOR", "GAPS"}}
		for _, v := range list {
			t.Rows = append(t.Rows, []string{
				term.Printable(v.Channel), fmt.Sprintf("%g/s", v.Rate), v.Encoding, fmt.Sprint(v.Records),
				fmt.Sprint(v.Samples),
				v.First.Std().Format(time.DateTime), v.End.Sub(v.First).Round(time.Millisecond).String(),
				fmt.Sprint(v.Gaps),
			})
		}
		t.Print(c.App.Writer)
		term.Printf(c, "%d channels of miniSEED. To detect events in them, use --format waveform, "+
			"with --options that name its StationXML\n", len(list))
	})
	if over.text+over.blank > 0 {
		term.Note(c, "%s: skipped: text records: %d, blank records: %d\n",
			term.Printable(f.path), over.text, over.blank)
	}
	if over.odd > 0 {
		term.Note(c, "%s: records read despite minor defects: %d, the first: %s\n",
			term.Printable(f.path), over.odd, term.Printable(over.warning))
	}
	if over.bad > 0 {
		term.Note(c, "%s: records that cannot be read: %d, the first: %s\n", term.Printable(f.path), over.bad,
			term.Printable(plainReason(over.err)))
		return exit.ErrAnswerIsNo
	}
	return err
}
