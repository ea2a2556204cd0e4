package operator

import (
	"net/http"
	"slices"

	"truceline/internal/plain"
	"truceline/internal/words"
	"truceline/node/operator/internal/inquirypage"
	"truceline/node/status"
)

// offerView presents a notice of return fire that the officer can file with one button.
type offerView struct {
	ID, Head, Why, Scope, State string
	// CanEnd is true if the officer is shown how to end the notice, and not the button that files it.
	CanEnd bool
}

// fillOffers adds the notices that answer the current alarms about attacks.
func (s *api) fillOffers(p *reviewPage) {
	for _, o := range s.Status().ReturnFire {
		n, state := &o.Notice, "fire.unfiled"
		switch {
		case len(o.Ending) > 0:
			state = "fire.ending"
		case len(o.Nations) >= o.Needed:
			state = "fire.counts"
		case len(o.Nations) > 0:
			state = "fire.filed"
		}
		args := words.Args{
			"party": p.Accord.PartyName(p.Words.Code, n.Party), "km": int(n.Area.RadiusM / 1000),
			"place": inquirypage.Place(p.Words, s.Places, n.Area.Centre), "until": p.Words.Time(n.Until.Std()),
			"nations": plain.List(o.Nations), "ending": plain.List(o.Ending), "needed": o.Needed,
		}
		p.Offers = append(p.Offers, offerView{
			ID: o.ID.String(), Head: p.Say("fire.title", args), Why: p.Text("fire.why"),
			Scope: p.Say("fire.scope", args), State: p.Say(state, args), CanEnd: o.Filed || len(o.Nations) >= o.Needed,
		})
	}
}

// postReturnFire files the offered notice that the form names.
func (s *api) postReturnFire(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, maxJSONBody)
	frame, offers := s.frame(r), s.Status().ReturnFire
	i := slices.IndexFunc(offers, func(o status.Offer) bool { return o.ID.String() == r.PostFormValue("notice") })
	if i < 0 {
		s.showReviews(w, r, http.StatusConflict, frame.Text("fire.changed"))
		return
	}
	if !offers[i].Filed {
		filed, err := s.Filer.Notice(r.Context(), &offers[i].Notice, false)
		if err != nil {
			s.showReviews(w, r, http.StatusBadRequest, err.Error())
			return
		}
		s.auditNotice(r, &offers[i].Notice, filed.Record)
	}
	http.Redirect(w, r, "/review/"+frame.Query, http.StatusSeeOther)
}
