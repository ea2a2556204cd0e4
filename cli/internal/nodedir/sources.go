package nodedir

import (
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/term"
	"truceline/internal/durable"
	"truceline/sensorio"
	"truceline/sensorio/inventory"
	"truceline/sensorio/sensortable"
	"truceline/sensorio/sources"
	"truceline/treaty"
)

// Sources builds the sensor sources that node.yaml configures, and loads its sensor inventory.
func Sources(dir string, f *nodefile.File, log *slog.Logger) ([]sensorio.SourceConfig, *inventory.Inventory, error) {
	return buildSources(dir, f, log, nil)
}

// RunningSources is like Sources, for a node. Its sources keep a copy of their last usable TLS files.
func RunningSources(
	dir string, f *nodefile.File, log *slog.Logger,
) ([]sensorio.SourceConfig, *inventory.Inventory, error) {
	return buildSources(dir, f, log, func(id string) string { return TLSInUse(dir, "source-"+url.PathEscape(id)) })
}

func buildSources(
	dir string, f *nodefile.File, log *slog.Logger, tlsInUse func(id string) string,
) (list []sensorio.SourceConfig, inv *inventory.Inventory, err error) {
	if inv, err = Inventory(dir, f.Inventory, f); err != nil {
		return nil, nil, err
	}
	LeftOut(log, inv)
	list, err = sources.Builtin().Build(f.Sources, sources.Env{
		Dir: dir, State: SourcesState(dir, f), Stdin: os.Stdin, Log: log, Inventory: inv, At: sensorTime(f),
		TLSInUse: tlsInUse,
	})
	return list, inv, err
}

// SourcesState returns the folder in which the sensor sources store their state, such as the files already read.
func SourcesState(dir string, f *nodefile.File) string {
	return filepath.Join(term.Beside(dir, f.Data), "sources")
}

// LeftOut logs the unusable entries in the sensor inventory's StationXML (a format that describes seismic stations).
// inv may be nil.
func LeftOut(log *slog.Logger, inv *inventory.Inventory) {
	if inv != nil {
		sources.LogProblems(log, inv.Problems)
	}
}

// Inventory loads the sensor inventory from the file `name`, relative to dir. It returns nil if `name` is empty.
// Of a table it takes the rows of f's nation, or all rows if f is nil.
func Inventory(dir, name string, f *nodefile.File) (*inventory.Inventory, error) {
	if name == "" {
		return nil, nil
	}
	path := term.Beside(dir, name)
	if !IsTable(name) {
		return inventory.Load(path)
	}
	var owner treaty.Member
	if f != nil {
		owner.Nation = f.Nation
		if net, _, err := Founding(dir, f); err == nil { // a node.yaml may be checked without its founding document
			if m, ok := net.Member(f.Nation); ok {
				owner.Name = m.Name
			}
		}
	}
	b, err := durable.ReadFile(path, sensortable.MaxFile)
	if err != nil {
		return nil, fmt.Errorf("inventory: %w", err)
	}
	inv, err := sensortable.Inventory(b, owner)
	if err != nil {
		return nil, fmt.Errorf("inventory %s: %w", path, err)
	}
	return inv, nil
}

// IsTable reports whether an inventory's name is that of a table. A workbook counts, so that its error says how
// to save it.
func IsTable(name string) bool {
	return slices.Contains([]string{".csv", ".tsv", ".xlsx", ".xls", ".ods"}, strings.ToLower(filepath.Ext(name)))
}

// sensorTime returns the current time on the node's sensor clock.
func sensorTime(f *nodefile.File) treaty.Time {
	clock := sensorio.RealClock()
	if k := f.Clock; k != nil {
		// Ignore the error: Validate has checked these settings.
		if made, err := sensorio.NewClock(k.At, treaty.TimeOf(k.Base), k.Speed); err == nil {
			clock = made
		}
	}
	return clock.Now()
}
