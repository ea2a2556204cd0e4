package allegation

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// Roles are the meanings that a column in a list of allegations can have.
var Roles = []string{
	"date", "time", "end-date", "end-time", "zone", "place", "raion", "oblast", "lat", "lon", "kind", "accused", "victim",
}

// byWord inverts a map from values to lists of words.
func byWord(lists map[string]string) map[string]string {
	values := map[string]string{}
	for value, list := range lists {
		for word := range strings.FieldsSeq(list) {
			values[word] = value
		}
	}
	return values
}

// specificWords maps the words of headings to roles.
var specificWords = byWord(map[string]string{
	"date": "date day дата день datum tag data dzień jour",
	"time": "time datetime when час время heure zeit uhrzeit czas godzina",
	"end":  "end until кінець закінчення окончание окончания fin ende koniec",
	"zone": "timezone tz offset пояс fuseau zeitzone czasowa",
	"place": "place location locality settlement village town city coordinates mgrs місце місто населений координати " +
		"место город населённый населенный координаты lieu localité ville ort miejsce miejscowość",
	"raion":  "raion rayon district admin2 adm2 район rajon rejon",
	"oblast": "oblast province region admin1 adm1 область регіон регион région obwód",
	"lat":    "lat latitude широта breite szerokość",
	"lon":    "lon lng long longitude довгота долгота länge długość",
	"kind": "weapon weapons weaponry arms armament munition munitions ammunition ordnance зброя зброї озброєння " +
		"боєприпас оружие оружия вооружение вооружения боеприпас arme armes waffe waffen waffenart broń broni",
	"accused": "accused perpetrator perpetrators attacker attacking aggressor violator violating offender " +
		"responsible attributed attribution initiator shooter звинувачена порушник винуватець нападник обвиняемая " +
		"нарушитель виновник нападавший accusé accusée attaquant responsable beschuldigte täter angreifer " +
		"verursacher oskarżona sprawca",
	"victim": "victim affected target targeted attacked постраждала потерпіла жертва пострадавшая потерпевшая " +
		"victime touchée opfer betroffene ofiara poszkodowana",
})

// genericWords maps vague words in headings to column roles. Such a word decides the role only if the heading has no
// word from specificWords. For example, the heading "side" means the accused party, but "side affected" does not. Words
// that map to "" are filler.
var genericWords = byWord(map[string]string{
	"kind":    "kind type вид тип art rodzaj",
	"accused": "party side by actor сторона partie partei seite strona",
	"time":    "timestamp start",
	"zone":    "zone",
	"": "of the and or to name event incident attack violation alleged used local firing fired пункт події обстрілу " +
		"порушення часовий та і события обстрела нарушения часовой и d de et horaire und strefa",
})

// metadataWords mark a column that is about another column, or about the report instead of the event.
var metadataWords = strings.Fields("precision prec accuracy id reported published added updated source confidence")

func wordsOf(s string) []string {
	return strings.FieldsFunc(strings.ToLower(s), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

func normalize(s string) string { return strings.Join(wordsOf(s), " ") }

var brackets = regexp.MustCompile(`\(.*?\)|\[.*?\]`)

// roleOf returns the role that a heading suggests, and a score. The score is 0 if the heading suggests no role.
func roleOf(heading string) (role string, score int) {
	words := wordsOf(zoneNames.ReplaceAllString(strings.ReplaceAll(heading, "_", " "), " "))
	var specific, generic []string
	understood := true
	for _, w := range words {
		genericRole, isGeneric := genericWords[w]
		switch {
		case slices.Contains(metadataWords, w):
			return "", 0
		case specificWords[w] != "":
			specific = append(specific, specificWords[w])
		case genericRole != "":
			generic = append(generic, genericRole)
		case !isGeneric && slices.Contains(wordsOf(brackets.ReplaceAllString(heading, "")), w):
			understood = false
		}
	}
	slices.Sort(specific)
	role = strings.Join(slices.Compact(specific), " ")
	switch {
	case role == "time" && slices.Contains(generic, "zone"):
		return "zone", 3
	case role == "victim" && slices.Contains(words, "by"): // "attacked by"
		role = "accused"
	case role == "place" && slices.Contains(generic, "kind"): // "location type"
		return "", 0
	case combinedRoles[role] != "":
		role = combinedRoles[role]
	}
	switch {
	case understood && slices.Contains(Roles, role):
		return role, 3
	case understood && role == "" && len(slices.Compact(generic)) == 1 && generic[0] != "zone":
		return generic[0], 1
	case role != "" && role == specificWords[words[0]]:
		return role, 2
	}
	return "", 0
}

// combinedRoles gives the role of a heading that has words of several roles. Each key lists those roles in alphabetical
// order.
var combinedRoles = map[string]string{
	"date time": "time", "date end": "end-date", "end time": "end-time", "end": "end-time", "date end time": "end-time",
	"lat lon": "place", "lat lon place": "place", "place victim": "place", "time zone": "zone",
	"lat place": "lat", "lon place": "lon",
}

// Columns maps a table's columns to their roles.
type Columns struct {
	Header    []string
	publisher *publisher     // nil unless the list is a known dataset's export
	byRole    map[string]int // indexes into Header
	byHeading map[string]int // by normalized heading
}

var errNoHeader = errors.New("the header needs the columns time and place (or lat and lon); " +
	"name other headings with --column, such as --column place=HEADING")

// columnsOf assigns roles to a header's columns. `chosen` maps roles to the headings that the user gave with --column;
// an empty heading disables the role.
func columnsOf(header []string, chosen map[string]string) (*Columns, error) {
	c := &Columns{Header: header, byRole: map[string]int{}, byHeading: map[string]int{}}
	for i, heading := range slices.Backward(header) {
		c.byHeading[normalize(heading)] = i
	}
	c.publisher = publisherOf(c)
	c.guess()
	for _, role := range Roles {
		heading, isChosen := chosen[role]
		if !isChosen {
			continue
		}
		delete(c.byRole, role)
		if heading == "" {
			continue
		}
		i, found := c.byHeading[normalize(heading)]
		if !found {
			return nil, fmt.Errorf("--column %s: no column is headed %q", role, heading)
		}
		delete(c.byRole, c.roleAt(i))
		c.byRole[role] = i
	}
	if !c.has("time") && !c.has("date") || !c.has("place") && !(c.has("lat") && c.has("lon")) {
		return nil, errNoHeader
	}
	return c, nil
}

func (c *Columns) guess() {
	scores := map[string]int{}
	for i, heading := range c.Header {
		role, score := roleOf(heading)
		if c.publisher != nil {
			role, score = c.publisher.roles[normalize(heading)], 1
		}
		if role != "" && score > scores[role] {
			c.byRole[role], scores[role] = i, score
		}
	}
	if c.has("date") && normalize(c.cell(c.Header, "time")) == "timestamp" {
		delete(c.byRole, "time") // beside a date column, "timestamp" is the time of data entry, not of the event
	}
}

func (c *Columns) has(role string) bool {
	_, ok := c.byRole[role]
	return ok
}

func (c *Columns) roleAt(column int) string {
	for role, i := range c.byRole {
		if i == column {
			return role
		}
	}
	return ""
}

func cellAt(row []string, index map[string]int, key string) string {
	if i, ok := index[key]; ok && i < len(row) {
		return strings.Join(strings.Fields(row[i]), " ")
	}
	return ""
}

func (c *Columns) cell(row []string, role string) string { return cellAt(row, c.byRole, role) }

// Explain returns lines that give each column's role, and list the ignored columns.
func (c *Columns) Explain() (lines []string) {
	if c.publisher != nil {
		lines = append(lines, c.publisher.about)
	}
	var ignored []string
	used := map[string]bool{}
	for i, heading := range c.Header {
		role := c.roleAt(i)
		if role == "" && c.publisher != nil {
			role = c.publisher.extra[normalize(heading)]
		}
		if role == "" {
			ignored = append(ignored, fmt.Sprintf("%q", heading))
			continue
		}
		used[role] = true
		lines = append(lines, fmt.Sprintf("  %-10s %q", role, heading))
	}
	if ignored != nil {
		lines = append(lines, "Ignored: "+strings.Join(ignored, ", "))
	}
	if !used["kind"] {
		lines = append(lines, "No column names the weapon, so any weapon matches.")
	}
	if !used["accused"] && !used["victim"] {
		lines = append(lines, "No column names the accused: read the party in the column finding.")
	}
	return lines
}
