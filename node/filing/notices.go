package filing

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"truceline/consensus/tally"
	"truceline/internal/wgs84"
	"truceline/node/casefile"
	"truceline/treaty"
)

// Notices returns the notices, FINAL or tentative, that cover acts within the accord's horizon.
func (f *Filer) Notices() []casefile.Notice {
	var d *treaty.LedgerFacts
	var oldest treaty.Time
	f.Tally(func(s *tally.State) { d, oldest = s.Filings(), s.Horizon(s.LedgerTime()) })
	carried := casefile.CarriedNotices(f.CarriedNotices(), func(x *treaty.Notice) bool { return x.Until >= oldest })
	return append(mergeParts(f.Net.Accord, casefile.GroupFilings(f.Net, d)), carried...)
}

// FiledNotice is the result of filing a notice.
type FiledNotice struct {
	ID      treaty.Hash    // the notice's id in the list of Notices
	Record  *treaty.Record // of the last part, if the notice was signed in parts
	Warning string         // for the officer; may be empty
}

// Notice files a party's notice. By filing it, the nation confirms that it has received the notice. A notice takes
// effect once f+1 nations have filed it. A notice without an area covers the whole line, and is refused unless
// `wholeLine` confirms that. With Notice.End, the nation signs the notice's end instead.
func (f *Filer) Notice(ctx context.Context, b *treaty.Notice, wholeLine bool) (*FiledNotice, error) {
	a := f.Net.Accord
	// A client written for earlier rules does not say which classes of event the notice excuses. Use all the classes
	// that this kind of notice can excuse.
	if a.Policy.NarrowsNotices() && b.Classes == 0 {
		b = new(*b)
		b.Classes = b.Kind.Excusable()
	}
	if err := b.Check(); err != nil {
		return nil, err
	}
	if b.End {
		return f.endNotice(ctx, b)
	}
	now := f.Ledger.TentativeLedgerTime()
	covers, hasException := a.NoticeCovers(b, now)
	next := f.succession().Successor.From
	switch {
	case next != 0 && now >= next && b.Until > next:
		return nil, fmt.Errorf("another accord took over at %s: file the notice under that accord; "+
			"this one takes only notices that end before then", next)
	case b.Party != "" && !slices.ContainsFunc(a.Parties, func(p treaty.PartyInfo) bool { return p.Code == b.Party }):
		return nil, fmt.Errorf("the accord has no party %q: truceline accord show lists them", b.Party)
	case b.Zone != "" && !slices.ContainsFunc(a.Zones, func(z treaty.Zone) bool { return z.ID == b.Zone }):
		return nil, fmt.Errorf("the accord has no zone %q: truceline accord show lists them", b.Zone)
	case !hasException:
		return nil, fmt.Errorf("no clause of the accord has an exception %s: such a notice changes nothing", b.Kind)
	case covers == 0:
		return nil, errors.New("the notice is too late for every act in its time span: " +
			"truceline accord show says how long before or after an act a notice is due")
	case b.Zone == "" && b.Area == treaty.Circle{} && !wholeLine:
		return nil, errors.New("the notice names no area, so it would cover the whole line: " +
			"give --near or --zone, or confirm it with --whole-line (whole_line=true)")
	}
	if !isWholeLine(a, b) {
		filed, err := f.submitNotices(ctx, b, []treaty.Notice{*b})
		if err == nil {
			filed.Warning = joinWarnings(f.rivalWarning(b), widthWarning(a, b))
		}
		return filed, err
	}
	parts := wholeLineParts(a, *b)
	if len(parts) == 1 {
		b = &parts[0]
	}
	filed, err := f.submitNotices(ctx, b, parts)
	if err == nil {
		filed.Warning = joinWarnings(wholeLineWarning(parts), widthWarning(a, b))
	}
	return filed, err
}

func joinWarnings(all ...string) string {
	return strings.Join(slices.DeleteFunc(all, func(s string) bool { return s == "" }), "; ")
}

// widthWarning warns if the notice of an exercise or a demolition is too wide to cast doubt on a heard landing.
func widthWarning(a *treaty.Accord, b *treaty.Notice) string {
	if b.Kind != treaty.ExceptExercise || a.IsNarrow(b) {
		return ""
	}
	return fmt.Sprintf("the notice exceeds a radius of %d km or %.0f hours, so a blast is still a breach if its round "+
		"seems to land across the line", treaty.NarrowNoticeRadiusM/1000, treaty.NarrowNoticeSpan.Hours())
}

// rivalWarning names another nation's notice that differs only a little from b, if b is new to the other nations.
// Neither notice counts until the nations agree on one.
func (f *Filer) rivalWarning(b *treaty.Notice) (warning string) {
	for _, x := range f.Notices() {
		n, taking := &x.Notice, x.Nations
		others := slices.DeleteFunc(slices.Clone(taking), func(k treaty.Nation) bool { return k == f.Nation })
		switch {
		case len(others) > 0 && *n == *b:
			return ""
		case x.Ended != 0 || len(others) == 0 || len(others) < len(taking) || n.Kind != b.Kind || n.Party != b.Party:
		case n.From < b.Until && b.From < n.Until && b.Area.RadiusM > 0 && n.Area.RadiusM > 0 &&
			wgs84.Apart(n.Area.Centre, b.Area.Centre) < float64(b.Area.RadiusM):
			warning = fmt.Sprintf("%s has filed a similar notice, and only identical ones add up: "+
				"see truceline node notice list, and join %s if you agree", others[0], x.ID.Short())
		}
	}
	return warning
}

// submitNotices signs those parts of the notice b that the nation has not filed yet, if its quota has room for all.
func (f *Filer) submitNotices(ctx context.Context, b *treaty.Notice, parts []treaty.Notice) (*FiledNotice, error) {
	a := f.Net.Accord
	if err := parts[0].CheckRules(a.Policy); err != nil {
		return nil, err
	}
	parts, own := slices.Clone(parts), 0
	var d *treaty.LedgerFacts
	f.Tally(func(s *tally.State) { d = s.Filings() })
	if countOf(d, *b, f.Net).Ended != 0 {
		return nil, errors.New("the nations have ended that notice: file one with another period")
	}
	for _, x := range d.Filings {
		if x.Nation == f.Nation && x.Ended != 0 && x.Notice == *b {
			return nil, errors.New("this nation has signed the end of that notice: file one with another period")
		}
		if x.Nation == f.Nation {
			own++
			parts = slices.DeleteFunc(parts, func(n treaty.Notice) bool { return n == x.Notice })
		}
	}
	switch {
	case len(parts) == 0:
		return nil, errors.New("this nation has filed it already: truceline node notice list")
	case own >= treaty.MaxFilings:
		return nil, fmt.Errorf("this nation has %d active notices, which is the limit: "+
			"file one for a longer time or a larger area, or wait until one has been over for %s",
			own, a.Policy.Horizon())
	case own+len(parts) > treaty.MaxFilings:
		return nil, fmt.Errorf("a notice for the whole line takes %d circles, and this nation may file only %d more "+
			"notices: add --zone or --near", len(parts), treaty.MaxFilings-own)
	}
	filed := &FiledNotice{ID: treaty.HashOf(treaty.Encode(b))}
	for i := range parts {
		var err error
		if filed.Record, err = f.Submit(ctx, &parts[i]); err != nil {
			return nil, err
		}
	}
	return filed, nil
}
