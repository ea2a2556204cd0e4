package filing

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"truceline/node/casefile"
	"truceline/treaty"
)

// Under rules 3, the tally refuses a notice that names neither a zone nor a circle. A notice for the whole line is
// therefore signed in parts. A notice counts only if nations file identical bytes, so the parts are computed from the
// accord alone, in integers, and the computation must not change between releases.

const (
	partRadiusM = 50_000 // the largest radius that the tally accepts
	// cellCm is the side of the square that one circle covers. Its corners lie more than 4 km inside the circle, which
	// leaves room for the uncertainty of an act's position.
	cellCm = 64_000_00
	// unboundedReachMm is the distance from the line that is covered for a clause that applies anywhere.
	unboundedReachMm = 20_000_000
	cmPerDegreeLat   = 111_200_00
	stepE7           = 200_000 // lines are sampled every 0.02 degrees
)

// isWholeLine reports whether the notice has no area, although the accord's rules let an officer give one.
func isWholeLine(a *treaty.Accord, n *treaty.Notice) bool {
	return a.Policy.NarrowsNotices() && n.Zone == "" && n.Area == treaty.Circle{}
}

// wholeLineParts returns notices like n that together cover the places where an exception of its kind applies: the
// zone, if that is a single one, and otherwise overlapping circles. If the rules require no area, n is the only part.
func wholeLineParts(a *treaty.Accord, n treaty.Notice) (parts []treaty.Notice) {
	if !a.Policy.RequiresNoticeArea() {
		return []treaty.Notice{n}
	}
	zones, reachMm := exceptedPlaces(a, n.Kind)
	if len(zones) == 1 && reachMm == 0 {
		n.Zone = zones[0]
		return []treaty.Notice{n}
	}
	var boxes []box
	origin := a.Lines[0].Vertices[0]
	for _, z := range a.Zones {
		switch {
		case !slices.Contains(zones, z.ID):
		case z.Band != nil:
			reachMm = max(reachMm, z.Band.ToMm)
		default:
			b := boxAt(origin, z.Ring[0])
			for _, p := range z.Ring {
				b = b.union(boxAt(origin, p))
			}
			boxes = append(boxes, b)
		}
	}
	for _, l := range a.Lines {
		if reachMm > 0 && (l.Until == 0 || l.Until > n.From) && l.From < n.Until {
			boxes = append(boxes, boxesAlong(origin, l.Vertices, reachMm)...)
		}
	}
	if len(boxes) == 0 { // no line is in force during the notice's period
		boxes = boxesAlong(origin, a.Lines[0].Vertices, reachMm)
	}
	for _, centre := range cover(boxes) {
		n.Area = treaty.Circle{Centre: centre, RadiusM: partRadiusM}
		parts = append(parts, n)
	}
	return parts
}

// exceptedPlaces returns the zones, and the distance from the line, within which exceptions of the given kind apply.
func exceptedPlaces(a *treaty.Accord, kind treaty.ExceptionKind) (zones []string, reachMm int64) {
	for _, c := range a.Clauses {
		for _, e := range c.Exceptions {
			switch {
			case e.Kind != kind:
			case len(e.Zones) > 0:
				zones = append(zones, e.Zones...)
			case len(c.Zones) > 0 && a.SitesOf(c.ID).IsEmpty(): // a weapon shells a protected zone from elsewhere
				zones = append(zones, c.Zones...)
			default:
				reachMm = max(reachMm, cmp.Or(c.WithinMm, unboundedReachMm))
			}
		}
	}
	slices.Sort(zones)
	return slices.Compact(zones), reachMm
}

// box is a range of latitudes and longitudes, in 1e-7 degrees. Its longitudes may exceed 180 degrees.
type box struct{ south, north, west, east int64 }

// boxAt returns the box of the single point p, with the longitude that is nearest to the origin's.
func boxAt(origin, p treaty.Position) box {
	lon := origin.LonE7 + wrapLon(p.LonE7-origin.LonE7)
	return box{p.LatE7, p.LatE7, lon, lon}
}

func wrapLon(lonE7 int64) int64 { return (lonE7%360e7+540e7)%360e7 - 180e7 }

func (b box) union(o box) box {
	return box{min(b.south, o.south), max(b.north, o.north), min(b.west, o.west), max(b.east, o.east)}
}

// cmPerDegreeLon returns the length of a degree of longitude at a latitude.
func cmPerDegreeLon(latE7 int64) int64 {
	at := treaty.Position{LatE7: min(max(latE7, -89e7), 89e7)}
	plane := treaty.PlaneAt(at)
	at.LonE7 = 1e7
	_, east := plane.Offset(at)
	return east
}

// boxesAlong returns boxes that together contain all places within reachMm of a line.
func boxesAlong(origin treaty.Position, line []treaty.Position, reachMm int64) (boxes []box) {
	up := reachMm / 10 * 1e7 / cmPerDegreeLat
	for i := 1; i < len(line); i++ {
		from, to := boxAt(origin, line[i-1]), boxAt(origin, line[i])
		north, east := to.north-from.north, to.east-from.east
		steps := max(north, -north, east, -east)/stepE7 + 1
		for k := range steps + 1 {
			lat, lon := from.north+north*k/steps, from.east+east*k/steps
			across := reachMm / 10 * 1e7 / cmPerDegreeLon(max(lat, -lat)+up)
			boxes = append(boxes, box{lat - up, lat + up, lon - across, lon + across})
		}
	}
	return boxes
}

// cover lays a grid over the boxes, and returns the centres of the cells that they touch.
func cover(boxes []box) (centres []treaty.Position) {
	all := boxes[0]
	for _, b := range boxes {
		all = all.union(b)
	}
	// A cell is widest at the latitude that is nearest to the equator.
	height, width := int64(cellCm*1e7)/cmPerDegreeLat, cellCm*1e7/cmPerDegreeLon(max(all.south, -all.north, 0))
	south := all.south - (height-1-(all.north-all.south)%height)/2
	west := all.west - (width-1-(all.east-all.west)%width)/2
	cells := map[[2]int64]bool{}
	for _, b := range boxes {
		for row := (b.south - south) / height; row <= (b.north-south)/height; row++ {
			for column := (b.west - west) / width; column <= (b.east-west)/width; column++ {
				cells[[2]int64{row, column}] = true
			}
		}
	}
	for _, c := range slices.SortedFunc(maps.Keys(cells), func(a, b [2]int64) int { return slices.Compare(a[:], b[:]) }) {
		centres = append(centres, treaty.Position{
			LatE7: min(max(south+c[0]*height+height/2, -90e7), 90e7), LonE7: wrapLon(west + c[1]*width + width/2),
		})
	}
	return centres
}

// wholeLineWarning tells the officer how a notice for the whole line was signed, if the rules require an area.
func wholeLineWarning(parts []treaty.Notice) string {
	switch first := parts[0]; {
	case first.Zone != "":
		return fmt.Sprintf("it is filed for zone %s, the only place where the accord allows the exception", first.Zone)
	case first.Area == treaty.Circle{}:
		return ""
	}
	return fmt.Sprintf("it covers the whole line (within %d km of it, for a clause that sets no distance); it uses %d of this nation's %d "+
		"active notices, each a circle of %d km", unboundedReachMm/1_000_000, len(parts), treaty.MaxFilings,
		partRadiusM/1000)
}

// mergeParts replaces the parts of each notice for the whole line by one item without an area, so that officers list
// and join it as one notice. Parts stay separate unless the same nations have filed all of them.
func mergeParts(a *treaty.Accord, items []casefile.Notice) []casefile.Notice {
	tried := map[treaty.Notice]bool{}
	for _, it := range slices.Clone(items) {
		whole := it.Notice
		whole.Area = treaty.Circle{}
		if it.Notice.Area.RadiusM != partRadiusM || whole.Zone != "" || tried[whole] {
			continue
		}
		tried[whole] = true
		parts := wholeLineParts(a, whole)
		isPart := func(x casefile.Notice) bool {
			return slices.Contains(parts, x.Notice) && slices.Equal(filers(x), filers(it))
		}
		merged, found := it, 0
		for _, x := range items {
			if isPart(x) {
				if found++; found == 1 || x.Since >= merged.Since { // the whole counts once its last part does
					merged = x
				}
			}
		}
		if len(parts) > 1 && found == len(parts) {
			merged.Notice, merged.ID = whole, treaty.HashOf(treaty.Encode(&whole))
			items[slices.IndexFunc(items, isPart)] = merged
			items = slices.DeleteFunc(items, isPart)
		}
	}
	return items
}

// filers returns the nations that have filed a notice, sorted.
func filers(n casefile.Notice) (nations []treaty.Nation) {
	for _, f := range n.Filed {
		nations = append(nations, f.Nation)
	}
	slices.Sort(nations)
	return nations
}
