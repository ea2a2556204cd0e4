package tlsfiles

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"truceline/internal/durable"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// issue writes a certificate for 127.0.0.1. Without an issuer it is a self-signed authority.
func issue(t *testing.T, issuer *Files, usage x509.ExtKeyUsage, validFor time.Duration) Files {
	dir := t.TempDir()
	public, key, _ := ed25519.GenerateKey(nil)
	cert := &x509.Certificate{
		Subject: pkix.Name{CommonName: filepath.Base(dir)}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotAfter: time.Now().Add(validFor), ExtKeyUsage: []x509.ExtKeyUsage{usage},
		IsCA: issuer == nil, BasicConstraintsValid: true,
	}
	f := Files{Cert: filepath.Join(dir, "cert"), Key: filepath.Join(dir, "key")}
	signer := tls.Certificate{Leaf: cert, PrivateKey: key}
	if issuer != nil {
		signer, f.CA = must(issuer.keyPair()), issuer.Cert
	}
	der := must(x509.CreateCertificate(rand.Reader, cert, signer.Leaf, public, signer.PrivateKey))
	for name, block := range map[string]*pem.Block{
		f.Cert: {Type: "CERTIFICATE", Bytes: der},
		f.Key:  {Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(key))},
	} {
		windows := "\ufeff" + strings.ReplaceAll(string(pem.EncodeToMemory(block)), "\n", "\r\n")
		if err := os.WriteFile(name, []byte(windows), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return f
}

// listen starts a server, and returns a function that reports whether a client gets a response from it.
func listen(t *testing.T, f Files) func(*tls.Config) bool {
	s := httptest.NewUnstartedServer(http.NotFoundHandler())
	s.TLS = must(Load(f, slog.New(slog.DiscardHandler))).Config()
	s.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, 0)
	s.StartTLS()
	t.Cleanup(s.Close)
	return func(cfg *tls.Config) bool {
		client := http.Client{Transport: &http.Transport{TLSClientConfig: cfg, DisableKeepAlives: true}}
		resp, err := client.Get(s.URL)
		return err == nil && resp.Body.Close() == nil
	}
}

// Would catch a listener that admits a client without a valid certificate, and a client that trusts any listener.
func TestClientCertificates(t *testing.T) {
	t.Parallel()
	ca, otherCA := issue(t, nil, x509.ExtKeyUsageAny, time.Hour), issue(t, nil, x509.ExtKeyUsageAny, time.Hour)
	server := issue(t, &ca, x509.ExtKeyUsageServerAuth, time.Hour)
	strict, open := listen(t, server), listen(t, Files{Cert: server.Cert, Key: server.Key})
	presenting := func(f Files) *tls.Config {
		cfg := must(Client(Files{CA: ca.Cert}))
		cfg.GetClientCertificate = must(Local(f)).GetClientCertificate
		return cfg
	}
	for _, c := range []struct {
		name         string
		client       *tls.Config
		strict, open bool
	}{
		{"a valid certificate", must(Client(issue(t, &ca, x509.ExtKeyUsageClientAuth, time.Hour))), true, true},
		{"the node's own files", must(Local(server)), true, true},
		{"no certificate", must(Client(Files{CA: ca.Cert})), false, true},
		{"an expired one", presenting(issue(t, &ca, x509.ExtKeyUsageClientAuth, -time.Hour)), false, true},
		{"another authority's", presenting(issue(t, &otherCA, x509.ExtKeyUsageClientAuth, time.Hour)), false, true},
		{"another server's", presenting(issue(t, &ca, x509.ExtKeyUsageServerAuth, time.Hour)), false, true},
		{"a client of another authority", must(Client(Files{CA: otherCA.Cert})), false, false},
		{"another node's files", must(Local(issue(t, &ca, x509.ExtKeyUsageAny, time.Hour))), false, false},
	} {
		if s, o := strict(c.client), open(c.client); s != c.strict || o != c.open {
			t.Errorf("%s: connects with client_ca: %v, without: %v", c.name, s, o)
		}
	}
}

// Would catch a certificate renewal that needs a restart, or that breaks the listener while only one of the two files
// is replaced.
func TestRenewal(t *testing.T) {
	t.Parallel()
	files, renewed := issue(t, nil, x509.ExtKeyUsageAny, time.Hour), issue(t, nil, x509.ExtKeyUsageAny, time.Hour)
	connects, before, after := listen(t, files), must(Local(files)), must(Local(renewed))
	if err := os.Rename(renewed.Cert, files.Cert); err != nil || !connects(before) {
		t.Errorf("the old certificate is not served during the renewal: %v", err)
	}
	if err := os.Rename(renewed.Key, files.Key); err != nil || !connects(after) {
		t.Errorf("the new certificate is not served: %v", err)
	}
}

// Would catch an expiry alarm that continues after a renewal, or that ends although the listener cannot use the new
// files.
func TestCertificatesInUse(t *testing.T) {
	authority := issue(t, nil, x509.ExtKeyUsageAny, 9*time.Hour)
	files := issue(t, &authority, x509.ExtKeyUsageServerAuth, time.Hour)
	renewed := issue(t, &authority, x509.ExtKeyUsageServerAuth, 5*time.Hour)
	l := must(Load(files, slog.New(slog.DiscardHandler)))
	for _, step := range []struct {
		from, to string
		inUse    *x509.Certificate
	}{{renewed.Cert, files.Cert, must(files.keyPair()).Leaf}, {renewed.Key, files.Key, must(renewed.keyPair()).Leaf}} {
		if err := os.Rename(step.from, step.to); err != nil {
			t.Fatal(err)
		}
		if chain, authorities := l.Certificates(); !chain[0].Equal(step.inUse) || len(authorities) != 1 {
			t.Errorf("after a change of %s it reports %s", step.to, chain[0].NotAfter)
		}
	}
}

// Would catch a failed renewal that goes unreported, locks out local commands or prevents a restart, and a fallback
// that ignores a newly required authority.
func TestUnusableFiles(t *testing.T) {
	ca, log := issue(t, nil, x509.ExtKeyUsageAny, time.Hour), slog.New(slog.DiscardHandler)
	for i := range 3 {
		f := issue(t, &ca, x509.ExtKeyUsageServerAuth, time.Hour)
		f.InUse = f.Key + ".in-use"
		must(Load(f, log))
		file := []string{f.Cert, f.Key, f.CA}[i]
		must(0, os.Rename(file, file+".away"))
		restarted := must(Load(f, log))
		if err := restarted.Problem(); err == nil || !strings.Contains(err.Error(), file) {
			t.Errorf("without %s: %v", file, err)
		}
		if !listen(t, f)(must(Local(f))) {
			t.Errorf("without %s a local client cannot connect", file)
		}
		must(0, os.Rename(file+".away", file))
		if restarted.Certificates(); restarted.Problem() != nil {
			t.Errorf("after the repair: %v", restarted.Problem())
		}
		f.CA += ".other"
		if _, err := Load(f, log); err == nil {
			t.Error("the copy stands in for another authority")
		}
	}
}

// Would catch a source that keeps a replaced certificate or authority, takes a key that others can read, or admits its
// own certificate as a sensor's.
func TestSources(t *testing.T) {
	ca, log := issue(t, nil, x509.ExtKeyUsageAny, time.Hour), slog.New(slog.DiscardHandler)
	other := issue(t, nil, x509.ExtKeyUsageAny, time.Hour)
	server := issue(t, &ca, x509.ExtKeyUsageServerAuth, time.Hour)
	client, renewed := issue(t, &other, x509.ExtKeyUsageClientAuth, time.Hour), issue(t, &ca, x509.ExtKeyUsageClientAuth, time.Hour)
	server.Role, client.Role = SourceServer, SourceClient
	admits, set := listen(t, server), must(Load(client, log))
	if admits(set.Current()) || admits(must(Local(server))) {
		t.Error("a certificate that the authority has not issued to a client is admitted")
	}
	for old, fresh := range map[string]string{client.Cert: renewed.Cert, client.Key: renewed.Key, client.CA: renewed.CA} {
		must(0, os.WriteFile(old, must(os.ReadFile(fresh)), 0o600))
	}
	if !admits(set.Current()) {
		t.Error("the renewed files are not used")
	}
	must(0, os.Chmod(client.Key, 0o640))
	if _, err := Load(client, log); !errors.Is(err, durable.ErrExposed) {
		t.Errorf("its group can read the key: %v", err)
	}
}
