package verify

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/offline"
	"truceline/treaty"
)

// PolicyFlag returns the flag --policy, which names the trusted accord by a file.
func PolicyFlag() ucli.Flag {
	return term.Text("policy", "", "the founding document or policy `FILE` that you trust")
}

// FingerprintFlag returns the flag --fingerprint, which names the trusted accord by its published fingerprint.
func FingerprintFlag() ucli.Flag {
	return term.Text("fingerprint", "", "the fingerprint of the accord that you trust (`GROUPS`)")
}

// TrustFlags returns the flags that name the trusted accord, and --json.
func TrustFlags() []ucli.Flag { return []ucli.Flag{PolicyFlag(), FingerprintFlag(), term.JSONFlag()} }

// A Trust is the accord that the user has named, by a founding document, a policy or a fingerprint. Keys that only an
// export or a node names never count.
type Trust struct {
	// Lineage holds the accords and links that exports, nodes and the user's files have supplied.
	offline.Lineage
	// Net is nil unless the user's file is the accord itself. Founding is nil unless it is the founding document.
	Net      *treaty.Network
	Founding []byte

	policy      []byte
	fingerprint string
	givenLinks  []*treaty.Link
	proofs      *Proofs
}

// ReadTrust returns the accord that a file, --fingerprint or both name. `file` may be empty, and the user may have
// named none.
func ReadTrust(c *ucli.Context, file string) (*Trust, error) {
	t := &Trust{fingerprint: document.OnlyLetters(c.String("fingerprint")), proofs: new(Proofs)}
	if file == "" {
		return t, nil
	}
	b, err := term.ReadFile(file, max(treaty.MaxAccordFile, treaty.MaxFounding))
	if err != nil {
		return nil, err
	}
	if policy := offline.Restore(b); document.Of(policy) == document.Policy {
		t.policy = policy
		return t, nil
	}
	if t.Net, err = document.ReadNetwork(file); err != nil {
		return nil, err
	}
	if t.Accords = append(t.Accords, t.Net); !document.IsAccordText(b) {
		t.Founding = b
	}
	return t, nil
}

// RequireTrust is like ReadTrust, but fails if the user has named no accord. `files` are links between accords, and
// their post-quantum proofs.
func RequireTrust(c *ucli.Context, file string, files ...string) (*Trust, error) {
	t, err := ReadTrust(c, file)
	if err != nil {
		return nil, err
	}
	if !t.Given() {
		return nil, errNoTrust
	}
	files, proofs, err := SplitProofs(files)
	if err != nil {
		return nil, err
	}
	others, links, err := document.SplitLinks(files)
	if err != nil {
		return nil, err
	}
	if len(others) > 0 {
		return nil, exit.Usagef("%s is not %s (try: %s --help)", others[0], document.Link, term.Path(c))
	}
	return t, t.addLinks(links, proofs)
}

var errNoTrust = exit.Usagef("NOT VERIFIED: anybody can found a network, so name the accord that you trust: " +
	"add the founding document, or give --fingerprint")

// Given reports whether the user has named an accord.
func (t *Trust) Given() bool { return t.Net != nil || t.policy != nil || t.fingerprint != "" }

// Assume lets an export go on with the accord of its node, unless the user has named one. No command may then print
// VERIFIED.
func (t *Trust) Assume(net *treaty.Network) {
	if !t.Given() {
		t.Net, t.Accords = net, append(t.Accords, net)
	}
}

func (t *Trust) addLinks(links []*treaty.Link, proofs *Proofs) error {
	t.givenLinks, t.proofs = links, proofs
	for _, l := range links {
		net, err := treaty.VerifyFounding(l.Founding)
		if err != nil {
			return fmt.Errorf("a link's founding document: %w", err)
		}
		t.Accords = append(t.Accords, net)
	}
	return nil
}

// Names reports whether `net` is the accord that the user has named, by everything that the user gave.
func (t *Trust) Names(net *treaty.Network) bool {
	policies := [][]byte{net.Policy(), net.Ledger().Policy()}
	// The fingerprint of the policy names an accord as well, because the policy contains the accord's digest.
	byFingerprint := t.fingerprint == "" || t.isFingerprint(net.Digest) ||
		slices.ContainsFunc(policies, func(p []byte) bool { return t.isFingerprint(treaty.HashOf(p)) })
	byPolicy := t.policy == nil || slices.ContainsFunc(policies, func(p []byte) bool { return bytes.Equal(p, t.policy) })
	return t.Given() && byFingerprint && byPolicy && (t.Net == nil || t.Net.Digest == net.Digest)
}

func (t *Trust) isFingerprint(h treaty.Hash) bool {
	return t.fingerprint == h.String() || t.fingerprint == document.OnlyLetters(h.Spoken())
}

// CheckFingerprint returns an error if --fingerprint is given, and is not that of `net`.
func CheckFingerprint(c *ucli.Context, net *treaty.Network) error {
	t := Trust{Lineage: offline.Lineage{Accords: []*treaty.Network{net}}, Net: net}
	t.fingerprint = document.OnlyLetters(c.String("fingerprint"))
	_, err := t.Named()
	return err
}

// Named returns the accord that the user has named, from among those in t.Lineage.
func (t *Trust) Named() (*treaty.Network, error) {
	if i := slices.IndexFunc(t.Accords, t.Names); i >= 0 {
		return t.Accords[i], nil
	}
	switch {
	case t.Net != nil:
		return nil, fmt.Errorf("the founding document that you gave has another fingerprint:\n%s",
			t.Net.Digest.Fingerprint())
	case len(t.Accords) == 0:
		return nil, exit.Usagef("the export does not contain its accord: give the founding document too. " +
			"With --fingerprint it may come from anybody, such as /v1/founding of a node")
	}
	return nil, fmt.Errorf("%w: this belongs to another accord than the one that you trust. If one follows the "+
		"other, give your founding document and the links between them (truceline accord history)", treaty.ErrWrongAccord)
}

// Reach checks that `net` is the named accord, or that verified links connect the two in either direction. It returns
// the accords from the named one to `net`, or nil if no link was needed or given.
func (t *Trust) Reach(net *treaty.Network) (*offline.History, error) {
	t.Accords = append(t.Accords, net)
	named, err := t.Named()
	if err != nil {
		return nil, err
	}
	return t.connect(named, net.Digest, net.Accord.Epoch)
}

func (t *Trust) connect(named *treaty.Network, accord treaty.Hash, epoch uint32) (*offline.History, error) {
	switch {
	case named.Digest == accord && len(t.givenLinks) == 0:
		return nil, nil
	case epoch < named.Accord.Epoch:
		h, err := t.Back(named, accord, time.Now())
		if errors.Is(err, offline.ErrEnded) {
			err = fmt.Errorf("this is under a predecessor of your accord, and %w. Export a verdict again, with its "+
				"anchor. To rely on the old keys, name that accord instead: --fingerprint %s", err, accord)
		}
		return h, err
	}
	h, err := offline.Walk(named, slices.Concat(t.givenLinks, t.Links(epoch)))
	if err == nil {
		_, err = h.To(accord)
	}
	return h, err
}

// Protect returns the post-quantum protection of a result that has the protection `own` under its own accord, and that
// was reached by the history h, which may be nil. Post-quantum proofs among the user's files must be about links or
// `entries`.
func (t *Trust) Protect(h *offline.History, own *offline.Protection, entries ...[]byte) (*offline.Protection, error) {
	if err := t.proofs.checkAbout(t.givenLinks, entries...); err != nil || h == nil {
		return own, err
	}
	gap, err := h.Protect(slices.Concat(t.givenLinks, t.Links(h.Last().Accord.Epoch)), t.proofs.files)
	return cmp.Or(gap, own), err
}

// OneTrust returns the accord that either --policy or --fingerprint names.
func OneTrust(c *ucli.Context) (*Trust, error) {
	file := c.String("policy")
	if (file == "") == (c.String("fingerprint") == "") {
		return nil, exit.Usagef("give either --policy FILE or --fingerprint GROUPS, to identify the accord")
	}
	t, err := RequireTrust(c, file)
	if err == nil && file == "" && !fingerprintForm.MatchString(t.fingerprint) {
		return nil, exit.Usagef("--fingerprint: want 16 groups of 4 characters (0-9, a-f), or 16 words of 5 letters")
	}
	return t, err
}

var fingerprintForm = regexp.MustCompile(`^([0-9a-f]{64}|[a-z]{80})$`)

// Mismatch returns the error for a node none of whose accords, newest first, is the named one. Nobody can found an
// accord whose fingerprint nearly equals another, so a small difference is the reader's typing error.
func (t *Trust) Mismatch(accords ...*treaty.Network) error {
	const maxMistyped = 4
	for _, net := range accords {
		for _, written := range []string{net.Digest.Fingerprint(), net.Digest.Spoken()} {
			var differing []int
			groups := strings.Fields(written)
			width := len(groups[0])
			for i := 0; i < len(groups) && len(t.fingerprint) == width*len(groups); i++ {
				if t.fingerprint[i*width:][:width] != groups[i] {
					differing = append(differing, i+1)
				}
			}
			if len(differing) > 0 && len(differing) <= maxMistyped {
				return exit.Usagef("--fingerprint seems mistyped: compare group %d with your source", differing[0])
			}
		}
	}
	digest := accords[0].Digest
	if t.fingerprint == "" {
		return fmt.Errorf("NOT VERIFIED: the node belongs to accord %s, but your file is the policy of "+
			"another accord: check the file and the address", digest.Short())
	}
	return fmt.Errorf("NOT VERIFIED: the node belongs to another accord, whose fingerprint begins %.4s %.4s: "+
		"check the fingerprint and the address", digest, digest.String()[4:])
}

// TrustedAccord returns the network that --policy or --fingerprint names. Unless --policy is its founding document, it
// calls `founding` to obtain that.
func TrustedAccord(c *ucli.Context, founding func() ([]byte, error)) (*treaty.Network, error) {
	t, err := OneTrust(c)
	if err != nil {
		return nil, err
	}
	b := t.Founding
	if b == nil {
		if b, err = founding(); err != nil {
			return nil, fmt.Errorf("the node does not show the founding document; ask another node, "+
				"or give the document with --policy: %w", err)
		}
	}
	net, err := treaty.VerifyFounding(b)
	if err != nil {
		return nil, fmt.Errorf("NOT VERIFIED: the node's founding document: %w", err)
	}
	if !t.Names(net) {
		return nil, t.Mismatch(net)
	}
	return net, nil
}
