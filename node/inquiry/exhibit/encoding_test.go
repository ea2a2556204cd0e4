package exhibit

import (
	"fmt"
	"strings"
	"testing"

	"golang.org/x/text/encoding/charmap"
)

// doubts returns the names of a file's objects, with a question mark after each doubtful one.
func doubts(content string) string {
	var names []string
	for _, o := range describe(content).Objects {
		names = append(names, o.Name+map[bool]string{true: "?"}[o.Doubtful])
	}
	return strings.Join(names, " ")
}

// Would catch a reservation that a wrong code page hides, a declaration that is ignored, and a guess that spoils
// objects whose texts do not depend on it.
func TestCodePageKeepsDoubt(t *testing.T) {
	polish := func(text string) string {
		saved, err := charmap.Windows1250.NewEncoder().String(text)
		if err != nil {
			t.Fatal(err)
		}
		return saved
	}
	mark := func(name, more string) string {
		return "<Placemark><name>" + name + "</name>" + more + "<Point><coordinates>37,48</coordinates></Point></Placemark>"
	}
	kml := func(declared, folder, more string) string {
		return polish(fmt.Sprintf(`<?xml version="1.0" encoding=%q?><kml><Folder>%s%s</Folder>%s</kml>`,
			declared, folder, mark("G1", more), mark("G2", "")))
	}
	geoJSON := func(first, second string) string {
		const feature = `{"properties":{%s},"geometry":{"type":"Point","coordinates":[37,48]}}`
		return fmt.Sprintf(`{"type":"FeatureCollection","features":[`+feature+","+feature+"]}", first, second)
	}
	const unsure, sure = "<description>możliwe działo</description>", "<description>działo w sadzie</description>"
	for _, c := range [][2]string{
		{polish("name;lat;lon;note\r\nG1;48;37;możliwe działo\r\nG2;48;37;gun\r\n"), "G1? G2"},
		{polish("name;lat;lon;Pewność\r\nG1;48;37;0,3\r\n"), "G1?"},
		{polish(geoJSON(`"name":"G1","Pewność":0.3`, `"name":"G2"`)), "G1? G2?"},
		{geoJSON(`"name":"G1","note":"мабуть"`, "\"name\":\"G2\",\"note\":\"у сад\xd1\""), "G1? G2?"},
		{kml("windows-1250", "", unsure), "G1? G2"},
		{kml("windows-1250", "", sure), "G1 G2"},
		{kml("UTF-8", "", unsure), "G1? G2"},
		{kml("ANSI", "", unsure), "G1? G2"},
		{kml("UTF-8", unsure, ""), "G1? G2"},
		{kml("UTF-8", "<name>Możliwe</name>", ""), "G1? G2"},
		{kml("UTF-8", "", "<Snippet>możliwe</Snippet>"), "G1? G2"},
		{kml("UTF-8", "", "<description><table><tr><td>Note</td><td>możliwe</td></tr></table></description>"), "G1? G2"},
		{kmz("a.kml", kml("UTF-8", "", sure), "b.kml", "<kml>"+mark("G3", sure)+"</kml>"), "G1? G2 G3"},
	} {
		if got := doubts(c[0]); got != c[1] {
			t.Errorf("%q: %s, want %s", c[0], got, c[1])
		}
	}
}

// Would catch the second line of a note that becomes an object without the note's reservation, and a list that one zero
// byte makes unreadable.
func TestCellsOfATable(t *testing.T) {
	const list = "name,note,lat,lon\r\nG1,\"Maybe a mock-up.\nPass 2, 7:40\",48,37\r\nG2,dug in\x00,48,37\r\n"
	if got := doubts(list); got != "G1? G2" {
		t.Error(got)
	}
	if got := doubts("note,name,lat,lon\r\n\"\nMaybe a mock-up.\nPass 2\",G1,48,37\r\n"); got != "G1?" {
		t.Errorf("a note that begins with a line break: %s", got)
	}
}
