package access

import (
	"errors"
	"maps"
	"time"
)

// A page sends each form with a random key, which Entry.Form stores. The audit log is synced before every act, so it
// also tells whether a key is spent, and what became of it.

// formLife is how long a key is remembered.
const formLife = 31 * 24 * time.Hour

// ErrFormSpent means that a form's key was used before, or that its outcome was reported already.
var ErrFormSpent = errors.New("this form was sent before, and is not carried out again")

// A FormState is the stage that a form has reached.
type FormState string

// The states.
const (
	FormRunning  FormState = "running"
	FormDone     FormState = "done"
	FormUnsigned FormState = "unsigned"
	// FormInterrupted means that the act failed after a signature, or that the node stopped during the act.
	FormInterrupted FormState = "interrupted"
)

// An Outcome is what became of a form.
type Outcome struct {
	State  FormState   `json:"state"`
	Signed []Statement `json:"signed,omitempty"`

	actID string
	at    time.Time
}

func (o *Outcome) end(status int) {
	const firstError = 400 // among HTTP status codes
	switch {
	case status != 0 && status < firstError:
		o.State = FormDone
	case status != 0 && len(o.Signed) == 0:
		o.State = FormUnsigned
	default:
		o.State = FormInterrupted
	}
}

// Outcome returns what became of the form with a key. It spends an unknown key, so that the answer stays true if the
// form's request is only delayed.
func (l *Log) Outcome(key string, now time.Time) (Outcome, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.loadForms(now); err != nil {
		return Outcome{}, err
	}
	if l.forms[key] == nil {
		l.forms[key] = &Outcome{State: FormUnsigned, at: now}
	}
	return *l.forms[key], nil
}

// loadForms reads the forms of earlier runs once, and forgets the expired ones. The caller holds l.mu.
func (l *Log) loadForms(now time.Time) error {
	if l.forms != nil {
		maps.DeleteFunc(l.forms, func(_ string, o *Outcome) bool { return now.Sub(o.at) > formLife })
		return nil
	}
	x, err := l.Read(Query{Since: now.Add(-formLife), onlyForms: true})
	if err != nil {
		return err
	}
	l.forms = map[string]*Outcome{}
	for _, e := range x.Entries {
		l.forms[e.Form] = &Outcome{Signed: e.Signed, at: e.Time}
		l.forms[e.Form].end(e.Status)
	}
	return nil
}

// formOf returns the outcome of the form that began an act, or a discarded value. The caller holds l.mu.
func (l *Log) formOf(actID string) *Outcome {
	for _, o := range l.forms {
		if o.actID == actID {
			return o
		}
	}
	return new(Outcome)
}
