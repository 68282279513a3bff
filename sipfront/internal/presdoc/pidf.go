package presdoc

import (
	"encoding/xml"
	"strings"

	"parley/log/event"
	"parley/sipfront/internal/fault"
)

// ParsePIDF returns the status that a softphone publishes. An activity is the user's choice. A closed device without
// one only says that this device does not count. Linphone says "do not disturb" as closed with an activity.
func ParsePIDF(body []byte) (event.DeviceStatus, error) {
	var doc struct {
		XMLName    xml.Name `xml:"presence"`
		Basic      []string `xml:"tuple>status>basic"`
		Activities []struct {
			All []struct{ XMLName xml.Name } `xml:",any"`
		} `xml:"person>activities"`
	}
	if xml.Unmarshal(body, &doc) != nil {
		return event.DeviceStatus{}, fault.ErrMalformed
	}
	closed := len(doc.Basic) > 0
	for _, basic := range doc.Basic {
		closed = closed && strings.TrimSpace(basic) == "closed"
	}
	var chosen event.Availability
	for _, activities := range doc.Activities {
		for _, activity := range activities.All {
			switch activity.XMLName.Local {
			case "note", "unknown", "working", "looking-for-work":
			case "busy", "on-the-phone", "meeting", "appointment", "presentation", "performance", "steering", "other":
				chosen = event.AvailabilityBusy
			default:
				if chosen == "" {
					chosen = event.AvailabilityAway
				}
			}
		}
	}
	switch {
	case closed && chosen == "":
		return event.DeviceStatus{Detected: event.AvailabilityOffline}, nil
	case closed:
		chosen = event.AvailabilityDoNotDisturb
	}
	return event.DeviceStatus{Chosen: chosen}, nil
}
