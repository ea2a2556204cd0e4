package verdict

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"filippo.io/torchwood"
	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/document"
	"truceline/cli/internal/observer"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/cli/offline"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// wholeList reads a node's whole ledger and verifies it against --policy, so that the list has every matching verdict
// that was FINAL at the checkpoint. A lying node can only refuse to answer, or serve an old checkpoint.
func wholeList(c *ucli.Context, cl *client.Client, chosen client.Filter, limit int) (*view.VerdictList, error) {
	ledger, err := wholeLedger(c, cl, chosen, limit)
	if err != nil {
		return nil, err
	}
	notes := unprovenCorrections(c, cl, chosen, ledger.Verdicts)
	for _, v := range ledger.Verdicts {
		if note := notes[v.ID]; note != "" {
			term.Paragraph(c.App.ErrWriter, "", v.ID.Short()+": "+note)
		}
	}
	return ledger.VerdictList, nil
}

// A verifiedLedger is a complete list of verdicts, and the time at which the nations signed it.
type verifiedLedger struct {
	*view.VerdictList
	signed time.Time
}

func wholeLedger(c *ucli.Context, cl *client.Client, chosen client.Filter, limit int) (*verifiedLedger, error) {
	policy, err := term.ReadFile(c.String("policy"), max(treaty.MaxPolicy, treaty.MaxFounding))
	if err != nil {
		return nil, err
	}
	if err := verify.IfSuperseded(c, cl.File, cl.Base.String()); err != nil {
		return nil, err
	}
	policy = offline.Restore(policy)
	name, earlier := treaty.HashOf(policy), treaty.Hash{}
	if net, err := document.FoundingIn(c.String("policy"), policy); err != nil {
		return nil, err
	} else if net != nil {
		earlier = net.Accord.Follows
		if policy = cl.Log(net).Policy(); cl.Log(net) == net {
			name = net.Digest // share the checkpoint file with truceline observe
		}
	}
	memory, err := observer.MemoryIn(c, cmp.Or(c.String("checkpoint"), name.Short()+".checkpoint"), cl.Base.String())
	if err != nil {
		return nil, err
	}
	if c.String("checkpoint") == "" {
		memory.Remember = noteFailure(c, memory.Remember)
	}
	checkpoint, err := observer.Follow(c.Context, client.Tiles{Client: cl}, policy, memory)
	if isRequestFailure(err) {
		return nil, err
	}
	if err != nil {
		return nil, fmt.Errorf("NOT VERIFIED: %w", offline.Rewritten(err, c.String("policy"), policy))
	}
	l, err := offline.OpenLedger(checkpoint, policy)
	if err != nil {
		return nil, fmt.Errorf("NOT VERIFIED: %w", offline.Rewritten(err, c.String("policy"), policy))
	}
	reader, err := torchwood.NewClient(client.Tiles{Client: cl})
	if err != nil {
		return nil, err
	}
	bar := term.NewDisplay(c.App.ErrWriter)
	defer bar.Close()
	found, err := l.Verdicts(withProgress(bar, l.Tree.N, reader.AllEntries(c.Context, l.Tree, 0)))
	if failed := errors.Join(reader.Err(), c.Context.Err()); failed != nil {
		err = fmt.Errorf("the node does not show the ledger that the nations signed: ask another node: %w", failed)
		if isRequestFailure(failed) || c.Context.Err() != nil {
			return nil, term.Unreachable(err)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("NOT VERIFIED: %w", err)
	}
	bar.Close()
	all := &view.VerdictList{Size: uint64(l.Tree.N), Verdicts: []view.Verdict{}, EarlierAccord: earlier}
	for _, f := range slices.Backward(found) {
		all.Exercise = f.Verdict.Exercise // Ledger.Verdicts has checked that all verdicts agree on this
		if !chosen.Matches(f.Verdict) {
			continue
		}
		v := view.Verdict{
			ID: f.ID, Index: f.Index, Status: "FINAL", SupersededBy: f.SupersededBy, Standing: f.Standing,
			Withdrawn: f.Withdrawn, Unsourced: f.Unsourced, Exercise: f.Verdict.Exercise,
			Likelihood: view.LikelihoodOf(f.Verdict), Verdict: f.Verdict,
		}
		if !v.SupersededBy.IsZero() {
			v.Status = "SUPERSEDED"
		}
		if len(all.Verdicts) == limit {
			all.Next = fmt.Sprintf("/v1/verdicts?before=%d", all.Verdicts[limit-1].Index)
			break
		}
		all.Verdicts = append(all.Verdicts, v)
	}
	term.Note(c, "VERIFIED: all %d verdicts of a ledger of %d entries, as of %s, when the nations signed it.\n",
		len(found), l.Tree.N, l.Signed)
	signed, _ := time.Parse(time.RFC3339, l.Signed) // the zero time if the cosignatures have no timestamps
	return &verifiedLedger{all, signed}, nil
}

// isRequestFailure reports whether err means that the node did not answer, as opposed to an answer that failed
// verification.
func isRequestFailure(err error) bool {
	_, silent := errors.AsType[*term.ExitError](err)
	_, refuses := errors.AsType[*client.Status](err)
	return silent || refuses
}

// withProgress yields the entries, and updates a progress bar.
func withProgress(d *term.Display, all int64, entries iter.Seq2[int64, []byte]) iter.Seq2[int64, []byte] {
	return func(yield func(int64, []byte) bool) {
		for i, e := range entries {
			if d.Live() && i%torchwood.TileWidth == 0 {
				d.Progress(term.Bar{Label: "ledger", Done: i, Total: all, Unit: "entries"})
			}
			if !yield(i, e) {
				return
			}
		}
	}
}

// noteFailure wraps `remember`, which saves a checkpoint, so that a failure to save the checkpoint is only a warning.
// The user did not ask for the checkpoint file, and the list of verdicts is verified without it.
func noteFailure(c *ucli.Context, remember func([]byte, bool) error) func([]byte, bool) error {
	return func(checkpoint []byte, other bool) error {
		if err := remember(checkpoint, other); err != nil {
			term.Note(c, "The checkpoint is not saved, so a later run cannot compare with it (%v): use --checkpoint FILE.\n", err)
		}
		return nil
	}
}
