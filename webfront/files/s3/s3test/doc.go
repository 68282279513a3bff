// Package s3test is a small S3 server for tests, with one bucket in memory.
//
// The code is in internal/storage/s3/s3test. This package keeps the names for programs outside the module.
package s3test
