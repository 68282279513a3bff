// Package ownbuild tests that a firm can build its own program with its own archive adapter, from a module outside the
// checkout, as docs/develop/extend.md describes it. It also tests that page's steps for a new kind of event.
package ownbuild
