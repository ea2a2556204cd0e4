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

// MediaType marks a METCM.
const MediaType = "text/plain; profile=metcm"

// Decoder makes a met station's status of each message.
type Decoder struct {
	// Sensor is the station.
	Sensor treaty.SensorID
	// Place is the station's where a message does not say it; nil: such messages are refused.
	Place *treaty.Position
	Mode  treaty.Mode
	Trust treaty.Trust
}

// Name is the decoder's name and version.
func (Decoder) Name() string { return "metcm/1" }

const (
	// placeSigmaMm: a tenth of a degree is 11 km, and the sigma of a uniform distribution its width/sqrt(12).
	placeSigmaMm = 3_200_000
	// timeSigma is that of a tenth of an hour.
	timeSigma = 6 * time.Minute * 289 / 1000
	// windSigmaUrad: the wind over the kilometres around a station is its own within some 10 degrees.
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

// Decode reads one message.
func (d Decoder) Decode(r sensorio.Raw) ([]treaty.Detection, error) {
	m, err := Parse(r.Bytes)
	if err != nil {
		return nil, err
	}
	out := treaty.Detection{
		Sensor: d.Sensor, Modality: treaty.ModalityHuman, Mode: d.Mode, // a met section; an acoustic status would say that it listens
		Time:       treaty.TimeQuantity{Value: m.from(r.Recv), SigmaNs: int64(timeSigma)},
		TimeSource: treaty.TimeManual, Pose: treaty.Pose{SigmaMm: placeSigmaMm},
		Class: treaty.ClassUndetermined, Confidence: treaty.Certain, Trust: d.Trust, Raw: treaty.HashOf(r.Bytes),
		Status: m.Zones[0].status(),
	}
	lat, lon, ok := m.Position()
	switch {
	case ok:
		// Above sea level is not above the ellipsoid, but within 100 m, which is nothing beside the place's own error.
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
	m.Zones[0].wrote(&out)
	if err := out.Check(); err != nil {
		return nil, err
	}
	return []treaty.Detection{out}, nil
}

// status is what the air does, in the units of a status.
func (z Zone) status() *treaty.SensorStatus {
	s := &treaty.SensorStatus{
		System: "OK", TempMC: int64(z.TempK10)*100 - 273_150, HaveTemp: true,
		WindMmS: (int64(z.Knots)*1_852_000 + 1800) / 3600,
	}
	s.WindFrom = treaty.AnyDirection()
	if z.Knots > 0 {
		// 2 pi / 6400
		s.WindFrom = &treaty.Angle{
			Urad:      (int64(z.FromMils)*981_747_704 + 500_000) / 1_000_000,
			SigmaUrad: windSigmaUrad,
		}
	}
	return s
}

// wrote keeps what status converts.
func (z Zone) wrote(d *treaty.Detection) {
	d.AddOriginal(treaty.Original{
		Field: "status.temp_c", Value: fmt.Sprintf("%v K", float64(z.TempK10)/10),
		Datum: "virtual temperature",
	})
	if z.Knots > 0 {
		d.AddOriginal(treaty.Original{Field: "status.wind_m_s", Value: fmt.Sprintf("%d kn", z.Knots)})
		d.AddOriginal(treaty.Original{Field: "status.wind_from_deg", Value: fmt.Sprintf("%d mil", z.FromMils)})
	}
}

// from is when the message begins to hold: on the latest such day of a month that is not over a day ahead of the
// reception. One that was sent before its time is dated by its reception, as nothing may come from the future.
func (m *Message) from(received treaty.Time) (at treaty.Time) {
	y, now, _ := received.Std().Date()
	for month := now - 2; month <= now+1; month++ {
		day := time.Date(y, month, m.Day, 0, 0, 0, 0, time.UTC)
		t := treaty.TimeOf(day.Add(time.Duration(m.HourTenths) * 6 * time.Minute))
		if day.Day() == m.Day && t.Sub(received) < 24*time.Hour { // a month may be too short for the day
			at = min(t, received)
		}
	}
	return at
}

// cutter takes messages out of a text.
type cutter struct {
	r    *bufio.Reader
	line int
	read int64
	next []byte // the line that ended the last message by beginning another
	end  error
}

// Cut cuts a file or a feed into messages: each begins at a line with METCM and ends at an empty line, the next message
// or the end. A feed that does not end needs the empty line, or its last message waits for the next.
func Cut(r io.Reader) sensorio.Cutter {
	return &cutter{r: bufio.NewReaderSize(textio.NewReader(r), maxText)}
}

// Next returns the next message. What is longer than any is cut off one byte behind the bound, so that Parse says so.
func (c *cutter) Next() (sensorio.Piece, error) {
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
