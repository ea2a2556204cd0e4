package view

import (
	"cmp"
	"slices"

	"truceline/consensus/tally/consult"
	"truceline/publish/index"
	"truceline/treaty"
)

// Answer is a government's answer in a consultation.
type Answer struct {
	Nation   treaty.Nation  `json:"nation"`
	Stance   treaty.Stance  `json:"stance"`
	Number   uint64         `json:"number"`
	Mandate  treaty.Mandate `json:"mandate"`
	Until    treaty.Time    `json:"until,omitempty"`
	Act      treaty.Hash    `json:"act,omitzero"`
	Measures string         `json:"measures,omitempty"`
	Office   string         `json:"office,omitempty"`
	Person   string         `json:"person,omitempty"`
	Article  string         `json:"article,omitempty"`
	// Confidential is the hash of a text on further measures, which is disclosed only to some governments.
	Confidential treaty.Hash `json:"confidential,omitzero"`
	Time         treaty.Time `json:"time"`
	// Record is the id of the record that delivered the answer.
	Record treaty.Hash `json:"record"`
	// Received is the ledger time of the delivery. Under rules 0 it is the time that the delivering nation signed.
	Received treaty.Time `json:"received"`
	Late     bool        `json:"late,omitempty"` // the answer arrived while no round of voting was open
}

// maxAnswers bounds the answers of one government that a Consultation lists. The consultation's entries in the log
// still name all answers.
const maxAnswers = 50

func answerOf(a index.Answer) Answer {
	v := Answer{
		Nation: a.Nation, Stance: a.Stance, Number: a.Number, Mandate: a.Mandate, Until: a.Until, Act: a.Act,
		Measures: a.Measures, Office: a.Office, Person: a.Person, Article: a.Article, Confidential: a.Confidential,
		Time: a.Time, Record: a.Delivery.ID, Received: a.Delivery.Time,
	}
	if a.Receipt != nil {
		v.Received = a.Receipt.LedgerTime
		v.Late = slices.ContainsFunc(a.Receipt.Answers, func(g treaty.GovernmentStance) bool {
			return g.Record == v.Record && g.Late
		})
	}
	return v
}

// addAnswers fills in the governments' answers and their count. `latest` is the consultation's latest entry.
func (c *Consultation) addAnswers(x *index.Index, latest index.Event) error {
	var all []index.Answer
	c.Answers, c.Said, c.Silent = []Answer{}, []Answer{}, []treaty.Nation{}
	for _, nation := range x.Net().Nations() {
		answers, err := x.Answers(c.ID, nation, maxAnswers)
		if err != nil {
			return err
		}
		all = append(all, answers...)
		if len(answers) > 0 {
			c.Answers = append(c.Answers, answerOf(answers[0]))
		}
		answeredSince := len(answers) > 0 && answers[0].Delivery.Index > latest.Index
		if slices.Contains(latest.Silent, nation) && !answeredSince {
			c.Silent = append(c.Silent, nation)
		}
	}
	slices.SortFunc(all, func(a, b index.Answer) int { return cmp.Compare(a.Delivery.Index, b.Delivery.Index) })
	for _, a := range all {
		c.Said = append(c.Said, answerOf(a))
	}
	stances := latest.Answers
	// Under rules 0 the tally writes no entry for an answer, so count the answers themselves.
	if !x.Net().Accord.Policy.RoundsBind() {
		stances = nil
		for _, a := range c.Answers {
			stances = append(stances, treaty.GovernmentStance{Stance: a.Stance})
		}
	}
	// The tally writes no entry when a mandate expires while the governments are still being asked.
	now := latest.LedgerTime
	if latest.State == treaty.ConsultationOpen {
		now = max(now, x.Log().FinalLedgerTime())
	}
	c.Counted = consult.Count(stances, now)
	c.Words = c.Counted.Words(c.ToAffirm, c.ToClose)
	return nil
}
