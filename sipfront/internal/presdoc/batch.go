package presdoc

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"

	"parley/log/event"
	"parley/sipfront/internal/fault"
)

// maxAddress is the length in bytes of the longest address that can be watched.
const maxAddress = 320

// Batch is the body of a SUBSCRIBE that adds people to a subscription, or removes them.
type Batch struct{ Add, Remove []event.Principal }

// ParseBatch reads a batchSub ([MS-PRES] section 2.2.2.4), or the adhoclist of older clients.
func ParseBatch(body []byte) (*Batch, error) {
	batch := new(Batch)
	list, root := &batch.Add, ""
	for d := xml.NewDecoder(bytes.NewReader(body)); ; {
		token, err := d.Token()
		if errors.Is(err, io.EOF) && (root == "batchSub" || root == "adhoclist") {
			return batch, nil
		}
		if err != nil {
			return nil, fault.ErrMalformed
		}
		e, isStart := token.(xml.StartElement)
		switch name := e.Name.Local; {
		case !isStart:
		case root == "":
			root = name
		case name == "delete", name == "action" && attribute(e, "name") == "unsubscribe":
			list = &batch.Remove
		case name == "create", name == "add", name == "action":
			list = &batch.Add
		case name == "resource":
			person := event.UserPrincipal(attribute(e, "uri"))
			if person == "" || len(person) > maxAddress {
				return nil, fault.ErrMalformed
			}
			*list = append(*list, person)
		}
	}
}

func attribute(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}
