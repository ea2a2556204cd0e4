package testnet

import (
	"slices"
	"strings"

	"truceline/testnet/scenarios"
)

// scenarioUsage returns the help text that lists the built-in scenarios. It splits them into several groups, because
// the help would wrap one long list in the middle of a name. Scripts parse the first group, so no name may be removed
// from that group.
func scenarioUsage() string {
	further := []string{"peace", "shelling"}
	inquiries := []string{"deep-strike", "false-flag", "howitzers", "invasion", "mission"}
	first := slices.DeleteFunc(scenarios.Names(), func(name string) bool {
		return slices.Contains(further, name) || slices.Contains(inquiries, name)
	})
	return strings.Join(first, "|") + " or " + strings.Join(further, "|") + " or, for inquiries, " +
		strings.Join(inquiries, "|")
}
