package trucetest_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"truceline/internal/browsertest"
	"truceline/testnet"
	"truceline/testnet/scenario"
	"truceline/testnet/scenarios"
	"truceline/testnet/trucetest"
	"truceline/treaty"
)

func TestMain(m *testing.M) { browsertest.Main(m) }

// Would catch a verifying page that turns red on the demo's own network, or on the accord of another scenario.
func TestPageVerifiesTheDemo(t *testing.T) {
	b := browsertest.Open(t)
	t.Parallel()
	net := trucetest.Start(t, trucetest.Options{Scenario: "mission"})
	tab := b.OpenTab()
	url := "http://" + net.Clients[0].Observe + "/verify#fingerprint=" + net.Net.Net.Digest.String()
	b.Call(tab, "Page.navigate", map[string]any{"url": url}, nil)
	var panel struct{ Result struct{ Value string } }
	for end := time.Now().Add(time.Minute); time.Now().Before(end); {
		b.Call(tab, "Runtime.evaluate", map[string]any{"awaitPromise": true, "expression": `
			new Promise((r) => setTimeout(r, 40)).then(() => document.getElementById("verification"))
				.then((e) => e?.className + " " + e?.innerText)`}, &panel)
		switch state, text, _ := strings.Cut(panel.Result.Value, " "); state {
		case "genuine", "whole":
			verifyScenarios(t, b, tab)
			return
		case "bad":
			t.Fatal(text)
		}
	}
	t.Fatalf("the page has not verified the ledger: %s", panel.Result.Value)
}

// verifyScenarios has the page in a tab verify the founding document of every built-in scenario.
func verifyScenarios(t *testing.T, b *browsertest.Browser, tab string) {
	for _, name := range scenarios.Names() {
		check := func(err error) {
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
		}
		text, err := scenarios.Get(name)
		check(err)
		scenario, err := scenario.Parse(text)
		check(err)
		net, err := testnet.Found(testnet.Founding{
			Dir: t.TempDir(), Nations: 35, Scenario: scenario, Founded: treaty.TimeOf(time.Now()),
		})
		check(err)
		doc, err := os.ReadFile(filepath.Join(net.Dir, testnet.FoundingName))
		check(err)
		var got struct{ Result struct{ Value string } }
		b.Call(tab, "Runtime.evaluate", map[string]any{"awaitPromise": true, "expression": fmt.Sprintf(
			`verify.founding(terms.unhex("%x"), "%s").then((net) => net.name, String)`, doc, net.Net.Digest)}, &got)
		if got.Result.Value != net.Net.Digest.String() {
			t.Errorf("%s: %s", name, got.Result.Value)
		}
	}
}
