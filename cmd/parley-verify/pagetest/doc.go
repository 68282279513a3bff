// Package pagetest tests and measures parley-verify.html in real browsers, which open it from the disk.
package pagetest
