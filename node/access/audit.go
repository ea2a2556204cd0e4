package access

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"truceline/internal/durable"
)

// The kinds of entry in the audit log, as stored in Entry.Event.
const (
	// Act is written before the node does what was requested.
	Act = "act"
	// Signature follows an Act with the same ID, for each record that the act has signed.
	Signature = "signature"
	// Result follows an Act with the same ID. It is missing if the node stopped in between.
	Result  = "result"
	Refusal = "refusal"
)

// StandingDecision is the Officer of an entry on a finding that the node has signed by an earlier decision. The entry's
// detail "officer" has the name that was stored with that decision.
const StandingDecision = "(standing decision)"

// A Statement is a signed record, with its content in brief.
type Statement struct {
	Record string `json:"record"`
	Says   string `json:"says"`
}

// A Reason is the cause of a refusal.
type Reason string

// The reasons.
const (
	NoCredential     Reason = "no-credential"
	WrongToken       Reason = "wrong-token"
	BadCertificate   Reason = "bad-certificate"
	Revoked          Reason = "revoked"
	InsufficientRole Reason = "insufficient-role"
	OtherOfficer     Reason = "other-officer" // the page was shown to somebody else
	CrossOrigin      Reason = "cross-origin"
	SensorRefused    Reason = "sensor-refused"
)

// An Entry is a line of the audit log.
type Entry struct {
	Time  time.Time `json:"time"`
	ID    string    `json:"id"`
	Event string    `json:"event"`
	// Officer is the authenticated officer's name, or one of the constants Operator and Anonymous. It never comes from
	// a header or a form.
	Officer    string `json:"officer,omitempty"`
	Role       Role   `json:"role,omitempty"`
	Credential string `json:"credential,omitempty"`
	// Certificate is the subject of the connection's client certificate.
	Certificate string `json:"certificate,omitempty"`
	Address     string `json:"address,omitempty"`
	// Request is the method and the path, or a command that was run on the stopped node.
	Request string `json:"request,omitempty"`
	// Status is the HTTP status of the response. It is 0 for a logged action whose result is unknown.
	Status int    `json:"status,omitempty"`
	Reason Reason `json:"reason,omitempty"`
	// Count is the number of refusals that the entry stands for, if there are several. The other fields then describe
	// the last refusal.
	Count int `json:"count,omitempty"`
	// Details describe the result, for example with the id of the signed record.
	Details map[string]string `json:"details,omitempty"`
	Signed  []Statement       `json:"signed,omitempty"`
	// Form is the key of the page's form that asked for the act.
	Form string `json:"form,omitempty"`
}

const (
	// For each officer and reason, the first refusalBurst refusals get an entry each. Further refusals are counted, and
	// summed up in one entry per refusalInterval.
	refusalBurst    = 200
	refusalInterval = time.Minute
	// maxField limits the bytes of a field that a caller controls.
	maxField = 200

	logNameLayout = "audit-2006-01.jsonl"
)

// Log is the audit log.
type Log struct {
	dir string

	mu       sync.Mutex
	refusals map[refusalKey]*refusals
	forms    map[string]*Outcome // by key; nil until the first form
}

// refusalKey gives each officer and reason a separate rate limit, so that a flood of anonymous requests cannot hide a
// revoked officer's attempt.
type refusalKey struct {
	officer string
	reason  Reason
}

type refusals struct {
	limit   *rate.Limiter
	pending Entry // the last unwritten refusal, with the count of all unwritten ones
}

// Begin durably logs an action before it is carried out, and returns the entry's id. If Begin fails, the caller must
// not carry out the action. It returns ErrFormSpent for a known Entry.Form.
func (l *Log) Begin(e Entry) (id string, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	e.Event, e.ID = Act, newID()
	if e.Form == "" {
		return e.ID, l.append(e)
	}
	if err := l.loadForms(e.Time); err != nil {
		return "", fmt.Errorf("read the audit log: %w", err)
	}
	if l.forms[e.Form] != nil {
		return "", ErrFormSpent
	}
	if err = l.append(e); err == nil {
		l.forms[e.Form] = &Outcome{State: FormRunning, actID: e.ID, at: e.Time}
	}
	return e.ID, err
}

// Sign logs a record that the action with an id has signed.
func (l *Log) Sign(id string, now time.Time, s Statement) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	form := l.formOf(id)
	form.Signed = append(form.Signed, s)
	return l.append(Entry{Time: now, ID: id, Event: Signature, Signed: []Statement{s}})
}

// End logs the result of the action whose id Begin returned.
func (l *Log) End(id string, now time.Time, status int, details map[string]string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.formOf(id).end(status)
	return l.append(Entry{Time: now, ID: id, Event: Result, Status: status, Details: details})
}

// Refuse logs a refused request. If refusals exceed the rate limit, Refuse only counts the request, and a later entry
// reports the count. It reports whether the refusal was within the limit.
func (l *Log) Refuse(e Entry) (withinLimit bool, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	key := refusalKey{e.Officer, e.Reason}
	r := l.refusals[key]
	if r == nil {
		r = &refusals{limit: rate.NewLimiter(rate.Every(refusalInterval), refusalBurst)}
		l.refusals[key] = r
	}
	e.Event, e.ID, e.Count = Refusal, newID(), r.pending.Count+1
	r.pending = e
	if !r.limit.AllowN(e.Time, 1) {
		return false, nil
	}
	return true, l.writePending(r)
}

// Flush logs the refusals that Refuse has only counted, as far as the rate limits now allow. If `stopping` is true, it
// logs all of them.
func (l *Log) Flush(now time.Time, stopping bool) (err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range l.refusals {
		if r.pending.Count > 0 && (stopping || r.limit.AllowN(now, 1)) {
			err = errors.Join(err, l.writePending(r))
		}
	}
	return err
}

func (l *Log) writePending(r *refusals) error {
	e := r.pending
	if e.Count == 1 {
		e.Count = 0
	}
	err := l.append(e)
	if err == nil {
		r.pending = Entry{}
	}
	return err
}

// append writes and syncs one line. The caller holds l.mu.
func (l *Log) append(e Entry) error {
	e.Time, e.Request = e.Time.UTC(), clip(e.Request)
	line, err := json.Marshal(e)
	if err = errors.Join(err, ensureDir(l.dir)); err == nil {
		err = appendLine(filepath.Join(l.dir, e.Time.Format(logNameLayout)), line)
	}
	if err != nil {
		return fmt.Errorf("write the audit log: %w", err)
	}
	return nil
}

func appendLine(name string, line []byte) (err error) {
	f, err := os.OpenFile(name, os.O_RDWR|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	last := []byte{'\n'}
	if info.Size() == 0 {
		err = durable.SyncDir(filepath.Dir(name))
	} else {
		_, err = f.ReadAt(last, info.Size()-1)
	}
	if err != nil {
		return err
	}
	if last[0] != '\n' { // a power cut or a full disk has torn the previous line
		line = append([]byte{'\n'}, line...)
	}
	if _, err := f.Write(append(line, '\n')); err != nil {
		return err
	}
	return f.Sync()
}

func newID() string { return strings.ToLower(rand.Text()[:16]) }

func clip(s string) string { return strings.ToValidUTF8(s[:min(len(s), maxField)], "") }
