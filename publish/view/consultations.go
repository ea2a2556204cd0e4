package view

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"truceline/consensus/tally/consult"
	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/treaty"
)

// Consultation is the FINAL state of a consultation.
type Consultation struct {
	ID       treaty.Hash              `json:"id"`
	Index    uint64                   `json:"index"`
	Exercise bool                     `json:"exercise"`
	Party    treaty.Party             `json:"party"`
	State    treaty.ConsultationState `json:"state"`
	Round    uint32                   `json:"round"`
	// Trigger is the id of the trigger that began the latest round of voting, and Because describes that trigger in
	// English. If nations requested the round instead, Asked has their requests.
	Trigger string    `json:"trigger,omitempty"`
	Because string    `json:"because,omitempty"`
	Asked   []Request `json:"asked,omitempty"`
	// Continues is the short id of the consultation under the previous accord that this one continues.
	Continues string `json:"continues,omitempty"`
	// EarlierState is the state of that consultation, or zero if this machine lacks its ledger.
	EarlierState treaty.ConsultationState `json:"-"`
	// Breaches are the latest breaches that met the consultation's triggers, oldest first. MoreBreaches counts the
	// rest. Reader.ConsultationSummaries omits these fields.
	Breaches     []Breach `json:"breaches,omitempty"`
	MoreBreaches int      `json:"more_breaches,omitempty"`
	// Corrections are those of Breaches. Undone is true if all have fallen, and no other breach meets a trigger instead.
	Corrections []events.Correction `json:"corrections,omitempty"`
	Undone      bool                `json:"undone,omitempty"`
	// Counted counts the governments by stance, and Words states the count in English.
	Counted consult.Counted `json:"counted"`
	Words   string          `json:"words"`
	// Answers has each government's latest answer. Said also has their earlier answers, in log order.
	Answers []Answer `json:"answers"`
	Said    []Answer `json:"said"`
	// Silent lists the governments that have neither answered in the current round of voting nor affirmed the guarantee
	// before.
	Silent []treaty.Nation `json:"silent"`
	// These are the deadlines of the current round of voting. Each is zero once it has passed. They are postponed while
	// ledger time stalls.
	FirstDeadline treaty.Time `json:"first_deadline,omitempty"`
	FullDeadline  treaty.Time `json:"full_deadline,omitempty"`
	ToAffirm      int         `json:"to_affirm"`
	ToClose       int         `json:"to_close"`
	OpenedAt      treaty.Time `json:"opened_at"`
	// Events are the consultation's latest log entries, oldest first. Earlier is the URL path of the entries before
	// them.
	Events  []ConsultationEvent `json:"events"`
	Earlier string              `json:"earlier,omitempty"`
	Replies []Reply             `json:"replies,omitempty"`
	// EarlierReplies were filed in the consultations that this one continues. Their filings are in those accords' logs.
	EarlierReplies []Reply `json:"earlier_replies,omitempty"`
	Links          Links   `json:"links"`
}

// ConsultationEvent is an entry about a consultation.
type ConsultationEvent struct {
	ID         treaty.Hash              `json:"id"`
	Index      uint64                   `json:"index"`
	Event      treaty.ConsultationEvent `json:"event"`
	State      treaty.ConsultationState `json:"state"`
	LedgerTime treaty.Time              `json:"ledger_time"`
	Summary    string                   `json:"summary"`
	Grounds    *treaty.Grounds          `json:"grounds,omitempty"`
}

// ConsultationList is a page of consultations, newest first.
type ConsultationList struct {
	Exercise      bool           `json:"exercise"`
	Size          uint64         `json:"size"`
	Consultations []Consultation `json:"consultations"`
	// Next is the path of the next, older page, if there is one.
	Next string `json:"next,omitempty"`
	// EarlierAccord is the predecessor, if any. Its own list is below /accords/DIGEST/.
	EarlierAccord treaty.Hash `json:"earlier_accord,omitzero"`
}

const (
	// MaxConsultations bounds a page of consultations.
	MaxConsultations = 100
	maxEvents        = 100
)

// ConsultationFilter selects consultations. A zero field matches all.
type ConsultationFilter struct {
	Party  treaty.Party
	States []treaty.ConsultationState
	// Since excludes the consultations that closed before this ledger time.
	Since treaty.Time
}

func (f ConsultationFilter) matcher(x *index.Index) func(index.ConsultationRow) bool {
	return func(row index.ConsultationRow) bool {
		if f.Party != "" && row.Party != f.Party || f.States != nil && !slices.Contains(f.States, row.State) {
			return false
		}
		if f.Since == 0 || row.State != treaty.ConsultationClosed {
			return true
		}
		closing, err := x.Event(row.Latest)
		// on an error, keep the row: `summarize` reads the entry again and reports the error
		return err != nil || closing.LedgerTime >= f.Since
	}
}

// Consultation returns the consultation to which a log entry belongs. Its Events include only entries with a log index
// less than `before`.
func (r *Reader) Consultation(entry treaty.Hash, before uint64) (c Consultation, err error) {
	e, err := FindEntry(r.Index, entry)
	if err != nil || !treaty.IsConsultation(e.Bytes) {
		return c, cmp.Or(err, notFound("this id does not name a consultation"))
	}
	event, err := r.Index.Event(e.Index)
	if err != nil {
		return c, err
	}
	row, err := r.Index.Consultation(event.Name(entry))
	if errors.Is(err, index.ErrNoConsultation) {
		return c, notFound("this consultation is FINAL and not indexed yet: ask again in a moment")
	}
	if err != nil {
		return c, err
	}
	return r.withBreaches(row, before)
}

// Consultations returns a page of the consultations that match f.
func (r *Reader) Consultations(f ConsultationFilter, p Paging) (ConsultationList, error) {
	list := ConsultationList{Exercise: r.Accord().Exercise, Size: r.Index.Indexed(), EarlierAccord: r.Accord().Follows}
	rows, err := r.Index.Consultations(min(p.Before, list.Size), p.Limit+1, f.matcher(r.Index))
	if err != nil {
		return list, err
	}
	rows, more := cutPage(rows, p.Limit)
	if more {
		list.Next = p.Next(rows[p.Limit-1].Opened)
	}
	list.Consultations, err = index.Load(rows, func(row index.ConsultationRow) (Consultation, error) {
		return r.withBreaches(row, index.End)
	})
	return list, err
}

func (r *Reader) withBreaches(row index.ConsultationRow, before uint64) (Consultation, error) {
	c, err := r.summarize(row, before)
	if err == nil {
		err = r.addBreaches(&c)
	}
	return c, err
}

// ConsultationSummaries returns up to `limit` consultations that match f, newest first and without their breaches.
func (r *Reader) ConsultationSummaries(f ConsultationFilter, limit int) ([]Consultation, error) {
	rows, err := r.Index.Consultations(index.End, limit, f.matcher(r.Index))
	if err != nil {
		return nil, err
	}
	return index.Load(rows, func(row index.ConsultationRow) (Consultation, error) {
		return r.summarize(row, index.End)
	})
}

// Consulting returns summaries of the consultations that are open or affirmed, newest first.
func (r *Reader) Consulting() ([]Consultation, error) {
	states := []treaty.ConsultationState{treaty.ConsultationOpen, treaty.ConsultationAffirmed}
	return r.ConsultationSummaries(ConsultationFilter{States: states}, MaxConsultations)
}

// LatestConsultation returns a summary of the last consultation about a party, in whatever state.
func (r *Reader) LatestConsultation(about treaty.Party) (c Consultation, ok bool, err error) {
	latest, err := r.ConsultationSummaries(ConsultationFilter{Party: about}, 1)
	if err != nil || len(latest) == 0 {
		return c, false, err
	}
	return latest[0], true, nil
}

// summarize returns a consultation without its breaches. Its Events include only entries with a log index less than
// `before`.
func (r *Reader) summarize(row index.ConsultationRow, before uint64) (Consultation, error) {
	x := r.Index
	events, err := index.Load([]uint64{row.Opened, row.Round, row.Latest}, x.Event)
	if err != nil {
		return Consultation{}, err
	}
	first, round, latest, net := events[0], events[1], events[2], x.Net()
	c := Consultation{
		ID: first.Name(first.ID), Index: first.Index, Exercise: net.Accord.Exercise, Party: latest.Party, State: latest.State,
		Round: latest.Round, FirstDeadline: latest.First, FullDeadline: latest.Full,
		ToAffirm: net.ToAffirm(), ToClose: net.ToClose(), OpenedAt: first.LedgerTime,
		Links: linksOf("consultations", first.Name(first.ID)),
	}
	c.Replies, err = x.Replies(c.ID)
	err = errors.Join(err, c.addCause(x, round), c.addAnswers(x, latest), c.addEvents(x, before))
	return c, errors.Join(err, r.addPredecessor(&c, first.Event))
}

// addCause fills in the trigger or the requests that began a round of the governments' voting.
func (c *Consultation) addCause(x *index.Index, round index.Event) (err error) {
	if round.Grounds == nil {
		c.Asked, err = x.Requests(round.Index, c.Party)
		return err
	}
	c.Trigger = round.Grounds.Trigger
	if trigger := index.FindTrigger(x.Net().Accord, c.Trigger); trigger != nil {
		c.Because = x.Net().Accord.DescribeTrigger(trigger)[0]
	}
	return nil
}

func (c *Consultation) addEvents(x *index.Index, before uint64) error {
	indexes, err := x.Events(c.ID, before, maxEvents+1)
	if err != nil {
		return err
	}
	indexes, more := cutPage(indexes, maxEvents)
	if more {
		c.Earlier = fmt.Sprintf("/v1/consultations/%s?before=%d", c.ID, indexes[maxEvents-1])
	}
	events, err := index.Load(indexes, x.Event)
	c.Events = []ConsultationEvent{}
	for _, e := range slices.Backward(events) {
		event := ConsultationEvent{e.ID, e.Index, e.Event, e.State, e.LedgerTime, e.Summary, e.Grounds}
		c.Events = append(c.Events, event)
	}
	return err
}
