package gazetteer

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// Would catch a village that is named after a distant city, and a city's district that is named after a village.
func TestNear(t *testing.T) {
	for at, want := range map[[2]float64]string{
		{47.48751, 35.95902}: "3 SW Novopokrovka",
		{50.512, 30.604}:     "0  Kyiv",
		{50.555, 30.642}:     "0  Pohreby",
		{60.17, 24.94}:       "0  Helsinki",
	} {
		p := (*List)(nil).Near(at[0], at[1])
		if got := fmt.Sprint(p.Km, " ", p.Direction, " ", p.Town.Name); got != want {
			t.Errorf("%v is %q, want %q", at, got, want)
		}
	}
	if p := (*List)(nil).Near(-40, -120); p != nil {
		t.Errorf("the ocean is near %s", p.Town.Name)
	}
}

// Would catch an index that loses, adds or reorders towns, above all those on the edge of a box.
func TestIndexAgreesWithParsedFiles(t *testing.T) {
	parsed := newList(append(embedded("ukraine"), embedded("world")...))
	same := func(a, b *Town) bool { return a.Name == b.Name && a.Lat == b.Lat && a.Lon == b.Lon }
	rng := rand.New(rand.NewPCG(1, 2))
	margin := func() float64 { return [...]float64{-1e-9, 0, 0.5}[rng.IntN(3)] }
	for range 500 {
		at := parsed.towns[rng.IntN(len(parsed.towns))]
		south, west, north, east := at.Lat-margin(), at.Lon-margin(), at.Lat+margin(), at.Lon+margin()
		got, want := (*List)(nil).Within(south, west, north, east), parsed.Within(south, west, north, east)
		if !slices.EqualFunc(got, want, same) {
			t.Fatalf("%v,%v to %v,%v: the index's %d towns differ from the files' %d",
				south, west, north, east, len(got), len(want))
		}
	}
}

// Would catch an operator's names that are ignored, or that change the built-in list.
func TestOperatorsList(t *testing.T) {
	town := (*List)(nil).Named("ОРІХІВ")[0]
	own, err := Read([]byte("\ufeffcode;name;name_ru;lat;lon\r\n" + town.Code + ";;Орехов;;\r\n;Camp Delta;;-40,0;-120,0\r\n"))
	if err != nil {
		t.Fatal(err)
	}
	if got := own.Near(town.Lat, town.Lon).Town; got.NameIn("ru") != "Орехов" || got.NameIn("de") != "Orikhiv" || got.Raion == "" {
		t.Errorf("%+v", got)
	}
	if own.Near(-40, -120) == nil || town.NameIn("ru") != "Оріхів" {
		t.Error("a town is missing, or the built-in list has changed")
	}
	if _, err := Read([]byte("name,lat,lon\nNowhere,95,0\n")); err == nil {
		t.Error("a latitude of 95 is taken")
	}
}

// Would catch a list that is refused for its separator or title, and a place that gets a wrong position.
func TestListLayouts(t *testing.T) {
	for list, refusal := range map[string]string{
		"name\tlat\tlon\nCamp Delta\t-40\t-120\n":                      "",
		"Our camps\n\nName | Lat | Lon\n\"Camp Delta\" | -40 | -120\n": "",
		"name,lat,lon\n\nCamp Delta,-40,\n":                            "line 3 needs name, lat and lon",
		"name,lat,lon\nCamp Delta,-40,0,-120,0\n":                      "line 2: the row has 5 cells",
		"name,lat,lon\n\"Camp Delta,-40,-120\n":                        "line 2: a quotation mark",
		"town,north,east\nCamp Delta,-40,-120\n":                       "needs the columns name, lat and lon",
	} {
		own, err := Read([]byte(list))
		if !strings.Contains(fmt.Sprint(err), refusal) || refusal == "" && (err != nil || own.Near(-40, -120) == nil) {
			t.Errorf("%q: %v", list, err)
		}
	}
}
