package nodefile

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"

	"truceline/node/alert"
	"truceline/sensorio"
	"truceline/sensorio/sources"
	"truceline/treaty"
)

// Validate returns an error that lists every invalid field.
func (f *File) Validate() error {
	var errs []error
	bad := func(is bool, format string, args ...any) {
		if is {
			errs = append(errs, fmt.Errorf(format, args...))
		}
	}
	bad(!f.Nation.Valid(), "nation: %q is not three capital letters", f.Nation)
	_, err := treaty.ParseHash(f.Accord)
	bad(err != nil, "accord: %q is not the accord's digest, 64 hexadecimal characters (truceline accord verify --json)",
		f.Accord)
	bad(f.Founding == "", "founding: name the founding document")
	bad(f.Keys == "", "keys: name the keys' folder")
	bad(f.Data == "", "data: name the data folder")
	bad(len(f.Listen) == 0, "listen: give at least one multiaddress, such as /ip4/0.0.0.0/tcp/4701")
	for _, k := range slices.Sorted(maps.Keys(f.Peers)) {
		bad(!k.Valid(), "peers: %q is not three capital letters", k)
		bad(len(f.Peers[k]) == 0, "peers: %s has no address", k)
	}
	if _, err := f.Proxies(); err != nil {
		errs = append(errs, err)
	}
	for _, k := range slices.Sorted(maps.Keys(f.Observers)) {
		u, err := url.Parse(f.Observers[k])
		bad(!k.Valid(), "observers: %q is not three capital letters", k)
		bad(err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https",
			"observers: %s: %q is not an address of a page, such as https://example.org", k, f.Observers[k])
	}
	if err := checkSources(f.Sources, f.Inventory != ""); err != nil {
		errs = append(errs, err)
	}
	if err := errors.Join(f.checkSilence(), f.checkBackup(), f.Alerts.validate()); err != nil {
		errs = append(errs, err)
	}
	errs = append(errs, f.OperatorTLS.validate("operator", f.Operator), f.SensorsTLS.validate("sensors", f.Sensors))
	if _, err := f.KeepSeals(); err != nil {
		errs = append(errs, err)
	}
	t := f.Timing
	bad(min(t.Heartbeat, t.Election, t.Lease, t.Commit, t.Round, t.Inclusion, t.CatchUp, t.Stagger) < 0,
		"timing: a time is negative")
	if k := f.Clock; k != nil {
		bad(k.At.IsZero() || k.Base.IsZero(),
			"clock: give at (real time) and base (what the clock shows then), in full: 2026-11-23T08:00:00Z")
		bad(!(k.Speed > 0 && k.Speed <= sensorio.MaxSpeed), "clock: speed is %v, must be above 0, at most %d", k.Speed,
			sensorio.MaxSpeed)
	}
	return errors.Join(errs...)
}

func (a *Alerts) validate() error {
	switch {
	case a == nil:
		return nil
	case a.Webhook == "" && len(a.Command) == 0:
		return errors.New("alerts: give webhook, command or both")
	case a.Webhook == "" && a.HeaderFile != "":
		return errors.New("alerts: webhook_header_file requires webhook")
	case len(a.Command) > 0 && a.Command[0] == "":
		return errors.New("alerts: command: the program has no name")
	case a.Webhook != "":
		if err := alert.CheckWebhook(a.Webhook); err != nil {
			return fmt.Errorf("alerts: %w", err)
		}
	}
	return nil
}

// checkSilence returns an error for each limit in the setting "silence" that names an unknown source or is negative.
func (f *File) checkSilence() error {
	var errs []error
	for _, id := range slices.Sorted(maps.Keys(f.Silence)) {
		if id != sensorio.PushID && !slices.ContainsFunc(f.Sources, func(s sources.Spec) bool { return s.ID == id }) {
			errs = append(errs, fmt.Errorf("silence: there is no source %q; posted detections have the source %q", id,
				sensorio.PushID))
		}
		if f.Silence[id] < 0 {
			errs = append(errs, fmt.Errorf("silence: %s: the time is negative", id))
		}
	}
	return errors.Join(errs...)
}

// checkSources validates the sources without reading any other file.
func checkSources(list []sources.Spec, inventory bool) error {
	if inventory {
		var err error
		if list, err = sources.Builtin().Placed(list, nil, 0); err != nil {
			return err
		}
	}
	return sources.Builtin().Check(list, sensorio.PushID)
}
