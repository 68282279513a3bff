package pooldir

import (
	"bytes"
	"cmp"
	"net"
	"strconv"
	"text/template"

	"parley/app/internal/config"
)

var configTmpl = template.Must(template.New("").Parse(`# Configuration of node {{.Node}}. Every key: parley config reference. Check it: parley config check --config FILE.
# Paths are relative to this file.
node: {{.Node}}
data: data
domain: "{{.Domain}}"
pool_uri: "{{.URI}}"
{{- if .Demo}}
demo: true # adds users alice, bob, carol, dave and erin with the password "parley" when the pool forms
{{- if eq .Domain "contoso.test"}}
organisation: Contoso
{{- end}}
{{- end}}
{{- if .DemoAdmins}}
demo_admins: true # and olivia, an administrator, audrey, an auditor, and connie, a compliance officer
{{- end}}
{{- if .Host}}
host: "{{.Host}}" # where clients and the other nodes reach this machine
{{- end}}
{{- with .Server.PublicURL}}
public_url: {{printf "%q" .}} # the address that people open
{{- end}}
{{- with index .Sites .Node}}
site: "{{.}}"
{{- end}}
listen:{{if .Wide}} # on every address of this machine; put one before the port to listen there only{{end}}
{{- if .NoSIP}}
  # SIP is off. To accept SIP clients, remove the # before one of these keys.
  # sip: {{.Addr 0}}
  # sips: {{.Addr 1}}
{{- else}}
  {{if not .HasPlainSIP}}# {{end}}sip: {{.Addr 0}} # TCP and UDP, not encrypted
  sips: {{.Addr 1}}
{{- end}}
  https: {{.Addr 2}}
  peer: {{.Addr 3}}
  ops: {{.Addr 4}}
tls:
  ca: ca.pem
  cert: cert.pem
  key: key.pem
{{- if .Server.PublicCert}}
  public_cert: ` + PublicCertFile + ` # for browsers and SIP clients; replace both files to renew it
  public_key: ` + PublicKeyFile + `
{{- end}}
{{- if .Server.ACME.Directory}}
  acme:
    directory: {{printf "%q" .Server.ACME.Directory}}
    names:
    {{- range .Server.ACME.Names}}
      - {{printf "%q" .}}
    {{- end}}
    {{- with .Server.ACME.Email}}
    email: {{printf "%q" .}}
    {{- end}}
{{- end}}
{{- if .Signs}}
signing_key: pool.key # signs checkpoints of the log; the auditor gets pool.vkey
{{- end}}
{{- if .Exists}}
pool_exists: true # the node never forms a new pool, so it does not start without data unless another node has it
{{- end}}
{{- if .Peers}}
{{template "peers" .Peers}}
{{- end}}
sip:
  loopback_without_challenge: {{and .Demo (not .Wide)}}
admin:
  credentials:
    - name: {{.Admin}}
      sha256: {{.Hash}}
{{- with .Server.BackupDir}}
backup: # the first one is made at the first start
  dir: {{printf "%q" .}}
  passphrase_file: ` + PassphraseFile + `
  {{- if $.Server.HourlyBackups}}
  every: 1h
  {{- end}}
{{- end}}
{{- with .Server.Mail}}{{if .Address}}
mail_servers:
  - name: relay
    address: {{printf "%q" .Address}}
    {{- if .User}}
    user: {{printf "%q" .User}}
    password_file: ` + mailSecretFile + `
    {{- end}}
    {{- if .CA}}
    ca_file: ` + mailCAFile + `
    {{- end}}
    {{- if .NoTLS}}
    no_tls: true
    {{- end}}
mail: # invitations, password links, and notes about missed messages
  server: relay
  from: {{printf "%q" .From}}
{{- end}}{{end}}
{{- with .Server.Push}}{{if .Services}}
push:
  contact: {{printf "%q" .Contact}}
  services: # Web Push goes to no other address
  {{- range .Services}}
    - {{printf "%q" .}}
  {{- end}}
{{- end}}{{end}}
{{- if .Demo}}
feeds:
  - {name: lyncxml, adapter: lyncxml, dir: {{if .Wide}}compliance{{else}}../compliance{{end}}, every: 5s}
{{- end}}
{{- define "peers"}}peers: # who forms the pool, and where to look for the nodes if all of them have moved (parley pool renew writes that)
{{- range .}}
  - {id: {{.ID}}, addr: "{{.Addr}}"{{if .Standby}}, standby: true{{end}}}
{{- end}}
{{- end}}
`))

type configData struct {
	Options
	Node, Admin, Hash string
	Signs             bool
	Peers             []config.Peer
	index             int
}

// URI returns the SIP URI of the pool.
func (d configData) URI() string { return cmp.Or(d.PoolURI, "sip:parley@"+d.Domain) }

// Host returns the machine of the node, or nothing if other machines cannot reach it.
func (d configData) Host() string { return d.host(d.index) }

// Wide reports whether the node can be reached from other machines.
func (d configData) Wide() bool { return d.Host() != "" && !loopback(d.Host()) }

// HasPlainSIP reports whether the node listens for SIP without TLS, which it does only on loopback or on request.
func (d configData) HasPlainSIP() bool { return d.PlainSIP || !d.Wide() }

// Addr returns the address on which a service of the node listens, as a value in YAML.
func (d configData) Addr(service int) string {
	addr := d.listen(service)
	if addr[0] == ':' || addr[0] == '[' {
		return strconv.Quote(addr)
	}
	return addr
}

func (d configData) listen(service int) string {
	if d.Wide() && service != portOps {
		return ":" + port(d.Options, d.index, service)
	}
	if service == portOps && (d.Wide() || !d.SamePorts) { // on one machine, only their addresses tell the same ports apart
		return net.JoinHostPort("127.0.0.1", port(d.Options, d.index, service))
	}
	return address(d.Options, d.index, service)
}

func port(o Options, node, service int) string {
	if service == portHTTPS && o.Server.HTTPSPort != 0 {
		return strconv.Itoa(o.Server.HTTPSPort)
	}
	if o.SamePorts {
		node = 1
	}
	return strconv.Itoa(o.BasePort + portsPerNode*node + service)
}

// address returns the address at which others reach a service.
func address(o Options, node, service int) string {
	return net.JoinHostPort(cmp.Or(o.host(node), "127.0.0.1"), port(o, node, service))
}

// nodeConfig returns the configuration of node i. A node that is not a founder lists no peers: it waits to be added.
func nodeConfig(o Options, i int, hash string, signs bool) []byte {
	d := configData{Options: o, Node: nodeName(i), Admin: AdminName, Hash: hash, Signs: signs, index: i}
	for p := 1; p <= o.Nodes && i <= o.Nodes; p++ {
		d.Peers = append(d.Peers, config.Peer{ID: nodeName(p), Addr: address(o, p, portPeer), Standby: !o.votes(p)})
	}
	var b bytes.Buffer
	if err := configTmpl.Execute(&b, d); err != nil {
		panic(err) // cannot happen: the template and its data are fixed
	}
	return b.Bytes()
}
