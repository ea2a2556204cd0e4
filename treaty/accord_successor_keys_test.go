package treaty_test

import (
	"slices"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Two rival successors keep all keys, and have the same origin and epoch. No signature under one may count under the
// other. The node key's signatures are tested in package peer.
func TestKeptKeysCannotBeReplayed(t *testing.T) {
	old := treatytest.NewWith(4, treatytest.Consulting)
	successor := func(name string, rules uint32) *treaty.Network {
		a := old.Net.Accord.Successor(old.Net.Accord.Founded + 1)
		a.Name, a.Members, a.Policy.Rules = name, old.Net.Accord.Members, rules
		return must(treaty.NewNetwork(a))
	}
	if successor("early", 1).Accord.CheckFollows(old.Net.Accord) == nil {
		t.Error("keys are kept under rules 1")
	}
	one, rival, keys := successor("one", 2), successor("rival", 2), old.Keys["BEL"]
	if err := one.Accord.CheckFollows(old.Net.Accord); err != nil {
		t.Fatal(err)
	}
	swapped := *one.Accord
	swapped.Members = slices.Clone(swapped.Members)
	swapped.Members[0].Keys, swapped.Members[1].Keys = swapped.Members[1].Keys, swapped.Members[0].Keys
	if swapped.CheckFollows(old.Net.Accord) == nil {
		t.Error("a key passes to another nation")
	}

	record := must(must(treaty.NewSigner(one, "BEL", keys.Treaty)).SignRecord(1, at, &treaty.Remark{Text: "x"}))
	consent := must(treaty.SignAccord(one.Accord, "BEL", keys.Treaty))
	cosignature := must(one.Cosign("BEL", keys.Cosign, treaty.Checkpoint{Size: 1, Root: h("root")}, 1))
	answer := &treaty.Answer{Consultation: h("c"), Number: 1, Stance: treaty.StanceNotYet, Mandate: treaty.MandatePending, Time: at}
	opens := func(raw []byte) func(*treaty.Network) error {
		return func(n *treaty.Network) error { _, _, err := n.OpenAnswer(raw); return err }
	}
	for role, verify := range map[string]func(*treaty.Network) error{
		"treaty":     func(n *treaty.Network) error { return n.Verify(record.Signed) },
		"consent":    func(n *treaty.Network) error { return must(treaty.NewFounding(n.Accord)).Merge(consent) },
		"cosign":     func(n *treaty.Network) error { return n.VerifyCosignature(cosignature) },
		"government": opens(must(treaty.SignAnswer(one, "BEL", keys.Government, answer))),
		"spare":      opens(must(treaty.SignAnswer(one, "BEL", keys.Spare, answer))),
	} {
		if err := verify(one); err != nil || verify(rival) == nil || verify(old.Net) == nil {
			t.Errorf("%s: under its own accord %v, the rival %v, the old one %v", role, err, verify(rival), verify(old.Net))
		}
	}
}
