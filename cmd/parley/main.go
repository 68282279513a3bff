// Half of the certificates that Samba makes for its LDAP server have a negative serial number. go.mod has the same
// setting for the tests, but it counts only if this module is the main one.
//go:debug x509negativeserial=1

// Command parley is the server, and the command line for administrators.
package main

import (
	"os"

	"parley/app"
)

func main() {
	os.Exit(app.Main())
}
