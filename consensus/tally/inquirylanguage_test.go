package tally_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/treaty"
)

// runInquiry runs a line of the form: inquire|exhibit|retract|determine <inquiry> <nations> ...
func (h *history) runInquiry(words []string, a args) (string, error) {
	name, place := words[1], treaty.Position{LatE7: a.num("lat", 481e6), LonE7: 38e7}
	return h.each(words[2], words[0], a, func(treaty.Nation) (treaty.Body, error) {
		switch words[0] {
		case "inquire":
			q := &treaty.InquiryRequest{Question: name, Verdict: h.earlier[a["verdict"]]}
			if v := h.verdicts[a["verdict"]]; v != nil {
				q.Verdict = h.Net.VerdictEntry(v)
			}
			q.Cover(h.breaches(a["covers"]))
			if q.Verdict == nil {
				q.Area, q.From, q.Until = treaty.Circle{Centre: place, RadiusM: 1000}, start, start.Add(time.Hour)
			}
			h.ids[name], h.names[q.ID()] = q.ID(), name
			return q, nil
		case "exhibit":
			return exhibitOf(h.ids[name], words[3]), nil
		case "retract":
			letter, file, _ := strings.Cut(words[3], ":")
			filer, err := h.nation(letter)
			id := exhibitOf(h.ids[name], file).Cite(filer).ID
			note := treaty.ExhibitNote{Exhibit: id, Retracts: true, Text: "forged"}
			return note.Remark(), err
		}
		return h.determination(h.ids[name], words[3], place, a)
	})
}

func (h *history) breaches(names string) (all []treaty.CoveredBreach) {
	for name := range strings.SplitSeq(names, ",") {
		entry := h.earlier[name]
		if v := h.verdicts[name]; v != nil {
			entry = h.Net.VerdictEntry(v)
		}
		if b, ok := treaty.CoveredBreachOf(entry); ok {
			all = append(all, b)
		}
	}
	return all
}

func exhibitOf(inquiry treaty.Hash, file string) *treaty.InquiryExhibit {
	file, original, derived := strings.Cut(file, "<")
	x := &treaty.InquiryExhibit{
		Inquiry: inquiry, File: treaty.HashOf([]byte(file)), Size: 1, MediaType: "image/jpeg", Name: file,
		Kind: treaty.ExhibitPhoto, Producer: "a patrol",
	}
	if file == "denial" {
		x.Kind = treaty.ExhibitSubmission
	}
	if derived {
		x.DerivedFrom = []treaty.Hash{treaty.HashOf([]byte(original))}
	}
	return x
}

func (h *history) determination(id treaty.Hash, finding string, p treaty.Position, a args) (treaty.Body, error) {
	d := &treaty.Determination{
		Inquiry: id, Class: treaty.ClassMissile, Time: a.at("time", start.Add(time.Second)), Position: p,
		Confidence: treaty.ConfidenceHigh, Reasons: a.get("reasons", "see the exhibits"),
	}
	if seen := h.verdicts[a["saw"]]; seen != nil {
		d.Successor = treaty.HashOf(h.Net.VerdictEntry(seen))
	}
	err := d.Finding.UnmarshalText([]byte(strings.ToUpper(finding)))
	if d.Finding == treaty.Breach {
		d.Party, d.Clause = treaty.Party(a.get("party", "A")), treaty.ClauseID(a.get("clause", "1.2"))
	}
	for cite := range strings.SplitSeq(a["on"], ",") {
		if letter, file, ok := strings.Cut(cite, ":"); ok {
			nation, unknown := h.nation(letter)
			d.Exhibits, err = append(d.Exhibits, exhibitOf(id, file).Cite(nation)), errors.Join(err, unknown)
		}
	}
	slices.SortFunc(d.Exhibits, func(x, y treaty.CitedExhibit) int { return treaty.CompareHash(x.ID, y.ID) })
	return d, err
}

func (h *history) describeInquiry(q *treaty.Inquiry) string {
	var votes []string
	for _, v := range q.Votes {
		votes = append(votes,
			strings.TrimRight(fmt.Sprintf("%s:%s:%s:%s", v.Nation, v.Finding, v.Party, v.Clause), ":"))
	}
	return fmt.Sprintf("INQUIRY %s %s, votes %s\n  %s\n", h.name(q.Request.ID()), q.State, votes, q.Summary)
}
