package config

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/internal/storage/s3"
)

func secretFile(t *testing.T, content string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(name, []byte(content+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

// Keys of the settings are never mixed with those of the environment.
func TestBucketKeys(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "env key")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "env secret")
	t.Setenv("AWS_SESSION_TOKEN", "env token")
	secret := secretFile(t, "secret")
	for s, want := range map[S3]s3.Keys{
		{}: {AccessKey: "env key", Secret: "env secret", SessionToken: "env token"},
		{AccessKey: "key", SecretKeyFile: secret}:                                                        {AccessKey: "key", Secret: "secret"},
		{AccessKeyFile: secretFile(t, "k"), SecretKeyFile: secret, SessionTokenFile: secretFile(t, "t")}: {AccessKey: "k", Secret: "secret", SessionToken: "t"},
		{AccessKey: "key"}:         {},
		{SessionTokenFile: secret}: {},
		{Addressing: "virtual"}:    {},
	} {
		s.Endpoint, s.Bucket, s.Region = "https://s3.test", "parley", "r"
		if err := s.Check(); (err == nil) != (want != s3.Keys{}) {
			t.Errorf("%+v: %v", s, err)
		} else if got, unread := s.keys(); err == nil && (got != want || unread != nil) {
			t.Errorf("%+v: %+v, %v", s, got, unread)
		}
	}
}

// A token is fetched although the service is busy at first, and is used as long as it lasts.
func TestMailTokens(t *testing.T) {
	asked := 0
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		id, secret, _ := r.BasicAuth()
		w.Header().Set("Content-Type", "application/json")
		switch asked++; {
		case asked == 1:
			w.WriteHeader(http.StatusTooManyRequests)
		case id+" "+secret+" "+r.FormValue("grant_type")+" "+r.FormValue("scope") != "parley secret client_credentials mail":
			http.Error(w, `{"error": "invalid_client"}`, http.StatusUnauthorized)
		default:
			fmt.Fprintf(w, `{"access_token": "t%d", "expires_in": %d}`, asked, map[int]int{2: 1, 3: 3600}[asked])
		}
	}))
	defer service.Close()
	m := MailServer{OAuth: OAuth{TokenURL: service.URL, ClientID: "parley", ClientSecretFile: secretFile(t, "secret"), Scope: "mail"}}
	next := m.Tokens()
	for _, want := range []string{"t2", "t3", "t3"} {
		if got, err := next(t.Context()); got != want || err != nil {
			t.Errorf("%q, %v, want %q", got, err, want)
		}
	}
	m.OAuth.ClientID = "other"
	if _, err := m.Tokens()(t.Context()); err == nil || !strings.Contains(err.Error(), "invalid_client") {
		t.Errorf("another client: %v", err)
	}
}

func TestBackupSlots(t *testing.T) {
	for _, c := range []struct {
		every         time.Duration
		at, now, want string
	}{
		{24 * time.Hour, "02:00", "03-10 01:59", "03-09 02:00"},
		{24 * time.Hour, "02:00", "03-10 02:00", "03-10 02:00"},
		{6 * time.Hour, "23:30", "03-10 12:00", "03-10 11:30"},
	} {
		now, err := time.Parse("2006-01-02 15:04", "2026-"+c.now)
		if got := (&Backup{Every: c.every, At: c.at}).Slot(now.In(time.FixedZone("", 3600))).UTC().Format("01-02 15:04"); err != nil || got != c.want {
			t.Errorf("%+v: %s, %v", c, got, err)
		}
	}
}
