// Command parley is the server, and the command line for administrators.
package main

import (
	"os"

	"parley/app"
)

func main() {
	os.Exit(app.Main())
}
