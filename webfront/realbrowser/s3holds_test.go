package realbrowser

import (
	"bytes"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"parley/internal/testutil/freeport"
)

var seaweed = flag.String("seaweedfs", "", "weed, the program of SeaweedFS, for TestSeaweedFS")

func TestS3LegalHolds(t *testing.T) {
	if *gateway == "" {
		t.Skip("no S3 server: make peers has one")
	}
	server := "http://" + newBucket(t, "--versioning-dir", t.TempDir()).addr
	s3Request(t, "DELETE", server+"/parley", "")
	holdAndRelease(t, server)
}

func TestSeaweedFS(t *testing.T) {
	if *seaweed == "" {
		t.Skip("no SeaweedFS: make peers has it")
	}
	holdAndRelease(t, startSeaweedFS(t))
}

// startSeaweedFS returns the URL of an S3 server without buckets.
func startSeaweedFS(t *testing.T) string {
	const keys = `{"identities": [{"name": "parley", "actions": ["Admin", "Read", "Write", "List"],
		"credentials": [{"accessKey": "parley", "secretKey": "open sesame"}]}]}`
	dir, base := t.TempDir(), freeport.Browser.Ports(t, 8)
	if err := os.WriteFile(filepath.Join(dir, "keys.json"), []byte(keys), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), *seaweed, "server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
		"-master.telemetry=false", "-master.volumeSizeLimitMB=16", "-volume.max=32", "-volume.minFreeSpace=0",
		"-s3", "-s3.config=keys.json", "-s3.port.iceberg=0", "-s3.localSocket=s3.sock", "-filer.localSocket=filer.sock")
	for i, service := range []string{"s3", "master", "volume", "filer"} {
		cmd.Args = append(cmd.Args,
			fmt.Sprintf("-%s.port=%d", service, base+2*i), fmt.Sprintf("-%s.port.grpc=%d", service, base+2*i+1))
	}
	var log bytes.Buffer
	cmd.Dir, cmd.Stderr = dir, &log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Wait() // the context has killed it
		if t.Failed() {
			t.Log(&log)
		}
	})
	address := fmt.Sprintf("127.0.0.1:%d", base)
	till(t, "SeaweedFS listens", func() bool {
		conn, err := net.Dial("tcp", address)
		return err == nil && conn.Close() == nil
	})
	return "http://" + address
}

// holdAndRelease checks that a server passes the test of feed set, and that a legal hold and its release reach it.
func holdAndRelease(t *testing.T, server string) {
	status, answer := s3Request(t, "PUT", server+"/parley", "", "X-Amz-Bucket-Object-Lock-Enabled", "true")
	if status != http.StatusOK {
		t.Fatalf("cannot create the bucket: %d %s", status, answer)
	}
	v := newVault(t, fmt.Sprintf("endpoint: %q, access_key: parley", server), "open sesame")
	v.post()
	out, err := exec.CommandContext(t.Context(), v.parley, "feed", "set", "vault", "--adapter", "jsonl",
		"--option", "bucket=parley", "--option", "lock=1d", "--dir", v.dir).CombinedOutput()
	if err != nil || bytes.Contains(out, []byte("S3 legal holds")) {
		t.Fatalf("feed set: %v\n%s", err, out)
	}
	has := func(name, query, hold string) bool {
		_, answer := s3Request(t, "GET", server+"/parley/vault/"+name+"?legal-hold="+query, "")
		return bytes.Contains(answer, []byte(">"+hold+"<"))
	}
	if !has("pool.txt", "", "OFF") {
		t.Error("feed set has not set and removed its test hold")
	}
	first := v.first("vault")
	v.says(0, []string{"hold", "set", "case", "--reason", "letter"})
	till(t, "the hold", func() bool { return has(first.Name, "&versionId="+first.Version, "ON") })
	v.prove("vault", 0, "each as its receipt says")
	v.says(0, []string{"hold", "rm", "case", "--reason", "settled", "--force"})
	till(t, "the release", func() bool { return has(first.Name, "&versionId="+first.Version, "OFF") })
}
