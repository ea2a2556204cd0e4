package analysis

import (
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/node/inquiry/exhibit/crater"
	"truceline/treaty"
)

// A FiringArea is the ground from which the rounds that made one exhibit's craters can have been fired. Each crater
// gives a sector. The sectors are not intersected, because nothing shows that one weapon made all craters.
type FiringArea struct {
	Exhibit treaty.Hash `json:"exhibit"`
	File    string      `json:"file"`
	Craters int         `json:"craters"`
	// Sectors has an entry for each crater that was made by a ballistic weapon and has a back azimuth (the direction
	// towards the weapon).
	Sectors []Sector `json:"sectors,omitempty"`
	// Shares gives the fraction of a crater's sector that each party holds, averaged over all sectors.
	Shares Shares `json:"shares"`
	// AssumedError counts the craters for which the file gives no error of the azimuth, so that a default error was
	// used. AssumedRange counts the craters for which the file names no weapon, so that a default range was used.
	AssumedError int `json:"assumed_error"`
	AssumedRange int `json:"assumed_range"`
}

// A Sector is the result for one crater.
type Sector struct {
	Name string `json:"name"`
	crater.Sector
	Shares Shares `json:"shares"`
}

// Shares gives the fractions of an area that the first party, the second party and neither party holds.
type Shares [3]struct {
	Party treaty.Party `json:"party,omitempty"`
	PPM   treaty.PPM   `json:"ppm"`
}

func (in *Input) shares(sums [3]float64, count int) (s Shares) {
	s[0].Party, s[1].Party = in.Net.Accord.Parties[0].Code, in.Net.Accord.Parties[1].Code
	for side, sum := range sums {
		s[side].PPM = treaty.PPM(num.Round(sum * 1e6 / float64(max(1, count))))
	}
	return s
}

func (in *Input) firingArea(atlas *ground.Atlas, x Exhibit) FiringArea {
	area := FiringArea{Exhibit: x.ID, File: x.Name, Craters: len(x.Content.Craters)}
	var sums [3]float64
	for _, c := range x.Content.Craters[:min(area.Craters, maxComputed)] {
		if c.BackAzimuthDeg == nil || !crater.Ballistic(c.Class) {
			continue
		}
		sector := crater.NewSector(c.Position, *c.BackAzimuthDeg, c.SigmaDeg, c.Class, c.CalibreMm)
		// use the time under inquiry, because a crater's own time only says when it was examined
		shares := sector.Shares(atlas, in.Subject.Until)
		area.Sectors = append(area.Sectors, Sector{c.Name, sector, in.shares(shares, 1)})
		for side := range sums {
			sums[side] += shares[side]
		}
		if c.SigmaDeg == 0 {
			area.AssumedError++
		}
		if c.Class == 0 {
			area.AssumedRange++
		}
	}
	area.Shares = in.shares(sums, len(area.Sectors))
	return area
}
