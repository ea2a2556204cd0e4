// Package invite stores the observers' personal links to the report form. An invitation or revocation is on disk before
// Invite or End returns. The file holds only hashes of the tokens, and a name belongs to one person at a time.
package invite

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/cockroachdb/errors/oserror"
	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/vfsfile"
)

// Invitation is one observer's personal link.
type Invitation struct {
	Name  string    `json:"name"`
	Since time.Time `json:"since"`
	// Until is the time of revocation, or zero while the link is valid.
	Until time.Time `json:"until,omitzero"`
	// Token is the SHA-256 of the link's secret, in hexadecimal.
	Token string `json:"token_sha256"`
}

// Bounds of a name and of the file.
const (
	maxName        = 40
	maxInvitations = 5000
	maxFile        = 4 << 20
)

var (
	// ErrUnknown means that no observer of that name has been invited.
	ErrUnknown = errors.New("no observer of that name is invited: truceline sensor invite lists the invitations")
	errFull    = fmt.Errorf("%d observers have been invited, which is the limit", maxInvitations)
)

// Book is the stored list of invitations. It is safe for concurrent use.
type Book struct {
	fs        vfs.FS
	dir, file string

	mu   sync.Mutex
	list []Invitation
}

// fileName is the name of the list in the folder passed to Open.
const fileName = "invited.json"

// Open loads the list from a folder. A missing file is an empty list.
func Open(fs vfs.FS, dir string) (*Book, error) {
	b := &Book{fs: fs, dir: dir, file: fs.PathJoin(dir, fileName)}
	f, err := fs.Open(b.file)
	if oserror.IsNotExist(err) {
		return b, nil
	}
	if err == nil {
		err = json.NewDecoder(io.LimitReader(f, maxFile)).Decode(&b.list)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		return nil, fmt.Errorf("read the invitations: %w (remove %s, then invite the observers again)", err, b.file)
	}
	return b, nil
}

// OpenStopped is like Open, for the data folder of a stopped node. The caller holds the folder's lock.
func OpenStopped(data string) (*Book, error) {
	return Open(vfs.Default, vfs.Default.PathJoin(data, "sources"))
}

// CheckName returns an error if an observer's name is invalid.
func CheckName(name string) error {
	odd := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune(" .-_'", r)
	}
	if name == "" || len(name) > maxName || strings.ContainsFunc(name, odd) ||
		strings.Join(strings.Fields(name), " ") != name {
		return fmt.Errorf("%q is not a name for an observer: "+
			"use letters, digits, single spaces and . - _ ' of at most %d bytes", name, maxName)
	}
	return nil
}

// Invite returns the token of a new link for an observer, and revokes any earlier one.
func (b *Book) Invite(name string, now time.Time) (token string, err error) {
	if err := CheckName(name); err != nil {
		return "", err
	}
	var secret [16]byte
	_, _ = rand.Read(secret[:]) // never fails
	token = base64.RawURLEncoding.EncodeToString(secret[:])
	b.mu.Lock()
	defer b.mu.Unlock()
	list := ended(b.list, name, now)
	if len(list) >= maxInvitations {
		return "", errFull
	}
	return token, b.save(append(list,
		Invitation{Name: name, Since: now.UTC().Truncate(time.Second), Token: hashOf(token)}))
}

// End revokes an observer's link.
func (b *Book) End(name string, now time.Time) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !slices.ContainsFunc(b.list, func(i Invitation) bool { return i.Name == name }) {
		return ErrUnknown
	}
	return b.save(ended(b.list, name, now))
}

// Inherit adds the invitations of an ended accord, except those of the observers whom this book already names.
func (b *Book) Inherit(earlier []Invitation) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	unknown := slices.DeleteFunc(slices.Clone(earlier), func(old Invitation) bool {
		return slices.ContainsFunc(b.list, func(i Invitation) bool { return i.Name == old.Name })
	})
	if len(unknown) == 0 {
		return nil
	}
	return b.save(append(unknown, b.list...))
}

// Who returns the name of the observer whose valid link has this token, or "".
func (b *Book) Who(token string) string {
	hash := hashOf(token)
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, i := range b.list {
		if i.Token == hash && i.Until.IsZero() { // no constant-time comparison is needed: these are only hashes
			return i.Name
		}
	}
	return ""
}

// List returns all current and revoked invitations, the oldest first.
func (b *Book) List() []Invitation {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.list)
}

func ended(list []Invitation, name string, now time.Time) []Invitation {
	list = slices.Clone(list)
	for i := range list {
		if list[i].Name == name && list[i].Until.IsZero() {
			list[i].Until = now.UTC().Truncate(time.Second)
		}
	}
	return list
}

// save writes the list to disk, and only then puts it into effect.
func (b *Book) save(list []Invitation) error {
	raw, err := json.MarshalIndent(list, "", "  ")
	if err == nil {
		err = vfsfile.Replace(b.fs, b.dir, b.file, append(raw, '\n'))
	}
	if err != nil {
		return fmt.Errorf("save the invitations: %w", err)
	}
	b.list = list
	return nil
}

func hashOf(token string) string {
	sum := sha256.Sum256([]byte(token))
	return hex.EncodeToString(sum[:])
}
