package form

import (
	"net/http"
	"net/http/httptest"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"truceline/internal/browsertest"
	"truceline/treaty"
)

func TestMain(m *testing.M) { browsertest.Main(m) }

// Would catch a form that does not fit a phone, and a report that is lost, or sent twice, without a connection.
func TestOnAPhone(t *testing.T) {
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
	b.Grant("geolocation")
	b.Call(tab, "Emulation.setDeviceMetricsOverride", map[string]any{"width": 360, "height": 740, "deviceScaleFactor": 1, "mobile": true}, nil)
	b.Call(tab, "Emulation.setTimezoneOverride", map[string]any{"timezoneId": "Asia/Kolkata"}, nil)
	b.Call(tab, "Emulation.setGeolocationOverride", map[string]any{"latitude": 48.41, "longitude": 38.52, "accuracy": 12}, nil)
	open()
	await(`document.documentElement.scrollWidth === 360 && document.body.innerText.includes("НАВЧАННЯ")`)
	await(`[...document.querySelectorAll("a, button, summary, .choice, input:not([type=radio])")]
		.every((e) => !e.checkVisibility() || Math.min(e.offsetWidth, e.offsetHeight) >= 44)`)
	await(`navigator.serviceWorker.ready.then((r) => r.active.state === "activated")`)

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
	var got []treaty.Detection
	for until := time.Now().Add(time.Minute); len(got) == 0 && time.Now().Before(until); time.Sleep(10 * time.Millisecond) {
		d.mu.Lock()
		got = d.got
		d.mu.Unlock()
	}
	if len(got) != 1 {
		t.Fatalf("%d reports", len(got))
	}
	if g := got[0]; g.Class != treaty.ClassArtillery || !g.NotFiring || g.Pose.Position.LatE7 != 484_100_000 ||
		g.Pose.SigmaMm != 12_000 || g.Human.DistanceMaxMm != 750_000 || time.Since(g.Time.Value.Std()).Abs() > 20*time.Minute {
		t.Errorf("%+v %+v", g, g.Human)
	}
}
