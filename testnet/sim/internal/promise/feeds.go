package promise

import (
	"bytes"

	"truceline/treaty"
)

// checkFilteredFeeds checks that whoever follows the accusations of one party is also sent their corrections.
func (s site) checkFilteredFeeds() {
	byID := map[treaty.Hash]verdict{}
	for _, l := range append(ledgers{s.l}, s.others...) {
		for _, v := range l.verdicts {
			byID[v.ID] = v
		}
	}
	for _, party := range []treaty.Party{"A", "B"} {
		path := s.base + "/v1/stream?from=0&party=" + string(party)
		sent, err := s.get(path)
		for _, v := range s.verdicts {
			accused := v.Party == party
			for earlier, known := byID[v.Amends]; known; earlier, known = byID[earlier.Amends] {
				accused = accused || earlier.Party == party
			}
			if !accused || v.Amends.IsZero() {
				continue
			}
			s.expect(Correction, bytes.Contains(sent, []byte(`data: {"id":"`+v.ID.String())), now(), "%s",
				s.wrong(path, "it lacks %s, which supersedes an accusation (%v)", v, err))
			// Near a change of accord, the act's event may rest on the other accord's verdict.
			if v.Party != party && !s.superseded[v.ID] && len(s.others) == 0 {
				s.expectSaid("/v1/events.atom?party="+string(party), "Correction, ", true)
			}
		}
	}
}
