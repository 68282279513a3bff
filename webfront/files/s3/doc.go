// Package s3 reads and writes the objects of one bucket of an S3 server. It uses only the server and the credentials in
// its configuration: it does not look for others in the environment of the process, or on the network.
//
// The code is in internal/storage/s3. This package keeps the names for programs outside the module.
package s3
