package testnet

import (
	"slices"
	"strings"

	"truceline/testnet/scenarios"
)

// scenarioUsage lists the built-in scenarios. They form groups, because help wraps a longer list inside a name. Scripts
// read the first group, so no name may leave it.
func scenarioUsage() string {
	further := []string{"peace", "shelling"}
	inquiries := []string{"deep-strike", "false-flag", "howitzers", "mission"}
	first := slices.DeleteFunc(scenarios.Names(), func(name string) bool {
		return slices.Contains(further, name) || slices.Contains(inquiries, name)
	})
	return strings.Join(first, "|") + " or " + strings.Join(further, "|") + " or, for inquiries, " +
		strings.Join(inquiries, "|")
}
