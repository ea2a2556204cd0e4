package node

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"truceline/cli/internal/term"
	"truceline/node/alert"
	"truceline/node/peer"
	"truceline/node/status"
	"truceline/publish/view"
	"truceline/sensorio"
	"truceline/treaty"
)

// statusWidth is the width of the status in columns, so that it fits any terminal.
const statusWidth = 80

// StatusLines formats a node's status as lines of text, at most 80 columns wide.
func StatusLines(s *status.Status, d *term.Display, now time.Time) []string {
	now = cmp.Or(s.Now, now)
	n, v := s.Network, s.Network.Node
	out := term.Folded(fmt.Sprintf("%s of %s%s, accord %s, epoch %d, up %s", v.Nation, n.Name,
		term.ExerciseMark(n.Exercise), n.Accord.Short(), n.Epoch,
		v.Uptime.Round(time.Second)), statusWidth)
	if s.Hostile {
		out = append(out, d.Paint(term.Bad, "HOSTILE ON PURPOSE: this node attacks the others, for an exercise"))
	}
	out = append(append(out, ""), summaryLines(s, d, now)...)
	out = append(append(out, ""), nationLines(s, d, now)...)
	out = append(append(out, ""), sourceLines(s, d, now)...)
	return append(append(out, ""), conditionLines(s, d, now)...)
}

// summaryLines returns the first section of the status: labelled rows on the node as a whole.
func summaryLines(s *status.Status, d *term.Display, now time.Time) (out []string) {
	row := func(name, format string, args ...any) {
		for i, l := range term.Folded(fmt.Sprintf(format, args...), statusWidth-10) {
			if i > 0 {
				name = ""
			}
			out = append(out, fmt.Sprintf("%-10s", name)+l)
		}
	}
	v := s.Network.Node
	last := "nothing since the start"
	if !s.FinalAt.IsZero() {
		last = "last " + since(now.Sub(s.FinalAt))
	}
	row("FINAL", "%s; %d entries, %d tentative; height %d, round %d", last, v.CosignedSize,
		v.TentativeSize-min(v.TentativeSize, v.CosignedSize), v.Height, v.Round)
	row("ledger", "%s", ago(v.LedgerTime, sensorNow(s, now)))
	if s.PostQuantum != nil {
		row("ML-DSA", "%s", describePostQuantum(s, now))
	}
	row("order", "leader %s, term %d, entry %d; %d records wait", cmp.Or(v.Leader, "none"), s.Term, s.Index, v.Waiting)
	out = append(out, fmt.Sprintf("%-10s%s", "nations", margin(s.Network, d)))
	row("reviews", "%s", reviewWords(s, now))
	row("breaches", "%s", breachWords(s, now))
	for _, q := range s.Consultations {
		row("consult", "%s about party %s is %s%s", q.ID.Short(), q.Party, q.State,
			map[bool]string{true: "; this nation's government has not answered"}[q.Owed])
	}
	for _, a := range accordsOf(s) {
		row("accord", "%s %s", a.Accord.Short(), accordState(s, &a))
	}
	thinned := ""
	if s.Sensors.Thinned > 0 {
		thinned = fmt.Sprintf(", %d thinned out", s.Sensors.Thinned)
	}
	row("sensors", "%d detections accepted, %d duplicates, %d dead letters, %d not sealed%s", s.Sensors.Accepted,
		s.Sensors.Duplicates, s.Sensors.DeadLetters, s.Sensors.Pending, thinned)
	if s.Coverage != nil {
		row("coverage", "%s", coverageWords(s.Coverage))
	}
	if off, k, ok := status.ClockError(s); ok {
		row("clock", "%s from the clocks of %d other nations", off.Abs().Round(time.Millisecond), k)
	} else {
		row("clock", "not compared: too few other nations have reported their clocks")
	}
	if s.Disk.Total > 0 {
		row("disk", "%.1f GiB free of %.1f GiB; cited evidence takes %s",
			float64(s.Disk.Free)/(1<<30), float64(s.Disk.Total)/(1<<30), sizeWords(s.Cited.Bytes))
		row("growth", "%s", describeGrowth(s.DiskForecast))
		archiveRows(s, row)
	}
	switch {
	case s.CitedCopy.Dir != "":
		row("copy", "cited evidence is copied to %s", s.CitedCopy.Dir)
	case s.Disk.Total > 0:
		row("copy", "cited evidence has no second copy: set second_disk in node.yaml")
	}
	if s.Cited.Gone > 0 {
		row("lost", "%d cited batches or recordings cannot be shown", s.Cited.Gone)
	}
	if a := s.Alerts; a != nil {
		row("alerts", "to %s; %d wait", strings.Join(a.Receivers, " and "), a.Waiting)
	} else {
		row("alerts", "there is no receiver: see alerts in node.yaml")
	}
	return out
}

// coverageWords describes how much of the line is covered now, and which nation's silent microphones reduce the
// coverage most.
func coverageWords(v *status.CoverageStatus) string {
	var parts []string
	for _, k := range v.Covered {
		parts = append(parts, fmt.Sprintf("%s %d", strings.ReplaceAll(strings.ToLower(k.Class.String()), "_", " "),
			k.Cells))
	}
	words := fmt.Sprintf("of %d km, both sides: %s", v.Cells, strings.Join(parts, ", "))
	if len(v.Absent) > 0 && v.Absent[0].Cells > 0 {
		a := v.Absent[0]
		words += fmt.Sprintf("; %d more if %s's %d silent microphones came back", a.Cells, a.Nation, a.Microphones)
	}
	if n := len(v.Deaf); n > 0 {
		words += fmt.Sprintf("; %s heard less than half of the breaches near it: check the sensor, "+
			"or correct hears in the inventory", term.Printable(string(v.Deaf[0])))
		if n > 1 {
			words += fmt.Sprintf("; so did %d more", n-1)
		}
	}
	return words
}

// sizeWords formats a number of bytes in the largest unit of which there is at least one.
func sizeWords(bytes uint64) string {
	size, units := float64(bytes), []string{"bytes", "KiB", "MiB", "GiB"}
	for size >= 1024 && len(units) > 1 {
		size, units = size/1024, units[1:]
	}
	return fmt.Sprintf("%.0f %s", size, units[0])
}

func sensorNow(s *status.Status, now time.Time) time.Time {
	if s.Clock.Now == 0 {
		return now
	}
	return s.Clock.Now.Std()
}

func reviewWords(s *status.Status, now time.Time) string {
	if s.Review == 0 {
		return "none wait"
	}
	words := fmt.Sprintf("%d wait", s.Review)
	for _, c := range status.Conditions(s, now) {
		if c.Kind == alert.Review && !c.Until.IsZero() {
			return words + ", the first until " + clockTime(c.Until, now)
		}
	}
	return words + ", all beyond their deadline"
}

// breachWords describes today's breaches. Like reports, it counts them by the time of the act, in UTC.
func breachWords(s *status.Status, now time.Time) string {
	today, count, last := sensorNow(s, now).UTC().Truncate(24*time.Hour), 0, treaty.Time(0)
	for _, b := range s.Breaches {
		if b.Change.Stands() && !b.Time.Std().Before(today) {
			count, last = count+1, max(last, b.Time)
		}
	}
	if count == 0 {
		return "none today"
	}
	return fmt.Sprintf("%d today, the last at %s UTC: truceline verdict list", count,
		last.Std().UTC().Format(time.TimeOnly))
}

// clockTime formats t with its distance from now. It omits the date if t is within 12 hours.
func clockTime(t, now time.Time) string {
	layout := time.TimeOnly
	if t.Sub(now).Abs() > 12*time.Hour {
		layout = "2006-01-02 15:04"
	}
	return t.UTC().Format(layout) + " UTC (" + since(now.Sub(t)) + ")"
}

func margin(n view.Network, d *term.Display) string {
	m := n.Node.Margin
	silent := len(status.Silent(n.Members))
	s := fmt.Sprintf("%d connected of %d, quorum %d: ", m+n.Quorum+silent, n.N, n.Quorum)
	if silent > 0 {
		s += fmt.Sprintf("%d without seals, so ", silent)
	}
	switch {
	case m < 0 && m+silent >= 0:
		return s + d.Paint(term.Bad, "verdicts may not come")
	case m < 0:
		return s + d.Paint(term.Bad, "nothing can become FINAL")
	case m == 0:
		return s + d.Paint(term.Warn, "none may fail")
	}
	return s + fmt.Sprintf("%d more may fail", m)
}

// ago formats t with its age, as in "2026-12-20T03:00:00Z (5s ago)".
func ago(t treaty.Time, now time.Time) string {
	if t == 0 {
		return "-"
	}
	return t.Std().Format(time.RFC3339) + " (" + since(now.Sub(t.Std())) + ")"
}

func since(d time.Duration) string {
	const day = 24 * time.Hour
	if d <= -2*day {
		return fmt.Sprintf("in %d days", -d/day)
	}
	if d < 0 {
		return "in " + (-d).Round(time.Second).String()
	}
	return d.Round(time.Second).String() + " ago"
}

// nationLines returns the table of nations, followed by notes that do not fit into a column.
func nationLines(s *status.Status, d *term.Display, now time.Time) []string {
	byNation := map[treaty.Nation]peer.PeerStatus{}
	for _, p := range s.Peers {
		byNation[p.Nation] = p
	}
	t := term.Table{Head: []string{"nation", "connected", "round trip", "since", "last record", "version"}}
	var notes []string
	for _, m := range s.Network.Members {
		p, ok := byNation[m.Nation]
		if !ok { // this node itself
			t.Rows = append(t.Rows, []string{
				string(m.Nation), "this node", "", "", fmt.Sprint(m.LastSeq),
				version(s.Version),
			})
			continue
		}
		up, rtt, last := d.Paint(term.Good, "yes, "+term.Printable(p.Transport)),
			p.RTT.Round(100*time.Microsecond).String(), "never"
		if !p.Connected {
			up, rtt = d.Paint(term.Bad, "no"), "-"
		}
		if !p.Since.IsZero() {
			last = since(now.Sub(p.Since))
		}
		t.Rows = append(t.Rows, []string{string(m.Nation), up, rtt, last, fmt.Sprint(m.LastSeq), version(p.Version)})
		if note := nationNote(&m, &p); note != "" {
			notes = append(notes, term.Folded(string(m.Nation)+": "+note, statusWidth)...)
		}
	}
	return append(t.Lines(0), notes...)
}

// version shortens a program version for the table. If the version ends in a revision, it keeps only the revision.
func version(v string) string {
	v = term.Printable(v)
	if i := strings.LastIndex(v, "-"); i >= 0 {
		v = v[i+1:]
	}
	return cmp.Or(shortened(v, 19), "-")
}

// nationNote lists a nation's anomalies, such as misbehaviour, clock offset or dropped messages.
func nationNote(m *view.Member, p *peer.PeerStatus) string {
	var notes []string
	if m.Problem != "" {
		notes = append(notes, m.Problem)
	}
	if m.Misbehaviour > 0 {
		notes = append(notes, fmt.Sprintf("contradicted itself, proven %d times: truceline misbehaviour list",
			m.Misbehaviour))
	}
	if p.ClockAhead != nil && p.ClockAhead.Abs() > time.Second {
		notes = append(notes, fmt.Sprintf("its clock is %s %s this node's",
			p.ClockAhead.Abs().Round(100*time.Millisecond),
			map[bool]string{true: "ahead of", false: "behind"}[*p.ClockAhead > 0]))
	}
	queued, lost := 0, uint64(0)
	for _, q := range p.Queues {
		queued, lost = queued+q.Queued, lost+q.Dropped
	}
	if queued > 0 || lost > 0 {
		notes = append(notes, fmt.Sprintf("outgoing messages: %d queued, %d dropped", queued, lost))
	}
	for _, reason := range slices.Sorted(maps.Keys(m.Refused)) {
		notes = append(notes, fmt.Sprintf("%d refused (%s)", m.Refused[reason], reason))
	}
	return strings.Join(notes, "; ")
}

// sourceLines returns the table of sensor sources, followed by notes such as why a source has ended. Connection
// failures appear in conditionLines instead.
func sourceLines(s *status.Status, d *term.Display, now time.Time) []string {
	var notes []string
	t := term.Table{Head: []string{"source", "connected", "last heard", "messages", "lost"}}
	for _, src := range s.Sensors.Sources {
		up := d.Paint(term.Bad, "no")
		switch {
		case src.Ended:
			up = "ended"
			if why := strings.TrimPrefix(strings.TrimPrefix(src.LastError, sensorio.ErrEnd.Error()), ": "); why != "" {
				notes = append(notes, term.Folded(src.ID+": "+why, statusWidth)...)
			}
		case src.Connected:
			up = d.Paint(term.Good, "yes")
		}
		if src.Anybody {
			notes = append(notes, term.Folded(src.ID+
				" does not authenticate senders: it accepts anybody who can reach it "+
				"(docs/integrators/README.md#identity)", statusWidth)...)
		}
		if len(src.Unused) > 0 {
			unused := term.Printable(strings.Join(src.Unused, ", "))
			notes = append(notes, term.Folded(src.ID+": not used: "+unused, statusWidth)...)
		}
		if src.PassedOver > 0 {
			notes = append(notes, term.Folded(fmt.Sprintf("%s: %d messages skipped, the latest because %s", src.ID,
				src.PassedOver,
				term.Printable(src.PassedOverFor)), statusWidth)...)
		}
		t.Rows = append(t.Rows, []string{
			shortened(term.Printable(src.ID), 14), up, ago(src.Heard, sensorNow(s, now)),
			fmt.Sprint(src.Kept), fmt.Sprint(src.Lost),
		})
	}
	for _, radar := range s.Sensors.UnfitRadars {
		notes = append(notes, term.Folded(term.Printable(radar.String()), statusWidth)...)
	}
	return append(t.Lines(0), notes...)
}

// shortened truncates s to `most` characters if it is longer, and marks a cut with "~".
func shortened(s string, most int) string {
	if r := []rune(s); len(r) > most {
		return string(r[:most-1]) + "~"
	}
	return s
}

// maxOfKind bounds the conditions of one kind that are shown.
const maxOfKind = 5

// conditionLines lists the node's faults and pending tasks, each with its remedy.
func conditionLines(s *status.Status, d *term.Display, now time.Time) (out []string) {
	all := status.Conditions(s, now)
	// These conditions can last for weeks without being faults, but the officer must still see them.
	mustSee := func(c alert.Condition) bool {
		return c.Kind == alert.Leaving || c.Kind == alert.Withdrawing || c.Kind == alert.NextUnconnected ||
			c.Kind == alert.Inquiry || c.Kind == alert.CertificateExpiring || c.Kind == alert.FewArchives ||
			c.Kind == alert.Incursion || c.Kind == alert.Unsourced
	}
	if status.Quiet(all) && !slices.ContainsFunc(all, mustSee) {
		if s.Alerts == nil && !s.Network.Exercise {
			return []string{"No fault, but nobody would be told of one: set alerts in node.yaml."}
		}
		return []string{d.Paint(term.Good, "Nothing is wrong.")}
	}
	shown := map[alert.Kind]int{}
	for _, c := range all {
		if c.Class == alert.News && !mustSee(c) {
			continue
		}
		if shown[c.Kind]++; shown[c.Kind] > maxOfKind {
			continue
		}
		what := c.What
		if !c.Until.IsZero() {
			what += ", until " + clockTime(c.Until, now)
		}
		for i, l := range term.Folded(what, statusWidth-2) {
			mark := "  "
			if i == 0 {
				mark = d.Paint(map[alert.Class]term.Colour{alert.Fault: term.Bad, alert.Task: term.Warn}[c.Class], "! ")
			}
			out = append(out, mark+l)
		}
		for _, l := range term.Folded(c.Do, statusWidth-4) {
			out = append(out, "    "+l)
		}
		if c.Kind == alert.Unlisted && c.About == "inventory" {
			out = append(out, entryLines(s.Sensors.Unlisted)...)
		}
	}
	for _, k := range slices.Sorted(maps.Keys(shown)) {
		if more := shown[k] - maxOfKind; more > 0 {
			out = append(out, fmt.Sprintf("! and %d more: %s", more, k))
		}
	}
	return out
}

// entryLines returns the first lines that the inventory lacks. They are not folded, so that they can be pasted.
func entryLines(all []sensorio.Unlisted) (out []string) {
	for _, u := range all {
		switch {
		case u.Entry == "":
		case len(out) == maxOfKind:
			return append(out,
				"    For all: truceline node status --json | jq -r '.status.sensors.unlisted[].entry // empty'")
		default:
			out = append(out, "      "+term.Printable(u.Entry))
		}
	}
	return out
}

func describeGrowth(f *status.DiskForecast) string {
	switch {
	case f == nil:
		return "not known yet: the disk's forecast needs one day of measurements"
	case f.DaysLeft == nil:
		return "none: the disk is not filling"
	}
	return fmt.Sprintf("%s a day: the disk will be full in %s", sizeWords(uint64(f.GrowthPerDay)),
		term.Count(int(*f.DaysLeft), "day"))
}
