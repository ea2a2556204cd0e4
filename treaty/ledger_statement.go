package treaty

import (
	"fmt"
)

// Statement is the public form of a record that people wrote, under an accord with a public log. The tally derives it.
// It omits the record's exact time, and its sequence number, which would reveal how many seals the nation made. The
// nation's signature covers both, so it is omitted too, and the log's cosignatures vouch for the statement.
//
// Exactly one of the bodies is set.
type Statement struct {
	Record Hash   `cbor:"1,keyasint"` // the record's id in the ledger
	Nation Nation `cbor:"2,keyasint"`
	Time   Time   `cbor:"3,keyasint"` // the minute in which the nation signed the record

	Remark   *Remark   `cbor:"4,keyasint,omitempty"` // a report of harm or coverage, or a withdrawal
	Notice   *Notice   `cbor:"5,keyasint,omitempty"`
	Request  *Request  `cbor:"6,keyasint,omitempty"`
	Delivery *Delivery `cbor:"7,keyasint,omitempty"`
	Reply    *Reply    `cbor:"8,keyasint,omitempty"`
	Convicts *Convicts `cbor:"9,keyasint,omitempty"`

	Determination *Determination `cbor:"10,keyasint,omitempty"`
}

// Convicts is the public form of a proven misbehaviour. It omits the proof, which may contain seals.
type Convicts struct {
	Accused Nation           `cbor:"1,keyasint"`
	Kind    MisbehaviourKind `cbor:"2,keyasint"`
}

// Text describes the misbehaviour in neutral words.
func (c *Convicts) Text() string {
	return fmt.Sprintf("%s is recorded as having contradicted itself (%s); the proof is in the members' ledger",
		c.Accused, c.Kind)
}

// TypeStatement marks a statement's entry.
const TypeStatement ContentType = "application/vnd.truceline.statement-v1+cbor"

// maxStatement bounds a statement's entry. The largest honest one is a withdrawal: a text and a verdict with a clause's
// text in its summary.
const maxStatement = 16 << 10

// IsStatement reports whether an entry is a statement, by its first bytes.
func IsStatement(entry []byte) bool { return isDerivedAs(entry, TypeStatement) }

// StatementEntry returns the public form of a record, or nil if it has none. Of remarks, only reports of harm or
// coverage and withdrawals are public, because the others may reveal details of the sensors.
func (n *Network) StatementEntry(r *Record) []byte {
	s := &Statement{
		Record: r.ID, Nation: r.Nation, Time: n.Accord.Policy.PublicTime(r.Time),
		Notice: r.Notice, Request: r.Request, Delivery: r.Delivery, Reply: r.Reply, Determination: r.Determination,
	}
	if m := r.Misbehaviour; m != nil {
		s.Convicts = &Convicts{m.Accused, m.Kind}
	}
	_, harm := ReadHarm(r.Remark)
	if _, coverage := ReadCoverage(r); harm || coverage || r.Remark != nil && r.Remark.Withdraws != nil {
		s.Remark = r.Remark
	}
	if s.record().Body() == nil {
		return nil
	}
	if entry := n.derivedEntry(TypeStatement, s); len(entry) <= maxStatement {
		return entry
	}
	return nil
}

func (s *Statement) record() *Record {
	r := &Record{
		ID: s.Record, Nation: s.Nation, Time: s.Time,
		Remark: s.Remark, Notice: s.Notice, Request: s.Request, Delivery: s.Delivery, Reply: s.Reply,
		Determination: s.Determination,
	}
	if c := s.Convicts; c != nil {
		r.Misbehaviour = &Misbehaviour{Accused: c.Accused, Kind: c.Kind, Statements: [][]byte{}}
	}
	return r
}

// PeekRecord reads an entry that is a record or a statement, without knowing the network. The result for a statement
// has no Signed and no Seq, and its Misbehaviour has no Statements.
func PeekRecord(entry []byte) (*Record, error) {
	if !IsStatement(entry) {
		return ParseRecord(entry)
	}
	r, _, _, err := peekStatement(entry)
	return r, err
}

// ReadRecord is like PeekRecord, for an entry of this network.
func (n *Network) ReadRecord(entry []byte) (*Record, error) {
	if !IsStatement(entry) {
		return n.ParseRecord(entry)
	}
	r, accord, epoch, err := peekStatement(entry)
	if err == nil {
		err = n.checkAccord(accord, epoch)
	}
	if err != nil {
		return nil, err
	}
	return r, nil
}

func peekStatement(entry []byte) (r *Record, accord Hash, epoch uint32, err error) {
	s := new(Statement)
	if accord, epoch, err = peekDerived(entry, TypeStatement, s); err != nil {
		return nil, accord, epoch, fmt.Errorf("statement: %w", err)
	}
	r = s.record()
	switch body := r.Body(); {
	case body == nil || s.Record.IsZero() || !s.Nation.Valid():
		err = fmt.Errorf("%w: a statement names a record and a nation, and has exactly one body", ErrMalformed)
	case s.Convicts == nil:
		err = body.Check()
	case !s.Convicts.Accused.Valid() || !s.Convicts.Kind.Valid():
		err = fmt.Errorf("%w: a statement of misbehaviour names a nation and a kind", ErrMalformed)
	}
	if err != nil {
		return nil, accord, epoch, err
	}
	return r, accord, epoch, nil
}

// EntryID returns the id by which other entries name an entry: its SHA-256 or, for a statement, its record's id.
func EntryID(entry []byte) Hash {
	if IsStatement(entry) {
		if r, _, _, err := peekStatement(entry); err == nil {
			return r.ID
		}
	}
	return HashOf(entry)
}
