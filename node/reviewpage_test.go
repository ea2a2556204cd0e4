package node

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node/judging"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// nodeWithPendingReview returns an idle node whose officer must review a BREACH of clause 1.2. Two other nations have
// already attested it.
func nodeWithPendingReview(t *testing.T) (n *Node, incident treaty.Hash) {
	t.Helper()
	fix := treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Consulting(a)
		a.Clauses[2].Text = "No <b>heavy</b> weapons."
	})
	cfg := isolatedConfig(t, vfs.NewMem())
	cfg.Net, cfg.Review, cfg.OperatorToken = fix.Net, true, strings.Repeat("ab", 32)
	n = openNode(t, cfg)
	at := treatytest.Founded.Add(time.Hour)
	w := treaty.WindowOf(at, fix.Net.Accord.Policy.Window())
	seq, ks := map[treaty.Nation]uint64{}, fix.Net.Nations()
	sign := func(k treaty.Nation, body treaty.Body) *treaty.Record {
		seq[k]++
		r, err := fix.Signers[k].SignRecord(seq[k], at.Add(5*time.Second), body)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	var rs []*treaty.Record
	var cites []treaty.Ref
	for _, k := range ks[1:] {
		rs = append(rs, sign(k, &treaty.Seal{Window: w, Digest: treaty.HashOf([]byte(k)), Count: 2}))
		cites = append(cites, treaty.Ref{Seal: rs[len(rs)-1].ID})
	}
	a := treaty.Assessment{
		Finding: treaty.Breach, Party: "B", Clause: "1.2", Class: treaty.ClassMortar, Time: at,
		Position:   treaty.Position{LatE7: 48e7, LonE7: 378e6},
		Covariance: treaty.Covariance{EE: 1e8, NN: 1e8}, Likelihood: 990_000, Confidence: treaty.ConfidenceHigh,
		Control:      treaty.PartyOdds{B: treaty.Certain},
		Contributors: ks[1:], Modalities: []treaty.Modality{treaty.ModalityAcoustic}, Cites: treaty.NewCites(cites),
		Resilience: 1, Method: "test/1",
	}
	in := sign(ks[1], &treaty.Incident{Time: at, Position: a.Position, Class: a.Class, Cites: a.Cites})
	rs = append(rs, in)
	for _, k := range ks[1:3] {
		rs = append(rs, sign(k, &treaty.Attestation{Incident: in.ID, Assessment: a}))
	}
	n.member.Ledger().Apply(1, 1, rs)
	if err := n.member.Evidence().PutReview(&treaty.Attestation{Incident: in.ID, Assessment: a}, at); err != nil {
		t.Fatal(err)
	}
	return n, in.ID
}

// Would catch a page that omits the consequences of signing, or renders text as markup. Would also catch the acceptance
// of a decision without the token, a name or a reason, from another origin, or on a finding that was not displayed.
func TestReviewPage(t *testing.T) {
	n, incident := nodeWithPendingReview(t)
	h := n.Operator()
	ask := func(path string, form url.Values, head ...string) *httptest.ResponseRecorder {
		method := http.MethodGet
		if form != nil {
			method = http.MethodPost
		}
		r := httptest.NewRequest(method, "http://127.0.0.1:7001"+path, strings.NewReader(form.Encode()))
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		r.Header.Set("Sec-Fetch-Site", "same-origin")
		r.Header.Set("Authorization", "Bearer "+n.cfg.OperatorToken)
		for i := 0; i < len(head); i += 2 {
			r.Header.Set(head[i], head[i+1])
		}
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		return w
	}
	page := "/review/" + incident.String()
	for path, want := range map[string][]string{
		"/review/": {
			"1 finding waits", "Breach by Southern side, clause 1.2", page, "The deadline, ",
			"2 of 4 nations have answered.",
		},
		page: {
			"Southern side has broken clause 1.2: No &lt;b&gt;heavy&lt;/b&gt; weapons.",
			"with this one: 3. A verdict needs 3.", "counts towards trigger grave, pattern.",
			"It would meet trigger grave and open a consultation", "BEL: Breach by Southern side, clause 1.2",
			"Approve and sign: Breach", "near Donetsk · 48.0000, 37.8000",
		},
		page + "?lang=uk": {
			`<html lang="uk">`, "відкрило б консультації", "Схвалити й підписати: Порушення",
		},
		page + "/map.svg":                   {"<svg", "<ellipse"},
		"/review/" + treaty.Hash{}.String(): {"This does not wait"},
	} {
		body := ask(path, nil).Body.String()
		for _, s := range want {
			if !strings.Contains(body, s) {
				t.Errorf("%s has no %q:\n%s", path, s, body)
			}
		}
	}
	briefing, err := n.inspector.Briefing(incident)
	if err != nil {
		t.Fatal(err)
	}
	whole := url.Values{
		"choice": {"change:NO_BREACH"}, "officer": {"Maj. <i>Nowak</i>"}, "why": {"thunder"},
		"seen": {judging.SeenOf(briefing.Own).String()},
	}
	with := func(name, value string) url.Values {
		v := url.Values{}
		for k := range whole {
			v.Set(k, whole.Get(k))
		}
		v.Set(name, value)
		return v
	}
	for _, x := range []struct {
		name, says string
		form       url.Values
		code       int
		head       []string
	}{
		{"no token", "needs a token", whole, 401, []string{"Authorization", ""}},
		{"another token", "the token is wrong", whole, 401, []string{"Authorization", "Bearer " + strings.Repeat("ac", 32)}},
		{"no name", "Give your name.", with("officer", " "), 400, nil},
		{"no reason", "Give the reason", with("why", ""), 400, nil},
		{"no choice", "Choose what to sign.", with("choice", ""), 400, nil},
		{"a change to BREACH", "INCONCLUSIVE or NO_BREACH only", with("choice", "change:BREACH"), 400, nil},
		{
			"an outdated finding", "has changed since it was shown", with("seen", treaty.Hash{1}.String()), 400,
			nil,
		},
		{"another site's page", "refuses cross-origin requests", whole, 403, []string{"Sec-Fetch-Site", "cross-site"}},
		{
			"another port's page", "refuses cross-origin requests", whole, 403,
			[]string{"Sec-Fetch-Site", "", "Origin", "http://127.0.0.1:7002"},
		},
	} {
		w := ask(page, x.form, x.head...)
		_, err := n.member.Evidence().Decision(incident)
		if w.Code != x.code || !strings.Contains(w.Body.String(), x.says) || err == nil {
			t.Errorf("%s: %d, decided %v:\n%s", x.name, w.Code, err == nil, w.Body)
		}
	}
	w := ask(page, with("choice", "decline"))
	if w.Code != http.StatusOK {
		t.Errorf("declined: %d %s", w.Code, w.Body)
	}
	body := ask("/review/", nil).Body.String()
	for _, s := range []string{
		"Nothing waits", "Declined, nothing signed: Breach by Southern side",
		"Maj. &lt;i&gt;Nowak&lt;/i&gt;", "thunder",
	} {
		if !strings.Contains(body, s) {
			t.Errorf("afterwards there is no %q:\n%s", s, body)
		}
	}
}
