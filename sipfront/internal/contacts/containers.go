package contacts

import (
	"encoding/xml"

	"parley/sipfront/internal/fault"
)

// TypeContainerMembers is the content type of a request that changes access levels ([MS-PRES], setContainerMembers).
const TypeContainerMembers = "application/msrtc-setcontainermembers+xml"

// Containers are the access levels of every user: those that clients set at their first sign-in. Nobody is blocked.
const Containers = `<containers xmlns="http://schemas.microsoft.com/2006/09/sip/container-management">` +
	`<container id="100" version="1"><member type="federated"/></container>` +
	`<container id="200" version="1"><member type="sameEnterprise"/></container></containers>`

// ErrAccessLevels refuses a change of Containers.
var ErrAccessLevels = fault.New(403, "Blocking Is Not Offered", "access_level",
	"This server has no blocking and no access levels; "+
		"a compliance officer can keep people apart with an information barrier")

// CheckContainers returns nil if Containers are already as a request wants them.
func CheckContainers(body []byte) error {
	var request struct {
		XMLName    xml.Name `xml:"setContainerMembers"`
		Containers []struct {
			ID      int `xml:"id,attr"`
			Members []struct {
				Action string `xml:"action,attr"`
				Type   string `xml:"type,attr"`
			} `xml:"member"`
		} `xml:"container"`
	}
	if xml.Unmarshal(body, &request) != nil {
		return fault.ErrMalformed
	}
	for _, c := range request.Containers {
		for _, m := range c.Members {
			isMember := c.ID == 100 && m.Type == "federated" || c.ID == 200 && m.Type == "sameEnterprise"
			if removes := m.Action == "remove" || m.Action == "delete"; removes == isMember {
				return ErrAccessLevels
			}
		}
	}
	return nil
}
