package accounts

import (
	"encoding/hex"
	"encoding/json"

	"parley/log/event"
	"parley/projections/chat/internal/rules/rooms"
	"parley/projections/chat/internal/state"
)

// AsSetting returns the command for a cookie or token in a pool that does not use format 0.3. proof stands for the password;
// nodes of version 0.2 compare it.
func (m *SignIn) AsSetting(proof string) *rooms.PublishSetting {
	content, _ := json.Marshal(state.SettingContent{SHA256: hex.EncodeToString(m.SHA256), Proof: proof,
		Expires: m.Expires, Client: m.Client, Room: m.Room}) // texts and a number
	instance, _ := signInNumber(m.ID)
	return &rooms.PublishSetting{Setting: event.Setting{Category: state.SignInSetting, Instance: instance, Content: string(content)}}
}

func (d Decider) settingRemoved(user event.Principal, instance uint64) event.Draft {
	e := d.Draft("", &event.SettingRemoved{Category: state.SignInSetting, Instance: instance})
	e.By = user
	return e
}
