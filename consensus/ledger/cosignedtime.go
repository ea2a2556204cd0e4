package ledger

import (
	"slices"

	"truceline/treaty"
)

// CosignedLedgerTime is like FinalLedgerTime, but stays behind while the last certificates lack their cosignatures.
// Readers see only cosigned entries, so their view ends at this time.
func (l *Ledger) CosignedLedgerTime() treaty.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cosignedSize == l.finalSize {
		return l.finalClock.time
	}
	return l.cosignedTime
}

// advanceCosignedTime must be called, with the mutex held, after a certificate or a cosigned checkpoint is added.
func (l *Ledger) advanceCosignedTime() {
	if l.cosignedSize >= l.previousSize {
		l.cosignedTime = max(l.cosignedTime, l.previousTime)
	}
}

// estimateCosignedTime returns a lower bound of the ledger time at the last cosigned entry, which is not stored.
func (l *Ledger) estimateCosignedTime() treaty.Time { return l.estimateTime(l.cfg.Net, l.cosignedSize) }

// estimateTime returns a lower bound of the ledger time after the first `size` entries. Ledger time is the lower median
// of the nations' latest times, so a record that is old or unreadable can be left out.
func (l *tree) estimateTime(net *treaty.Network, size uint64) treaty.Time {
	const lastEntries = 1024
	latest := make([]treaty.Time, net.N)
	entries, _ := l.Entries(size-min(size, lastEntries), size)
	for _, entry := range entries {
		if r, err := treaty.ParseRecord(entry); err == nil {
			if i := net.Index(r.Nation); i >= 0 {
				latest[i] = max(latest[i], r.Time)
			}
		}
	}
	slices.Sort(latest)
	return latest[(len(latest)-1)/2]
}

// CosignedLedgerTime returns the result of Ledger.CosignedLedgerTime, in whole minutes. The public log has cosignatures
// of its own, so the time also stays before the first verdict that lacks those.
func (p *PublicLog) CosignedLedgerTime() treaty.Time {
	t := p.ledger.cfg.Net.Accord.Policy.PublicTime(p.ledger.CosignedLedgerTime())
	for i, due := p.CosignedSize(), p.published(); i < due; i++ {
		entry, ok, err := p.store.get(p.store.numberKey(kindEntry, i))
		if !ok || err != nil {
			return 0
		}
		if v, _, _, err := treaty.PeekVerdict(entry); err == nil {
			return min(t, v.LedgerTime.Add(-treaty.PublishEvery))
		}
	}
	return t
}
