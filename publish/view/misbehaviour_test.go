package view_test

import (
	"net/http"
	"strings"
	"testing"

	"truceline/consensus/tally"
	"truceline/internal/kv"
	"truceline/publish/internal/apitest"
	"truceline/publish/view"
	"truceline/treaty"
)

// Would catch misbehaviour that is shown without proof, before it is FINAL, or twice; a list that differs from the
// tally's or changes with a restart; and a verdict that omits its attesters' convictions.
func TestMisbehaviour(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Night()
	verdict := func() view.Verdict {
		return apitest.Get[view.VerdictList](t, w, "/v1/verdicts?limit=2", 200).Verdicts[1]
	}
	if v := verdict(); len(v.Misbehaviour) != 0 {
		t.Fatalf("before: %+v", v.Misbehaviour)
	}
	first := w.Misbehave("BEL", 7)
	again := w.Misbehave("BEL", 7)
	false1 := w.Accuse("CZE", "AUT", 7) // AUT's signatures do not convict CZE
	path := "/v1/misbehaviour/"
	if code := w.Request("GET", path+first.ID.String()).Code; code != http.StatusNotFound {
		t.Errorf("shown before it is final: %d", code)
	}
	w.Finish()
	for i := range tally.MaxMisbehaviour + 2 {
		w.Misbehave("BEL", uint64(100+i))
	}
	w.Finish()
	check := func(when string) {
		t.Helper()
		list := apitest.Get[view.MisbehaviourList](t, w, "/v1/misbehaviour?limit=10", 200)
		next := apitest.Get[view.MisbehaviourList](t, w, list.Next, 200)
		all := append(list.Misbehaviour, next.Misbehaviour...)
		if len(all) != tally.MaxMisbehaviour || next.Next != "" || all[len(all)-1].ID != first.ID {
			t.Fatalf("%s: %d listed, next %q", when, len(all), next.Next)
		}
		one := apitest.Get[view.Misbehaviour](t, w, path+first.ID.String(), 200)
		if one.Accused != "BEL" || one.Reporter != "AUT" || one.Kind != treaty.TwoHeads || len(one.Statements) != 2 ||
			one.Text != "BEL is recorded as having signed two different orders as leader of term 7" {
			t.Errorf("%s: %+v", when, one)
		}
		for name, id := range map[string]treaty.Hash{"a repeat": again.ID, "unproven": false1.ID} {
			if code := w.Request("GET", path+id.String()).Code; code != http.StatusNotFound {
				t.Errorf("%s: %s is shown: %d", when, name, code)
			}
		}
		v := verdict() // BEL attested to it
		if len(v.Misbehaviour) != 1 || v.Misbehaviour[0].ID != first.ID || v.Misbehaviour[0].Text != one.Text {
			t.Errorf("%s: the verdict names %+v", when, v.Misbehaviour)
		}
	}
	check("at once")
	// The three files prove it offline.
	entry := w.Request("GET", path+first.ID.String()+"/entry").Body.Bytes()
	proof := w.Request("GET", path+first.ID.String()+"/proof").Body.Bytes()
	if treaty.HashOf(entry) != first.ID {
		t.Error("the entry is another one")
	}
	if _, _, err := treaty.VerifyEntry(entry, proof, w.Net.Policy()); err != nil {
		t.Errorf("its proof: %v", err)
	}
	// The answers are the same after a restart, and after the index is rebuilt.
	w.DB.Close()
	w.Open()
	check("after a restart")
	if err := w.DB.DeleteRange([]byte{'o'}, []byte{'o' + 1}, kv.NoSync); err != nil {
		t.Fatal(err)
	}
	w.DB.Close()
	w.Open()
	w.CatchUp()
	check("after the index was made again")
	if body := w.Request("GET", "/v1/misbehaviour?limit=0").Body.String(); !strings.Contains(body, "limit") {
		t.Errorf("a bad query: %s", body)
	}
}
