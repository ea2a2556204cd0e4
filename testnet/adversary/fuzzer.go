package adversary

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"time"

	"truceline/node"
	"truceline/node/peer"
	"truceline/publish/view"
	"truceline/treaty"
)

// fuzzFor is how long the fuzzer signs records after each start.
const fuzzFor = 90 * time.Second

// fuzzer signs records of every type with odd contents, including types that the accord does not have.
type fuzzer struct {
	base
	bodies *oddBodies // guarded by mu
}

func newFuzzer(s Self) *fuzzer { return &fuzzer{newBase(s), newOddBodies(s)} }

// In collects the ids of other nations' seals, incidents and inquiries, so that generated records can refer to them.
func (f *fuzzer) In(_ treaty.Nation, c peer.Class, msg []byte) bool {
	if c != peer.Records {
		return true
	}
	r, err := treaty.ParseRecord(msg)
	if err == nil {
		f.remember(r)
	}
	return true
}

func (f *fuzzer) remember(r *treaty.Record) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch b := f.bodies; {
	case r.Seal != nil && r.Seal.Count > 0:
		b.seals = append(b.seals[max(0, len(b.seals)-maxKept):], r.ID)
	case r.Incident != nil:
		b.incidents = append(b.incidents[max(0, len(b.incidents)-maxKept):], r.ID)
	case r.InquiryRequest != nil:
		b.inquiries = append(b.inquiries[max(0, len(b.inquiries)-maxKept):], r.InquiryID())
	}
}

// readLedger collects verdicts and consultations from the node's own public API.
func (f *fuzzer) readLedger(ctx context.Context, api http.Handler) {
	read := func(path string, into any) {
		answer := httptest.NewRecorder()
		api.ServeHTTP(answer, httptest.NewRequestWithContext(ctx, http.MethodGet, path, nil))
		_ = json.Unmarshal(answer.Body.Bytes(), into) // on failure the fuzzer invents ids instead
	}
	var verdicts view.VerdictList
	var consultations view.ConsultationList
	read("/v1/verdicts?limit=8", &verdicts)
	read("/v1/consultations", &consultations)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.bodies.verdicts, f.bodies.consultations = nil, nil
	for _, v := range verdicts.Verdicts {
		f.bodies.verdicts = append(f.bodies.verdicts, v.Verdict)
	}
	for _, c := range consultations.Consultations {
		f.bodies.consultations = append(f.bodies.consultations, c.ID)
	}
}

// ownStatus returns the nation's entry in its node's status, which has the numbers of its records.
func (f *fuzzer) ownStatus(h node.AdversaryAPI) view.Member {
	return h.Status().Network.Members[f.Net.Index(f.Nation)]
}

// Run generates a record every 300 ms, and submits most of these records through the node. The remaining records, and
// those that the node refuses, it signs itself and sends directly to the peers, with an implausible signing time and
// the nation's next record number.
func (f *fuzzer) Run(ctx context.Context, h node.AdversaryAPI) error {
	signer, err := f.signer()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, fuzzFor)
	defer cancel()
	return f.every(ctx, 300*time.Millisecond, func() {
		if f.intN(8) == 0 {
			f.readLedger(ctx, h.Observer)
		}
		f.mu.Lock()
		body, signedAt := f.bodies.next(h.Now()), f.bodies.oddTime(h.Now())
		f.mu.Unlock()
		if f.intN(4) > 0 {
			r, err := h.Submit(ctx, body)
			if err == nil {
				f.remember(r)
				return
			}
		}
		self := f.ownStatus(h)
		r, err := signer.SignRecord(self.LastSeq+uint64(self.Waiting)+1, signedAt, body)
		// Do not send a record that breaks the accord's rules: the peers would then ignore this nation for a minute.
		if err != nil || r.CheckRules(f.Net.Accord.Policy) != nil {
			return
		}
		f.remember(r)
		for _, to := range f.others() {
			h.Send(to, peer.Records, r.Raw())
		}
	})
}
