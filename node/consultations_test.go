package node

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node/judging"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch an answer, request or reply that enters the ledger although it can have no effect, and a refusal without
// a remedy. The network script in package cli tests valid submissions and outdated answer numbers.
func TestConsultationsRefused(t *testing.T) {
	fix := treatytest.NewWith(4, treatytest.Consulting)
	cfg := isolatedConfig(t, vfs.NewMem())
	cfg.Net = fix.Net
	n := openNode(t, cfg)
	plain := openNode(t, isolatedConfig(t, vfs.NewMem()))
	raw := signAnswer(t, fix)
	foreign := treatytest.NewWith(4, func(a *treaty.Accord) { treatytest.Consulting(a); a.Name = "Another line" })
	next := treatytest.Next(fix, 4, nil)
	changed := bytes.Clone(raw)
	changed[len(changed)-1] ^= 1
	words := func(v any) []byte {
		b, err := json.Marshal(v)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	for _, c := range []struct {
		node *Node
		path string
		body []byte
		want string
	}{
		{plain, "/v1/answers", raw, "only a new accord can"},
		{plain, "/v1/requests", words(treaty.Request{Party: "A", Text: "Guns."}), "only a new accord can"},
		{n, "/v1/answers", raw, "truceline consultation list"},
		{n, "/v1/answers", changed, "with the key or the spare key"},
		{n, "/v1/answers", signAnswer(t, foreign), "founding document"},
		{n, "/v1/answers", signAnswer(t, next), "once this node has changed over"},
		{n, "/v1/answers", []byte("{}"), "as it was written"},
		{n, "/v1/answers", make([]byte, treaty.MaxAnswer+1), "at most"},
		{n, "/v1/requests", words(treaty.Request{Party: "C", Text: "Guns."}), "truceline accord show"},
		{n, "/v1/requests", words(treaty.Request{Party: "A"}), "says why"},
		{n, "/v1/requests", []byte(`{"party":"A","text":"x","more":1}`), "more"},
		{
			n, "/v1/replies", words(treaty.Reply{About: treaty.HashOf(nil), Party: "A", Text: "No."}),
			"truceline verdict list",
		},
	} {
		if got := postRefused(t, c.node, c.path, c.body); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s; want %q", c.path, got, c.want)
		}
	}
}

// The successor's consultations are public before a node changes over. Would catch an answer to one of them that the
// active node refuses, and an answer that reaches an accord which is not in force.
func TestAnswerUnderAnotherAccord(t *testing.T) {
	const refused, passedOn = "this node belongs to accord", "no consultation"
	first := treatytest.NewWith(4, treatytest.Consulting)
	next := treatytest.Next(first, 4, nil)
	rival := treatytest.Next(first, 4, func(a *treaty.Accord) { a.Name = "A rival draft" })
	open := func(f *treatytest.Fixture) AccordNode {
		cfg := isolatedConfig(t, vfs.NewMem())
		keys := f.Keys[cfg.Nation]
		cfg.Net, cfg.Keys = f.Net, Keys{Treaty: keys.Treaty, Cosign: keys.Cosign, Node: keys.Node}
		return AccordNode{Accord: f.Net.Digest, Net: f.Net, Node: openNode(t, cfg)}
	}
	nodes := map[*treatytest.Fixture]AccordNode{first: open(first), next: open(next), rival: open(rival)}
	old, successor := nodes[first].Node, nodes[next].Node
	old.cfg.Siblings = siblingList{nodes: []AccordNode{nodes[next], nodes[rival]}}
	successor.cfg.Siblings = siblingList{nodes: []AccordNode{nodes[first]}}
	now := old.cfg.Clock.Now()
	for name, c := range map[string]struct {
		active *Node
		under  *treatytest.Fixture
		change treaty.Time
		want   string
	}{
		"successor in force": {old, next, now, passedOn},
		"future successor":   {old, next, now.Add(time.Hour), refused},
		"rival draft":        {old, rival, now, refused},
		"predecessor":        {successor, first, now, refused},
	} {
		old.cfg.HandedOver = &judging.HandedOver{Handover: treaty.Handover{Accord: next.Net.Digest}, From: c.change}
		if got := postRefused(t, c.active, "/v1/answers", signAnswer(t, c.under)); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s; want %q", name, got, c.want)
		}
	}
}

// signAnswer returns Austria's answer to a consultation that does not exist.
func signAnswer(t *testing.T, f *treatytest.Fixture) []byte {
	t.Helper()
	raw, err := treaty.SignAnswer(f.Net, "AUT", f.Keys["AUT"].Government, &treaty.Answer{
		Consultation: treaty.HashOf(nil), Number: 1, Stance: treaty.StanceAffirm, Mandate: treaty.MandateNotNeeded,
		Time: 1,
	})
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

// postRefused posts to the operator's API, expects status 400 and returns the response.
func postRefused(t *testing.T, n *Node, path string, body []byte) string {
	t.Helper()
	h := n.Operator()
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "http://127.0.0.1"+path, bytes.NewReader(body)))
	if w.Code != http.StatusBadRequest {
		t.Errorf("%s: %d %s", path, w.Code, w.Body)
	}
	return w.Body.String()
}
