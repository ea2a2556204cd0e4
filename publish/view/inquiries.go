package view

import (
	"errors"

	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/treaty"
)

// Inquiry is the public state of an inquiry that has opened. It shows no details of exhibits, only the hashes and kinds
// that the determinations cite.
type Inquiry struct {
	ID       treaty.Hash         `json:"id"`
	Index    uint64              `json:"index"` // of the entry that opened it
	Exercise bool                `json:"exercise"`
	State    treaty.InquiryState `json:"state"`
	Question string              `json:"question"`
	// The subject is either a verdict, which may belong to the earlier accord SubjectAccord, or an area and a period.
	Subject       treaty.Hash   `json:"subject,omitzero"`
	SubjectAccord treaty.Hash   `json:"subject_accord,omitzero"`
	Area          treaty.Circle `json:"area,omitzero"`
	From          treaty.Time   `json:"from,omitempty"`
	Until         treaty.Time   `json:"until,omitempty"`
	Place         *Place        `json:"place"`
	// RequestedBy lists the nations whose requests opened it.
	RequestedBy []treaty.Nation `json:"requested_by"`
	OpenedAt    treaty.Time     `json:"opened_at"`
	HearingEnds treaty.Time     `json:"hearing_ends"`
	Deadline    treaty.Time     `json:"deadline"`
	Accused     treaty.Party    `json:"accused,omitempty"` // see treaty.Inquiry
	EndedAt     treaty.Time     `json:"ended_at,omitempty"`
	Verdict     treaty.Hash     `json:"verdict,omitzero"`
	// Corrections are those of Verdict.
	Corrections []events.Correction `json:"corrections,omitempty"`
	// Covers lists the further breaches of the subject's event that the request names.
	Covers []treaty.Hash `json:"covers,omitempty"`
	// Unsourced is true if retracted exhibits have left Verdict, a breach, with too few sources.
	Unsourced bool `json:"unsourced,omitempty"`
	// Harm is the harm that nations have reported in an inquiry into an area.
	Harm *treaty.HarmCount `json:"harm,omitempty"`
	// Determinations has each nation's latest determination, and Silent the nations that have none.
	Determinations []Determination `json:"determinations"`
	Silent         []treaty.Nation `json:"silent"`
	Replies        []Reply         `json:"replies,omitempty"`
	// Summary and Links refer to the inquiry's latest log entry.
	Summary string `json:"summary"`
	Links   Links  `json:"links"`
}

// Determination is one nation's conclusion in an inquiry. It is not a verdict.
type Determination struct {
	Nation treaty.Nation `json:"nation"`
	Record treaty.Hash   `json:"record"`
	Signed treaty.Time   `json:"signed"`
	treaty.Determination
}

// InquiryList is a page of inquiries, newest first.
type InquiryList struct {
	Exercise  bool      `json:"exercise"`
	Size      uint64    `json:"size"`
	Inquiries []Inquiry `json:"inquiries"`
	// Next is the path of the next, older page, if there is one.
	Next string `json:"next,omitempty"`
}

// MaxInquiries bounds a page of inquiries. It is small because each inquiry can hold the written reasons of all
// nations.
const MaxInquiries = 20

// errNoInquiry is also returned for an inquiry that is requested but not yet open, so that the public cannot learn of
// the request.
const errNoInquiry = NotFoundError("no inquiry with this id has opened on this node")

// Inquiry returns the inquiry with the given id.
func (r *Reader) Inquiry(id treaty.Hash) (Inquiry, error) {
	q, err := r.Index.Inquiry(id)
	if errors.Is(err, index.ErrNoInquiry) {
		err = errNoInquiry
	}
	if err != nil {
		return Inquiry{}, err
	}
	return r.inquiryOf(q)
}

// Inquiries returns a page of the inquiries in a state, or in any state if it is 0.
func (r *Reader) Inquiries(state treaty.InquiryState, p Paging) (InquiryList, error) {
	list := InquiryList{Exercise: r.Accord().Exercise, Size: r.Index.Indexed()}
	found, err := r.Index.Inquiries(state, min(p.Before, list.Size), p.Limit+1)
	if err != nil {
		return list, err
	}
	found, more := cutPage(found, p.Limit)
	if more {
		list.Next = p.Next(found[p.Limit-1].Opening.Index)
	}
	list.Inquiries, err = index.Load(found, r.inquiryOf)
	return list, err
}

func (r *Reader) inquiryOf(q index.Inquiry) (out Inquiry, err error) {
	latest, request, net := q.Latest, &q.Latest.Request, r.Index.Net()
	out = Inquiry{
		ID: q.ID, Index: q.Opening.Index, Exercise: latest.Exercise, State: latest.State, Question: request.Question,
		Area: request.Area, From: request.From, Until: request.Until, RequestedBy: q.Opening.Joined,
		OpenedAt: latest.Opened, HearingEnds: latest.HearingEnds, Deadline: latest.Deadline, Verdict: latest.Verdict,
		Determinations: []Determination{}, Summary: latest.Summary, Links: linksOf("inquiries", latest.Hash),
		Accused: latest.Accused,
	}
	if latest.State != treaty.InquiryOpen {
		if _, out.EndedAt, err = r.Index.EndOf(q); err != nil {
			return out, err
		}
	}
	position := request.Area.Centre
	if subject, accord, _, err := treaty.PeekVerdict(request.Verdict); err == nil {
		out.Subject, position = treaty.HashOf(request.Verdict), subject.Position
		if accord != net.Digest {
			out.SubjectAccord = accord
		}
	}
	var determined []treaty.Nation
	for _, d := range q.Determinations {
		determined = append(determined, d.Nation)
		out.Determinations = append(out.Determinations, Determination{
			Nation: d.Nation, Record: d.ID, Signed: d.Time, Determination: *d.Determination,
		})
	}
	out.Place, out.Silent = PlaceOf(r.Places, position), net.Missing(determined)
	if !request.CoversUnrelated() { // one nation's list must not put breaches in doubt on their pages
		for _, b := range request.Covers {
			out.Covers = append(out.Covers, b.Verdict)
		}
	}
	if i, final, _ := r.Index.Log().Find(latest.Verdict); final {
		v, err := r.VerdictAt(i)
		if out.Corrections = v.Corrections; err != nil {
			return out, err
		}
	}
	var errSources, errHarm error
	out.Unsourced, errSources = r.Index.Unsourced(latest.Verdict)
	out.Harm, errHarm = r.Index.Harm(q.ID)
	out.Replies, err = r.Index.Replies(q.ID)
	return out, errors.Join(err, errSources, errHarm)
}

// FindInquiryEntry is the Finder of the entries and determinations of inquiries that have opened.
func FindInquiryEntry(x *index.Index, id treaty.Hash) (Entry, error) {
	e, err := FindEntry(x, id)
	if err != nil || treaty.IsInquiry(e.Bytes) {
		return e, err
	}
	if r, err := treaty.PeekRecord(e.Bytes); err == nil && r.Determination != nil {
		if _, err := x.Inquiry(r.Determination.Inquiry); !errors.Is(err, index.ErrNoInquiry) {
			return e, err
		}
	}
	return Entry{}, notFound("this id names neither an entry of an inquiry nor a determination")
}
