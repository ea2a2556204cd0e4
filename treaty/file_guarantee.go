package treaty

import (
	"fmt"

	"gopkg.in/yaml.v3"

	"truceline/internal/decimal"
)

// GuaranteeTerms is what an accord file says of consultations and inquiries. A scenario's land has it too.
type GuaranteeTerms struct {
	Stretches []docStretch  `yaml:"stretches,omitempty"`
	Triggers  []docTrigger  `yaml:"triggers,omitempty"`
	Answers   *docAnswers   `yaml:"answers,omitempty"`
	Quiet     docDuration   `yaml:"quiet,omitempty"`
	Inquiries *docInquiries `yaml:"inquiries,flow,omitempty"`
}

type docStretch struct {
	ID       string `yaml:"id"`
	FromMm   docKm  `yaml:"from_km"`
	ToMm     docKm  `yaml:"to_km"`
	docWatch `yaml:",inline"`
}

// docWatch is who watches a stretch or a zone.
type docWatch struct {
	Watchers    []Nation `yaml:"watchers,flow,omitempty"`
	Resilience  uint32   `yaml:"resilience,omitempty"`
	Microphones uint32   `yaml:"microphones,omitempty"`
}

type docTrigger struct {
	ID        string      `yaml:"id"`
	Clauses   []ClauseID  `yaml:"clauses,flow"`
	Quarters  uint32      `yaml:"quarters"`
	WithinNs  docDuration `yaml:"within"`
	Stretches uint32      `yaml:"stretches,omitempty"`
}

type docAnswers struct {
	FirstNs docDuration `yaml:"first"`
	FullNs  docDuration `yaml:"full"`
	Affirm  uint32      `yaml:"affirm,omitempty"`
	Close   uint32      `yaml:"close,omitempty"`
}

type docInquiries struct {
	HearingNs docDuration `yaml:"hearing"`
	WithinNs  docDuration `yaml:"within"`
	Sources   uint32      `yaml:"sources"`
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

// Fill puts the terms into an accord.
func (d *GuaranteeTerms) Fill(a *Accord) {
	fill(a, d)
	a.QuietNs = int64(d.Quiet)
	a.sortWatchers()
}
