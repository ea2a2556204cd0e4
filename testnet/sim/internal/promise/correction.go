package promise

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"truceline/internal/wgs84"
	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// WholeEvent ends the question of each inquiry that officers mean for a whole event.
const WholeEvent = " This concerns the whole event."

// Every English text about a correction contains one of these phrases.
const saysFallen, saysUnsourced = "no longer stand", "lost its sources"

// corrections holds what has become of the breaches, according to the ledgers' records.
type corrections struct {
	successor map[treaty.Hash]verdict
	// unsourced is true for a standing breach that has certainly lost its sources, and false for one that certainly has
	// not. It lacks the others.
	unsourced map[treaty.Hash]bool
}

func (c *Checker) readCorrections(all ledgers) corrections {
	x := corrections{map[treaty.Hash]verdict{}, map[treaty.Hash]bool{}}
	superseded := all.superseded()
	for _, l := range all {
		for _, v := range l.verdicts {
			if _, known := x.successor[v.Amends]; !known {
				x.successor[v.Amends] = v
			}
			if v.Outcome != treaty.Breach || v.Basis != treaty.BasisInquiry || superseded[v.ID] {
				continue
			}
			left, anyRetracted := c.sourcesLeft(all, v)
			if lost := left < int(l.accord.Net.Accord.Inquiries.Sources); lost == anyRetracted {
				x.unsourced[v.ID] = lost
			}
		}
	}
	return x
}

// sourcesLeft returns an upper bound on the sources of a breach by inquiry. Honest officers rely only on honest nations'
// exhibits, and the verdict under inquiry may be one more source. A retraction counts once it must have been published.
func (c *Checker) sourcesLeft(all ledgers, v verdict) (left int, anyRetracted bool) {
	filers := map[treaty.Hash]treaty.Nation{}
	for _, l := range all {
		for _, e := range l.entries {
			r := e.record
			if r == nil || c.plot.IsHostile(r.Nation) {
				continue
			}
			if x := r.InquiryExhibit; x != nil && x.Inquiry == v.Inquiry {
				filers[x.Cite(r.Nation).ID] = r.Nation
			}
			if note, _ := treaty.ReadExhibitNote(r.Remark); note.Retracts && filers[note.Exhibit] == r.Nation {
				anyRetracted = true
				if now().Sub(e.time) > publishedWithin {
					delete(filers, note.Exhibit)
				}
			}
		}
	}
	if !v.Amends.IsZero() {
		left++
	}
	return left + len(filers), anyRetracted
}

// phraseFor returns what must be said beside a breach, or "". A breach that the sensors have set aside stands again if
// a later verdict confirms it, but one that officers have annulled does not.
func (x corrections) phraseFor(breach verdict) string {
	for v := breach; ; v = x.successor[v.ID] {
		_, superseded := x.successor[v.ID]
		switch {
		case v.Party != breach.Party && (!superseded || v.Withdrawn || v.Basis == treaty.BasisInquiry):
			return saysFallen
		case x.unsourced[v.ID]:
			return saysUnsourced
		case !superseded:
			return ""
		}
	}
}

// last returns the verdict in which a verdict's chain of successors ends.
func (x corrections) last(v verdict) verdict {
	if next, superseded := x.successor[v.ID]; superseded {
		return x.last(next)
	}
	return v
}

// checkCorrections checks that a site, its exports and the commands that read it state each correction.
func (s site) checkCorrections(x corrections) {
	fallen := 0
	for _, v := range s.verdicts {
		if lost, known := x.unsourced[v.ID]; known {
			s.expectSources(v, lost)
		}
		if v.Outcome == treaty.Breach && x.phraseFor(v) == saysFallen && fallen < sampled {
			fallen++
			s.expectFallen(v, x)
		}
	}
	list, err := access.JSON[struct{ Consultations []consultation }](s.get(s.base + "/v1/consultations"))
	if err != nil {
		s.expect(Correction, false, now(), "%s", s.wrong("/v1/consultations", "%v", err))
	}
	for _, k := range list.Consultations {
		for _, phrase := range []string{saysFallen, saysUnsourced} {
			if slices.ContainsFunc(k.Breaches, func(v verdict) bool { return x.phraseFor(v) == phrase }) {
				s.expectCorrected(k, x, phrase)
			}
		}
	}
}

// expectFallen checks that every presentation of a withdrawn or overturned breach says so.
func (s site) expectFallen(v verdict, x corrections) {
	id := v.ID.String()
	s.expectSaid(s.base+"/verdict/"+id, "<s>", true)
	if last := x.last(v); last.Outcome == treaty.Breach && last.Party == v.Party {
		s.expectSaid(s.matchPath(v), id, false) // an inquiry has accused the party anew, so nobody is cleared
	} else {
		s.expectNotMatched(v)
	}
	s.expectPrinted("superseded by", true, "verdict", "show", id)
	s.expectPrinted("pass on that one too", true, "verdict", "export", id, "--out", s.newPath("verdict"))
	if !slices.ContainsFunc(s.l.verdicts, func(by verdict) bool { return by.Amends == v.ID }) {
		// The later accord's ledger proves the correction. If no link leads there, the command repeats the node's word.
		text := s.tools.Text(s.ctx, append(s.verifying("verdict", "list", "--limit", "500"), "--from", s.address())...)
		marked := regexp.MustCompile(`(` + fallenMark.String() + `) ` + id).MatchString(text)
		s.expect(Correction, marked || strings.Contains(text, v.ID.Short()+": The node says"), now(),
			"the verified list at %s does not mark %s: %.1000s", s.nation, v, text)
	}
	s.expectMarked("/v1/verdicts.atom?outcome=BREACH", "<entry", v)
	s.expectMarked("/verdicts?outcome=BREACH", "<a ", v)
	if v.Basis == treaty.BasisInquiry {
		s.expectSaid(s.base+"/inquiry/"+v.Inquiry.String(), "this inquiry’s verdict", true)
	}
}

var fallenMark = regexp.MustCompile(`(?i)superseded|withdrawn|overturned|set aside`)

// expectMarked checks that a list marks a fallen breach, if its first page has it. `opening` begins each item.
func (s site) expectMarked(path, opening string, v verdict) {
	body, err := s.get(s.base + path)
	items := slices.DeleteFunc(strings.Split(string(body), opening), func(item string) bool {
		return !strings.Contains(item, v.ID.String())
	})
	s.expect(Correction, err == nil && (len(items) == 0 || slices.ContainsFunc(items, fallenMark.MatchString)), now(),
		"%s", s.wrong(path, "it does not mark %s (%v)", v, err))
}

// expectSources checks that readers are told of a breach's lost sources exactly if it has lost them.
func (s site) expectSources(v verdict, lost bool) {
	id := v.ID.String()
	for _, path := range []string{"/verdict/" + id, "/inquiry/" + v.Inquiry.String()} {
		s.expectSaid(s.base+path, saysUnsourced, lost)
	}
	s.expectPrinted(saysUnsourced, lost, "verdict", "show", id)
	if !lost {
		return
	}
	s.expectPrinted(saysUnsourced, true, "verdict", "list", "--outcome", "BREACH", "--limit", "500")
	s.expectPrinted(saysUnsourced, true, s.verifying("verdict", "list", "--outcome", "BREACH", "--limit", "500")...)
	s.expectPrinted(saysUnsourced, true, "verdict", "export", id, "--out", s.newPath("verdict"))
	s.expectSaid(s.base+"/v1/verdicts.geojson", `"unsourced":true`, true)
	for _, path := range []string{"/v1/verdicts.csv", "/v1/verdicts.atom?outcome=BREACH", "/verdicts?outcome=BREACH"} {
		s.expectSaid(s.base+path, saysUnsourced, true)
	}
	if s.events.shown[v.ID] { // of two accords' verdicts on one act, only one counts
		day := s.events.list.dayOf(v.ID)
		for _, path := range []string{
			"/", "/month", "/report/" + day, "/report/" + day + "?format=markdown", "/embed/chart", "/events?status=breach",
			"/v1/events.csv", "/v1/events.geojson", "/v1/events.atom?status=breach", "/event/" + id,
		} {
			s.expectSaid(path, saysUnsourced, true)
		}
		s.expectWarnedInTotals(v)
	}
	s.expectWarnedInMatches(v)
}

// expectNotMatched checks that the answer to an allegation of a fallen breach has its id only among the corrections,
// and names the cleared party there.
func (s site) expectNotMatched(v verdict) {
	path := s.matchPath(v)
	answer, err := access.JSON[map[string]json.RawMessage](s.get(path))
	corrections := answer["corrections"]
	named := bytes.Contains(corrections, []byte(`"party": "`+v.Party+`"`))
	delete(answer, "corrections")
	rest, _ := json.Marshal(answer)
	s.expect(Correction, err == nil && named && !bytes.Contains(rest, []byte(v.ID.String())), now(), "%s",
		s.wrong(path, "it rests on %s, or does not name its correction (%v): %.1000s", v, err, corrections))
}

// expectWarnedInTotals checks that the daily report warns of lost sources for the right party and attack.
func (s site) expectWarnedInTotals(v verdict) {
	type attack struct {
		Verdict   treaty.Hash
		Unsourced bool
	}
	path := "/report/" + s.events.list.dayOf(v.ID) + "?format=json"
	report, err := access.JSON[struct {
		Front struct {
			Unsourced []treaty.Party
			Attacks   []attack
		}
	}](s.get(path))
	f := report.Front
	s.expect(Correction, slices.Contains(f.Unsourced, v.Party) && !slices.Contains(f.Attacks, attack{v.ID, false}),
		now(), "%s", s.wrong(path, "it does not warn of %s: %+v (%v)", v, f, err))
}

// expectWarnedInMatches checks that an allegation that v answers gets a warning of its lost sources.
func (s site) expectWarnedInMatches(v verdict) {
	if body, _ := s.get(s.matchPath(v)); !bytes.Contains(body, []byte(`"verdict": "`+v.ID.String())) {
		return
	}
	s.expectSaid(s.matchPath(v), `"unsourced": true`, true)
	asForm := strings.NewReplacer("/v1/match?time=", "/allegation?day=", "T", "&time=", "Z", "")
	s.expectSaid(asForm.Replace(s.matchPath(v)), saysUnsourced, true)
	lat, lon := v.Position.Degrees()
	list := fmt.Appendf(nil, "time,lat,lon\n%s,%.4f,%.4f\n", v.Time.Std().UTC().Format(time.RFC3339), lat, lon)
	s.expectPrinted(saysUnsourced, true, append(s.verifying("verdict", "match"), s.save("list.csv", list))...)
}

// verifying adds the flags with which a command verifies the ledger.
func (s site) verifying(command ...string) []string {
	return append(command, "--policy", s.save("founding.cbor", s.l.accord.Founding()), "--checkpoint", s.newPath("seen"))
}

// newPath returns an unused path that ends in the given name.
func (s site) newPath(name string) string {
	s.files++
	return filepath.Join(s.tools.Sites[s.nation].Dir, fmt.Sprint(s.files, "-", name))
}

func (s site) save(name string, content []byte) (path string) {
	path = s.newPath(name)
	_ = os.WriteFile(path, content, 0o600) // the command that reads the file reports its absence
	return path
}

// expectCorrected checks that every presentation of a consultation contains a phrase.
func (s site) expectCorrected(k consultation, x corrections, phrase string) {
	id := k.ID.String()
	s.expectSaid(s.base+"/consultation/"+id, phrase, true)
	s.expectSaid(s.base+"/v1/consultations.atom", phrase, true)
	s.expectPrinted(phrase, true, "consultation", "show", id)
	s.expectPrinted(phrase, true, "consultation", "list")
	s.expectSaid(s.base+"/governments", phrase, true)
	inForce := s.l.accord == s.plot.InForce(now())
	if inForce && (k.State == treaty.ConsultationOpen || k.State == treaty.ConsultationAffirmed) {
		s.expectSaid("/", phrase, true)
		s.expectSaid(s.fill("/report/{day}?format=markdown"), phrase, true)
	}
	if !inForce && phrase == saysFallen {
		return
	}
	top, table, err := s.briefing(id)
	if err != nil || slices.ContainsFunc(k.Breaches, func(v verdict) bool {
		// An earlier accord's folder cannot prove a later accord's verdicts.
		return x.phraseFor(v) == phrase && (inForce || x.unsourced[v.ID]) && strings.Contains(table, "<td>"+v.ID.Short())
	}) {
		s.expect(Correction, strings.Contains(top, phrase), now(),
			"the briefing on consultation %.12s does not say %q above the ballot (%v)", id, phrase, err)
	}
}

// briefing exports a consultation, and returns the parts of its briefing before and after the ballot.
func (s site) briefing(id string) (before, after string, _ error) {
	dir := s.newPath("case")
	if err := s.tools.Run(s.ctx, nil, "consultation", "export", id, "--out", dir, "--from", s.address()); err != nil {
		return "", "", err
	}
	page, err := os.ReadFile(dir + ".briefing.html")
	before, after, _ = strings.Cut(string(page), `class="ballot"`)
	return before, after, err
}

func (s site) address() string { return s.tools.Sites[s.nation].Public + s.base }

func (s site) expectSaid(path, phrase string, want bool) {
	body, err := s.get(path)
	s.expect(Correction, err == nil && bytes.Contains(body, []byte(phrase)) == want, now(), "%s",
		s.wrong(path, "whether it says %q should be %t (%v)", phrase, want, err))
}

func (s site) expectPrinted(phrase string, want bool, command ...string) {
	text := s.tools.Text(s.ctx, append(command, "--from", s.address())...)
	s.expect(Correction, strings.Contains(text, phrase) == want, now(),
		"whether %v says %q at %s should be %t: %.1000s", command, phrase, s.nation, want, text)
}

// expectSourceAlarms checks that every nation has an alarm exactly while a standing breach lacks its sources.
func (c *Checker) expectSourceAlarms(ctx context.Context, all ledgers, x corrections) {
	for _, k := range c.honest() {
		var status struct{ Conditions []alarm }
		_ = c.tools.RunAt(ctx, k, &status, "node", "status") // ExpectCalm checks the exit code
		for _, l := range all {
			for _, v := range l.verdicts {
				lost, known := x.unsourced[v.ID]
				raised := slices.ContainsFunc(status.Conditions, func(a alarm) bool {
					return a.Kind == "unsourced" && a.About == v.ID.String()
				})
				if _, superseded := x.successor[v.ID]; known || superseded && raised {
					c.expect(Correction, raised == lost, now(),
						"whether %s has the alarm that %s has lost its sources should be %t", k, v, lost)
				}
			}
		}
	}
}

// expectEventsCorrected checks that a correction that officers meant for a whole event leaves none of the earlier
// rounds of its subject's weapon standing. Their nodes need not have known of the later rounds.
func (c *Checker) expectEventsCorrected(l *ledger, x corrections) {
	for i, subject := range l.verdicts {
		by, superseded := x.successor[subject.ID]
		if !superseded || subject.Outcome != treaty.Breach || by.Party == subject.Party || !c.coversEvent(l, by) {
			continue
		}
		for _, v := range l.verdicts[:i] {
			if v.Basis == treaty.BasisMeasured && v.Flight == nil && ofOneWeapon(v, subject) {
				_, superseded := x.successor[v.ID]
				c.expect(Correction, superseded, by.LedgerTime,
					"%s corrects the event of %s, but %s stands", by, subject, v)
			}
		}
	}
}

// coversEvent reports whether the officers meant the withdrawal or the inquiry behind v for a whole event.
func (c *Checker) coversEvent(l *ledger, v verdict) bool {
	if !v.Withdrawn {
		return slices.ContainsFunc(l.entries, func(e entry) bool {
			q := e.inquiry
			return q != nil && q.Verdict == v.ID && q.Successor.IsZero() &&
				strings.HasSuffix(q.Request.Question, WholeEvent)
		})
	}
	signers := slices.DeleteFunc(c.plot.Honest(l.accord), func(k treaty.Nation) bool {
		return !slices.Contains(c.eventWithdrawals, statement{k, v.Amends}) || c.faults.at(k, 0, now(), plot.Replacement)
	})
	return len(signers) >= l.q && l.accord == c.plot.InForce(now())
}

// ofOneWeapon reports whether two breaches are certainly rounds of one barrage.
func ofOneWeapon(a, b verdict) bool {
	const sameM, pause = 300, 4 * time.Minute
	return a.Party == b.Party && a.Class == b.Class && wgs84.Apart(a.Position, b.Position) < sameM &&
		a.Time.Sub(b.Time).Abs() < pause
}
