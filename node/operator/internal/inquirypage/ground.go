package inquirypage

import (
	"fmt"

	"truceline/internal/outline"
	"truceline/treaty"
)

// TakesGround reports whether a determination under this accord can state occupied ground.
func (v *view) TakesGround() bool {
	return v.Accord.Forbids(treaty.ActIncursion) || v.Accord.Forbids(treaty.ActOccupation)
}

// FirstSubject returns the id of the verdict under inquiry or, for an incursion, of its first count. The officer's form
// is cleared when this id changes.
func (v *view) FirstSubject() (id treaty.Hash) {
	if n := len(v.Case.EarlierCounts); n > 0 {
		return v.Case.EarlierCounts[n-1]
	}
	if v.Case.Subject != nil {
		id = v.Case.Subject.ID
	}
	return id
}

// Ground returns the text on occupied ground and on the end of an attack that follows a conclusion.
func (v *view) Ground(o *treaty.Occupation, ended treaty.Time) (text string) {
	if o != nil {
		text = " · " + v.Text("ground.occupied") + ": " + outline.AreaText(o.AreaM2)
	}
	if ended != 0 {
		text += " · " + v.Text("ground.ended") + ": " + v.Time(ended)
	}
	return text
}

// A polygonChoice is a polygon that the officer can cite. Value is the exhibit's id, a slash and the polygon's number.
type polygonChoice struct {
	Value, Label string
	ring         []treaty.Position
}

// Polygons returns the polygons in the files that the node holds.
func (v *view) Polygons() (choices []polygonChoice) {
	for i, x := range v.Case.Exhibits {
		if x.Content == nil || x.Retracted {
			continue
		}
		for k, p := range x.Content.Polygons {
			label := fmt.Sprintf("%d. %s: %s, %s", i+1, x.Name, p.Label(), outline.AreaText(p.AreaM2))
			choices = append(choices, polygonChoice{fmt.Sprintf("%s/%d", x.ID, k+1), label, p.Ring})
		}
	}
	return choices
}

// rings returns the outlines that the maps show: the exhibits' polygons, and the subject's occupied ground.
func (v *view) rings() (rings [][]treaty.Position) {
	for _, p := range v.Polygons() {
		rings = append(rings, p.ring)
	}
	if s := v.Case.Subject; s != nil && s.Occupation != nil {
		rings = append(rings, s.Occupation.Ring)
	}
	return rings
}
