package sim

import (
	"encoding/json"
	"net/http"
	"slices"

	"truceline/node"
	"truceline/node/alert"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// What duty officers and governments are told while accords follow one another.

// told is what a nation's duty officer is told of an accord.
func (a *accord) told(i int) []alert.Condition {
	n := a.seats[i].up()
	if n == nil {
		return nil
	}
	s := n.Status()
	return node.Conditions(&s, s.Now)
}

// mustTell catches "Nothing is wrong" while a member is away.
func (d *decade) mustTell(a *accord, away treaty.Nation) {
	for _, i := range a.honest() {
		if k := a.seats[i].nation; k != away && a.Net.Index(away) >= 0 && node.Quiet(a.told(i)) {
			d.t.Errorf("VIOLATION: accord %d: %s says that nothing is wrong while %s is away", a.Net.Accord.Epoch, k,
				away)
		}
	}
}

// mustBeCalm catches an alarm when all is well again after a change. That governments owe an answer is not an alarm.
func (d *decade) mustBeCalm(a *accord) {
	if len(a.honest()) < a.Net.N {
		return
	}
	for _, i := range a.honest() {
		if all := slices.DeleteFunc(a.told(i), func(c alert.Condition) bool { return c.Kind == alert.AnswerDue }); !node.Quiet(all) {
			d.t.Errorf("VIOLATION: accord %d: %s is alarmed, and all is well: %v", a.Net.Accord.Epoch,
				a.seats[i].nation, all)
		}
	}
}

// mustGoOn catches a consultation that the governments have open under an accord, and not under the one that follows.
func (d *decade) mustGoOn(old, next *accord) {
	now := next.consultations()
	for _, c := range old.consultations() {
		if c.State != treaty.ConsultationOpen && c.State != treaty.ConsultationAffirmed {
			continue
		}
		d.say("the governments still consult about %s", c.Party)
		if !slices.ContainsFunc(now, func(x view.Consultation) bool { return x.Party == c.Party }) {
			d.t.Errorf("VIOLATION: the consultation about %s is open under accord %d, and does not go on", c.Party,
				old.Net.Accord.Epoch)
		}
	}
}

func (a *accord) consultations() []view.Consultation {
	var list view.ConsultationList
	if code, b := a.get(a.honest()[0], "/v1/consultations"); code != http.StatusOK || json.Unmarshal(b, &list) != nil {
		a.t.Fatalf("consultations: %d %s", code, b)
	}
	return list.Consultations
}
