package observe

import (
	"strings"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// consult lets breaches come to the governments: some answer, the accused party replies, a nation remarks. All write
// what could be markup.
func (w *world) consult(t *testing.T) {
	t.Helper()
	inc := w.judge(treaty.Breach, "A", place(48.015, 37.902), treaty.Hash{})
	w.finish()
	id := get[ConsultationList](t, w, "/v1/consultations", 200).Consultations[0].ID
	w.answer("AUT", treaty.Answer{
		Consultation: id, Number: 1, Stance: treaty.StanceAffirm,
		Measures: "Sanctions <i>at once</i>.",
	})
	w.answer("CZE", treaty.Answer{
		Consultation: id, Number: 1, Stance: treaty.StanceNotYet, Mandate: treaty.MandateGiven,
		Until: w.now.Add(time.Hour), Act: treaty.HashOf([]byte("act")),
	})
	verdict, _ := w.tallyVerdict(inc.ID)
	for _, k := range []treaty.Nation{"AUT", "BEL"} {
		w.say(k, &treaty.Reply{About: id, Party: "A", Text: "We are <b>innocent</b>."})
		w.say(k, &treaty.Reply{About: verdict, Party: "A", Text: "It was <b>thunder</b>."})
	}
	w.say("DNK", &treaty.Remark{About: inc.ID, Text: "Our radar saw <img src=x>."})
	w.finish()
}

// It would catch a government that answered and is not shown, one that is silent and not named, a deadline or a reply
// that is missing, and words of governments and parties that the browser takes for markup.
func TestPageConsultations(t *testing.T) {
	w := newWorldOf(t, treatytest.NewWith(4, treatytest.Consulting))
	w.consult(t)
	dom := browse(t, w, "About Northern side \u00b7 Open", "Nation AUT: the guarantee applies",
		"Sanctions &lt;i&gt;at once&lt;/i&gt;.", "Nation CZE: not yet",
		"mandate of parliament given, until ", "1, 3 needed", ">Nation BEL</li>", ">Nation DNK</li>",
		"We are &lt;b&gt;innocent&lt;/b&gt;.", "Reply of Northern side, filed by Nation AUT, Nation BEL",
		"It was &lt;b&gt;thunder&lt;/b&gt;.", "Our radar saw &lt;img src=x&gt;.", "Last deadline")
	if strings.Contains(dom, "<img") || strings.Contains(dom, "<b>") {
		t.Error("people's words became markup")
	}
}

// It would catch a reader who is told that governments affirm which must wait for their parliaments, or who sees only
// their latest word.
func TestPageSaysWhoMayAct(t *testing.T) {
	w := newWorldOf(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	w.judge(treaty.Breach, "A", place(48.015, 37.902), treaty.Hash{})
	w.finish()
	id := get[ConsultationList](t, w, "/v1/consultations", 200).Consultations[0].ID
	w.answer("AUT", treaty.Answer{Consultation: id, Number: 1, Stance: treaty.StanceReject})
	w.answer("AUT", treaty.Answer{Consultation: id, Number: 2, Stance: treaty.StanceAffirm})
	w.answer("BEL", treaty.Answer{
		Consultation: id, Number: 1, Stance: treaty.StanceAffirm,
		Mandate: treaty.MandatePending,
	})
	w.finish()
	browse(t, w, "1, 3 needed; 1 more if parliaments agree", "Nation AUT: the guarantee does not apply",
		"answered again since", "Nation AUT: the guarantee applies",
		"received ", "a government answers")
}

// It would catch a page on which governments "say so" after they have rejected, and a consultation that is shown
// without the status and harm of its breaches, or without the act behind a mandate.
func TestPageShowsThePresentState(t *testing.T) {
	w := newWorldOf(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	incident := w.judge(treaty.Breach, "A", place(48.015, 37.902), treaty.Hash{}).ID
	w.finish()
	c := get[ConsultationList](t, w, "/v1/consultations", 200).Consultations[0]
	if len(c.Breaches) != 1 || c.Breaches[0].Withdrawn {
		t.Fatalf("%+v", c.Breaches)
	}
	act := treaty.HashOf([]byte("act"))
	for _, k := range w.f.Net.Nations()[:3] {
		w.answer(k, treaty.Answer{
			Consultation: c.ID, Number: 1, Stance: treaty.StanceAffirm, Mandate: treaty.MandateGiven, Act: act,
		})
	}
	w.answer("BEL", treaty.Answer{Consultation: c.ID, Number: 2, Stance: treaty.StanceReject})
	for _, k := range w.f.Net.Nations()[:3] {
		harm := &treaty.Harm{Numbers: treaty.HarmNumbers{Hurt: new(uint32(7))}, Source: "own-medics"}
		w.say(k, harm.Remark(incident))
		w.say(k, &treaty.Remark{About: c.Breaches[0].ID, Text: "It was a quarry.", Withdraws: c.Breaches[0].Verdict})
	}
	w.finish()
	b := get[ConsultationView](t, w, "/v1/consultations/"+c.ID.String(), 200).Breaches
	if len(b) != 1 || !b[0].Withdrawn || b[0].Harm == nil {
		t.Errorf("%+v", b)
	}
	const sentence = "2 governments say so, 3 had to. Affirmations that were taken back"
	if sent := w.ask("GET", "/").Body.String(); !strings.Contains(sent, sentence) {
		t.Error(sent)
	}
	browse(t, w, sentence, "<strong>Withdrawn</strong>", "7 confirmed", act.String(), "2, 3 needed; 1 more taken back",
		"Nation BEL: the guarantee does not apply", "Earlier answers")
}

// It would catch a consultation that is shown without its breaches after the accord has changed.
func TestConsultationKeepsItsBreaches(t *testing.T) {
	old := newWorldOf(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	old.judge(treaty.Breach, "A", place(48.015, 37.902), treaty.Hash{})
	old.finish()
	first := get[ConsultationList](t, old, "/v1/consultations", 200).Consultations[0]
	w := newWorldOf(t, treatytest.Next(old.f, 4, nil))
	w.now = w.f.Net.Accord.Founded
	w.srv.cfg.Before = func(read func(*Server) error) error { return read(old.srv) }
	for _, k := range w.f.Net.Nations() {
		w.say(k, &treaty.Request{Party: "A", Text: ContinueRequest(&first)})
	}
	w.finish()
	c := get[ConsultationList](t, w, "/v1/consultations", 200).Consultations[0]
	if c.Continues != first.ID.Short() || len(c.Breaches) != 1 || c.Breaches[0].ID != first.Breaches[0].ID ||
		c.Breaches[0].Accord != old.f.Net.Digest {
		t.Errorf("%+v", c)
	}
}
