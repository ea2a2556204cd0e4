package invite

import (
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Would catch a revoked link that still works, a link that a restart loses, and a token that is readable on disk.
func TestInvitations(t *testing.T) {
	fs := vfs.NewCrashableMem()
	if err := fs.MkdirAll("sources", 0o700); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{"", "sources"} { // the folder itself survives
		d, err := fs.OpenDir(dir)
		if err != nil || d.Sync() != nil || d.Close() != nil {
			t.Fatal(err)
		}
	}
	now := time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)
	open := func() *Book {
		fs = fs.CrashClone(vfs.CrashCloneCfg{}) // the power fails each time
		b, err := Open(fs, "sources")
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	b := open()
	first, err := b.Invite("Анна Коваль", now)
	if err != nil {
		t.Fatal(err)
	}
	other, err := b.Invite("patrol-7", now)
	if err != nil {
		t.Fatal(err)
	}
	f, err := fs.Open("sources/" + fileName)
	if err != nil {
		t.Fatal(err)
	}
	if raw, err := io.ReadAll(f); err != nil || strings.Contains(string(raw), first) ||
		!strings.Contains(string(raw), hashOf(first)) {
		t.Errorf("%s, %v", raw, err)
	}
	second, err := open().Invite("Анна Коваль", now.Add(time.Hour)) // her phone is lost
	if err != nil {
		t.Fatal(err)
	}
	b = open()
	for token, want := range map[string]string{
		first: "", second: "Анна Коваль", other: "patrol-7", "": "",
		second + "x": "",
	} {
		if got := b.Who(token); got != want {
			t.Errorf("%q is %q, want %q", token, got, want)
		}
	}
	if err := b.End("patrol-7", now); err != nil {
		t.Fatal(err)
	}
	if b.Who(other) != "" || open().Who(other) != "" {
		t.Error("the link works after its end")
	}
	if err := b.End("nobody", now); !errors.Is(err, ErrUnknown) {
		t.Error(err)
	}
	if list := b.List(); len(list) != 3 || list[0].Until.IsZero() || !list[2].Until.IsZero() {
		t.Errorf("%+v", list)
	}
}

// Would catch names that pose as another sensor's, or break a page, a command or a line of the log.
func TestNames(t *testing.T) {
	for name, ok := range map[string]bool{
		"anna": true, "O'Neill 2.b": true, "": false, "a:b": false, "a*": false, " a": false, "a  b": false,
		"a\nb": false, "a/b": false,
		strings.Repeat("a", maxName+1): false, "<b>": false,
	} {
		if err := CheckName(name); (err == nil) != ok {
			t.Errorf("%q: %v", name, err)
		}
	}
}

// Would catch a link that stops working when its accord ends, and a revoked or replaced link that works again.
func TestInherit(t *testing.T) {
	now := time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)
	old, errOld := Open(vfs.NewMem(), "")
	next, errNext := Open(vfs.NewMem(), "")
	tokens := map[string]string{}
	for _, name := range []string{"kept", "revoked before", "revoked after", "replaced"} {
		tokens[name], _ = old.Invite(name, now)
	}
	_, errInvite := next.Invite("replaced", now)
	if err := errors.Join(errOld, errNext, errInvite, old.End("revoked before", now), next.Inherit(old.List()),
		next.End("revoked after", now), next.Inherit(old.List())); err != nil {
		t.Fatal(err)
	}
	for name, token := range tokens {
		if valid := next.Who(token) != ""; valid != (name == "kept") {
			t.Errorf("the link of %q is valid: %t", name, valid)
		}
	}
}
