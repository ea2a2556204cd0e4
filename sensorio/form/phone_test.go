package form

import (
	"net/http"
	"net/http/httptest"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"truceline/internal/browsertest"
	"truceline/internal/fullset"
	"truceline/treaty"
)

func TestMain(m *testing.M) { browsertest.Main(m) }

// Would catch a form that does not fit a phone, and a report that is lost, or sent twice, without a connection.
// Would also catch a stale position, and a function that older browsers lack.
func TestOnAPhone(t *testing.T) {
	fullset.InCI(t)
	b, d := browsertest.Open(t), newDesk(t)
	defer d.stop()
	var offline atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if offline.Load() {
			panic(http.ErrAbortHandler)
		}
		d.h.ServeHTTP(w, r)
	}))
	defer server.Close()
	tab := b.OpenTab()
	run := func(script string) (ok bool) {
		var answer struct{ Result struct{ Value any } }
		b.Call(tab, "Runtime.evaluate", map[string]any{"expression": script, "awaitPromise": true}, &answer)
		return answer.Result.Value == true
	}
	await := func(script string) {
		t.Helper()
		for until := time.Now().Add(time.Minute); !run(script); time.Sleep(20 * time.Millisecond) {
			if time.Now().After(until) {
				t.Fatalf("never true: %s", script)
			}
		}
	}
	open := func() {
		run("window.old = true")
		b.Call(tab, "Page.navigate", map[string]any{"url": server.URL + page7 + "?lang=uk"}, nil)
		await(`!window.old && !document.getElementById("now").hidden`)
	}
	b.Call(tab, "Page.enable", map[string]any{}, nil)
	b.Call(tab, "Page.addScriptToEvaluateOnNewDocument", map[string]any{
		"source": "delete AbortSignal.timeout; delete Element.prototype.replaceChildren; delete window.DataTransfer",
	}, nil)
	b.Grant("geolocation")
	b.Call(tab, "Emulation.setDeviceMetricsOverride", map[string]any{"width": 360, "height": 740, "deviceScaleFactor": 1, "mobile": true}, nil)
	b.Call(tab, "Emulation.setTimezoneOverride", map[string]any{"timezoneId": "Asia/Kolkata"}, nil)
	b.Call(tab, "Emulation.setGeolocationOverride", map[string]any{"latitude": 48.41, "longitude": 38.52, "accuracy": 12}, nil)
	open()
	await(`document.documentElement.scrollWidth === 360 && document.body.innerText.includes("НАВЧАННЯ")`)
	await(`[...document.querySelectorAll("a, button, summary, .choice, input:not([type=radio])")]
		.every((e) => !e.checkVisibility() || Math.min(e.offsetWidth, e.offsetHeight) >= 44)`)
	await(`navigator.serviceWorker.ready.then((r) => r.active.state === "activated")`)

	await(`!AbortSignal.timeout`)
	offline.Store(true)
	run(`for (const [name, value] of Object.entries({token: "open sesame", observer: "post 7", what: "artillery", fire: "none",
		observation: "saw", certainty: "sure", direction: "40", distance: "далеко"})) field(name).value = value;
		byId("here").click(); byId("now").click()`)
	await(`field("lat").value !== ""`)
	run(`byId("send").click()`)
	await(`byId("outbox").innerText.includes("ще не надіслано")`)
	open()
	await(`byId("outbox").innerText.includes("ще не надіслано")`)

	offline.Store(false)
	await(`dispatchEvent(new Event("online")) && byId("outbox").innerText.includes("Вкажіть відстань у метрах")`)
	if name := os.Getenv("TRUCELINE_SCREENSHOT"); name != "" {
		var shot struct{ Data []byte }
		b.Call(tab, "Page.captureScreenshot", map[string]any{"captureBeyondViewport": true}, &shot)
		_ = os.WriteFile(name, shot.Data, 0o600)
	}
	run(`field("distance").value = "600"; byId("send").click()`)
	await(`byId("answer").innerText.includes("Отримано: Гаубиця") && byId("outbox").innerText === ""`)
	report := func(n int) treaty.Detection {
		t.Helper()
		var got []treaty.Detection
		until := time.Now().Add(time.Minute)
		for ; len(got) < n && time.Now().Before(until); time.Sleep(10 * time.Millisecond) {
			d.mu.Lock()
			got = d.got
			d.mu.Unlock()
		}
		if len(got) != n {
			t.Fatalf("%d reports, want %d", len(got), n)
		}
		return got[n-1]
	}
	if g := report(1); g.Class != treaty.ClassArtillery || !g.NotFiring || g.Pose.Position.LatE7 != 484_100_000 ||
		g.Pose.SigmaMm != 12_000 || g.Human.DistanceMaxMm != 750_000 || time.Since(g.Time.Value.Std()).Abs() > 20*time.Minute {
		t.Errorf("%+v %+v", g, g.Human)
	}

	// The patrol drives on, and takes its time over the next report.
	const fill = `for (const [name, value] of Object.entries({what: "artillery", fire: "none", observation: "saw",
		certainty: "sure"})) field(name).value = value; byId("now").click();`
	const asked = `byId("same").checkVisibility() && !form.checkValidity()`
	await(`field("lat").validity.valueMissing`)
	b.Call(tab, "Emulation.setGeolocationOverride",
		map[string]any{"latitude": 48.47, "longitude": 38.52, "accuracy": 30}, nil)
	run(fill)
	await(`form.checkValidity()`)
	run(`const later = Date.now() + 600000; Date.now = () => later; byId("send").click()`)
	await(asked)
	run(`byId("same").click(); byId("send").click()`)
	if pose := report(2).Pose; pose.Position.LatE7 != 484_700_000 || pose.SigmaMm != 30_000 {
		t.Errorf("after the drive: %+v", pose)
	}

	// The script fails, so the browser posts the form. The next page asks before it reuses the typed position.
	run(`field("lat").value = "48.45"; field("lon").value = "38.5"; field("lat").oninput();` + fill +
		`window.old = true; delete window.FormData; byId("send").click()`)
	if pose := report(3).Pose; pose.Position.LatE7 != 484_500_000 {
		t.Errorf("without the script: %+v", pose)
	}
	await(`!window.old && field("lat").value === "48.45" && byId("same").required && ` + asked)
}
