package plan

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
)

const (
	// pieceKm is the approximate length of the pieces into which the line is divided. Extra microphones are simulated
	// for one piece at a time.
	pieceKm = 10
	// weakPieces is the number of pieces, those with the worst results, that are simulated again with more microphones.
	weakPieces = 8
	// minNations is the number of nations whose sensors a finding needs where the accord names no watchers. It is 2e+2
	// with e = 1, where e is the number of lying nations that a finding must tolerate.
	minNations = 4
)

// Advice holds the measured effect of added microphones in one piece of the line.
type Advice struct {
	Stretch string  `json:"stretch"`
	FromKm  float64 `json:"from_km"`
	ToKm    float64 `json:"to_km"`
	Add     []Site  `json:"add"`
	// Before and After count the results of the same shots in the same weather: Before without the added microphones,
	// and After with them.
	Before trial.Count `json:"before"`
	After  trial.Count `json:"after"`
}

// Site is a proposed position for a nation's sensor, in degrees.
type Site struct {
	Nation treaty.Nation `json:"nation"`
	Lat    float64       `json:"lat"`
	Lon    float64       `json:"lon"`
}

// gain returns the increase in the share of correct verdicts that the added microphones give.
func (a *Advice) gain() float64 { return rightShare(a.After) - rightShare(a.Before) }

func rightShare(c trial.Count) float64 { return float64(c.Right) / float64(max(1, c.Shots)) }

// piece is a part of one stretch, with the results of the shots in it.
type piece struct {
	stretch      int
	fromKm, toKm float64
	weapons      [len(trial.Weapons)]trial.Count
	all          trial.Count
}

// pieces cuts each stretch into equal parts of about pieceKm.
func (r *Report) pieces() (all []piece) {
	for i, s := range r.Stretches {
		first, parts := len(all), max(1, int(math.Round((s.ToKm-s.FromKm)/pieceKm)))
		length := (s.ToKm - s.FromKm) / float64(parts)
		for k := range parts {
			from := s.FromKm + float64(k)*length
			all = append(all, piece{stretch: i, fromKm: from, toKm: from + length})
		}
		for _, shot := range r.shots {
			if shot.stretch == i {
				p := &all[first+min(parts-1, int((shot.km-s.FromKm)/length))]
				p.weapons[shot.weapon].Add(shot.count)
				p.all.Add(shot.count)
			}
		}
	}
	return all
}

// advise simulates more microphones in the pieces of the line with the worst results. It returns the pieces that
// improve, the largest improvement first. It generates new shots to avoid selection bias: a piece may have looked weak
// only because its first shots were unlucky.
func (r *Report) advise(ctx context.Context) ([]Advice, error) {
	f := r.field
	weak := slices.DeleteFunc(r.pieces(), func(p piece) bool { return p.all.Right == p.all.Shots })
	slices.SortStableFunc(weak, func(a, b piece) int { return cmp.Compare(rightShare(a.all), rightShare(b.all)) })
	weak = weak[:min(len(weak), weakPieces)]
	advice := make([]Advice, len(weak))
	var shots []shot
	for i, p := range weak {
		advice[i] = Advice{Stretch: r.Stretches[p.stretch].Name(), FromKm: p.fromKm, ToKm: p.toKm}
		added := r.moreMicrophones(p)
		for _, m := range added {
			lat, lon := m.At.Degrees()
			advice[i].Add = append(advice[i].Add, Site{m.Nation, lat, lon})
		}
		for _, before := range f.drawShots(i, p.fromKm, p.toKm, (cmp.Or(f.Shots, minShots)+1)/2) {
			before.withSilence = false
			after := before
			after.added = added
			shots = append(shots, before, after)
		}
	}
	if err := f.play(ctx, "trying more", shots); err != nil {
		return nil, err
	}
	for _, s := range shots {
		if a := &advice[s.stretch]; s.added == nil {
			a.Before.Add(s.count)
		} else {
			a.After.Add(s.count)
		}
	}
	helpful := append([]Advice{}, slices.DeleteFunc(advice, func(a Advice) bool { return a.gain() <= 0 })...)
	slices.SortStableFunc(helpful, func(a, b Advice) int { return cmp.Compare(b.gain(), a.gain()) })
	return helpful, nil
}

// moreMicrophones spreads Config.Add new microphones over both sides of a piece of the line. Each microphone goes to
// the nation that has the fewest there, because a finding must hold even if the nations with the most are left out.
func (r *Report) moreMicrophones(p piece) (added []scenario.Microphone) {
	f := r.field
	have := map[treaty.Nation]int{}
	for _, m := range f.near(f.beside((p.fromKm+p.toKm)/2, 0), 1000*(p.toKm-p.fromKm)/2+2000) {
		have[m.Nation]++
	}
	owners := r.Stretches[p.stretch].Watchers
	if len(owners) == 0 {
		owners = slices.Clone(f.net.Nations())
		slices.SortStableFunc(owners, func(a, b treaty.Nation) int { return cmp.Compare(have[b], have[a]) })
		owners = owners[:max(minNations, len(have))]
	}
	for i := range f.Add {
		owner := slices.MinFunc(owners, func(a, b treaty.Nation) int { return cmp.Compare(have[a], have[b]) })
		have[owner]++
		// The positions follow a low-discrepancy sequence. Any run of consecutive microphones is therefore spread
		// evenly, and so are the microphones of each nation.
		_, along := math.Modf(0.5 + float64(i)*math.Phi)
		_, across := math.Modf(0.25 + float64(i)*math.Sqrt2)
		leftM := math.Copysign(600+math.Abs(across-0.5)*2*1900, across-0.5)
		added = append(added, scenario.Microphone{
			ID: treaty.SensorID(fmt.Sprintf("added-%d", i)), Nation: owner,
			At: f.beside(p.fromKm+along*(p.toKm-p.fromKm), leftM),
		})
	}
	return added
}
