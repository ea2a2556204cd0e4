package sensor

import (
	"fmt"
	"math"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
	"truceline/sensorio/blast"
	"truceline/sensorio/waveform"
	"truceline/treaty"
)

// delayView holds one seismic station's delays (how much later than predicted the waves arrive), as measured from the
// known blasts.
type delayView struct {
	Source  string          `json:"source"`
	Sensor  treaty.SensorID `json:"sensor"`
	Channel string          `json:"channel"`
	P       *lateView       `json:"p,omitempty"`
	S       *lateView       `json:"s,omitempty"`
	// Entry is the station's entry for node.yaml, with the measured delays. It is "" if none were found.
	Entry  string      `json:"entry,omitempty"`
	Blasts []blastView `json:"blasts"`
}

// lateView is a travel-time residual: how much later a wave arrives than the accord's wave speeds predict.
type lateView struct {
	LateS   float64 `json:"late_s"`
	SigmaS  float64 `json:"sigma_s"`
	Blasts  int     `json:"blasts,omitempty"`    // number of blasts in the mean
	Scatter float64 `json:"scatter_s,omitempty"` // standard deviation across the blasts
}

func (v *lateView) String() string {
	if v == nil {
		return "-"
	}
	s := fmt.Sprintf("%.3f s ± %.3f", v.LateS, v.SigmaS)
	if v.Blasts > 1 {
		s += fmt.Sprintf(", scatter %.3f", v.Scatter)
	}
	return s
}

type blastView struct {
	Time      treaty.Time `json:"time"`
	DistanceM float64     `json:"distance_m"`
	P         *lateView   `json:"p,omitempty"`
	S         *lateView   `json:"s,omitempty"`
	Problem   string      `json:"problem,omitempty"`
}

// delayOf rounds a delay to milliseconds. It returns nil if the delay was not measured.
func delayOf(d waveform.Delay) *lateView {
	if d.Sigma == 0 {
		return nil
	}
	return &lateView{LateS: d.By.Round(time.Millisecond).Seconds(), SigmaS: math.Ceil(d.Sigma.Seconds()*1e3) / 1e3}
}

func meanOf(all []waveform.Delay) *lateView {
	mean, scatter := blast.Mean(all)
	v := delayOf(mean)
	if v != nil {
		v.Blasts, v.Scatter = len(all), scatter.Round(time.Millisecond).Seconds()
	}
	return v
}

// entryOf formats a station's entry for node.yaml, with its delays.
func entryOf(l waveform.Listen, v *delayView) string {
	channel := fmt.Sprintf("channel: %q", l.Channel)
	if l.Channel == "" {
		channel = `channels: ["` + strings.Join(l.Channels, `", "`) + `"]`
	}
	ms := func(v float64) string { return (time.Duration(math.Round(v*1e3)) * time.Millisecond).String() }
	delays := fmt.Sprintf("p: {by: %s, sigma: %s}", ms(v.P.LateS), ms(v.P.SigmaS))
	if v.S != nil {
		delays += fmt.Sprintf(", s: {by: %s, sigma: %s}", ms(v.S.LateS), ms(v.S.SigmaS))
	}
	return fmt.Sprintf("{%s, sensor: %q, as: %s, delays: {%s}}", channel, l.Sensor, l.As, delays)
}

func printDelays(c *ucli.Context, views []*delayView) {
	t := term.Table{Head: []string{"STATION", "BLAST", "AWAY", "P LATE", "S LATE"}}
	entries, problems := "", ""
	for _, v := range views {
		name := term.Printable(string(v.Sensor))
		for _, b := range v.Blasts {
			at := b.Time.Std().Format("2006-01-02 15:04:05.00")
			away := fmt.Sprintf("%.1f km", b.DistanceM/1000)
			t.Rows = append(t.Rows, []string{name, at, away, b.P.String(), b.S.String()})
			if b.Problem != "" {
				problems += fmt.Sprintf("%s, %s: %s\n", name, at, b.Problem)
			}
		}
		if v.P != nil && v.P.Blasts > 1 {
			mean := fmt.Sprintf("mean of %d", v.P.Blasts)
			t.Rows = append(t.Rows, []string{name, mean, "", v.P.String(), v.S.String()})
		}
		if v.Entry != "" {
			entries += "  - " + term.Printable(v.Entry) + "\n"
		}
	}
	t.Print(c.App.Writer)
	term.Printf(c, "%s", problems)
	if entries != "" {
		term.Printf(c, "\nIn node.yaml, under sources, format, these entries replace the stations' entries. "+
			"Then restart the node:\n%s", entries)
	}
}
