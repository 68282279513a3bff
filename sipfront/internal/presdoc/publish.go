package presdoc

import (
	"fmt"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/internal/fault"
	"parley/sipfront/presence"
)

// Limits for stored settings in bytes. They are sent in one answer.
const (
	maxSetting  = 16 << 10  // one setting
	maxSettings = 256 << 10 // all settings of a user but marks; concurrent requests may exceed it a little
)

// Publish has the publications of a request by how long they last.
type Publish struct {
	Stored   []presence.Publication // in the pool, for all devices
	OfDevice []presence.Publication // as long as the sign-in of the device
	LeftOut  []string               // the other categories, such as note
	// Emptied has the elements which say that the containers of its notes are empty. A client then takes the note off
	// its own screen, which pidgin-sipe does not do for a refusal.
	Emptied []string
}

// ParsePublish reads a request that publishes categories. It refuses one of which nothing would be kept; the
// result then still has Emptied.
func ParsePublish(body []byte) (request Publish, err error) {
	all, err := presence.ParsePublish(body)
	if err != nil {
		return request, fault.New(400, "Malformed Publication", "malformed_publication", err.Error())
	}
	for _, p := range all {
		switch category := p.Setting.Category; {
		case presence.Kept(category):
			request.Stored = append(request.Stored, p)
		case category == "state" || category == "device":
			request.OfDevice = append(request.OfDevice, p)
		case category == "calendarData":
			p.Setting.ExpireType = "endpoint" // the answer says how long it lasts, whatever the client has asked for
			request.OfDevice = append(request.OfDevice, p)
		case !p.Remove:
			request.leaveOut(&p.Setting)
		}
	}
	if len(request.LeftOut) > 0 && len(request.Stored)+len(request.OfDevice) == 0 {
		return request, fault.New(403, "Category Is Not Kept", "category", NotKept(request.LeftOut))
	}
	return request, nil
}

func (r *Publish) leaveOut(s *event.Setting) {
	if !slices.Contains(r.LeftOut, s.Category) {
		r.LeftOut = append(r.LeftOut, s.Category)
	}
	if s.Category == "note" {
		r.Emptied = append(r.Emptied, fmt.Sprintf(`<category name="note" container="%d"/>`, s.Container))
	}
}

// NotKept tells a client which of its categories were left out.
func NotKept(categories []string) string {
	return "This server does not keep or show: " + strings.Join(categories, ", ")
}

// CheckSettings refuses publications that are too large, alone or with the user's other settings.
func CheckSettings(st *chat.State, user event.Principal, all []presence.Publication) error {
	if slices.ContainsFunc(all, func(p presence.Publication) bool { return len(p.Setting.Content) > maxSetting }) {
		return fault.New(413, "Setting Too Large", "setting_size",
			fmt.Sprintf("A setting has at most %d bytes", maxSetting))
	}
	if len(all) > 0 && grown(st, user, all) > maxSettings {
		return fault.New(413, "Too Many Settings", "settings_size",
			fmt.Sprintf("The settings of a user have at most %d bytes", maxSettings))
	}
	return nil
}

// grown returns the total size of a user's settings after the publications, or 0 if it does not grow.
func grown(st *chat.State, user event.Principal, all []presence.Publication) (total int) {
	type place struct {
		category string
		instance uint64
	}
	replaced := map[place]bool{}
	more := 0
	for i := range all {
		if p := &all[i]; !replaced[place{p.Setting.Category, p.Setting.Instance}] {
			replaced[place{p.Setting.Category, p.Setting.Instance}] = true
			if !p.Remove && !presence.IsMark(&p.Setting) {
				more += len(p.Setting.Content)
			}
		}
	}
	for s := range presence.Settings(st.Settings(user)) {
		if presence.IsMark(&s.Setting) {
			continue
		}
		if total += len(s.Content); replaced[place{s.Category, s.Instance}] {
			more -= len(s.Content)
		}
	}
	if more <= 0 {
		return 0
	}
	return total + more
}
