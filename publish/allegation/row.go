package allegation

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"truceline/internal/localtime"
	"truceline/internal/messages"
	"truceline/publish/gazetteer"
	"truceline/publish/match"
	"truceline/sensorio/observer"
	"truceline/treaty"
)

// Reader turns the rows of a table into allegations.
type Reader struct {
	*Table
	Accord  *treaty.Accord
	Places  *gazetteer.List         // nil for the built-in names
	Zone    localtime.Zone          // the default time zone, where the list states none
	Aliases map[string]treaty.Party // further names of the parties
	Order   DateOrder               // 0 infers it from the list's dates

	dates    *dateConventions
	parties  map[string]treaty.Party
	resolved map[addressOnDay]resolution
	zones    map[string]localtime.Zone
}

// Errors for well-formed rows that cannot be compared with verdicts.
var (
	ErrRegionOnly = errors.New("the list knows only the region, and its coordinates stand for all of it")
	ErrOutOfScope = errors.New("the event is neither fire nor a strike")
)

// fields holds a row's text, keyed by the role of each column. It also holds the adjustments that the conventions of
// the list's publisher require.
type fields struct {
	text                   map[string]string
	regionOnly, outOfScope bool
	reportDelay            time.Duration // how long before the stated time the event may have been
	midnightIsUnknown      bool
	notes                  []string
}

func (f *fields) note(text string) { f.notes = append(f.notes, text) }

// Allegation parses a row. `notes` describes any assumptions made, and any text that was not used.
func (r *Reader) Allegation(row Row) (a *match.Allegation, notes []string, err error) {
	f := &fields{text: map[string]string{}}
	for role := range r.byRole {
		f.text[role] = r.cell(row.Cells, role)
	}
	if r.publisher != nil {
		r.publisher.adjust(f, func(heading string) string { return cellAt(row.Cells, r.byHeading, heading) })
	}
	switch {
	case row.Err != nil:
		return nil, nil, row.Err
	case f.outOfScope:
		return nil, nil, ErrOutOfScope
	case f.regionOnly:
		return nil, nil, ErrRegionOnly
	}
	a = new(match.Allegation)
	var errTime, errPlace, errKind, errParty error
	a.From, a.Until, errTime = r.period(f)
	a.Places, errPlace = r.places(f, a.From)
	a.Kinds, errKind = kindsOf(f)
	if a.Accused, errParty = r.accused(f); a.Accused == "" {
		f.note("no accused party was read, so the party was not compared")
	}
	return a, f.notes, cmp.Or(errTime, errPlace, errKind, errParty)
}

type addressOnDay struct {
	match.Address
	day treaty.Time
}

type resolution struct {
	places []match.Place
	notes  []match.Note
	err    error
}

func (r *Reader) places(f *fields, at treaty.Time) ([]match.Place, error) {
	name := f.text["place"]
	if lat, lon := f.text["lat"], f.text["lon"]; lat != "" || lon != "" {
		p, err := observer.ParsePlace(strings.ReplaceAll(lat, ",", ".") + "," + strings.ReplaceAll(lon, ",", "."))
		return []match.Place{{Position: p}}, err
	}
	if strings.ContainsAny(name, "0123456789") && !match.SettlementCode.MatchString(name) {
		p, err := observer.ParsePlace(name)
		return []match.Place{{Position: p}}, err
	}
	key := addressOnDay{match.Address{Name: name, Raion: f.text["raion"], Oblast: f.text["oblast"]}, treaty.DayOf(at)}
	found, known := r.resolved[key]
	if !known {
		found.places, found.notes, found.err = match.Resolve(r.Accord, r.Places, key.Address, at)
		if r.resolved == nil {
			r.resolved = map[addressOnDay]resolution{}
		}
		r.resolved[key] = found
	}
	f.notes = append(f.notes, match.English(found.notes)...)
	return found.places, found.err
}

// accused returns the party that a row accuses, which is the victim's opponent if it names only a victim.
func (r *Reader) accused(f *fields) (treaty.Party, error) {
	accused, err := r.party(f.text["accused"])
	if err != nil {
		return "", err
	}
	victim, err := r.party(f.text["victim"])
	switch {
	case err != nil:
		f.note(fmt.Sprintf("the victim %q is not a party, and was not used", f.text["victim"]))
	case victim != "" && victim == accused:
		return "", fmt.Errorf("%s is both the accused and the victim: check the columns", victim)
	case victim != "":
		accused = r.Accord.Parties[1-r.Accord.Party(victim)].Code
	}
	return accused, nil
}

var (
	unknownActor = regexp.MustCompile(`^(?:$|n ?a$|unknown|unidentified|невідом|неизвест|inconnu|unbekannt|nieznan)`)
	// stateOrgan matches words such as "army of" before or after a state's name. They are stripped, because the phrase
	// still means that state. Other words are kept: "Freedom of Northland Legion" may be Northland's enemy.
	stateOrgan = regexp.MustCompile(`^(?:(?:(?:military|armed|police) )?forces|army|government) of (?:the )?|` +
		` (?:(?:armed )?forces|army|military|government)$`)
	// regimeYears matches the years and the unit that the ACLED conflict dataset appends to the name of a state's
	// forces.
	regimeYears = regexp.MustCompile(`\(\d{4}-.*`)
)

func (r *Reader) party(text string) (treaty.Party, error) {
	if party, known := r.parties[text]; known {
		return party, nil
	}
	party, err := r.findParty(text)
	if r.parties == nil {
		r.parties = map[string]treaty.Party{}
	}
	if err == nil {
		r.parties[text] = party
	}
	return party, err
}

func (r *Reader) findParty(text string) (treaty.Party, error) {
	whole := normalize(text)
	state := stateOrgan.ReplaceAllString(normalize(regimeYears.ReplaceAllString(text, "")), "")
	for _, p := range r.Accord.Parties {
		names := []string{string(p.Code), p.Name, p.Name + " " + string(p.Code)}
		for _, l := range messages.Languages() {
			names = append(names, r.Accord.PartyName(l.Code, p.Code))
		}
		for alias, code := range r.Aliases {
			if code == p.Code {
				names = append(names, alias)
			}
		}
		matches := func(name string) bool { return slices.Contains([]string{whole, state}, normalize(name)) }
		if state != "" && slices.ContainsFunc(names, matches) {
			return p.Code, nil
		}
	}
	if unknownActor.MatchString(whole) {
		return "", nil
	}
	a, b := r.Accord.Parties[0], r.Accord.Parties[1]
	return "", fmt.Errorf("%q is not a party of the accord: use %s (%s) or %s (%s), or --party %q",
		text, a.Code, a.Name, b.Code, b.Name, "CODE="+state)
}
