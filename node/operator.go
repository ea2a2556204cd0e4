package node

import (
	"context"
	"net/http"

	"truceline/node/alert"
	"truceline/node/casefile"
	"truceline/node/evidence"
	"truceline/node/filing"
	"truceline/node/inspect"
	"truceline/node/judging"
	"truceline/node/observe/view"
	"truceline/node/operator"
	"truceline/treaty"
)

// The requests and responses of the operator's API. Each is documented at its definition.
type (
	Briefing       = inspect.Briefing
	CaseFile       = casefile.File
	CitedDetection = casefile.CitedDetection
	Decision       = judging.Decision
	Delivered      = filing.Delivered
	InviteEnded    = operator.InviteEnded
	InviteMade     = operator.InviteMade
	Meaning        = inspect.Meaning
	NationSays     = casefile.NationSays
	NoticeItem     = casefile.Notice
	RestingVerdict = inspect.CitingVerdict
	ReviewEvent    = inspect.ReviewEvent
	ReviewItem     = inspect.ReviewItem
	ReviewQueue    = operator.ReviewQueue
	Supported      = filing.Supported
	TriedAlert     = operator.TriedAlert
	Why            = inspect.Why
	WhyEvent       = inspect.WhyEvent
	WhyHeard       = inspect.WhyHeard
	WhyVerdict     = inspect.WhyVerdict
)

// OperatorTokenFile is the file in a node's folder that holds the operator's token. Anybody who can read it can sign
// for the nation.
const OperatorTokenFile = operator.TokenFile

// ReadOperatorToken reads the operator's token from a node's folder.
func ReadOperatorToken(dir string) (string, error) { return operator.ReadToken(dir) }

// MakeOperatorToken is like ReadOperatorToken, but creates a missing token.
func MakeOperatorToken(dir string) (string, error) { return operator.EnsureToken(dir) }

// TryAlerts sends a test alert to each receiver.
func TryAlerts(ctx context.Context, receivers []alert.Receiver, nation treaty.Nation) []TriedAlert {
	return operator.TryAlerts(ctx, receivers, nation)
}

// SeenOf returns the hash by which a Decision identifies the assessment that the officer saw.
func SeenOf(a *treaty.Assessment) treaty.Hash { return judging.SeenOf(a) }

// Operator returns the handler of the operator's API, for use without sockets.
func (n *Node) Operator() (http.Handler, error) { return n.operator, nil }

// Reviews returns the pending reviews, the most urgent first.
func (n *Node) Reviews() ([]ReviewItem, error) { return n.inspector.Reviews() }

// Decide applies the duty officer's decision. It returns the signed attestation, or nil if the review was declined.
func (n *Node) Decide(ctx context.Context, incident treaty.Hash, d Decision) (*treaty.Record, error) {
	return n.member.Decide(ctx, incident, d)
}

// Decisions returns the duty officers' latest decisions, newest first.
func (n *Node) Decisions() ([]*evidence.Decision, error) { return n.inspector.Decisions() }

// CaseFile returns the evidence and attestations of an incident within the accord's horizon.
func (n *Node) CaseFile(incident treaty.Hash) (*CaseFile, error) {
	return n.inspector.CaseFile(incident)
}

// Briefing returns an incident's case file with the context that the duty officer needs for a decision.
func (n *Node) Briefing(incident treaty.Hash) (*Briefing, error) {
	return n.inspector.Briefing(incident)
}

// Why explains what the network detected at a time and place, and what verdict followed, if any.
func (n *Node) Why(at treaty.Time, near view.Near) (*Why, error) {
	return n.inspector.Why(context.Background(), at, near)
}

// Exhibit returns the recording of one sensor that a verdict rests on. If `public` is set, the result discloses only
// the measurement and its time.
func (n *Node) Exhibit(verdict treaty.Hash, sensor treaty.SensorID, public bool) (*treaty.Exhibit, error) {
	return n.recordings.Exhibit(verdict, sensor, public)
}

// Notices returns the notices, FINAL or tentative, that cover acts within the accord's horizon.
func (n *Node) Notices() []NoticeItem { return n.filer.Notices() }

// FileNotice signs a party's notice, unless it could have no effect. A notice without an area covers the whole line.
// Under rules 3, that may take several records, of which FileNotice returns the last.
func (n *Node) FileNotice(ctx context.Context, b *treaty.Notice) (*treaty.Record, error) {
	filed, err := n.filer.Notice(ctx, b)
	if err != nil {
		return nil, err
	}
	return filed.Record, nil
}
