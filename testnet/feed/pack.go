package feed

import (
	"cmp"
	"maps"

	"gopkg.in/yaml.v3"

	"truceline/internal/packs"
	"truceline/treaty"
)

// usePack replaces an accord's zones, weapons and clauses with those of a rule pack.
func usePack(a *treaty.Accord, name string) error {
	text, err := packs.Text(name, false, a.Policy.Rules, a.Founded.String())
	if err != nil {
		return err
	}
	// A pack is only a part of an accord file, so it is parsed together with the other parts.
	frame := *a
	frame.Members = nil
	var file, pack map[string]yaml.Node
	if err := cmp.Or(yaml.Unmarshal(treaty.FormatAccordYAML(&frame), &file), yaml.Unmarshal(text, &pack)); err != nil {
		return err
	}
	maps.Copy(file, pack)
	text, err = yaml.Marshal(file)
	if err != nil {
		return err
	}
	terms, err := treaty.ParseAccordTerms(text, nil)
	if err != nil {
		return err
	}
	a.Zones, a.Weapons, a.Clauses = terms.Zones, terms.Weapons, terms.Clauses
	return nil
}
