package treaty

import (
	"fmt"
)

// Statement is the form in which the public log shows a record that people wrote, such as a notice or a reply. The
// tally derives it from the record.
//
// A Statement omits the record's exact time. It also omits the sequence number, which would reveal how many seals the
// nation made. The nation's signature covers both values, so the signature is omitted too, and the public log's
// cosignatures vouch for the statement instead.
//
// Exactly one of the pointer fields is set.
type Statement struct {
	Record Hash   `cbor:"1,keyasint"` // the record's id in the ledger
	Nation Nation `cbor:"2,keyasint"`
	Time   Time   `cbor:"3,keyasint"` // the minute in which the nation signed the record

	Remark   *Remark   `cbor:"4,keyasint,omitempty"` // a report of casualties or coverage, or a verdict's withdrawal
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

// TypeStatement marks a ledger entry that holds a Statement.
const TypeStatement ContentType = "application/vnd.truceline.statement-v1+cbor"

// maxStatement bounds an encoded Statement. The largest one from an honest nation withdraws a verdict: it holds the
// reason and the whole verdict, whose summary quotes a clause.
const maxStatement = 16 << 10

// IsStatement reports whether an entry is a Statement (the public log's form of a record), by its first bytes.
func IsStatement(entry []byte) bool { return isDerivedAs(entry, TypeStatement) }

// StatementEntry returns the form of a record for the public log, or nil if the record is not published. A Remark is
// published only if it reports harm (casualties and damage) or coverage, or withdraws a verdict. Other remarks may
// reveal details of the sensors.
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

// PeekRecord reads an entry of any network that is either a signed record or a Statement (the public log's form of a
// record). For a Statement, the result's fields Signed, Seq and Misbehaviour.Statements are empty.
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

// EntryID returns the id by which other entries refer to an entry. That is the entry's SHA-256, except that a Statement
// (the public log's form of a record) has the id of the original record.
func EntryID(entry []byte) Hash {
	if IsStatement(entry) {
		if r, _, _, err := peekStatement(entry); err == nil {
			return r.ID
		}
	}
	return HashOf(entry)
}
