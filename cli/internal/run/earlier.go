package run

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/term"
	"truceline/node"
	"truceline/node/changeover"
)

// A node's earlier accords may be in a separate folder, which node.yaml names under "before". That folder's node.yaml
// may name another, and so on.

// addEarlier follows the setting "before" in node.yaml from folder to folder, and prepends the accords of all those
// folders to c.Accords. `accords` holds the accords of f's own folder.
func (f *folder) addEarlier(c *changeover.Contents, accords []nodedir.Accord) error {
	for dir := f.dir; accords[0].File.Before != ""; {
		earlier := term.Beside(dir, accords[0].File.Before)
		var err error
		accords, err = f.addFolder(c, earlier, dir, accords)
		if err != nil {
			err = fmt.Errorf("before: %s: %w", earlier, err)
			// An error in this folder's own setting is probably a typing error, so fail and let the operator see it at
			// once.
			if dir == f.dir {
				return err
			}
			f.log.Error("the accords of an earlier folder do not run; the other nodes continue", slog.Any("error", err))
			return nil
		}
		dir = earlier
	}
	return nil
}

// addFolder locks the folder dir, prepends its accords to c.Accords, and returns them. laterDir is the folder whose
// node.yaml names dir, and `later` holds laterDir's accords.
func (f *folder) addFolder(
	c *changeover.Contents, dir, laterDir string, later []nodedir.Accord,
) ([]nodedir.Accord, error) {
	accords, active, _, err := nodedir.Accords(dir)
	if err != nil {
		return nil, err
	}
	first := slices.IndexFunc(later, func(a nodedir.Accord) bool { return a.Dir == laterDir })
	if first < 0 {
		return nil, errors.New("its successor cannot be read")
	}
	successor := later[first].Net.Accord
	last := slices.IndexFunc(accords, func(a nodedir.Accord) bool { return a.Net.Digest == successor.Follows })
	if last < 0 {
		last = active // no accord matches: pick one, so that CheckFollows reports the mismatch
	}
	if err := successor.CheckFollows(accords[last].Net.Accord); err != nil {
		return nil, err
	}
	if theirs, ours := accords[last].File.Nation, c.ActiveConfig.Nation; theirs != ours {
		return nil, fmt.Errorf("that node belongs to %s, but this node belongs to %s", theirs, ours)
	}
	unlock, err := nodedir.Lock(f.log, dir, dir, dir)
	if err != nil {
		return nil, err
	}
	if err := inheritSensors(dir, &accords[active], &c.ActiveConfig, f.log); err != nil {
		unlock()
		return nil, err
	}
	release := c.Release
	c.Release = func() { unlock(); release() }
	var added []changeover.Accord
	for i, a := range accords {
		p := f.newPart(dir, a)
		p.lastOfEarlier = i == last
		described := p.describe()
		// Keep this accord's running.json and addresses, so that clients of the earlier folder still find its node.
		if i == active {
			p.standbyDir = dir
			described.Observe, described.Operator = a.File.Observe, a.File.Operator
		}
		added = append(added, described)
	}
	c.Accords = append(added, c.Accords...)
	return accords, nil
}

// inheritSensors copies the sensors of an earlier accord's folder to cfg, with the limits on how long each source may
// be silent. It does nothing if cfg has sensors already.
func inheritSensors(dir string, a *nodedir.Accord, cfg *node.Config, log *slog.Logger) (err error) {
	if len(cfg.Sources) > 0 || cfg.Inventory != nil {
		return nil
	}
	cfg.Sources, cfg.Inventory, err = nodedir.RunningSources(dir, a.File, log)
	silence := map[string]time.Duration{}
	maps.Copy(silence, a.File.Silence)
	maps.Copy(silence, cfg.Silence)
	cfg.Silence = silence
	return err
}
