package sensor

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/sensorio/groundradar"
	"truceline/sensorio/inventory"
	"truceline/sensorio/sources"
	"truceline/treaty"
)

// lintView is the result of `sensor lint`.
type lintView struct {
	File     string         `json:"file"`
	Format   string         `json:"format"`
	Good     int            `json:"good"`
	Bad      int            `json:"bad"`
	Kinds    map[string]int `json:"kinds"`
	Modes    map[string]int `json:"modes"`
	Problems []lintProblem  `json:"problems"`
	// PassedOver counts the valid messages that yield no detection, by reason.
	PassedOver []passedFor `json:"passed_over,omitempty"`
	// Unused names the fields that the decoder ignored in messages that did yield detections.
	Unused []string `json:"unused,omitempty"`
	// Warnings describe valid input that will not count as evidence.
	Warnings []string `json:"warnings,omitempty"`
}

type lintProblem struct {
	Line   int    `json:"line,omitempty"`
	Reason string `json:"reason"`
}

// maxProblems limits the problems that a result lists. All are counted.
const maxProblems = 1000

func sensorLint(c *ucli.Context) error {
	if file, is := configuration(c.Args().First()); is && c.String("format") == "auto" {
		return lintConfiguration(c, file)
	}
	f, err := openSensorFile(c, c.Args().First())
	if err != nil {
		return err
	}
	v := lintView{
		File: f.path, Format: f.format, Kinds: map[string]int{}, Modes: map[string]int{},
		Problems: []lintProblem{},
	}
	disp := term.NewDisplay(c.App.ErrWriter)
	n := 0
	var same similarProblems
	rounds := newRoundCheck()
	var radars groundradar.Survey
	err = f.each(func(it item) error {
		if n++; disp.Live() && n%4096 == 0 {
			disp.Progress(term.Bar{Label: f.path, Done: it.read, Total: f.total, Unit: "bytes"})
		}
		if it.err == nil {
			v.Good++
			rounds.add(*it.d)
			radars.Add(it.d)
			v.Kinds[it.d.Kind()]++
			v.Modes[it.d.Mode.String()]++
			return nil
		}
		v.Bad++
		reason := plainReason(it.err)
		if same.add(it.line, reason) && len(v.Problems) < maxProblems || errors.Is(it.err, errNoneReadable) {
			v.Problems = append(v.Problems, lintProblem{it.line, reason})
		}
		return nil
	})
	if err != nil {
		return err
	}
	v.PassedOver, v.Unused, v.Warnings = f.passed.Reasons, f.passed.parts, rounds.warnings()
	for _, radar := range radars.Unfit() {
		v.Warnings = append(v.Warnings, radar.String())
	}
	if f.unplacedSound() {
		v.Bad++
		v.Problems = append(v.Problems, lintProblem{Reason: needsChannels})
	}
	if v.Good+v.Bad+len(v.PassedOver) == 0 {
		v.Problems = append(v.Problems, lintProblem{Reason: "there is nothing in it"})
	} else if v.Good+v.Bad == 0 {
		v.Problems = append(v.Problems, lintProblem{Reason: "none of its messages gives a detection"})
	}
	return command.PrintCheck(c, v, len(v.Problems) == 0, func() { printLint(c, f, &v) })
}

func printLint(c *ucli.Context, f *sensorFile, v *lintView) {
	for _, p := range v.Problems {
		term.Printf(c, "%s:%d: %s\n", term.Printable(v.File), p.Line, term.Printable(p.Reason))
	}
	if v.Bad > len(v.Problems) {
		term.Printf(c, "... and %d more\n", v.Bad-len(v.Problems))
	}
	printWarnings(c, v.File, v.Warnings)
	term.Printf(c, "%s", f.passed.lines(v.File))
	term.Note(c, "%s", f.passed.partsNote(v.File))
	term.Printf(c, "%s (%s): %d detections%s, %d problems\n", term.Printable(v.File), v.Format, v.Good,
		counts(v.Kinds), max(v.Bad, len(v.Problems)))
}

func printWarnings(c *ucli.Context, file string, warnings []string) {
	for _, w := range warnings {
		term.Printf(c, "%s: warning: %s\n", term.Printable(file), term.Printable(w))
	}
}

// plainReason formats a decoder's error on one line, without the prefix of treaty.ErrMalformed.
func plainReason(err error) string {
	return strings.ReplaceAll(strings.TrimPrefix(err.Error(), treaty.ErrMalformed.Error()+": "), "\n", "; ")
}

func counts(by map[string]int) string {
	var out []string
	for _, k := range slices.Sorted(maps.Keys(by)) {
		out = append(out, fmt.Sprintf("%d %s", by[k], k))
	}
	if len(out) == 0 {
		return ""
	}
	return " (" + strings.Join(out, ", ") + ")"
}

// lintConfiguration reads the sources of a configuration and builds them, without starting any.
func lintConfiguration(c *ucli.Context, file string) error {
	v := struct {
		File     string        `json:"file"`
		Format   string        `json:"format"`
		Good     int           `json:"good"`
		Problems []lintProblem `json:"problems"`
		Warnings []string      `json:"warnings,omitempty"`
	}{File: file, Format: "configuration", Problems: []lintProblem{}}
	b, err := term.ReadText(file, inventory.MaxFile)
	if err != nil {
		return exit.BadInput(err)
	}
	total, what := 0, "sources"
	log := slog.New(slog.NewTextHandler(c.App.ErrWriter, &slog.HandlerOptions{Level: slog.LevelWarn}))
	if isInventory(b) {
		v.Format, what = "inventory", "entries"
		var inv *inventory.Inventory
		if inv, err = inventory.Load(file); err == nil {
			total = len(inv.Sensors)
			nodedir.LeftOut(log, inv)
		}
	} else {
		total, v.Warnings, err = buildOnly(b, filepath.Dir(file), log)
	}
	if err != nil {
		for l := range strings.SplitSeq(err.Error(), "\n") {
			if l = strings.TrimSpace(l); l != "" {
				v.Problems = append(v.Problems, lintProblem{Reason: l})
			}
		}
	} else {
		v.Good = total
	}
	return command.PrintCheck(c, v, len(v.Problems) == 0, func() {
		for _, p := range v.Problems {
			term.Printf(c, "%s: %s\n", term.Printable(file), term.Printable(p.Reason))
		}
		printWarnings(c, file, v.Warnings)
		term.Printf(c, "%s (%s): %d %s, %d problems\n", term.Printable(file), v.Format, total, what, len(v.Problems))
	})
}

// buildOnly constructs the sources of a configuration to check them, without starting any. It returns their number.
func buildOnly(b []byte, dir string, log *slog.Logger) (n int, warnings []string, err error) {
	list, err := nodefile.Sources(b)
	n = len(list.Sources)
	if err != nil {
		return n, nil, err
	}
	inv, err := nodedir.Inventory(dir, list.Inventory, list.Node)
	if err != nil {
		return n, nil, err
	}
	nodedir.LeftOut(log, inv)
	built, err := sources.Builtin().Build(list.Sources, sources.Env{
		Dir: dir, Stdin: io.NopCloser(bytes.NewReader(nil)), Log: log, Inventory: inv, At: treaty.TimeOf(time.Now()),
	})
	for _, s := range built {
		spec := &list.Sources[slices.IndexFunc(list.Sources, func(x sources.Spec) bool { return x.ID == s.ID })]
		for _, sensor := range spec.Refused(&s) {
			warnings = append(warnings, fmt.Sprintf("source %s: its format names the sensor %q, whose messages its identity "+
				"would refuse: add it under sensors", s.ID, sensor))
		}
		warnings = append(warnings, weaponRadarWarnings(&s)...)
		// Report a missing helper program: the node would start anyway, but get no input from this source.
		if p, ok := s.Source.(interface{ Missing() error }); ok {
			if missing := p.Missing(); missing != nil {
				err = errors.Join(err, fmt.Errorf("source %s: its program cannot be started: %w: correct command", s.ID,
					missing))
			}
		}
	}
	if list.Node != nil {
		if unusable := nodedir.CheckTLS(dir, list.Node); unusable != nil {
			warnings = append(warnings, strings.Split(unusable.Error(), "\n")...)
		}
	}
	if list.Node != nil && inv != nil {
		// Skip this check if the founding document is unreadable: `node run` reports that error.
		if net, _, unread := nodedir.Founding(dir, list.Node); unread == nil {
			err = errors.Join(err, checkPositions(inv, net))
		}
	}
	return n, warnings, err
}
