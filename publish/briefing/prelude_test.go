package briefing

import (
	"strings"
	"testing"
	"time"

	"truceline/publish/events"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a briefing on return fire that omits the attack, a link to a card that does not exist, and counts
// that pass for complete although the folder begins later.
func TestBriefingSaysWhatCameBefore(t *testing.T) {
	t.Parallel()
	c, midnight := sampleCase(), treatytest.Founded.Add(48*time.Hour)
	attack, reply := *c.Breaches[0].Verdict, *c.Breaches[0].Verdict
	attack.Party, attack.Incident, attack.Position.LatE7 = "A", treaty.Hash{8}, 483e6
	reply.Party, reply.Time = "B", midnight.Add(5*time.Hour)
	c.Breaches = []Breach{breachOf(treaty.Hash{2}, &reply)}
	c.Period = &Period{From: midnight, Verdicts: []events.Judged{
		{ID: treaty.Hash{1}, Verdict: &attack}, {ID: treaty.Hash{2}, Verdict: &reply},
	}}
	const sentence = "within 30 km, the Northern side was held responsible for 1 breach, and the Southern side for 0."
	anchor := "event-" + treaty.Hash{1}.String()
	for _, k := range []struct {
		attack           time.Duration
		sentences, links int
	}{{-30 * time.Minute, 2, 0}, {time.Hour, 1, 1}, {6 * time.Hour, 0, 0}} {
		attack.Time = midnight.Add(k.attack)
		page := string(must(c.HTML(Current, "en")))
		if strings.Count(page, sentence) != k.sentences || strings.Count(page, `href="#`+anchor) != k.links ||
			strings.Count(page, "from 2000-01-01 23:00 UTC on") != k.sentences ||
			k.links > 0 && !strings.Contains(page, `id="`+anchor) {
			t.Errorf("%+v: the sentence stands %d times, with %d links", k, strings.Count(page, sentence),
				strings.Count(page, `href="#`+anchor))
		}
	}
}
