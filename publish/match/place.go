package match

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"truceline/internal/messages"
	"truceline/publish/gazetteer"
	"truceline/publish/maps/svgmap"
	"truceline/treaty"
)

// Place is a place that an allegation may mean.
type Place struct {
	Position treaty.Position
	Name     string // with the raion (district) and the settlement's code; empty for coordinates

	mention int // the number of the name in the allegation that may mean this place; places of the same name share it
}

const (
	// frontMm is the distance from the line within which a settlement is preferred to more distant ones of the same
	// name.
	frontMm = 30_000_000
	// cityPeople is the population from which a town is a likely target, however far it is from the line.
	cityPeople = 50_000
	// theatreKm is the distance from the line beyond which settlements are ignored. It excludes towns of the same name
	// in other parts of the world.
	theatreKm = 3000
)

var (
	settlementWords = regexp.MustCompile(`(?i)^(?:near )?(?:(?:н\. ?п|с|м|г|п|пос|смт|пгт)\. ?|` +
		`(?:нп|смт|пгт|село|селище|с-ще|місто|город|пос[её]лок|(?:village|town|city) of) )?| (?:village|town|city)$`)
	regionWords = [...]*regexp.Regexp{
		gazetteer.Oblast: regexp.MustCompile(`(?i) (?:oblast'?|region|province|област[ьіи]|обл\.?)$`),
		gazetteer.Raion:  regexp.MustCompile(`(?i) (?:ra[iyj]on|district|район[ау]?|р-н)$`),
	}
	countryName = regexp.MustCompile(`(?i)^(?:ukraine|укра[їи]на)$`)
	// SettlementCode matches the code of a settlement of Ukraine, which identifies it without a name.
	SettlementCode = regexp.MustCompile(`UA\d{10}`)
)

// A resolver finds the settlements of one address.
type resolver struct {
	accord  *treaty.Accord
	list    *gazetteer.List
	address Address
	at      treaty.Time
}

func (r *resolver) regions(m mention) (regions regionFilter) {
	if SettlementCode.MatchString(m.name) {
		return regions
	}
	regions.add(r.address.Oblast, gazetteer.Oblast)
	regions.add(r.address.Raion, gazetteer.Raion)
	for _, name := range m.regions {
		regions.add(name, gazetteer.Oblast, gazetteer.Raion)
	}
	return regions
}

// towns returns the settlements that `lookup` finds for a mentioned name, limited to the regions that the address
// gives.
func (r *resolver) towns(m mention, lookup func(name string) []*gazetteer.Town) []*gazetteer.Town {
	regions := r.regions(m)
	return filter(lookup(m.name), func(t *gazetteer.Town) bool {
		return regions.contains(t) && kmBetween(positionOf(t), r.accord.Lines[0].Vertices[0]) < theatreKm
	})
}

// resolve returns the settlements that one name may mean, and notes on its assumptions.
func (r *resolver) resolve(m mention) ([]Place, []Note, error) {
	regions := r.regions(m)
	likely := func(t *gazetteer.Town) bool {
		mm, _ := r.accord.FromLine(positionOf(t), max(r.at, r.accord.Founded))
		return mm <= frontMm || t.People >= cityPeople
	}
	exact := r.towns(m, r.list.Named)
	towns := exact
	if !slices.ContainsFunc(exact, func(t *gazetteer.Town) bool { return t.Code != "" || likely(t) }) {
		towns = slices.Concat(exact, r.towns(m, r.list.Similar))
	}
	if len(towns) == 0 {
		return nil, nil, fmt.Errorf("no settlement is named %q%s: check the spelling, or use latitude and longitude",
			m.name, regions.text)
	}
	var notes []Note
	for _, region := range regions.unknown {
		notes = append(notes, Note{"region", messages.Args{"name": region}})
	}
	// Among towns of the same name, keep only the likely targets: cities, and towns near the line. Keep all if the
	// address names an unknown region, which might contain one of the other towns.
	if kept := filter(towns, likely); len(kept) > 0 && len(kept) < len(towns) && regions.unknown == nil {
		notes = append(notes, Note{"namesakes", messages.Args{"n": len(towns) - len(kept)}})
		towns = kept
	}
	places := make([]Place, len(towns))
	for i, t := range towns {
		places[i] = Place{Position: positionOf(t), Name: fmt.Sprintf("%s (%.3f, %.3f)", t.Name, t.Lat, t.Lon)}
		if t.Raion != "" {
			places[i].Name = fmt.Sprintf("%s (%s raion, %s)", t.Name, t.Raion, t.Code)
		}
	}
	if !slices.Contains(exact, towns[0]) {
		notes = append(notes, Note{kind: "spelling"})
	}
	return places, notes, nil
}

func positionOf(t *gazetteer.Town) treaty.Position { return svgmap.Degrees(t.Lat, t.Lon) }

func filter(towns []*gazetteer.Town, keep func(*gazetteer.Town) bool) []*gazetteer.Town {
	return slices.DeleteFunc(slices.Clone(towns), func(t *gazetteer.Town) bool { return !keep(t) })
}

// regionFilter selects the towns that lie in every region that an address names.
type regionFilter struct {
	codes   [][]string // for each region, the codes that its name may mean
	abroad  bool       // the address names an oblast (province) that is not in Ukraine
	unknown []string
	text    string // for messages
}

// add adds a region whose name is looked up at the given administrative levels. A word such as "oblast" in the name
// overrides those levels.
func (f *regionFilter) add(name string, levels ...gazetteer.Level) {
	name = strings.TrimSpace(name)
	if strings.Trim(name, "-–?") == "" || countryName.MatchString(name) {
		return
	}
	f.text += fmt.Sprintf(" in %q", name)
	for level, word := range regionWords {
		if word.MatchString(name) {
			name = strings.TrimSuffix(word.ReplaceAllString(name, ""), "ого") // the ending of a raion's genitive
			levels = []gazetteer.Level{gazetteer.Level(level)}
		}
	}
	var codes []string
	for _, level := range levels {
		codes = append(codes, gazetteer.Regions(level, name)...)
	}
	if codes != nil {
		f.codes = append(f.codes, codes)
		return
	}
	f.unknown = append(f.unknown, name)
	f.abroad = f.abroad || !slices.Contains(levels, gazetteer.Raion)
}

func (f *regionFilter) contains(t *gazetteer.Town) bool {
	for _, codes := range f.codes {
		if !slices.ContainsFunc(codes, func(code string) bool { return strings.HasPrefix(t.Code, code) }) {
			return false
		}
	}
	return !f.abroad || t.Code == ""
}
