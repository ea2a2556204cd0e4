package access

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"truceline/internal/durable"
)

// SessionsFile is the file of the sessions, in Folder. Backups skip it, because its name begins with a dot.
const SessionsFile = ".sessions.json"

const (
	// A session ends after sessionIdle without a request. Its last use is stored to within sessionTouch.
	sessionIdle, sessionTouch = 12 * time.Hour, 10 * time.Minute
	// maxSessions bounds the sessions of one token. A further one ends the one that was used longest ago.
	maxSessions = 32
)

// A Session lets a browser act for a token that it has shown once, and has not kept.
type Session struct {
	// Token is the TokenHash of that token. The session is worth what the token is worth now.
	Token string    `json:"token_sha256"`
	Used  time.Time `json:"used"`
	// StatedName is the name that a holder of the shared operator's token last gave with a decision.
	StatedName string `json:"stated_name,omitempty"`
}

// Sessions holds the sessions of a machine's officers, by the hashes of their secrets. They outlast a restart. The zero
// value keeps them in memory only.
type Sessions struct {
	dir string

	mu  sync.Mutex
	all map[string]Session // nil until the first use
}

// TokenHash returns the digest under which a token is stored.
func TokenHash(token string) string { return hash([]byte(token)) }

// lock locks s, and loads the file on the first call. A missing or corrupt file only makes the officers sign in again.
func (s *Sessions) lock() (unlock func()) {
	s.mu.Lock()
	if s.all == nil && s.dir != "" {
		b, err := durable.ReadKey(filepath.Join(s.dir, SessionsFile), maxOfficersFile)
		if err != nil || json.Unmarshal(b, &s.all) != nil {
			s.all = nil
		}
	}
	if s.all == nil {
		s.all = map[string]Session{}
	}
	return s.mu.Unlock
}

// save stores the sessions. If that fails, as on a full disk, it removes the file, so that no ended session returns.
func (s *Sessions) save() error {
	if s.dir == "" {
		return nil
	}
	name := filepath.Join(s.dir, SessionsFile)
	b, err := json.Marshal(s.all)
	if errors.Join(err, ensureDir(s.dir)) == nil && durable.WriteFile(name, b, 0o600) == nil {
		return nil
	}
	if err := os.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Begin starts a session for a token that the caller has verified, and returns the session's secret.
func (s *Sessions) Begin(token string, now time.Time) (secret string, err error) {
	defer s.lock()()
	session := Session{Token: TokenHash(token), Used: now}
	maps.DeleteFunc(s.all, func(_ string, old Session) bool { return now.Sub(old.Used) > sessionIdle })
	same := slices.DeleteFunc(slices.Collect(maps.Keys(s.all)), func(k string) bool {
		return s.all[k].Token != session.Token
	})
	if len(same) >= maxSessions {
		delete(s.all, slices.MinFunc(same, func(a, b string) int { return s.all[a].Used.Compare(s.all[b].Used) }))
	}
	secret = rand.Text()
	s.all[TokenHash(secret)] = session
	return secret, s.save()
}

// Use returns the session with the given secret, and prolongs it.
func (s *Sessions) Use(secret string, now time.Time) (Session, bool) {
	defer s.lock()()
	session, ok := s.all[TokenHash(secret)]
	if !ok || now.Sub(session.Used) > sessionIdle {
		return Session{}, false
	}
	if now.Sub(session.Used).Abs() > sessionTouch {
		session.Used = now
		s.all[TokenHash(secret)] = session
		_ = s.save() // at worst the session ends sooner after a restart
	}
	return session, true
}

// StateName sets Session.StatedName, if the session exists.
func (s *Sessions) StateName(secret, name string) {
	defer s.lock()()
	if session, ok := s.all[TokenHash(secret)]; ok {
		session.StatedName = name
		s.all[TokenHash(secret)] = session
	}
}

// End ends a session at once. An error means that the session may return after a restart.
func (s *Sessions) End(secret string) error {
	defer s.lock()()
	if _, ok := s.all[TokenHash(secret)]; !ok {
		return nil
	}
	delete(s.all, TokenHash(secret))
	return s.save()
}
