package alert

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// ruleTest returns a test for promtool: at the given minute, that many alerts of the severity fire. Beside the given
// pairs of series and values, one healthy node is scraped.
func ruleTest(minute int, severity string, alerts int, series ...string) string {
	text := fmt.Sprintf("- name: %q\n  input_series:\n", fmt.Sprint(series))
	series = append(series, `truceline_ledger_cosigned_size{instance="a"}`, "9x40")
	for pair := range slices.Chunk(series, 2) {
		text += fmt.Sprintf("  - {series: %q, values: %q}\n", pair[0], pair[1])
	}
	expr := fmt.Sprintf(`count(ALERTS{alertstate="firing",severity=~%q}) or vector(0)`, severity)
	return text + fmt.Sprintf("  interval: 1m\n  promql_expr_test:\n"+
		"  - {expr: %q, eval_time: %dm, exp_samples: [{labels: '{}', value: %d}]}\n", expr, minute, alerts)
}

func active(values string, kinds ...Kind) (series []string) {
	for _, k := range kinds {
		series = append(series, fmt.Sprintf(`truceline_duty_conditions{instance="a",kind=%q}`, k), values)
	}
	return series
}

// Would catch a page for another nation's fault, a kind of alarm that no rule reports, an unnoticed dead node, and an
// invalid example in the manual.
func TestRules(t *testing.T) {
	if _, err := exec.LookPath("promtool"); err != nil {
		t.Skip("needs promtool")
	}
	ownMetric := func(k Kind) bool { return k == Breach || k == DiskFilling || k == CertificateExpiring }
	kinds := slices.DeleteFunc(Kinds(), ownMetric)
	const breach = `truceline_breach_timestamp_seconds{instance="a",party="A",verdict="%d"}`
	tests := []string{
		ruleTest(5, "page|warn", len(kinds), active("1x40", kinds...)...),
		ruleTest(25, "page|warn", 0, active("0x40", kinds...)...),
		ruleTest(25, "page", 0, active("1x40", Away, Dropped, Twice, Flood, OverLimit, VotedTwice, Contradiction,
			LeaderSlow, Withdrawing, Inquiry, FewArchives, PostQuantum, Successor, NextUnconnected, Incursion)...),
		ruleTest(1, "page", 1, active("1x40", Review, NoMargin)...),
		ruleTest(3, "page", 3, active("1x40", NoQuorum, NoMargin, Clock)...),
		ruleTest(1, "page", 1, `truceline_duty_tasks{kind="incursion"}`, "1x40"),
		ruleTest(16, "page", 0, active("1x40", DeadLetters)...),
		ruleTest(21, "page", 1, active("1x40", DeadLetters)...),
		ruleTest(2, "page", 1, fmt.Sprintf(breach, 1), "1x40", fmt.Sprintf(breach, 2), "2x40"),
		ruleTest(17, "page", 0, fmt.Sprintf(breach, 1), "1x40"),
		ruleTest(3, "page", 1, `up{instance="b",job="truceline"}`, "0x40", `up{job="printer"}`, "0x40"),
		ruleTest(25, "page", 1, `up{instance="b",job="x"}`, "1 0x40",
			`truceline_ledger_cosigned_size{instance="b",job="x"}`, "9 stale"),
	}
	manual, err := os.ReadFile("../../docs/operators/alarms.md")
	example := regexp.MustCompile(`(?s)    global:.*?\n\n`).Find(manual)
	if example == nil {
		t.Fatalf("the manual has no example: %v", err)
	}
	dir, suite := t.TempDir(), "rule_files: [truceline.rules.yml]\ntests:\n"+strings.Join(tests, "")
	for _, f := range append(Files(), File{"tests.yml", []byte(suite)}, File{"prometheus.yml", example}, File{Name: "monitor.token"}) {
		if err := os.WriteFile(filepath.Join(dir, f.Name), f.Bytes, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, args := range []string{"test rules tests.yml", "check config prometheus.yml"} {
		cmd := exec.Command("promtool", strings.Fields(args)...)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("promtool %s: %v\n%s", args, err, out)
		}
	}
}
