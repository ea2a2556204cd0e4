package alert

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// recorder is a receiver that records each event as "TYPE ABOUT". It refuses events while down is set.
type recorder struct {
	mu       sync.Mutex
	down     bool
	refuses  Kind // if set, a kind that is never accepted
	received []string
	ids      []string
}

func (e *recorder) Name() string { return "recorder" }

func (e *recorder) Deliver(_ context.Context, raw []byte) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.down {
		return errors.New("the receiver is down")
	}
	var v event
	if err := json.Unmarshal(raw, &v); err != nil {
		return err
	}
	if v.Data.Kind == e.refuses {
		return errors.New("not this kind")
	}
	e.received = append(e.received, strings.TrimSpace(strings.TrimPrefix(v.Type, "truceline.")+" "+v.Subject))
	e.ids = append(e.ids, v.ID)
	return nil
}

// Would catch a duplicate alert, even across restarts, an alert for a brief disconnection, a recurring fault that is
// not reported again, and an alert that is lost while the receiver is down.
func TestEachAlertIsSentOnce(t *testing.T) {
	finality := Condition{Kind: Finality, Class: Fault, After: 15 * time.Second}
	breach := func(id string) Condition { return Condition{Kind: Breach, Class: News, About: id} }
	silent := Condition{Kind: SensorsSilent, Class: Fault, About: "array", After: time.Hour}
	rejected := Condition{Kind: DeadLetters, Class: Task}
	type step struct {
		wait    time.Duration
		now     []Condition
		restart bool
		backup  bool // the restart is from a backup
		down    bool
		want    string // the events delivered in this step
	}
	for name, steps := range map[string][]step{
		"a brief fault": {{now: []Condition{finality}}, {wait: 14 * time.Second}, {wait: time.Hour}},
		"a fault lasts, is over, and comes again": {
			{now: []Condition{finality}},
			{wait: 15 * time.Second, now: []Condition{finality}, want: "finality"},
			{wait: time.Hour, now: []Condition{finality}},
			{wait: time.Hour},
			{wait: 59 * time.Second},
			{wait: time.Second, want: "finality.over"},
			{wait: time.Second, now: []Condition{finality}},
			{wait: 15 * time.Second, now: []Condition{finality}, want: "finality"},
		},
		"a task ends and comes again, but news does not": {
			{now: []Condition{rejected, breach("1")}, want: "breach 1, dead-letters"},
			{wait: time.Minute},
			{wait: time.Minute, want: "dead-letters.over"},
			{now: []Condition{rejected, breach("1")}, want: "dead-letters"},
			{restart: true, now: []Condition{rejected}},
			{restart: true, backup: true, now: []Condition{rejected}, want: "dead-letters"},
		},
		"a failed copy": {
			{now: []Condition{finality, {Kind: EvidenceCopy, Class: Fault}}, want: "evidence-copy"},
			{wait: time.Minute},
			{wait: time.Minute, want: "evidence-copy.over"},
		},
		"a fault flickers": {
			{now: []Condition{finality}},
			{wait: 15 * time.Second, now: []Condition{finality}, want: "finality"},
			{wait: time.Second},
			{wait: 50 * time.Second},
			{wait: time.Second, now: []Condition{finality}},
			{wait: 50 * time.Second},
			{wait: 59 * time.Second},
			{wait: time.Second, want: "finality.over"},
		},
		"restarts": {
			{now: []Condition{breach("1"), silent}, want: "breach 1"},
			{wait: 15 * time.Second, now: []Condition{breach("1"), silent}, want: "sensors-silent array"},
			{restart: true, now: []Condition{breach("1"), breach("2")}, want: "breach 2"},
			// One hour of uptime is too short to conclude that the array is no longer silent.
			{wait: time.Hour, now: []Condition{breach("1"), breach("2")}},
			{wait: 2 * time.Minute, now: []Condition{breach("1"), breach("2")}, want: "sensors-silent.over array"},
			{restart: true, now: []Condition{breach("1"), breach("2")}},
		},
		// After the backup was made, the lost machine may have reported that these faults were over.
		"a start from a backup, and a restart": {
			{now: []Condition{breach("1"), finality, silent}, want: "breach 1"},
			{wait: 15 * time.Second, now: []Condition{finality, silent}, want: "finality, sensors-silent array"},
			{restart: true, backup: true, now: []Condition{breach("1")}},
			{restart: true, now: []Condition{finality}},
			{wait: 15 * time.Second, now: []Condition{finality}, want: "finality"},
			{wait: 2 * time.Hour, now: []Condition{finality}, want: "sensors-silent.over array"},
			{wait: time.Minute},
			{wait: time.Minute, want: "finality.over"},
		},
		"the receiver is down, over a restart too": {
			{now: []Condition{breach("1")}, down: true},
			{wait: time.Hour, now: []Condition{breach("1"), breach("2")}, down: true},
			{restart: true, now: []Condition{breach("1"), breach("2")}, down: true},
			{wait: time.Hour, now: []Condition{breach("2")}, want: "breach 1, breach 2"},
		},
		"not before its time": {
			// Virtual time starts at midnight.
			{now: []Condition{{Kind: AnswerDue, Class: Task, Tell: time.Date(2000, 1, 1, 1, 0, 0, 0, time.UTC)}}},
			{wait: time.Hour, now: []Condition{{
				Kind: AnswerDue, Class: Task,
				Tell: time.Date(2000, 1, 1, 1, 0, 0, 0, time.UTC),
			}}, want: "answer-due"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "alerts.json")
			synctest.Test(t, func(t *testing.T) {
				e := &recorder{}
				start := func(fromBackup bool) (*Alerter, func()) {
					a, err := New(Config{
						File: file, Source: "/x", Nation: "AUT", Receivers: []Receiver{e},
						FromBackup: fromBackup, Log: slog.New(slog.DiscardHandler),
					})
					if err != nil {
						t.Fatal(err)
					}
					ctx, stop := context.WithCancel(t.Context())
					done := make(chan error)
					go func() { done <- a.Run(ctx) }()
					return a, func() { stop(); <-done }
				}
				a, stop := start(false)
				defer func() { stop() }()
				for i, s := range steps {
					if s.restart {
						stop()
						a, stop = start(s.backup)
					}
					e.mu.Lock()
					e.received, e.down = nil, s.down
					e.mu.Unlock()
					time.Sleep(s.wait)
					a.Take(time.Now(), s.now)
					synctest.Wait()
					slices.Sort(e.received) // retries may reorder events
					if got := strings.Join(e.received, ", "); got != s.want {
						t.Errorf("step %d: heard %q, want %q", i, got, s.want)
					}
					if st := a.Status(); (st.Waiting > 0) != s.down || s.down == st.Failing.IsZero() {
						t.Errorf("step %d: %+v", i, st)
					}
				}
				slices.Sort(e.ids)
				if len(slices.Compact(slices.Clone(e.ids))) != len(e.ids) {
					t.Error("two events share an id")
				}
			})
		})
	}
}

// Would catch a journal of 1.4.0 that is refused, or whose task is never sent again, and news that crowds out a task.
func TestStoredJournal(t *testing.T) {
	b, err := openJournal(vfs.Default, "testdata/alerts-1.4.0.json")
	if err != nil || len(b.Out) != 2 {
		t.Fatalf("%+v, %v", b, err)
	}
	started, presences := b.Sent[0].At, map[conditionKey]presence{}
	task := Condition{Kind: KeyElsewhere, Class: Task}
	var flood []Condition
	for i := range maxNews {
		flood = append(flood, Condition{Kind: Withdrawing, Class: News, About: strconv.Itoa(i)})
	}
	var got []string
	for minute, present := range [][]Condition{flood, nil, {task}} {
		for _, c := range b.compare(started.Add(time.Duration(minute)*time.Minute), started, present, presences) {
			if c.Kind != Withdrawing {
				got = append(got, typeOf(c.Kind, c.over))
			}
		}
	}
	if want := []string{"truceline.key-elsewhere.over", "truceline.key-elsewhere"}; !slices.Equal(got, want) {
		t.Errorf("sent %q, want %q", got, want)
	}
}

// Would catch a webhook that treats a refusal as success, follows a redirect with the secret, or logs its address.
func TestWebhook(t *testing.T) {
	var got []string
	code := http.StatusNoContent
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		b, _ := io.ReadAll(r.Body)
		got = append(got, fmt.Sprint(r.Method, r.URL.Path, r.Header.Get("Content-Type"), r.Header.Get("X-Key"),
			string(b)))
		w.Header().Set("Location", "/elsewhere")
		w.WriteHeader(code)
		_, _ = w.Write([]byte(strings.Repeat("no\n", maxAnswer)))
	}))
	defer srv.Close()
	w, err := NewWebhook(srv.URL+"/secret-path", "X-Key: k 1\n")
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Deliver(t.Context(), []byte("{}")); err != nil {
		t.Error(err)
	}
	if want := "POST/secret-pathapplication/cloudevents+json; charset=utf-8k 1{}"; len(got) != 1 || got[0] != want {
		t.Errorf("got %q", got)
	}
	for _, code = range []int{
		http.StatusFound, http.StatusTemporaryRedirect, http.StatusUnauthorized,
		http.StatusInternalServerError,
	} {
		err := w.Deliver(t.Context(), []byte("{}"))
		if err == nil || len(err.Error()) > 3*maxAnswer || strings.Contains(err.Error(), "secret-path") {
			t.Errorf("%d: %v", code, err)
		}
	}
	if len(got) != 5 {
		t.Errorf("%d requests, want 5: a redirect was followed", len(got))
	}
	srv.Close()
	if err := w.Deliver(t.Context(), []byte("{}")); err == nil || strings.Contains(err.Error(), "secret-path") {
		t.Errorf("a server that is gone: %v", err)
	}
	for _, header := range []string{"secret", "A: b\nC: d", ": b", "A b: c", "A:"} {
		if _, err := NewWebhook(srv.URL, header); err == nil {
			t.Errorf("the invalid header %q is accepted", header)
		}
	}
}

// Would catch a retry before the time in Retry-After, and a header that delays it by hours.
func TestRetryAfter(t *testing.T) {
	for header, want := range map[string]time.Duration{
		"7": 7 * time.Second, "0": minBackoff, "86400": maxBackoff,
		"99999999999999999999": minBackoff, "soon": minBackoff, "": minBackoff,
		"Sat, 01 Jan 2000 00:01:30 GMT": 90 * time.Second, // the bubble begins at midnight
		"Fri, 31 Dec 1999 23:00:00 GMT": minBackoff,
	} {
		file := filepath.Join(t.TempDir(), "alerts.json")
		synctest.Test(t, func(t *testing.T) {
			w, err := NewWebhook("http://alarm.example/", "")
			if err != nil {
				t.Fatal(err)
			}
			began, asked := time.Now(), []time.Duration{}
			handler := http.HandlerFunc(func(rw http.ResponseWriter, _ *http.Request) {
				asked = append(asked, time.Since(began))
				if len(asked) == 1 {
					rw.Header().Set("Retry-After", header)
					rw.WriteHeader(http.StatusTooManyRequests)
				}
			})
			w.(*webhook).http.Transport = inMemory{handler}
			a, err := New(Config{
				File: file, Source: "/x", Nation: "AUT", Receivers: []Receiver{w}, Log: slog.New(slog.DiscardHandler),
			})
			if err != nil {
				t.Fatal(err)
			}
			ctx, stop := context.WithCancel(t.Context())
			done := make(chan error)
			go func() { done <- a.Run(ctx) }()
			a.Take(time.Now(), []Condition{{Kind: Breach, Class: News, About: "1"}})
			time.Sleep(time.Hour)
			stop()
			<-done
			if len(asked) != 2 || asked[1] != want {
				t.Errorf("Retry-After: %q: asked after %v, want a second time after %v", header, asked, want)
			}
		})
	}
}

// inMemory answers requests without a network.
type inMemory struct{ http.Handler }

func (m inMemory) RoundTrip(r *http.Request) (*http.Response, error) {
	rec := httptest.NewRecorder()
	m.ServeHTTP(rec, r)
	return rec.Result(), nil
}

// Would catch a command that passes through a shell, receives the event's text as arguments, or fails unnoticed.
func TestCommand(t *testing.T) {
	dir := t.TempDir()
	run := func(args ...string) error {
		c, err := NewCommand(dir, args)
		if err != nil {
			return err
		}
		return c.Deliver(t.Context(), []byte(`{"what":"$(touch x)"}`))
	}
	if err := run("tee", "a file; touch y"); err != nil {
		t.Fatal(err)
	}
	b, err := os.ReadFile(filepath.Join(dir, "a file; touch y"))
	if err != nil || string(b) != `{"what":"$(touch x)"}` {
		t.Errorf("it got %q, %v", b, err)
	}
	if fs, _ := os.ReadDir(dir); len(fs) != 1 {
		t.Errorf("files %v: a shell has run", fs)
	}
	if err := run("ls", "nowhere"); err == nil || !strings.Contains(err.Error(), "nowhere") {
		t.Errorf("a failure: %v", err)
	}
	if err := run("no-such-program"); err == nil {
		t.Error("a missing program is accepted")
	}
	if err := run("true"); err != nil {
		t.Errorf("a program that reads nothing: %v", err)
	}
}

// Would catch an alert that waits behind refused ones of other conditions, and the end of a fault that overtakes its
// start, also after a restart.
func TestDeliveryOrder(t *testing.T) {
	file := filepath.Join(t.TempDir(), "alerts.json")
	synctest.Test(t, func(t *testing.T) {
		r := &recorder{refuses: Inquiry, down: true}
		start := func() (*Alerter, func()) {
			a, err := New(Config{File: file, Receivers: []Receiver{r}, Log: slog.New(slog.DiscardHandler)})
			if err != nil {
				t.Fatal(err)
			}
			ctx, stop := context.WithCancel(t.Context())
			go func() { _ = a.Run(ctx) }()
			return a, func() { stop(); time.Sleep(time.Minute) }
		}
		a, stop := start()
		for i := range 40 {
			present := []Condition{{Kind: Inquiry, Class: News, About: strconv.Itoa(i % 3)}}
			if i%20 < 5 {
				present = append(present, Condition{Kind: DiskLow, Class: Fault})
			}
			a.Take(time.Now(), present)
			time.Sleep(10 * time.Second)
		}
		stop()
		a, stop = start()
		defer stop()
		time.Sleep(17 * time.Minute)
		r.mu.Lock()
		r.down = false
		r.mu.Unlock()
		a.Take(time.Now(), []Condition{{Kind: Breach, Class: News, About: "7"}})
		synctest.Wait()
		want := []string{"breach 7", "disk-low", "disk-low.over", "disk-low", "disk-low.over"}
		if !slices.Equal(r.received, want) || a.Status().Waiting != 3 {
			t.Errorf("received %q, want %q; %d wait", r.received, want, a.Status().Waiting)
		}
	})
}
