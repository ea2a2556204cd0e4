package treaty_test

import (
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a forged text that passes as a government's confidential measures, and fields that the rules lack.
func TestConfidential(t *testing.T) {
	f := treatytest.NewWith(4, rules1)
	_, told := confidentialAnswer()
	c, _, who, err := f.Net.OpenConfidential(told)
	if err != nil || who != "BEL" {
		t.Fatalf("%s: %v", who, err)
	}
	c.Text = "Four ships."
	if _, _, _, err := f.Net.OpenConfidential(treaty.Encode(c)); err == nil {
		t.Error("another text passes for what the government told")
	}

	old := treatytest.NewWith(4, treatytest.Consulting)
	for _, a := range []treaty.Answer{
		{Office: "Ministry"},
		{Person: "The minister"},
		{Article: "5"},
		{Confidential: h("x")},
		{Mandate: treaty.MandateConditional},
	} {
		a.Consultation, a.Number, a.Stance, a.Time = h("consultation"), 1, treaty.StanceAffirm, at
		if a.Mandate == 0 {
			a.Mandate = treaty.MandatePending
		}
		if _, err := treaty.SignAnswer(old.Net, "BEL", old.Keys["BEL"].Government, &a); err == nil {
			t.Errorf("signed under an accord without rules: %+v", a)
		}
		raw := must((&treaty.Signer{
			Nation: "BEL", Accord: old.Net.Digest, Epoch: old.Net.Accord.Epoch,
			Key: old.Keys["BEL"].Government,
		}).Sign(treaty.TypeAnswer, treaty.Encode(&a)))
		if _, _, err := old.Net.OpenAnswer(raw); err == nil {
			t.Errorf("taken under an accord without rules: %+v", a)
		}
	}
}
