package consultation

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/document"
	"truceline/cli/internal/keys"
	"truceline/cli/internal/term"
	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/node/filing"
	"truceline/treaty"
)

// answersFile is the log of a government's answers, in its key folder. Each line has an answer's sequence number, time,
// consultation and stance. An answer has no effect unless its number is higher than those of all earlier answers.
const answersFile = "answers"

const (
	maxAnswersFile = 1 << 20
	keptAnswers    = 1000
)

func consultationAnswer(c *ucli.Context) error {
	now := time.Now()
	a := &treaty.Answer{
		Measures: strings.TrimSpace(c.String("measures")), Time: treaty.TimeOf(now),
		Office: c.String("office"), Person: c.String("person"), Article: c.String("article"),
	}
	var err error
	if err := a.Stance.UnmarshalText([]byte(c.String("stance"))); err != nil {
		return exit.Usagef("--stance: %v", err)
	}
	if err := a.Mandate.UnmarshalText([]byte(c.String("mandate"))); err != nil {
		return exit.Usagef("--mandate: %v", err)
	}
	if c.String("until") != "" {
		if a.Until, err = parseUntil(c.String("until")); err != nil {
			return err
		}
		if a.Until <= a.Time {
			return exit.Usagef("--until %s is in the past: the clock of this machine says %s", a.Until, a.Time)
		}
	}
	if c.String("act") != "" {
		if a.Act, err = fileHash(c.String("act")); err != nil {
			return err
		}
	}
	question, err := readQuestion(c)
	if err != nil {
		return err
	}
	net := question.Net
	a.Consultation = question.ID
	confidential, to, err := confidentialOf(c, net)
	if err != nil {
		return err
	}
	if confidential != nil {
		a.Confidential = confidential.Digest()
	}
	out := c.String("out")
	secret := out + ".age"
	for _, file := range []string{out, secret} {
		if _, err := os.Lstat(file); !errors.Is(err, fs.ErrNotExist) {
			return exit.Usagef("%s exists: choose another name", file)
		}
	}
	nation, raw, err := signAnswer(net, c.String("keys"), c.String("agent"), c.Uint64("after"), a)
	if err != nil {
		return exit.BadInput(err)
	}
	answered := map[string]any{"file": out, "nation": nation, "answer": a}
	// Write the confidential measures before the public answer, because the answer contains their digest.
	if confidential != nil {
		confidential.Answer = raw
		encrypted, err := encrypt(confidential, to)
		if err == nil {
			err = term.WriteNew(c, secret, encrypted, 0o644)
		}
		if err != nil {
			return exit.BadInput(err)
		}
		answered["confidential"] = secret
	}
	if err := term.WriteNew(c, out, raw, 0o644); err != nil {
		return err
	}
	return command.Print(c, answered, func() {
		term.Printf(c, "%s: %s, mandate %s, number %d, about consultation %s\n%s\n", nation, a.Stance, a.Mandate, a.Number,
			a.Consultation, out)
		if confidential != nil {
			term.Printf(c, "%s: the confidential measures, for %s\n", secret, c.String("to"))
		}
		term.Note(c, "Carry the file to the machine of any nation's node: truceline consultation file %s --dir NODE\n",
			filepath.Base(out))
	})
}

// parseUntil parses --until as an RFC 3339 time, or as a date, which stands for the last second of that day.
func parseUntil(s string) (treaty.Time, error) {
	if day, err := time.Parse(time.DateOnly, s); err == nil {
		return treaty.TimeOf(day.Add(24*time.Hour - time.Second)), nil
	}
	t, err := time.Parse(time.RFC3339, s)
	if err != nil {
		return 0, exit.Usagef("--until %q: want a day, as 2027-01-31, or a time, as 2027-01-31T12:00:00Z", s)
	}
	return treaty.TimeOf(t), nil
}

// fileHash returns the SHA-256 of a file of any size. An empty file is an error.
func fileHash(path string) (treaty.Hash, error) {
	f, err := os.Open(path)
	if err != nil {
		return treaty.Hash{}, exit.BadInput(err)
	}
	defer f.Close()
	h := sha256.New()
	n, err := io.Copy(h, f)
	if err == nil && n == 0 {
		err = fmt.Errorf("%s is empty: name the file with parliament's act", path)
	}
	return treaty.Hash(h.Sum(nil)), exit.BadInput(err)
}

// signAnswer gives a government's answer a sequence number, and signs it. The number exceeds both `after` and the last
// number in dir's answersFile. The number is synced to disk before the signature is returned, so that no number is used
// twice.
func signAnswer(net *treaty.Network, dir, agent string, after uint64, a *treaty.Answer) (treaty.Nation, []byte, error) {
	nation, key, err := keys.GovernmentSigner(dir, agent, net)
	if err != nil {
		return "", nil, err
	}
	lock, err := durable.LockDir(dir)
	if err != nil {
		return "", nil, err
	}
	defer func() { _ = lock.Unlock() }()
	file := filepath.Join(dir, answersFile)
	old, err := durable.ReadFile(file, maxAnswersFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", nil, err
	}
	lines := strings.Split(strings.TrimSpace(string(old)), "\n")
	last := uint64(0)
	if len(old) > 0 {
		number, _, _ := strings.Cut(lines[len(lines)-1], " ")
		if last, err = strconv.ParseUint(number, 10, 62); err != nil {
			return "", nil, fmt.Errorf("%s: its last line does not begin with a number: restore it from your copy, or move it away if the clock of this machine is right", file)
		}
	} else {
		lines = nil
	}
	// Cap `after`, so that adding 1 cannot overflow. SignAnswer rejects a number as large as the cap.
	a.Number = max(last, min(after, 1<<62)) + 1
	a.Number = max(a.Number, uint64(max(0, a.Time.Std().Unix())))
	raw, err := treaty.SignAnswer(net, nation, key, a)
	if err != nil {
		return "", nil, err
	}
	lines = append(lines[max(0, len(lines)-keptAnswers):],
		fmt.Sprintf("%d %s %s %s", a.Number, a.Time, a.Consultation, a.Stance))
	if err := durable.WriteFile(file, []byte(strings.Join(lines, "\n")+"\n"), 0o600); err != nil {
		return "", nil, err
	}
	return nation, raw, nil
}

func consultationFile(c *ucli.Context) (done filing.Delivered, err error) {
	raw, err := readAnswer(c.Args().First())
	if err != nil {
		return done, err
	}
	cl, err := client.Operator(c)
	if err != nil {
		return done, err
	}
	err = cl.PostBytes(c.Context, "/v1/answers", "application/octet-stream", raw, &done)
	return done, err
}

func printDelivered(c *ucli.Context, done filing.Delivered) {
	term.Printf(c, "filed: %s answers %s\nrecord %s\n", term.Printable(string(done.Nation)), done.Stance, done.Record)
	term.Note(c, "It counts once it is FINAL, in seconds: truceline consultation show %s\n", done.Consultation)
}

// readAnswer reads the file of a government's answer. A file that is too large gives exit code 2, and any other wrong
// file exit code 1, from the node. Post-quantum keys do not count towards the size of a founding document, so that
// adding them to an accord changes no exit code. For the same reason the size does not matter from rules 5 on, whose
// templates have more clauses.
func readAnswer(file string) ([]byte, error) {
	raw, err := term.ReadFile(file, treaty.MaxAnswer)
	if !errors.Is(err, durable.ErrTooLarge) {
		return raw, err
	}
	const remedy = "send the file of truceline consultation answer as it was written"
	if b, err := durable.ReadFile(file, treaty.MaxFounding); err == nil {
		net, err := treaty.VerifyFounding(b)
		if err == nil && (net.Accord.Policy.JudgesGround() || len(b)-postQuantumBytes(net.Accord) <= treaty.MaxAnswer) {
			return nil, fmt.Errorf("%s is %s: %s", file, document.Founding, remedy)
		}
	}
	return nil, fmt.Errorf("%w: %s", err, remedy)
}

// postQuantumBytes returns the total size of the accord's ML-DSA-44 keys.
func postQuantumBytes(a *treaty.Accord) (size int) {
	for _, m := range a.Members {
		for _, k := range m.Keys {
			if k.Kind == treaty.KindMLDSA44 {
				size += len(k.Public)
			}
		}
	}
	return size
}
