// Package filing validates the nation's statements and submits them to the ledger. A statement that could have no
// effect is refused, with a remedy, before anything is signed.
package filing

import (
	"context"
	"fmt"
	"log/slog"

	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/node/peer"
	"truceline/publish/index"
	"truceline/publish/standing"
	"truceline/publish/view"
	"truceline/treaty"
)

// A Filer files statements under one accord. Its exported fields are required and must not change after first use. Its
// methods may run concurrently, except that two calls of the same periodically called method must not overlap.
type Filer struct {
	Net    *treaty.Network
	Nation treaty.Nation
	Ledger *ledger.Ledger
	Index  Index
	// Tally calls `read` with the tentative state of the tally.
	Tally func(read func(*tally.State))
	// Submit signs a record. The record is durable when Submit returns.
	Submit func(context.Context, treaty.Body) (*treaty.Record, error)
	Peers  func() []peer.PeerStatus
	// CarriedNotices returns the previous accord's notices that still apply.
	CarriedNotices func() []treaty.CountedNotice
	// Earlier returns the earlier accords on this machine, oldest first.
	Earlier func() []EarlierAccord
	Now     func() treaty.Time
	Log     *slog.Logger

	anchored        map[treaty.Hash]bool // accords that FileAnchors has finished
	checkedPassages map[treaty.Hash]bool // the withdrawn verdicts that WithdrawStrikes has finished with
	backlog         backlog              // of RequestConsultations
}

// Index is the part of a ledger's index that a Filer reads.
type Index interface {
	standing.History
	Indexed() uint64
	LacksHistory() bool
	FirstDecidedAt(treaty.Time) (uint64, error)
	Matching(ctx context.Context, f *index.Filter, from, to uint64, limit int) ([]uint64, error)
	Derived(from, to uint64, limit int) ([]uint64, error)
	StandingEntry(verdict treaty.Hash) ([]byte, error)
	Inquiry(id treaty.Hash) (index.Inquiry, error)
	StrikeOn(passage treaty.Hash) (treaty.Hash, error)
	LatestConsultation(treaty.Party) (view.Consultation, bool, error)
}

// EarlierAccord gives access to the ledger of an earlier accord.
type EarlierAccord struct {
	Net *treaty.Network
	// Live is true while the accord's network still finalizes entries.
	Live bool
	// Complete is true if the accord has ended and this machine holds its whole ledger.
	Complete bool
	// ReadIndex calls `read` with the ledger's index. It does nothing if the ledger is closed.
	ReadIndex func(read func(Index) error) error
	// Anchor returns the size and root of the accord's public log, for a later accord to vouch for. ok is false if they
	// are not available.
	Anchor func() (anchor treaty.Anchor, ok bool, err error)
}

// checkEventID returns an error unless id names a FINAL verdict or incident.
func (f *Filer) checkEventID(id treaty.Hash) error {
	entry, err := f.Ledger.FinalEntry(id)
	if err != nil || entry != nil && (treaty.IsVerdict(entry) || treaty.PeekType(entry) == treaty.TypeIncident) {
		return err
	}
	remedy := "copy the id from truceline verdict list, or that of an inquiry that has opened"
	if previous := f.Net.Accord.Follows; !previous.IsZero() {
		remedy += fmt.Sprintf("; for a verdict of the previous accord, add /accords/%s to --dir or --operator", previous)
	}
	return fmt.Errorf("%s is not a verdict or incident that is FINAL here: %s", id.Short(), remedy)
}
