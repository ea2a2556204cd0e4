package treaty

import "slices"

// StretchMap finds the stretch of any place under an accord, without a scan of the line's vertices. It is immutable and
// safe for concurrent use.
type StretchMap struct {
	accord *Accord
	lines  []lineIndex
}

// NewStretchMap returns the StretchMap of an accord that passes Check.
func NewStretchMap(a *Accord) *StretchMap {
	// A successor also judges the last minute before its founding, when its line is not yet in force.
	m := &StretchMap{accord: a.AroundChange()}
	for i := range a.Lines {
		m.lines = append(m.lines, newLineIndex(a.Lines[i].Vertices))
	}
	return m
}

// At returns the index in Accord.Stretches of the stretch that holds the line's nearest point to p at time t, or -1.
func (m *StretchMap) At(p Position, t Time) int {
	if len(m.accord.Stretches) == 0 {
		return -1
	}
	alongCm, distSq := m.project(p, t)
	return slices.IndexFunc(m.accord.Stretches, func(s Stretch) bool {
		inside, _ := outside(alongCm*10, s.FromMm, s.ToMm)
		return inside && distSq >= 0
	})
}

// project is a faster equivalent of Accord.project.
func (m *StretchMap) project(p Position, t Time) (alongCm, distSq int64) {
	distSq = -1
	length := int64(0)
	for i := range m.lines {
		if l := &m.accord.Lines[i]; !inSpan(l.From, l.Until, t) {
			continue
		}
		if lineAlongCm, lineDistSq := m.lines[i].project(p); distSq < 0 || lineDistSq < distSq {
			alongCm, distSq = length+lineAlongCm, lineDistSq
		}
		length += m.lines[i].length
	}
	return alongCm, distSq
}
