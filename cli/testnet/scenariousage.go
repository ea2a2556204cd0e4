package testnet

import (
	"slices"
	"strings"

	"truceline/testnet/scenarios"
)

// scenarioUsage lists the built-in scenarios. They form groups, because help wraps a longer list inside a name.
func scenarioUsage() string {
	inquiries := []string{"deep-strike", "false-flag", "howitzers", "mission"}
	others := slices.DeleteFunc(scenarios.Names(), func(name string) bool { return slices.Contains(inquiries, name) })
	var groups []string
	for group := range slices.Chunk(others, 6) {
		groups = append(groups, strings.Join(group, "|"))
	}
	return strings.Join(groups, " or ") + " or, for inquiries, " + strings.Join(inquiries, "|")
}
