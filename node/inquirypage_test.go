package node

import (
	"encoding/json"
	"fmt"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/browsertest"
	"truceline/internal/fullset"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func TestMain(m *testing.M) { browsertest.Main(m) }

// officerScript defines an officer's actions in the page.
const officerScript = `
const until = (what, find) => new Promise((resolve, reject) => {
  const look = () => { const found = find(); if (found) resolve(found); };
  new MutationObserver(look).observe(document, { subtree: true, childList: true, attributes: true });
  setTimeout(() => reject(new Error("no " + what + " in:\n" + document.body.innerText)), 90000);
  look();
});
const see = (text) => until(text, () => document.body?.innerText.includes(text));
const get = (selector) => until(selector, () => document.querySelector(selector));
const change = (field) => (field.dispatchEvent ? field : field[0]).dispatchEvent(new Event("change", { bubbles: true }));
async function submit(name, fields = {}) {
  await import("/inquiries/assets/forms.js");
  const button = await get("[name=" + name + "] button:enabled");
  for (const [key, value] of Object.entries(fields)) {
    button.form.elements[key].value = value;
    change(button.form.elements[key]);
  }
  button.click();
}
async function choose(name, ...content) {
  await import("/inquiries/assets/forms.js");
  const chooser = await get("[type=file]:enabled"), chosen = new DataTransfer();
  chosen.items.add(new File(content, name));
  chooser.files = chosen.files;
  change(chooser);
}
Object.defineProperty(document, "hidden", { value: false });
confirm = (question) => { window.asked = question; return true; };
`

type officer struct {
	t       *testing.T
	browser *browsertest.Browser
	tab     string
}

// do runs statements in the page, and returns the text that they return.
func (o officer) do(format string, args ...any) string {
	o.t.Helper()
	var answer struct {
		Result           struct{ Value string }
		ExceptionDetails json.RawMessage
	}
	o.browser.Call(o.tab, "Runtime.evaluate", map[string]any{
		"expression": "(async () => {" + fmt.Sprintf(format, args...) + "})()", "awaitPromise": true,
	}, &answer)
	if answer.ExceptionDetails != nil {
		o.t.Fatalf("%s", answer.ExceptionDetails)
	}
	return answer.Result.Value
}

// leave is like do for statements that make the browser load another page, and returns when it has.
func (o officer) leave(format string, args ...any) {
	o.t.Helper()
	o.do(format+"; await new Promise(() => {});", args...)
}

func (o officer) pressEnter() {
	for _, event := range []string{"keyDown", "keyUp"} {
		o.browser.Call(o.tab, "Input.dispatchKeyEvent",
			map[string]any{"type": event, "key": "Enter", "windowsVirtualKeyCode": 13, "text": "\r"}, nil)
	}
}

// startInquiring runs four nodes on loopback, under an accord with inquiries whose clause 3 withdraws artillery.
func startInquiring(t *testing.T, token string, rules uint32) (nodes []*Node) {
	fixture := treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Consulting(a)
		treatytest.Inquiring(a)
		a.Founded, a.Inquiries.HearingNs = treaty.TimeOf(time.Now().Add(-time.Hour)), 1
		a.Clauses = append(a.Clauses, treaty.Clause{
			ID: "3", Text: "No artillery.", Act: treaty.ActPresence,
			Classes:  []treaty.EventClass{treaty.ClassArtillery},
			WithinMm: 25e6, Severity: 3, From: a.Founded,
		})
		if rules >= 5 {
			a.Clauses = append(a.Clauses,
				treaty.Clause{ID: "G2", Text: "No occupation.", Act: treaty.ActOccupation, From: a.Founded})
		}
		a.Policy.Rules = rules
	})
	peers, reserved := map[treaty.Nation][]string{}, map[treaty.Nation]net.Listener{}
	for _, nation := range fixture.Net.Nations() {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		peers[nation], reserved[nation] = []string{fmt.Sprint("/ip4/127.0.0.1/tcp/", l.Addr().(*net.TCPAddr).Port)}, l
	}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for _, nation := range fixture.Net.Nations() {
		cfg, keys := isolatedConfig(t, vfs.NewMem()), fixture.Keys[nation]
		cfg.Net, cfg.Nation = fixture.Net, nation
		cfg.Keys = Keys{Treaty: keys.Treaty, Cosign: keys.Cosign, Node: keys.Node}
		cfg.Listen, cfg.Peers, cfg.Operator, cfg.OperatorToken = peers[nation], peers, "127.0.0.1:0", token
		_ = reserved[nation].Close()
		n, err := New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		running.Go(func() {
			if err := n.Run(t.Context()); t.Context().Err() == nil {
				t.Errorf("%s has stopped: %v", nation, err)
			}
		})
		nodes = append(nodes, n)
	}
	if _, err := nodes[0].member.SubmitFinal(t.Context(), &treaty.Remark{Text: "The network works."}); err != nil {
		t.Fatal(err)
	}
	return nodes
}

// openAt opens a page of a node in a new tab, as an officer in Kyiv's time zone.
func openAt(t *testing.T, browser *browsertest.Browser, n *Node, path string) officer {
	return openURL(t, browser, "http://"+n.OperatorAddr()+path+"?lang=en")
}

func openURL(t *testing.T, browser *browsertest.Browser, url string) officer {
	o := officer{t, browser, browser.OpenTab()}
	browser.Call(o.tab, "Page.enable", map[string]any{}, nil)
	browser.Call(o.tab, "Page.addScriptToEvaluateOnNewDocument", map[string]any{"source": officerScript}, nil)
	browser.Call(o.tab, "Emulation.setTimezoneOverride", map[string]any{"timezoneId": "Europe/Kiev"}, nil)
	browser.Call(o.tab, "Page.navigate", map[string]any{"url": url}, nil)
	return o
}

func signInAt(t *testing.T, browser *browsertest.Browser, n *Node, token, path string) officer {
	o := openAt(t, browser, n, path)
	o.leave(`await submit("signIn", {token: "guess"});`)
	o.leave(`await see("not this node's token"); await submit("signIn", {token: %q});`, token)
	o.do(`await get("#who"); await import("/inquiries/assets/forms.js");`)
	return o
}

// Three officers in Kyiv's time zone hold an inquiry on their pages alone. Would catch a step that the page cannot do,
// a time that is read as local, a refresh that erases input, and another nation's text or file that runs as a script.
func TestInquiryPage(t *testing.T) {
	fullset.InCI(t)
	browser := browsertest.Open(t)
	t.Parallel()
	const token = "the operator's token"
	nodes := startInquiring(t, token, 3)
	signIn := func(nation int, path string) officer {
		return signInAt(t, browser, nodes[nation], token, path)
	}
	const markup = `<img src=x onerror=alert(1)>`
	at := time.Now().UTC().Truncate(time.Minute)
	typed := at.Format("2006-01-02T15:04")

	first := signIn(0, "/inquiries/")
	first.do(`await submit("request", {question: %q, place: "48,1 37,5", from: %q, until: %[2]q});
		await get("#summary");`, markup, typed) // the navigation ends this wait
	path := first.do(`await see("Requested by"); await see(%[1]q);
		await choose("huge.tif", ...Array(513).fill(new Blob([new Uint8Array(1 << 20)])));
		await see("The limit is 512 MB");
		await choose("marks.csv", "name,lat,lon,class,analyst\n%[1]s,48.1,37.501,152 mm howitzer,Olena");
		await see("further columns: analyst"); await get("[name=producer].missing");
		await submit("addExhibit", {kind: "satellite", producer: "Imagery centre"});
		await see("%[1]s: ARTILLERY"); await see("breaches clause 3"); await get("#maps .object");
		return location.pathname;`, markup)

	second := signIn(1, path)
	second.do(`await submit("join"); await see("Your determination");
		const canvas = new OffscreenCanvas(64, 48);
		canvas.getContext("2d");
		await choose("gun.jpg", await canvas.convertToBlob({type: "image/jpeg"}));
		await submit("addExhibit", {producer: "Patrol 4", place: "48.1, 37.502"}); await see("2. gun.jpg");`)

	id, _ := treaty.ParseHash(path[len("/inquiries/"):])
	for _, n := range nodes[:2] {
		_, err := n.member.Submit(t.Context(), &treaty.Reply{About: id, Party: "A", Text: "It is a monument."})
		if err != nil {
			t.Fatal(err)
		}
	}
	asked := first.do(`await see("It is a monument.");
		(await get("[name=reasons]")).value = "Both show the gun.";
		(await get("#relied input")).click();
		await submit("fetchFiles");
		await (await get("#exhibits img[src]")).decode();
		(await get("#relied input:enabled:not(:checked)")).click();
		await submit("determine", {finding: "BREACH", party: "A", clause: "3", class: "ARTILLERY", time: %q});
		await see("Relies on: [");
		return asked.split("\n")[1];`, typed)
	for _, o := range []officer{second, signIn(2, path)} {
		o.do(`await see("Both show the gun.");
			await submit("adopt"); await get("[name=adopt] output:not(:empty)"); await see("Signed");`) // the node fetches the files by itself
	}
	first.do(`await see("Verdict: Breach by");
		if (document.querySelector("[onerror], [name=determine] button")) throw new Error(document.body.innerHTML);`)
	second.do(`await see("Nations that hold the file: 4");
		await submit("retract", {reason: "It is a monument after all."});`)
	first.do(`await see("Retracted: It is a monument after all."); await see("remain after retractions: 1");`)
	k, err := nodes[0].inquiries.Case(t.Context(), id)
	if err != nil {
		t.Fatal(err)
	}
	v := k.Decision.Verdict
	if asked != "Breach" || v.Party != "A" || v.Clause != "3" || !v.Time.Std().Equal(at) || v.Position.LatE7 != 481e6 {
		t.Errorf("the officer confirmed %q, and the verdict is %+v", asked, v)
	}

	// Further tabs need no second sign-in, and the form shows the subject of a short id before it signs.
	openAt(t, browser, nodes[0], "/review/").do(`await see("Latest breaches"); await see("inquiry finds");`)
	openAt(t, browser, nodes[0], "/inquiries/").do(`
		await submit("request", {question: "Was it a monument?", subject: "verdict", verdict: %q});
		await see("Subject: Breach by");`, k.Decision.ID.Short())
	if all, err := nodes[0].inquiries.List(); err != nil || len(all) != 1 {
		t.Errorf("a request is signed before the officer has seen its subject: %v", err)
	}
}

// Would catch a page on which an officer cannot see or cite a polygon, or give the end of an occupation, an update
// that clears the chosen polygon, and a determination that is replaced unawares.
func TestOccupationOnInquiryPage(t *testing.T) {
	browser := browsertest.Open(t) // not parallel, because TestInquiryPage uses the same browser
	const token = "the operator's token"
	nodes, now := startInquiring(t, token, 5), treaty.TimeOf(time.Now())
	request := &treaty.InquiryRequest{
		Area: treaty.Circle{Centre: treaty.Position{LatE7: 4802e5, LonE7: 375e6}, RadiusM: 2000},
		From: now, Until: now, Question: "Who holds the village?",
	}
	for _, n := range []*Node{nodes[1], nodes[0]} {
		if _, err := n.member.SubmitFinal(t.Context(), request); err != nil {
			t.Fatal(err)
		}
	}
	o := signInAt(t, browser, nodes[0], token, "/inquiries/"+request.ID().String())
	o.do(`const triangle = (lon) => [[[37.5, 48], [lon, 48], [37.5, 48.04], [37.5, 48]]];
		await choose("held.json", JSON.stringify({type: "MultiPolygon", coordinates: [37.45, 37.6].map(triangle)}));
		await submit("addExhibit", {kind: "aerial", producer: "Analyst"}); await get("#maps .polygon");
		const ground = (await get("#ground option:nth-child(3)")).value;
		const form = document.forms.determine, list = form.elements.ground;
		list.value = ground;
		change(list);
		await choose("later.json", JSON.stringify({type: "Polygon", coordinates: triangle(37.4)}));
		await submit("addExhibit", {kind: "aerial", producer: "Analyst"}); await get("#ground option:nth-child(4)");
		if (form.elements.ground.value !== ground) throw new Error("the arriving polygon has cleared the choice");
		await submit("determine",
			{finding: "BREACH", party: "B", clause: "G2", time: %q, ended: %[1]q, reasons: "It was held."});
		await see("Occupied ground: 16.6"); await see("End of the incursion or occupation: ");`,
		now.Std().Format("2006-01-02T15:04"))

	// The form warns of the determination that it would replace, and of a long text. It survives a change of language.
	o.leave(`await see("Signing replaces your nation’s determination: Breach by");
		await submit("determine", {finding: "NO_BREACH", reasons: "ї".repeat(1100)}); await see("2200 / 2048");
		document.querySelector(".languages [lang=uk]").click()`)
	o.do(`await see("Текст задовгий"); const { finding, reasons } = document.forms.determine.elements;
		if (finding.value !== "NO_BREACH" || reasons.value.length !== 1100) throw new Error("the draft is lost");
		const outdated = await fetch("/v1" + location.pathname + "/determinations?earlier=",
			{method: "POST", body: JSON.stringify({finding: "NO_BREACH", reasons: "A colleague's view."})});
		if (outdated.status !== 409) throw new Error("an outdated form gets status " + outdated.status);`)
}
