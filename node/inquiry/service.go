// Package inquiry is a nation's side of inquiries. It presents them to the officer, validates and signs the officer's
// statements, and continues open inquiries under the next accord. Package tally does the counting.
package inquiry

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/node/inquiry/exhibitstore"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/publish/index"
	"truceline/treaty"
)

// A Service handles inquiries under one accord. Its exported fields are required and must not change after first use.
// Its methods may run concurrently, except that Continue, Maintain and CheckSources must not overlap with themselves.
type Service struct {
	Net    *treaty.Network
	Nation treaty.Nation
	Index  *index.Index // of the members' ledger
	Events Events
	Files  *exhibitstore.Store
	// Tally calls `read` with the tentative state of the tally, and Ordered returns the tentative size of the ledger.
	Tally   func(read func(*tally.State))
	Ordered func() uint64
	// Submit signs a record. The record is durable when Submit returns.
	Submit func(context.Context, treaty.Body) (*treaty.Record, error)
	// Earlier returns the earlier accords on this machine, oldest first.
	Earlier func() []EarlierAccord
	Now     func() treaty.Time
	Log     *slog.Logger

	refiled map[treaty.Hash]bool // the hashes of the statements that Continue has submitted

	upkeep upkeep
	// `lost` is the last result of CheckSources, and lostAt holds the revision of each index at that time.
	lost   []treaty.Hash
	lostAt []uint64

	mu        sync.Mutex
	voting    chan struct{}              // see lockVoting
	signed    map[treaty.Hash]signedVote // by inquiry: this node's latest determination since its start
	changes   map[treaty.Hash]Change     // by inquiry
	unsourced []api.Verdict              // see Unsourced
}

// EarlierAccord gives access to the ledger of an earlier accord.
type EarlierAccord struct {
	Net *treaty.Network
	// Live is true while the accord's network still finalizes entries.
	Live bool
	// ReadIndex calls `read` with the ledger's index. It does nothing if the ledger is closed.
	ReadIndex func(read func(*index.Index) error) error
}

// ErrUnknown means that no ledger on this machine has an inquiry with the given id.
var ErrUnknown = errors.New("this node knows no such inquiry: copy the id from truceline inquiry list")

// eachIndex calls `read` for this accord and then for the earlier ones, newest first.
func (d *Service) eachIndex(read func(*index.Index) error) error {
	err := read(d.Index)
	for _, a := range slices.Backward(d.Earlier()) {
		if err == nil {
			err = a.ReadIndex(read)
		}
	}
	return err
}

// lockVoting keeps a determination that the node signs automatically from replacing one that the officer has just
// signed. The holder may wait for as long as signing is suspended, so other callers give up when ctx ends.
func (d *Service) lockVoting(ctx context.Context) (unlock func(), _ error) {
	d.mu.Lock()
	if d.voting == nil {
		d.voting = make(chan struct{}, 1)
	}
	d.mu.Unlock()
	select {
	case d.voting <- struct{}{}:
		return func() { <-d.voting }, nil
	case <-ctx.Done():
		return nil, fmt.Errorf("the determination is not signed, because an earlier one still waits "+
			"(truceline node status says whether signing is suspended): %w", ctx.Err())
	}
}

// pending returns the tally's state of a requested or open inquiry.
func (d *Service) pending(id treaty.Hash) (v tally.InquiryView, ok bool) {
	d.Tally(func(s *tally.State) { v, ok = s.Inquiry(id) })
	return v, ok
}

const (
	// readWait and signWait limit the wait for records to become FINAL: readWait before an inquiry is read, and
	// signWait when a statement is filed.
	readWait = 2 * time.Second
	signWait = 10 * time.Second
)

// await waits until the condition `holds` is true, checking it whenever the index grows. It returns false if the time
// limit passes first.
func (d *Service) await(ctx context.Context, limit time.Duration, holds func() bool) bool {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for {
		grown := d.Index.Grown()
		if holds() {
			return true
		}
		select {
		case <-grown:
		case <-ctx.Done():
			return false
		}
	}
}

// catchUp waits briefly until all ordered records are FINAL and indexed, so that an officer sees what another officer
// has just filed.
func (d *Service) catchUp(ctx context.Context) {
	ordered := d.Ordered()
	d.await(ctx, readWait, func() bool { return d.Index.Indexed() >= ordered })
}

// sign checks that a statement would have an effect, verifies and permanently stores the files that it names, and then
// submits it.
func (d *Service) sign(ctx context.Context, body treaty.Body, files ...exhibitstore.File) (*treaty.Record, error) {
	if err := d.admit(body); err != nil {
		return nil, err
	}
	for _, f := range files {
		if err := d.Files.Keep(f); err != nil {
			return nil, err
		}
	}
	// Start the timeout only now, because hashing large files can take longer than signWait.
	ctx, cancel := context.WithTimeout(ctx, signWait)
	defer cancel()
	return d.Submit(ctx, body)
}

// admit returns an error unless a statement is valid and would have an effect.
func (d *Service) admit(body treaty.Body) error {
	if err := body.Check(); err != nil {
		return err
	}
	if d.Index.LacksHistory() { // with an incomplete ledger, the officer may not have seen every exhibit
		return fmt.Errorf("%w: see truceline node status, and try again later", ledger.ErrIncomplete)
	}
	if why := d.refusal(body); why != "" {
		return d.explain(why)
	}
	return nil
}

// file signs an officer's statement, and waits briefly for it to become FINAL.
func (d *Service) file(ctx context.Context, body treaty.Body, files ...exhibitstore.File) (*api.Receipt, error) {
	r, err := d.sign(ctx, body, files...)
	if err != nil {
		return nil, err
	}
	return d.receipt(ctx, r), nil
}

// receipt waits briefly for a record to become FINAL, and returns the officer's receipt for it.
func (d *Service) receipt(ctx context.Context, r *treaty.Record) *api.Receipt {
	receipt := &api.Receipt{Inquiry: r.InquiryID(), Record: r.ID}
	if r.InquiryExhibit != nil {
		receipt.Exhibit = r.InquiryExhibit.Cite(d.Nation).ID
	}
	receipt.Final = d.await(ctx, signWait, func() bool { return d.indexed(r.ID) })
	return receipt
}

func (d *Service) indexed(record treaty.Hash) bool {
	i, final, _ := d.Index.Log().Find(record)
	return final && i < d.Index.Indexed()
}

// rejectedRemark is the reason for rejecting a statement when the nation has used up its hourly quota of remarks. It
// distinguishes that quota from the quotas of inquiries.
const rejectedRemark = "REMARK_QUOTA"

// refusal returns the reason why the tally would reject a statement, or "".
func (d *Service) refusal(body treaty.Body) (why string) {
	d.Tally(func(s *tally.State) {
		switch b := body.(type) {
		case *treaty.InquiryRequest:
			why = s.RefusesInquiryRequest(d.Nation, b)
		case *treaty.InquiryExhibit:
			why = s.RefusesExhibit(d.Nation, b)
		case *treaty.Determination:
			why = s.RefusesDetermination(d.Nation, b)
		case *treaty.Remark:
			if !s.MayRemark(d.Nation) {
				why = rejectedRemark
			}
		}
	})
	return why
}

// explain turns the tally's reason for rejecting a statement into an error that tells the officer what to do.
func (d *Service) explain(why string) error {
	switch parties := d.Net.Accord.Parties; why {
	case tally.RejectedRepeated:
		return errors.New("this nation has already filed that")
	case tally.RejectedUnknownInquiry, tally.RejectedInquiryEnded:
		return errors.New("the inquiry has ended: request a new one, with another question or into its verdict")
	case tally.RejectedNotInForce:
		return errors.New("the accord's ledger has not started, or the next accord is taking over: try again later")
	case tally.RejectedNotOpen:
		return fmt.Errorf("the inquiry is not open yet: %d nations must join it first", d.Net.F+1)
	case tally.RejectedSuperseded:
		return errors.New("that verdict does not stand: copy the current one from truceline verdict list")
	case tally.RejectedUnknownExhibit:
		return errors.New("the inquiry has no such exhibit: copy the id from truceline inquiry show")
	case tally.RejectedUnknownParty:
		return fmt.Errorf("the accord has no such party: use %s or %s", parties[0].Code, parties[1].Code)
	case tally.RejectedUnknownClause:
		return errors.New("no such clause was in force at the time of the act: see truceline accord show")
	case rejectedRemark:
		return fmt.Errorf("this nation has signed %d remarks within an hour: try again later", treaty.MaxRemarks)
	case tally.RejectedQuota:
		return fmt.Errorf("this nation has reached a quota, until an inquiry ends: %d inquiries with %d exhibits "+
			"and %d GB in all, or %d exhibits and %d determinations in one", treaty.MaxInquiries,
			treaty.MaxOpenExhibits, treaty.MaxOpenExhibitBytes>>30, treaty.MaxInquiryExhibits, treaty.MaxDeterminations)
	}
	return fmt.Errorf("the tally would reject it: %s", why)
}
