package realclient

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/go-ldap/ldap/v3"
	"golang.org/x/sys/unix"
	"golang.org/x/text/encoding/unicode"

	"parley/internal/testutil/suite"
)

const (
	root           = "DC=contoso,DC=test"
	staff          = "OU=Staff," + root
	domainPassword = "Pärley-1" // of all users
)

// domain is an Active Directory (Samba's). Its ports are fixed, so it has a network namespace of its own.
type domain struct {
	dir, namespace string
	kill           func() // ends the server without a warning
	admin          *ldap.Conn
}

func newDomain(t *testing.T) *domain {
	t.Helper()
	suite.Long(t)
	programs(t)
	for _, tool := range []string{"samba-tool", "samba", "kinit", "ip", "chromedriver"} {
		if _, err := exec.LookPath(tool); err != nil || os.Getuid() != 0 {
			why := fmt.Sprintf("an Active Directory needs root and Debian's samba-ad-dc, winbind, krb5-user, iproute2 and chromium-driver: %v", err)
			if os.Getenv("CI") == "true" {
				t.Fatal(why)
			}
			t.Skip(why)
		}
	}
	d := &domain{dir: t.TempDir(), namespace: fmt.Sprint("parley-", os.Getpid())}
	certify(t, d.dir)
	must(t, exec.Command("sh", "activedirectory.sh", d.dir))
	must(t, exec.Command("ip", "netns", "add", d.namespace))
	t.Cleanup(func() { must(t, exec.Command("ip", "netns", "delete", d.namespace)) })
	must(t, d.command("ip", "link", "set", "lo", "up"))
	d.kill = func() {}
	t.Cleanup(func() { d.kill() })
	d.start(t)
	d.add(t, staff, "objectClass", "organizationalUnit")
	return d
}

func must(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return string(out)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// certify writes cert.pem and key.pem for 127.0.0.1.
func certify(t *testing.T, dir string) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	check(t, err)
	c := &x509.Certificate{NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{{127, 0, 0, 1}}}
	c.Subject.CommonName = "dc1"
	cert, err := x509.CreateCertificate(rand.Reader, c, c, &key.PublicKey, key)
	check(t, err)
	private, err := x509.MarshalPKCS8PrivateKey(key)
	check(t, err)
	write(t, dir, "cert.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert})))
	write(t, dir, "key.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})))
}

// command is exec.Command in the namespace, with the tickets that kinit gets there.
func (d *domain) command(name string, args ...string) *exec.Cmd {
	cmd := (&pool{dir: d.dir, namespace: d.namespace}).command(name, args...)
	cmd.Env = append(cmd.Env, "KRB5CCNAME=FILE:"+filepath.Join(d.dir, "tickets"))
	return cmd
}

// daemon starts a program in the namespace and waits for its ports. kill ends it with its children.
func (d *domain) daemon(t *testing.T, cmd *exec.Cmd, ports ...int) (kill func()) {
	t.Helper()
	log := new(tail)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr, cmd.WaitDelay = log, log, &syscall.SysProcAttr{Setpgid: true}, time.Second
	check(t, cmd.Start())
	kill = sync.OnceFunc(func() { _, _ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL), cmd.Wait() })
	for deadline := time.Now().Add(readyTime); len(ports) > 0; time.Sleep(20 * time.Millisecond) {
		if c, err := d.dial(t.Context(), "tcp", fmt.Sprint("127.0.0.1:", ports[0])); err == nil {
			ports, _ = ports[1:], c.Close()
		} else if time.Now().After(deadline) {
			kill()
			t.Fatalf("%s: %v\n%s", cmd, err, log)
		}
	}
	return kill
}

// start runs the server, unless it runs.
func (d *domain) start(t *testing.T) {
	t.Helper()
	d.kill()
	d.kill = d.daemon(t, d.command("samba", "-i", "-M", "single", "-s", filepath.Join(d.dir, "dc/etc/smb.conf")), 636, 88)
	d.admin = d.connect(t, 636, "administrator@contoso.test", "Passw0rd!x")
}

// connect binds to a server in the namespace. The connection ends with the server.
func (d *domain) connect(t *testing.T, port int, name, password string) *ldap.Conn {
	t.Helper()
	raw, err := d.dial(t.Context(), "tcp", fmt.Sprint("127.0.0.1:", port))
	check(t, err)
	c := ldap.NewConn(tls.Client(raw, &tls.Config{InsecureSkipVerify: true}), true)
	c.Start()
	check(t, c.Bind(name, password))
	return c
}

// inside runs f on a thread in the namespace. Sockets stay where they were made.
func (d *domain) inside(f func() error) error {
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // for good: the thread ends with the goroutine
		ns, err := os.Open("/run/netns/" + d.namespace)
		if err == nil {
			if err = errors.Join(unix.Setns(int(ns.Fd()), unix.CLONE_NEWNET), ns.Close()); err == nil {
				err = f()
			}
		}
		done <- err
	}()
	return <-done
}

func (d *domain) dial(_ context.Context, network, addr string) (c net.Conn, err error) {
	return c, d.inside(func() error { c, err = net.Dial(network, addr); return err })
}

func (d *domain) listen(t *testing.T) (l net.Listener) {
	check(t, d.inside(func() (err error) { l, err = net.Listen("tcp", "127.0.0.1:0"); return err }))
	t.Cleanup(func() { l.Close() })
	return l
}

// add makes an entry from names and values.
func (d *domain) add(t *testing.T, dn string, attributes ...string) string {
	t.Helper()
	r := ldap.NewAddRequest(dn, nil)
	for i := 0; i < len(attributes); i += 2 {
		r.Attribute(attributes[i], attributes[i+1:i+2])
	}
	check(t, d.admin.Add(r))
	return dn
}

// hire makes a user with a login, and with a name for the address if that is not empty.
func (d *domain) hire(t *testing.T, unit, login, name string) string {
	t.Helper()
	password, err := unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewEncoder().String(`"` + domainPassword + `"`)
	check(t, err)
	attributes := []string{"objectClass", "user", "sAMAccountName", login, "userPrincipalName", login + "@contoso.test", "unicodePwd", password, "userAccountControl", "512"}
	if name != "" {
		attributes = append(attributes, "mail", name+"@contoso.test")
	}
	return d.add(t, "CN="+login+","+unit, attributes...)
}

// set replaces the values of an attribute.
func (d *domain) set(t *testing.T, dn, attribute string, values ...string) {
	t.Helper()
	r := ldap.NewModifyRequest(dn, nil)
	r.Replace(attribute, values)
	check(t, d.admin.Modify(r))
}

func (d *domain) get(t *testing.T, dn, attribute string) string {
	t.Helper()
	found, err := d.admin.Search(&ldap.SearchRequest{BaseDN: dn, Filter: "(objectClass=*)", Attributes: []string{attribute}})
	check(t, err)
	return found.Entries[0].GetAttributeValue(attribute)
}

// move gives an entry another distinguished name.
func (d *domain) move(t *testing.T, dn, to string) string {
	t.Helper()
	name, unit, _ := strings.Cut(to, ",")
	check(t, d.admin.ModifyDN(ldap.NewModifyDNRequest(dn, name, true, unit)))
	return to
}

// kinit signs a user in to the computer.
func (d *domain) kinit(t *testing.T, login string) {
	t.Helper()
	cmd := d.command("kinit", login)
	cmd.Stdin = strings.NewReader(domainPassword + "\n")
	must(t, cmd)
}

// pool returns a pool of one node in the namespace, with both keytabs.
func (d *domain) pool(t *testing.T) *pool {
	t.Helper()
	t.Setenv("PARLEY_NEGOTIATE_KEYTAB", filepath.Join(d.dir, "HTTP.keytab"))
	p := founded(t, 1, d.namespace, filepath.Join(t.TempDir(), "pool"), "kerberos_keytab: "+filepath.Join(d.dir, "sip.keytab"))
	check(t, os.Symlink(filepath.Join(d.dir, "krb5.conf"), filepath.Join(p.dir, "krb5.conf")))
	p.ready(t)
	return p
}

// source returns the command that makes a server at url the directory of a pool. The options in more replace the
// defaults, but another --url adds a server.
func (d *domain) source(t *testing.T, name, url string, more ...string) []string {
	write(t, d.dir, "password", "Svc-Parley-1\n")
	command := []string{"directory", "set", name, "--url", url}
	for _, option := range [][]string{
		{"--bind-dn", "CN=parley,CN=Users," + root}, {"--password-file", filepath.Join(d.dir, "password")},
		{"--base", root}, {"--ca-file", filepath.Join(d.dir, "cert.pem")}, {"--every", "0"},
	} {
		if !slices.Contains(more, option[0]) { // a repeated option is refused
			command = append(command, option...)
		}
	}
	return slices.Concat(command, more)
}
