package run

import (
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"time"

	"truceline/cli/internal/mapfile"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/nodefile"
	"truceline/cli/internal/term"
	"truceline/consensus/raftnet"
	"truceline/internal/durable"
	"truceline/node"
	"truceline/node/alert"
	"truceline/node/member"
	"truceline/node/status"
	"truceline/sensorio"
	"truceline/treaty"
)

// nodeConfig builds a node's configuration from node.yaml, the founding document and the keys.
func nodeConfig(dir string, f *nodefile.File, adversary Adversary, log *slog.Logger) (node.Config, error) {
	var cfg node.Config
	network, founding, err := nodedir.Founding(dir, f)
	if err != nil {
		return cfg, err
	}
	keys, err := loadKeys(nodedir.KeyPlace(dir, f.Keys), network, f.Nation, log)
	if err != nil {
		return cfg, err
	}
	public, err := ObserversConfig(dir, f)
	if err != nil {
		return cfg, err
	}
	cfg = node.Config{
		Settings: member.Settings{
			Dir: term.Beside(dir, f.Data), Net: network, Nation: f.Nation, Keys: keys,
			Listen: f.Listen, Peers: f.Peers, Review: f.Review, Timing: raftTiming(f.Timing),
			RoundTimeout: f.Timing.Round, Inclusion: f.Timing.Inclusion, CatchUp: f.Timing.CatchUp,
			Stagger: f.Timing.Stagger,
		},
		Founding: founding,
		KeysAt:   nodedir.KeyPlace(dir, f.Keys),
		Observe:  f.Observe, Observers: public.Observers, TrustedProxies: public.TrustedProxies, Basemap: public.Basemap,
		Operator: f.Operator, Sensors: f.Sensors,
	}
	if cfg.Sources, cfg.Inventory, err = nodedir.RunningSources(dir, f, log); err != nil {
		return cfg, err
	}
	if cfg.ReserveBytes = 256 << 20; network.Accord.Exercise {
		cfg.ReserveBytes = 8 << 20 // dozens of nodes may share one machine
	}
	nodedir.PrepareSecondDisk(dir, f)
	cfg.Silence, cfg.EvidenceCopy = f.Silence, public.EvidenceCopy
	cfg.ArchiveDir, cfg.KeepSeals, cfg.SkipOldSeals = public.ArchiveDir, public.KeepSeals, public.SkipOldSeals
	cfg.KeysPresent, cfg.Places, cfg.DataLicence = KeysPresent(cfg.KeysAt), public.Places, public.DataLicence
	if cfg.Receivers, err = Receivers(dir, f.Alerts); err != nil {
		return cfg, err
	}
	operatorTLS, sensorsTLS, errTLS := listenersTLS(dir, f, log)
	interval, errInterval := f.BackupInterval()
	if err := errors.Join(errTLS, errInterval); err != nil {
		return cfg, err
	}
	cfg.OperatorTLS, cfg.SensorsTLS = operatorTLS.Config(), sensorsTLS.Config()
	cfg.Certificates = func() []status.Certificate {
		return append(status.CertificatesOf("operator_tls", "client_ca", operatorTLS),
			status.CertificatesOf("sensors_tls", "client_ca", sensorsTLS)...)
	}
	cfg.Backups = backupStatus(dir, f, interval, network.Accord.Exercise)
	if f.Adversary != "" {
		if cfg.Tamper, err = adversary(f, dir, network, keys); err != nil {
			return cfg, err
		}
	}
	if err := loadTokens(dir, &cfg); err != nil {
		return cfg, err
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

// backupStatus returns the function that reports the state of a folder's backups. `interval` is that of node.yaml. In
// an exercise nothing is expected unless the operator has set one.
func backupStatus(dir string, f *nodefile.File, interval time.Duration, exercise bool) func() status.Backup {
	const day = 24 * time.Hour
	switch {
	case interval > 0 || exercise:
	case f.SecondDisk != "":
		interval = day
	default:
		interval = 7 * day
	}
	return func() status.Backup {
		b := status.Backup{Last: nodedir.LastBackup(dir), Interval: interval}
		if !exercise {
			b.OnOneDisk, b.UncopiedKeys = nodedir.OnOneDisk(dir, f), nodedir.UncopiedKeys(dir)
		}
		return b
	}
}

// ObserversConfig returns the settings for serving a ledger to observers. They apply both to a running node, and to the
// read-only server of an accord that has ended.
func ObserversConfig(dir string, f *nodefile.File) (cfg node.Config, err error) {
	cfg.Observers, cfg.EvidenceCopy = f.Observers, nodedir.EvidenceCopy(dir, f)
	cfg.ArchiveDir, cfg.SkipOldSeals = nodedir.ArchiveRoot(dir, f), f.SkipOldSeals
	if cfg.KeepSeals, err = f.KeepSeals(); err != nil {
		return cfg, err
	}
	if cfg.TrustedProxies, err = f.Proxies(); err != nil {
		return cfg, err
	}
	if cfg.Places, err = mapfile.ReadPlaces(term.Beside(dir, f.Places)); err != nil {
		return cfg, err
	}
	cfg.DataLicence = f.DataLicence
	cfg.Basemap, err = mapfile.ReadBasemap(term.Beside(dir, f.Basemap))
	return cfg, err
}

// raftTiming returns Raft's default timing, overridden by node.yaml.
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

// warnRisky logs the settings that are allowed, but probably a mistake.
func warnRisky(log *slog.Logger, f *nodefile.File, network *treaty.Network) {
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

// maxHeader is the size limit of a webhook's header line.
const maxHeader = 8 << 10

// Receivers returns the alert receivers that node.yaml names.
func Receivers(dir string, a *nodefile.Alerts) (out []alert.Receiver, err error) {
	if a == nil {
		return nil, nil
	}
	if a.Webhook != "" {
		header := ""
		if a.HeaderFile != "" {
			b, err := durable.ReadKey(term.Beside(dir, a.HeaderFile), maxHeader)
			if err != nil {
				return nil, fmt.Errorf("alerts: webhook_header_file: %w", err)
			}
			header = string(b)
		}
		w, err := alert.NewWebhook(a.Webhook, header)
		if err != nil {
			return nil, fmt.Errorf("alerts: %w", err)
		}
		out = append(out, w)
	}
	if len(a.Command) > 0 {
		args := append([]string{}, a.Command...)
		if strings.Contains(args[0], "/") { // a bare name is looked up in PATH
			args[0] = term.Beside(dir, args[0])
			if args[0], err = filepath.Abs(args[0]); err != nil {
				return nil, err
			}
		}
		c, err := alert.NewCommand(dir, args)
		if err != nil {
			return nil, fmt.Errorf("alerts: %w", err)
		}
		out = append(out, c)
	}
	return out, nil
}
