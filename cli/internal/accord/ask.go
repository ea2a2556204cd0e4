package accord

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/reader"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/testnet/plan"
	"truceline/testnet/whatif"
	"truceline/treaty"
	"truceline/treaty/lint"
)

func askFlags() []ucli.Flag {
	return append([]ucli.Flag{
		term.Text("act", "fire", "`ACT`: fire, presence, movement, flight, crossing, passage, strike, incursion, "+
			"occupation, interference"),
		term.Text("class", "ARTILLERY", "the weapon or vehicle (`CLASS`)"),
		&ucli.UintFlag{Name: "calibre", Usage: "its calibre in `MM`; 0: not known"},
		&ucli.Float64Flag{Name: "lat", Usage: "latitude in `DEGREES`"},
		&ucli.Float64Flag{Name: "lon", Usage: "longitude in `DEGREES`"},
		term.Text("lands", "", "`LAT,LON` where the round lands, which decides a clause on a protected zone; "+
			"with --triggers, where every round lands"),
		term.Text("at", "", "`TIME`, RFC 3339 (default: when the accord is founded)"),
		term.Text("owner", "", "the `PARTY` that owns the vehicle, aircraft, munition or forces"),
		&ucli.BoolFlag{
			Name: "triggers",
			Usage: "show which triggers past verdicts would have met; they come from a node (--from), from files " +
				"after ACCORD, or from a scenario",
		},
		term.Text("scenario", "", "with --triggers: take the events of a `SCENARIO`, a name or a file"),
		&ucli.IntFlag{Name: "limit", Value: 10_000, Usage: "with --triggers: the number of recent verdicts to read"},
	}, reader.Flags(term.JSONFlag())...)
}

// accordAsk prints how the rules judge one act at one place, assuming that every fact about the act is certain. It
// serves drafters of rules, and duty officers who want to understand a verdict.
func accordAsk(c *ucli.Context, r *reader.Reader) error {
	if r.Verifies() && (!c.Bool("triggers") || c.String("scenario") != "" || c.NArg() > 1) {
		return exit.Usagef("--policy and --fingerprint check a ledger: use them with --triggers and --from")
	}
	lands, err := parsePlace(c.String("lands"))
	if err != nil {
		return exit.Usagef("--lands: %w", err)
	}
	if c.Bool("triggers") {
		return accordTriggers(c, r, lands)
	}
	if err := term.ArgCount(c, 1, 1, "one accord file, template or founding document"); err != nil {
		return err
	}
	if !c.IsSet("lat") || !c.IsSet("lon") {
		return exit.Usagef("%s: give --lat and --lon (try: %s --help)", term.Path(c), term.Path(c))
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
		return exit.Usagef("%w", err)
	}
	switch possible := lint.ClassesFor(did.Act); {
	case lands != nil && did.Act != treaty.ActFire:
		return exit.Usagef("--lands is for fire: --lat and --lon give the place of the act %s", did.Act)
	case slices.ContainsFunc(possible, class.Covers):
	case !c.IsSet("class"):
		class = possible[0]
	case !did.Act.NeedsInquiry():
		return exit.Usagef("sensors never give the class %s for the act %s, only %v; for a shell, use --act fire "+
			"with --lands", class, did.Act, possible)
	}
	did.Weapons = whatif.WeaponsOf(did.Act, class, uint32(c.Uint("calibre")))
	known := c.String("owner") == ""
	for x, p := range a.Parties {
		if string(p.Code) == c.String("owner") {
			did.Owner[x], known = treaty.Whole, true
		}
	}
	if !known {
		return exit.Usagef("party %q is not one of the accord's: %s, %s", c.String("owner"), a.Parties[0].Code,
			a.Parties[1].Code)
	}
	charges, steps, err := whatif.Ask(net, place, did, lands)
	if err != nil {
		return exit.BadInput(err)
	}
	if lands == nil && slices.ContainsFunc(charges, func(ch treaty.Charge) bool { return ch.Unproven > 0 }) {
		steps = append(steps, "Add --lands LAT,LON to say where the round lands.")
	}
	if did.Act.NeedsInquiry() {
		steps = append(steps, "Sensors name no party for this act. Only an inquiry can, and --owner assumes its result.")
	}
	return command.Print(c, map[string]any{"charges": charges, "steps": steps}, func() {
		for _, s := range steps {
			term.Printf(c, "%s\n", term.Printable(s))
		}
	})
}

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
		return nil, exit.BadInput(fmt.Errorf("%s: %w", file, err))
	}
	return net, nil
}
