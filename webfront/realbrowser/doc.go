// Package realbrowser tests the web client in a real browser: Chromium, controlled through its driver with the W3C
// WebDriver protocol. The tests treat parley as a black box: they start the sandbox of cmd/parley and open its
// pages, as a user does. They find the parts of a page by the names that screen readers use.
//
// Tests run in parallel, unless they measure or set the environment. Most are long tests, for `make test-long`.
//
// The tests need the Debian packages chromium and chromium-driver. Without them the tests are skipped with a message,
// or fail if CI=true is set in the environment.
package realbrowser
