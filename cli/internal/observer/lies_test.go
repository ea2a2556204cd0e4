package observer_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"truceline/cli/internal/observer"
	"truceline/internal/fullset"
	"truceline/internal/liar"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// answers returns what an observer says about some verdicts. A refusal is left out.
func answers(t *testing.T, p http.Handler, old *log, ids []treaty.Hash) map[string]string {
	earlier := "/accords/" + old.Net.Digest.String()
	paths := []string{
		"/v1/verdicts", "/v1/verdicts?limit=2&before=268", "/v1/verdicts?party=B&outcome=BREACH", "/v1/verdicts.csv",
		"/v1/verdicts.geojson", earlier + "/v1/verdicts", "/v1/verdicts/" + treaty.HashOf(nil).String(),
	}
	for _, id := range ids {
		paths = append(paths, "/v1/verdicts/"+id.String(), "/v1/verdicts/"+id.String()+"/entry", "/verdict/"+id.String())
	}
	all := map[string]string{}
	for _, path := range paths {
		if w := ask(p, path); w.Code < http.StatusInternalServerError {
			all[path] = fmt.Sprint(w.Code, " ", w.Body)
		}
	}
	var v view.Verdict
	if w := ask(p, "/v1/verdicts/"+ids[0].String()); w.Code == http.StatusOK && json.Unmarshal(w.Body.Bytes(), &v) == nil {
		if w := ask(p, v.Links.Incident); w.Code < http.StatusInternalServerError {
			all["incident"] = w.Body.String()
		}
		if w := ask(p, v.Links.Proof); w.Code < http.StatusInternalServerError {
			_, index, err := treaty.VerifyEntry(old.Net.VerdictEntry(v.Verdict), w.Body.Bytes(), old.Net.Policy())
			all["proof"] = fmt.Sprint(index, err)
		}
	}
	if n := get[view.Network](t, p, "/v1/network"); all["/v1/verdicts"] != "" {
		all["network"] = fmt.Sprint(n.Accord, n.Parties, n.Clauses, n.Members, report(t, p).Whole.Verdicts)
	}
	for path, text := range all { // the address of an accord on the node is the node's choice
		all[path] = accordAddress.ReplaceAllString(text, "node.example")
	}
	return all
}

// Would catch any answer of a node that changes what the observer says, other than into a refusal or into what an
// honest node gave earlier. TRUCELINE_LIES=1-2000 plays more.
func TestLyingNode(t *testing.T) {
	fullset.InCI(t)
	synctest.Test(t, func(t *testing.T) {
		old, next := twoAccords()
		time.Sleep(48 * time.Hour)
		ids := []treaty.Hash{old.judge("B", nil), old.judge("A", nil), old.judge("B", nil)}
		old.name(next)
		ids = append(ids, next.judge("B", nil), next.judge("A", nil))
		node := new(machine)
		proxy, readers := &liar.Proxy{Node: node}, []*log{old, next}
		visit := func(trusted *log, lie liar.Lie) (map[string]string, observer.Report) {
			proxy.Tell(lie)
			p, stop, err := start(t, proxy, trusted, nil)
			defer stop()
			if err != nil {
				return nil, observer.Report{}
			}
			return answers(t, p, old, ids), report(t, p)
		}
		node.run(t, old, next)
		outdated, _ := visit(old, nil)
		outdatedSize := uint64(len(next.entries))
		next.withdraw(ids[0], old.Net.Digest)
		next.withdraw(ids[4], treaty.Hash{})
		next.judge("B", func(v *treaty.Verdict) { v.Amends = ids[3] })
		node.run(t, old, next)
		var honest map[string]string
		var requests [2][]string
		for i, trusted := range readers {
			proxy.Asked()
			honest, _ = visit(trusted, nil)
			if requests[i] = proxy.Asked(); len(honest) != 25 || !strings.Contains(honest["/verdict/"+ids[0].String()], "WITHDRAWN") {
				t.Fatalf("of the honest node: %v", honest)
			}
		}
		check := func(name string, trusted *log, lie liar.Lie) (outcome string) {
			got, said := visit(trusted, lie)
			want := honest
			if outcome = "honest"; said.Size == outdatedSize && said.Follows == old.Net.Digest {
				want, outcome = outdated, "outdated"
			}
			for _, path := range slices.Sorted(maps.Keys(got)) {
				if got[path] != want[path] {
					t.Errorf("%s: %s is\n%s\nwant\n%s", name, path, got[path], want[path])
				}
			}
			switch {
			case !proxy.Told():
				return "no change"
			case len(got) < len(want):
				return "refused"
			}
			return outcome
		}
		for name, lie := range liar.Known {
			check(name, old, lie)
		}
		outcomes := map[string]int{}
		for seed, last := liar.Seeds(40); seed <= last; seed++ {
			lie, about := proxy.Random(seed, requests[seed%2])
			outcomes[check(fmt.Sprintf("seed %d changes %v", seed, about), readers[seed%2], lie)]++
		}
		t.Log(outcomes)
	})
}

var accordAddress = regexp.MustCompile(`node\.example/accords/\w+`)
