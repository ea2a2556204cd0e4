package run

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/term"
	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/node"
	"truceline/node/access"
	"truceline/node/changeover"
	"truceline/node/diskreserve"
	"truceline/treaty"
)

// folder implements changeover.Folder for a node's folder on disk; package nodedir describes the layout.
type folder struct {
	dir       string
	adversary Adversary
	log       *slog.Logger
	joined    string // the result of nodedir.Joined at the last Load
	// known holds every accord that Load has read. The process can then return to the previous accord even if the next
	// Load fails.
	known    map[treaty.Hash]*nodedir.Accord
	watchdog watchdog
	restored bool          // the operator has declared a restore, and the folder's secrets are not dropped yet
	access   *access.Store // the officers and the audit log; shared by all accords, and kept when their nodes reopen
}

func newFolder(dir string, adversary Adversary, log *slog.Logger) *folder {
	return &folder{dir: dir, adversary: adversary, log: log, known: map[treaty.Hash]*nodedir.Accord{}}
}

func (f *folder) Load() (*changeover.Contents, error) {
	accords, active, broken, err := nodedir.Accords(f.dir)
	if err != nil {
		return nil, err
	}
	f.joined = nodedir.Joined(f.dir)
	file := accords[active].File
	c := &changeover.Contents{WithoutNode: f.withoutNode(broken, file.Nation)}
	if !file.SkipEarlierLedgers {
		c.HistoryDir = filepath.Join(f.dir, nodedir.HistoryDir)
	}
	c.Release, err = nodedir.Lock(f.log, f.dir, nodedir.KeyPlace(f.dir, file.Keys), term.Beside(f.dir, file.Data))
	if err != nil {
		return nil, exit.BadInput(err)
	}
	if err = f.openAccess(file.Before); err == nil && f.restored {
		f.log.Info("the folder is restored, so its operator's token is replaced")
		f.restored, err = false, DropSecrets(f.dir)
	}
	if err == nil {
		c.ActiveConfig, err = f.activeConfig(&accords[active])
	}
	if err == nil {
		err = exit.BadInput(f.addEarlier(c, accords))
	}
	if err != nil {
		c.Release()
		return nil, err
	}
	c.Active = len(c.Accords) + active
	for _, a := range accords {
		f.known[a.Net.Digest] = &a
		c.Accords = append(c.Accords, f.newPart(f.dir, a).describe())
	}
	return c, nil
}

// openAccess opens the list of officers and the audit log. If `before` names the predecessor's folder, the officers and
// audit log of that folder are merged in.
func (f *folder) openAccess(before string) (err error) {
	if f.access == nil {
		f.access, err = access.Open(f.dir)
	}
	if err == nil && before != "" {
		err = f.access.Merge(term.Beside(f.dir, before))
	}
	return exit.BadInput(err)
}

func (f *folder) Changed() bool { return nodedir.Joined(f.dir) != f.joined }

func (f *folder) Activate(from, to treaty.Hash) error {
	if f.known[to] == nil {
		return fmt.Errorf("accord %s is in an earlier folder: join it in %s", to.Short(), f.dir)
	}
	return nodedir.SetCurrent(f.dir, f.known[from], f.known[to])
}

// withoutNode returns the accords in the folder for which no node can run: those that are unreadable, and those of
// which the nation is not a member.
func (f *folder) withoutNode(broken map[string]error, nation treaty.Nation) (all []node.AccordNode) {
	for accord, err := range broken {
		f.log.Error("an accord in this folder cannot be read; the other nodes continue", slog.Any("error", err))
		digest, _ := treaty.ParseHash(accord) // cannot fail: package nodedir has checked that these are digests
		all = append(all, node.AccordNode{Accord: digest, Why: err.Error()})
	}
	for _, net := range nodedir.Outside(f.dir, nation) {
		all = append(all, node.AccordNode{Accord: net.Digest, Net: net})
	}
	return all
}

// activeConfig returns the configuration of the active node, and logs warnings about risky settings.
func (f *folder) activeConfig(a *nodedir.Accord) (node.Config, error) {
	if setting := a.File.Taken(a.File.Listen); setting != "" {
		return node.Config{}, exit.Usagef("listen uses the same port as %s: change one of them", setting)
	}
	if err := a.File.CheckEncrypted(); err != nil {
		return node.Config{}, exit.BadInput(err)
	}
	cfg, err := nodeConfig(f.dir, a.File, f.adversary, f.log)
	if err == nil {
		err = checkOpenFiles(&cfg)
	}
	if err != nil {
		return cfg, exit.BadInput(err)
	}
	cfg.Log, cfg.Access = f.log, f.access
	warnRisky(f.log, a.File, cfg.Net)
	if cfg.Tamper != nil {
		f.log.Warn("THIS NODE IS HOSTILE ON PURPOSE, for an exercise: it attacks the others as node.yaml says",
			slog.String("adversary", a.File.Adversary))
	}
	return cfg, nil
}

// accordPart implements changeover.Part for one accord in a folder.
type accordPart struct {
	nodedir.Accord
	folder     string
	standbyDir string // the folder for running.json while this accord is not the active one
	adversary  Adversary
	watchdog   *watchdog
	access     *access.Store
	processLog *slog.Logger
	log        *slog.Logger // processLog with the accord as an attribute
	keysAt     func() string
	// lastOfEarlier is true if this is the last accord in a folder that the setting "before" names. Once this accord
	// has ended, that folder is obsolete.
	lastOfEarlier bool
}

// newPart returns the changeover.Part (the handle through which an accord's node is opened) for the given accord.
// `folder` is the node's folder that stores the accord: f's own folder, or the folder of a predecessor.
func (f *folder) newPart(folder string, a nodedir.Accord) *accordPart {
	return &accordPart{
		Accord: a, folder: folder, standbyDir: nodedir.PartDir(folder, a.Net.Digest),
		adversary: f.adversary, watchdog: &f.watchdog, access: f.access, processLog: f.log,
		log:    f.log.With(slog.String("accord", a.Net.Digest.Short())),
		keysAt: keysLeft(a.Net, a.File.Nation, nodedir.KeyPlace(folder, a.File.Keys)),
	}
}

// describe returns p as a changeover.Accord.
func (p *accordPart) describe() changeover.Accord {
	link, err := nodedir.HandoverLink(&p.Accord)
	if err != nil {
		p.log.Error("the link to this accord cannot be read: join the accord again", slog.Any("error", err))
	}
	return changeover.Accord{Net: p.Net, Part: p, Ended: p.Ended, Handover: link}
}

func (p *accordPart) dataDir() string { return term.Beside(p.folder, p.File.Data) }

func (p *accordPart) reserve() *diskreserve.Reserve { return diskreserve.In(p.dataDir()) }

func (p *accordPart) NodeConfig() (cfg node.Config, release func(), err error) {
	// A folder's first accord starts without a subfolder. It needs one only when another accord becomes the active one,
	// so create the subfolder here.
	if err := os.MkdirAll(nodedir.PartDir(p.folder, p.Net.Digest), 0o700); err != nil {
		return cfg, nil, err
	}
	release, err = nodedir.LockBeside(p.log, p.folder, nodedir.KeyPlace(p.folder, p.File.Keys), p.dataDir())
	if err != nil {
		return cfg, nil, err
	}
	cfg, err = nodeConfig(p.folder, p.File, p.adversary, p.log)
	if err != nil {
		release()
		return cfg, nil, err
	}
	cfg.Log, cfg.Access = p.log, p.access
	return cfg, release, nil
}

func (p *accordPart) ArchiveConfig() (cfg node.Config, release func(), err error) {
	founding, err := durable.ReadFile(term.Beside(p.folder, p.File.Founding), treaty.MaxFounding)
	if err != nil {
		return cfg, nil, err
	}
	cfg, err = ObserversConfig(p.folder, p.File)
	if err != nil {
		return cfg, nil, err
	}
	cfg.Dir, cfg.Net, cfg.Founding, cfg.Nation, cfg.Log = p.dataDir(), p.Net, founding, p.File.Nation, p.log
	// lock only the data: the keys may have been destroyed
	release, err = nodedir.LockBeside(p.log, p.folder, cfg.Dir, cfg.Dir)
	if err == nil {
		_ = p.reserve().Discard() // a failure only wastes space
	}
	return cfg, release, err
}

func (p *accordPart) Serve(ctx context.Context, n, active *node.Node) error {
	if active == nil {
		defer p.watchdog.watch(n.SelfChecks)()
		return p.serve(ctx, n, p.running(n, nil), p.folder, p.processLog)
	}
	return p.serve(ctx, n, p.running(n, active), p.standbyDir, p.log)
}

// running returns the contents of running.json for node n. If n belongs to an accord that is not the active one and has
// no listeners of its own, the addresses point to the listeners of the active node.
func (p *accordPart) running(n, active *node.Node) nodedir.Running {
	r := nodedir.Running{
		Nation: p.File.Nation, PID: os.Getpid(), Accord: p.Net.Digest, Exercise: p.Net.Accord.Exercise,
		Observe: n.ObserveAddr(), Operator: withScheme(n.OperatorAddr(), p.File.OperatorTLS),
		Sensors: withScheme(n.SensorsAddr(), p.File.SensorsTLS),
	}
	if active == nil {
		return r
	}
	through := func(own, address string) string {
		if own != "" || address == "" {
			return own
		}
		return address + "/accords/" + p.Net.Digest.String()
	}
	r.Observe = through(r.Observe, active.ObserveAddr())
	r.Operator = through(r.Operator, withScheme(active.OperatorAddr(), p.File.OperatorTLS))
	return r
}

func (p *accordPart) MarkEnded() error {
	if p.lastOfEarlier {
		p.processLog.Info("no accord in the earlier folder is in force any more: move its sensors to this node.yaml, "+
			"and remove the setting before", slog.String("dir", p.folder))
	}
	return nodedir.SetEnded(p.folder, p.Net.Digest)
}

func (p *accordPart) KeysAt() string { return p.keysAt() }
