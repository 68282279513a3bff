// Package config defines the configuration of one node: the settings and their meaning, where values come from, and
// which configurations are refused.
package config

import (
	"fmt"
	"net/netip"
	"time"

	"parley/internal/base/timers"
)

// Config is the configuration of one node. The comments of its fields are the manual: `parley config reference`
// prints them. A relative path is relative to the directory of the file it stands in. Each key declares in the tag
// scope whether it is local or pool-wide: see Scope.
type Config struct {
	// Unique name of this node: 1 to 63 lower-case letters, digits and "-". It can never change. Required.
	Node string `koanf:"node" scope:"local"`
	// Data directory, which the first start creates. Nothing else may write into it. Required.
	Data string `koanf:"data" scope:"local"`
	// SIP domain of the pool: users are user@domain, rooms are ma-chan://domain/guid. It is fixed when the pool
	// forms.
	Domain string `koanf:"domain" scope:"pool"`
	// SIP address of the pool, fixed when the pool forms. Empty: sip:parley@DOMAIN.
	PoolURI string `koanf:"pool_uri" scope:"pool"`
	// Creates demo rooms, and users with the password "parley", when the pool forms. For tests only.
	Demo bool `koanf:"demo" scope:"local"`
	// With demo, also creates an administrator, an auditor and a compliance officer.
	DemoAdmins bool `koanf:"demo_admins" scope:"local"`
	// Level of the server log: debug, info, warn or error.
	LogLevel string `koanf:"log_level" scope:"local,norestart"`
	// Host name or IP address at which clients and other nodes reach this node. Empty: the addresses that it listens
	// on.
	Host string `koanf:"host" scope:"local"`
	// Location of this node, such as a data centre: up to 63 of a-z, 0-9, "-", "_" and ".". It affects failover, but
	// not policies.
	Site string `koanf:"site" scope:"local"`
	// Your organisation's name in the web client. Empty: the domain.
	Organisation string `koanf:"organisation" scope:"pool"`
	// URL at which users open the web client. Set it behind a proxy or load balancer. Empty: the address at which this
	// node is reached.
	PublicURL string `koanf:"public_url" scope:"pool"`
	// Kerberos keytab for browsers (HTTP/HOST). It is reloaded when it changes.
	NegotiateKeytab string `koanf:"negotiate_keytab" scope:"presence"`
	// Addresses or networks (10.0.0.0/28) of the proxies that may report a client's address. Needs proxy_protocol and
	// forwarded_header.
	TrustedProxies []string `koanf:"trusted_proxies" scope:"presence"`
	// Listeners on which trusted proxies must use the PROXY protocol: any of sip, sips, https and admin, or none. Other
	// listeners refuse the protocol.
	ProxyProtocol []string `koanf:"proxy_protocol" scope:"pool"`
	// HTTP header in which trusted proxies name the client: X-Forwarded-For, Forwarded or none.
	ForwardedHeader string `koanf:"forwarded_header" scope:"pool"`
	// Your other pools, such as one for each country.
	OtherPools []OtherPool `koanf:"other_pools" scope:"pool"`
	// Addresses to listen on.
	Listen Listen `koanf:"listen"`
	// Who may read the metrics from another machine.
	Metrics Metrics `koanf:"metrics"`
	// Traces of commands for OpenTelemetry.
	Tracing Tracing `koanf:"tracing"`
	// Certificates and the key of this node.
	TLS TLS `koanf:"tls"`
	// The nodes that form the pool at its first start, including this one. Later, the list only helps to find nodes
	// that have moved. Add nodes with `parley pool add`.
	Peers []Peer `koanf:"peers" scope:"local,norestart"`
	// Makes a node with an empty data directory wait for the other nodes, instead of forming a new pool. A restore sets
	// it.
	PoolExists bool `koanf:"pool_exists" scope:"local,norestart"`
	// Timers of Raft.
	Raft Raft `koanf:"raft"`
	// The SIP front end.
	SIP SIP `koanf:"sip"`
	// Limits of listen.https.
	HTTPS HTTPS `koanf:"https"`
	// Who may use the admin API.
	Admin Admin `koanf:"admin"`
	// Search for damage in the background.
	Scrub Scrub `koanf:"scrub"`
	// Removal of expired messages.
	Retention Retention `koanf:"retention"`
	// Files that users share in rooms.
	Files Files `koanf:"files"`
	// Scheduled backups.
	Backup Backup `koanf:"backup"`
	// Rate limits for each user.
	Limits Limits `koanf:"limits"`
	// Single sign-on (OIDC) for the web client.
	OIDC OIDC `koanf:"oidc"`
	// How long a browser stays signed in: 1m to 9600h. A change applies to new sign-ins.
	SignInLifetime time.Duration `koanf:"sign_in_lifetime" scope:"pool"`
	// Notifications for browsers in which the web client is closed.
	Push Push `koanf:"push"`
	// File with the pool's key, which signs checkpoints and encrypts secrets. All nodes need the same file. It can
	// contain several keys, one a line: the first signs until `parley pool key rotate`. A new key needs no restart.
	// Empty: this node signs no proofs.
	SigningKey string `koanf:"signing_key" scope:"presence"`
	// Archive feeds. Any node may own a feed.
	Feeds []Feed `koanf:"feeds" scope:"pool,deletes"`
	// Programs that feeds with the adapter "external" may run.
	Programs []Program `koanf:"programs" scope:"pool"`
	// Mail servers that mail.server and feeds with the adapter "smtp" may name.
	MailServers []MailServer `koanf:"mail_servers" scope:"pool"`
	// Mail to users: invitations, password links, and notes about missed messages.
	Mail Mail `koanf:"mail"`
	// Receivers that feeds with the adapter "syslog" reach over TLS.
	SyslogServers []SyslogServer `koanf:"syslog_servers" scope:"pool"`
	// WORM storage for feeds: see 'parley manual compliance/worm-storage'.
	LockedBuckets []S3 `koanf:"locked_buckets" scope:"pool"`
}

// OtherPool is a pool with its own accounts, rooms and log. This node never calls it.
type OtherPool struct {
	// Display name of the other pool.
	Name string `koanf:"name" scope:"pool"`
	// SIP address of the other pool, for SIP clients behind a front end. Optional.
	PoolURI string `koanf:"pool_uri" scope:"pool"`
	// URL of the other pool, for a link in the web client. Optional.
	PublicURL string `koanf:"public_url" scope:"pool"`
}

// Listen holds one address per service, as HOST:PORT. Port 0 takes any free port. Empty switches the service off.
type Listen struct {
	// Address for unencrypted SIP over TCP and UDP. Without this key and listen.sips, the node has no SIP.
	SIP string `koanf:"sip" scope:"local"`
	// Address for SIP over TLS 1.2 or later.
	SIPS string `koanf:"sips" scope:"local"`
	// Address for HTTPS: the web client, bots, the admin API, /readyz for load balancers, and files between the nodes.
	HTTPS string `koanf:"https" scope:"local"`
	// HTTPS address that serves the admin API and the console instead of listen.https.
	Admin string `koanf:"admin" scope:"presence"`
	// Address for the other nodes of the pool, with mutual TLS. Required.
	Peer string `koanf:"peer" scope:"local"`
	// Address for plain HTTP: /metrics, /livez, /readyz and pprof. It has no access control, so it must be a loopback
	// address.
	Ops string `koanf:"ops" scope:"local"`
	// HTTPS address for /metrics, /livez and /readyz. It needs metrics.token_sha256.
	Metrics string `koanf:"metrics" scope:"local"`
}

// Metrics has the token of listen.metrics. The token itself is never in a configuration.
type Metrics struct {
	// SHA-256 of the monitoring system's bearer token, in hex.
	TokenSHA256 string `koanf:"token_sha256" scope:"secret"`
	// File to read metrics.token_sha256 from.
	TokenSHA256File string `koanf:"token_sha256_file" scope:"local"`
}

// Tracing says where traces of commands go: which node received a command, how long the leader needed, and when each node had
// applied it. They have no texts of messages and no names of users.
type Tracing struct {
	// URL of an OTLP/HTTP collector, such as http://127.0.0.1:4318. The variables OTEL_EXPORTER_OTLP_HEADERS and
	// OTEL_EXPORTER_OTLP_CERTIFICATE apply.
	Collector string `koanf:"collector" scope:"presence"`
	// Fraction of all commands that is traced, from 0 to 1.
	Part float64 `koanf:"part" scope:"pool"`
}

// TLS names files in PEM or DER form. They are read again when they change: no restart is needed to renew a certificate. Files with
// which the node would not start are not taken.
type TLS struct {
	// Certificate of the pool's CA.
	CA string `koanf:"ca" scope:"local"`
	// The node certificate, with its chain. If the file contains several for one key, the node uses the currently valid
	// one.
	Cert string `koanf:"cert" scope:"local"`
	// Private key of tls.cert.
	Key string `koanf:"key" scope:"local"`
	// Public certificate for browsers and SIP clients, with its chain.
	PublicCert string `koanf:"public_cert" scope:"presence"`
	// Private key of tls.public_cert, without a passphrase. Empty: it is in the same file.
	PublicKey string `koanf:"public_key" scope:"presence"`
	// Gets the public certificate by ACME, instead of from tls.public_cert.
	ACME ACME `koanf:"acme"`
}

// ACME is an authority that issues certificates by RFC 8555.
type ACME struct {
	// URL of the CA's ACME directory. By setting it you accept the CA's terms of service.
	Directory string `koanf:"directory" scope:"pool"`
	// DNS names in the certificate.
	Names []string `koanf:"names" scope:"pool"`
	// Your mail address, which some CAs require.
	Email string `koanf:"email" scope:"pool"`
	// Address for the challenge http-01, such as ":80". It also redirects browsers to the web client. Empty: the
	// challenge is tls-alpn-01.
	HTTP string `koanf:"http" scope:"presence"`
	// Trusted CA certificates (PEM). Empty: the system's.
	CAFile string `koanf:"ca_file" scope:"presence"`
	// Key ID, if the CA requires external account binding.
	KeyID string `koanf:"key_id" scope:"pool"`
	// File with the HMAC key for key_id, in Base64.
	HMACKeyFile string `koanf:"hmac_key_file" scope:"secretfile"`
	// Raise this number to replace the ACME account, the certificate and their keys.
	Generation int `koanf:"generation" scope:"pool"`
}

// Peer is a node that forms the pool.
type Peer struct {
	// Name of the node.
	ID string `koanf:"id" scope:"local,norestart"`
	// HOST:PORT at which other nodes reach its listen.peer.
	Addr string `koanf:"addr" scope:"local,norestart"`
	// HOST:PORT at which other nodes reach its listen.https. Needed only if that is not the listening address, and the
	// node sets no host.
	HTTPS string `koanf:"https" scope:"local,norestart"`
	// The node has no vote. Of four nodes, one is a standby, because four voters survive no more failures than three.
	Standby bool `koanf:"standby" scope:"local,norestart"`
}

// Raft holds Raft's timers. Only a slow network between the nodes is a reason to change them.
type Raft struct {
	// How long a node waits for a silent leader before it calls an election. A node that is itself stalled waits up to
	// four times as long. A leader whose process has ended is replaced at once.
	HeartbeatTimeout time.Duration `koanf:"heartbeat_timeout" scope:"pool"`
	// How long a candidate waits for votes before it asks again.
	ElectionTimeout time.Duration `koanf:"election_timeout" scope:"pool"`
	// How long a leader that reaches no majority remains leader.
	LeaderLease time.Duration `koanf:"leader_lease" scope:"pool"`
	// How often an idle leader repeats which entries are committed. Lowering it makes nothing faster.
	CommitTimeout time.Duration `koanf:"commit_timeout" scope:"pool"`
	// How long a write to the log may hang before this node ends its process, so that another can lead.
	// A node that is short of processor time waits up to ten times as long.
	StoreDeadline time.Duration `koanf:"store_deadline" scope:"local"`
	// How long a voter may be silent before a standby of its site takes over its vote. 0: never.
	ReplaceVoterAfter time.Duration `koanf:"replace_voter_after" scope:"pool"`
}

// SIP holds the switches and limits of the SIP front end that can be set. Others, such as the size of a message and of
// the queue of a slow connection, are fixed.
type SIP struct {
	// Authentication schemes that SIP clients are offered, the best first. Kerberos needs
	// kerberos_keytab.
	Authentication []string `koanf:"authentication" scope:"pool,ordered"`
	// Kerberos keytab for SIP clients (sip/HOST). It is reloaded when it changes.
	KerberosKeytab string `koanf:"kerberos_keytab" scope:"presence"`
	// Offers Digest with MD5 as well as SHA-256 (RFC 8760), for old clients.
	DigestMD5 bool `koanf:"digest_md5" scope:"pool"`
	// Has no effect: with Digest, every request outside a dialog needs credentials.
	ChallengeEveryRequest bool `koanf:"challenge_every_request" scope:"pool"`
	// Addresses or networks of SIP proxies that are not in front_ends. Login throttling counts their wrong passwords by
	// account, not by address.
	Proxies []string `koanf:"proxies" scope:"pool"`
	// Lets anybody sign in as any user without a password. For tests only: all SIP listeners must be on loopback.
	LoopbackWithoutChallenge bool `koanf:"loopback_without_challenge" scope:"pool"`
	// Maximum number of SIP connections to this node.
	MaxConnections int `koanf:"max_connections" scope:"local"`
	// Maximum number of SIP connections from one address that have not signed in. Further ones wait.
	MaxConnectionsPerSource int `koanf:"max_connections_per_source" scope:"pool"`
	// Request rate of a signed-in user on one connection, after the burst.
	RequestsPerSecond int `koanf:"requests_per_second" scope:"pool"`
	// Requests that a signed-in user may send at once on one connection. A sign-in needs up to three for each room,
	// and two for each contact.
	RequestBurst int `koanf:"request_burst" scope:"pool"`
	// Request rate of a client before its sign-in, after the burst.
	AnonymousRequestsPerSecond int `koanf:"anonymous_requests_per_second" scope:"pool"`
	// Requests that a client may send at once before it has signed in.
	AnonymousRequestBurst int `koanf:"anonymous_request_burst" scope:"pool"`
	// Maximum rate of messages to SIP clients. 0: 30,000 for each processor.
	DeliveriesPerSecond int `koanf:"deliveries_per_second" scope:"local"`
	// Longest lifetime of a SIP registration. At least 10 seconds.
	RegisterExpires time.Duration `koanf:"register_expires" scope:"pool"`
	// Time after which a SIP dialog ends unless it is refreshed (Session-Expires, RFC 4028). At least 90 seconds.
	SessionExpires time.Duration `koanf:"session_expires" scope:"pool"`
	// How long a SIP request waits for a leader before the node answers 503.
	LeaderWait time.Duration `koanf:"leader_wait" scope:"pool"`
	// SIP proxies that connect to listen.sips with a certificate.
	FrontEnds []FrontEnd `koanf:"front_ends" scope:"pool"`
}

// ProxyNetworks returns sip.proxies.
func (s *SIP) ProxyNetworks() (networks []netip.Prefix, err error) {
	for _, text := range s.Proxies {
		network, err := netip.ParsePrefix(text)
		if address, addressErr := netip.ParseAddr(text); addressErr == nil {
			network, err = address.Prefix(address.BitLen())
		}
		if err != nil {
			return nil, fmt.Errorf("%q is not an address such as 10.0.0.5, or a network such as 10.0.1.0/24", text)
		}
		networks = append(networks, network)
	}
	return networks, nil
}

// HTTPS holds the limits of listen.https.
type HTTPS struct {
	// Maximum number of connections. They never take more than half of the node's file descriptors.
	MaxConnections int `koanf:"max_connections" scope:"local"`
}

// FrontEnd is a SIP server in front of the pool.
type FrontEnd struct {
	// Exact host name in the proxy's certificate.
	Name string `koanf:"name" scope:"pool"`
	// CA of the proxy's certificate. The file is read for each connection.
	CAFile string `koanf:"ca_file" scope:"presence"`
	// HOST:PORT at which a node reconnects to the proxy over TLS. Empty: the node waits for the proxy.
	Address string `koanf:"address" scope:"presence"`
	// Domains whose users the proxy may sign in with P-Asserted-Identity.
	Asserts []string `koanf:"asserts" scope:"pool"`
	// Trusts From if P-Asserted-Identity is missing. Set this only if the proxy authenticates the From of every
	// request.
	TrustFrom bool `koanf:"trust_from" scope:"pool"`
	// Addresses or networks of the proxy's machines, if they pass requests to each other.
	Servers []string `koanf:"servers" scope:"pool"`
}

// Admin says who may use the admin API.
type Admin struct {
	// Tokens that the admin API accepts.
	Credentials []Credential `koanf:"credentials" scope:"pool"`
}

// Credential is an administrator. The token itself is never in a configuration.
type Credential struct {
	// Name of the administrator: the log says admin:NAME.
	Name string `koanf:"name" scope:"pool"`
	// SHA-256 of the token in hex.
	SHA256 string `koanf:"sha256" scope:"secret"`
	// File to read sha256 from.
	SHA256File string `koanf:"sha256_file" scope:"local"`
}

// Scrub says how often damage is looked for. 0 switches a check off.
type Scrub struct {
	// Time within which the node verifies its whole audit log on disk. The node exits if it finds damage. In the same
	// time it reads each file in the directories of archive feeds once. At least 1 minute.
	Every time.Duration `koanf:"every" scope:"pool"`
	// How often the nodes compare their state. A node that differs from the majority is quarantined. At least 1 second.
	CompareEvery time.Duration `koanf:"compare_every" scope:"pool"`
}

// Retention says how often the leader looks for expired messages. The retention itself is a setting of each category.
type Retention struct {
	// How often the leader erases expired messages. Messages expire at midnight UTC. At least 1 second.
	Every time.Duration `koanf:"every" scope:"pool,deletes"`
}

// Limits are for one user, on all devices, doors and nodes together. The numbers of the leader count, so give every node the same. A user
// may do a minute's worth at once.
type Limits struct {
	// Messages, edits and uploads. 0: no limit.
	PostsPerMinute int `koanf:"posts_per_minute" scope:"pool"`
	// History reads, searches and downloads. 0: no limit.
	ReadsPerMinute int `koanf:"reads_per_minute" scope:"pool"`
	// Everything else that adds to the audit log. 0: no limit.
	ChangesPerMinute int `koanf:"changes_per_minute" scope:"pool"`
	// Exempts loopback clients from the limits for one address, SIP connection or UDP packet. Set it to false for a
	// realistic trial; a sandbox reads PARLEY_LIMITS_EXEMPT_LOOPBACK.
	ExemptLoopback bool `koanf:"exempt_loopback" scope:"pool"`
}

// Files says which files users may share. How large they may be, `parley config set --max-file-size-kb` says, and whether a
// room has any, its category.
type Files struct {
	// File extensions that are refused, such as bat or "*.bat". Renamed exe, msi, jar and lnk files are recognised
	// by their content; renamed scripts, such as batch files, are not.
	Blocked []string `koanf:"blocked" scope:"pool"`
	// Socket path or HOST:PORT of the virus scanner clamd. Empty: files are not scanned.
	Clamd string `koanf:"clamd" scope:"presence"`
	// Accepts files without a scan while clamd does not answer.
	AcceptUnscanned bool `koanf:"accept_unscanned" scope:"pool"`
	// Bucket for shared files. Versioning must be off. Pools may share a bucket.
	S3 S3 `koanf:"s3"`
}

// Backup says where and when the pool is backed up.
type Backup struct {
	// Directory that all nodes share, or a prefix in backup.s3. Each pool needs its own. With neither key, there are no
	// scheduled backups.
	Dir string `koanf:"dir" scope:"presence"`
	// Bucket for backups.
	S3 S3 `koanf:"s3"`
	// Time between incremental backups.
	Every time.Duration `koanf:"every" scope:"pool"`
	// Time of day in UTC from which backup.every counts.
	At string `koanf:"at" scope:"pool"`
	// Time between full backups. 0: never.
	FullEvery time.Duration `koanf:"full_every" scope:"pool,deletes"`
	// How many full backups are kept, with their incremental backups. 0: all.
	Keep int `koanf:"keep" scope:"pool,deletes"`
	// File whose first line is the passphrase that encrypts the backup.
	PassphraseFile string `koanf:"passphrase_file" scope:"secretfile"`
	// Public keys (age1…) for which the backup is encrypted, instead of a passphrase. The nodes cannot read it then.
	Recipients []string `koanf:"recipients" scope:"pool"`
}

// S3 is a bucket on a server that speaks the S3 protocol.
type S3 struct {
	// URL of the S3 server or the bucket. With http://, traffic is not encrypted.
	Endpoint string `koanf:"endpoint" scope:"pool"`
	// Name of the S3 bucket. It must exist.
	Bucket string `koanf:"bucket" scope:"pool"`
	// URL style: "path" (https://HOST/BUCKET) or "host" (https://BUCKET.HOST). Empty: path, unless endpoint is the
	// bucket's own host name.
	Addressing string `koanf:"addressing" scope:"pool"`
	// Region of the S3 server. Empty: us-east-1.
	Region string `koanf:"region" scope:"pool"`
	// Access key that may list the bucket, and read, write and (unless it is locked) delete objects. If no key is
	// configured, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN apply.
	AccessKey string `koanf:"access_key" scope:"presence"`
	// File with a temporary access key. It is read for each request.
	AccessKeyFile string `koanf:"access_key_file" scope:"presence"`
	// File with the secret key. It is read for each request.
	SecretKeyFile string `koanf:"secret_key_file" scope:"presence"`
	// File with the session token of temporary keys. It is read for each request.
	SessionTokenFile string `koanf:"session_token_file" scope:"presence"`
	// Trusted CA certificates (PEM). Empty: the system's.
	CAFile string `koanf:"ca_file" scope:"presence"`
}

// Push is Web Push. Every node has the same settings. It needs signing_key, from which the pool's key for the services follows.
type Push struct {
	// Allowed push services, as https://HOST or https://*.DOMAIN. Empty: Web Push is off.
	Services []string `koanf:"services" scope:"pool"`
	// E-mail address or https address at which the push services can reach the operator.
	Contact string `koanf:"contact" scope:"pool"`
}

// Mail says how the pool sends mail to its users.
type Mail struct {
	// One of mail_servers. Empty: users get no mail.
	Server string `koanf:"server" scope:"pool"`
	// Address of the sender, such as chat@example.com.
	From string `koanf:"from" scope:"pool"`
	// How long a mention or direct message stays unread before a mail is sent. 0: never.
	MissedAfter time.Duration `koanf:"missed_after" scope:"pool"`
}

// OIDC is a service for signing in to the web client with OpenID Connect. Every
// node has the same settings. The service sends people back to /chat/v1/provider/done at public_url, or else at the
// host that they see in the browser.
type OIDC struct {
	// The provider's exact issuer URL. Empty: single sign-on is off.
	Issuer string `koanf:"issuer" scope:"pool"`
	// Name on the button "Sign in with NAME". Empty: the host of issuer.
	Name string `koanf:"name" scope:"pool"`
	// The pool's client id.
	ClientID string `koanf:"client_id" scope:"pool"`
	// File with the client secret, if there is one. It is read at each sign-in.
	ClientSecretFile string `koanf:"client_secret_file" scope:"secretfile"`
	// Claim that contains the user's address. Choose one that users cannot change themselves.
	Claim string `koanf:"claim" scope:"pool"`
	// Accepts oidc.claim without verification, and from guests. Set it only if users cannot change the claim, and the
	// provider admits no outsiders.
	TrustClaim bool `koanf:"trust_claim" scope:"pool"`
	// Scopes to request: openid, those that the claim needs, and usually offline_access for a refresh token.
	Scopes []string `koanf:"scopes" scope:"pool"`
	// Trusted CA certificates (PEM). Empty: the system's.
	CAFile string `koanf:"ca_file" scope:"presence"`
	// Creates a missing account at the first sign-in, if its address is in the pool's domain.
	CreateAccounts bool `koanf:"create_accounts" scope:"pool"`
	// Claim that lists the user's groups, such as groups or roles. It decides who is in each group that has a claim
	// value. Empty: groups do not come from the provider.
	GroupsClaim string `koanf:"groups_claim" scope:"pool"`
	// Admits people only through the provider. Their device passwords and tokens work while they have a valid sign-in
	// there. Before the restart, `parley config check` names whom this locks out.
	Only bool `koanf:"only" scope:"pool"`
	// Values of the claim acr that mean a second factor, if the provider reports none in amr.
	SecondFactorACR []string `koanf:"second_factor_acr" scope:"pool"`
	// Values of the claim acr to request at each sign-in.
	ACRValues []string `koanf:"acr_values" scope:"pool,ordered"`
	// Asks for the user's consent at each sign-in. Some providers give a refresh token only then.
	AskConsent bool `koanf:"ask_consent" scope:"pool"`
	// How often the pool asks the provider whether a sign-in in use is still valid. A user who is disabled there is
	// signed out within this time.
	RenewEvery time.Duration `koanf:"renew_every" scope:"pool"`
	// Minimum time for which sign-ins survive an outage of the provider. The maximum is 1.5 times this, plus
	// renew_every.
	OutageGrace time.Duration `koanf:"outage_grace" scope:"pool"`
	// How long a sign-in without a refresh token lasts: at most 24h.
	LifetimeWithoutRenewal time.Duration `koanf:"lifetime_without_renewal" scope:"pool"`
}

// Program is a command line that a feed names.
type Program struct {
	// Name for a feed's option "program": up to 63 of a-z, 0-9 and "-".
	Name string `koanf:"name" scope:"pool"`
	// The program, as an absolute path, and its arguments.
	Command []string `koanf:"command" scope:"secret,ordered"`
}

// MailServer is a mail server that a feed names.
type MailServer struct {
	// Name for a feed's option "server": up to 63 of a-z, 0-9 and "-".
	Name string `koanf:"name" scope:"pool"`
	// Where it listens, HOST:PORT.
	Address string `koanf:"address" scope:"pool"`
	// Name in the EHLO greeting. Empty: host if that is a name, otherwise the connection's IP address.
	Hello string `koanf:"hello" scope:"local"`
	// Uses TLS from the first byte instead of STARTTLS. Port 465 implies this.
	ImplicitTLS bool `koanf:"implicit_tls" scope:"pool"`
	// Does not require STARTTLS. No password can be set then.
	NoTLS bool `koanf:"no_tls" scope:"pool"`
	// Trusted CA certificates (PEM). Empty: the system's.
	CAFile string `koanf:"ca_file" scope:"presence"`
	// Name to sign in with. Empty: no authentication.
	User string `koanf:"user" scope:"pool"`
	// File with the password, for PLAIN or LOGIN.
	PasswordFile string `koanf:"password_file" scope:"secretfile"`
	// File with an access token for XOAUTH2, which another program renews. It is read for each connection.
	TokenFile string `koanf:"token_file" scope:"presence"`
	// Service from which the node gets access tokens for XOAUTH2 itself.
	OAuth OAuth `koanf:"oauth"`
}

// SyslogServer is a receiver of syslog over TLS that a feed names.
type SyslogServer struct {
	// Name for a feed's option "server": up to 63 of a-z, 0-9 and "-".
	Name string `koanf:"name" scope:"pool"`
	// Where it listens, HOST:PORT. Its certificate must be for that host.
	Address string `koanf:"address" scope:"pool"`
	// Trusted CA certificates (PEM). Empty: the system's.
	CAFile string `koanf:"ca_file" scope:"presence"`
	// This node's client certificate (PEM). Optional.
	CertFile string `koanf:"cert_file" scope:"presence"`
	// File with the key of the client certificate.
	KeyFile string `koanf:"key_file" scope:"presence"`
}

// OAuth is a client of a service that gives access tokens (OAuth 2.0, client credentials).
type OAuth struct {
	// Address of the token endpoint. Its certificate is checked like that of the mail server.
	TokenURL string `koanf:"token_url" scope:"pool"`
	// The pool's client id.
	ClientID string `koanf:"client_id" scope:"pool"`
	// File with the client secret.
	ClientSecretFile string `koanf:"client_secret_file" scope:"secretfile"`
	// Scope to ask for.
	Scope string `koanf:"scope" scope:"pool"`
}

// Feed is an archive feed.
type Feed struct {
	// Unique name: up to 63 of a-z, 0-9 and "-". The feed's file names begin with it.
	Name string `koanf:"name" scope:"pool"`
	// Must be lyncxml, which is Microsoft's XML.
	Adapter string `koanf:"adapter" scope:"pool"`
	// Directory of the archive. Nodes may share it.
	Dir string `koanf:"dir" scope:"presence"`
	// How often a file is written, if there are new events. At least 1 second.
	Every time.Duration `koanf:"every" scope:"pool"`
}

// Default returns the configuration without any flag, environment variable or file.
func Default() Config {
	return Config{
		Domain:   "contoso.test",
		LogLevel: "info",
		Raft: Raft{
			HeartbeatTimeout: timers.Heartbeat,
			ElectionTimeout:  timers.Election,
			LeaderLease:      timers.Lease,
			CommitTimeout:    timers.Commit,
			StoreDeadline:    10 * time.Second,

			ReplaceVoterAfter: 30 * time.Second,
		},
		HTTPS:     HTTPS{MaxConnections: 30_000},
		Tracing:   Tracing{Part: 1},
		Limits:    Limits{PostsPerMinute: 3000, ReadsPerMinute: 5000, ChangesPerMinute: 10_000, ExemptLoopback: true},
		Scrub:     Scrub{Every: 24 * time.Hour, CompareEvery: 10 * time.Minute},
		Retention: Retention{Every: 15 * time.Minute},
		Files:     Files{Blocked: []string{"bat", "cmd", "com", "cpl", "exe", "hta", "jar", "jse", "lnk", "msi", "msp", "pif", "ps1", "reg", "scr", "vbe", "vbs", "wsf", "wsh"}, S3: S3{Region: "us-east-1"}},
		Backup:    Backup{Every: 24 * time.Hour, At: "02:00", FullEvery: 7 * 24 * time.Hour, Keep: 4, S3: S3{Region: "us-east-1"}},
		Mail:      Mail{MissedAfter: 15 * time.Minute},
		OIDC: OIDC{
			Claim: "email", Scopes: []string{"openid", "profile", "email"},
			RenewEvery: 45 * time.Minute, OutageGrace: 12 * time.Hour, LifetimeWithoutRenewal: 24 * time.Hour,
		},
		SignInLifetime: 30 * 24 * time.Hour,
		SIP: SIP{
			Authentication:          []string{"kerberos", "ntlm", "digest"},
			DigestMD5:               true,
			RegisterExpires:         2 * time.Hour,
			MaxConnections:          30_000,
			MaxConnectionsPerSource: 64,
			SessionExpires:          30 * time.Minute,
			LeaderWait:              3 * time.Second,

			RequestsPerSecond:          100,
			RequestBurst:               3000,
			AnonymousRequestsPerSecond: 20,
			AnonymousRequestBurst:      40,
		},
	}
}
