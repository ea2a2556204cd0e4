package operator

import (
	"cmp"
	"net/http"
	"slices"

	"truceline/internal/messages"
	"truceline/internal/plain"
	"truceline/node/casefile"
	"truceline/node/operator/internal/inquirypage"
	"truceline/node/status"
	"truceline/publish/incursiontext"
	"truceline/publish/report"
	"truceline/treaty"
)

// What this nation has signed on a notice, besides nothing.
const noticeFiled, noticeEnded = "filed", "ended"

// A currentNotice is a notice that is offered, or that is filed and not over.
type currentNotice struct {
	casefile.Notice
	offer *status.Offer // nil unless it answers an alarm
	own   string        // noticeFiled, noticeEnded or ""
}

func noticeID(n treaty.Notice) treaty.Hash { return treaty.HashOf(treaty.Encode(&n)) }

func (s *api) currentNotices(st *status.Status) ([]currentNotice, error) {
	unsettled, err := s.unsettled()
	var all []currentNotice
	for _, n := range s.Filer.Notices() {
		if n.Notice.Until > st.Clock.Now && n.Ended == 0 && (len(n.Nations) > 0 || n.Since != 0) {
			all = append(all, currentNotice{Notice: n})
		}
	}
	for _, o := range st.ReturnFire {
		i := slices.IndexFunc(all, func(n currentNotice) bool { return n.ID == o.ID })
		if i < 0 {
			i = len(all)
			all = append(all, currentNotice{Notice: casefile.Notice{ID: o.ID, Notice: o.Notice, Needed: o.Needed}})
		}
		all[i].offer = &o
	}
	for i := range all {
		all[i].own = all[i].actOf(s.Nation, unsettled)
	}
	return all, err
}

func (n *currentNotice) actOf(nation treaty.Nation, unsettled []*treaty.Record) (act string) {
	ended := false
	for _, f := range n.Filed {
		if f.Nation == nation {
			act, ended = noticeFiled, ended || f.Ended != 0
		}
	}
	for _, r := range unsettled {
		if r.Notice != nil && r.Notice.Filed() == n.Notice.Notice {
			act, ended = noticeFiled, ended || r.Notice.End
		}
	}
	if ended {
		return noticeEnded
	}
	return act
}

func (n *currentNotice) counts() bool { return n.Since != 0 }

func (n *currentNotice) canFile() bool { return n.offer != nil && n.own == "" && !n.counts() }

// canEnd is false for a notice of an earlier accord, and for one that was signed in parts along the whole line.
func (n *currentNotice) canEnd() bool {
	return n.own != noticeEnded && (n.counts() || n.own == noticeFiled) &&
		len(n.Filed) > 0 && n.Filed[0].Notice == n.Notice.Notice
}

// findNotice returns the current notice with an id. If there is none, the result can be neither filed nor ended.
func (s *api) findNotice(id treaty.Hash) (*currentNotice, error) {
	all, err := s.currentNotices(new(s.Status()))
	if i := slices.IndexFunc(all, func(n currentNotice) bool { return n.ID == id }); i >= 0 {
		return &all[i], err
	}
	return new(currentNotice), err
}

func (s *api) earlierNotice(_ *http.Request, id treaty.Hash) (string, error) {
	n, err := s.findNotice(id)
	return n.own, err
}

// postNoticeForm files an offered notice, or signs the end of a notice.
func (s *api) postNoticeForm(w http.ResponseWriter, r *http.Request) {
	var form struct{ End bool }
	if !readJSON(w, r, "notice", &form) {
		return
	}
	id, _ := treaty.ParseHash(r.PathValue("id")) // no notice has the id zero
	switch n, err := s.findNotice(id); {
	case err != nil:
		writeError(w, http.StatusInternalServerError, err)
	case form.End && n.canEnd(), !form.End && n.canFile():
		n.Notice.Notice.End = form.End
		s.fileNotice(w, r, &n.Notice.Notice, false)
	default:
		s.refuseForm(w, r, http.StatusConflict, "fire.changed")
	}
}

// noticeForm is the form that files a notice, or signs its end.
type noticeForm struct {
	ID, Earlier, Button string
	End                 bool
}

// noticeRow describes a notice, and reports whether it waits for this nation.
func (s *api) noticeRow(p *reviewPage, st *status.Status, n *currentNotice) (r row, waits bool) {
	b, t := &n.Notice.Notice, p.Words
	args := messages.Args{
		"party": p.Accord.PartyName(t.Code, b.Party), "km": int(b.Area.RadiusM / 1000),
		"place": inquirypage.Place(t, s.Places, b.Area.Centre), "until": t.Time(b.Until.Std()),
		"nations": plain.List(n.Nations), "ending": plain.List(n.Ending), "needed": n.Needed,
	}
	r = row{Head: report.Capital(t.Text("notice." + b.Kind.String())), Tag: p.Text("notice"), deadline: b.Until}
	if b.Party != "" {
		r.Head += ": " + p.Accord.PartyName(t.Code, b.Party)
	}
	if b.Kind == treaty.ExceptReturnFire {
		r.Head, r.Lines = p.Say("fire.title", args), s.reasons(p, st, n)
	}
	scope := p.Say("fire.scope", args)
	if b.Area.RadiusM == 0 {
		scope = cmp.Or(b.Zone, p.Text("notice.line"))
	}
	r.Lines = append(r.Lines, scope)
	r.About = t.Time(b.From.Std()) + " \u2013 " + t.Time(b.Until.Std()) + " UTC \u00b7 " + n.ID.Short()
	r.State = p.Say(n.stateKey(s.Nation), args)
	switch {
	case n.canFile():
		r.Note, r.deadline, waits = p.Text("fire.why"), atOnce, true
		r.Form = &noticeForm{ID: n.ID.String(), Button: p.Text("fire.send")}
	case n.canEnd():
		r.Form = &noticeForm{ID: n.ID.String(), Earlier: n.own, Button: p.Text("fire.end"), End: true}
		r.Note, waits = p.Text("fire.end.note"), len(n.Ending) > 0
	}
	if st.ExcusesIntruder(b) {
		r.Warning = p.Say("fire.intruder", args)
		if n.canEnd() {
			r.deadline, waits = atOnce, true
		}
	} else if b.Kind != treaty.ExceptReturnFire && n.own == "" && !n.counts() {
		r.Note, r.Command, waits = p.Text("notice.join"), "truceline node notice join "+n.ID.Short(), true
		r.deadline = atLeisure // one nation can file many, and must not push the reviews down
	}
	if !p.Officer.MayAct {
		r.Form = nil
	}
	return r, waits
}

func (n *currentNotice) stateKey(nation treaty.Nation) string {
	switch {
	case n.own == noticeFiled && !slices.Contains(n.Nations, nation) && !n.counts(),
		n.own == noticeEnded && slices.Contains(n.Nations, nation) && !slices.Contains(n.Ending, nation):
		return "pending"
	case len(n.Ending) > 0:
		return "fire.ending"
	case len(n.Filed) == 0 && n.counts():
		return "notice.carried"
	case n.counts():
		return "fire.counts"
	case len(n.Nations) > 0:
		return "fire.filed"
	}
	return "fire.unfiled"
}

// reasons states who has crossed in the area of a notice of return fire, and the blind sectors that it answers.
func (s *api) reasons(p *reviewPage, st *status.Status, n *currentNotice) (lines []string) {
	for _, k := range st.IncursionsIn(&n.Notice.Notice) {
		if v := s.verdictOf(&k); v != nil {
			lines = append(lines, incursiontext.Title(p.Words, p.Accord, v)+". "+incursiontext.Story(p.Words, p.Accord, v))
		}
	}
	if lines == nil {
		lines = []string{p.Text("fire.uncounted")}
	}
	for _, sector := range st.BlindSectors {
		if n.offer != nil && slices.Contains(n.offer.Places, sector.Middle) {
			lines = append(lines, blindStory(p, &sector))
		}
	}
	return lines
}
