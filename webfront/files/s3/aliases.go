// Package s3 reads and writes the objects of one bucket of an S3 server. It uses only the server and the credentials in
// its configuration: it does not look for others in the environment of the process, or on the network.
//
// The code is in internal/s3. This package keeps the names for programs outside the module.
package s3

import (
	"parley/internal/s3"
)

// Archived reports whether an object could not be read because it is in an archive storage class, such as Glacier.
func Archived(err error) bool { return s3.Archived(err) }

// Lock is the retention of one version of an object. The zero Lock is none.
type Lock = s3.Lock

// Object is what a bucket with versions has under one name.
type Object = s3.Object

// Version is one content of an object.
type Version = s3.Version

// Config of a bucket.
type Config = s3.Config

// Addressing says where an address names the bucket. Empty: in the path, unless the endpoint is the bucket's own host
// name.
type Addressing = s3.Addressing

// Forms of addresses.
const (
	InPath = s3.InPath // https://HOST/BUCKET/OBJECT
	InHost = s3.InHost // https://BUCKET.HOST/OBJECT
)

// Keys sign requests. Only temporary ones have a session token.
type Keys = s3.Keys

// Bucket is a bucket. Requests that fail for a passing reason are repeated, as package retry says.
type Bucket = s3.Bucket

// New returns a bucket. It is asked for nothing yet.
func New(c Config) *Bucket { return s3.New(c) }

// Upload writes an object whose size is not known, with two parts of it in memory. The first part is sent last, so it
// can be changed until then. The object appears with Commit.
type Upload = s3.Upload
