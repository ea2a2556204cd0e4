package access

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

var start = time.Date(2027, 1, 31, 23, 59, 59, 0, time.UTC)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func add(t *testing.T, s *Store, name string) (token string) {
	t.Helper()
	_, token, err := s.Officers.Add(name, DutyOfficer, nil, start)
	if err != nil {
		t.Fatal(err)
	}
	return token
}

// Would catch a stored token, a revocation that a restart forgets, and a name that could pass for another.
func TestOfficers(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := must(Open(dir))
	old := add(t, s, "Żaneta O'Neill")
	for _, name := range []string{
		"żaneta o'neill", "Operator", "anonymous", "", " a", "a/b", "..", "a\nb", "a\u202eb",
	} {
		if _, _, err := s.Officers.Add(name, Read, nil, start); !errors.Is(err, ErrInvalid) {
			t.Errorf("%q: %v", name, err)
		}
	}
	must(s.Officers.Revoke("Żaneta O'Neill", start))
	renewed := add(t, s, "Żaneta O'Neill")
	s = must(Open(dir))
	for token, active := range map[string]bool{old: false, renewed: true} {
		if o, ok := s.Officers.WithToken(token); !ok || o.Active() != active {
			t.Errorf("%+v, want active: %v", o, active)
		}
		if strings.Contains(string(must(os.ReadFile(filepath.Join(dir, Folder, officersFile)))), token) {
			t.Error("a token is stored")
		}
	}
	if o, ok := s.Officers.WithToken(s.Officers.List()[1].SHA256); ok {
		t.Errorf("the stored hash is the token of %s", o.Name)
	}
}

// Would catch a flood that fills the disk, is not counted, or hides a revoked officer's attempt.
func TestFloodOfRefusals(t *testing.T) {
	t.Parallel()
	l := must(Open(t.TempDir())).Audit
	const flood = 6000
	for i := range flood {
		at := start.Add(time.Duration(i) * 100 * time.Millisecond)
		must(l.Refuse(Entry{Time: at, Officer: Anonymous, Reason: WrongToken, Request: strings.Repeat("x", 9000)}))
	}
	must(l.Refuse(Entry{Time: start.Add(10 * time.Minute), Officer: "ines", Reason: Revoked}))
	if err := l.Flush(start.Add(time.Hour), false); err != nil {
		t.Fatal(err)
	}
	entries, counted := must(l.Read(Query{Officer: Anonymous})).Entries, 0
	for _, e := range entries {
		counted += max(e.Count, 1)
	}
	if len(entries) > refusalBurst+11 || counted != flood || len(entries[0].Request) > maxField {
		t.Errorf("%d entries stand for %d refusals", len(entries), counted)
	}
	if got := must(l.Read(Query{Officer: "ines"})).Entries; len(got) != 1 {
		t.Errorf("the revoked officer has %v", got)
	}
}

// Would catch a torn line that swallows the next entry, and a result that is lost at the end of a month.
func TestReadAfterCrash(t *testing.T) {
	t.Parallel()
	l := must(Open(t.TempDir())).Audit
	must(l.Begin(Entry{Time: start, Request: "interrupted"}))
	name := filepath.Join(l.dir, start.Format(logNameLayout))
	if err := os.WriteFile(name, append(must(os.ReadFile(name)), `{"time":"20`...), 0o600); err != nil {
		t.Fatal(err)
	}
	id := must(l.Begin(Entry{Time: start, Request: "finished"}))
	if err := l.End(id, start.Add(time.Minute), 200, nil); err != nil {
		t.Fatal(err)
	}
	x := must(l.Read(Query{Until: start.Add(time.Second)}))
	if len(x.Entries) != 2 || x.Entries[0].Status != 0 || x.Entries[1].Status != 200 || x.Unreadable != 1 {
		t.Errorf("%+v", x)
	}
	if x := must(l.Read(Query{Limit: 1})); len(x.Entries) != 1 || x.Entries[0].ID != id || !x.More {
		t.Errorf("the newest: %+v", x)
	}
}

// Would catch a restore that revives a revoked officer, or loses or repeats entries, whichever copy is the older.
func TestMerge(t *testing.T) {
	t.Parallel()
	for _, intoOlder := range []bool{true, false} {
		olderDir, newerDir := t.TempDir(), t.TempDir()
		older := must(Open(olderDir))
		token := add(t, older, "ines")
		must(older.Audit.Begin(Entry{Time: start}))
		if err := os.CopyFS(newerDir, os.DirFS(olderDir)); err != nil {
			t.Fatal(err)
		}
		newer := must(Open(newerDir))
		must(newer.Officers.Revoke("ines", start))
		add(t, newer, "jonas")
		must(newer.Audit.Begin(Entry{Time: start}))
		must(older.Audit.Begin(Entry{Time: start}))
		into, from := newer, olderDir
		if intoOlder {
			into, from = older, newerDir
		}
		if err := errors.Join(into.Merge(from), into.Merge(from)); err != nil {
			t.Fatal(err)
		}
		o, _ := into.Officers.WithToken(token)
		if x := must(into.Audit.Read(Query{})); o.Active() || len(into.Officers.List()) != 2 || len(x.Entries) != 3 {
			t.Errorf("into the older: %v: %+v\n%+v", intoOlder, into.Officers.List(), x)
		}
	}
}

// Would catch a session that is lost in a restart, one that outlasts its end or a night's rest, and a stored secret.
func TestSessions(t *testing.T) {
	dir, now := t.TempDir(), time.Now()
	restart := func() *Sessions {
		s, err := Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		return s.Sessions
	}
	s := restart()
	kept, _ := s.Begin("a token", now)
	ended, _ := s.Begin("a token", now)
	if err := s.End(ended); err != nil {
		t.Fatal(err)
	}
	if _, ok := restart().Use(ended, now); ok {
		t.Error("an ended session has returned")
	}
	for hours, want := range []bool{true, true, false} {
		now = now.Add(time.Duration(11+hours) * time.Hour)
		if got, ok := restart().Use(kept, now); ok != want || ok && got.Token != TokenHash("a token") {
			t.Errorf("after %d hours without use: %+v, %v", 11+hours, got, ok)
		}
	}
	if b, err := os.ReadFile(filepath.Join(dir, Folder, SessionsFile)); err != nil || strings.Contains(string(b), kept) {
		t.Errorf("the file has %s, %v", b, err)
	}
}

// Would catch a revoked officer's decision that returns with the name, and a successor's decision that does not count.
func TestRevokedSince(t *testing.T) {
	s, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	at := func(minute int) time.Time { return time.Unix(1e9, 0).Add(time.Duration(minute) * time.Minute) }
	_, _, errAdd := s.Officers.Add("ines", DutyOfficer, nil, at(0))
	before := s.Officers.RevokedSince("ines", at(5))
	_, errRevoke := s.Officers.Revoke("ines", at(10))
	_, _, errAgain := s.Officers.Add("ines", DutyOfficer, nil, at(10))
	if err := errors.Join(errAdd, errRevoke, errAgain); err != nil {
		t.Fatal(err)
	}
	if before || !s.Officers.RevokedSince("ines", at(5)) || s.Officers.RevokedSince("ines", at(10).Add(2*time.Second)) {
		t.Error("the revocation covers the wrong decisions")
	}
}
