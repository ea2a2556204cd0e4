package gazetteer

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// MaxFile bounds an operator's list.
const MaxFile = 32 << 20

// Read returns the built-in list, extended by an operator's CSV file. The file's columns are name, lat, lon and
// optionally people, code, and name_uk, name_ru and so on. A row with the code of a built-in settlement only changes
// that settlement's names.
func Read(b []byte) (*List, error) {
	b = bytes.TrimPrefix(b, []byte("\ufeff"))
	if !utf8.Valid(b) {
		return nil, errors.New(`it is not in UTF-8: save it as "CSV UTF-8"`)
	}
	comma := ','
	if header, _, _ := bytes.Cut(b, []byte("\n")); bytes.ContainsRune(header, ';') {
		comma = ';'
	}
	own, ignored, err := readCSV(bytes.NewReader(b), comma)
	if err != nil {
		return nil, err
	}
	towns, byCode := slices.Clone(builtIn().towns), map[string]int{}
	for i, t := range towns {
		byCode[t.Code] = i
	}
	for row, t := range own {
		switch i, known := byCode[t.Code]; {
		case known && t.Code != "":
			renamed := *towns[i]
			if t.Lat != 0 && (t.Lat != renamed.Lat || t.Lon != renamed.Lon) || t.People != 0 && t.People != renamed.People {
				ignored = append(ignored, "the positions and populations of built-in settlements")
			}
			renamed.Name, renamed.Local = cmp.Or(t.Name, renamed.Name), maps.Clone(renamed.Local)
			maps.Copy(renamed.Local, t.Local)
			towns[i] = &renamed
		case t.Name == "" || t.Lat == 0 && t.Lon == 0:
			return nil, fmt.Errorf("row %d needs name, lat and lon, or the code of a built-in settlement", row+2)
		default:
			towns = append(towns, t)
		}
	}
	list := newList(towns)
	list.Ignored = slices.Compact(ignored)
	return list, nil
}

var knownColumn = regexp.MustCompile(`^(?:name(?:_..)?|code|lat|lon|people)$`)

func readCSV(text io.Reader, comma rune) (towns []*Town, ignored []string, err error) {
	r := csv.NewReader(text)
	r.Comma = comma
	header, err := r.Read()
	for i, heading := range header {
		header[i] = strings.ToLower(strings.TrimSpace(heading))
		if !knownColumn.MatchString(header[i]) {
			ignored = append(ignored, fmt.Sprintf("the column %q", heading))
		}
	}
	r.ReuseRecord = true
	for err == nil {
		var cells []string
		if cells, err = r.Read(); err != nil {
			break
		}
		t, err := parseTown(header, cells)
		if err != nil {
			return nil, nil, fmt.Errorf("row %d: %w", len(towns)+2, err)
		}
		towns = append(towns, t)
	}
	if !errors.Is(err, io.EOF) {
		return nil, nil, err
	}
	return towns, ignored, nil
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
