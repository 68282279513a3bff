// Package realclient tests the server with a real client: libpurple with the Linux distribution's pidgin-sipe plugin,
// controlled by a script (client/purplechat.c, see README.md). The tests use only the parley program and none of its Go
// packages: they build cmd/parley, start the sandbox and connect to its ports.
//
// TestClientTypes adds baresip, Linphone and Chromium. Its table says what each client shows of each thing that a
// person can send. Only the check that this table is complete reads the server's types.
//
// The tests with Samba's Active Directory are here too, because it is provisioned only once: Kerberos for this client and for
// Chromium, passwords by a bind, and what the reading of a directory does to open rooms.
//
// The tests need gcc, make, pkg-config and some Debian packages, which are listed in the function named "missing". If
// any of them is not installed, the tests are skipped with a message, or fail if CI=true is set in the environment.
package realclient
