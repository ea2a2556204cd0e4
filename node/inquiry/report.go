package inquiry

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"truceline/node/inquiry/exhibit/analysis"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/publish/index"
	"truceline/treaty"
)

// maxVerdicts bounds the verdicts that the analysis of one inquiry reads from each ledger.
const maxVerdicts = 20_000

// analyse sets k.Report to the analysis of an inquiry's exhibits. Their files must have been read already.
func (d *Service) analyse(k *api.Case) error {
	in := analysis.Input{Net: d.Net, Subject: analysis.SubjectOf(&k.Request), Facts: new(treaty.LedgerFacts)}
	for _, x := range k.Exhibits {
		in.Exhibits = append(in.Exhibits,
			analysis.Exhibit{ID: x.ID, InquiryExhibit: x.InquiryExhibit, Content: x.Content})
	}
	from, until := in.Subject.Period()
	verdicts, truncated, err := d.standingVerdicts(&index.Filter{From: from, Until: until})
	in.Verdicts = slices.DeleteFunc(verdicts, func(v analysis.Verdict) bool { return v.Inquiry == k.ID })
	err = cmp.Or(err, d.eachIndex(func(x *index.Index) error {
		// use the line and zones of the accord that was in force at the time of the act
		if in.Subject.Until < in.Net.Accord.Founded {
			in.Net = x.Net()
		}
		return cmp.Or(addNotices(x, &in), addOtherInquiries(x, in.Exhibits))
	}))
	if err != nil {
		return err
	}
	k.Report = analysis.Analyse(in)
	if truncated {
		k.Report.Warnings = append(k.Report.Warnings, analysis.Warning{
			File: "the ledger", Kind: "unread",
			Text: fmt.Sprintf("only the last %d verdicts of the period were read, so the counts are too low",
				maxVerdicts),
		})
	}
	if nation := soleOrigin(k.Exhibits); nation != "" {
		k.Report.Warnings = append(k.Report.Warnings, analysis.Warning{
			File: "all exhibits", Kind: "source",
			Text: fmt.Sprintf("they were filed by %s or derived from its files", nation),
		})
	}
	return nil
}

// soleOrigin returns the nation that filed all original (not derived) exhibits, or "" if several nations did.
func soleOrigin(exhibits []api.Exhibit) (nation treaty.Nation) {
	seen := map[treaty.Hash]bool{}
	for _, x := range exhibits {
		if len(x.DerivedFrom) > 0 || seen[x.File] {
			continue
		}
		if nation != "" && nation != x.Nation {
			return ""
		}
		nation, seen[x.File] = x.Nation, true
	}
	return nation
}

// standingVerdicts returns the verdicts that match f and have not been superseded, from all accords on this machine.
func (d *Service) standingVerdicts(f *index.Filter) (verdicts []analysis.Verdict, truncated bool, err error) {
	err = d.eachIndex(func(x *index.Index) error {
		indexes, err := x.Matching(context.Background(), f, 0, index.End, maxVerdicts)
		truncated = truncated || len(indexes) == maxVerdicts
		for _, i := range indexes {
			v, err := x.Verdict(i)
			if err != nil {
				return err
			}
			status, err := x.Status(v)
			if err != nil {
				return err
			}
			if status.Stands() {
				verdicts = append(verdicts, analysis.Verdict{ID: v.ID, Verdict: v.Verdict})
			}
		}
		return err
	})
	return verdicts, truncated, err
}

// addNotices adds the notices that cover the start of the period under inquiry or the time of an exhibit. A notice
// counts for such a time only if it had been filed by then.
func addNotices(x *index.Index, in *analysis.Input) error {
	times := []treaty.Time{in.Subject.From}
	for _, e := range in.Exhibits {
		if e.Content != nil && e.From != 0 && !slices.Contains(times, e.From) {
			times = append(times, e.From)
		}
	}
	for _, t := range times {
		notices, err := x.Notices(t, t, index.End)
		if err != nil {
			return err
		}
		for _, n := range notices {
			in.Facts.Carried = append(in.Facts.Carried, treaty.CountedNotice{Notice: n.Notice})
		}
	}
	return nil
}

// addOtherInquiries lists, for each exhibit, the other inquiries in which its file was filed.
func addOtherInquiries(x *index.Index, exhibits []analysis.Exhibit) error {
	for i := range exhibits {
		e := &exhibits[i]
		records, err := x.ExhibitsOfFile(e.File)
		if err != nil {
			return err
		}
		for _, r := range records {
			if other := r.InquiryID(); other != e.Inquiry && !slices.Contains(e.AlsoIn, other) {
				e.AlsoIn = append(e.AlsoIn, other)
			}
		}
	}
	return nil
}
