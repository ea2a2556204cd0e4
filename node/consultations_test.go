package node

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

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
	post := func(n *Node, path string, body []byte) string {
		t.Helper()
		h, err := n.Operator()
		if err != nil {
			t.Fatal(err)
		}
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "http://127.0.0.1"+path, bytes.NewReader(body)))
		if w.Code != http.StatusBadRequest {
			t.Errorf("%s: %d %s", path, w.Code, w.Body)
		}
		return w.Body.String()
	}
	sign := func(net *treaty.Network, nation treaty.Nation, key treatytest.Keys) []byte {
		t.Helper()
		raw, err := treaty.SignAnswer(net, nation, key.Government, &treaty.Answer{
			Consultation: treaty.HashOf(nil), Number: 1, Stance: treaty.StanceAffirm, Mandate: treaty.MandateNotNeeded,
			Time: 1,
		})
		if err != nil {
			t.Fatal(err)
		}
		return raw
	}
	raw := sign(fix.Net, "AUT", fix.Keys["AUT"])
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
		{n, "/v1/answers", sign(foreign.Net, "AUT", foreign.Keys["AUT"]), "founding document"},
		{n, "/v1/answers", sign(next.Net, "AUT", next.Keys["AUT"]), "once this node has changed over"},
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
		if got := post(c.node, c.path, c.body); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s; want %q", c.path, got, c.want)
		}
	}
}
