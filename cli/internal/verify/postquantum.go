package verify

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/internal/postquantum"
	"truceline/publish/offline"
	"truceline/treaty"
)

const postQuantum = "post-quantum"

// PostQuantumFlag returns the flag --post-quantum.
func PostQuantumFlag() ucli.Flag {
	return &ucli.BoolFlag{Name: postQuantum, Usage: "fail if anything in the result rests on Ed25519 alone"}
}

// Demand returns an error if --post-quantum is set and p reports that the result lacks a post-quantum proof.
func Demand(c *ucli.Context, p *offline.Protection) error {
	if c.Bool(postQuantum) {
		return p.Err()
	}
	return nil
}

// ProtectionRow returns the table row that describes a result's post-quantum protection.
func ProtectionRow(p *offline.Protection) []string {
	return []string{postQuantum, term.Printable(p.String())}
}

// NoteProtection prints whether an export has its post-quantum proof.
func NoteProtection(c *ucli.Context, p *offline.Protection) {
	term.Note(c, "%s\n", strings.Join(term.Folded("Post-quantum proof: "+term.Printable(p.String())+".", 78), "\n  "))
}

// Proofs holds the post-quantum proofs that were found among a command's files. Each proves one ledger entry.
type Proofs struct {
	names []string
	files [][]byte
}

// Add adds a proof, unless it is nil or a duplicate. name identifies its source in error messages.
func (p *Proofs) Add(name string, proof []byte) {
	if proof != nil && !slices.ContainsFunc(p.files, func(b []byte) bool { return bytes.Equal(b, proof) }) {
		p.names, p.files = append(p.names, name), append(p.files, proof)
	}
}

// SplitProofs collects the post-quantum proofs that are among the files at `paths`, packed inside those files, or
// stored beside them. It also returns the paths that are not themselves such proofs.
func SplitProofs(paths []string) (rest []string, proofs *Proofs, err error) {
	proofs = new(Proofs)
	for _, path := range paths {
		b, err := term.ReadFile(path, max(treaty.MaxLink, treaty.MaxAccordFile))
		if err != nil {
			return nil, nil, err
		}
		proof := offline.Restore(b)
		if strings.HasSuffix(path, offline.PostQuantumSuffix) || offline.IsPostQuantum(proof) {
			proofs.Add(path, proof)
			continue
		}
		rest = append(rest, path)
		for _, proof := range offline.UnpackPostQuantum(b) {
			proofs.Add(path, proof)
		}
		beside, err := offline.ReadPostQuantum(path + offline.PostQuantumSuffix)
		if err != nil {
			return nil, nil, exit.BadInput(err)
		}
		proofs.Add(path+offline.PostQuantumSuffix, beside)
	}
	return rest, proofs, nil
}

// checkAbout returns an error if one of the post-quantum proofs is about none of the given entries and links. Such a
// proof means that a file is forged or damaged.
func (p *Proofs) checkAbout(links []*treaty.Link, entries ...[]byte) error {
	for _, l := range links {
		entries = append(entries, l.Entry)
	}
	for i, proof := range p.files {
		if !slices.ContainsFunc(entries, func(e []byte) bool { return postquantum.IsAbout(e, proof) }) {
			return fmt.Errorf("%w: the post-quantum proof in %s proves none of these files: one of them is forged "+
				"or damaged, or the proof belongs to another export", treaty.ErrNotFinal, p.names[i])
		}
	}
	return nil
}

// ProtectHistory checks the post-quantum proofs of all links in a chain of accords.
func (p *Proofs) ProtectHistory(c *ucli.Context, h *offline.History, links []*treaty.Link) error {
	gap, err := h.Protect(links, p.files)
	return cmp.Or(err, p.checkAbout(links), Demand(c, cmp.Or(gap, &offline.Protection{Protected: true})))
}
