package casefile

import (
	"fmt"
	"math"
	"strings"
	"time"

	"truceline/internal/messages"
	"truceline/internal/plain"
	"truceline/node/internal/rounded"
	"truceline/publish/events"
	"truceline/publish/incursiontext"
	"truceline/treaty"
)

// Describe returns a plain-language description of a detection.
func Describe(d *treaty.Detection) string {
	parts := []string{
		fmt.Sprintf("%s: %s", d.Sensor, what(d)),
		fmt.Sprintf("at %s (+-%s, %s)", d.Time.Value, time.Duration(d.Time.SigmaNs), d.TimeSource),
		fmt.Sprintf("sensor at %s (+-%s)", d.Pose.Position, plain.Metres(d.Pose.SigmaMm)),
		fmt.Sprintf("%s, %s sure, trust %s, %s", d.Class, plain.Percent(d.Confidence), d.Trust, d.Mode),
	}
	return strings.Join(parts, "; ")
}

// Brief returns a short description of a detection, with rounded numbers and the time of its measurement.
func Brief(d *treaty.Detection) string {
	return fmt.Sprintf("%s %s, %s UTC", d.Sensor, measurement(d, rounded.Length, rounded.Position),
		d.Time.Value.Std().UTC().Format("15:04:05.00"))
}

// Originals returns the values of a detection as its source reported them, before conversion, one on each line.
func Originals(d *treaty.Detection, indent string) string {
	var out strings.Builder
	for _, o := range d.Originals {
		words := o.Field + " came as " + o.Value
		for _, more := range []string{o.Datum, o.Statistic} {
			if more != "" {
				words += ", " + more
			}
		}
		out.WriteString(indent + plain.Text(words) + "\n")
	}
	return out.String()
}

func what(d *treaty.Detection) string { return measurement(d, plain.Metres, treaty.Position.String) }

// measurement describes what a sensor has measured, with the given formats for numbers.
func measurement(d *treaty.Detection, length func(mm int64) string, place func(treaty.Position) string) string {
	switch {
	case d.Arrival != nil:
		s := "heard " + article(strings.ReplaceAll(d.Arrival.Phase.String(), "_", " "))
		if d.Arrival.Phase == treaty.PhaseUnknown {
			s = "heard a sound"
		}
		if a := d.Arrival.BackAzimuth; a != nil {
			s += " from " + bearing(*a)
		}
		if d.Arrival.SNRmB != 0 {
			s += fmt.Sprintf(", %.1f dB over noise", float64(d.Arrival.SNRmB)/100)
		}
		return s
	case d.Bearing != nil:
		return "saw something towards " + bearing(d.Bearing.Azimuth)
	case d.RangeBearing != nil:
		return fmt.Sprintf("found something %s away towards %s", length(d.RangeBearing.RangeMm),
			bearing(d.RangeBearing.Azimuth))
	case d.Location != nil:
		return "located something at " + place(d.Location.Position)
	case d.Trajectory != nil:
		s := fmt.Sprintf("tracked a projectile over %d points", len(d.Trajectory.Points))
		if l := d.Trajectory.Launch; l != nil {
			s += ", launched at " + place(l.Position)
		}
		if l := d.Trajectory.Impact; l != nil {
			s += ", impact at " + place(l.Position)
		}
		return s
	case d.Thermal != nil:
		return fmt.Sprintf("%s saw a hot pixel of %d by %d m at %s, %.1f K, %.1f MW", d.Thermal.Satellite,
			d.Thermal.ScanM, d.Thermal.TrackM,
			place(d.Thermal.Position), float64(d.Thermal.BrightMK)/1000, float64(d.Thermal.FRPkW)/1000)
	case d.Human != nil:
		s := fmt.Sprintf("%s %s %d to %d", strings.ToLower(d.Human.Means), strings.ToLower(d.Human.Observation),
			d.Human.CountMin, d.Human.CountMax)
		if d.Human.Azimuth != nil {
			s += " towards " + bearing(*d.Human.Azimuth)
		}
		if d.Human.DistanceMaxMm > 0 {
			s += fmt.Sprintf(", %s to %s away", length(d.Human.DistanceMinMm),
				length(d.Human.DistanceMaxMm))
		}
		if d.Human.Text != "" {
			s += fmt.Sprintf(": %q", d.Human.Text)
		}
		return s
	case d.Status != nil:
		s := "reports its state: " + d.Status.System
		if d.Status.HaveTemp {
			s += fmt.Sprintf(", air at %.1f C", float64(d.Status.TempMC)/1000)
		}
		switch {
		case d.Status.WindFrom == nil:
		case d.Status.WindMmS == 0:
			s += ", calm"
		default:
			s += fmt.Sprintf(", wind of %.1f m/s from %s", float64(d.Status.WindMmS)/1000, bearing(*d.Status.WindFrom))
		}
		return s
	case d.Gap != nil:
		s := fmt.Sprintf("lost input from %s to %s: %s", d.Gap.Begin, d.Gap.End, d.Gap.Cause)
		if d.Gap.Lost > 0 {
			s += fmt.Sprintf(" (%d)", d.Gap.Lost)
		}
		return s
	}
	return "says nothing"
}

// article prefixes a word or a seismic phase with its indefinite article, as in "an S".
func article(word string) string {
	if word != "" && strings.Contains("aeiouIS", word[:1]) {
		return "an " + word
	}
	return "a " + word
}

// bearing formats a direction in degrees, with its standard deviation.
func bearing(a treaty.Angle) string {
	const perDegree = 17453.292519943295 // microradians
	return fmt.Sprintf("%.1f deg (+-%.1f)", float64(a.Urad)/perDegree, float64(a.SigmaUrad)/perDegree)
}

// Finding returns a finding as one phrase.
func Finding(f treaty.Finding, p treaty.Party, clause treaty.ClauseID) string {
	return plain.Finding(f, p, clause)
}

// ShownClass returns the class under which to display an assessment. A blast that the evidence does not identify as
// weapon fire is displayed as an explosion, and the impact of a tracked munition as that munition.
func ShownClass(a *treaty.Assessment) treaty.EventClass {
	v := &treaty.Verdict{
		Outcome: a.Finding, Class: a.Class, Modalities: a.Modalities, Reasons: a.Reasons, Flight: a.Flight,
	}
	if events.IsBlast(v) {
		return treaty.ClassExplosion
	}
	return events.ClassOf(v)
}

// Incursion names an assessment's incursion and its size, such as "Major incursion · about 20 vehicles".
func Incursion(w *messages.Catalogue, a *treaty.Assessment) string {
	return incursiontext.Heading(w, nil, &treaty.Verdict{Incursion: a.Incursion})
}

// Reasons returns the codes of a finding's reasons.
func Reasons(rs []treaty.Reason) string {
	words := make([]string, len(rs))
	for i, r := range rs {
		words[i] = r.String()
	}
	if len(words) == 0 {
		return "-"
	}
	return plain.List(words)
}

// Ellipse95 returns the 95 % ellipse of a covariance: its semi-axes in metres, and the major one's azimuth in degrees.
func Ellipse95(c treaty.Covariance) (major, minor, azimuth float64) {
	ee, en, nn := float64(c.EE)/1e6, float64(c.EN)/1e6, float64(c.NN)/1e6
	const chi2 = 5.991464547 // the 95 % quantile of chi squared with two degrees of freedom
	mid, half := (ee+nn)/2, math.Hypot((ee-nn)/2, en)
	azimuth = 90 - math.Atan2(2*en, ee-nn)/2*180/math.Pi
	return math.Sqrt(chi2 * (mid + half)), math.Sqrt(chi2 * max(0, mid-half)), math.Mod(azimuth+180, 180)
}
