# A sample for a node of a pool on three machines: /etc/parley/parley.yaml. `parley pool init` writes such a file for each
# node, with its certificates. Every key: parley config reference. Check it: parley config check --config FILE.
# Paths are relative to this file.
node: n1
data: data # in a package a link to /var/lib/parley
domain: example.com
host: 192.0.2.1 # where clients and the other nodes reach this machine
listen:
  # sip: ":15010" # TCP and UDP, not encrypted
  sips: ":15011"
  https: ":15012"
  peer: ":15013"
  ops: 127.0.0.1:15014 # /metrics, /livez, /readyz
tls:
  ca: ca.pem
  cert: cert.pem
  key: key.pem
signing_key: pool.key
peers: # who forms the pool
  - {id: n1, addr: "192.0.2.1:15013"}
  - {id: n2, addr: "192.0.2.2:15023"}
  - {id: n3, addr: "192.0.2.3:15033"}
admin:
  credentials:
    - name: admin
      sha256: 0000000000000000000000000000000000000000000000000000000000000000 # of the token: sha256sum
log_level: info
