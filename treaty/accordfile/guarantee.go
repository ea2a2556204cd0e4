package accordfile

import (
	"fmt"

	"go.yaml.in/yaml/v3"

	"truceline/internal/decimal"
	"truceline/treaty"
)

// GuaranteeTerms is the part of an accord file about consultations and inquiries. Scenario files embed it too.
type GuaranteeTerms struct {
	// What the governments commit to, in the treaty's words: up to 4,096 bytes. A consultation's pages quote it.
	Guarantee string `yaml:"guarantee,omitempty"`
	// Named parts of the contact line. They must not overlap.
	Stretches []docStretch `yaml:"stretches,omitempty"`
	// The conditions that open a consultation. They need `answers`.
	Triggers []docTrigger `yaml:"triggers,omitempty"`
	// Enables consultations. Every nation then needs a government key.
	Answers *docAnswers `yaml:"answers,omitempty"`
	// An affirmed consultation becomes STANDING_DOWN, but not closed, after this long without a breach of a trigger's
	// clauses. Required with `answers`.
	Quiet docDuration `yaml:"quiet,omitempty"`
	// Enables inquiries.
	Inquiries *docInquiries `yaml:"inquiries,flow,omitempty"`
}

type docStretch struct {
	// The stretch's name.
	ID string `yaml:"id"`
	// Where the stretch begins, measured along the line from its start.
	FromMm docKm `yaml:"from_km"`
	// Where the stretch ends.
	ToMm     docKm `yaml:"to_km"`
	docWatch `yaml:",inline"`
}

// docWatch holds the YAML keys that name the watchers of a stretch or a zone.
type docWatch struct {
	// The members whose detections and weather reports count here. All members still judge and vote.
	Watchers []treaty.Nation `yaml:"watchers,flow,omitempty"`
	// The number e of watchers that may lie. Default for w watchers: max(1, ⌊(w-1)/3⌋). It is never less than
	// `resilience` in `policy`.
	Resilience uint32 `yaml:"resilience,omitempty"`
	// The total number of microphones that the watchers deploy in this area. It raises each watcher's quota to two
	// sensor statuses per microphone, and to 60 sounds per microphone in 20 s (at most 2,100 sounds).
	Microphones uint32 `yaml:"microphones,omitempty"`
}

type docTrigger struct {
	// The trigger's name.
	ID string `yaml:"id"`
	// The ids of the clauses whose breaches count.
	Clauses []treaty.ClauseID `yaml:"clauses,flow"`
	// The number of different quarter-hours in which one party must have breached the trigger's clauses.
	Quarters uint32 `yaml:"quarters"`
	// The period in which the breaches must lie: whole quarter-hours, up to 31d.
	WithinNs docDuration `yaml:"within"`
	// The number of different stretches in which the breaches must lie. Default: their place does not matter.
	Stretches uint32 `yaml:"stretches,omitempty"`
}

type docAnswers struct {
	// The first deadline for answers. After it, the governments that have not answered are listed.
	FirstNs docDuration `yaml:"first"`
	// The last deadline. A consultation that is not affirmed by then lapses.
	FullNs docDuration `yaml:"full"`
	// The number of governments needed to affirm that the guarantee applies: more than f. Default: a quorum.
	Affirm uint32 `yaml:"affirm,omitempty"`
	// Likewise to close a consultation.
	Close uint32 `yaml:"close,omitempty"`
}

type docInquiries struct {
	// The time in which the accused party can reply.
	HearingNs docDuration `yaml:"hearing"`
	// The time after which an inquiry lapses, at most 30d.
	WithinNs docDuration `yaml:"within"`
	// The number of nations whose exhibits a breach needs, at least 2.
	Sources uint32 `yaml:"sources"`
	// The hearing in an inquiry into a major incursion: 1h by default, and never longer than `hearing`.
	UrgentHearingNs docDuration `yaml:"urgent_hearing,omitempty"`
}

// docKm is a distance along the line in kilometres, exact to a millimetre.
type docKm int64

func (k *docKm) UnmarshalYAML(n *yaml.Node) error {
	return scalar(n, func(s string) error {
		v, err := decimal.ParseExact(s, 6)
		if err != nil {
			return fmt.Errorf("%q is not a number of kilometres: write 40 or 7.5", s)
		}
		*k = docKm(v)
		return nil
	})
}

func (k docKm) MarshalYAML() (any, error) {
	return &yaml.Node{Kind: yaml.ScalarNode, Value: decimal.Format(int64(k), 6)}, nil
}

// Fill copies the terms into an accord.
func (d *GuaranteeTerms) Fill(a *treaty.Accord) {
	fill(a, d)
	a.QuietNs = int64(d.Quiet)
	a.SortWatchers()
}
