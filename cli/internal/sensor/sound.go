package sensor

import (
	"fmt"
	"strings"

	"truceline/cli/internal/term"
	"truceline/sensorio/wav"
	"truceline/treaty"
)

// undatedStart is the placeholder start time of a recording that has none. It is never shown.
const undatedStart = treaty.Time(1e18)

const needsChannels = "the microphones' positions and clock are not known: a source needs the options channels and clock"

// unplacedSound reports whether the file is a WAV recording whose options give no microphone positions.
func (f *sensorFile) unplacedSound() bool {
	return f.reading.MediaType == wav.MediaType && len(f.reading.Stations) == 0
}

// isOpenGap reports whether d only announces the start of a gap in the recording. A later detection gives the whole
// gap.
func isOpenGap(d *treaty.Detection) bool { return d.Gap != nil && d.Gap.Cause == wav.OpenGapCause }

// soundView is a pulse (a sudden sound) or a gap in a WAV recording without microphone positions. It has either Time or
// AfterS.
type soundView struct {
	Sensor    treaty.SensorID `json:"sensor"`
	Kind      string          `json:"kind"`
	Time      treaty.Time     `json:"time,omitempty"`
	AfterS    *float64        `json:"after_s,omitempty"` // seconds since the first sample
	SNRdB     float64         `json:"snr_db,omitempty"`
	DurationS float64         `json:"duration_s,omitempty"`
	Cause     string          `json:"cause,omitempty"`
}

func (f *sensorFile) viewSound(d *treaty.Detection) soundView {
	v := soundView{Sensor: d.Sensor, Kind: d.Kind(), Time: d.Time.Value}
	if f.undated != nil {
		after := v.Time.Sub(undatedStart).Seconds()
		v.Time, v.AfterS = 0, &after
	}
	if d.Arrival != nil {
		v.SNRdB = float64(d.Arrival.SNRmB) / 100
	}
	if d.Gap != nil {
		v.DurationS, v.Cause = d.Gap.End.Sub(d.Gap.Begin).Seconds(), d.Gap.Cause
	}
	return v
}

func (v soundView) String() string {
	const halfMs = 500_000
	when := (v.Time + halfMs).Std().UTC().Format("2006-01-02T15:04:05.000Z")
	if v.AfterS != nil {
		when = fmt.Sprintf("%.3f s", *v.AfterS)
	}
	if v.Cause != "" {
		return fmt.Sprintf("%s: gap of %.3f s at %s: %s", v.Sensor, v.DurationS, when, v.Cause)
	}
	return fmt.Sprintf("%s: pulse at %s, %.1f dB over noise", v.Sensor, when, v.SNRdB)
}

// soundAdvice describes the options that a source in node.yaml needs to use this recording. `found` is the number of
// pulses and gaps shown.
func (f *sensorFile) soundAdvice(found int) string {
	var lines []string
	if found == 0 {
		lines = append(lines, "No pulse was found.")
	}
	if f.undated != nil {
		cause := term.Printable(f.undated.Error())
		lines = append(lines, term.Folded("Times count from the start of the file, because "+cause+".", noteWidth)...)
	}
	return strings.Join(append(lines,
		"The place is not known. A source needs these options, with your own values and",
		"one entry for each channel (try them with --options):",
		`  {clock: {source: GNSS, sigma: 1ms}, channels: [{sensor: "acoustic:17",`,
		`   lat: 48.01, lon: 37.8, height_m: 210, pose_sigma_m: 2}]}`, ""), "\n")
}
