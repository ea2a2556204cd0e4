package consultation

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/offline"
	"truceline/cli/term"
	"truceline/internal/words"
	"truceline/node/observe/report"
	"truceline/treaty"
)

// maxPage bounds a case page: a row of 500 bytes for each of 100,000 breaches.
const maxPage = 64 << 20

// verified is what a folder proves, and what it leaves open.
type verified struct {
	*offline.Consulted
	NotChecked []string `json:"not_checked,omitempty"`
}

func withGaps(done *offline.Consulted) *verified {
	v := &verified{Consulted: done}
	if !done.Complete {
		v.NotChecked = append(v.NotChecked, "whether entries are missing, such as later answers or withdrawals. "+
			"The folder has no proof of completeness: an earlier version exported it, the accord has rules 0, or the "+
			"proof was removed. Export it again, or compare it with truceline consultation show.")
	}
	if done.Before != nil && !done.Before.Complete {
		v.NotChecked = append(v.NotChecked, "whether entries of the consultation under the previous accord are missing.")
	}
	return v
}

// casePage returns the content of the page for a verified dossier.
func casePage(done *offline.Consulted) *report.Case {
	page := &report.Case{
		ID: done.ID, Net: done.Net, Last: done.Last, Size: done.Checkpoint, Signed: done.Signed,
		Complete: done.Complete,
	}
	if done.Before != nil {
		page.Continues, page.Breaches = done.Before.ID, casePage(done.Before).Breaches
		for i := range page.Breaches {
			if page.Breaches[i].Before == nil {
				page.Breaches[i].Before = done.Before.Net.Accord
			}
		}
	}
	for _, b := range done.Breaches {
		row := report.CaseBreach{Judged: report.Judged{ID: b.ID, Verdict: b.Verdict, Harm: b.Harm}, Withdrawn: b.Withdrawn}
		if b.Latest != nil {
			row.Latest = &report.Judged{ID: b.SupersededBy, Verdict: b.Latest}
		}
		page.Breaches = append(page.Breaches, row)
	}
	for _, a := range done.Said {
		page.Answers = append(page.Answers,
			report.Answered{Nation: a.Nation, Answer: a.Answer, Received: a.Received, Late: a.Late, Current: a.Current})
	}
	return page
}

// verifyFolder checks the dossier that was read from dir, and that the page in dir is the one that the dossier yields.
func verifyFolder(dir string, d *offline.Dossier) (*verified, error) {
	done, err := offline.VerifyConsultation(d)
	if err != nil {
		return nil, withDamage(err, dir)
	}
	v := withGaps(done)
	there, err := term.ReadFile(filepath.Join(dir, pageName), maxPage)
	if errors.Is(err, os.ErrNotExist) {
		return v, nil // the first versions wrote none
	}
	if err != nil {
		return nil, err
	}
	page := casePage(done)
	switch {
	case isPage(there, page.HTML):
		return v, nil
	case !done.Complete && isPage(there, page.HTMLV1):
		v.NotChecked = append(v.NotChecked, "the present status of the breaches on "+pageName+
			". The page is unaltered, but an earlier version wrote it: it shows neither withdrawals nor harm.")
		return v, nil
	}
	return nil, fmt.Errorf("%s is not the page that the proofs in the folder yield (about %s, %s): "+
		"the page was altered, or files were removed. Export the consultation again",
		pageName, term.Printable(partyName(done)), done.State)
}

// isPage reports whether render yields a page in some language, apart from line ends and a byte-order mark.
func isPage(page []byte, render func(*words.Words) ([]byte, error)) bool {
	plain := func(b []byte) []byte {
		return bytes.TrimSpace(bytes.ReplaceAll(bytes.TrimPrefix(b, []byte("\uFEFF")), []byte("\r"), nil))
	}
	page = plain(page)
	for _, l := range words.Languages() {
		in, _ := words.In(l.Code)
		if made, err := render(in); err == nil && bytes.Equal(plain(made), page) {
			return true
		}
	}
	return false
}

func partyName(done *offline.Consulted) string {
	accord := done.Net.Accord
	if i := accord.Party(done.Party); i >= 0 {
		return fmt.Sprintf("%s (%s)", accord.Parties[i].Name, done.Party)
	}
	return string(done.Party)
}

// consultationNamed returns the id that the argument names, and tells the signer what the answer is about. An exported
// folder must verify under net, so that nobody answers another question than the one on its page.
func consultationNamed(c *ucli.Context, net *treaty.Network) (treaty.Hash, error) {
	arg := c.Args().First()
	if info, err := os.Stat(arg); err != nil || !info.IsDir() {
		id, err := treaty.ParseHash(arg)
		if err != nil {
			return id, term.Usagef("%q is no id, and no folder: copy all 64 characters from truceline consultation list, or name the folder of an exported consultation", arg)
		}
		if !c.Bool("json") {
			term.Note(c, "An id does not show which party it is about: name the exported folder to see that.\n")
		}
		return id, nil
	}
	d, err := readDossier(arg)
	if err != nil {
		return treaty.Hash{}, err
	}
	d.Policy = net.Policy()
	done, err := verifyFolder(arg, d)
	if err != nil {
		return treaty.Hash{}, term.BadInput(fmt.Errorf("%s: NOT VERIFIED, so nothing was signed: %w", arg, err))
	}
	tell := term.Printf
	if c.Bool("json") {
		tell = term.Note
	}
	tell(c, "The question: does the guarantee apply against %s?%s\n", term.Printable(partyName(done.Consulted)),
		term.ExerciseMark(done.Exercise))
	tell(c, "The consultation is %s, in round %d.\n", done.State, done.Last.Round)
	if status := breachStatus(done.Consulted); status != "" {
		tell(c, "The breaches behind it: %s.\n", status)
	}
	for _, gap := range done.NotChecked {
		tell(c, "NOT CHECKED: %s\n", gap)
	}
	return done.ID, nil
}
