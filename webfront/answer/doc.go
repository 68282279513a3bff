// Package answer contains the HTTP helpers that the admin API and the chat page share. They decode JSON requests, and
// write JSON responses, streams of JSON, and errors (RFC 9457).
//
// The code is in internal/front/answer. This package keeps the names for programs outside the module.
package answer
