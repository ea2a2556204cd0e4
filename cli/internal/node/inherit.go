package node

import (
	"slices"
	"strings"

	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/term"
)

// inheritSettings copies the settings for reviews, alerts, clock, proxies and maps from the predecessor's folder into a
// new node.yaml. Sensors are not copied. As long as the new node.yaml lists none, the node reads them from the
// predecessor's folder at each start (inheritSensors in cli/internal/run).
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
		return term.BadInput(err)
	}
	for what, addresses := range map[string][2]string{
		"observe":  {f.Observe, old.Observe},
		"operator": {f.Operator, old.Operator},
	} {
		if addresses[0] != "" && addresses[0] == addresses[1] && !strings.HasSuffix(addresses[0], ":0") {
			return term.Usagef("--%s: both nodes run together for a while, and the old node uses %s: "+
				"give another address", what,
				addresses[0])
		}
	}
	if slices.ContainsFunc(f.Listen, func(l string) bool { return slices.Contains(old.Listen, l) }) {
		return term.Usagef("--listen: both nodes run together for a while, " +
			"and the old node uses these addresses: give others")
	}
	f.Review, f.Clock, f.Timing, f.LogLevel, f.TrustedProxies = f.Review || old.Review, old.Clock, old.Timing,
		old.LogLevel, old.TrustedProxies
	f.Sensors, f.Adversary, f.DataLicence = old.Sensors, old.Adversary, old.DataLicence
	if f.Alerts = old.Alerts; f.Alerts != nil && f.Alerts.HeaderFile != "" {
		f.Alerts.HeaderFile, err = nodedir.Relative(dir, term.Beside(before, f.Alerts.HeaderFile))
	}
	if err == nil && old.Basemap != "" {
		f.Basemap, err = nodedir.Relative(dir, term.Beside(before, old.Basemap))
	}
	if err == nil && old.Places != "" {
		f.Places, err = nodedir.Relative(dir, term.Beside(before, old.Places))
	}
	return term.BadInput(err)
}
