package s3_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"parley/internal/storage/s3/s3test"
)

// The key of a locked bucket need not have s3:ListBucket, also where the endpoint may be the bucket's own host.
func TestAddressingWithoutTheRightToList(t *testing.T) {
	for _, bucketPath := range []string{"/", "/" + s3test.Bucket, "nowhere"} {
		server := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != bucketPath || !r.URL.Query().Has("object-lock") {
				s3test.Refuse(w, http.StatusForbidden, "AccessDenied")
				return
			}
			_, _ = io.WriteString(w,
				"<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>")
		})
		err := open(s3test.Bucket+".s3.test", "", direct{Handler: server}).CheckLock(t.Context())
		if bucketPath != "nowhere" && err != nil {
			t.Errorf("the bucket is at %s: %v", bucketPath, err)
		}
		if bucketPath == "nowhere" && (err == nil || !strings.Contains(err.Error(), "s3:ListBucket")) {
			t.Errorf("a key without rights: %v", err)
		}
	}
}
