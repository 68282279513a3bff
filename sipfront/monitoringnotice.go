package sipfront

import (
	"strings"

	"parley/projections/chat"
)

// showMonitoringNotice sends the notice of monitoring to the device of a person as one line, once for each version. A
// device cannot accept the notice, so nothing waits for it.
func (f *Front) showMonitoringNotice(in *signIn, st *chat.State) {
	notice, exists := st.MonitoringNotice()
	g := in.messenger.Load()
	if !exists || g == nil || in.noticeSent.Swap(uint64(notice.Version)) == uint64(notice.Version) {
		return
	}
	device := warnedDevice{user: in.user, endpoint: g.endpoint}
	if password := in.devicePassword.Load(); password != nil {
		device.password = *password
	}
	if account, _ := st.User(in.user); account.Info.Bot || f.noticesShown.get(device) == notice.Version {
		return
	}
	line := "Notice of monitoring: " + strings.Join(strings.Fields(notice.Text), " ")
	g.Warn(line, func() { f.noticesShown.set(device, notice.Version) })
}
