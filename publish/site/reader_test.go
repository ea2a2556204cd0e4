package site_test

import (
	"net/http"
	"strings"
	"testing"

	"truceline/internal/messages"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/treaty"
)

// A reader answers each question from today's page in at most three taps (fill or follow). Would catch an answer that
// is missing or out of reach, circles that hide each other or leave the map, and a page wider than the screen.
func fiveQuestions(t *testing.T, c console) {
	w := secondMonth(t, 4)
	c.block("*.js")
	for _, l := range messages.Languages() { // a phone's first screen has the parties and the deadline
		c.open(apitest.Serve(t, w.Server.Handler()).URL + "/?lang=" + l.Code)
		c.expect(`[document.documentElement.scrollWidth <= 390, ...[".total", ".total.rounds", ".brief"]
			.map((part) => document.querySelector(part).getBoundingClientRect().bottom < 844)].join()`, "true,true,true,true")
		c.expect(`document.querySelector(".row").offsetTop < 3 * 844`, true)
	}
	for _, width := range []int{390, 1400} {
		home := apitest.Serve(t, w.Server.Handler()).URL + "/?lang=en"
		c.resize(width, 844)
		c.block()
		c.open(home)
		c.wait(`document.querySelector(".leaflet-tile-loaded") && byId("live").textContent`)
		c.expect(`performance.getEntriesByType("resource").filter((e) => !e.name.startsWith(location.origin)).length`, 0)
		c.expect(`document.querySelectorAll(".over .strip").length`, 3)
		c.expect(`byId("map").scrollIntoView(), [...document.querySelectorAll(".over .count")].filter((e) => {
			const { x, y, width } = e.getBoundingClientRect();
			return e.contains(document.elementFromPoint(x + width / 2, y + width / 2));
		}).reduce((sum, e) => sum + Number(e.textContent), 0)`, 121) // one of the 120 breaches has two rounds
		c.block(baseMaps)
		if width == 390 {
			c.checkAccessibility()
		}

		// Is it getting worse, and because of whom?
		c.shows("120 breaches today, the most in 14 days",
			"Northern side was held responsible for 62 breaches in the last 7 days, up from 5",
			"Southern side was held responsible for 100 breaches in the last 7 days, up from 7")
		// What is proven, and what is presumed?
		c.shows("observers recorded. 44 67", "the party holding that ground is responsible. 0 9")

		// What hit this village last night, from where, and who was hurt?
		c.fill("place", "Mala Tokmachka")
		c.follow("button", "Show")
		c.follow(".row", "02:00")
		c.shows("Artillery by Southern side", "from near Robotyne and probably landed near Mala Tokmachka.",
			"2 people are confirmed dead. 5 people were injured.", "Decided when 3 of 4 nations had agreed.")

		// What do governments have to decide, and by when?
		c.open(home)
		c.follow(".brief, .ballot a", "")
		c.shows("Do the Southern side’s actions trigger the guarantee?", "Answers are due by 21 December",
			"If 3 of the 4 governments say yes", "Nation BEL: the guarantee does not apply")
		if width == 1400 {
			c.checkAccessibility()
		}

		// How do I check this myself? Every page has this link.
		c.follow("header a", "Verify")
		c.fill("fingerprint", w.Net.Digest.Fingerprint())
		c.follow("button", "Verify")
		c.shows("3 of 4 nations signed this ledger")
		c.wait("allShown().length && !source.refused.size")
	}
}

// Would catch a link with an id in its fragment that opens nothing, or a damaged one that opens some other verdict.
func oldLinks(t *testing.T, c console) {
	w := apitest.New(t)
	id, _ := w.TallyVerdict(w.Judge(treaty.Breach, "A", ledgertest.Place(48.012, 37.9), treaty.Hash{}).ID)
	w.Finish()
	below := "/accords/" + w.Net.Digest.String()
	root := apitest.Serve(t, http.StripPrefix(below, w.Server.Handler())).URL + below
	c.open(root + "/?lang=uk#" + id.String()[:63])
	c.shows("Такої сторінки немає")
	c.eval("location.hash = " + js(strings.ToUpper(id.String())))
	c.shows("Порушення, за яке відповідає Northern side")
	c.expect("location.href", root+"/verdict/"+id.String()+"?lang=uk")
}

// Would catch a filter that the address forgets, a page that misses a new verdict, and a page that holds a stream.
func liveUpdates(t *testing.T, c console) {
	w := apitest.New(t)
	w.Night()
	root := apitest.Serve(t, w.Server.Handler()).URL
	both := func() {
		w.Judge(treaty.Breach, "B", ledgertest.Place(47.97, 38.05), treaty.Hash{})
		w.Judge(treaty.Breach, "A", ledgertest.Place(48.1, 37.9), treaty.Hash{})
		w.Finish()
	}
	const rows = `document.querySelectorAll(".row").length`
	c.open(root + "/verdicts?lang=en")
	c.tap("summary", "Filter")
	c.eval(`document.forms[0].party.value = "A"`)
	c.follow("button", "Show")
	c.expect(rows, 1)
	both()
	c.wait(rows + " === 2")
	if n := w.OpenStreams(); n > 0 {
		t.Errorf("the page holds %d streams", n)
	}

	c.open(root + "/?lang=en")
	c.shows("Northern side 2")
	c.wait(`byId("live").textContent`)
	both()
	w.Judge(treaty.Breach, "A", ledgertest.Place(48.1, 37.7), treaty.Hash{})
	w.Finish()
	c.shows("4 breaches today", "Northern side 3") // the repeated shots continue their barrages
	c.wait(`[...document.querySelectorAll(".over .count")].reduce((sum, e) => sum + Number(e.textContent), 0) === 7`)
}
