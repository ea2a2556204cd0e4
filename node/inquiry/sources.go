package inquiry

import (
	"fmt"
	"slices"

	"truceline/consensus/tally"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
)

// rightly is the policy of rules 4, which counts an inquiry's independent sources correctly: only evidence against the
// accused party counts.
var rightly = treaty.Policy{Rules: 4}

// weigh returns the independent sources of evidence behind a group of agreeing determinations. An exhibit counts if
// more than f of the determinations cite it.
func weigh(p treaty.Policy, f int, k *api.Case, group ...*treaty.Determination) tally.Sources {
	exhibits := make([]tally.Exhibit, len(k.Exhibits))
	for i, x := range k.Exhibits {
		exhibits[i] = tally.Exhibit{
			Cite: treaty.CitedExhibit{ID: x.ID, File: x.File, Kind: x.Kind}, Nation: x.Nation,
			Derived:   len(x.DerivedFrom) > 0,
			Retracted: x.Retracted && !x.RetractedLater,
		}
	}
	var subject *treaty.Verdict
	if k.Subject != nil {
		subject = k.Subject.Verdict
	}
	return tally.WeighSources(p, f, exhibits, subject, group)
}

// addSources lists the independent sources of evidence behind the largest group of agreeing determinations. It also
// explains, for each other exhibit, why it does not count as a source.
func addSources(k *api.Case, net *treaty.Network) {
	var leading []*treaty.Determination
	for _, x := range k.Determinations {
		var group []*treaty.Determination
		for _, y := range k.Determinations {
			if agree(x.Determination, y.Determination) {
				group = append(group, y.Determination)
			}
		}
		if len(group) > len(leading) {
			leading = group
		}
	}
	// Find the exhibits that cannot count even if all nations rely on them, so that officers learn it beforehand.
	everything := new(treaty.Determination)
	for _, x := range k.Exhibits {
		everything.Exhibits = append(everything.Exhibits, treaty.CitedExhibit{ID: x.ID})
	}
	discounts := weigh(rightly, 0, k, everything).Discounts
	if len(leading) > 0 && leading[0].Finding == treaty.Breach {
		s := weigh(net.Accord.Policy, net.F, k, leading...)
		k.Sources = &api.Sources{
			Party: leading[0].Party, Nations: append([]treaty.Nation{}, s.Nations...), Subject: s.Subject,
			Needed: int(net.Accord.Inquiries.Sources), Remaining: remainingSources(k, net, leading),
		}
		if k.State == treaty.InquiryDecided && k.Sources.Reduced() && k.Sources.Remaining < k.Sources.Needed {
			k.Unsourced = true
		}
		for i, why := range s.Discounts {
			if why != tally.DiscountUnrelied || discounts[i] == "" {
				discounts[i] = why
			}
		}
	}
	for i, why := range discounts {
		k.Exhibits[i].NotCounted = explainDiscount(why, net.F)
	}
}

// remainingSources counts the sources of a group of agreeing determinations, without the retracted exhibits.
func remainingSources(k *api.Case, net *treaty.Network, group []*treaty.Determination) int {
	kept := slices.DeleteFunc(slices.Clone(k.Exhibits), func(x api.Exhibit) bool { return x.Retracted })
	return weigh(net.Accord.Policy, net.F, &api.Case{Subject: k.Subject, Exhibits: kept}, group...).Count()
}

func explainDiscount(why tally.Discount, f int) string {
	return map[tally.Discount]string{
		tally.DiscountUnrelied:   fmt.Sprintf("fewer than %d of the agreeing nations rely on it", f+1),
		tally.DiscountDerived:    "it is derived from another file",
		tally.DiscountCopy:       "an earlier exhibit has the same file",
		tally.DiscountDisputed:   "the nations also rely on a copy that is filed as derived",
		tally.DiscountSubmission: "it is a party's submission",
		tally.DiscountRetracted:  "its nation has retracted it",
	}[why]
}

// omitExhibits removes the retracted exhibits from a determination. From a BREACH under rules 3, it also removes the
// exhibits that those rules would count wrongly. It returns a note for the officer on each removed exhibit.
func (d *Service) omitExhibits(k *api.Case, b *treaty.Determination) (notes []string) {
	miscounts := b.Finding == treaty.Breach && !d.Net.Accord.Policy.WeighsSources()
	submitted := map[treaty.Hash]bool{}
	for i, why := range weigh(rightly, 0, k, b).Discounts {
		x := &k.Exhibits[i]
		submitted[x.File] = submitted[x.File] || why == tally.DiscountSubmission
		// Rules 3 count independent sources of evidence wrongly in two ways. First, they count a file that a party
		// itself submitted, or a copy of that file. Second, if a copy is filed as derived from another exhibit, they
		// stop counting the original.
		wrong := submitted[x.File] || why == tally.DiscountCopy && len(x.DerivedFrom) > 0
		at := slices.IndexFunc(b.Exhibits, func(c treaty.CitedExhibit) bool { return c.ID == x.ID })
		if at >= 0 && (x.Retracted || miscounts && wrong) {
			b.Exhibits = slices.Delete(b.Exhibits, at, at+1)
			notes = append(notes, fmt.Sprintf("The determination does not cite exhibit %s, %q: %s.",
				x.ID.Short(), x.Name, explainDiscount(why, 0)))
		}
	}
	return notes
}

// checkSources refuses a BREACH that reaches the required number of independent sources only through a flaw of rules 3.
// Those rules count the verdict under inquiry as a source even if that verdict is no evidence against the accused
// party.
func (d *Service) checkSources(k *api.Case, b *treaty.Determination) error {
	needed, have := int(d.Net.Accord.Inquiries.Sources), weigh(rightly, 0, k, b).Count()
	if b.Finding != treaty.Breach || have >= needed || weigh(d.Net.Accord.Policy, 0, k, b).Count() < needed {
		return nil
	}
	return fmt.Errorf("a breach needs %d sources and this one has %d, because verdict %s is no evidence against %s: "+
		"rely on an original exhibit of a further nation", needed, have, subjectID(k).Short(), b.Party)
}
