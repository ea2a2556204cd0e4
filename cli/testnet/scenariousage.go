package testnet

import (
	"slices"
	"strings"

	"truceline/testnet/scenarios"
)

// scenarioUsage lists the built-in scenarios. Those for inquiries form a second group, because help wraps a longer list
// inside a name.
func scenarioUsage() string {
	inquiries := []string{"deep-strike", "false-flag", "howitzers", "mission"}
	others := slices.DeleteFunc(scenarios.Names(), func(name string) bool { return slices.Contains(inquiries, name) })
	return strings.Join(others, "|") + " or, for inquiries, " + strings.Join(inquiries, "|")
}
