package s3_test

import (
	"net/http"
	"testing"

	"parley/internal/storage/s3/s3test"
)

func TestWaysToSayNoHoldAndNoLock(t *testing.T) {
	server := s3test.NewLocked(t)
	bucket := server.Open(t)
	for _, c := range []struct {
		status int
		code   string
		none   bool
	}{
		{404, "NoSuchObjectLockConfiguration", true},
		{400, "NoSuchObjectLockConfiguration", true},
		{404, "NoSuchObjectLegalHold", true},
		{404, "ObjectLockConfigurationNotFoundError", true},
		{404, "CodeOfAnotherServer", true},
		{404, "NoSuchBucket", false},
		{404, "NoSuchKey", false},
		{404, "NoSuchVersion", false},
		{404, "", false},
		{400, "InvalidRequest", false},
		{403, "AccessDenied", false},
		{501, "NotImplemented", false},
	} {
		server.Intercept(func(w http.ResponseWriter, _ *http.Request, _ http.HandlerFunc) {
			s3test.Refuse(w, c.status, c.code)
		})
		if on, err := bucket.LegalHold(t.Context(), "a", "v1"); on || (err == nil) != c.none {
			t.Errorf("%+v: hold %t, %v", c, on, err)
		}
		if lock, err := bucket.LockOf(t.Context(), "a", "v1"); lock.Mode != "" || (err == nil) != c.none {
			t.Errorf("%+v: lock %v, %v", c, lock, err)
		}
	}
}
