package geojson

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
)

// ErrNull is returned for a position, a longitude or a latitude that is null.
var ErrNull = errors.New("a coordinate is null: correct or remove that point")

// Position is a longitude, a latitude and optional further numbers. Use it instead of []float64, into which
// encoding/json reads null as 0.
type Position []float64

// UnmarshalJSON returns ErrNull if the position, its longitude or its latitude is null. A later null, such as a missing
// height, is dropped with all numbers after it.
func (p *Position) UnmarshalJSON(b []byte) error {
	if !bytes.Contains(b, []byte("null")) {
		return json.Unmarshal(b, (*[]float64)(p))
	}
	var numbers []*float64
	if err := json.Unmarshal(b, &numbers); err != nil {
		return err
	}
	known := slices.Index(numbers, nil)
	if known < 2 {
		return ErrNull
	}
	*p = nil
	for _, n := range numbers[:known] {
		*p = append(*p, *n)
	}
	return nil
}
