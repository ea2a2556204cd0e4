package basemap

import (
	"bytes"
	"encoding/json"
	"fmt"
)

// unit is the precision of an encoded place, in 1e-7 degrees.
const unit = 100

// Encode returns the compact JSON that pages read, with one item per line:
//
//	{"credit": "...", "towns": [[name, people, lon, lat], ...],
//	 "shapes": [[kind, name, area, [lon, lat, lon, lat, ...]], ...]}
//
// Coordinates are in 1e-5 degrees. Each point of a shape after the first is the difference from the previous point.
func (m *Map) Encode() []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, `{"credit":%s,"towns":[`, text(m.Credit))
	for i, t := range m.Towns {
		fmt.Fprintf(&b, "%s\n[%s,%d,%d,%d]", comma(i), text(t.Name), t.People, t.LonE7/unit, t.LatE7/unit)
	}
	b.WriteString(`],"shapes":[`)
	for i, s := range m.Shapes {
		fmt.Fprintf(&b, "%s\n[%s,%s,%t,[", comma(i), text(string(s.Kind)), text(s.Name), s.Area)
		var last Place
		for k, p := range s.Places {
			p = Place{LatE7: p.LatE7 / unit, LonE7: p.LonE7 / unit}
			fmt.Fprintf(&b, "%s%d,%d", comma(k), p.LonE7-last.LonE7, p.LatE7-last.LatE7)
			last = p
		}
		b.WriteString("]]")
	}
	b.WriteString("]}\n")
	return b.Bytes()
}

// text returns s as a JSON string.
func text(s string) []byte {
	b, _ := json.Marshal(s) // marshalling a string cannot fail
	return b
}

func comma(i int) string {
	if i == 0 {
		return ""
	}
	return ","
}

// Decode parses the output of Encode.
func Decode(b []byte) (*Map, error) {
	var v struct {
		Credit string
		Towns  []json.RawMessage
		Shapes []json.RawMessage
	}
	if err := json.Unmarshal(b, &v); err != nil {
		return nil, fmt.Errorf("read a base map: %w", err)
	}
	m := &Map{Credit: v.Credit, Towns: make([]Town, len(v.Towns)), Shapes: make([]Shape, len(v.Shapes))}
	for i, raw := range v.Towns {
		t := &m.Towns[i]
		if err := json.Unmarshal(raw, &[]any{&t.Name, &t.People, &t.LonE7, &t.LatE7}); err != nil {
			return nil, fmt.Errorf("read town %d of a base map: %w", i, err)
		}
		t.LonE7, t.LatE7 = t.LonE7*unit, t.LatE7*unit
	}
	for i, raw := range v.Shapes {
		s, steps := &m.Shapes[i], []int64{}
		if err := json.Unmarshal(raw, &[]any{&s.Kind, &s.Name, &s.Area, &steps}); err != nil {
			return nil, fmt.Errorf("read shape %d of a base map: %w", i, err)
		}
		var at Place
		for k := 0; k+1 < len(steps); k += 2 {
			at.LonE7, at.LatE7 = at.LonE7+steps[k]*unit, at.LatE7+steps[k+1]*unit
			s.Places = append(s.Places, at)
		}
	}
	return m, nil
}
