package promise

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// verdict is a verdict as the API lists it.
type verdict struct {
	ID              treaty.Hash
	Index           uint64
	*treaty.Verdict `json:"verdict"`
}

// ledger is the content of one accord's ledger.
type ledger struct {
	accord *plot.Accord
	// reader is an honest nation that holds the ledger.
	reader   treaty.Nation
	verdicts []verdict // in the ledger's order
}

// ledgers holds the ledgers of all accords that came into force, oldest first.
type ledgers []*ledger

// superseded returns the ids of the verdicts that do not stand.
func (ls ledgers) superseded() map[treaty.Hash]bool {
	ids := map[treaty.Hash]bool{}
	for _, l := range ls {
		for _, v := range l.verdicts {
			ids[v.Amends] = true
		}
	}
	return ids
}

// Audit checks the whole ceasefire. The faults must have healed, and the simulated officers and readers must have
// finished.
func (c *Checker) Audit(ctx context.Context) {
	var all ledgers
	for _, a := range c.plot.Accords {
		if a.Fails {
			continue
		}
		l := c.readLedger(ctx, a)
		if l == nil {
			return
		}
		all = append(all, l)
	}
	c.checkInnocence(all)
	c.checkBreaches(all)
	c.checkConsent(all)
	c.checkGuarantee(ctx, all)
	c.checkAccounts(ctx, all)
	c.checkReceipts(ctx, all)
	c.crawl(ctx, all)
	c.ExpectCalm(ctx)
	c.checkPostQuantum(ctx, all)
}

// honest returns the honest members of the accord in force.
func (c *Checker) honest() []treaty.Nation { return c.plot.Honest(c.plot.InForce(now())) }

// readLedger reads an accord's verdicts from every honest node, and compares them.
func (c *Checker) readLedger(ctx context.Context, a *plot.Accord) (first *ledger) {
	for _, k := range c.honest() {
		verdicts, err := c.readVerdicts(ctx, k, a)
		if !c.expect(OneAccount, err == nil, now(), "%s lacks the verdicts of accord %d: %v", k, a.Net.Accord.Epoch,
			err) {
			continue
		}
		if first == nil {
			first = &ledger{a, k, verdicts}
		}
		same := slices.EqualFunc(verdicts, first.verdicts, func(a, b verdict) bool { return a.ID == b.ID })
		c.expect(OneAccount, same, now(), "%s and %s list different verdicts of accord %d: %d and %d",
			k, first.reader, a.Net.Accord.Epoch, len(verdicts), len(first.verdicts))
	}
	return first
}

func (c *Checker) readVerdicts(ctx context.Context, k treaty.Nation, a *plot.Accord) ([]verdict, error) {
	return listVerdicts(func(path string) ([]byte, error) { return c.tools.GetLedger(ctx, k, a.Net.Digest, path) })
}

// listVerdicts returns all verdicts of a log, oldest first.
func listVerdicts(get func(path string) ([]byte, error)) (all []verdict, _ error) {
	for path := "/v1/verdicts?limit=500"; path != ""; {
		page, err := access.JSON[struct {
			Verdicts []verdict
			Next     string
		}](get(path))
		if err != nil {
			return nil, err
		}
		all, path = append(all, page.Verdicts...), page.Next
	}
	slices.Reverse(all)
	return all, nil
}

// logSize returns the size in a C2SP checkpoint.
func logSize(note []byte, err error) (uint64, error) {
	if err != nil {
		return 0, err
	}
	_, rest, _ := strings.Cut(string(note), "\n")
	size, _, _ := strings.Cut(rest, "\n")
	return strconv.ParseUint(size, 10, 64)
}

// readEntries returns all entries of a log, from its C2SP entry bundles.
func readEntries(get func(path string) ([]byte, error)) (entries [][]byte, _ error) {
	const width = 256
	size, err := logSize(get("/checkpoint"))
	for first := uint64(0); first < size && err == nil; first += width {
		path := fmt.Sprintf("/tile/entries/%03d", first/width)
		if size-first < width {
			path += fmt.Sprintf(".p/%d", size-first)
		}
		var bundle []byte
		for bundle, err = get(path); len(bundle) >= 2; {
			end := min(2+int(binary.BigEndian.Uint16(bundle)), len(bundle))
			entries, bundle = append(entries, bundle[2:end]), bundle[end:]
		}
	}
	return entries, err
}

// unsentFor is a period just before a node loses its disk. Records that the node acknowledged in this period may never
// have been sent, so they may be lost.
const unsentFor = 5 * time.Second

// checkReceipts checks that every record that an honest node acknowledged is in a ledger.
func (c *Checker) checkReceipts(ctx context.Context, all ledgers) {
	present := map[treaty.Hash]bool{}
	for _, l := range all {
		entries, err := readEntries(func(path string) ([]byte, error) {
			return c.tools.GetLedger(ctx, l.reader, l.accord.Net.Digest, path)
		})
		c.expect(Durability, err == nil, now(), "%s lacks entries of accord %d: %v", l.reader,
			l.accord.Net.Accord.Epoch, err)
		for _, e := range entries {
			present[treaty.EntryID(e)] = true
		}
	}
	for _, r := range c.receipts {
		if !c.plot.IsHostile(r.nation) && !c.lostDisk(r.nation, r.at, r.at.Add(unsentFor)) {
			c.expect(Durability, present[r.record], r.at, "record %s, which %s acknowledged, is in no ledger",
				r.record.Short(), r.nation)
		}
	}
}

// Proved records the result of exporting or verifying a proof, or of answering a consultation. An error counts as a
// violation of the promise Proof. Proved reports whether err is nil.
func (c *Checker) Proved(what string, err error) bool {
	return c.expect(Proof, err == nil, now(), "%s: %v", what, err)
}
