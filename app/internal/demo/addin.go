package demo

import (
	"crypto/sha256"
	_ "embed" // for the page
	"io"
	"net"
	"net/http"

	"parley/log/event"
	"parley/projections/chat"
)

// AddInName is the name of the sandbox's example of an add-in.
const AddInName = "Handover"

// AddInHost is the host name under which a sandbox serves only its add-in. Browsers take it for this machine, and keep
// the cookies and the storage of the web client away from it.
const AddInHost = "addin.localhost"

//go:embed addin.html
var addInPage string

// AddIn returns the command that registers the example at a node's port for plain HTTP. All nodes send the same
// command id, so only the first one registers its port.
func AddIn(domain, port string) chat.Request {
	sum := sha256.Sum256([]byte("parley demo add-in\x00" + domain))
	url := "http://" + net.JoinHostPort(AddInHost, port) + "/"
	return chat.Request{
		Origin: chat.Origin{By: By, ID: event.CommandID(sum[:16])}.AsPool(),
		Command: &chat.CreateAddIn{
			ID:   event.AddInID(guid(domain, "add-in", AddInName)),
			Info: event.AddInInfo{Name: AddInName, URL: url, Trusted: true},
		},
	}
}

// ServeAddIn answers with the example.
func ServeAddIn(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Security-Policy", "default-src 'none'; script-src 'unsafe-inline'; "+
		"style-src 'unsafe-inline'; frame-ancestors 127.0.0.1:* localhost:*")
	_, _ = io.WriteString(w, addInPage) // an error means that the browser has gone
}
