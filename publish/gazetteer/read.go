package gazetteer

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"truceline/sensorio/textio"
)

// MaxFile bounds an operator's list.
const MaxFile = 32 << 20

// Read returns the built-in list, extended by an operator's CSV file. The file's columns are name, lat, lon and
// optionally people, code, and name_uk, name_ru and so on. A row with the code of a built-in settlement only changes
// that settlement's names.
func Read(b []byte) (*List, error) {
	own, ignored, err := readTowns(b)
	if err != nil {
		return nil, err
	}
	towns, byCode := slices.Clone(builtIn().towns), map[string]int{}
	for i, t := range towns {
		byCode[t.Code] = i
	}
	for _, t := range own {
		switch i, known := byCode[t.Code]; {
		case known && t.Code != "":
			renamed := *towns[i]
			if t.Lat != 0 && (t.Lat != renamed.Lat || t.Lon != renamed.Lon) || t.People != 0 && t.People != renamed.People {
				ignored = append(ignored, "the positions and populations of built-in settlements")
			}
			renamed.Name, renamed.Local = cmp.Or(t.Name, renamed.Name), maps.Clone(renamed.Local)
			maps.Copy(renamed.Local, t.Local)
			towns[i] = &renamed
		case t.Name == "" || !t.located:
			return nil, fmt.Errorf("line %d needs name, lat and lon, or the code of a built-in settlement", t.line)
		default:
			towns = append(towns, t.Town)
		}
	}
	list := newList(towns)
	list.Ignored = slices.Compact(ignored)
	return list, nil
}

var knownColumn = regexp.MustCompile(`^(?:name(?:_..)?|code|lat|lon|people)$`)

// maxRow bounds a row, in bytes. A layer from a GIS program may have a column with each place's outline.
const maxRow = 1 << 20

// listed is a row of a list of places.
type listed struct {
	*Town
	line    int
	located bool // the row gives both lat and lon
}

func readTowns(b []byte) (towns []listed, ignored []string, err error) {
	var header []string
	table := textio.TableOf(b, textio.Table{Limit: maxRow, Header: func(cells []string) (int, error) {
		header, ignored = nil, nil
		for _, heading := range cells {
			column := strings.ToLower(heading)
			if header = append(header, column); heading != "" && !knownColumn.MatchString(column) {
				ignored = append(ignored, fmt.Sprintf("the column %q", heading))
			}
		}
		has := func(column string) bool { return slices.Contains(header, column) }
		if len(header) < 2 || !has("code") && !(has("name") && has("lat") && has("lon")) {
			return 0, errors.New("it needs the columns name, lat and lon, or code")
		}
		return 0, nil
	}})
	for {
		row, err := table.Next()
		if errors.Is(err, io.EOF) {
			return towns, ignored, nil
		}
		if err != nil {
			return nil, nil, err
		}
		cells := row.Cells[:min(len(row.Cells), len(header))]
		t, err := parseTown(header, cells)
		if err := cmp.Or(row.Err, row.CheckWidth(), err); err != nil {
			return nil, nil, fmt.Errorf("line %d: %w", row.Line, err)
		}
		gives := func(column string) bool {
			i := slices.Index(header[:len(cells)], column)
			return i >= 0 && cells[i] != ""
		}
		towns = append(towns, listed{t, row.Line, gives("lat") && gives("lon") && (t.Lat != 0 || t.Lon != 0)})
	}
}

func parseTown(header, cells []string) (*Town, error) {
	t := new(Town)
	for i, cell := range cells {
		if err := t.set(header[i], strings.TrimSpace(cell)); err != nil {
			return nil, err
		}
	}
	return t, nil
}

func (t *Town) set(column, cell string) (err error) {
	degrees := func(limit float64) (float64, error) {
		v, err := strconv.ParseFloat(strings.Replace(cell, ",", ".", 1), 64)
		if err != nil || !(math.Abs(v) <= limit) {
			return 0, fmt.Errorf("%s %q is not in decimal degrees", column, cell)
		}
		return v, nil
	}
	switch language, local := strings.CutPrefix(column, "name_"); {
	case cell == "":
	case column == "name":
		t.Name = strings.Clone(cell) // without a copy, the name would keep its whole CSV row in memory
	case column == "code":
		t.Code = cell
	case column == "lat":
		t.Lat, err = degrees(90)
	case column == "lon":
		t.Lon, err = degrees(180)
	case column == "people":
		if t.People, err = strconv.Atoi(cell); err != nil || t.People < 0 {
			return fmt.Errorf("people %q is not a whole number", cell)
		}
	case local && len(language) == 2:
		if t.Local == nil {
			t.Local = Names{}
		}
		t.Local[language] = cell
	}
	return err
}
