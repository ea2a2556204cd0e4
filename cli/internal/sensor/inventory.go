package sensor

import (
	"errors"
	"fmt"
	"io/fs"
	"math"
	"path/filepath"
	"strings"
	"text/tabwriter"
	"time"

	ucli "github.com/urfave/cli/v2"
	"go.yaml.in/yaml/v3"

	"truceline/cli/internal/command"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/outfile"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/internal/yamltext"
	"truceline/node/casefile"
	"truceline/sensorio/inventory"
	"truceline/treaty"
)

// inventoryFileName is the conventional name of a sensor inventory.
const inventoryFileName = "sensors.yaml"

func inventoryCommand() *ucli.Command {
	return &ucli.Command{
		Name: "inventory", Usage: "list a nation's sensors with their positions and clocks",
		ArgsUsage: "FILE|FOLDER", Action: command.Action(sensorInventory, printInventory),
		Before: command.Args(1, 1, "one inventory, node.yaml or node's folder"),
		Description: "FILE is an inventory (" + inventoryFileName +
			"), or a node.yaml or the folder of a node that names one.\n" +
			"truceline sensor lint says what is wrong with it.",
		Flags: []ucli.Flag{
			term.Text("at", "", "show the entries valid at this `TIME` (default: now)"), &ucli.BoolFlag{Name: "all", Usage: "also show past and future entries"},
			term.Text("svg", "", "draw a map into `FILE`"), term.JSONFlag(),
		},
	}
}

// isInventory reports whether a YAML file is a sensor inventory: it has the key "sensors", and no keys of a node.yaml.
func isInventory(b []byte) bool {
	var fields map[string]any
	return yamltext.Keys(b) == nil && yaml.Unmarshal(b, &fields) == nil && fields["sensors"] != nil &&
		fields["sources"] == nil && fields["nation"] == nil
}

// openInventory reads an inventory file, or the inventory that a node.yaml names. net is nil if no founding document is
// available.
func openInventory(name string) (inv *inventory.Inventory, net *treaty.Network, err error) {
	if nodedir.IsTable(name) {
		inv, err = nodedir.Inventory(".", name, nil)
		return inv, nil, err
	}
	file, is := configuration(name)
	if !is {
		file = name
	}
	b, err := term.ReadText(file, inventory.MaxFile)
	if err != nil {
		return nil, nil, err
	}
	if isInventory(b) {
		inv, err = inventory.Load(file)
		return inv, nil, err
	}
	list, err := nodefile.Sources(b)
	if err != nil {
		return nil, nil, err
	}
	if list.Inventory == "" {
		return nil, nil, fmt.Errorf("%s names no inventory: write one, and inventory: %s here", file, inventoryFileName)
	}
	if inv, err = nodedir.Inventory(filepath.Dir(file), list.Inventory, list.Node); err != nil {
		return nil, nil, err
	}
	if list.Node != nil {
		net, _, err = nodedir.Founding(filepath.Dir(file), list.Node)
		if errors.Is(err, fs.ErrNotExist) { // a node.yaml may be inspected without its founding document
			err = nil
		}
	}
	return inv, net, err
}

func sensorInventory(c *ucli.Context) ([]inventory.Sensor, error) {
	at := treaty.TimeOf(time.Now())
	if s := c.String("at"); s != "" {
		t, err := time.Parse(time.RFC3339, s)
		if err != nil {
			return nil, exit.Usagef("--at %s: write it as 2026-11-22T22:10:00Z", s)
		}
		at = treaty.TimeOf(t)
	}
	inv, net, err := openInventory(c.Args().First())
	if err != nil {
		return nil, exit.BadInput(err)
	}
	list := inv.Sensors
	if !c.Bool("all") {
		list = inv.Now(at)
	}
	if name := c.String("svg"); name != "" {
		if err := outfile.Write(c.Context, name, casefile.DrawSensors(list, net, at), 0o600); err != nil {
			return nil, exit.BadInput(fmt.Errorf("write the map: %w", err))
		}
		term.Note(c, "the map is in %s\n", term.Printable(name))
	}
	return append([]inventory.Sensor{}, list...), nil
}

func printInventory(c *ucli.Context, list []inventory.Sensor) {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "SENSOR\tMODALITY\tPLACE\tSIGMA\tSINCE\tUNTIL\tCLOCK\tCALIBRATED\t")
	for i := range list {
		s := &list[i]
		more := ""
		if s.Mobile {
			more = "mobile"
		} else if len(s.Elements) > 0 {
			more = fmt.Sprintf("%d elements", len(s.Elements))
		}
		clock, calibrated := "", ""
		if s.Clock != nil {
			clock = fmt.Sprintf("%s %s", s.Clock.Source, s.Clock.Sigma)
		}
		if s.Calibration != nil {
			calibrated = s.Calibration.Date.Format(time.DateOnly)
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%g m\t%s\t%s\t%s\t%s\t%s\n", s.ID, s.Modality, s.Pose.Position,
			float64(s.Pose.SigmaMm)/1000, dayOf(s.From), dayOf(s.Until),
			clock, calibrated, more)
	}
	_ = w.Flush() // writing to a buffer cannot fail
	for l := range strings.Lines(b.String()) {
		term.Printf(c, "%s\n", strings.TrimRight(term.Printable(strings.TrimSuffix(l, "\n")), " "))
	}
}

func dayOf(t treaty.Time) string {
	if t == 0 {
		return "-"
	}
	return t.Std().Format(time.DateOnly)
}

// maxSensorDistanceM is the greatest plausible distance of a fixed sensor from the line. Infrasound arrays detect
// explosions at about 200 km, so a position beyond this limit is a typing error.
const maxSensorDistanceM = 500_000

// checkPositions returns an error that lists the fixed sensors that are too far from every line of the accord.
func checkPositions(inv *inventory.Inventory, net *treaty.Network) error {
	var errs []error
	for i := range inv.Sensors {
		s := &inv.Sensors[i]
		near := math.Inf(1)
		for _, l := range net.Accord.Lines {
			for k, v := range l.Vertices {
				near = min(near, inventory.Apart(s.Pose.Position, v))
				if k > 0 { // also test the midpoint, because a segment may be long
					a := l.Vertices[k-1]
					near = min(near, inventory.Apart(s.Pose.Position,
						treaty.Position{LatE7: (a.LatE7 + v.LatE7) / 2, LonE7: (a.LonE7 + v.LonE7) / 2}))
				}
			}
		}
		if !s.Mobile && near > maxSensorDistanceM {
			errs = append(errs, fmt.Errorf("inventory: sensor %q stands %.0f km from the contact line, at %s: are latitude and longitude swapped?",
				s.ID, near/1000, s.Pose.Position))
		}
	}
	return errors.Join(errs...)
}
