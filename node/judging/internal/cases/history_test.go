package cases

import (
	"cmp"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"truceline/attribution"
	found "truceline/attribution/event"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch any change to a rule of the package comment. testdata/README explains the language.
func TestHistories(t *testing.T) {
	datadriven.Walk(t, filepath.Join("testdata", "histories"), func(t *testing.T, path string) {
		var w *world
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			var out strings.Builder
			for line := range strings.SplitSeq(d.Input, "\n") {
				text, batched := strings.CutSuffix(line, " &")
				c := parse(text)
				if c.verb == "network" {
					w = network(t, c)
				} else {
					w.do(c)
				}
				if !batched {
					w.settle()
				}
				fmt.Fprintf(&out, "> %s\n%s", line, w.out.String())
				w.out.Reset()
			}
			return out.String()
		})
	})
}

// command is one line of a history.
type command struct {
	verb    string
	args    []string
	options map[string]string
}

func parse(line string) command {
	fields := strings.Fields(line)
	c := command{verb: fields[0], options: map[string]string{}}
	for _, f := range fields[1:] {
		if key, value, ok := strings.Cut(f, "="); ok {
			c.options[key] = value
		} else {
			c.args = append(c.args, f)
		}
	}
	return c
}

func (c command) has(flag string) bool { return slices.Contains(c.args, flag) }

func (c command) duration(key, otherwise string) time.Duration {
	return must(time.ParseDuration(cmp.Or(c.options[key], otherwise)))
}

func (c command) number(key, otherwise string) int64 {
	return must(strconv.ParseInt(cmp.Or(c.options[key], otherwise), 10, 64))
}

func network(t *testing.T, c command) *world {
	fix := treatytest.NewWith(int(c.number("n", "4")), func(a *treaty.Accord) {
		a.Policy.Rules = 1
		if c.has("notices") {
			a.Clauses[0].Exceptions = []treaty.Exception{{Kind: treaty.ExceptReturnFire, AfterNs: int64(time.Minute)}}
		}
		if c.has("flights") {
			a.Policy.Rules = 2
			a.Clauses = []treaty.Clause{{ID: "1", Text: "No flights.", Act: treaty.ActPassage, From: a.Founded}}
		}
		if c.has("ground") {
			a.Policy.Rules = 5
			a.Clauses = append(a.Clauses,
				treaty.Clause{ID: "2", Text: "No incursion.", Act: treaty.ActIncursion, From: a.Founded})
		}
		if c.options["rules"] != "" {
			a.Policy.Rules = uint32(c.number("rules", ""))
		}
		if c.has("tanks") {
			a.Clauses = []treaty.Clause{{
				ID: "1", Text: "No tanks.", Act: treaty.ActPresence, Classes: []treaty.EventClass{treaty.ClassTank},
				WithinMm: 1e6, Severity: 1, From: a.Founded,
			}}
		}
	})
	w := newWorld(t, fix, c.duration("stagger", "0s"))
	w.allStates = c.has("states")
	if c.options["begins"] != "" {
		w.term.Begin.Time = start.Add(c.duration("begins", ""))
	}
	if c.options["ends"] != "" {
		w.term.End.Time = start.Add(c.duration("ends", ""))
	}
	return w
}

func (w *world) do(c command) {
	arg := func(i int) time.Duration { return must(time.ParseDuration(c.args[i])) }
	switch c.verb {
	case "event", "lose":
		w.events = slices.DeleteFunc(w.events, func(e scriptedEvent) bool { return e.name == c.args[0] })
		if c.verb == "event" {
			w.events = append(w.events, w.parseEvent(c))
		}
		slices.SortStableFunc(w.events, func(a, b scriptedEvent) int { return cmp.Compare(a.event.Time, b.event.Time) })
		w.deliverEvents()
	case "count":
		w.count(w.parseCount(c))
	case "search":
		w.pending.until = w.pending.from
		clear(w.asked)
		w.deliverEvents()
	case "searched":
		w.searched = start.Add(arg(0))
	case "backlog":
		w.backlog.from, w.backlog.sealed = start.Add(arg(0)), start.Add(arg(1))
	case "skipped":
		w.givenUp.at, w.givenUp.missing = start.Add(arg(0)), !c.has("arrived")
	case "unsearched":
		w.pending.from, w.pending.until = start.Add(c.duration("from", "-1h")), start.Add(c.duration("until", "1h"))
	case "withhold", "reveal":
		id := w.sealOf[w.nations(c.args[0])[0]]
		seal := w.seals[id]
		seal.Awaited, seal.Backlog = c.verb == "withhold", c.duration("backlog", "0s")
		w.seals[id] = seal
	case "incident":
		w.orderIncident(c)
	case "attest":
		w.orderAttestations(c)
	case "notice":
		for _, k := range w.nations(c.args[0]) {
			party := treaty.Party(cmp.Or(c.options["party"], "A"))
			w.say(k, 0, &treaty.Notice{Kind: treaty.ExceptReturnFire, Party: party, From: start - 1, Until: start + 1})
		}
	case "withdraw":
		id, _, _ := w.tally.Verdict(w.incident(c.args[0]).ID)
		for _, k := range w.nations(c.args[1]) {
			w.say(k, 0, &treaty.Remark{About: id, Text: "It was a quarry.", Withdraws: w.verdicts[id]})
		}
	case "ledger":
		for _, k := range w.fix.Net.Nations() {
			w.say(k, start.Add(arg(0)), &treaty.Remark{Text: "time passes"})
		}
	case "certify":
		w.certify()
	case "rollback":
		w.rollBack()
	case "reorder":
		w.order(w.incident(c.args[0]))
	case "hold", "release":
		w.holding = c.verb == "hold"
	case "second":
		w.secondPending = c.has("running")
	case "queue":
		w.queueFull = c.has("full")
	case "predecessor":
		w.adjacent = &Adjacent{Accord: w.fix.Net.Accord}
		w.step(PredecessorKnown{})
	case "adjacent":
		w.adjacent = &Adjacent{Accord: w.fix.Net.Accord}
	case "horizon":
		w.step(HorizonMoved{start.Add(arg(0))})
	case "behind", "current":
		w.behind = c.verb == "behind"
	case "restart":
		w.restart()
	case "waits":
		waits := w.machine.Waits()
		w.printf("for real time: %v, for ledger time: %v", waits.Soon, waits.LedgerTime)
	case "wait":
		w.wait(arg(0))
	default:
		w.t.Fatalf("unknown command %q", c.verb)
	}
}

// wait advances real time in steps of a second, and prints the time of each step that has an effect.
func (w *world) wait(d time.Duration) {
	var out strings.Builder
	for passed := time.Second; passed <= d; passed += time.Second {
		w.now = w.now.Add(time.Second)
		w.settle()
		if w.out.Len() > 0 {
			fmt.Fprintf(&out, "  after %s\n%s", passed, w.out.String())
			w.out.Reset()
		}
	}
	w.out.WriteString(out.String())
}

// north returns the position at the given distance north of the histories' origin.
func north(metres int64) treaty.Position {
	return treaty.Position{LatE7: 48e7 + metres*90, LonE7: 38e7}
}

// assessment returns an assessment with the finding that a history names.
func assessment(c command, finding string, at treaty.Time, cites treaty.Cites) treaty.Assessment {
	a := NotConfirmed(&treaty.Incident{Time: at, Position: north(c.number("located", c.options["north"])), Cites: cites})
	variance := c.number("error", "20") * c.number("error", "20") * 1e6
	a.Covariance, a.Class, a.Reasons = treaty.Covariance{EE: variance, NN: variance}, treaty.ClassShot, nil
	a.Resilience = uint32(c.number("e", "1"))
	if c.has("passage") || c.has("strike") {
		a.Flight = &treaty.Flight{Act: treaty.ActPassage, Kind: treaty.FlightSmallDrone, CameFrom: "B", Towards: "A"}
		if c.has("strike") {
			a.Flight.Act = treaty.ActStrike
		}
		if c.has("cites-passage") {
			a.Flight.Passage = treaty.Hash{1}
		}
	}
	switch finding {
	case "breach":
		a.Finding, a.Party, a.Clause = treaty.Breach, treaty.Party(cmp.Or(c.options["party"], "B")), "1"
		a.Likelihood = 990_000
	case "no_breach":
		a.Finding = treaty.NoBreach
	case "inconclusive", "nothing", "failure":
		a.Reasons = []treaty.Reason{treaty.ReasonNearThreshold}
	default:
		panic("unknown finding " + finding)
	}
	return a
}

func (w *world) parseEvent(c command) scriptedEvent {
	at, members := start.Add(c.duration("at", "0s")), w.refs(c.args[1])
	finds, dated := cmp.Or(c.options["finds"], "breach"), start.Add(c.duration("dated", at.Sub(start).String()))
	c.options["north"] = cmp.Or(c.options["north"], "0")
	e := event{
		Time: at, TimeSigma: int64(c.duration("sigma", "20ms")), Position: north(c.number("north", "")),
		Members: members, Corroborating: w.refs(c.options["reports"]), ClassGuess: treaty.ClassShot,
		LatestArrival: at.Add(c.duration("heard", "40s")), Score: float64(len(members)),
	}
	for _, r := range members {
		e.Nations = append(e.Nations, w.seals[r.Seal].Nation)
		// Each nation has two sensors, which stand at every event's place.
		d := &treaty.Detection{Sensor: treaty.SensorID(rune('0' + r.Index%2)), Time: treaty.TimeQuantity{Value: dated}}
		if !slices.ContainsFunc(w.evidence, func(x attribution.Evidence) bool { return x.Ref == r }) {
			w.evidence = append(w.evidence, attribution.Evidence{Ref: r, Nation: w.seals[r.Seal].Nation, Detection: d})
		}
	}
	slices.SortStableFunc(w.evidence, func(a, b attribution.Evidence) int {
		return cmp.Compare(a.Detection.Time.Value, b.Detection.Time.Value)
	})
	if c.has("second") {
		e.Absence = new(found.Absence)
	}
	slices.Sort(e.Nations)
	e.Nations = slices.Compact(e.Nations)
	a := assessment(c, finds, dated, treaty.NewCites(slices.Concat(members, e.Corroborating)))
	if list := c.options["cites"]; list != "" {
		a.Cites = treaty.NewCites(w.refs(list))
	}
	switch {
	case c.has("tank"):
		e.Act, e.ClassGuess, a.Class = treaty.ActPresence, treaty.ClassTank, treaty.ClassTank
	case c.has("passage"):
		e.Act = treaty.ActPassage
	case c.has("thunder"):
		e.ClassGuess = treaty.ClassOther
	}
	return scriptedEvent{c.args[0], e, Assessment{
		Assessment: a, NothingToJudge: finds == "nothing", Failed: finds == "failure",
		AwaitsLanding: c.has("mortar"),
	}}
}

func (w *world) orderIncident(c command) {
	in := &treaty.Incident{Class: treaty.ClassOther, Position: north(0), Cites: treaty.NewCites(w.refs(c.args[2]))}
	in.IncursionFrom = treaty.Party(c.options["from"])
	switch at := c.options["at"]; at {
	case "1970":
		in.Time = 1
	case "2262":
		in.Time = math.MaxInt64 - treaty.Time(30*time.Second)
	default:
		in.Time = start.Add(c.duration("at", "0s"))
	}
	if name := c.options["amends"]; name != "" {
		in.Amends = w.incident(name).ID
	}
	r := w.sign(w.nations(c.args[1])[0], 0, in)
	w.incidents, w.names[r.ID] = append(w.incidents, r), c.args[0]
	w.order(r)
}

func (w *world) orderAttestations(c command) {
	r := w.incident(c.args[0])
	cites := r.Incident.Cites
	if list := c.options["cites"]; list != "" {
		cites = treaty.NewCites(w.refs(list))
	}
	c.options["north"] = "0"
	for _, k := range w.nations(c.args[1]) {
		a := new(w.parseCount(c)).Assessment()
		if c.args[2] != "incursion" {
			a = assessment(c, c.args[2], r.Incident.Time, cites)
		}
		w.say(k, 0, &treaty.Attestation{Incident: r.ID, Assessment: a})
	}
}

func (w *world) incident(name string) *treaty.Record {
	i := slices.IndexFunc(w.incidents, func(r *treaty.Record) bool { return w.names[r.ID] == name })
	if i < 0 {
		w.t.Fatalf("there is no incident %s", name)
	}
	return w.incidents[i]
}

// nations parses "b,c".
func (w *world) nations(list string) (ks []treaty.Nation) {
	for name := range strings.SplitSeq(list, ",") {
		ks = append(ks, w.fix.Net.Nations()[name[0]-'a'])
	}
	return ks
}

func (w *world) letter(k treaty.Nation) string {
	return string(rune('a' + slices.Index(w.fix.Net.Nations(), k)))
}

// refs parses "b0-2,c7".
func (w *world) refs(list string) (refs []treaty.Ref) {
	for part := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == ',' }) {
		from, to, _ := strings.Cut(part[1:], "-")
		for i := must(strconv.Atoi(from)); i <= must(strconv.Atoi(cmp.Or(to, from))); i++ {
			refs = append(refs, treaty.Ref{Seal: w.sealOf[w.nations(part)[0]], Index: uint32(i)})
		}
	}
	slices.SortFunc(refs, treaty.Ref.Compare)
	return refs
}

// describeCites is the inverse of refs.
func (w *world) describeCites(cites treaty.Cites) string {
	var parts []string
	for _, k := range w.fix.Net.Nations() {
		at := slices.IndexFunc(cites, func(c treaty.SealCite) bool { return c.Seal == w.sealOf[k] })
		if at < 0 {
			continue
		}
		for rest := cites[at].Indexes; len(rest) > 0; {
			run := 1
			for run < len(rest) && rest[run] == rest[run-1]+1 {
				run++
			}
			part := fmt.Sprint(w.letter(k), rest[0])
			if run > 1 {
				part += fmt.Sprint("-", rest[run-1])
			}
			parts, rest = append(parts, part), rest[run:]
		}
	}
	return strings.Join(parts, ",")
}

func (w *world) describeFacts(d *treaty.LedgerFacts) string {
	var filers []string
	for _, f := range d.Filings {
		filers = append(filers, w.letter(f.Nation))
	}
	if len(filers) == 0 {
		return ""
	}
	return " with the notices of " + strings.Join(filers, ",")
}
