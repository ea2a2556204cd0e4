package order

import (
	"fmt"

	"truceline/consensus/ledger"
	"truceline/treaty"
)

// Snapshot presents the ledger's last certificate to Raft as the node's snapshot.
type Snapshot struct {
	Net    *treaty.Network
	Ledger *ledger.Ledger
}

// Latest returns the last certificate, encoded, with its position in the Raft log.
func (s Snapshot) Latest() (index, term uint64, data []byte, ok bool) {
	cert := s.Ledger.Certified()
	if cert == nil {
		return 0, 0, nil, false
	}
	return cert.Checkpoint.Index, cert.Checkpoint.Term, treaty.Encode(cert), true
}

// Position returns the index and term of the last certified Raft entry, or zeros if there is none.
func (s Snapshot) Position() (index, term uint64) {
	if cert := s.Ledger.Certified(); cert != nil {
		return cert.Checkpoint.Index, cert.Checkpoint.Term
	}
	return 0, 0
}

// Accept returns an error unless a leader's snapshot is a valid commit certificate for the given index and term.
func (s Snapshot) Accept(index, term uint64, data []byte) error {
	cert, err := treaty.DecodeCertificate(data)
	if err != nil {
		return err
	}
	if cert.Checkpoint.Index != index || cert.Checkpoint.Term != term || cert.Step != treaty.StepCommit {
		return fmt.Errorf("%w: the snapshot is for index %d, its certificate for %d", treaty.ErrMalformed, index,
			cert.Checkpoint.Index)
	}
	return s.Net.VerifyCertificate(cert)
}
