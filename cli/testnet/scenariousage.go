package testnet

import (
	"slices"
	"strings"

	"truceline/testnet/scenarios"
)

// scenarioUsage lists the built-in scenarios in several groups, because the help would wrap one long list in the middle
// of a name. Scripts parse the first group, so no name may be removed from it.
func scenarioUsage() string {
	further := []string{"peace", "shelling"}
	inquiries := []string{"deep-strike", "false-flag", "howitzers", "mission"}
	first := slices.DeleteFunc(scenarios.Names(), func(name string) bool {
		return slices.Contains(further, name) || slices.Contains(inquiries, name)
	})
	return strings.Join(first, "|") + " or " + strings.Join(further, "|") + " or, for inquiries, " +
		strings.Join(inquiries, "|")
}
