package cli_test

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/exit"
	"truceline/internal/fullset"
)

// runVerifier is like run, for the program truceline-verify.
func runVerifier(t *testing.T, args ...string) (code int, out, errs string) {
	var o, e bytes.Buffer
	code = term.Run(t.Context(), verify.App(), args, strings.NewReader(""), &o, &e)
	return code, o.String(), e.String()
}

// Would catch a check that truceline-verify lacks, a changed file that it accepts, and any difference from truceline in
// output or exit code. The files were exported from running networks by released versions.
func TestVerifierAgreesWithTruceline(t *testing.T) {
	fullset.InCI(t)
	exported := t.TempDir()
	if err := os.CopyFS(exported, os.DirFS("testdata/exported")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(exported)
	agree := func(t *testing.T, command string, wantCode int) string {
		t.Helper()
		var text string
		for _, flag := range []string{" --json", ""} {
			args := strings.Fields(command + flag)
			code, out, errs := runVerifier(t, args...)
			fullCode, fullOut, fullErrs := run(t, args...)
			errs = strings.ReplaceAll(errs, "truceline-verify", "truceline")
			if code != wantCode || code != fullCode || out != fullOut || errs != fullErrs {
				t.Errorf("%v: want exit code %d\ntruceline-verify: %d\n%s%s\ntruceline: %d\n%s%s", args, wantCode, code,
					out, errs, fullCode, fullOut, fullErrs)
			}
			text = out + errs
			if args[0] == "verify" || args[0] == "prove-fork" || code == exit.Usage {
				continue
			}
			anyCode, anyOut, anyErrs := run(t, append([]string{"verify"}, args[2:]...)...)
			if anyCode != code || anyOut != out || anyErrs != errs {
				t.Errorf("%v: verify gives exit code %d\n%s%s", args, anyCode, anyOut, anyErrs)
			}
		}
		return text
	}
	flip := func(b []byte) []byte { b[len(b)/2] ^= 1; return b }
	for _, c := range []struct{ command, want, damaged string }{
		{"verdict verify breach.verdict breach.tlog-proof founding.cbor", "VERIFIED: BREACH", "breach.verdict"},
		{"verdict verify breach.verdict breach.tlog-proof predecessor.cbor successor.link", "(confirmed)", "breach.verdict"},
		{"consultation verify case --policy predecessor.cbor", "VERIFIED: consultation", "case/case.html"},
		{"consultation verify case --policy case/policy.txt", "1: exactly these", "case/0002-answer.entry"},
		{"coverage verify day.coverage --policy founding.cbor", "VERIFIED: coverage", "day.coverage"},
		{
			"misbehaviour verify equivocation.misbehaviour equivocation.cbor equivocation.tlog-proof", "PROVEN",
			"equivocation.misbehaviour",
		},
		{"ledger check ledger --policy ledger/v1/founding", "2 BREACH, 3 INCONCLUSIVE", "ledger/tile/entries/000"},
		{"verify founding.cbor breach.verdict", "VERIFIED: BREACH", "breach.verdict"},
		{"verify ledger ledger/v1/founding", "2 BREACH", "ledger/tile/entries/000"},
		{"accord verify founding.cbor", "signed by all 4 nations", "founding.cbor"},
	} {
		contains(t, agree(t, c.command, 0), c.want)
		edit(t, c.damaged, flip)
		agree(t, c.command, exit.No)
		edit(t, c.damaged, flip)
	}
	contains(t, agree(t, "prove-fork checkpoint checkpoint --accord founding.cbor", exit.No), "NO FORK")
	contains(t, agree(t, "coverage verify day.coverage", exit.Usage), "name the accord")
	contains(t, agree(t, "consultation verify ledger --policy founding.cbor", exit.Usage), "not a complete exported consultation")

	// The one command must not drop anything that says whom the reader trusts.
	for _, args := range []string{
		"case equivocation.cbor", "case --fingerprint abcd", "case predecessor.cbor --post-quantum",
		"breach.verdict founding.cbor --fingerprint abcd", ". founding.cbor",
	} {
		contains(t, agree(t, "verify "+args, exit.No), "NOT VERIFIED")
	}
	for args, want := range map[string]string{
		"breach.verdict founding.cbor --lang de": "--lang does not apply",
		"case":                                   "add the founding document",
		"breach.verdict":                         "add the founding document",
		"predecessor.cbor founding.cbor":         "only the one that you trust",
		"case day.coverage":                      "one at a time",
		"day.coverage":                           "add the founding document",
		"case/case.html":                         "give case",
		"checkpoint":                             "not recognized",
		"ledger/v1":                              "not an export",
	} {
		contains(t, agree(t, "verify "+args, exit.Usage), want)
	}
	contains(t, exits(t, 0, "verify", "successor.link", "predecessor.cbor"), "confirmed")
}

// Would catch a verifier that fetches a ledger from an address, or does not say how to get the files.
func TestVerifierUsesNoNetwork(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("request for %s", r.URL)
	}))
	defer node.Close()
	code, _, errs := runVerifier(t, "ledger", "check", node.URL, "--fingerprint", "0")
	if code != exit.Usage {
		t.Errorf("exit code %d", code)
	}
	contains(t, errs, "uses no network", "truceline ledger save")
}
