// Command generate makes the map that is built into package basemap from a folder of Natural Earth's data: places.csv
// (name, lat, lon, population), and GeoJSON of rivers and borders.
//
//	NATURAL_EARTH=FOLDER go generate ./publish/maps/basemap
package main

import (
	"encoding/csv"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"truceline/publish/maps/basemap"
)

const file = "natural_earth.json"

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "generate:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) != 1 {
		return errors.New("set NATURAL_EARTH to the folder with places.csv and the GeoJSON files")
	}
	towns, err := places(filepath.Join(args[0], "places.csv"))
	if err != nil {
		return err
	}
	m := &basemap.Map{Credit: "Natural Earth", Towns: towns}
	files, err := filepath.Glob(filepath.Join(args[0], "*.geojson"))
	if err != nil {
		return err
	}
	for _, f := range files {
		b, err := os.ReadFile(f)
		if err != nil {
			return err
		}
		part, err := basemap.Read(b)
		if err != nil {
			return fmt.Errorf("%s: %w", f, err)
		}
		for _, s := range part.Shapes {
			if strings.HasPrefix(filepath.Base(f), "rivers") {
				s.Kind = basemap.Water
			}
			// Skip the remaining shapes, which are territorial claims and breakaway regions. Only an accord's own line
			// should show those.
			if s.Kind != basemap.Other {
				m.Shapes = append(m.Shapes, s)
			}
		}
	}
	m.Shapes = joined(m.Shapes)
	return os.WriteFile(file, m.Encode(), 0o644)
}

// places reads towns from a CSV file with a header, and sorts them by population, the largest first.
func places(path string) ([]basemap.Town, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	if err != nil || len(rows) == 0 {
		return nil, fmt.Errorf("%s: no table: %w", path, err)
	}
	var at [4]int
	for i, name := range []string{"name", "lat", "lon", "population"} {
		if at[i] = slices.Index(rows[0], name); at[i] < 0 {
			return nil, fmt.Errorf("%s: no column %s", path, name)
		}
	}
	var towns []basemap.Town
	for _, r := range rows[1:] {
		lat, errLat := strconv.ParseFloat(r[at[1]], 64)
		lon, errLon := strconv.ParseFloat(r[at[2]], 64)
		people, errPeople := strconv.ParseInt(r[at[3]], 10, 64)
		if err := errors.Join(errLat, errLon, errPeople); err != nil {
			return nil, fmt.Errorf("%s: %s: %w", path, r[at[0]], err)
		}
		towns = append(towns, basemap.Town{
			Name: r[at[0]], People: max(0, people),
			Place: basemap.Place{LatE7: int64(math.Round(lat * 1e7)), LonE7: int64(math.Round(lon * 1e7))},
		})
	}
	slices.SortStableFunc(towns, func(a, b basemap.Town) int { return int(b.People - a.People) })
	return towns, nil
}

// joined concatenates lines of the same kind and name where exactly two of them meet. Without joining, the pattern of a
// dashed line would restart every kilometre.
func joined(shapes []basemap.Shape) []basemap.Shape {
	type end struct {
		kind basemap.Kind
		name string
		at   basemap.Place
	}
	ends := map[end][]int{}
	endsOf := func(s *basemap.Shape) [2]end {
		return [2]end{{s.Kind, s.Name, s.Places[0]}, {s.Kind, s.Name, s.Places[len(s.Places)-1]}}
	}
	for i := range shapes {
		for _, e := range endsOf(&shapes[i]) {
			ends[e] = append(ends[e], i)
		}
	}
	used := make([]bool, len(shapes))
	var out []basemap.Shape
	for i, s := range shapes {
		if used[i] {
			continue
		}
		used[i], s.Places = true, slices.Clone(s.Places)
		for range 2 { // extend the line at its end, then reverse it and extend the other end
			for {
				tail := endsOf(&s)[1]
				next := slices.DeleteFunc(slices.Clone(ends[tail]), func(k int) bool { return used[k] })
				if len(ends[tail]) != 2 || len(next) != 1 {
					break
				}
				more := slices.Clone(shapes[next[0]].Places)
				if more[0] != tail.at {
					slices.Reverse(more)
				}
				used[next[0]], s.Places = true, append(s.Places, more[1:]...)
			}
			slices.Reverse(s.Places)
		}
		out = append(out, s)
	}
	return out
}
