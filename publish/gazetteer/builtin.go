package gazetteer

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"embed"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"sync"
)

// data holds the built-in lists. Exported case pages contain names from them, and are verified byte for byte. A newer
// list must therefore be added as a new file, and must not replace these.
//
//go:embed data
var data embed.FS

// raionDigits is the length of the code of a raion (a Ukrainian district). That code is a prefix of the codes of the
// raion's settlements.
const raionDigits = len("UA2310")

// builtIn returns the whole built-in list. It is needed only to look up a town by name, or to add an operator's list.
var builtIn = sync.OnceValue(func() *List { return newList(builtInIndex().within(-90, -180, 90, 180)) })

// rowIndex finds built-in towns by position, and parses their rows on first use. A node needs only the towns near its
// contact line, and parsed towns take several times the memory of their text.
type rowIndex struct {
	files  []csvFile
	rows   []row // by latitude
	raions map[string]*Town

	mu     sync.Mutex
	parsed map[int]*Town // by index in rows
	buffer bufio.Reader
}

type csvFile struct {
	header []string
	text   []byte
}

// row holds a town's position, and the location of its line in a file. A float32 is precise enough for the files' four
// decimals.
type row struct {
	lat, lon     float32
	file, offset int32
}

var builtInIndex = sync.OnceValue(func() *rowIndex {
	x := &rowIndex{raions: map[string]*Town{}, parsed: map[int]*Town{}}
	for _, r := range embedded("raions") {
		x.raions[r.Code] = r
	}
	x.addFile(embeddedText("ukraine"))
	x.addFile(embeddedText("world"))
	slices.SortFunc(x.rows, func(a, b row) int {
		return cmp.Or(cmp.Compare(a.lat, b.lat), cmp.Compare(a.file, b.file), cmp.Compare(a.offset, b.offset))
	})
	return x
})

func (x *rowIndex) addFile(text []byte) {
	r := csv.NewReader(bytes.NewReader(text))
	header := must(r.Read())
	r.ReuseRecord = true
	lat, lon := slices.Index(header, "lat"), slices.Index(header, "lon")
	degrees := func(cell string) float32 { return float32(must(strconv.ParseFloat(cell, 64))) }
	for {
		offset := r.InputOffset()
		cells, err := r.Read()
		if errors.Is(err, io.EOF) {
			break
		}
		cells = must(cells, err)
		x.rows = append(x.rows, row{degrees(cells[lat]), degrees(cells[lon]), int32(len(x.files)), int32(offset)})
	}
	x.files = append(x.files, csvFile{header, text})
}

// within returns the towns in a box, sorted by latitude.
func (x *rowIndex) within(south, west, north, east float64) (towns []*Town) {
	x.mu.Lock()
	defer x.mu.Unlock()
	i, _ := slices.BinarySearchFunc(x.rows, float32(south), func(r row, lat float32) int {
		return cmp.Compare(r.lat, lat)
	})
	for ; i < len(x.rows) && x.rows[i].lat <= float32(north); i++ {
		if lon := x.rows[i].lon; lon < float32(west) || lon > float32(east) {
			continue
		}
		// Check the exact position, because rounding to float32 may admit a town just outside the box.
		if t := x.town(i); t.Lat >= south && t.Lat <= north && t.Lon >= west && t.Lon <= east {
			towns = append(towns, t)
		}
	}
	return towns
}

// town returns the town of a row. The caller holds x.mu.
func (x *rowIndex) town(i int) *Town {
	if t := x.parsed[i]; t != nil {
		return t
	}
	file := x.files[x.rows[i].file]
	x.buffer.Reset(bytes.NewReader(file.text[x.rows[i].offset:]))
	t := must(parseTown(file.header, must(csv.NewReader(&x.buffer).Read())))
	if r := x.raions[t.Code[:min(raionDigits, len(t.Code))]]; r != nil {
		t.Raion, t.LocalRaion = r.Name, r.Local
	}
	x.parsed[i] = t
	return t
}

// embedded returns all rows of a built-in file.
func embedded(name string) (towns []*Town) {
	rows, _, err := readTowns(embeddedText(name))
	for _, row := range must(rows, err) {
		towns = append(towns, row.Town)
	}
	return towns
}

func embeddedText(name string) []byte {
	return must(io.ReadAll(must(gzip.NewReader(must(data.Open("data/" + name + ".csv.gz"))))))
}

// must panics on an error in the files that were embedded at build time.
func must[T any](v T, err error) T {
	if err != nil {
		panic(fmt.Sprintf("built-in gazetteer: %v", err))
	}
	return v
}
