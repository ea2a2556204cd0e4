package verdict

import (
	"context"
	"fmt"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/outfile"
	"truceline/cli/internal/reader"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	catalogue "truceline/internal/messages"
	"truceline/internal/postquantum"
	"truceline/publish/offline"
	"truceline/publish/site"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/accordfile"
)

func dossierCommand() *ucli.Command {
	return &ucli.Command{
		Name: "dossier", Usage: "write a verdict and its records as a page to print",
		ArgsUsage: "ID", Action: reader.Action(verdictDossier),
		Description: "The page is one HTML file. The verdict is verified as in truceline verdict export. Remarks, " +
			"replies and the verdict's present status are verified only with --policy or --fingerprint.",
		Flags: reader.Flags(term.Text("lang", "en", "`LANGUAGE`: "+languageCodes()),
			term.Text("out", "", "write to `FILE`, replacing it")),
	}
}

func languageCodes() string {
	var out []string
	for _, l := range catalogue.Languages() {
		out = append(out, l.Code)
	}
	return strings.Join(out, ", ")
}

func verdictDossier(c *ucli.Context, r *reader.Reader) error {
	in, ok := catalogue.In(c.String("lang"))
	if !ok {
		return exit.Usagef("--lang %q: use one of %s", c.String("lang"), languageCodes())
	}
	cl, id, err := namedVerdict(c, r)
	if err != nil {
		return err
	}
	net, err := networkOf(c, cl)
	if err != nil {
		return err
	}
	entry, err := entryOf(c, cl, id)
	if err != nil {
		return err
	}
	proof, err := cl.Get(c.Context, "/v1/verdicts/"+id.String()+"/proof", treaty.MaxProof)
	if err != nil {
		return err
	}
	proven, err := offline.Verify(entry, proof, net.Policy(), false)
	if err != nil {
		return fmt.Errorf("the node's answer does not verify; nothing was written; ask another node: %w", err)
	}
	var v view.Verdict
	if err := cl.Read(c.Context, "/v1/verdicts/"+id.String(), &v); err != nil {
		return err
	}
	v.ID, v.Index, v.Verdict = id, proven.Index, proven.Verdict
	verifyProtection(c.Context, cl, net, entry, &v)
	var said []view.Record
	var replies []view.Reply
	for next := "/v1/incidents/" + v.Verdict.Incident.String() + "?limit=500"; next != "" && len(said) < 2000; {
		var page view.Incident
		if err := cl.Read(c.Context, next, &page); err != nil {
			return err
		}
		// Each page begins with the incident's own record, except in a public log. A page with fewer than two records
		// is therefore the last.
		if next = page.Next; len(page.Records) < 2 || !strings.HasPrefix(next, "/v1/incidents/") {
			next = ""
		}
		said, replies = append(said, page.Records...), page.Replies
	}
	d := &site.Dossier{Net: net, View: v, Records: said, Replies: replies}
	if v.Verdict.Basis == treaty.BasisInquiry {
		var q view.Inquiry
		if err := cl.Read(c.Context, "/v1/inquiries/"+v.Verdict.Inquiry.String(), &q); err != nil {
			return err
		}
		d.Inquiry = &q
	}
	checkpoint, err := cl.Get(c.Context, "/checkpoint", treaty.MaxCheckpointNote)
	if err != nil {
		return err
	}
	l, err := offline.OpenLedger(checkpoint, net.Policy())
	if err != nil {
		return fmt.Errorf("the node's checkpoint does not verify; nothing was written; ask another node: %w", err)
	}
	d.Size, d.Root = uint64(l.Tree.N), treaty.Hash(l.Tree.Hash)
	if err := d.Time.UnmarshalText([]byte(l.Signed)); err != nil {
		return exit.Unreachable(err)
	}
	b, err := d.HTML(site.FileRequest(in, cl.Base.String(), "verdict/"+id.String()))
	if err != nil {
		return err
	}
	b = []byte(strings.Map(replaceControl, string(b)))
	if at := c.String("out"); at != "" {
		if err := outfile.Write(c.Context, at, b, 0o644); err != nil {
			return exit.BadInput(err)
		}
		what := term.Outcome(v.Verdict)
		if v.StandingChange().Annuls() {
			what += ", " + strings.ToUpper(v.StandingChange().String())
		}
		term.Note(c, "%s.\n", what)
		r.Unverified("This result is valid only if the accord is the network's: " +
			"compare the fingerprint in it with somebody you trust.\n")
		return nil
	}
	_, err = c.App.Writer.Write(b)
	return err
}

// verifyProtection sets whether v has a post-quantum proof. It ignores the node's claim, and fetches and verifies the
// proof.
func verifyProtection(ctx context.Context, cl *client.Client, net *treaty.Network, entry []byte, v *view.Verdict) {
	keys, _ := postquantum.NewLog(net) // nil under an accord with too few keys
	var covered uint64
	if keys != nil {
		// Ignore the error: a missing proof fails the verification below.
		proof, _ := cl.Get(ctx, "/v1/post-quantum/proof/"+v.ID.String(), postquantum.MaxProof)
		if note, _, err := keys.VerifyEntry(entry, proof); err == nil {
			covered = note.Size
		}
	}
	v.SetProtection(keys != nil, covered)
}

// networkOf fetches the node's accord, and returns its network. The accord is unverified, so the user must compare its
// fingerprint.
func networkOf(c *ucli.Context, cl *client.Client) (*treaty.Network, error) {
	b, err := cl.Get(c.Context, "/v1/accord", 4*treaty.MaxAccord)
	if err != nil {
		return nil, err
	}
	a, err := accordfile.Parse(b, nil)
	if err != nil {
		return nil, exit.Unreachable(fmt.Errorf("the node's accord cannot be read: %w", err))
	}
	net, err := treaty.NewNetwork(a)
	if err != nil {
		return nil, exit.Unreachable(fmt.Errorf("the node's accord is invalid: %w", err))
	}
	return cl.Log(net), nil
}
