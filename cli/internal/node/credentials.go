package node

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"
	"go.yaml.in/yaml/v3"

	"truceline/cli/internal/command"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/run"
	"truceline/cli/internal/term"
	"truceline/internal/durable"
	"truceline/node/access"
	"truceline/node/invite"
	"truceline/node/operator"
	"truceline/treaty"
)

// The settings in the folder of a restore may be older than the backup. So a backup records which credentials were in
// force, and a restore puts the others out of use.

const (
	credentialsFile = "credentials.json" // in access.Folder, which every backup has
	maxCredential   = 1 << 20
)

type credentialKind int

const (
	senderToken credentialKind = iota
	authority
	ownCertificate
)

// A credential describes one file. It is empty if the file was unreadable.
type credential struct {
	SHA256 treaty.Hash `json:"sha256,omitzero"`
	// Public is the content of an authority's file.
	Public []byte `json:"public,omitempty"`
}

// credentialFiles returns the files that decide whom a node admits, by their names in node.yaml.
func credentialFiles(f *nodefile.File) map[string]credentialKind {
	files := map[string]credentialKind{operator.SensorTokenFile: senderToken, operator.MonitorTokenFile: senderToken}
	for _, t := range []*nodefile.TLS{f.OperatorTLS, f.SensorsTLS} {
		if t != nil {
			files[t.ClientCA] = authority
			files[t.Cert] = ownCertificate
		}
	}
	for _, s := range f.Sources {
		var transport struct {
			Tokens   map[string]string
			CA, Cert string
		}
		if b, err := yaml.Marshal(s.Transport); err != nil || yaml.Unmarshal(b, &transport) != nil {
			continue // a transport without options
		}
		files[transport.CA] = authority
		files[transport.Cert] = ownCertificate
		for _, name := range transport.Tokens {
			files[name] = senderToken
		}
	}
	delete(files, "")
	return files
}

// recordCredentials notes the credentials in force, for the next backup.
func recordCredentials(dir string, f *nodefile.File) error {
	all := map[string]credential{}
	for name, kind := range credentialFiles(f) {
		var c credential
		if b, err := durable.ReadFile(term.Beside(dir, name), maxCredential); err == nil {
			c.SHA256 = treaty.HashOf(b)
			if kind == authority && !bytes.Contains(b, []byte("PRIVATE KEY")) {
				c.Public = b
			}
		}
		all[name] = c
	}
	folder := filepath.Join(dir, access.Folder)
	b, err := json.Marshal(all)
	if err := errors.Join(err, os.MkdirAll(folder, 0o700)); err != nil {
		return err
	}
	return errors.Join(durable.WriteFile(filepath.Join(folder, credentialsFile), b, 0o600), giveTo(dir, folder))
}

// renewOperatorToken replaces the token in any case: no backup can show that it was not replaced later.
func renewOperatorToken(c *ucli.Context, dir string) error {
	if err := run.DropSecrets(dir); err != nil {
		return err
	}
	command.Advise(c, "%s is new. Copies of earlier ones are refused.\n", operator.TokenFile)
	_, err := operator.EnsureToken(dir, operator.TokenFile)
	return err
}

// retireCredentials compares the folder's credentials with those of a backup, whose access folder is in `from`.
func retireCredentials(c *ucli.Context, dir string, f *nodefile.File, from string) error {
	var inForce map[string]credential
	record := filepath.Join(from, access.Folder, credentialsFile)
	taken, err := os.Stat(record)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // an older release took the backup
	}
	b, unread := durable.ReadFile(record, 64*maxCredential)
	if err := cmp.Or(err, unread, json.Unmarshal(b, &inForce)); err != nil {
		return fmt.Errorf("the backup's list of credentials: %w", err)
	}
	files := credentialFiles(f)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		file := term.Beside(dir, name)
		was, listed := inForce[name]
		content, errRead := durable.ReadFile(file, maxCredential)
		info, errStat := os.Stat(file)
		switch {
		case err != nil:
			return err
		case errRead != nil || errStat != nil: // wouldStart reports it
		case listed && (was.SHA256.IsZero() || was.SHA256 == treaty.HashOf(content)):
		// A newer file may itself be the replacement, and other programs may share a file outside the folder.
		case info.ModTime().After(taken.ModTime()), !within(dir, file), files[name] != senderToken && was.Public == nil:
			term.Note(c, "WARNING: %s was not in force when the backup was taken.\n"+
				"If it is an older one, replace it before you start the node.\n", file)
		case files[name] == senderToken:
			term.Note(c, "%s was no longer in force, and now holds a new token.\n"+
				"Put the sender's present token there, or remove the sender.\n", file)
			err = replaceCredential(file, content, []byte(rand.Text()+rand.Text()+"\n"), info.Mode())
		default:
			term.Note(c, "%s was no longer in force, and now holds the backup's authorities.\n", file)
			err = replaceCredential(file, content, was.Public, info.Mode())
		}
	}
	return err
}

func replaceCredential(file string, old, content []byte, mode fs.FileMode) error {
	if err := durable.WriteFile(file+".replaced", old, 0o600); err != nil {
		return err
	}
	return durable.WriteFile(file, content, mode.Perm())
}

// endReplacedLinks revokes the observers' links in restored data folders that the audit log shows as revoked or
// replaced after the backup.
func endReplacedLinks(dir string, restored []string, taken time.Time) error {
	a, err := access.Open(dir)
	if err != nil {
		return err
	}
	later, err := a.Audit.Read(access.Query{Since: taken})
	for _, data := range restored {
		book, unread := invite.OpenStopped(data)
		if unread != nil {
			return unread
		}
		for _, link := range book.List() {
			i := slices.IndexFunc(later.Entries, func(e access.Entry) bool {
				// Times are stored in whole seconds, so the link's own invitation may seem later than the backup.
				return e.Details["observer"] == link.Name &&
					(strings.HasPrefix(e.Request, http.MethodDelete) || e.Time.Sub(link.Since) >= time.Second)
			})
			if i >= 0 && link.Until.IsZero() {
				err = errors.Join(err, book.End(link.Name, later.Entries[i].Time))
			}
		}
	}
	return err
}
