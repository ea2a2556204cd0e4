package accord

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/attribution"
	"truceline/cli/internal/accord/internal/plan"
	"truceline/cli/internal/term"
	"truceline/treaty"
)

func askFlags() []ucli.Flag {
	return []ucli.Flag{
		term.Text("act", "fire", "`ACT`: fire, presence, movement, flight, crossing, passage, strike, incursion, "+
			"occupation, interference"),
		term.Text("class", "ARTILLERY", "the weapon or vehicle (`CLASS`)"),
		&ucli.UintFlag{Name: "calibre", Usage: "its calibre in `MM`; 0: not known"},
		&ucli.Float64Flag{Name: "lat", Usage: "latitude in `DEGREES`"},
		&ucli.Float64Flag{Name: "lon", Usage: "longitude in `DEGREES`"},
		term.Text("at", "", "`TIME`, RFC 3339 (default: when the accord is founded)"),
		term.Text("owner", "", "the `PARTY` that owns the vehicle, aircraft, munition or forces"),
		&ucli.BoolFlag{
			Name: "triggers",
			Usage: "show which triggers past verdicts would have met; they come from a node, from files after " +
				"ACCORD, or from a scenario",
		},
		term.Text("scenario", "", "with --triggers: take the events of a `SCENARIO`, a name or a file"),
		term.Text("from", "http://127.0.0.1:8701", "with --triggers: `URL` of any node's public API"),
		&ucli.IntFlag{Name: "limit", Value: 10_000, Usage: "with --triggers: the number of recent verdicts to read"},
		term.JSONFlag(),
	}
}

// accordAsk prints how the rules judge one act at one place, assuming that every fact about the act is certain. It
// serves drafters of rules, and duty officers who want to understand a verdict.
func accordAsk(c *ucli.Context) error {
	if c.Bool("triggers") {
		return accordTriggers(c)
	}
	if err := term.ArgCount(c, 1, 1, "one accord file, template or founding document"); err != nil {
		return err
	}
	if !c.IsSet("lat") || !c.IsSet("lon") {
		return term.Usagef("%s: give --lat and --lon (try: %s --help)", term.Path(c), term.Path(c))
	}
	net, err := networkOfTerms(c.Args().First())
	if err != nil {
		return err
	}
	a := net.Accord
	did := treaty.Conduct{Time: a.Founded}
	var class treaty.EventClass
	err = errors.Join(did.Act.UnmarshalText([]byte(c.String("act"))),
		class.UnmarshalText([]byte(strings.ToUpper(c.String("class")))))
	if s := c.String("at"); s != "" {
		at, e := time.Parse(time.RFC3339Nano, s)
		did.Time, err = treaty.TimeOf(at), errors.Join(err, e)
	}
	place := treaty.Position{
		LatE7: int64(math.Round(c.Float64("lat") * 1e7)),
		LonE7: int64(math.Round(c.Float64("lon") * 1e7)),
	}
	if err = errors.Join(err, place.Check()); err != nil {
		return term.Usagef("%w", err)
	}
	if did.Act.NeedsInquiry() && !c.IsSet("class") {
		class = treaty.ClassVehicle
	}
	weapons := weaponsOf(did.Act, class)
	for i, k := range weapons {
		odds := treaty.Whole / treaty.PPB(len(weapons))
		if i == 0 {
			odds = treaty.Whole - odds*treaty.PPB(len(weapons)-1)
		}
		did.Weapons = append(did.Weapons,
			treaty.Hypothesis{Class: k, Odds: odds, FromMm: uint32(c.Uint("calibre")), ToMm: uint32(c.Uint("calibre"))})
	}
	known := c.String("owner") == ""
	for x, p := range a.Parties {
		if string(p.Code) == c.String("owner") {
			did.Owner[x], known = treaty.Whole, true
		}
	}
	if !known {
		return term.Usagef("party %q is not one of the accord's: %s, %s", c.String("owner"), a.Parties[0].Code,
			a.Parties[1].Code)
	}
	j, err := attribution.New(attribution.Config{Net: net})
	if err != nil {
		return term.BadInput(err)
	}
	charges, steps := j.Ask(place, did, noNotices())
	if did.Act.NeedsInquiry() {
		steps = append(steps, "Sensors name no party for this act. Only an inquiry can, and --owner assumes its result.")
	}
	if c.Bool("json") {
		return term.PrintJSON(c, map[string]any{"charges": charges, "steps": steps})
	}
	for _, s := range steps {
		term.Printf(c, "%s\n", term.Printable(s))
	}
	return nil
}

// noNotices returns a docket in which no notice was filed, and none can arrive any more.
func noNotices() *treaty.Docket { return &treaty.Docket{Through: math.MaxInt64} }

// networkOfTerms reads a template, a draft or a founding document. A template gets placeholder members.
func networkOfTerms(file string) (*treaty.Network, error) {
	a, err := readTerms(file)
	if err != nil {
		return nil, err
	}
	if len(a.Members) == 0 {
		var more []treaty.Nation
		for i := len(plan.StandIns(a, nil)); i < treaty.MinNations; i++ {
			more = append(more, treaty.Nation(fmt.Sprintf("XX%c", 'A'+i)))
		}
		a.Members = plan.StandIns(a, more)
	}
	net, err := treaty.NewNetwork(a)
	if err := errors.Join(a.CheckRules(), err); err != nil {
		return nil, term.BadInput(fmt.Errorf("%s: %w", file, err))
	}
	return net, nil
}

// weaponsOf returns the weapon classes that a verdict's class may stand for. A verdict on fire has the class LAUNCH if
// the evidence did not identify the kind of heavy weapon (attribution/weapon/classes.go). A node then tests the clauses
// against each kind of heavy weapon, so `accord ask` must do the same.
func weaponsOf(act treaty.Act, class treaty.EventClass) []treaty.EventClass {
	if act == treaty.ActFire && class == treaty.ClassLaunch {
		return []treaty.EventClass{treaty.ClassArtillery, treaty.ClassMortar, treaty.ClassRocketArtillery}
	}
	return []treaty.EventClass{class}
}
