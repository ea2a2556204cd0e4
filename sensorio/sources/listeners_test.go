package sources_test

import (
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"testing"

	"truceline/sensorio/sources"
)

// Would catch a listener that other machines can reach by default without TLS. A new transport fails here until it is
// guarded, or declared to open no port. Building a source does not start it.
func TestNoListenerIsOpenByDefault(t *testing.T) {
	opensNoPort := []string{
		"http", "form", "posted", "observations", // use the node's listeners, which nodefile.CheckEncrypted guards
		"mqtt", "cot-client", "sapient-client", "seedlink", "file", "directory", "program", "mseed", "stdin",
	}
	protection := regexp.MustCompile(`, (ca|cert|key|plaintext): [\w.]+|, peers: \{3f[^}]*}`)
	listen := regexp.MustCompile(`listen: "[^"]*"`)
	r := sources.Builtin()
	for i := range r.Transports {
		name, sample := r.Transports[i].Name, protection.ReplaceAllString(r.SampleOfTransport(&r.Transports[i]), "")
		if listen.MatchString(sample) == slices.Contains(opensNoPort, name) {
			t.Errorf("transport %s must either have `listen`, or be listed as opening no port", name)
		}
		if !listen.MatchString(sample) {
			continue
		}
		build := func(options string) error {
			_, err := r.Build(specs(t, listen.ReplaceAllString(sample, options)),
				sources.Env{Log: slog.New(slog.DiscardHandler)})
			return err
		}
		for _, host := range []string{"0.0.0.0", "[::]", "192.0.2.1", "239.2.3.1"} {
			options := `listen: "` + host + `:8089"`
			if err := build(options); err == nil || !strings.Contains(err.Error(), "plaintext") {
				t.Errorf("%s with %s: %v", name, options, err)
			}
			if err := build(options + ", plaintext: true"); err != nil {
				t.Errorf("%s with %s and plaintext: %v", name, options, err)
			}
		}
		if err := build(`listen: "[::1]:8089"`); err != nil {
			t.Errorf("%s on loopback: %v", name, err)
		}
	}
}
