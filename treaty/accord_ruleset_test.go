package treaty_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"truceline/treaty"
	"truceline/treaty/accordfile"
	"truceline/treaty/treatytest"
)

// later gives an accord rules that are newer than this program.
func later(a *treaty.Accord) {
	treatytest.Consulting(a)
	a.Policy.Rules = treaty.NewestRules + 1
}

func refusedAsLater(t *testing.T, what string, err error) {
	t.Helper()
	if !errors.Is(err, treaty.ErrUnknownRules) ||
		!strings.Contains(err.Error(), fmt.Sprint("rules ", treaty.NewestRules+1)) ||
		!strings.Contains(err.Error(), "upgrade") {
		t.Errorf("%s: %v", what, err)
	}
}

// Would catch a program that signs or founds under rules that it does not support, or that rejects other nations' valid
// signatures under them.
func TestUnknownRules(t *testing.T) {
	f := treatytest.NewWith(4, treatytest.Consulting)
	a := treatytest.Accord(4, later)
	net, err := treaty.NewNetwork(a)
	if err != nil {
		t.Fatal(err)
	}
	_, err = treaty.SignAccord(a, "AUT", f.Keys["AUT"].Treaty)
	refusedAsLater(t, "sign the accord", err)
	_, err = treaty.NewSigner(net, "AUT", f.Keys["AUT"].Treaty)
	refusedAsLater(t, "sign records", err)
	_, err = treaty.NewFounding(a)
	refusedAsLater(t, "found", err)
	_, err = treaty.SignAnswer(net, "AUT", f.Keys["AUT"].Government, &treaty.Answer{
		Consultation: h("c"), Number: 1, Stance: treaty.StanceAffirm, Mandate: treaty.MandateNotNeeded, Time: at,
	})
	refusedAsLater(t, "answer", err)

	// A nation whose program is newer has signed.
	signer := treaty.Signer{Nation: "AUT", Accord: net.Digest, Epoch: a.Epoch, Key: f.Keys["AUT"].Treaty}
	r, err := signer.SignRecord(1, at, &treaty.Remark{Text: "a"})
	if err == nil {
		err = net.Verify(r.Signed)
	}
	if err != nil {
		t.Errorf("a signature under unknown rules: %v", err)
	}
	if read, err := treaty.DecodeAccord(treaty.Encode(a)); err != nil || read.Digest() != net.Digest {
		t.Errorf("the accord, read: %v", err)
	}
}

// Would catch nodes that accept a record which the accord's rules do not allow. It would never be ordered, so they
// would depose one leader after another.
func TestRecordAgainstRules(t *testing.T) {
	v := &treaty.Verdict{Outcome: treaty.Breach, Party: "A", Clause: "1"}
	rooted := &treaty.Seal{Window: 1, Count: 1, Digest: h("a"), Root: h("b")}
	for _, rules := range []uint32{0, 1} {
		f := treatytest.NewWith(4, func(a *treaty.Accord) { a.Policy.Rules = rules })
		for body, needs := range map[treaty.Body]uint32{
			rooted: 1, &treaty.Seal{Window: 1, Count: 1, Digest: h("a")}: 0,
			&treaty.Remark{Text: "a", About: h("v"), Withdraws: v}: 1,
		} {
			r, err := f.Signers["AUT"].SignRecord(1, at, body)
			if err != nil {
				t.Fatal(err)
			}
			_, isSeal := body.(*treaty.Seal)
			want := needs <= rules && !(isSeal && needs < rules) // a seal has a root exactly where rules ask for it
			if _, err := f.Net.ParseRecord(r.Raw()); (err == nil) != want || err != nil && !errors.Is(err, treaty.ErrMalformed) {
				t.Errorf("rules %d, %+v: %v", rules, body, err)
			}
		}
	}
}

// Would catch an error that reports the new fields of a later accord as misspellings, and not as unknown rules.
func TestUnknownRulesComeFirst(t *testing.T) {
	a := treatytest.Accord(4, later)
	var fields map[int]any
	if err := cbor.Unmarshal(treaty.Encode(a), &fields); err != nil {
		t.Fatal(err)
	}
	fields[99] = "new"
	_, err := treaty.DecodeAccord(treaty.Encode(fields))
	refusedAsLater(t, "an accord with another field", err)
	a.Zones = []treaty.Zone{{ID: "z", Name: "z", Kind: 99, From: at}}
	refusedAsLater(t, "an accord with another kind of zone", a.Check())

	text := string(accordfile.Format(treatytest.Accord(4, later)))
	_, err = accordfile.Parse([]byte(text+"novelty: 1\n"), nil)
	refusedAsLater(t, "a file with another field", err)
	_, err = accordfile.Parse([]byte(strings.Replace(text, fmt.Sprint("rules: ", treaty.NewestRules+1),
		"rules: 1", 1)+"novelty: 1\n"), nil)
	if err == nil || errors.Is(err, treaty.ErrUnknownRules) {
		t.Errorf("a field that is misspelt, under known rules: %v", err)
	}
}
