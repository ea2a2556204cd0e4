package mqtt

import (
	"bufio"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/eclipse/paho.golang/paho"
)

// broker is a real mosquitto, which a test may kill.
type broker struct {
	dir, addr string
	cmd       *exec.Cmd
	bin       string
}

// startBroker starts mosquitto with the manual's settings, plus the configuration lines in extra.
func startBroker(t *testing.T, extra string) *broker {
	t.Helper()
	manual, err := os.ReadFile("../../docs/integrators/README.md")
	settings := regexp.MustCompile(`(?m)^ +# mosquitto.conf\n( +\S.*\n)+`).Find(manual)
	if settings == nil {
		t.Fatalf("the manual has no mosquitto.conf: %v", err)
	}
	return startBrokerWith(t, regexp.MustCompile(`(?m)^ +`).ReplaceAllString(string(settings), "")+extra)
}

// startBrokerWith starts mosquitto with its defaults and the given configuration lines.
func startBrokerWith(t *testing.T, settings string) *broker {
	t.Helper()
	bin, err := exec.LookPath("mosquitto")
	if err != nil {
		if _, err := os.Stat("/usr/sbin/mosquitto"); err != nil {
			t.Skip("no mosquitto here: apt-get install -y mosquitto runs this test")
		}
		bin = "/usr/sbin/mosquitto"
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	b := &broker{dir: t.TempDir(), addr: l.Addr().String(), bin: bin}
	_, port, _ := net.SplitHostPort(b.addr)
	_ = l.Close()
	conf := fmt.Sprintf(`listener %s 127.0.0.1
persistence_location %s/
log_dest stderr
log_type all
%s
`, port, b.dir, settings)
	if !strings.Contains(settings, "cafile") {
		conf += "allow_anonymous true\n"
	}
	if os.Geteuid() == 0 {
		conf += "user root\n"
	}
	if err := os.WriteFile(b.file("conf"), []byte(conf), 0o600); err != nil {
		t.Fatal(err)
	}
	b.start(t)
	t.Cleanup(b.kill)
	return b
}

func (b *broker) file(name string) string { return filepath.Join(b.dir, name) }
func (b *broker) url() string             { return "mqtt://" + b.addr }

// start returns when the broker says that it runs.
func (b *broker) start(t *testing.T) {
	t.Helper()
	b.cmd = exec.Command(b.bin, "-c", b.file("conf"))
	out, err := b.cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := b.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	running, said := make(chan bool, 1), ""
	go func() {
		sc := bufio.NewScanner(out)
		for sc.Scan() {
			if strings.HasSuffix(sc.Text(), " running") {
				running <- true
			} else if len(running) == 0 && len(said) < 4096 {
				said += sc.Text() + "\n"
			}
		}
		close(running)
	}()
	if !<-running {
		_ = b.cmd.Wait()
		t.Fatalf("mosquitto does not start:\n%s", said)
	}
}

// kill stops the broker with SIGKILL.
func (b *broker) kill() {
	_ = b.cmd.Process.Kill()
	_ = b.cmd.Wait()
}

// publisher is a sensor: it publishes with QoS 1 and waits for each PUBACK.
func publisher(t *testing.T, addr, id string, conf *tls.Config) *paho.Client {
	t.Helper()
	c, err := dialPublisher(addr, id, conf)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func dialPublisher(addr, id string, conf *tls.Config) (*paho.Client, error) {
	nc, err := net.Dial("tcp", addr)
	if err != nil {
		return nil, err
	}
	if conf != nil {
		nc = tls.Client(nc, conf)
	}
	c := paho.NewClient(paho.ClientConfig{Conn: readyGuard(nc), PacketTimeout: 5 * time.Second})
	_, err = c.Connect(context.Background(), &paho.Connect{ClientID: id, KeepAlive: 30, CleanStart: true})
	return c, err
}

// alive returns a context that ends with the client's connection. Without it, paho would wait out its PacketTimeout.
func alive(t *testing.T, c *paho.Client) context.Context {
	ctx, cancel := context.WithCancel(t.Context())
	go func() { <-c.Done(); cancel() }()
	return ctx
}

// authority makes certificates.
type authority struct {
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
	n    int64
}

func newAuthority(t *testing.T) *authority {
	t.Helper()
	a := &authority{}
	a.cert, a.key = a.issue(t, "test CA")
	return a
}

func (a *authority) issue(t *testing.T, name string) (*x509.Certificate, *ecdsa.PrivateKey) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	a.n++
	tmpl := &x509.Certificate{
		SerialNumber: big.NewInt(a.n), Subject: pkix.Name{CommonName: name}, NotBefore: time.Now().Add(-time.Hour),
		NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	parent, signer := a.cert, a.key
	if parent == nil {
		tmpl.IsCA, tmpl.BasicConstraintsValid, tmpl.KeyUsage = true, true, x509.KeyUsageCertSign
		parent, signer = tmpl, key
	}
	der, err := x509.CreateCertificate(rand.Reader, tmpl, parent, &key.PublicKey, signer)
	if err != nil {
		t.Fatal(err)
	}
	cert, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	return cert, key
}

// files writes a certificate and its key as PEM.
func (a *authority) files(t *testing.T, dir, name string) (cert, key string) {
	t.Helper()
	c, k := a.cert, a.key
	if name != "ca" {
		c, k = a.issue(t, name)
	}
	der, err := x509.MarshalPKCS8PrivateKey(k)
	if err != nil {
		t.Fatal(err)
	}
	cert, key = filepath.Join(dir, name+".crt"), filepath.Join(dir, name+".key")
	for f, b := range map[string]*pem.Block{
		cert: {Type: "CERTIFICATE", Bytes: c.Raw},
		key:  {Type: "PRIVATE KEY", Bytes: der},
	} {
		if err := os.WriteFile(f, pem.EncodeToMemory(b), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return cert, key
}

// readyGuard returns a guard that holds nothing back, for a client that only publishes.
func readyGuard(nc net.Conn) *guard {
	g := newGuard(nc, 1<<20)
	close(g.ready)
	return g
}
