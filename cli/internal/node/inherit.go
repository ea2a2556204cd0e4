package node

import (
	"slices"
	"strings"

	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
)

// inheritSettings copies the settings of the predecessor's folder into a new node.yaml, except for those that f has
// for its own accord and folder. Sensors are not copied. As long as the new node.yaml lists none, the node reads them
// from the predecessor's folder at each start (inheritSensors in cli/internal/run).
func inheritSettings(f *nodefile.File, dir, before string, next *founding) error {
	old, err := nodedir.Read(before)
	if err != nil {
		return err
	}
	accords, _, _, err := nodedir.Accords(before)
	if err == nil {
		_, err = next.predecessor(before, accords)
	}
	if err != nil {
		return err
	}
	if f.Before, err = nodedir.Relative(dir, before); err != nil {
		return exit.BadInput(err)
	}
	for what, addresses := range map[string][2]string{
		"observe":  {f.Observe, old.Observe},
		"operator": {f.Operator, old.Operator},
	} {
		if addresses[0] != "" && addresses[0] == addresses[1] && !strings.HasSuffix(addresses[0], ":0") {
			return exit.Usagef("--%s: both nodes run together for a while, and the old node uses %s: "+
				"give another address", what,
				addresses[0])
		}
	}
	if slices.ContainsFunc(f.Listen, func(l string) bool { return slices.Contains(old.Listen, l) }) {
		return exit.Usagef("--listen: both nodes run together for a while, " +
			"and the old node uses these addresses: give others")
	}
	own := *f
	*f = *old
	f.Accord, f.Founding, f.Keys, f.Data, f.Before = own.Accord, own.Founding, own.Keys, own.Data, own.Before
	f.Listen, f.Peers, f.Observe, f.Operator = own.Listen, own.Peers, own.Observe, own.Operator
	f.Nation, f.Archive, f.Review = own.Nation, own.Archive, own.Review || old.Review
	f.Sources, f.Inventory, f.Silence = nil, "", nil
	if f.Operator == "" {
		f.OperatorTLS = nil
	}
	for _, path := range pathsOf(f) {
		if *path == "" {
			continue
		}
		if *path, err = nodedir.Relative(dir, term.Beside(before, *path)); err != nil {
			return exit.BadInput(err)
		}
	}
	return nil
}

// pathsOf returns the inherited settings that name a file or a folder.
func pathsOf(f *nodefile.File) []*string {
	paths := []*string{&f.Basemap, &f.Places, &f.SecondDisk, &f.EvidenceCopy}
	for _, t := range []*nodefile.TLS{f.OperatorTLS, f.SensorsTLS} {
		if t != nil {
			paths = append(paths, &t.Cert, &t.Key, &t.ClientCA)
		}
	}
	if f.Backup != nil {
		paths = append(paths, &f.Backup.RecipientsFile)
	}
	if a := f.Alerts; a != nil {
		paths = append(paths, &a.HeaderFile)
		if len(a.Command) > 0 && strings.Contains(a.Command[0], "/") { // a bare name is looked up in PATH
			paths = append(paths, &a.Command[0])
		}
	}
	return paths
}
