package node

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"truceline/internal/browsertest"
	"truceline/internal/fullset"
	"truceline/node/access"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// office is an idle node with officers and a review queue, behind a listener whose connections a test can break.
type office struct {
	*staffed
	desk    *reviewDesk
	browser *browsertest.Browser
	url     string
	// If `cut` is set, the next POST gets no answer, and neither does any request until `down` is cleared. The POST
	// reaches the node if the value is true.
	cut         atomic.Pointer[bool]
	down        atomic.Bool
	certificate atomic.Pointer[x509.Certificate] // the client's, as the TLS handshake would report it
}

func newOffice(t *testing.T, changes ...func(*treaty.Accord)) *office {
	o := &office{browser: browsertest.Open(t)}
	o.desk = newReviewDesk(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		for _, change := range changes {
			change(a)
		}
	}))
	o.staffed = staff(t, o.desk.Node)
	listener := o.operatorListener()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if c := o.certificate.Load(); c != nil {
			r.TLS = &tls.ConnectionState{PeerCertificates: []*x509.Certificate{c}}
		}
		if reaches := o.cut.Load(); reaches != nil && r.Method == http.MethodPost {
			o.cut.Store(nil)
			if o.down.Store(true); *reaches {
				listener.ServeHTTP(httptest.NewRecorder(), r)
			}
		}
		if o.down.Load() {
			panic(http.ErrAbortHandler)
		}
		listener.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	o.url = server.URL
	return o
}

func (o *office) open(path string) officer {
	tab := openURL(o.t, o.browser, o.url+path+"?lang=en")
	tab.do(`await get("footer"); await import("/inquiries/assets/forms.js");`)
	return tab
}

func (o *office) signIn(role access.Role, path string) officer {
	tab := o.open(path)
	tab.leave(`await submit("signIn", {token: %q});`, o.tokens[role])
	tab.do(`await get("#who"); await import("/inquiries/assets/forms.js");`)
	return tab
}

// waiting returns the address of the most urgent event, as an alert gives it.
func (o *office) waiting() string {
	events, err := o.inspector.ReviewEvents()
	if err != nil || len(events) == 0 {
		o.t.Fatalf("nothing waits: %v", err)
	}
	return "/review/" + events[0].ID.String()
}

func (o *office) refusals() (reasons []access.Reason) {
	x, err := o.cfg.Access.Audit.Read(access.Query{OnlyRefusals: true})
	if err != nil {
		o.t.Fatal(err)
	}
	for _, e := range x.Entries {
		reasons = append(reasons, e.Reason)
	}
	return reasons
}

const (
	decline = `await submit("review", {choice: "decline", why: "a\tquarry"});`
	update  = `await (await import("/inquiries/assets/live.js")).refresh();`
)

// Would catch a tab that is still signed in after Back, or signs the others in again, a token in the browser's storage,
// a form that signs under the machine's certificate after its officer has left, and a refusal that did not happen.
func TestSigningOut(t *testing.T) {
	fullset.InCI(t)
	o := newOffice(t)
	o.desk.queue(0, 0, treaty.ClassMortar, "1.2", 0)
	first := o.signIn(access.DutyOfficer, "/inquiries/")
	second := o.open(o.waiting())
	if kept := second.do(`await see("duty-officer · duty officer"); await get("[name=review]");
		return document.cookie + Object.values(sessionStorage) + Object.values(localStorage);`); kept != "" {
		t.Errorf("a script can read %q", kept)
	}
	elsewhere := httptest.NewServer(http.NotFoundHandler())
	defer elsewhere.Close()
	second.leave(`location.assign(%q)`, strings.Replace(elsewhere.URL, "127.0.0.1", "localhost", 1))
	first.leave(`await submit("signOut");`)
	second.leave(`history.back()`)
	second.do(`await get("[name=signIn]");`)
	first.do(`await get("[name=signIn]"); ` + update + ` await get("[name=signIn]");`)
	if got := o.refusals(); len(got) > 0 {
		t.Errorf("the audit log has the refusals %v", got)
	}

	// This tab is frozen while its officer signs out, and the machine has another officer's certificate.
	frozen := o.signIn(access.DutyOfficer, o.waiting())
	var cookies struct {
		Cookies []struct{ Name, Value string }
	}
	o.browser.Call(frozen.tab, "Network.getCookies", map[string]any{}, &cookies)
	frozen.do(`const send = fetch; window.fetch = (...a) => a[1]?.method ? (window.fetch = send)(...a) : Promise.reject();`)
	certificate := &x509.Certificate{RawSubjectPublicKeyInfo: []byte{1}, NotAfter: time.Now().Add(time.Hour)}
	if _, _, err := o.cfg.Access.Officers.Add("ines", access.DutyOfficer, certificate, time.Now()); err != nil {
		t.Fatal(err)
	}
	o.open("/review/").leave(`await submit("signOut");`)
	if _, open := o.cfg.Access.Sessions.Use(cookies.Cookies[0].Value, time.Now()); open {
		t.Error("the node still keeps the session")
	}
	o.certificate.Store(certificate)
	frozen.do(decline + `await see("Nothing was signed"); await see("ines · duty officer"); await see("Sign in with a token");`)
	if o.Status().Review != 1 {
		t.Error("the form was accepted in another name")
	}
	frozen.do(decline + `await see("The decision is recorded"); await see("· ines");`)
	o.revoke("ines")
	frozen.do(update + `await see("Your credential is revoked");`)
}

// Would catch a countdown that stands still, an update that erases a reason, a form that stays outdated when its event
// gains a breach, a declined breach that reads as a blast, and a form for a reader.
func TestReviewFollowsItsEvent(t *testing.T) {
	fullset.InCI(t)
	o := newOffice(t)
	o.desk.queue(0, 0, treaty.ClassMortar, "", 0)
	reader := o.signIn(access.Read, o.waiting())
	reader.do(`await see("can read, but not sign"); if (document.forms.review) throw new Error("a form");`)
	reader.leave(`await submit("signOut");`)

	tab := o.signIn(access.DutyOfficer, o.waiting())
	tab.do(`const state = () => document.querySelector(".state").textContent, before = state();
		await see(" left."); await until("a later time", () => state() !== before);
		const form = window.before = document.forms.review;
		form.elements.choice.value = "decline"; form.elements.why.value = "thunder"; change(form.elements.why);`)
	o.desk.queue(10, 0, treaty.ClassMortar, "", 0)
	tab.do(update + `await get("#members");
		if (document.forms.review !== before || before.elements.choice.value !== "decline") throw new Error("touched");`)
	o.desk.queue(20, 0, treaty.ClassMortar, "1.2", 0)
	tab.do(`document.querySelector("[name=review] button").click(); await see("This event now has a breach");
		await until("the new form", () => document.forms.review !== before);
		const { choice, why } = document.forms.review.elements;
		if (choice.value || why.value !== "thunder") throw new Error(choice.value + why.value);` +
		decline + `await see("The decision is recorded"); await see("a quarry"); await see("· duty-officer");`)
	decisions, err := o.inspector.DecidedEvents()
	if err != nil || len(decisions) != 1 || o.Status().Review != 0 {
		t.Fatalf("%+v, %v", decisions, err)
	}
	o.open("/review/" + decisions[0].Incident.String()).do(`await see("Declined, nothing signed: Breach");
		await see("a quarry"); if (!/^Breach by/.test(document.querySelector("h1").textContent)) throw new Error("heading");`)
}

// The connection breaks during an act, before or after the node has done it. Would catch a page that reports a failure
// of what was signed, or never tells the outcome.
func TestUnansweredAct(t *testing.T) {
	o := newOffice(t)
	o.desk.queue(0, 0, treaty.ClassMortar, "1.2", 0)
	tab := o.signIn(access.DutyOfficer, o.waiting())
	for _, c := range []struct {
		reaches bool
		outcome string
	}{{false, "has not signed this"}, {true, "The decision is recorded"}} {
		o.cut.Store(&c.reaches)
		tab.do(decline + `await see("may have been signed");`)
		o.down.Store(false)
		tab.do(update+`await see(%q);`, c.outcome)
	}
}

// An officer's form is lost on its way, and a colleague then decides otherwise. Would catch a form that reports the
// colleague's act as its own.
func TestColleaguesActIsNotOwn(t *testing.T) {
	o := newOffice(t)
	o.desk.queue(0, 0, treaty.ClassMortar, "1.2", 0)
	address := o.waiting()
	tab := o.signIn(access.DutyOfficer, address)
	o.cut.Store(new(false))
	tab.do(`await submit("review", {choice: "approve"}); await see("may have been signed");`)
	if code := o.ask("POST /v1"+address, o.tokens[access.Administrator], `{"action": "decline"}`); code != http.StatusOK {
		t.Fatal(code)
	}
	o.down.Store(false)
	tab.do(`await see("has not signed this"); await see("This nation has declined");`)
}
