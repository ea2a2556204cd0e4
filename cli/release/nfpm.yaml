# The Debian package, as nfpm reads it. Paths start at this folder; build sets the variables.
name: truceline
arch: ${ARCH}
version: ${VERSION}
release: 1
section: net
priority: optional
maintainer: ${MAINTAINER}
license: Apache-2.0 AND LicenseRef-truceline-LICENCES
description: |-
  node of the network by which nations verify a ceasefire
  Each guarantor nation runs one node with its own sensors. A breach verdict
  exists only when a quorum of nations agree.
depends: [adduser]
recommends: [ca-certificates, openssh-client]
umask: 0o022
contents:
  - {src: "${PROGRAM}", dst: /usr/bin/truceline, expand: true, file_info: {mode: 0755}}
  - {src: "${NODE}", dst: /usr/bin/truceline-node, expand: true, file_info: {mode: 0755}}
  - {src: "${VERIFIER}", dst: /usr/bin/truceline-verify, expand: true, file_info: {mode: 0755}}
  - {src: check-release, dst: /usr/share/truceline/check-release, file_info: {mode: 0755}}
  - {src: "truceline-backup.*", dst: /usr/lib/systemd/system/, file_info: {mode: 0644}}
  - {src: truceline.service, dst: /usr/lib/systemd/system/truceline.service, file_info: {mode: 0644}}
  - {src: "${MADE}/truceline.1.gz", dst: /usr/share/man/man1/truceline.1.gz, expand: true, file_info: {mode: 0644}}
  - {src: "${MADE}/bash", dst: /usr/share/bash-completion/completions/truceline, expand: true, file_info: {mode: 0644}}
  - {src: "${MADE}/zsh", dst: /usr/share/zsh/vendor-completions/_truceline, expand: true, file_info: {mode: 0644}}
  - {src: "${MADE}/fish", dst: /usr/share/fish/vendor_completions.d/truceline.fish, expand: true, file_info: {mode: 0644}}
  - {src: copyright, dst: /usr/share/doc/truceline/copyright, file_info: {mode: 0644}}
  - {src: "${CHANGELOG}", dst: /usr/share/doc/truceline/changelog.Debian.gz, expand: true, file_info: {mode: 0644}}
  - {src: lintian-overrides, dst: /usr/share/lintian/overrides/truceline, file_info: {mode: 0644}}
  # With a trailing slash in dst, nfpm would flatten the folders.
  - {src: "../../docs/**.md", dst: /usr/share/doc/truceline, file_info: {mode: 0644}}
  - {src: "../../internal/licences/*.LICENCES", dst: /usr/share/doc/truceline/, file_info: {mode: 0644}}
  - {src: ../../NOTICE, dst: /usr/share/doc/truceline/NOTICE, file_info: {mode: 0644}}
  - {src: ../../sensorio/adapter/example/east.py, dst: /usr/share/doc/truceline/examples/east.py, file_info: {mode: 0644}}
scripts: {postinstall: postinst, preremove: prerm, postremove: postrm}
