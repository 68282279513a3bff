package presdoc

import (
	"encoding/xml"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/internal/fault"
	"parley/sipfront/presence"
)

// Limits of the publications that last as long as their device.
const (
	maxHeld      = 64
	maxHeldBytes = 4 << 10 // of one
)

// ErrTooMuch refuses publications above these limits.
var ErrTooMuch = fault.New(413, "Publication Too Large", "setting_size",
	"A device has at most 64 publications of state, device and calendarData, of 4096 bytes each")

// Held are the publications of one device. Only that device changes them, so versions cannot conflict.
type Held []publication

type publication struct {
	chat.PublishedSetting
	manual       bool // the user has chosen it
	availability event.Availability
}

// With returns the publications after a request, and whether the request has the user's choice of a status.
func (h Held) With(request []presence.Publication, at event.Time) (after Held, chooses bool, err error) {
	after = slices.Clone(h)
	for _, p := range request {
		after = slices.DeleteFunc(after, func(old publication) bool {
			replaced := old.Category == p.Setting.Category && old.Instance == p.Setting.Instance &&
				old.Container == p.Setting.Container
			chooses = chooses || replaced && old.manual
			return replaced
		})
		if p.Remove {
			continue
		}
		if len(after) == maxHeld || len(p.Setting.Content) > maxHeldBytes {
			return nil, false, ErrTooMuch
		}
		next := publication{PublishedSetting: chat.PublishedSetting{Setting: p.Setting, PublishedAt: at}}
		next.Version++
		if next.Category == "state" {
			if err := next.readState(); err != nil {
				return nil, false, err
			}
		}
		after, chooses = append(after, next), chooses || next.manual
	}
	return after, chooses, nil
}

// readState reads a state of the user, the machine, the calendar or the phone.
func (p *publication) readState() error {
	var state struct {
		Type         string `xml:"type,attr"`
		Availability uint32 `xml:"availability"`
	}
	if xml.Unmarshal([]byte(p.Content), &state) != nil {
		return fault.ErrMalformed
	}
	p.manual = state.Type == "userState"
	switch n := state.Availability; {
	case n < 4500:
	case state.Type == "machineState":
		// A machine is only active or idle. pidgin-sipe also repeats the user's choice here.
		if n < 6000 || n >= 12000 {
			p.availability = event.AvailabilityAway
		}
	case n >= 18000 && p.manual:
		p.availability = event.AvailabilityOffline
	case n < 6000 || n >= 12000:
		p.availability = event.AvailabilityAway
	case n < 9000:
		p.availability = event.AvailabilityBusy
	default:
		p.availability = event.AvailabilityDoNotDisturb
	}
	return nil
}

// Status returns the status that the publications add up to.
func (h Held) Status() (status event.DeviceStatus) {
	strength := []event.Availability{"", event.AvailabilityAway, event.AvailabilityBusy, event.AvailabilityDoNotDisturb}
	for _, p := range h {
		if p.manual {
			status.Chosen = p.availability // the last one
		} else if slices.Index(strength, p.availability) > slices.Index(strength, status.Detected) {
			status.Detected = p.availability
		}
	}
	return status
}

// Own returns the categories of a user's own data but the stored ones: what the device has published, the contact card
// and the user's properties. With aggregate it also has the status that colleagues see.
func (h Held) Own(v View, aggregate bool, at event.Time) []chat.PublishedSetting {
	fromServer := func(category string, instance, container uint64, content string) chat.PublishedSetting {
		return chat.PublishedSetting{PublishedAt: at, Setting: event.Setting{Category: category, Instance: instance,
			Container: container, Version: 1, ExpireType: "static", Content: content}}
	}
	all := []chat.PublishedSetting{
		fromServer("contactCard", 0, 0, string(v.appendCard(nil))),
		fromServer("userProperties", 0, 1,
			`<userProperties xmlns="http://schemas.microsoft.com/2006/09/sip/categories">`+
				`<lines/><telephonyMode>None</telephonyMode></userProperties>`),
	}
	if aggregate {
		all = append(all, fromServer("state", 1, 2, string(v.appendAggregateState(nil))))
	}
	for _, p := range h {
		all = append(all, p.PublishedSetting)
	}
	return all
}
