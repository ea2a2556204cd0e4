package access

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"
	"unicode/utf8"

	"truceline/internal/durable"
)

const (
	officersFile    = "officers.json"
	officersVersion = 1
	maxOfficersFile = 16 << 20
	// maxOfficers limits the number of officers, including revoked ones, so that the file stays below maxOfficersFile.
	maxOfficers   = 10_000
	maxNameLength = 64
)

// The kinds of credential.
const (
	ByToken       = "token"
	ByCertificate = "certificate"
)

// An Officer is a person or program with one credential. A revoked name can be used again, but a revoked credential
// cannot.
type Officer struct {
	Name       string `json:"name"`
	Role       Role   `json:"role"`
	Credential string `json:"credential"` // ByToken or ByCertificate
	// SHA256 is the hash of the token, or of the certificate's public key.
	SHA256 string `json:"sha256"`
	// Subject and Expires describe the newest certificate that was seen with the officer's public key.
	Subject string    `json:"subject,omitempty"`
	Expires time.Time `json:"expires,omitzero"`
	Added   time.Time `json:"added"`
	Revoked time.Time `json:"revoked,omitzero"`
}

// Active reports whether the officer is not revoked.
func (o Officer) Active() bool { return o.Revoked.IsZero() }

// Errors of Add and Revoke that are the caller's fault.
var (
	ErrInvalid = errors.New("the officer cannot be added")
	ErrUnknown = errors.New("no active officer has this name")
)

// Officers is the list of a machine's officers. A change is on disk before it takes effect.
type Officers struct {
	dir string

	mu   sync.Mutex
	list []Officer
	// changed is closed and replaced whenever the list changes.
	changed chan struct{}
}

type storedOfficers struct {
	Version  int       `json:"version"`
	Officers []Officer `json:"officers"`
}

func openOfficers(dir string) (*Officers, error) {
	name := filepath.Join(dir, officersFile)
	stored := storedOfficers{Version: officersVersion}
	b, err := durable.ReadFile(name, maxOfficersFile)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return nil, err
	default:
		if err := json.Unmarshal(b, &stored); err != nil {
			return nil, fmt.Errorf("%s is corrupt (%w): move it away, and add the officers again", name, err)
		}
	}
	if stored.Version != officersVersion {
		return nil, fmt.Errorf("%s has version %d: use the release that wrote it", name, stored.Version)
	}
	return &Officers{dir: dir, list: stored.Officers, changed: make(chan struct{})}, nil
}

// save stores `list`, and makes it the current list of officers. The caller holds b.mu.
func (b *Officers) save(list []Officer) error {
	text, err := json.MarshalIndent(storedOfficers{officersVersion, list}, "", "  ")
	if err := errors.Join(err, ensureDir(b.dir)); err != nil {
		return err
	}
	if err := durable.WriteFile(filepath.Join(b.dir, officersFile), append(text, '\n'), 0o600); err != nil {
		return err
	}
	close(b.changed)
	b.list, b.changed = list, make(chan struct{})
	return nil
}

// List returns all officers, including the revoked ones, in the order in which they were added.
func (b *Officers) List() []Officer {
	b.mu.Lock()
	defer b.mu.Unlock()
	return append([]Officer{}, b.list...)
}

// Add adds an officer. If certificate is nil, it returns the officer's new token, of which it stores only the hash.
func (b *Officers) Add(
	name string, role Role, certificate *x509.Certificate, now time.Time,
) (o Officer, token string, err error) {
	o = Officer{Name: name, Role: role, Added: now.UTC().Truncate(time.Second)}
	if certificate != nil {
		o.Credential, o.SHA256 = ByCertificate, hash(certificate.RawSubjectPublicKeyInfo)
		o.Subject, o.Expires = Subject(certificate), certificate.NotAfter
	} else {
		secret := make([]byte, 32)
		_, _ = rand.Read(secret) // never fails
		token = hex.EncodeToString(secret)
		o.Credential, o.SHA256 = ByToken, hash([]byte(token))
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if err := b.checkNew(o); err != nil {
		return Officer{}, "", fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	return o, token, b.save(append(slices.Clone(b.list), o))
}

func (b *Officers) checkNew(o Officer) error {
	for _, old := range b.list {
		switch {
		case old.Active() && strings.EqualFold(old.Name, o.Name):
			return fmt.Errorf("%s exists: to change the role or the credential, revoke the officer first", old.Name)
		case old.SHA256 == o.SHA256:
			return fmt.Errorf("the certificate's key was already given to %s: issue one with a new key", old.Name)
		}
	}
	switch {
	case !o.Role.Includes(Read):
		return fmt.Errorf("%.40q is not a role", o.Role)
	case o.Credential == ByCertificate && o.Expires.Before(o.Added):
		return fmt.Errorf("the certificate expired on %s: issue a new one", o.Expires.Format(time.DateOnly))
	case len(b.list) >= maxOfficers:
		return fmt.Errorf("the list is full with %d officers", len(b.list))
	}
	return checkName(o.Name)
}

func checkName(name string) error {
	forbidden := func(r rune) bool {
		return !unicode.In(r, unicode.L, unicode.M, unicode.Nd) && !strings.ContainsRune(" .-_@'\u2019", r)
	}
	switch {
	case name == "" || utf8.RuneCountInString(name) > maxNameLength || strings.TrimSpace(name) != name ||
		strings.Trim(name, ".") == "" || strings.ContainsFunc(name, forbidden):
		return fmt.Errorf("%.80q is not a name: use up to %d letters, digits, inner spaces and . - _ @ '",
			name, maxNameLength)
	case strings.EqualFold(name, Operator) || strings.EqualFold(name, Anonymous):
		return fmt.Errorf("the audit log reserves the name %s: choose another", name)
	}
	return nil
}

// Revoke ends the access of the active officer who has the given name.
func (b *Officers) Revoke(name string, now time.Time) (revoked Officer, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	list := slices.Clone(b.list)
	for i, o := range list {
		if o.Active() && strings.EqualFold(o.Name, name) {
			list[i].Revoked = now.UTC().Truncate(time.Second)
			revoked = list[i]
		}
	}
	if revoked.Name == "" {
		return revoked, fmt.Errorf("%.80q: %w: see truceline node officer list", name, ErrUnknown)
	}
	return revoked, b.save(list)
}

// WithToken returns the officer to whom the given token belongs. The officer may be revoked.
func (b *Officers) WithToken(token string) (Officer, bool) { return b.WithTokenHash(TokenHash(token)) }

// WithTokenHash is like WithToken for the token's TokenHash.
func (b *Officers) WithTokenHash(sum string) (Officer, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if i := b.index(ByToken, sum); i >= 0 {
		return b.list[i], true
	}
	return Officer{}, false
}

// WithCertificate is like WithToken for a verified certificate. If the certificate has been renewed, it stores the new
// expiry date.
func (b *Officers) WithCertificate(c *x509.Certificate) (Officer, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	i := b.index(ByCertificate, hash(c.RawSubjectPublicKeyInfo))
	if i < 0 {
		return Officer{}, false
	}
	if c.NotAfter.After(b.list[i].Expires) {
		list := slices.Clone(b.list)
		list[i].Subject, list[i].Expires = Subject(c), c.NotAfter
		// If saving fails, the alarm about the old certificate's expiry stays on, and the next request retries.
		_ = b.save(list)
	}
	return b.list[i], true
}

func (b *Officers) index(credential, sum string) int {
	return slices.IndexFunc(b.list, func(o Officer) bool { return o.Credential == credential && o.SHA256 == sum })
}

// RevokedSince reports whether whoever had the given name at the given time has been revoked since. A request that was
// admitted just before a revocation counts too.
func (b *Officers) RevokedSince(name string, at time.Time) (revoked bool) {
	const longestRequest = time.Minute
	for _, o := range b.List() {
		switch {
		case o.Name != name:
		case !o.Active():
			revoked = revoked || o.Revoked.Add(longestRequest).After(at)
		case at.Sub(o.Added) >= time.Second: // the times are whole seconds
			return false
		}
	}
	return revoked
}

// AwaitRevocation reports whether one of the officers is revoked before ctx ends.
func (b *Officers) AwaitRevocation(ctx context.Context, officers ...Officer) bool {
	for {
		b.mu.Lock()
		changed := b.changed
		revoked := slices.ContainsFunc(officers, func(o Officer) bool {
			i := b.index(o.Credential, o.SHA256)
			return i >= 0 && !b.list[i].Active()
		})
		b.mu.Unlock()
		if revoked {
			return true
		}
		select {
		case <-ctx.Done():
			return false
		case <-changed:
		}
	}
}

// Subject returns a certificate's subject, shortened for the audit log.
func Subject(c *x509.Certificate) string { return clip(c.Subject.String()) }

// hash returns the digest under which a credential is stored. It needs no salt or key stretching, because a token has
// 256 random bits.
func hash(b []byte) string {
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:])
}
