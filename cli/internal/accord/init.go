package accord

import (
	"bytes"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"
	"gopkg.in/yaml.v3"

	"truceline/cli/internal/term"
	"truceline/internal/packs"
	"truceline/treaty"
)

const defaultPack = "plain"

// features are the optional parts of a template.
type features struct {
	exercise, flights, inquiries bool
	watchers                     []string
}

const guaranteeTemplate = `# guarantee: >- # the treaty's own words, which a consultation's page quotes
#   The guarantors shall restore their sanctions against the party in breach within ten days.
`

const inquiriesTemplate = `
inquiries: # questions that the nations' officers decide on exhibits, such as satellite scenes and wreckage
  hearing: 24h # no breach is found before the accused has had this long to reply
  within: 30d # an inquiry without a verdict then lapses
  sources: 2 # a breach rests on the files of this many nations
  urgent_hearing: 1h # the hearing after a major incursion
`

// defaultInquiries are the terms in a template whose drafter has not asked for inquiries, but whose clauses need them.
const defaultInquiries = "inquiries: {hearing: 24h, urgent_hearing: 1h, within: 30d, sources: 2} " +
	"# for clauses G1 to G3; a section of your own replaces this line"

// preferOwnInquiries blanks defaultInquiries in a template to which the drafter has added other terms for inquiries.
func preferOwnInquiries(template []byte) []byte {
	if bytes.Count(template, []byte("\ninquiries:")) < 2 {
		return template
	}
	return bytes.Replace(template, []byte("\n"+defaultInquiries), []byte("\n"), 1)
}

// template returns an editable accord with the rules of the given rule pack (a built-in set of clauses). Its places,
// parties and names are fictitious.
func template(pack, name, origin string, with features, now time.Time) ([]byte, error) {
	exercise, watchers, day := with.exercise, with.watchers, now.UTC().Format(time.DateOnly)
	flights := with.flights || len(watchers) > 0
	rules, err := packs.Text(pack, flights, treaty.DefaultRules, day)
	if err != nil {
		return nil, term.Usagef("%v", err)
	}
	rules = append(rules, guaranteeTemplate...)
	// A party can be presumed to have made a drone strike because of where the drone came from. Only an inquiry can
	// rebut that presumption, so an accord with clauses on flights needs inquiries.
	if with.inquiries || flights {
		rules = append(rules, inquiriesTemplate...)
	} else {
		rules = append(rules, "\n"+defaultInquiries+"\n"...)
	}
	out := fmt.Appendf(nil, `# An accord, to be edited. Members are not here: truceline accord draft takes them from the nations' cards.
# Dates are UTC, or written in full: 2026-11-23T08:00:00Z. Lists may stand in any order, except the two parties.

name: %q
# The ledger's name for observers; never use it for another network. It begins with EXERCISE exactly when exercise is true.
origin: %q
epoch: 1 # of the roster; one more in every accord that changes it
exercise: %t # true: simulated and replayed detections count too, and everything says EXERCISE
founded: %s

parties: # going along the line, the first holds the left of it
  - {code: A, name: Northern side}
  - {code: B, name: Southern side}

lines:
  - from: %[4]s
    sigma: 20m # how exactly the line is drawn, 1 sigma
    file: line.geojson # a GeoJSON LineString beside this file; or write it here as geometry: {...}

`, name, origin, exercise, day)
	out = append(out, rules...)
	out = append(out, stretchesTemplate(watchers)...)
	out = append(out, policyTemplate...)
	const about = "the version of the tally's rules; every node must support it"
	out = fmt.Appendf(out, "  rules: %d # %s\n", treaty.DefaultRules, about)
	off := "# "
	// Publish only the findings, except in an exercise without --inquiries or clauses on flights. Such an exercise shows
	// its whole ledger, so that its users can learn from it.
	if flights || with.inquiries || !exercise {
		off = ""
	}
	return fmt.Appendf(out, "  %spublish: findings # the public gets the verdicts, and not the ledger, "+
		"which gives sensors away\n", off), nil
}

// stretchesTemplate divides the template's line into equal stretches. Without watchers it shows some in comments.
func stretchesTemplate(watchers []string) []byte {
	const lineKm = 150
	off, ids := "", []string{"west", "centre", "east"} // the trigger for an offensive needs three
	if len(watchers) == 0 {
		off, watchers = "# ", []string{"AUT", "BEL", "CZE", "DNK"}
	}
	out := []byte(`
# Parts of the line, along it from its beginning. Without watchers, any nation that claims a sensor counts there.
# truceline accord lint says what the watchers withstand.
stretches:
`)
	keys := []string{
		"watchers: [" + strings.Join(watchers, ", ") +
			"] # only their evidence counts here, and their neighbours' as far as they hear",
		"resilience: 1 # e: how many of them may lie; it takes 2e+2 watchers",
		"microphones: 300 # of all watchers together; evidence quotas follow it",
	}
	for i, id := range ids {
		km := lineKm / len(ids)
		out = fmt.Appendf(out, "  - id: %s\n    from_km: %d\n    to_km: %d\n", id, i*km, (i+1)*km)
		for _, key := range keys {
			if i > 0 {
				key, _, _ = strings.Cut(key, " #")
			}
			out = fmt.Appendf(out, "    %s%s\n", off, key)
		}
	}
	return out
}

// watchersFlag returns the nations of --watchers.
func watchersFlag(c *ucli.Context) ([]string, error) {
	codes := strings.Fields(strings.ToUpper(strings.ReplaceAll(c.String("watchers"), ",", " ")))
	for _, k := range codes {
		if !treaty.Nation(k).Valid() {
			return nil, term.Usagef("--watchers: %q is not a nation's code: write them as POL,NOR,TUR,CAN", k)
		}
	}
	return codes, nil
}

const policyTemplate = `
policy:
  window: 2s # detections are sealed together in windows of this length
  grace: 2s # after a window's end, before anything of it is revealed
  heartbeat: 1m # every nation signs its time at least this often
  deadline: 2m # from an incident to INCONCLUSIVE, when no quorum agrees
  horizon: 2h # how long later evidence may amend a verdict
  min_likelihood: 95%
  min_factor: 90%
  guard: 0.5% # nearer to a threshold than this: INCONCLUSIVE
  one_modality_nations: 3 # independent nations needed when all evidence is of one kind
  # p_wave: 6.5km # how far seismic waves go in a second: ask a geological survey for the region's
  # s_wave: 3.75km
`

const lineTemplate = `{
  "type": "LineString",
  "coordinates": [
    [37.0, 48.0],
    [37.8, 48.02],
    [39.0, 48.0]
  ]
}
`

func accordInit(c *ucli.Context) error {
	dir, origin := c.String("dir"), c.String("origin")
	if !c.Bool("real") {
		origin = "EXERCISE." + origin
	}
	watchers, err := watchersFlag(c)
	if err != nil {
		return err
	}
	with := features{
		exercise: !c.Bool("real"), flights: c.Bool("flights"), inquiries: c.Bool("inquiries"), watchers: watchers,
	}
	b, err := template(c.String("pack"), c.String("name"), origin, with, time.Now())
	if err != nil {
		return err
	}
	var doc yaml.Node
	if err := yaml.Unmarshal(b, &doc); err != nil {
		return term.Usagef("the name or origin cannot be encoded: %w", err)
	}
	if err := term.MakeDir(dir, 0o755); err != nil {
		return err
	}
	for name, b := range map[string][]byte{"accord-template.yaml": b, "line.geojson": []byte(lineTemplate)} {
		if err := term.WriteNew(c, filepath.Join(dir, name), b, 0o644); err != nil {
			return err
		}
	}
	if c.Bool("json") {
		return term.PrintJSON(c, map[string]string{
			"template": filepath.Join(dir, "accord-template.yaml"),
			"line":     filepath.Join(dir, "line.geojson"),
		})
	}
	term.Printf(c, "%s\n%s\n", filepath.Join(dir, "accord-template.yaml"), filepath.Join(dir, "line.geojson"))
	if !with.exercise {
		term.Note(c, "Replace the example values, which truceline accord lint lists.\n")
	}
	term.Note(c, "Edit both, gather the nations' cards, then: truceline accord draft --template %s CARD...\n",
		filepath.Join(dir, "accord-template.yaml"))
	return nil
}
