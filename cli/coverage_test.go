package cli_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch an export that saves unverified data, coverage that fewer than a quorum claim, a verification that needs
// the network, and output that calls a day quiet.
func TestCoverageExportAndVerify(t *testing.T) {
	p := treatytest.NewProven(4)
	answer := func(said map[treaty.Nation]uint8) treaty.CoverageRecords {
		entries := p.Coverage(said)
		checkpoint, proofs := p.Ledger(entries)
		out := treaty.CoverageRecords{
			Day: treatytest.CoverageDay.Date(), Exercise: true,
			Checkpoint: string(checkpoint),
		}
		for i, e := range entries {
			out.Records = append(out.Records, view.NewProvenRecord(uint64(i), e, proofs[i]))
		}
		return out
	}
	good, forged := answer(map[treaty.Nation]uint8{"AUT": 23, "BEL": 22, "CZE": 22, "DNK": 0}),
		answer(map[treaty.Nation]uint8{"AUT": 24})
	forged.Records[0].Index = 5
	day, dir := good.Day, t.TempDir()
	founding := save(t, "founding.cbor", p.Founding())
	path := "/v1/coverage/" + day + "/records"
	at, lies := liar(t, p, map[string]any{path: good}), liar(t, p, map[string]any{path: forged})
	file := filepath.Join(dir, "day.coverage")
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{
			"export " + day + " --policy " + founding + " --out " + file + " --from " + at, 0,
			"km 0 to 150: 22 of 24 hours",
		},
		{"export " + day + " --policy " + founding + " --out " + file + "2 --from " + lies, 1, "nothing was written"},
		{"export today --from 127.0.0.1:1", 2, "write it as 2026-12-20"},
		{"verify " + file + " --policy " + founding, 0, "VERIFIED"},
		{"verify " + file + " --policy " + founding + " --json", 0, `"valid": true`},
		{"verify " + file, 2, "name the accord"},
		{"verify " + file + " --policy " + save(t, "policy.txt", p.Policy), 0, "VERIFIED"},
		{"verify " + file + " --fingerprint " + p.Net.Digest.String(), 0, "VERIFIED"},
		{"verify " + founding + " --policy " + founding, 1, "NOT VERIFIED"},
		{"plan --hears 9", 2, "is not a length"},
	} {
		code, out, errs := run(t, append([]string{"coverage"}, strings.Fields(c.args)...)...)
		if code != c.code || !strings.Contains(out+errs, c.want) || strings.Contains(out, "was quiet") {
			t.Errorf("coverage %s: exit %d, want %d and %q\n%s%s", c.args, code, c.code, c.want, out, errs)
		}
	}
	if _, err := os.Stat(file + "2"); err == nil {
		t.Error("what does not verify was written")
	}
}
