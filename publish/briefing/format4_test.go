package briefing

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"regexp"
	"testing"
	"time"

	"truceline/publish/events"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// addPeriod adds random barrages, strikes, amendments, replies and an inquiry to a case.
func addPeriod(c *Case, seed uint64) {
	r, p := rand.New(rand.NewPCG(seed, 4)), &Period{From: treatytest.Founded}
	nations := c.Net.Nations()
	add := func(v treaty.Verdict) events.Judged {
		id := treaty.HashOf(fmt.Append(nil, len(p.Verdicts)))
		v.Incident, v.Outcome, v.Attesters, v.Missing = id, treaty.Inconclusive, nations[1:], nations[:1]
		if v.Party != "" {
			v.Outcome, v.Clause, v.Likelihood = treaty.Breach, "1.2", 987_000
		}
		j := events.Judged{ID: id, Verdict: &v}
		if r.IntN(15) == 0 {
			j.Harm = &treaty.HarmCount{
				Confirmed: treaty.HarmNumbers{Hurt: new(uint32(2))}, Most: treaty.HarmNumbers{Hurt: new(uint32(3))},
			}
		}
		p.Verdicts = append(p.Verdicts, j)
		return j
	}
	for range 24 {
		side, at, lon := r.IntN(2), p.From.Add(time.Duration(r.IntN(3600))*time.Second), 377e6+r.Int64N(5e6)
		party, enemy := c.Net.Accord.Parties[side].Code, c.Net.Accord.Parties[1-side].Code
		behind := func(km int) treaty.Position {
			return treaty.Position{LatE7: 48e7 + int64(km*(1-2*side))*9e4, LonE7: lon + r.Int64N(5e4)}
		}
		var last events.Judged
		rounds, depth := r.IntN(4), 3+r.IntN(9)
		for range rounds {
			at = at.Add(time.Duration(10+r.IntN(340)) * time.Second)
			add(treaty.Verdict{
				Time: at.Add(35 * time.Second), Position: behind(-2), Class: treaty.ClassImpact, Ground: enemy,
			})
			last = add(treaty.Verdict{
				Time: at, Position: behind(depth), Party: oneOf(r, party, party, ""), Ground: party,
				Class: oneOf(r, treaty.ClassArtillery, treaty.ClassMortar),
			})
		}
		if rounds == 0 {
			f := treaty.Flight{Act: treaty.ActPassage, Kind: treaty.FlightDrone, CameFrom: party, Towards: enemy}
			crossing := add(treaty.Verdict{Time: at, Position: behind(0), Class: treaty.ClassUAV, Flight: new(f)})
			f.Act, f.Passage = treaty.ActStrike, oneOf(r, crossing.ID, treaty.Hash{})
			last = add(treaty.Verdict{
				Time: at.Add(90 * time.Second), Position: behind(-depth), Class: treaty.ClassDroneStrike, Flight: &f,
				Party: party, Basis: treaty.BasisPresumed,
			})
		}
		switch v := *last.Verdict; {
		case r.IntN(6) == 0:
			v.Amends, v.Basis, v.Party = last.ID, treaty.BasisInquiry, oneOf(r, party, enemy, "")
			v.Withdrawn = v.Party == ""
			add(v)
		case v.Party == c.Last.Party && r.IntN(3) == 0:
			c.Breaches = append(c.Breaches, breachOf(last.ID, last.Verdict))
		}
	}
	request := treaty.InquiryRequest{Area: treaty.Circle{Centre: p.Verdicts[0].Verdict.Position}, From: p.From}
	request.Question = "What hit the <b>school</b>?"
	p.Inquiries = []*treaty.Inquiry{{Request: request, Deadline: p.From.Add(72 * time.Hour)}}
	for _, about := range []treaty.Hash{c.ID, request.ID(), p.Verdicts[1].ID} {
		p.Replies = append(p.Replies, treaty.Reply{About: about, Party: "B", Text: "We only <b>returned</b> fire."})
	}
	c.Period = p
}

// Would catch any change to format 4, including one in package events, after which exported folders no longer verify.
// Never change the digest: keep the old code for this format.
func TestFormat4(t *testing.T) {
	t.Parallel()
	digest := sha256.New()
	unresolved := regexp.MustCompile(`<b>(school|returned)|\b(basis|event|period|reply|inquiry)\.\w|\{\w+\}`)
	for seed := range uint64(8) {
		c := randomCase(seed)
		if seed >= 2 {
			addPeriod(c, seed)
		}
		page := must(c.HTML(Format4, languages[seed%6]))
		if found := unresolved.Find(page); found != nil {
			t.Errorf("seed %d: the page contains %s", seed, found)
		}
		digest.Write(page)
	}
	if got := fmt.Sprintf("%.8x", digest.Sum(nil)); got != "a56ce4f2d9db4d35" {
		t.Errorf("the pages hash to %s", got)
	}
}
