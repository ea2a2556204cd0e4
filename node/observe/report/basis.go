package report

import (
	"cmp"
	"strconv"
	"strings"

	"truceline/internal/words"
	"truceline/treaty"
)

// Determination is one nation's conclusion in an inquiry. It is not a verdict.
type Determination struct {
	Nation treaty.Nation `json:"nation"`
	Record treaty.Hash   `json:"record"`
	Signed treaty.Time   `json:"signed"`
	treaty.Determination
}

// basisFacts returns the rows of a dossier that state what its verdict rests on.
func (d *Dossier) basisFacts(w *words.Words) (rows [][2]string) {
	v := d.Verdict
	add := func(key, value string) { rows = append(rows, [2]string{w.Text(key), value}) }
	if !v.Withdrawn {
		add("basis", BasisText(w, v))
	}
	if v.Basis == treaty.BasisInquiry {
		add("inquiries.sources", strconv.Itoa(v.IndependentNations()))
		return rows
	}
	var modalities []string
	for _, m := range v.Modalities {
		modalities = append(modalities, w.Text("modality."+m.String()))
	}
	add("detail.sensed", cmp.Or(strings.Join(modalities, ", "), w.Text("none")))
	add("detail.likelihood", cmp.Or(likelihood(w, v.Outcome, v.Likelihood), w.Text("detail.likelihood.INCONCLUSIVE")))
	return rows
}

// reasoning is a determination as a dossier prints it.
type reasoning struct {
	Head, Reasons string
	Exhibits      []string
}

func (d *Dossier) determinations(w *words.Words) (all []reasoning) {
	for _, x := range d.Determinations {
		args := words.Args{"nation": d.nation(x.Nation), "finding": d.finding(w, x.Finding, x.Party)}
		r := reasoning{Head: w.Text("detail.said", args), Reasons: x.Reasons}
		for _, cited := range x.Exhibits {
			r.Exhibits = append(r.Exhibits, w.Text("exhibit."+cited.Kind.String())+", SHA-256 "+cited.File.String())
		}
		all = append(all, r)
	}
	return all
}
