package metcm

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/textio"
	"truceline/treaty"
)

// MediaType is the media type of a METCM, the artillery's weather message.
const MediaType = "text/plain; profile=metcm"

// A Decoder converts each message to a status of its weather station.
type Decoder struct {
	// Sensor is the station's ID.
	Sensor treaty.SensorID
	// Place is the station's position for messages that give none. If it is nil, such messages are rejected.
	Place *treaty.Position
	Mode  treaty.Mode
	Trust treaty.Trust
}

// Name returns the decoder's name and version.
func (Decoder) Name() string { return "metcm/1" }

const (
	// placeSigmaMm is the sigma of a position that is rounded to 0.1 degree. The error is uniform over 11 km, so its
	// sigma is 11 km / sqrt(12).
	placeSigmaMm = 3_200_000
	// timeSigma is the sigma of a time that is rounded to 0.1 hour.
	timeSigma = 6 * time.Minute * 289 / 1000
	// windSigmaUrad is 10 degrees, the assumed variation of the wind's direction within a few kilometres of the
	// station.
	windSigmaUrad = 174_533
)

// Unused names the parts of a message that the decoder does not use.
func (Decoder) Unused(r sensorio.Raw) []string {
	names := []string{"pressure", "period of validity"}
	if m, err := Parse(r.Bytes); err == nil && len(m.Zones) > 1 {
		names = append(names, "zones above 00")
	}
	return names
}

// Decode converts one message to a status with the weather at ground level (zone 00).
func (d Decoder) Decode(r sensorio.Raw) ([]treaty.Detection, error) {
	m, err := Parse(r.Bytes)
	if err != nil {
		return nil, err
	}
	out := treaty.Detection{
		// There is no modality (kind of sensor) for weather, so the status counts as a human report. An acoustic status
		// would wrongly claim that the station listens for shots.
		Sensor: d.Sensor, Modality: treaty.ModalityHuman, Mode: d.Mode,
		Time:       treaty.TimeQuantity{Value: m.validFrom(r.Recv), SigmaNs: int64(timeSigma)},
		TimeSource: treaty.TimeManual, Pose: treaty.Pose{SigmaMm: placeSigmaMm},
		Class: treaty.ClassUndetermined, Confidence: treaty.Certain, Trust: d.Trust, Raw: treaty.HashOf(r.Bytes),
		Status: m.Zones[0].status(),
	}
	lat, lon, ok := m.Position()
	switch {
	case ok:
		// The height above sea level is used as a height above the ellipsoid. They differ by 100 m at most, which is
		// negligible beside the position's error.
		out.Pose.Position = treaty.Position{LatE7: lat, LonE7: lon, HAEmm: int64(m.HeightM) * 1000}
	case d.Place != nil:
		out.Pose.Position = *d.Place
	default:
		return nil, fmt.Errorf("%w: METCM: it does not say where the station is: give its place in the configuration",
			treaty.ErrMalformed)
	}
	if ok && m.HeightM != 0 {
		out.AddOriginal(treaty.Original{Field: "hae_m", Value: fmt.Sprintf("%d m", m.HeightM), Datum: "MSL"})
	}
	m.Zones[0].addOriginals(&out)
	if err := out.Check(); err != nil {
		return nil, err
	}
	return []treaty.Detection{out}, nil
}

// status converts the zone's temperature and wind to a sensor status.
func (z Zone) status() *treaty.SensorStatus {
	s := &treaty.SensorStatus{
		System: "OK", TempMC: int64(z.TempK10)*100 - 273_150, HaveTemp: true,
		WindMmS: (int64(z.Knots)*1_852_000 + 1800) / 3600,
	}
	s.WindFrom = treaty.AnyDirection()
	if z.Knots > 0 {
		// One mil is 2 pi / 6400 radians.
		s.WindFrom = &treaty.Angle{
			Urad:      (int64(z.FromMils)*981_747_704 + 500_000) / 1_000_000,
			SigmaUrad: windSigmaUrad,
		}
	}
	return s
}

// addOriginals keeps the zone's temperature and wind, in the units as sent, in d's Originals for audits.
func (z Zone) addOriginals(d *treaty.Detection) {
	d.AddOriginal(treaty.Original{
		Field: "status.temp_c", Value: fmt.Sprintf("%v K", float64(z.TempK10)/10),
		Datum: "virtual temperature",
	})
	if z.Knots > 0 {
		d.AddOriginal(treaty.Original{Field: "status.wind_m_s", Value: fmt.Sprintf("%d kn", z.Knots)})
		d.AddOriginal(treaty.Original{Field: "status.wind_from_deg", Value: fmt.Sprintf("%d mil", z.FromMils)})
	}
}

// validFrom returns the start of the weather message's validity. The message gives a day and a time but no month, so
// validFrom picks the latest month that puts the start less than 24 hours after the reception. If that start is after
// the reception, it returns the time of reception, because a detection must not lie in the future.
func (m *Message) validFrom(received treaty.Time) (at treaty.Time) {
	y, now, _ := received.Std().Date()
	for month := now - 2; month <= now+1; month++ {
		day := time.Date(y, month, m.Day, 0, 0, 0, 0, time.UTC)
		t := treaty.TimeOf(day.Add(time.Duration(m.HourTenths) * 6 * time.Minute))
		if day.Day() == m.Day && t.Sub(received) < 24*time.Hour { // skip months that lack this day
			at = min(t, received)
		}
	}
	return at
}

// A splitter splits a text into messages.
type splitter struct {
	r    *bufio.Reader
	line int
	read int64
	next []byte // the first line of the next message, if it has already been read
	end  error
}

// Cut returns a Splitter that splits a file or a feed into messages. A message begins at a line that starts with METCM,
// and ends at an empty line, the next message or the end of the input. A live feed should send the empty line, or each
// message is delayed until the next one begins.
func Cut(r io.Reader) sensorio.Splitter {
	return &splitter{r: bufio.NewReaderSize(textio.NewReader(r), maxText)}
}

// Next returns the next message. An overlong message is truncated to maxText+1 bytes, so that Parse rejects it.
func (c *splitter) Next() (sensorio.Piece, error) {
	p := sensorio.Piece{Line: c.line, Bytes: c.next}
	c.next = nil
	for c.end == nil {
		part, err := c.r.ReadSlice('\n')
		c.read += int64(len(part))
		if !errors.Is(err, bufio.ErrBufferFull) {
			c.line++
			c.end = err
		}
		text := bytes.TrimSpace(part)
		if len(p.Bytes) > 0 && (len(text) == 0 || bytes.HasPrefix(text, []byte(head))) {
			if len(text) > 0 {
				c.next = bytes.Clone(part)
			}
			break
		}
		if len(text) == 0 {
			continue
		}
		if p.Bytes == nil {
			p.Line = c.line
		}
		p.Bytes = append(p.Bytes, part[:min(len(part), maxText+1-len(p.Bytes))]...)
	}
	p.Read = c.read
	if len(p.Bytes) > 0 {
		return p, nil
	}
	return p, c.end
}
