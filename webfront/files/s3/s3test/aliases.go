// Package s3test is a small S3 server for tests, with one bucket in memory.
//
// The code is in internal/s3/s3test. This package keeps the names for programs outside the module.
package s3test

import (
	"net/http"
	"testing"

	"parley/internal/s3/s3test"
)

// Stored is a version of an object, or a delete marker.
type Stored = s3test.Stored

// Locked is an S3 server on a loopback address, whose bucket has versions and Object Lock.
type Locked = s3test.Locked

// NewLocked starts a server, until the test ends.
func NewLocked(t *testing.T) *Locked { return s3test.NewLocked(t) }

// Refuse answers as S3 does if it does not do something.
func Refuse(w http.ResponseWriter, status int, code string) { s3test.Refuse(w, status, code) }

// Bucket is the name of the bucket.
const Bucket = s3test.Bucket

// Server is an S3 server on a loopback address.
type Server = s3test.Server

// New starts a server, until the test ends.
func New(t *testing.T) *Server { return s3test.New(t) }
