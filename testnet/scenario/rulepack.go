package scenario

import (
	"cmp"
	"maps"

	"go.yaml.in/yaml/v3"

	"truceline/internal/packs"
	"truceline/treaty"
	"truceline/treaty/accordfile"
)

// usePack replaces an accord's zones, weapons and clauses with those of a rule pack: a built-in template for an accord.
func usePack(a *treaty.Accord, name string) error {
	text, err := packs.Text(name, a.Policy.Rules, a.Founded.String())
	if err := cmp.Or(err, a.Check()); err != nil {
		return err
	}
	// A pack is only a part of an accord file, so it is parsed together with the other parts.
	var file, pack map[string]yaml.Node
	if err := cmp.Or(yaml.Unmarshal(accordfile.Format(a), &file), yaml.Unmarshal(text, &pack)); err != nil {
		return err
	}
	maps.Copy(file, pack)
	// Leave the members out. The parser would otherwise demand their government keys, because the pack has triggers.
	delete(file, "members")
	text, err = yaml.Marshal(file)
	if err != nil {
		return err
	}
	terms, err := accordfile.ParseTemplate(text, nil, nil)
	if err != nil {
		return err
	}
	a.Zones, a.Weapons, a.Clauses = terms.Zones, terms.Weapons, terms.Clauses
	return nil
}
