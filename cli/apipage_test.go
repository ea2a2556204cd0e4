package cli_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Runs the examples of the page for observers' programs in a shell. Would catch one that fails or prints wrong figures.
func TestAPIPage(t *testing.T) {
	fullset.InCI(t)
	for _, tool := range []string{"bash", "curl", "jq"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skip(err)
		}
	}
	c := &breachCase{court: newCourt(t, withInquiries(treatytest.Consulting))}
	c.judge(treaty.Breach, "B", treaty.Hash{})
	stands, _ := c.lastVerdict()
	c.later(time.Hour)
	c.judge(treaty.Breach, "B", treaty.Hash{})
	withdrawn, v := c.lastVerdict()
	c.current = c.Net.VerdictEntry(v)
	c.apply("withdraw")
	c.at = c.at.Add(23 * time.Hour)
	c.later(time.Minute)

	script := "set -e\ncurl() { command curl --max-time 2 \"$@\"; }\n" // which ends the stream
	for line := range strings.Lines(string(must(os.ReadFile("../docs/public/api.md")))) {
		if strings.HasPrefix(line, "    ") {
			script += line
		}
	}
	shell := exec.CommandContext(t.Context(), "bash", "-c",
		strings.NewReplacer("URL", c.open(), "export ID", "export "+stands.String()).Replace(script))
	shell.Dir = t.TempDir()
	put(t, shell.Dir+"/founding.cbor", c.Founding())
	out, err := shell.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	contains(t, string(out), `{"party":"A","breaches":0,"rounds":0}`, `{"party":"B","breaches":1,"rounds":1}`,
		`"unwatched_hours":22`, `"withdrawal":true,"amends":"`+withdrawn.String(),
		`{"id":"`+withdrawn.String()+`","change":"withdrawn"`, "\n1\n", `"change": "withdrawn"`, "VERIFIED")
}
