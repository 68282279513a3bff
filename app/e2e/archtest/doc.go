// Package archtest tests rules that apply to the whole source tree and the manual. table_test.go has the import rules:
// which group of packages may import which others, what a package must never depend on and why, and which packages
// are pure.
package archtest
