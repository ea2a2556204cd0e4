package node

import (
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"truceline/cli/internal/term"
	"truceline/node/archiver"
	"truceline/node/status"
	"truceline/treaty"
)

// archiveRows adds the status rows on the archive and on which nations hold old seals, for this accord and for each
// other accord that has archived seals.
func archiveRows(s *status.Status, row func(name, format string, args ...any)) {
	row("archive", "%s", archiveWords(s.Archive))
	if s.Archive.Holdings != nil {
		row("holders", "%s", holderWords(s.Archive.Holdings, s.Archive.Archived))
	}
	for _, a := range s.Accords {
		if a.Archive == nil || a.Archive.Archived == 0 {
			continue
		}
		row("archive", "accord %s: %s", a.Accord.Short(), archiveWords(*a.Archive))
		if a.Archive.Holdings != nil {
			row("holders", "accord %s: %s", a.Accord.Short(), holderWords(a.Archive.Holdings, a.Archive.Archived))
		}
	}
}

// archiveWords describes where the ledger's old seals are stored.
func archiveWords(a archiver.Status) string {
	switch {
	case a.Dir == "" && a.Archived == 0:
		return "none, so the store keeps every seal: set archive in node.yaml"
	case a.Dir == "":
		return fmt.Sprintf("none, and the store lacks the uncited seals before entry %d", a.Archived)
	case a.Archived == 0:
		return fmt.Sprintf("empty; seals move to %s after %d days", filepath.Dir(a.Dir), a.Keep/(24*time.Hour))
	}
	text := fmt.Sprintf("uncited seals before entry %d have moved to %s", a.Archived, filepath.Dir(a.Dir))
	if a.Offline > 0 && (a.SkipsOld || a.Wanted == 0) {
		text += fmt.Sprintf("; the files before entry %d are no longer there", a.Offline)
	}
	if a.Wanted > 0 {
		text += fmt.Sprintf("; %s left to fetch", term.Count(int(a.Wanted), "file"))
	}
	if a.Fetched > 0 {
		text += fmt.Sprintf("; %s fetched since the start", term.Count(int(a.Fetched), "file"))
	}
	return text
}

// holderWords lists the nations, grouped by the ranges of archived entries that they hold.
func holderWords(h *archiver.Holdings, archived uint64) string {
	var groups []string
	nations := map[string][]treaty.Nation{}
	for _, n := range h.Nations {
		held := heldWords(n, archived)
		if nations[held] == nil {
			groups = append(groups, held)
		}
		nations[held] = append(nations[held], n.Nation)
	}
	for i, held := range groups {
		groups[i] = held + ": " + term.Join(nations[held])
	}
	if len(h.Unknown) > 0 {
		groups = append(groups, "not known: "+term.Join(h.Unknown))
	}
	return strings.Join(groups, "; ")
}

// heldWords describes the ranges of ledger entries that a nation stores. If the last range extends beyond the archived
// entries, its end is omitted, because that end moves as the ledger grows.
func heldWords(n archiver.Holder, archived uint64) string {
	const maxShown = 3
	var parts []string
	for i, r := range n.Ranges {
		last := i == len(n.Ranges)-1
		switch {
		case last && r.To >= archived && r.From == 0:
			return "all entries"
		case last && r.To >= archived:
			parts = append(parts, fmt.Sprintf("from %d", r.From))
		case last || i < maxShown:
			parts = append(parts, fmt.Sprintf("%d to %d", r.From, r.To-1))
		case i == maxShown:
			parts = append(parts, "...")
		}
	}
	if len(parts) == 0 {
		return "no entries"
	}
	return "entries " + strings.Join(parts, ", ")
}
