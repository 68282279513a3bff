# The .deb and the .rpm. package.sh runs nfpm in a directory that has the installed tree as usr, and this one as packaging.
name: parley
arch: ${ARCH}
platform: linux
version: ${VERSION}
release: 1
section: net
priority: optional
maintainer: ${MAINTAINER}
changelog: changelog.yaml
recommends: [ca-certificates]
license: Apache-2.0
description: |
  persistent-chat server over SIP, with a log that proves itself
  Rooms whose conversations last, for organisations that must prove what was
  said. Up to eight nodes replicate the log. It speaks the protocol of
  Microsoft's Persistent Chat Server.
contents:
  - src: usr
    dst: /usr
    type: tree
    disown_subtree: ["/usr/lib/*", "/usr/lib/systemd/*", "/usr/share/[^p]*", "/usr/share/[^dp]*/*"]
  - {src: _parley, dst: /usr/share/zsh/vendor-completions/_parley, packager: deb}
  - {src: _parley, dst: /usr/share/zsh/site-functions/_parley, packager: rpm}
  - {src: usr/share/doc/parley/LICENSE, dst: /usr/share/doc/parley/copyright, packager: deb}
  - {src: packaging/needrestart.conf, dst: /etc/needrestart/conf.d/parley.conf, type: config, packager: deb}
scripts:
  postinstall: packaging/postinstall.sh
  preremove: packaging/preremove.sh
  postremove: packaging/postremove.sh
rpm:
  buildhost: localhost
  group: System Environment/Daemons
