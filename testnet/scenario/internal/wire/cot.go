package wire

import (
	"fmt"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/cot"
	"truceline/treaty"
)

type cotCodec struct{}

func newCoT(d *treaty.Detection) (codec, sensorio.Decoder, error) {
	decoder, err := cot.NewDecoder([]cot.Station{{
		UID: "radar", Sensor: d.Sensor, Modality: d.Modality, Pose: d.Pose, CE: cot.OneSigma, SigmaNs: d.Time.SigmaNs,
		TimeSource: d.TimeSource, Trust: d.Trust, Confidence: d.Confidence, Mode: d.Mode,
	}})
	return cotCodec{}, decoder, err
}

func (cotCodec) plot(*treaty.Detection, int) ([]byte, error) { return nil, nil }

func (cotCodec) ends(d *treaty.Detection, track int) [][]byte {
	event := func(uid, typ, how, link string, l *treaty.Location) []byte {
		p, t := l.Position, d.Time.Value
		return cot.AppendXML(nil, &cot.Event{
			UID: uid, Type: typ, How: how, Time: t, Start: t, Stale: t.Add(time.Minute),
			Point: cot.Point{
				LatE7: p.LatE7, LonE7: p.LonE7, HAEmm: p.HAEmm, HaveHAE: true, CEmm: round(1000 * sigmaOf(l)),
			},
			Detail: `<link uid="radar" relation="p-p"/>` + link,
		})
	}
	origin := fmt.Sprint("origin-", track)
	return [][]byte{
		event(origin, "b-d-l", "m-r", "", d.Trajectory.Launch),
		event(fmt.Sprint("impact-", track), "b-d-i", "m-p", `<link uid="`+origin+`" relation="r-c"/>`,
			d.Trajectory.Impact),
	}
}
