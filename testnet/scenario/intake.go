package scenario

import (
	"cmp"
	"errors"
	"slices"

	"truceline/attribution/sight"
	"truceline/sensorio/thinning"
	"truceline/testnet/scenario/internal/wire"
	"truceline/treaty"
)

// receive passes one radar's reports through the steps of a node's sensor intake. It decodes them if the scenario uses
// standard formats. It thins the tracks if thinning is enabled for the radar's nation. It may reorder the reports.
func (p *player) receive(x *sensor, format wire.Format, reports []report) []report {
	if p.s.Sensors.StandardFormats {
		reports = p.decode(format, reports)
	}
	if !p.thinned[x.nation] {
		return reports
	}
	start := p.time(0)
	order := make([]*report, len(reports))
	for i := range reports {
		order[i] = &reports[i]
	}
	slices.SortStableFunc(order, func(a, b *report) int { return cmp.Compare(a.at, b.at) })
	var kept []report
	cfg := thinning.Config{Lines: p.lines, Extrapolate: sight.Extrapolate}
	stream := thinning.NewStream(cfg, func(at treaty.Time, d *treaty.Detection) {
		kept = append(kept, report{x, d.Time.Value.Sub(start), at.Sub(start), *d})
	})
	for _, r := range order {
		stream.Add(p.time(r.at), &r.d)
	}
	stream.Close()
	return kept
}

// decode encodes reports in a standard format, and decodes them again. It does so for radar measurements with a track
// number, and for weapon radars' trajectories. Other reports pass unchanged.
func (p *player) decode(format wire.Format, reports []report) []report {
	out, start := make([]report, 0, len(reports)), p.time(0)
	var link *wire.Link
	var messages []wire.Message
	for i := range reports {
		r := &reports[i]
		if r.d.Track() == "" && (r.d.Trajectory == nil || r.d.Modality != treaty.ModalityWeaponRadar) {
			out = append(out, *r)
			continue
		}
		var err error
		if link == nil {
			link, err = wire.New(format, &r.d)
		}
		if err == nil {
			messages, err = link.Send(messages[:0], p.time(r.at), &r.d)
		}
		if err != nil {
			p.err = errors.Join(p.err, err)
			return nil
		}
		for _, m := range messages {
			out = append(out, report{r.x, r.real, m.At.Sub(start), m.Detection})
		}
	}
	return out
}

// receiveWeaponRadars passes each weapon radar's reports through the steps of a node's sensor intake (player.receive).
// The radars use the formats ASTERIX, SAPIENT and CoT in rotation.
func (p *player) receiveWeaponRadars() {
	own := map[*sensor][]report{}
	p.out = slices.DeleteFunc(p.out, func(r report) bool {
		is := r.x.modality == treaty.ModalityWeaponRadar
		if is {
			own[r.x] = append(own[r.x], r)
		}
		return is
	})
	for i, x := range p.weaponRadars {
		p.out = append(p.out, p.receive(x.sensor, wire.Format(i%3), own[x.sensor])...)
	}
}
