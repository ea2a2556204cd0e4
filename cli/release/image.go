// Command release writes a container image with the programs, their licences, root certificates and the node's folder,
// and no shell. The output is an OCI image layout that docker and podman both load.
package main

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
	"golang.org/x/crypto/x509roots/fallback/bundle"
)

const (
	home = "/var/lib/truceline"
	docs = "usr/share/doc/truceline/"
	user = 65532 // an unprivileged ID that is normally unused on the host
)

func main() {
	if len(os.Args) != 5 {
		fmt.Fprintln(os.Stderr, "usage: release PROGRAMS-FOLDER ARCHITECTURE VERSION FOLDER, with the time in SOURCE_DATE_EPOCH: see build")
		os.Exit(2)
	}
	if err := write(os.Args[1], os.Args[2], os.Args[3], os.Args[4]); err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}

func write(programs, arch, version, dir string) error {
	epoch, err := strconv.ParseInt(os.Getenv("SOURCE_DATE_EPOCH"), 10, 64)
	if err != nil {
		return err
	}
	files, err := content(programs, time.Unix(epoch, 0))
	if err != nil {
		return err
	}
	layer, err := tarball.LayerFromOpener(func() (io.ReadCloser, error) {
		return io.NopCloser(bytes.NewReader(files)), nil
	}, tarball.WithMediaType(types.OCILayer))
	if err != nil {
		return err
	}
	img, err := mutate.AppendLayers(mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1),
		types.OCIConfigJSON), layer)
	if err != nil {
		return err
	}
	config, err := img.ConfigFile()
	if err != nil {
		return err
	}
	config = config.DeepCopy()
	config.OS, config.Architecture, config.Created = "linux", arch, v1.Time{Time: time.Unix(epoch, 0).UTC()}
	config.Config = v1.Config{
		Entrypoint: []string{"/usr/bin/truceline-node"}, Cmd: []string{"run", "--dir", home},
		Env:  []string{"TRUCELINE_DELEGATE=/usr/bin/truceline"}, // other arguments are commands of truceline
		User: fmt.Sprintf("%d:%d", user, user), WorkingDir: home,
		Volumes: map[string]struct{}{home: {}},
		Labels: map[string]string{
			"org.opencontainers.image.title":    "truceline",
			"org.opencontainers.image.version":  version,
			"org.opencontainers.image.licenses": "Apache-2.0 AND LicenseRef-truceline-LICENCES",
		},
		// Docker restarts only a container that has exited, so the check itself ends a hung node.
		Healthcheck: &v1.HealthConfig{
			Test:     []string{"CMD", "/usr/bin/truceline-node", "health", "--abort", "--dir", home},
			Interval: 30 * time.Second, Timeout: 30 * time.Second, StartPeriod: 5 * time.Minute,
		},
	}
	if img, err = mutate.ConfigFile(img, config); err != nil {
		return err
	}
	tag := "truceline:" + version
	index := mutate.AppendManifests(empty.Index, mutate.IndexAddendum{Add: img, Descriptor: v1.Descriptor{
		Platform:    &v1.Platform{OS: "linux", Architecture: arch},
		Annotations: map[string]string{"org.opencontainers.image.ref.name": tag},
	}})
	if _, err := layout.Write(dir, index); err != nil {
		return err
	}
	return dockerManifest(img, tag, dir)
}

// content returns the image's only layer, as a tar archive.
func content(programs string, at time.Time) ([]byte, error) {
	var err error
	var roots, out bytes.Buffer
	for r := range bundle.Roots() {
		if r.Constraint == nil { // skip constrained roots: a PEM bundle cannot express constraints
			err = errors.Join(err, pem.Encode(&roots, &pem.Block{Type: "CERTIFICATE", Bytes: r.Certificate}))
		}
	}
	t := tar.NewWriter(&out)
	put := func(name string, mode int64, owner int, b []byte) {
		h := &tar.Header{
			Name: name, Mode: mode, Uid: owner, Gid: owner, Size: int64(len(b)), ModTime: at,
			Typeflag: tar.TypeReg,
		}
		if b == nil {
			h.Typeflag = tar.TypeDir
		}
		if err = errors.Join(err, t.WriteHeader(h)); err == nil {
			_, err = t.Write(b)
		}
	}
	for _, d := range []string{
		"etc/", "etc/ssl/", "etc/ssl/certs/", "usr/", "usr/bin/", "usr/share/", "usr/share/doc/", docs,
		"var/", "var/lib/",
	} {
		put(d, 0o755, 0, nil)
	}
	put("tmp/", 0o1777, 0, nil)
	put(home[1:]+"/", 0o700, user, nil)
	put("etc/ssl/certs/ca-certificates.crt", 0o644, 0, roots.Bytes())
	for _, name := range []string{"truceline", "truceline-node", "truceline-verify"} {
		binary, err := os.ReadFile(filepath.Join(programs, name))
		if err != nil {
			return nil, err
		}
		put("usr/bin/"+name, 0o755, 0, binary)
	}
	for _, name := range []string{"truceline", "truceline-verify"} {
		licences, err := os.ReadFile(filepath.Join(programs, name+".LICENCES"))
		if err != nil {
			return nil, err
		}
		put(docs+name+".LICENCES", 0o644, 0, licences)
	}
	err = errors.Join(err, t.Close())
	return out.Bytes(), err
}

// dockerManifest writes the manifest.json that docker load expects, in the format of docker save.
func dockerManifest(img v1.Image, tag, dir string) error {
	m, err := img.Manifest()
	if err != nil {
		return err
	}
	blob := func(d v1.Descriptor) string { return "blobs/" + d.Digest.Algorithm + "/" + d.Digest.Hex }
	b, err := json.Marshal(tarball.Manifest{{
		Config: blob(m.Config), RepoTags: []string{tag},
		Layers: []string{blob(m.Layers[0])},
	}})
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, "manifest.json"), b, 0o644)
}
