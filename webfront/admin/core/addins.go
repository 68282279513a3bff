package core

import (
	"net/http"
	"net/url"
	"strings"

	"parley/projections/chat"
)

// warnOfUnencryptedAddIn says if a command leaves an add-in with an address that the web client cannot show.
func warnOfUnencryptedAddIn(w http.ResponseWriter, c chat.Command) {
	var given string
	switch c := c.(type) {
	case *chat.CreateAddIn:
		given = c.Info.URL
	case *chat.ChangeAddIn:
		given = c.Info.URL
	}
	address, err := url.Parse(strings.ToLower(given))
	if err == nil && address.Scheme == "http" && !strings.HasSuffix(address.Hostname(), ".localhost") {
		AddWarning(w, "browsers do not load an http page inside an https page, so the web client "+
			"will show only a link to this add-in; give it an https address")
	}
}
