package match

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"truceline/internal/messages"
	"truceline/publish/gazetteer"
	"truceline/treaty"
)

// Address is a settlement's name as it appears in a list of allegations. Name may also contain regions, after commas or
// in brackets, and further settlements.
type Address struct{ Name, Raion, Oblast string }

// addressPart matches a text in brackets, or a separator of names.
var addressPart = regexp.MustCompile(`(?i)\([^)]*\)?|[,;/&+]| (?:and|та|і|й|и|et|und|oraz) `)

// A mention is one settlement of an address, with the regions that follow its name.
type mention struct {
	name    string
	regions []string
	// mayBeRegion marks the name of a city that follows a comma. Such a name may mean the city itself, or the region in
	// which the previous settlement lies.
	mayBeRegion bool
	// seats holds those of the regions that are written like their main town, without a word such as "raion".
	seats []mention
}

// Resolve returns the settlements that an address may mean, and notes on each assumption that it made.
func Resolve(accord *treaty.Accord, list *gazetteer.List, address Address, at treaty.Time) ([]Place, []Note, error) {
	r := resolver{accord, list, address, at}
	mentions := r.mentions()
	var all, previous []Place
	var notes []Note
	for i, m := range mentions {
		places, more, err := r.resolve(m)
		if err != nil {
			return nil, nil, err
		}
		candidates := slices.Clone(places)
		if m.mayBeRegion {
			candidates = append(candidates, previous...)
			more = append(more, Note{"second", messages.Args{"name": m.name}})
		}
		for _, p := range candidates {
			p.mention = i
			all = append(all, p)
		}
		notes, previous = append(notes, more...), places
	}
	if len(mentions) > 1 {
		notes = append(notes, Note{"several", messages.Args{"a": len(mentions)}})
	}
	return all, notes, nil
}

// mentions splits the address into settlements.
func (r *resolver) mentions() (mentions []mention) {
	// Ukrainian settlement codes identify places exactly, so use only the codes if the text has any.
	text := strings.ReplaceAll(r.address.Name, "\u00a0", " ")
	for _, code := range SettlementCode.FindAllString(text, -1) {
		mentions = append(mentions, mention{name: code})
	}
	if mentions != nil {
		return mentions
	}
	if len(r.list.Named(text)) > 0 { // try the whole text before splitting it, because a name may contain a separator
		return []mention{{name: text}}
	}
	separator, start := "", 0
	for _, span := range append(addressPart.FindAllStringIndex(text, -1), []int{len(text), len(text)}) {
		mentions = r.addPart(mentions, strings.TrimSpace(text[start:span[0]]), separator)
		separator, start = text[span[0]:span[1]], span[1]
		if inner, ok := strings.CutPrefix(separator, "("); ok {
			last := &mentions[len(mentions)-1]
			last.regions = append(last.regions, strings.Split(strings.TrimSuffix(inner, ")"), ",")...)
			separator = ","
		}
	}
	return withSeats(mentions, strings.ContainsAny(text, ";/"))
}

// withSeats adds the towns that were read as regions, if the address is a list of places and not one of settlements
// with their regions. Such a name stays ambiguous if it is an oblast's, or if the list is not separated by commas.
func withSeats(mentions []mention, otherSeparator bool) (all []mention) {
	if !slices.ContainsFunc(mentions, func(m mention) bool { return len(m.regions) == 0 }) {
		return mentions
	}
	for _, m := range mentions {
		all = append(all, m)
		for _, seat := range m.seats {
			seat.mayBeRegion = otherSeparator || len(gazetteer.Regions(gazetteer.Oblast, seat.name)) > 0
			all = append(all, seat)
		}
	}
	return all
}

// addPart adds the text after a separator to the mentions, either as a further settlement or as a region of the
// previous settlement.
func (r *resolver) addPart(mentions []mention, part, separator string) []mention {
	next := r.withRegions(settlementWords.ReplaceAllString(part, ""))
	switch {
	case mentions == nil:
		return []mention{next}
	case part == "":
		return mentions
	}
	last := &mentions[len(mentions)-1]
	towns := slices.Concat(r.towns(next, r.list.Named), r.towns(next, r.list.Similar))
	isRegion := countryName.MatchString(part) ||
		slices.ContainsFunc(regionWords[:], func(word *regexp.Regexp) bool { return word.MatchString(part) })
	isRegion = isRegion && next.regions == nil
	if bare := separator == "," && next.name == part; bare && !isRegion {
		isRegion = len(towns) == 0 || r.liesIn(*last, part)
		next.mayBeRegion = slices.ContainsFunc(towns, func(t *gazetteer.Town) bool { return t.People >= cityPeople })
		if seat := (mention{name: part, regions: []string{part}}); isRegion && len(r.towns(seat, r.list.Named)) > 0 {
			last.seats = append(last.seats, seat)
		}
	}
	if isRegion {
		last.regions = append(last.regions, part)
		return mentions
	}
	return append(mentions, next)
}

// withRegions reads a text such as "Robotyne Zaporizhzhia oblast", in which no comma precedes the settlement's regions.
// Any other text is a name.
func (r *resolver) withRegions(text string) mention {
	const maxWords = 8 // each further word doubles the ways to split the text
	whole, parts := mention{name: text}, strings.Fields(text)
	if len(parts) < 2 || len(parts) > maxWords || r.exists(whole) {
		return whole
	}
	for i := len(parts) - 1; i > 0; i-- {
		var region regionFilter
		name := strings.Join(parts[i:], " ")
		if region.add(name, gazetteer.Oblast, gazetteer.Raion); region.codes == nil {
			continue
		}
		m := r.withRegions(strings.Join(parts[:i], " "))
		if m.regions = append(m.regions, name); r.exists(m) {
			return m
		}
	}
	return whole
}

// exists reports whether a mention means any settlement.
func (r *resolver) exists(m mention) bool {
	return len(r.towns(m, r.list.Named)) > 0 || len(r.towns(m, r.list.Similar)) > 0
}

// liesIn reports whether `region` is a known raion (district) or oblast (province) that contains a settlement of the
// mentioned name.
func (r *resolver) liesIn(m mention, region string) bool {
	m.regions = append(slices.Clone(m.regions), region)
	known := cmp.Or(len(gazetteer.Regions(gazetteer.Oblast, region)), len(gazetteer.Regions(gazetteer.Raion, region)))
	return known > 0 && r.exists(m)
}

// Names returns the names of the settlements that an allegation may mean.
func (a *Allegation) Names() (names []string) {
	for _, p := range a.Places {
		if p.Name != "" && !slices.Contains(names, p.Name) {
			names = append(names, p.Name)
		}
	}
	return names
}

// HasNamesakes reports whether one of the allegation's names may mean several settlements.
func (a *Allegation) HasNamesakes() bool { return len(a.byMention()) < len(a.Places) }

// byMention groups the allegation's places by the name in the allegation from which they came. A group has several
// places if its name is ambiguous.
func (a *Allegation) byMention() (groups [][]Place) {
	start := 0
	for i := range a.Places {
		if i+1 == len(a.Places) || a.Places[i+1].mention != a.Places[i].mention {
			groups, start = append(groups, a.Places[start:i+1]), i+1
		}
	}
	return groups
}
