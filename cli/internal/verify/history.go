package verify

import (
	"strings"

	"truceline/cli/offline"
	"truceline/treaty"
)

// StepStatus describes how the accord at index i of a history is proven.
func StepStatus(i int, s offline.Step) string {
	switch {
	case i == 0:
		return "trusted"
	case s.Confirmed:
		return "confirmed"
	}
	return "UNCONFIRMED by the predecessor's ledger; only its governments name it"
}

// describeHistory lists the accords from the trusted one to the last.
func describeHistory(h *offline.History) string {
	var words []string
	for i, s := range h.Steps {
		words = append(words, s.Accord.Short()+" ("+StepStatus(i, s)+")")
	}
	return strings.Join(words, ", then ")
}

// linkedPolicy follows links from the trusted accord to the accord of a verdict. It returns the chain of accords, and
// the verification policy (keys and quorum) of the verdict's accord.
func linkedPolicy(
	entry, proof []byte, trusted *treaty.Network, links []*treaty.Link,
) (*offline.History, []byte, error) {
	h, err := offline.Walk(trusted, links)
	if err != nil {
		return nil, nil, err
	}
	_, accord, _, err := treaty.PeekVerdict(entry)
	if err != nil {
		return nil, nil, err
	}
	net, err := h.To(accord)
	if err != nil {
		return nil, nil, err
	}
	return h, net.LogOf(proof).Policy(), nil
}
