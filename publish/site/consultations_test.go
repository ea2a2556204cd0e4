package site_test

import (
	"strings"
	"testing"
	"time"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// consult adds governments' answers, a party's reply and a remark. All of their texts look like markup.
func consult(w *apitest.World, t *testing.T) {
	t.Helper()
	inc := w.Judge(treaty.Breach, "A", ledgertest.Place(48.015, 37.902), treaty.Hash{})
	w.Finish()
	id := apitest.Get[view.ConsultationList](t, w, "/v1/consultations", 200).Consultations[0].ID
	w.Answer("AUT", treaty.Answer{
		Consultation: id, Number: 1, Stance: treaty.StanceAffirm,
		Measures: "Sanctions <i>at once</i>.",
	})
	w.Answer("CZE", treaty.Answer{
		Consultation: id, Number: 1, Stance: treaty.StanceNotYet, Mandate: treaty.MandateGiven,
		Until: w.Now.Add(time.Hour), Act: treaty.HashOf([]byte("act")),
	})
	verdict, _ := w.TallyVerdict(inc.ID)
	for _, k := range []treaty.Nation{"AUT", "BEL"} {
		w.Submit(k, &treaty.Reply{About: id, Party: "A", Text: "We are <b>innocent</b>."})
		w.Submit(k, &treaty.Reply{About: verdict, Party: "A", Text: "It was <b>thunder</b>."})
	}
	w.Submit("DNK", &treaty.Remark{About: inc.ID, Text: "Our radar saw <img src=x>."})
	w.Finish()
}

// Would catch a page that omits a government's answer, a silent government, a deadline or a reply, and text from a
// government or party that becomes markup.
func TestPageConsultations(t *testing.T) {
	w := apitest.NewWith(t, treatytest.NewWith(4, treatytest.Consulting))
	consult(w, t)
	c := apitest.Get[view.ConsultationList](t, w, "/v1/consultations", 200).Consultations[0]
	reads(t, w, "/consultation/"+c.ID.String(), "About Northern side", "Nation AUT: the guarantee applies",
		"Sanctions <i>at once</i>.", "Nation CZE: not yet", "approved by parliament, until ", "1 (3 needed)",
		"Yet to answer Nation BEL, Nation DNK", "We are <b>innocent</b>.", "Last deadline",
		"Reply of Northern side, filed by Nation AUT, Nation BEL")
	breach := c.Breaches[0]
	reads(t, w, "/event/"+breach.ID.String(), "It was <b>thunder</b>.")
	reads(t, w, "/verdict/"+breach.ID.String(), "It was <b>thunder</b>.", "Our radar saw <img src=x>.")
	for kind, id := range map[string]treaty.Hash{"consultation/": c.ID, "event/": breach.Verdict.Incident} {
		if to := w.Request("GET", "/id/"+id.String()).Header().Get("Location"); !strings.Contains(to, kind+id.String()) {
			t.Errorf("an old link leads to %q, not to %s", to, kind)
		}
	}
}

// Would catch a page that counts a government as affirming while it awaits its parliament, or that shows only its
// latest answer.
func TestPageSaysWhoMayAct(t *testing.T) {
	w := apitest.NewWith(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	w.Judge(treaty.Breach, "A", ledgertest.Place(48.015, 37.902), treaty.Hash{})
	w.Finish()
	id := apitest.Get[view.ConsultationList](t, w, "/v1/consultations", 200).Consultations[0].ID
	w.Answer("AUT", treaty.Answer{Consultation: id, Number: 1, Stance: treaty.StanceReject})
	w.Answer("AUT", treaty.Answer{Consultation: id, Number: 2, Stance: treaty.StanceAffirm})
	w.Answer("BEL", treaty.Answer{
		Consultation: id, Number: 1, Stance: treaty.StanceAffirm,
		Mandate: treaty.MandatePending,
	})
	w.Finish()
	reads(t, w, "/consultation/"+id.String(), "1 (3 needed); 1 more if parliaments agree",
		"Earlier answers Nation AUT: the guarantee does not apply", "Nation AUT: the guarantee applies",
		"received ", "a government answers")
}

// Would catch a page on which governments "say so" after they have rejected, and a consultation that is shown
// without the status and harm of its breaches, or without the act behind a mandate.
func TestPageShowsThePresentState(t *testing.T) {
	w := apitest.NewWith(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	incident := w.Judge(treaty.Breach, "A", ledgertest.Place(48.015, 37.902), treaty.Hash{}).ID
	w.Finish()
	c := apitest.Get[view.ConsultationList](t, w, "/v1/consultations", 200).Consultations[0]
	if len(c.Breaches) != 1 || c.Breaches[0].Withdrawn {
		t.Fatalf("%+v", c.Breaches)
	}
	act := treaty.HashOf([]byte("act"))
	for _, k := range w.Net.Nations()[:3] {
		w.Answer(k, treaty.Answer{
			Consultation: c.ID, Number: 1, Stance: treaty.StanceAffirm, Mandate: treaty.MandateGiven, Act: act,
		})
	}
	w.Answer("BEL", treaty.Answer{Consultation: c.ID, Number: 2, Stance: treaty.StanceReject})
	for _, k := range w.Net.Nations()[:3] {
		harm := &treaty.Harm{Numbers: treaty.HarmNumbers{Hurt: new(uint32(7))}, Source: "own-medics"}
		w.Submit(k, harm.Remark(incident))
		w.Submit(k, &treaty.Remark{About: c.Breaches[0].ID, Text: "It was a quarry.", Withdraws: c.Breaches[0].Verdict})
	}
	w.Finish()
	b := apitest.Get[view.Consultation](t, w, "/v1/consultations/"+c.ID.String(), 200).Breaches
	if len(b) != 1 || !b[0].Withdrawn || b[0].Harm == nil {
		t.Errorf("%+v", b)
	}
	const sentence = "2 of 4 governments have voted to apply the guarantee; 3 must agree. Yes votes that are being"
	if sent := w.Request("GET", "/").Body.String(); !strings.Contains(sent, sentence) {
		t.Error(sent)
	}
	reads(t, w, "/consultation/"+c.ID.String(), sentence, "WITHDRAWN", "7 confirmed", act.String(),
		"2 (3 needed); 1 more taken back", "Nation BEL: the guarantee does not apply", "Earlier answers")
}

// Would catch a consultation that is shown without its breaches or the party's reply after the accord has changed.
func TestConsultationKeepsItsBreaches(t *testing.T) {
	old := apitest.NewWith(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	old.Judge(treaty.Breach, "A", ledgertest.Place(48.015, 37.902), treaty.Hash{})
	old.Finish()
	first := apitest.Get[view.ConsultationList](t, old, "/v1/consultations", 200).Consultations[0]
	for _, k := range old.Net.Nations()[:2] {
		old.Submit(k, &treaty.Reply{About: first.ID, Party: "A", Text: "It was a quarry."})
	}
	old.Finish()
	w := succeed(t, old)
	for _, k := range w.Net.Nations() {
		w.Submit(k, &treaty.Request{Party: "A", Text: view.ContinueRequest(&first)})
	}
	w.Finish()
	c := apitest.Get[view.ConsultationList](t, w, "/v1/consultations", 200).Consultations[0]
	if c.Continues != first.ID.Short() || len(c.Breaches) != 1 || c.Breaches[0].ID != first.Breaches[0].ID ||
		c.Breaches[0].Accord != old.Net.Digest || len(c.Replies) != 0 || len(c.EarlierReplies) != 1 {
		t.Errorf("%+v", c)
	}
	reads(t, w, "/consultation/"+c.ID.String(), "It was a quarry.", "!No reply has been filed")
	reads(t, w, "/governments", "It was a quarry.")
}

// The governments answer again after a change of accord. Would catch a site that then shows no votes, and does not say
// that they had affirmed the guarantee.
func TestContinuedConsultationSaysThatItWasAffirmed(t *testing.T) {
	old := apitest.NewWith(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	old.Judge(treaty.Breach, "A", ledgertest.Place(48.015, 37.902), treaty.Hash{})
	old.Finish()
	first := apitest.Get[view.ConsultationList](t, old, "/v1/consultations", 200).Consultations[0]
	for _, k := range old.Net.Nations() {
		old.Answer(k, treaty.Answer{Consultation: first.ID, Number: 1, Stance: treaty.StanceAffirm})
	}
	old.Finish()
	w := succeed(t, old)
	for _, k := range w.Net.Nations() {
		w.Submit(k, &treaty.Request{Party: "A", Text: view.ContinueRequest(&first)})
	}
	w.Finish()
	c := apitest.Get[view.ConsultationList](t, w, "/v1/consultations", 200).Consultations[0]
	for _, path := range []string{"/", "/governments", "/consultation/" + c.ID.String()} {
		reads(t, w, path, "So far 0 of 4", "Under the earlier accord "+old.Net.Digest.Short()+": Affirmed.")
	}
}

// Would catch a consultation's page that shows only the accused party, hides the consultation about the other one, or
// does not say what the guarantee is.
func TestConsultationShowsBothParties(t *testing.T) {
	w := apitest.NewWith(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Consulting(a)
		a.Policy.Rules, a.Guarantee = 4, "Sanctions <b>return</b>."
	}))
	w.Judge(treaty.Breach, "A", ledgertest.Place(48.015, 37.902), treaty.Hash{})
	for range 3 {
		w.Judge(treaty.Breach, "B", ledgertest.Place(47.95, 37.7), treaty.Hash{})
	}
	w.Finish()
	c := apitest.Get[view.ConsultationList](t, w, "/v1/consultations?party=A", 200).Consultations[0]
	reads(t, w, "/consultation/"+c.ID.String(), "A Northern side 1 breach 1 round", "B Southern side 1 breach 3 rounds",
		"The gravest event", "Sanctions <b>return</b>.", "separate consultation concerns the Southern side",
		"truceline consultation export "+c.ID.Short())
}

// Would catch a page that tells a government how to answer a consultation after its accord has been replaced.
func TestReplacedConsultationHasNoInstructions(t *testing.T) {
	w := apitest.NewWith(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	w.Judge(treaty.Breach, "A", ledgertest.Place(48.015, 37.902), treaty.Hash{})
	for _, k := range w.Net.Nations() {
		w.Submit(k, &treaty.Support{Accord: treaty.Hash{1}, From: w.Now.Add(w.Net.Accord.SuccessorLead() + time.Hour)})
	}
	w.Finish()
	list := apitest.Get[view.ConsultationList](t, w, "/v1/consultations", 200)
	path := "/consultation/" + list.Consultations[0].ID.String()
	reads(t, w, path, "truceline consultation answer")
	w.Advance(w.Net.Accord.SuccessorLead() + 2*time.Hour)
	w.Finish()
	reads(t, w, path, "!truceline consultation answer", "A later accord replaces this one")
}
