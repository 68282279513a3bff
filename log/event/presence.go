package event

// Setting is a presence publication that the pool keeps for a user, such as a followed room (category "roomSetting").
// The content is opaque XML.
type Setting struct {
	Category   string `wire:"1" hidden:"label"`
	Instance   uint64 `wire:"2"`
	Container  uint64 `wire:"3"`
	Version    uint64 `wire:"4"`
	ExpireType string `wire:"5" hidden:"label"`
	Content    string `wire:"6" hidden:"body"`
}

// PushSetting is the category of the settings that contain Web Push subscriptions until a pool uses format 0.4.
// Their content is a secret. See PushSubscribed.
const PushSetting = "webPush"

// SettingPublished stores or replaces a setting of Meta.By.
type SettingPublished struct {
	Setting Setting `wire:"1"`
}

// SettingRemoved removes a setting of Meta.By.
type SettingRemoved struct {
	Category string `wire:"1" hidden:"label"`
	Instance uint64 `wire:"2"`
}

func (*SettingPublished) Kind() Kind { return KindSettingPublished }
func (*SettingRemoved) Kind() Kind   { return KindSettingRemoved }
