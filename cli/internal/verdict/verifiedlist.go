package verdict

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"filippo.io/torchwood"
	ucli "github.com/urfave/cli/v2"

	"truceline/cli/archive"
	"truceline/cli/internal/client"
	"truceline/cli/internal/document"
	"truceline/cli/internal/observer"
	"truceline/cli/internal/term"
	"truceline/cli/offline"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// wholeList reads a node's whole ledger and verifies it against the user's accord, so that the list has every matching
// verdict that was FINAL at the checkpoint. A lying node can only refuse to answer, or serve an old checkpoint.
func wholeList(c *ucli.Context, cl *client.Client, chosen client.Filter, limit int) (*view.VerdictList, error) {
	log, err := trustedLog(c, cl)
	if err != nil {
		return nil, err
	}
	ledger, err := wholeLedger(c, log, chosen, limit)
	// A node can deny the successor, but cannot remove its entry from the ledger.
	for err == nil && observer.HasTakenOver(ledger.successor, ledger.signed) && !isOneAccord(c, cl) {
		var next observer.Accord
		if next, err = observer.Open(c.Context, cl, ledger.successor.Accord); errors.Is(err, observer.ErrNotServed) {
			return nil, term.Unreachable(fmt.Errorf("accord %s has replaced yours, and this node does not have its "+
				"ledger: ask another node. For the replaced accord's list, add /accords/%s to --from",
				ledger.successor.Accord.Short(), log.accord))
		} else if err == nil {
			log = logOf(next, log.named)
			ledger, err = wholeLedger(c, log, chosen, limit)
		}
	}
	if err != nil {
		return nil, err
	}
	term.Note(c, "%s", ledger.verified)
	observer.NoteFollowed(c, log.named, log.name)
	if s := ledger.successor; s != nil {
		term.Paragraph(c.App.ErrWriter, "", fmt.Sprintf("Accord %s takes over at %s. Its ledger has the later verdicts, "+
			"and can withdraw those of this list.", s.Accord.Short(), s.From))
	}
	cl = log.client
	notes := unprovenCorrections(c, cl, chosen, ledger.Verdicts)
	for _, v := range ledger.Verdicts {
		if note := notes[v.ID]; note != "" {
			term.Paragraph(c.App.ErrWriter, "", v.ID.Short()+": "+note)
		}
	}
	return ledger.VerdictList, nil
}

// isOneAccord reports whether --from names one accord's ledger, by its address or as a saved copy.
func isOneAccord(c *ucli.Context, cl *client.Client) bool {
	_, err := os.Stat(filepath.Join(c.String("from"), archive.FoundingPath))
	return err == nil || !observer.Pinned(cl).IsZero()
}

// A verifiable is a log on a node, with the policy that it must satisfy.
type verifiable struct {
	client *client.Client
	policy []byte
	// accord and earlier are the accord and its predecessor. They are zero if only the policy is known.
	accord, earlier treaty.Hash
	// name names the log's checkpoint file. named is the name of the log that the user trusts.
	name, named treaty.Hash
}

// logOf returns an accord's log. If `named` is zero, the accord is the one that the user trusts.
func logOf(a observer.Accord, named treaty.Hash) verifiable {
	net := a.Client.Log(a.Net)
	name := a.Net.Digest // share the checkpoint file with truceline observe
	if net != a.Net {
		name = treaty.HashOf(net.Policy())
	}
	return verifiable{a.Client, net.Policy(), a.Net.Digest, a.Net.Accord.Follows, name, cmp.Or(named, name)}
}

// trustedLog returns the log that --from names, or else that of the accord in force, if verified links lead there from
// the user's accord.
func trustedLog(c *ucli.Context, cl *client.Client) (verifiable, error) {
	named, err := observer.Named(c, cl)
	if err == nil {
		reached, err := named.Reach(c.Context, observer.Pinned(cl))
		if err != nil && !isRequestFailure(err) {
			err = fmt.Errorf("NOT VERIFIED: %w", err)
		}
		return logOf(reached, logOf(named, treaty.Hash{}).name), err
	}
	// A policy suffices, even if the node shows no founding document.
	policy, unread := term.ReadFile(c.String("policy"), treaty.MaxPolicy)
	if policy = offline.Restore(policy); unread != nil || c.IsSet("fingerprint") || document.Of(policy) != document.Policy {
		return verifiable{}, err
	}
	return verifiable{client: cl, policy: policy, name: treaty.HashOf(policy), named: treaty.HashOf(policy)}, nil
}

// A verifiedLedger is a complete list of verdicts.
type verifiedLedger struct {
	*view.VerdictList
	signed    treaty.Time // by the nations; zero if the cosignatures have no timestamps
	successor *treaty.Successor
	verified  string // tells the user what was verified
}

func wholeLedger(c *ucli.Context, log verifiable, chosen client.Filter, limit int) (*verifiedLedger, error) {
	cl, policy := log.client, log.policy
	memory, err := observer.MemoryIn(c, observer.CheckpointFile(c, log.name, log.named), cl.Base.String())
	if err != nil {
		return nil, err
	}
	if c.String("checkpoint") == "" {
		memory.Remember = noteFailure(c, memory.Remember)
	}
	checkpoint, err := observer.Follow(c.Context, cl, policy, memory)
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
	listing, err := offline.NewListing(policy)
	if err != nil {
		return nil, err
	}
	for i, entry := range reader.AllEntries(c.Context, l.Tree, 0) {
		if bar.Live() && i%torchwood.TileWidth == 0 {
			bar.Progress(term.Bar{Label: "ledger", Done: i, Total: l.Tree.N, Unit: "entries"})
		}
		if _, err = listing.Add(i, entry); err != nil {
			break
		}
	}
	if failed := errors.Join(reader.Err(), c.Context.Err()); failed != nil {
		err = fmt.Errorf("the node does not show the ledger that the nations signed: ask another node: %w", failed)
		if isRequestFailure(failed) || c.Context.Err() != nil {
			return nil, term.Unreachable(err)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("NOT VERIFIED: %w", err)
	}
	all := &view.VerdictList{Size: uint64(l.Tree.N), Verdicts: []view.Verdict{}, EarlierAccord: log.earlier}
	total := 0
	for v := range listing.Before(all.Size) {
		total++
		all.Exercise = v.Verdict.Exercise // the listing has checked that all verdicts agree on this
		switch {
		case !chosen.Matches(v.Verdict):
		case len(all.Verdicts) == limit:
			all.Next = fmt.Sprintf("/v1/verdicts?before=%d", all.Verdicts[limit-1].Index)
		default:
			all.Verdicts = append(all.Verdicts, observer.Describe(v))
		}
	}
	out := &verifiedLedger{VerdictList: all, successor: listing.Successor, verified: fmt.Sprintf(
		"VERIFIED: all %d verdicts of a ledger of %d entries, as of %s, when the nations signed it.\n",
		total, l.Tree.N, l.Signed)}
	_ = out.signed.UnmarshalText([]byte(l.Signed))
	return out, nil
}

// isRequestFailure reports whether err means that the node did not answer, as opposed to an answer that failed
// verification.
func isRequestFailure(err error) bool {
	_, silent := errors.AsType[*term.ExitError](err)
	_, refuses := errors.AsType[*client.Status](err)
	return silent || refuses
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
