package wire

import (
	"math"
	"time"

	"truceline/internal/wgs84"
	"truceline/sensorio"
	"truceline/sensorio/asterix"
	"truceline/treaty"
)

type asterixCodec struct{}

func newASTERIX(d *treaty.Detection) (codec, sensorio.Decoder, error) {
	s := asterix.Sensor{
		Source: asterix.Source{SIC: 1}, ID: d.Sensor, Modality: d.Modality, Mode: d.Mode, Trust: d.Trust,
		TimeSource: d.TimeSource, TimeSigmaNs: d.Time.SigmaNs, Pose: d.Pose, Confidence: d.Confidence,
		AngleSigmaDeg: degrees(weaponAngleSigma), RangeSigmaM: weaponRangeSigma / 1000, Class: treaty.ClassProjectile,
		Classes: map[int64]treaty.EventClass{},
	}
	for c := treaty.EventClass(1); c.Valid(); c++ {
		s.Classes[int64(c)] = c
	}
	decoder, err := asterix.NewDecoder(asterix.Config{Sensors: []asterix.Sensor{s}})
	return asterixCodec{}, decoder, err
}

func (asterixCodec) plot(d *treaty.Detection, track int) ([]byte, error) {
	v := func(name string, n float64) asterix.Value { return asterix.Value{Name: name, Number: round(n)} }
	r, ticks := d.RangeBearing, math.Floor(float64(d.Time.Value%treaty.Time(24*time.Hour))/1e9*128)
	slant, azimuth := float64(r.RangeMm)/1000, math.Mod(math.Round(degrees(r.Azimuth.Urad)/360*65536), 65536)
	if d.Modality == treaty.ModalityWeaponRadar {
		height := d.Pose.Position.Height() + slant*math.Sin(float64(r.Elevation.Urad)/1e6) + slant*slant/(2*wgs84.Axis)
		return asterix.Encode(48, []asterix.Value{
			v("010/SIC", 1), v("140", ticks), v("020/TYP", 1), v("040/RHO", slant/1852*256), v("040/THETA", azimuth),
			v("161/TRN", float64(track%4096)), v("110/3DH", height/0.3048/25),
		})
	}
	return asterix.Encode(15, []asterix.Value{
		v("010/SIC", 1), v("000/MT", 2), v("020/TTAX", 0), v("145", ticks), v("161", float64(track%65536)),
		v("300/CLS", float64(d.Class)), v("300/PRB", 100),
		v("625/R", slant*10), v("625/SDR", float64(r.SigmaRangeMm)/100),
		v("627/AZ", azimuth), v("627/SDAZ", degrees(r.Azimuth.SigmaUrad)/45*65536),
		v("628/EL", min(degrees(r.Elevation.Urad)/180*65536, 32767)),
		v("628/SDEL", degrees(r.Elevation.SigmaUrad)/45*65536),
	})
}

func (asterixCodec) ends(*treaty.Detection, int) [][]byte { return nil }
