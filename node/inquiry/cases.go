package inquiry

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"truceline/consensus/tally"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/publish/index"
	"truceline/treaty"
)

// List returns the inquiries of all accords on this machine: the open ones, the requests, and then those that ended.
func (d *Service) List() ([]api.Summary, error) {
	all, listed := []api.Summary{}, map[treaty.Hash]bool{}
	add := func(s api.Summary) {
		if !listed[s.ID] {
			all, listed[s.ID] = append(all, s), true
		}
	}
	err := d.eachIndex(func(x *index.Index) error {
		opened, err := x.Inquiries(0, index.End, math.MaxInt)
		for _, q := range opened {
			add(summarize(x, q))
		}
		return err
	})
	d.Tally(func(s *tally.State) {
		for _, v := range slices.Backward(s.Inquiries()) {
			add(api.Summary{ID: v.ID, Accord: d.Net.Digest, Inquiry: v.Inquiry})
		}
	})
	urgency := map[treaty.InquiryState]int{treaty.InquiryOpen: 2, treaty.InquiryRequested: 1}
	slices.SortStableFunc(all, func(a, b api.Summary) int { return urgency[b.State] - urgency[a.State] })
	return all, err
}

func summarize(x *index.Index, q index.Inquiry) api.Summary {
	s := api.Summary{ID: q.ID, Accord: x.Net().Digest, Inquiry: *q.Latest.Inquiry}
	s.Votes = []treaty.InquiryVote{} // the entry that opens an inquiry has none
	for _, r := range q.Determinations {
		b := r.Determination
		s.Votes = append(s.Votes, treaty.InquiryVote{
			Nation: r.Nation, Record: r.ID, Finding: b.Finding, Party: b.Party, Clause: b.Clause,
		})
	}
	return s
}

// Case returns an inquiry with the content of the files that this node holds, and the analysis of them.
func (d *Service) Case(ctx context.Context, id treaty.Hash) (*api.Case, error) {
	d.catchUp(ctx)
	k, err := d.load(id)
	if err != nil {
		return nil, err
	}
	for i := range k.Exhibits {
		x := &k.Exhibits[i]
		x.Status = api.FileStatus(d.Files.Status(x.File))
		if !x.Status.Held() {
			continue
		}
		x.Content, err = d.Files.Describe(x.File)
		if err != nil {
			x.Status = api.FileStatus(d.Files.Status(x.File))
			x.Status.Problem = err.Error()
		}
	}
	d.addHolders(ctx, k)
	addSources(k, d.networkOf(k.Accord))
	if v, ok := d.pending(id); ok && k.Pending() {
		d.addCovered(k, &v)
		k.Needs = d.needs(&v, k.Lapsed)
		var acts []*treaty.Determination
		for _, x := range k.Determinations {
			acts = append(acts, x.Determination)
		}
		k.Overlaps, err = d.overlaps(k, acts...)
		if err != nil {
			return nil, err
		}
	}
	return k, cmp.Or(d.addReplies(k), d.analyse(k))
}

// networkOf returns the network of an accord on this machine.
func (d *Service) networkOf(accord treaty.Hash) *treaty.Network {
	for _, a := range d.Earlier() {
		if a.Net.Digest == accord {
			return a.Net
		}
	}
	return d.Net
}

func (d *Service) addReplies(k *api.Case) error {
	_, subject := k.Request.Subject()
	return d.eachIndex(func(x *index.Index) error {
		replies, err := x.Replies(subject, k.ID)
		for _, r := range replies {
			k.Replies = append(k.Replies, api.Reply{Party: r.Party, Text: r.Text, Nations: r.Nations})
		}
		return err
	})
}

// withOpened calls `read` with an inquiry and the index of the newest accord's ledger in which the inquiry has opened.
// It returns ErrUnknown if there is no such ledger.
func (d *Service) withOpened(id treaty.Hash, read func(*index.Index, index.Inquiry) error) error {
	result := ErrUnknown
	err := d.eachIndex(func(x *index.Index) error {
		q, err := x.Inquiry(id)
		if !errors.Is(result, ErrUnknown) || errors.Is(err, index.ErrNoInquiry) {
			return nil
		}
		if err == nil {
			result = read(x, q)
		}
		return err
	})
	return cmp.Or(err, result)
}

// load returns an inquiry as the ledgers describe it, without the content of the exhibits' files.
func (d *Service) load(id treaty.Hash) (k *api.Case, err error) {
	err = d.withOpened(id, func(x *index.Index, q index.Inquiry) (err error) {
		k, err = d.assemble(x, summarize(x, q), q.Determinations)
		return err
	})
	// If this accord has a request with the same id as an earlier accord's inquiry, show the request only if the
	// earlier inquiry was left unfinished.
	unfinished := err == nil && k.Accord != d.Net.Digest && (k.Pending() || k.State == treaty.InquiryTransferred)
	v, isPending := d.pending(id)
	if isPending && (unfinished || errors.Is(err, ErrUnknown)) {
		k, err = d.assemble(d.Index, api.Summary{ID: id, Accord: d.Net.Digest, Inquiry: v.Inquiry}, nil)
	}
	if err != nil {
		return nil, err
	}
	if isPending && k.Pending() {
		k.Joined = v.Joined
		k.Exhibits = slices.DeleteFunc(k.Exhibits,
			func(x api.Exhibit) bool { return !slices.Contains(v.Exhibits, x.Record) })
	}
	err = cmp.Or(d.addVerdicts(k, cmp.Or(v.Recounted, v.Subject, k.Successor)),
		d.eachIndex(func(x *index.Index) error { return addNotes(x, k) }))
	if isPending && k.Pending() {
		k.Lapsed = v.Lapsed
		d.markLapsed(k)
	}
	return k, err
}

func (d *Service) assemble(x *index.Index, s api.Summary, determinations []index.Record) (*api.Case, error) {
	k := &api.Case{Summary: s, Nation: d.Nation, Exhibits: []api.Exhibit{}, Determinations: []api.Determination{}}
	var voters []treaty.Nation
	for _, r := range determinations {
		voters = append(voters, r.Nation)
		k.Determinations = append(k.Determinations,
			api.Determination{Record: r.ID, Nation: r.Nation, Determination: r.Determination})
	}
	k.Silent = x.Net().Missing(voters)
	exhibits, err := x.Exhibits(s.ID)
	for _, r := range exhibits {
		k.Exhibits = append(k.Exhibits, api.Exhibit{
			ID: r.InquiryExhibit.Cite(r.Nation).ID, Record: r.ID, Nation: r.Nation, InquiryExhibit: r.InquiryExhibit,
		})
	}
	if err == nil {
		k.Harm, err = x.Harm(s.ID)
	}
	return k, err
}

// addVerdicts sets k.Subject, the verdict under inquiry, and k.Decision, the inquiry's own verdict. `current` is the id
// of the verdict under inquiry according to the tally, or zero.
func (d *Service) addVerdicts(k *api.Case, current treaty.Hash) (err error) {
	k.Decision, _, err = d.findVerdict(k.Verdict)
	requested, id := k.Request.Subject()
	if err != nil || requested == nil {
		return err
	}
	if k.Decision != nil {
		current = k.Decision.Amends
	}
	k.Subject, _, err = d.latestCount(cmp.Or(current, id))
	if err == nil {
		k.EarlierCounts, err = d.earlierCounts(k.Subject)
	}
	if k.Subject == nil { // a nation that joined later may lack the earlier accord's ledger
		k.Subject = &api.Verdict{ID: id, Verdict: requested}
	}
	return err
}

// findVerdict looks up a FINAL verdict in all accords on this machine. It returns the verdict and its ledger entry, or
// nil.
func (d *Service) findVerdict(id treaty.Hash) (found *api.Verdict, entry []byte, err error) {
	err = d.eachIndex(func(x *index.Index) error {
		i, final, _ := x.Log().Find(id)
		if !final {
			return nil
		}
		raw, err := x.Log().Entry(i)
		if err != nil || !treaty.IsVerdict(raw) {
			return err
		}
		v, err := x.Verdict(i)
		if err != nil {
			return err
		}
		entry = raw
		found, err = api.NewVerdict(x, v.Entry())
		return err
	})
	return found, entry, err
}
