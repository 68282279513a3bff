package processes

import (
	"archive/zip"
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/app/internal/importer/ldapread/ldaptest"
	"parley/app/internal/importer/mgc/mgctest"
	"parley/app/internal/pki"
	"parley/compliance/adaptertest"
	"parley/internal/storage/s3/s3test"
	"parley/internal/testutil/oidcmock"
)

// writeExportsOfOtherServers writes what the migration guides begin with: a dump of Persistent Chat, and an export of
// Slack.
func writeExportsOfOtherServers(t *testing.T, dir string) {
	err := mgctest.Write(filepath.Join(dir, "dump"), mgctest.Size{Users: 4, Rooms: 2, Messages: 30})
	if err != nil {
		t.Fatal(err)
	}
	var export bytes.Buffer
	zipped := zip.NewWriter(&export)
	err = errors.Join(zipped.AddFS(os.DirFS("testdata/slack-export")), zipped.Close())
	if err != nil {
		t.Fatal(err)
	}
	writeText(t, filepath.Join(dir, "export.zip"), export.String())
}

// serveOutsideSystems runs a directory, an identity provider, a mail server, an S3 server and a SIEM, and writes what a
// reader knows about them into the working directory. testdata/guides.sh starts it as a process of its own, because the
// servers must listen in the reader's network. That process ends with the reader's shell.
func serveOutsideSystems(t *testing.T) {
	directory := startDirectory(t)
	writeText(t, "corp-ca.pem", directory.CA)
	writeText(t, "bind-password.txt", ldaptest.Password)
	writeText(t, "siem-ca.pem", startSIEM(t))
	provider := oidcmock.Start(t)
	provider.Next("id-of-alice", "alice@example.com")
	writeText(t, "oidc.secret", oidcmock.Secret)
	writeText(t, "outside.env", strings.Join([]string{
		"DIRECTORY_URL=" + directory.URL,
		"DIRECTORY_BIND_DN=" + ldaptest.BindDN,
		"ISSUER=" + provider.URL,
		"MAIL_SERVER=" + startMailServer(t),
		"S3_URL=" + s3test.NewLocked(t).URL,
		"BUCKET=" + s3test.Bucket,
	}, "\n"))
	fmt.Println("the outside systems run")
	<-t.Context().Done()
}

// startDirectory starts a directory in which so many people are not staff that a sync holds back disabling them.
func startDirectory(t *testing.T) *ldaptest.Server {
	directory, err := ldaptest.Start()
	if err != nil {
		t.Fatal(err)
	}
	directory.Change(func(c *ldaptest.Content) {
		const base = "dc=example,dc=com"
		c.Add(base, "objectClass", "domain")
		for _, employeeType := range []string{"staff", "intern"} {
			for i := range 15 {
				name := fmt.Sprint(employeeType, i)
				user := c.User(name, base, "employeeType", employeeType)
				user.Set("msRTCSIP-PrimaryUserAddress", "sip:"+name+"@example.com")
			}
		}
	})
	return directory
}

// startMailServer starts a mail server that refuses the attachment build.log, and returns its address.
func startMailServer(t *testing.T) string {
	mailbox := adaptertest.NewMailbox(t)
	mailbox.Refuse = func(mail string) string {
		if strings.Contains(mail, `filename="build.log"`) {
			return "550 5.7.1 this type of attachment is not allowed"
		}
		return ""
	}
	return mailbox.Addr
}

// startSIEM starts a receiver for siem.example.com:6514 that discards all records, and returns its CA's certificate.
func startSIEM(t *testing.T) string {
	ca, err := pki.NewCA("example.com", time.Now(), "siem")
	if err != nil {
		t.Fatal(err)
	}
	certPEM, keyPEM, err := ca.Issue("siem", []string{"siem.example.com"}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	cert, err := tls.X509KeyPair(certPEM, keyPEM)
	if err != nil {
		t.Fatal(err)
	}
	listener, err := tls.Listen("tcp", "127.0.0.1:6514", &tls.Config{Certificates: []tls.Certificate{cert}})
	if err != nil {
		t.Fatal(err)
	}
	go discardAllConnections(listener)
	return string(ca.CertPEM())
}

func discardAllConnections(listener net.Listener) {
	for {
		connection, err := listener.Accept()
		if err != nil {
			return
		}
		go func() {
			defer connection.Close()
			_, _ = io.Copy(io.Discard, connection) // the feed reports a broken connection
		}()
	}
}

func writeText(t *testing.T, file, content string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}
