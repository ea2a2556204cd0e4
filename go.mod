module truceline

go 1.26.0

// Releases are built with exactly this version, so that every nation gets the same bytes.
toolchain go1.26.8

// Standard library first: each module that the program imports itself says here what it is for.
require (
	filippo.io/age v1.3.2 // backups; confidential measures, encrypted to the Ed25519 keys that governments have already (agessh); Filippo Valsorda
	filippo.io/mldsa v1.0.0 // ML-DSA-44 for post-quantum cosignatures, until Go has crypto/mldsa; Filippo Valsorda
	filippo.io/torchwood v0.9.1-0.20260706112420-c22a68158d96 // C2SP policies, cosignatures, proofs; Filippo Valsorda
	github.com/bep/imagemeta v1.0.1 // EXIF, XMP and IPTC of photographs in inquiries; Bjørn Erik Pedersen, for Hugo
	github.com/cloudflare/circl v1.6.5 // backups of keys that several custodians hold together (secretsharing)
	github.com/cockroachdb/datadriven v1.0.3 // tests: histories as text
	github.com/cockroachdb/errors v1.11.3 // what pebble's errors are made of
	github.com/cockroachdb/pebble/v2 v2.1.7 // the store, and its crashable file system in tests
	github.com/coreos/go-systemd/v22 v22.8.0 // the heartbeat for systemd's watchdog (daemon); the CoreOS project
	github.com/eclipse/paho.golang v0.23.0 // MQTT 5 with manual acknowledgement
	github.com/fxamacker/cbor/v2 v2.10.0 // deterministic CBOR with strict decoding; Faye Amacker
	github.com/hashicorp/go-hclog v1.6.3 // raft's log
	github.com/hashicorp/raft v1.8.0 // the order of records
	github.com/klauspost/compress v1.20.1 // gzip for pages, zstd for the leader's link; Pebble uses it too; kept by Klaus Post
	github.com/libp2p/go-libp2p v0.51.0 // authenticated streams between nations
	github.com/marcopolo/simnet v0.0.7 // tests: a simulated UDP wire; Marco Munizaga
	github.com/maypok86/otter/v2 v2.4.0 // the site's caches, bounded by size; depends on nothing; Alexey Mayshev
	github.com/multiformats/go-multiaddr v0.16.1 // addresses of libp2p
	github.com/oasisprotocol/curve25519-voi v0.0.0-20230904125328-1f23a7beb09a // Ed25519 in batches under ZIP-215
	github.com/prometheus/client_golang v1.25.0 // metrics
	github.com/prometheus/client_model v0.6.3 // metrics
	github.com/quic-go/quic-go v0.64.1 // libp2p's QUIC, whose connections count the bytes that they send; Marten Seemann
	github.com/rogpeppe/go-internal v1.16.0 // tests: testscript; Roger Peppe
	github.com/santhosh-tekuri/jsonschema/v6 v6.0.3 // tests: answers against openapi.yaml; Santhosh Kumar Tekuri
	github.com/urfave/cli/v2 v2.27.7 // commands
	github.com/veraison/go-cose v1.3.0 // signatures that sensors make
	github.com/xuri/excelize/v2 v2.11.0 // XLSX: formats, merged cells; internal/workbook bounds a workbook before it is read
	go.yaml.in/yaml/v3 v3.0.6 // files that people write; the YAML organization
	golang.org/x/crypto v0.57.0 // keys behind the ssh-agent protocol (ssh/agent)
	golang.org/x/image v0.38.0 // fonts for the pictures of link previews; the Go project
	golang.org/x/mod v0.42.0 // Merkle tree and signed notes
	golang.org/x/net v0.59.0 // the tokenizer for HTML in the descriptions of KML (html), and the character sets of XLSX; the Go project
	golang.org/x/sync v0.23.0 // groups of goroutines; one computation for equal requests
	golang.org/x/sys v0.49.0 // processes, disks and sockets of Linux
	golang.org/x/term v0.47.0 // passwords from a terminal
	golang.org/x/text v0.42.0 // UTF-16 and code pages, in which people save text; plurals and numbers (internal/messages)
	golang.org/x/time v0.16.0 // rate limits
	google.golang.org/protobuf v1.36.12 // the wire of SAPIENT (protowire)
	rsc.io/qr v0.2.0 // the accord's fingerprint as a QR code; depends on nothing; Russ Cox
)

require (
	filippo.io/bigmod v0.1.1-0.20260103110540-f8a47775ebe5 // indirect
	filippo.io/edwards25519 v1.2.0 // indirect
	filippo.io/hpke v0.4.0 // indirect
	filippo.io/keygen v1.0.0 // indirect
	github.com/DataDog/zstd v1.5.7 // indirect
	github.com/RaduBerinde/axisds v0.1.0 // indirect
	github.com/RaduBerinde/btreemap v0.0.0-20250419174037-3d62b7205d54 // indirect
	github.com/benbjohnson/clock v1.3.5 // indirect
	github.com/beorn7/perks v1.0.1 // indirect
	github.com/bwesterb/go-ristretto v1.2.4 // indirect
	github.com/cespare/xxhash/v2 v2.3.0 // indirect
	github.com/cockroachdb/crlib v0.0.0-20241112164430-1264a2edc35b // indirect
	github.com/cockroachdb/logtags v0.0.0-20230118201751-21c54148d20b // indirect
	github.com/cockroachdb/redact v1.1.5 // indirect
	github.com/cockroachdb/swiss v0.0.0-20260820225851-333444432258 // indirect
	github.com/cockroachdb/tokenbucket v0.0.0-20230807174530-cc333fc44b06 // indirect
	github.com/cpuguy83/go-md2man/v2 v2.0.7 // indirect
	github.com/davidlazar/go-crypto v0.0.0-20200604182044-b73af7476f6c // indirect
	github.com/decred/dcrd/dcrec/secp256k1/v4 v4.4.1 // indirect
	github.com/dunglas/httpsfv v1.1.1 // indirect
	github.com/fatih/color v1.13.0 // indirect
	github.com/filecoin-project/go-clock v0.1.0 // indirect
	github.com/flynn/noise v1.1.0 // indirect
	github.com/getsentry/sentry-go v0.27.0 // indirect
	github.com/gogo/protobuf v1.3.2 // indirect
	github.com/golang/snappy v0.0.5-0.20231225225746-43d5d4cd4e0e // indirect
	github.com/google/uuid v1.6.0 // indirect
	github.com/gorilla/websocket v1.5.3 // indirect
	github.com/hashicorp/go-immutable-radix v1.3.1 // indirect
	github.com/hashicorp/go-metrics v0.7.0 // indirect
	github.com/hashicorp/go-msgpack/v2 v2.1.5 // indirect
	github.com/hashicorp/golang-lru v1.0.2 // indirect
	github.com/huin/goupnp v1.3.0 // indirect
	github.com/ipfs/go-cid v0.6.2 // indirect
	github.com/jackpal/go-nat-pmp v1.0.2 // indirect
	github.com/jbenet/go-temp-err-catcher v0.1.0 // indirect
	github.com/klauspost/cpuid/v2 v2.4.0 // indirect
	github.com/koron/go-ssdp v0.9.1 // indirect
	github.com/kr/pretty v0.3.1 // indirect
	github.com/kr/text v0.2.0 // indirect
	github.com/libp2p/go-buffer-pool v0.1.0 // indirect
	github.com/libp2p/go-flow-metrics v0.3.0 // indirect
	github.com/libp2p/go-libp2p-asn-util v0.4.1 // indirect
	github.com/libp2p/go-msgio v0.3.0 // indirect
	github.com/libp2p/go-netroute v0.4.0 // indirect
	github.com/libp2p/go-reuseport v0.4.0 // indirect
	github.com/libp2p/go-yamux/v5 v5.1.0 // indirect
	github.com/marten-seemann/tcp v0.0.0-20210406111302-dfbc87cc63fd // indirect
	github.com/mattn/go-colorable v0.1.13 // indirect
	github.com/mattn/go-isatty v0.0.22 // indirect
	github.com/mikioh/tcpinfo v0.0.0-20190314235526-30a79bb1804b // indirect
	github.com/mikioh/tcpopt v0.0.0-20190314235656-172688c1accc // indirect
	github.com/minio/minlz v1.0.1-0.20250507153514-87eb42fe8882 // indirect
	github.com/minio/sha256-simd v1.0.1 // indirect
	github.com/mr-tron/base58 v1.3.0 // indirect
	github.com/multiformats/go-base32 v0.1.0 // indirect
	github.com/multiformats/go-base36 v0.2.0 // indirect
	github.com/multiformats/go-multiaddr-dns v0.6.0 // indirect
	github.com/multiformats/go-multiaddr-fmt v0.1.0 // indirect
	github.com/multiformats/go-multibase v0.3.0 // indirect
	github.com/multiformats/go-multicodec v0.10.0 // indirect
	github.com/multiformats/go-multihash v0.2.3 // indirect
	github.com/multiformats/go-multistream v0.6.1 // indirect
	github.com/multiformats/go-varint v0.1.0 // indirect
	github.com/munnerz/goautoneg v0.0.0-20191010083416-a7dc8b61c822 // indirect
	github.com/pbnjay/memory v0.0.0-20210728143218-7b4eea64cf58 // indirect
	github.com/pion/datachannel v1.5.10 // indirect
	github.com/pion/dtls/v3 v3.1.2 // indirect
	github.com/pion/ice/v4 v4.0.10 // indirect
	github.com/pion/interceptor v0.1.40 // indirect
	github.com/pion/logging v0.2.4 // indirect
	github.com/pion/mdns/v2 v2.0.7 // indirect
	github.com/pion/randutil v0.1.0 // indirect
	github.com/pion/rtcp v1.2.16 // indirect
	github.com/pion/rtp v1.8.19 // indirect
	github.com/pion/sctp v1.8.39 // indirect
	github.com/pion/sdp/v3 v3.0.18 // indirect
	github.com/pion/srtp/v3 v3.0.6 // indirect
	github.com/pion/stun/v3 v3.1.1 // indirect
	github.com/pion/transport/v3 v3.0.7 // indirect
	github.com/pion/transport/v4 v4.0.1 // indirect
	github.com/pion/turn/v4 v4.0.2 // indirect
	github.com/pion/webrtc/v4 v4.1.2 // indirect
	github.com/pkg/errors v0.9.1 // indirect
	github.com/pmezard/go-difflib v1.0.0 // indirect
	github.com/prometheus/common v0.72.0 // indirect
	github.com/prometheus/procfs v0.22.0 // indirect
	github.com/quic-go/qpack v0.6.0 // indirect
	github.com/quic-go/webtransport-go v0.13.0 // indirect
	github.com/richardlehane/mscfb v1.0.7 // indirect
	github.com/richardlehane/msoleps v1.0.6 // indirect
	github.com/russross/blackfriday/v2 v2.1.0 // indirect
	github.com/spaolacci/murmur3 v1.1.0 // indirect
	github.com/stretchr/testify v1.12.1 // indirect
	github.com/tiendc/go-deepcopy v1.7.2 // indirect
	github.com/wlynxg/anet v0.0.5 // indirect
	github.com/x448/float16 v0.8.4 // indirect
	github.com/xrash/smetrics v0.0.0-20240521201337-686a1a2994c1 // indirect
	github.com/xuri/efp v0.0.1 // indirect
	github.com/xuri/nfp v0.0.2-0.20250530014748-2ddeb826f9a9 // indirect
	go.uber.org/dig v1.19.0 // indirect
	go.uber.org/fx v1.24.0 // indirect
	go.uber.org/mock v0.6.0 // indirect
	go.uber.org/multierr v1.11.0 // indirect
	go.uber.org/zap v1.28.0 // indirect
	golang.org/x/exp v0.0.0-20260718201538-764159d718ef // indirect
	golang.org/x/telemetry v0.0.0-20260924152758-ed294f943157 // indirect
	golang.org/x/tools v0.51.0 // indirect
	lukechampine.com/blake3 v1.4.1 // indirect
)
