package tally_test

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"truceline/treaty"
)

// nation returns the nation whose code begins with the letter s.
func (h *history) nation(s string) (treaty.Nation, error) {
	for _, k := range h.Net.Nations() {
		if strings.EqualFold(s, string(k)) || len(s) == 1 && strings.EqualFold(s, string(k[:1])) {
			return k, nil
		}
	}
	return "", fmt.Errorf("no nation %q", s)
}

func (h *history) nationsOf(s string) ([]treaty.Nation, error) {
	if s == "all" {
		return h.Net.Nations(), nil
	}
	var ks []treaty.Nation
	for _, p := range strings.Split(s, ",") {
		k, err := h.nation(p)
		if err != nil {
			return nil, err
		}
		ks = append(ks, k)
	}
	return ks, nil
}

// args holds the key=value arguments of a script line.
type args map[string]string

func (a args) get(key, def string) string {
	if v, ok := a[key]; ok {
		return v
	}
	return def
}

func (a args) num(key string, def int64) int64 {
	v, err := strconv.ParseInt(a.get(key, strconv.FormatInt(def, 10)), 10, 64)
	if err != nil {
		panic(fmt.Sprintf("%s=%s: %v", key, a[key], err))
	}
	return v
}

// at parses an argument as a time in seconds since start, which may have a fraction.
func (a args) at(key string, def treaty.Time) treaty.Time {
	s, ok := a[key]
	if !ok {
		return def
	}
	x, err := time.ParseDuration(s + "s")
	if err != nil {
		panic(err)
	}
	return start.Add(x)
}

func seconds(t treaty.Time) string {
	if t == 0 {
		return "0"
	}
	return strconv.FormatFloat(t.Sub(start).Seconds(), 'f', -1, 64) + "s"
}

// run executes one line of a script, and returns its output.
func (h *history) run(f []string) (string, error) {
	a := args{}
	var words []string
	for _, w := range f {
		if k, v, ok := strings.Cut(w, "="); ok {
			a[k] = v
		} else {
			words = append(words, w)
		}
	}
	need := map[string]int{
		"tick": 2, "seal": 3, "incident": 3, "attest": 4, "notice": 4, "again": 2, "ask": 3,
		"answer": 3, "support": 3, "withdraw": 3, "anchor": 2, "inquire": 3, "exhibit": 4,
		"retract": 4, "determine": 4,
	}
	if len(words) < need[words[0]] {
		return "", fmt.Errorf("needs %d words", need[words[0]])
	}
	switch words[0] {
	case "tick": // tick <nations> at=<s>
		ks, err := h.nationsOf(words[1])
		if err != nil {
			return "", err
		}
		var out string
		for _, k := range slices.Repeat(ks, int(a.num("times", 1))) {
			s, err := h.apply(k, "", a, a.at("at", start), &treaty.Remark{Text: "tick"})
			if err != nil {
				return "", err
			}
			out += s
		}
		return fmt.Sprintf("%sledger time %s\n", out, seconds(h.state.LedgerTime())), nil
	case "seal": // seal <nations> <window> [count=] [prev=] [waited=] [at=]
		return h.runSeal(words, a)
	case "incident": // incident <name> <nation> cites= [amends=] [at=]
		k, err := h.nation(words[2])
		if err != nil {
			return "", err
		}
		cites, err := h.cites(a["cites"])
		if err != nil {
			return "", err
		}
		b := &treaty.Incident{
			Time: a.at("time", start.Add(time.Second)), Position: treaty.Position{LatE7: 481e6, LonE7: 38e7},
			Class: treaty.ClassExplosion,
			Cites: cites, Amends: h.ids[a["amends"]], IncursionFrom: treaty.Party(a["from"]),
		}
		if a["amends"] == "unknown" {
			b.Amends = treaty.HashOf([]byte("unknown"))
		}
		return h.apply(k, words[1], a, a.at("at", h.now(k)), b)
	case "attest": // attest <incident> <nations> <finding> cites= ...
		return h.runAttest(words, a)
	case "notice": // notice <name> <nations> <kind> [from=] [until=] [party=] [zone=] [at=]
		return h.runNotice(words, a)
	case "ask": // ask <nations> <party>
		return h.each(words[1], "ask", a, func(treaty.Nation) (treaty.Body, error) {
			return &treaty.Request{Party: treaty.Party(words[2]), Text: "please"}, nil
		})
	case "answer": // answer <governments> <stance> [no=1] [by=<key>]
		return h.each(words[1], "answer", a, func(k treaty.Nation) (treaty.Body, error) {
			x := &treaty.Answer{
				Consultation: h.latest, Number: uint64(a.num("no", 1)), Mandate: treaty.MandatePending,
				Time: start,
			}
			if err := x.Stance.UnmarshalText([]byte(words[2])); err != nil {
				return nil, err
			}
			raw, err := treaty.SignAnswer(h.Net, k, h.Keys[k].Government, x)
			if a["by"] == "node" { // sign with the node's key, which is not a government's
				raw, err = h.Signers[k].Sign(treaty.TypeAnswer, treaty.Encode(x))
			}
			return &treaty.Delivery{Answer: raw}, err
		})
	case "support": // support <nations> <text>|nothing [from=<s>]
		return h.each(words[1], "support", a, func(treaty.Nation) (treaty.Body, error) {
			if words[2] == "nothing" {
				return &treaty.Support{}, nil
			}
			id := treaty.HashOf([]byte(words[2]))
			h.names[id] = words[2]
			return &treaty.Support{Accord: id, From: a.at("from", start.Add(48*time.Hour))}, nil
		})
	case "withdraw": // withdraw <nations> <verdict> [as=<verdict>]
		return h.each(words[1], "withdraw", a, func(treaty.Nation) (treaty.Body, error) {
			if entry := h.earlier[words[2]]; entry != nil {
				r, _ := h.Net.Withdrawal(entry, "wrong") // the tally must reject an invalid withdrawal itself
				r.Earlier.Epoch = uint32(a.num("epoch", int64(r.Earlier.Epoch)))
				r.Withdraws.Party = treaty.Party(a.get("party", string(r.Withdraws.Party)))
				return r, nil
			}
			v := h.verdicts[words[2]]
			return &treaty.Remark{
				About: treaty.HashOf(h.Net.VerdictEntry(h.verdicts[a.get("as", words[2])])),
				Text:  "wrong", Withdraws: v,
			}, nil
		})
	case "anchor": // anchor <nations> size=<n> [root=<text>]
		return h.each(words[1], "anchor", a, func(treaty.Nation) (treaty.Body, error) {
			return &treaty.Anchor{
				Earlier: treaty.EarlierAccord{Digest: h.Net.Accord.Follows, Epoch: h.Net.Accord.Epoch - 1},
				Size:    uint64(a.num("size", 1)), Root: treaty.HashOf([]byte(a["root"])),
			}, nil
		})
	case "inquire", "exhibit", "retract", "determine":
		return h.runInquiry(words, a)
	case "again": // again <record name>: the same bytes once more
		r := h.records[words[1]]
		if r == nil {
			return "", fmt.Errorf("no record %q", words[1])
		}
		return h.take(words[1], r), nil
	}
	return "", fmt.Errorf("unknown word %q", words[0])
}

// now returns a nation's latest time, so that a record without at= does not advance it.
func (h *history) now(k treaty.Nation) treaty.Time {
	return max(h.stamp[k], start)
}

func (h *history) runSeal(words []string, a args) (string, error) {
	ks, err := h.nationsOf(words[1])
	if err != nil {
		return "", err
	}
	w, err := strconv.Atoi(words[2])
	if err != nil {
		return "", err
	}
	p := h.Net.Accord.Policy
	window := treaty.WindowOf(start, p.Window()) + treaty.Window(w)
	var out string
	for _, k := range ks {
		name := strings.ToLower(string(k[:1])) + words[2]
		b := &treaty.Seal{Window: window, Count: uint32(a.num("count", 1)), Prev: h.last[k]}
		if b.Count > 0 {
			b.Digest = treaty.HashOf([]byte(name))
		}
		if b.Count > 0 && a.get("root", strconv.FormatBool(p.SealsHaveRoots())) == "true" {
			b.Root = treaty.HashOf([]byte("root of " + name))
		}
		b.Waited = a.at("waited", 0)
		if a["prev"] == "none" {
			b.Prev = treaty.Hash{}
		}
		s, err := h.apply(k, name, a, a.at("at", max(h.now(k), window.End(p.Window()))), b)
		if err != nil {
			return "", err
		}
		out += s
	}
	return out, nil
}

// cites parses a list such as "a0:0,a0:1,b0". The index defaults to 0, and "x" is a seal that does not exist.
func (h *history) cites(s string) (treaty.Cites, error) {
	var refs []treaty.Ref
	for _, w := range strings.Split(s, ",") {
		seal, index, _ := strings.Cut(w, ":")
		r := treaty.Ref{Seal: h.ids[seal]}
		if seal == "x" {
			r.Seal = treaty.HashOf([]byte("x"))
		} else if r.Seal.IsZero() {
			return nil, fmt.Errorf("no seal %q", seal)
		}
		if index != "" {
			i, err := strconv.ParseUint(index, 10, 32)
			if err != nil {
				return nil, err
			}
			r.Index = uint32(i)
		}
		refs = append(refs, r)
	}
	return treaty.NewCites(refs), nil
}

func (h *history) runAttest(words []string, a args) (string, error) {
	ks, err := h.nationsOf(words[2])
	if err != nil {
		return "", err
	}
	cites, err := h.cites(a["cites"])
	if err != nil {
		return "", err
	}
	x := treaty.Assessment{
		Class: treaty.ClassArtillery, Time: a.at("time", start.Add(time.Second)),
		Position: treaty.Position{
			LatE7: a.num("lat", 481_000_000), LonE7: a.num("lon", 380_000_000),
			HAEmm: a.num("hae", 120_000),
		},
		Covariance: treaty.Covariance{EE: 1e6, NN: 1e6}, Likelihood: treaty.PPM(a.num("likelihood", 987_654)),
		Confidence: treaty.Confidence(a.num("confidence", 3)), Control: treaty.PartyOdds{A: treaty.Certain},
		Resilience: uint32(a.num("e", 1)), Cites: cites, Method: "history",
	}
	if err := x.Finding.UnmarshalText([]byte(strings.ToUpper(words[3]))); err != nil {
		return "", err
	}
	if x.Finding == treaty.Breach {
		x.Party, x.Clause = treaty.Party(a.get("party", "A")), treaty.ClauseID(a.get("clause", "1.2"))
	}
	if c, ok := a["class"]; ok {
		if err := x.Class.UnmarshalText([]byte(c)); err != nil {
			return "", err
		}
	}
	for _, m := range strings.Split(a.get("modality", "seismic,acoustic"), ",") {
		var y treaty.Modality
		if err := y.UnmarshalText([]byte(m)); err != nil {
			return "", err
		}
		x.Modalities = append(x.Modalities, y)
	}
	if r, ok := a["reason"]; ok {
		var y treaty.Reason
		if err := y.UnmarshalText([]byte(r)); err != nil {
			return "", err
		}
		x.Reasons = []treaty.Reason{y}
	}
	if n := uint32(a.num("vehicles", 0)); n > 0 {
		x.Incursion = &treaty.Incursion{
			CameFrom: treaty.Party(a.get("from", "B")), Vehicles: n, Major: n >= 12, CountedAt: x.Time,
			ReturnedAt: a.at("returned", 0),
		}
	}
	if act, ok := a["flight"]; ok {
		f := &treaty.Flight{CameFrom: treaty.Party(a.get("from", "A")), Towards: "B"}
		if f.CameFrom == "B" {
			f.Towards = "A"
		}
		if v := h.verdicts[a["passage"]]; v != nil {
			f.Passage = treaty.HashOf(h.Net.VerdictEntry(v))
		}
		if err := errors.Join(f.Act.UnmarshalText([]byte(act)),
			f.Kind.UnmarshalText([]byte(a.get("kind", "small_drone")))); err != nil {
			return "", err
		}
		x.Flight, x.Class = f, f.Kind.Class()
	}
	id := h.ids[words[1]]
	if id.IsZero() {
		id = treaty.HashOf([]byte(words[1]))
	}
	var out string
	for _, k := range ks {
		name := fmt.Sprintf("%s/%s", words[1], strings.ToLower(string(k[:1])))
		s, err := h.apply(k, name, a, a.at("at", h.now(k)), &treaty.Attestation{Incident: id, Assessment: x})
		if err != nil {
			return "", err
		}
		out += s
	}
	return out, nil
}

// each applies one record for each of the listed nations.
func (h *history) each(
	nations, name string, a args, body func(treaty.Nation) (treaty.Body, error),
) (out string, err error) {
	ks, err := h.nationsOf(nations)
	if err != nil {
		return "", err
	}
	for _, k := range ks {
		b, err := body(k)
		if err != nil {
			return "", err
		}
		s, err := h.apply(k, fmt.Sprintf("%s/%s", name, strings.ToLower(string(k[:1]))), a, a.at("at", h.now(k)), b)
		if err != nil {
			return "", err
		}
		out += s
	}
	return out, nil
}

func (h *history) runNotice(words []string, a args) (out string, err error) {
	ks, err := h.nationsOf(words[2])
	if err != nil {
		return "", err
	}
	b := &treaty.Notice{
		Party: treaty.Party(a.get("party", "A")), Zone: a["zone"], From: a.at("from", start),
		Until: a.at("until", start.Add(time.Hour)), End: a["end"] == "true",
	}
	if err := b.Kind.UnmarshalText([]byte(words[3])); err != nil {
		return "", err
	}
	if h.Net.Accord.Policy.NarrowsNotices() {
		b.Classes = b.Kind.Excusable()
	}
	for _, k := range ks {
		s, err := h.apply(k, fmt.Sprintf("%s/%s", words[1], strings.ToLower(string(k[:1]))), a, a.at("at", h.now(k)), b)
		if err != nil {
			return "", err
		}
		out += s
	}
	return out, nil
}

// apply signs and applies a record. The argument seq=+2 skips a sequence number.
func (h *history) apply(k treaty.Nation, name string, a args, at treaty.Time, body treaty.Body) (string, error) {
	seq := h.seq[k] + uint64(a.num("seq", 1))
	r, err := h.Signers[k].SignRecord(seq, at, body)
	if err != nil {
		return "", err
	}
	if size := a.num("bytes", 0); size > 0 {
		r.Signed.Raw = make([]byte, size) // the tally reads only their number
	}
	if name == "" {
		name = fmt.Sprintf("%s#%d", k, seq)
	}
	return h.take(name, r), nil
}

// take applies a record and describes the result. It prints nothing for a tick without consequences.
func (h *history) take(name string, r *treaty.Record) string {
	res := h.state.Apply(r)
	h.applied = append(h.applied, r)
	var b strings.Builder
	switch {
	case res.Duplicate:
		fmt.Fprintf(&b, "%s by %s: duplicate\n", name, r.Nation)
	case res.Refused != "":
		fmt.Fprintf(&b, "%s by %s: refused %s\n", name, r.Nation, res.Refused)
	default:
		h.leaves = append(h.leaves, r)
		h.seq[r.Nation] = r.Seq
		h.stamp[r.Nation] = max(h.stamp[r.Nation], r.Time)
		if res.Rejected != "" {
			fmt.Fprintf(&b, "%s by %s: rejected %s", name, r.Nation, res.Rejected)
			if !res.About.IsZero() {
				fmt.Fprintf(&b, " about %s", h.name(res.About))
			}
			b.WriteString("\n")
			break
		}
		if r.Seal != nil {
			h.last[r.Nation] = r.ID
			v, ok := h.state.Seal(r.ID)
			switch {
			case !ok:
				fmt.Fprintf(&b, "%s: empty\n", name)
			case v.Late:
				fmt.Fprintf(&b, "%s: late\n", name)
			default:
				fmt.Fprintf(&b, "%s: ok\n", name)
			}
		} else if r.Remark == nil || r.Remark.Withdraws != nil {
			fmt.Fprintf(&b, "%s by %s: ok\n", name, r.Nation)
		}
		if _, taken := h.names[r.ID]; !taken {
			h.names[r.ID], h.ids[name], h.records[name] = name, r.ID, r
		}
	}
	for _, e := range res.Derived {
		if c, err := h.Net.ParseConsultation(e); err == nil {
			h.latest = c.Name(treaty.HashOf(e))
			fmt.Fprintf(&b, "%s %s: %s\n", c.State, c.Event, c.Summary)
			continue
		}
		if x, err := h.Net.ParseSuccessor(e); err == nil {
			fmt.Fprintf(&b, "SUCCESSOR %s: %s\n", h.name(x.Accord), x.Summary)
			continue
		}
		if x, err := h.Net.ParseHourlyCount(e); err == nil {
			fmt.Fprintf(&b, "HOURLY COUNT: %d verdicts, %d others, at %s\n", x.Verdicts.Count, x.NonVerdicts.Count,
				seconds(x.LedgerTime))
			continue
		}
		if x, _, _, err := treaty.PeekAnchored(e); err == nil {
			fmt.Fprintf(&b, "ANCHORED: %d entries, by %s\n", x.Anchor.Size, x.Nations)
			continue
		}
		if q, err := h.Net.ParseInquiry(e); err == nil {
			b.WriteString(h.describeInquiry(q))
			continue
		}
		if x, err := h.Net.ReadRecord(e); err == nil {
			fmt.Fprintf(&b, "STATEMENT of %s, signed at %s\n", h.name(x.ID), seconds(x.Time))
			continue
		}
		h.verdict++
		v, err := h.Net.ParseVerdict(e)
		if err != nil {
			fmt.Fprintf(&b, "BAD VERDICT %v\n", err)
			continue
		}
		name := fmt.Sprintf("V%d", h.verdict)
		h.names[treaty.HashOf(e)], h.verdicts[name] = name, v
		fmt.Fprintf(&b, "V%d: %s", h.verdict, describeVerdict(v, h.name))
	}
	return b.String()
}

// describeVerdict prints a verdict for the histories.
func describeVerdict(v *treaty.Verdict, name func(treaty.Hash) string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s on %s", v.Outcome, name(v.Incident))
	if v.Outcome == treaty.Breach {
		fmt.Fprintf(&b, " by %s of %s", v.Party, v.Clause)
	}
	if !v.Amends.IsZero() {
		fmt.Fprintf(&b, ", supersedes %s", name(v.Amends))
	}
	if v.CountsAt != 0 {
		fmt.Fprintf(&b, ", counts at %s", seconds(v.CountsAt))
	}
	fmt.Fprintf(&b, "\n  attesters %s, dissents", v.Attesters)
	if len(v.Dissents) == 0 {
		b.WriteString(" []")
	}
	for _, d := range v.Dissents {
		fmt.Fprintf(&b, " %s:%s", d.Nation, d.Finding)
		if d.Party != "" {
			fmt.Fprintf(&b, ":%s", d.Party)
		}
	}
	fmt.Fprintf(&b, ", missing %s\n  independent %s, modalities %v, e=%d, reasons %v\n", v.Missing, v.Independent,
		v.Modalities, v.Resilience, v.Reasons)
	if v.Witnesses > 0 {
		fmt.Fprintf(&b, "  %d witnesses, within %d m\n", v.Witnesses, v.UncertaintyM)
	}
	fmt.Fprintf(&b, "  %s at %s, height %d mm, %s, likelihood %d, confidence %s, decided at %s\n  %s\n", v.Class,
		v.Position,
		v.Position.HAEmm, v.Time, v.Likelihood, v.Confidence, v.LedgerTime, v.Summary)
	return b.String()
}
