package node

import (
	"context"
	"crypto/ed25519"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"syscall"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/keys"
	"truceline/cli/nodedir"
	"truceline/cli/nodefile"
	"truceline/cli/term"
	"truceline/consensus/raftnet"
	"truceline/internal/durable"
	"truceline/internal/heapgoal"
	"truceline/internal/keyagent"
	"truceline/internal/postquantum"
	"truceline/node"
	"truceline/node/changeover"
	"truceline/sensorio"
	"truceline/testnet/adversary"
	"truceline/treaty"
)

// nodeRun is a node's life: lock, load, refuse or run.
func nodeRun(c *ucli.Context) error {
	if err := term.RequireFlags(c, "dir"); err != nil {
		return term.BadInput(err)
	}
	dir := c.String("dir")
	if machine := nodedir.Machine(dir); machine != dir {
		return term.Usagef("a node runs for all accords of its folder: give --dir %s", machine)
	}
	f, err := nodedir.Read(dir)
	if err != nil {
		return err
	}
	options := &slog.HandlerOptions{Level: f.LogLevel}
	out := withPriorities(c.App.ErrWriter)
	var h slog.Handler = slog.NewTextHandler(out, options)
	if c.Bool("log-json") {
		h = slog.NewJSONHandler(out, options)
	}
	log := slog.New(h)

	fromBackup, voteAnyway := c.Bool("from-backup"), c.Bool("vote-anyway")
	if fromBackup && voteAnyway {
		return term.Usagef("--from-backup and --vote-anyway contradict each other: give only one")
	}
	ctx, cancel := whileNeeded(c.Context, dir, c.Int("until-exit"), log)
	defer cancel()
	defer heapgoal.Start()()
	folder := newFolder(dir, log)
	go folder.watchdog.run(ctx, func() { sendHeartbeat(dir, log) })
	return changeover.Run(ctx, changeover.Config{
		Folder: folder, Clock: changeover.SystemClock{}, Log: log,
		FromBackup: fromBackup, VoteAnyway: voteAnyway,
	})
}

// serve runs an opened node. While the node runs, running.json in dir tells other commands how to reach it.
func serve(ctx context.Context, n *node.Node, at nodedir.Running, dir string, log *slog.Logger) error {
	b, err := json.MarshalIndent(at, "", "  ")
	file := filepath.Join(dir, nodedir.RunningFile)
	if err == nil {
		err = durable.WriteFile(file, append(b, '\n'), 0o644)
	}
	if err != nil {
		// Run closes what New opened; with a context that is done it does nothing else.
		done, cancel := context.WithCancel(ctx)
		cancel()
		return errors.Join(err, n.Run(done))
	}
	log.Info("the node runs", slog.String("nation", string(at.Nation)), slog.String("accord", at.Accord.Short()),
		slog.Bool("exercise", at.Exercise), slog.String("observe", at.Observe), slog.String("operator", at.Operator))
	err = n.Run(ctx)
	if rm := os.Remove(file); rm != nil && !errors.Is(rm, fs.ErrNotExist) {
		log.Warn("running.json could not be removed; it is stale and harmless", slog.Any("error", rm))
	}
	if err != nil {
		if errors.Is(err, syscall.ENOSPC) {
			return fmt.Errorf("%w: the disk is full; free some space and restart the node; "+
				"no acknowledged data is lost", err)
		}
		return err
	}
	log.Info("the node has stopped")
	return nil
}

// nodeConfig turns node.yaml, the founding document and the keys into the node's configuration, or says why not.
func nodeConfig(dir string, f *nodefile.File, log *slog.Logger) (node.Config, error) {
	var cfg node.Config
	network, founding, err := nodedir.Founding(dir, f)
	if err != nil {
		return cfg, err
	}
	keys, err := loadKeys(nodedir.KeyPlace(dir, f.Keys), network, f.Nation, log)
	if err != nil {
		return cfg, err
	}
	public, err := observersConfig(dir, f)
	if err != nil {
		return cfg, err
	}
	cfg = node.Config{
		Dir: term.Beside(dir, f.Data), Net: network, Founding: founding, Nation: f.Nation, Keys: keys,
		KeysAt: nodedir.KeyPlace(dir, f.Keys),
		Listen: f.Listen, Peers: f.Peers,
		Observe: f.Observe, Observers: public.Observers, TrustedProxies: public.TrustedProxies, Basemap: public.Basemap,
		Operator: f.Operator, Sensors: f.Sensors, Review: f.Review, Timing: raftTiming(f.Timing),
		RoundTimeout: f.Timing.Round, Inclusion: f.Timing.Inclusion, CatchUp: f.Timing.CatchUp,
		Stagger: f.Timing.Stagger,
	}
	if cfg.Sources, cfg.Inventory, err = nodedir.Sources(dir, f, log); err != nil {
		return cfg, err
	}
	cfg.Silence, cfg.HideSensors, cfg.EvidenceCopy = f.Silence, public.HideSensors, public.EvidenceCopy
	cfg.ArchiveDir, cfg.KeepSeals, cfg.SkipOldSeals = public.ArchiveDir, public.KeepSeals, public.SkipOldSeals
	cfg.KeysPresent, cfg.Places, cfg.DataLicence = keysPresent(cfg.KeysAt), public.Places, public.DataLicence
	if cfg.Receivers, err = receivers(dir, f.Alerts); err != nil {
		return cfg, err
	}
	operatorTLS, sensorsTLS, errTLS := listenersTLS(dir, f, log)
	interval, errInterval := f.BackupInterval()
	if err := errors.Join(errTLS, errInterval); err != nil {
		return cfg, err
	}
	cfg.OperatorTLS, cfg.SensorsTLS = operatorTLS.Config(), sensorsTLS.Config()
	cfg.Certificates = func() []node.CertificateStatus {
		return append(certificatesOf("operator_tls", operatorTLS), certificatesOf("sensors_tls", sensorsTLS)...)
	}
	cfg.Backups = func() node.BackupStatus {
		return node.BackupStatus{Last: nodedir.LastBackup(dir), Interval: interval}
	}
	if cfg.Tamper, err = hostile(f, dir, network, keys); err != nil {
		return cfg, err
	}
	if f.OperatorToken {
		if cfg.OperatorToken, err = node.MakeOperatorToken(dir); err != nil {
			return cfg, fmt.Errorf("the operator's token: %w", err)
		}
	}
	if f.Clock == nil {
		return cfg, nil
	}
	if !network.Accord.Exercise {
		return cfg, errors.New("clock: a simulated clock is allowed only under an exercise accord: " +
			"remove it from node.yaml")
	}
	cfg.Clock, err = sensorio.NewClock(f.Clock.At, treaty.TimeOf(f.Clock.Base), f.Clock.Speed)
	return cfg, err
}

// observersConfig returns the settings that a node shares with the archive of an ended accord.
func observersConfig(dir string, f *nodefile.File) (cfg node.Config, err error) {
	cfg.Observers, cfg.HideSensors, cfg.EvidenceCopy = f.Observers, f.HideSensors, nodedir.EvidenceCopy(dir, f)
	cfg.ArchiveDir, cfg.SkipOldSeals = archiveRoot(dir, f), f.SkipOldSeals
	if cfg.KeepSeals, err = f.KeepSeals(); err != nil {
		return cfg, err
	}
	if cfg.TrustedProxies, err = nodefile.Proxies(f.TrustedProxies); err != nil {
		return cfg, err
	}
	if cfg.Places, err = readPlaces(term.Beside(dir, f.Places)); err != nil {
		return cfg, err
	}
	cfg.DataLicence = f.DataLicence
	cfg.Basemap, err = readBasemap(term.Beside(dir, f.Basemap))
	return cfg, err
}

// raftTiming is Raft's own, with what node.yaml sets.
func raftTiming(t nodefile.Timing) raftnet.Timing {
	out := raftnet.DefaultTiming()
	for _, x := range []struct {
		to *time.Duration
		v  time.Duration
	}{{&out.Heartbeat, t.Heartbeat}, {&out.Election, t.Election}, {&out.Lease, t.Lease}, {&out.Commit, t.Commit}} {
		if x.v != 0 {
			*x.to = x.v
		}
	}
	return out
}

// hostile makes what changes the node into an attacker; nil for a node as it should be.
func hostile(f *nodefile.File, dir string, network *treaty.Network, keys node.Keys) (node.Tamper, error) {
	if f.Adversary == "" {
		return nil, nil
	}
	if !network.Accord.Exercise {
		return nil, errors.New("adversary: a hostile node is allowed only under an exercise accord: " +
			"remove it from node.yaml")
	}
	cast, err := adversary.ParseCast(f.Adversary, network)
	if err != nil {
		return nil, fmt.Errorf("adversary: %w", err)
	}
	seed := binary.BigEndian.Uint64(network.Digest[:]) + uint64(network.Index(f.Nation))
	return cast.Play(adversary.Self{Net: network, Nation: f.Nation, Key: keys.Treaty, Seed: seed, Dir: dir})
}

// loadKeys returns the keys that a node runs with. It runs without its ML-DSA-44 key too: finality does not need it.
func loadKeys(place string, net *treaty.Network, nation treaty.Nation, log *slog.Logger) (node.Keys, error) {
	listed := keys.Listed(net.Accord, nation)
	k, err := keys.LoadListed(place, nation, listed, keyagent.ForNode)
	if err == nil {
		err = checkKeys(net, nation, k)
	}
	if err != nil || postquantum.Listed(listed) == nil {
		return k, err
	}
	if k.PostQuantum, err = keys.PostQuantum(place, nation, listed, keyagent.ForNode); err != nil {
		log.Warn("the node runs without its ML-DSA-44 key", slog.Any("error", err))
	}
	return k, nil
}

// checkKeys holds the three keys against the roster.
func checkKeys(net *treaty.Network, nation treaty.Nation, keys node.Keys) error {
	m, ok := net.Member(nation)
	if !ok {
		return fmt.Errorf("%w: %s; the members of accord %s are %s", treaty.ErrUnknownNation, nation,
			net.Digest.Short(), term.Join(net.Nations()))
	}
	var errs []error
	wrong := func(r treaty.KeyRole) {
		errs = append(errs, fmt.Errorf("%w: the %s key is not the one that accord %s lists for %s: use the key whose card went into this accord",
			treaty.ErrWrongAccord, r, net.Digest.Short(), nation))
	}
	if _, err := treaty.NewSigner(net, nation, keys.Treaty); err != nil {
		wrong(treaty.RoleTreaty)
	}
	if !m.Cosign.Equal(keys.Cosign.Public().(ed25519.PublicKey)) {
		wrong(treaty.RoleCosign)
	}
	if !m.Node.Equal(keys.Identity().Public()) {
		wrong(treaty.RoleNode)
	}
	return errors.Join(errs...)
}

// warnOpen says what is allowed and still probably a mistake.
func warnOpen(log *slog.Logger, f *nodefile.File, network *treaty.Network) {
	operator := slog.String("operator", f.Operator)
	if f.Operator != "" && !f.OperatorToken {
		log.Warn("anybody who reaches the operator's listener can act for the nation: "+
			"set operator_token: true in node.yaml", operator)
	}
	if beyondLoopback(f.Operator) && f.OperatorTLS == nil {
		log.Warn("the operator's listener is not on loopback: anybody who reaches it sees the pending reviews, "+
			"and it is not encrypted; set operator_tls in node.yaml", operator)
	}
	if beyondLoopback(f.Sensors) && f.SensorsTLS == nil {
		log.Warn("the sensors' listener is not encrypted: set sensors_tls in node.yaml, unless a VPN protects it",
			slog.String("sensors", f.Sensors))
	}
	for _, k := range network.Missing([]treaty.Nation{f.Nation}) {
		if len(f.Peers[k]) == 0 {
			log.Warn("no address of a nation is known: it has to reach this node", slog.String("peer", string(k)))
		}
	}
	for k := range f.Peers {
		if _, ok := network.Member(k); !ok {
			log.Warn("node.yaml names a peer that is not in the accord; it is ignored", slog.String("peer", string(k)))
		}
	}
}
