package config

import "testing"

func TestEditChangesOnlyTheGivenKeys(t *testing.T) {
	const file = `# why
Host: old # where
backup:
oidc: &shared {ca_file: ca.crt}
tls:
  ca: ca.pem
  acme: *shared
<<:
  host: hidden
  tls: {public_cert: public.pem, public_key: key.pem}
`
	const want = `# why
host: "12"
oidc: {ca_file: ca.crt}
tls:
  ca: ca.pem
  acme: {ca_file: other.crt}
  public_cert: public.pem
backup:
  dir: /b
`
	got, err := Edit(file, map[string]any{"host": "12", "backup.dir": "/b", "tls.public_key": nil,
		"tls.acme.ca_file": "other.crt", "files.s3": nil})
	if err != nil || string(got) != want {
		t.Errorf("got %v\n%s\nwant\n%s", err, got, want)
	}
}
