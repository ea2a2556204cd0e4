package trucetest_test

import (
	"strings"
	"testing"
	"time"

	"truceline/internal/browsertest"
	"truceline/testnet/trucetest"
)

func TestMain(m *testing.M) { browsertest.Main(m) }

// Would catch a verifying page that turns red on the demo's own accord.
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
			return
		case "bad":
			t.Fatal(text)
		}
	}
	t.Fatalf("the page has not verified the ledger: %s", panel.Result.Value)
}
