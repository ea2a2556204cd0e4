package accord

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"
	"go.yaml.in/yaml/v3"

	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/internal/packs"
	"truceline/treaty"
)

const defaultPack = "plain"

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

// template returns an editable accord with the zones of the given rule pack. Its places, parties and names are
// fictitious.
func template(pack, name, origin string, exercise bool, watchers []string, now time.Time) ([]byte, error) {
	day := now.UTC().Format(time.DateOnly)
	terms, err := packs.Text(pack, treaty.DefaultRules, day)
	if err != nil {
		return nil, exit.Usagef("%v", err)
	}
	out := fmt.Appendf(nil, `# An accord, to be edited. Members are not here: truceline accord draft takes them from the nations' cards.
# Dates are UTC, or written in full: 2026-11-23T08:00:00Z.

name: %q
# With the accord's digest, this names the ledger. It begins with EXERCISE exactly when exercise is true.
origin: %q
epoch: 1 # of the roster; one more in every accord that changes it
exercise: %t # true: simulated and replayed detections count too, and everything says EXERCISE
founded: %s

parties: # holds: [LATITUDE, LONGITUDE] of a place well behind the party's side of the line; a real accord needs both
  - {code: A, name: Northern side, holds: []}
  - {code: B, name: Southern side, holds: []}

lines:
  - from: %[4]s
    sigma: 20m # how exactly the line is drawn, 1 sigma
    file: line.geojson # a GeoJSON LineString beside this file; or write it here as geometry: {...}

`, name, origin, exercise, day)
	out = slices.Concat(out, terms, []byte(guaranteeTemplate+inquiriesTemplate))
	out = fmt.Appendf(out, watchersTemplate, strings.Join(watchers, ", "))
	return fmt.Appendf(append(out, policyTemplate...), rulesTemplate, treaty.DefaultRules), nil
}

const watchersTemplate = `
# The nations whose sensors count. If the list is empty, up to six members are all watchers.
watchers: [%s]
# The draft divides the line into stretches of at most 50 km. For other watchers in each part, divide it yourself:
# stretches:
#   - {id: west, from_km: 0, to_km: 50, watchers: [AUT, BEL, CZE, DNK], resilience: 1, microphones: 300}
`

const rulesTemplate = `  rules: %d # the version of the tally's rules; every node must support it
  publish: findings # the public gets the verdicts, and not the ledger, which gives sensors away
`

// watchersFlag returns the nations of --watchers.
func watchersFlag(c *ucli.Context) ([]string, error) {
	codes := strings.Fields(strings.ToUpper(strings.ReplaceAll(c.String("watchers"), ",", " ")))
	for _, k := range codes {
		if !treaty.Nation(k).Valid() {
			return nil, exit.Usagef("--watchers: %q is not a nation's code: write them as POL,NOR,TUR,CAN", k)
		}
	}
	return codes, nil
}

const policyTemplate = `
policy:
  window: 2s # detections are sealed together in windows of this length
  grace: 10s # after a window's end, before anything of it is revealed; with less, a nation could copy others' sounds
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
	b, err := template(c.String("pack"), c.String("name"), origin, !c.Bool("real"), watchers, time.Now())
	if err != nil {
		return err
	}
	var doc yaml.Node
	if err := yaml.Unmarshal(b, &doc); err != nil {
		return exit.Usagef("the name or origin cannot be encoded: %w", err)
	}
	if err := term.MakeDir(dir, 0o755); err != nil {
		return err
	}
	for name, b := range map[string][]byte{"accord-template.yaml": b, "line.geojson": []byte(lineTemplate)} {
		if err := term.WriteNew(c, filepath.Join(dir, name), b, 0o644); err != nil {
			return err
		}
	}
	result := map[string]string{
		"template": filepath.Join(dir, "accord-template.yaml"),
		"line":     filepath.Join(dir, "line.geojson"),
	}
	return command.Print(c, result, func() {
		term.Printf(c, "%s\n%s\n", filepath.Join(dir, "accord-template.yaml"), filepath.Join(dir, "line.geojson"))
		if c.Bool("real") {
			term.Note(c, "Replace the example values and fill in `holds`; truceline accord lint lists them.\n")
		}
		term.Note(c, "Edit both, gather the nations' cards, then: truceline accord draft --template %s CARD...\n",
			filepath.Join(dir, "accord-template.yaml"))
	})
}
