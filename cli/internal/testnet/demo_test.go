package testnet

import (
	"strings"
	"testing"

	"truceline/testnet"
	"truceline/testnet/scenario"
)

// Would catch a conclusion that hides a wrong accusation or a missed breach.
func TestConclusion(t *testing.T) {
	for result, want := range map[scenario.Result]string{
		scenario.ResultRight:  "1 of 1 cases right. Nobody was wrongly accused.",
		scenario.ResultUnseen: "0 of 1 cases right. Breaches missed: 1. Nobody",
		scenario.ResultWrong:  "0 of 1 cases right. WRONG accusations: 1. 0 of 0 verdicts",
	} {
		r := &testnet.Report{Table: &scenario.Table{Rows: make([]scenario.Row, 1), Count: map[scenario.Result]int{result: 1}}}
		if got := conclusion(r); !strings.Contains(got, want) {
			t.Errorf("%s: %s", result, got)
		}
	}
}
