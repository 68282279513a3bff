package event

import "parley/log/wire"

// Setting is a presence publication that the pool keeps for a user, such as a followed room (category "roomSetting").
// The content is opaque XML.
type Setting struct {
	Category   string `hidden:"label"`
	Instance   uint64
	Container  uint64
	Version    uint64
	ExpireType string `hidden:"label"`
	Content    string `hidden:"body"`
}

// PushSetting is the category of the settings that contain Web Push subscriptions until a pool uses format 0.4.
// Their content is a secret. See PushSubscribed.
const PushSetting = "webPush"

// Code visits the fields.
func (s *Setting) Code(c *wire.Coder) {
	wire.Str(c, 1, &s.Category)
	wire.Uint(c, 2, &s.Instance)
	wire.Uint(c, 3, &s.Container)
	wire.Uint(c, 4, &s.Version)
	wire.Str(c, 5, &s.ExpireType)
	wire.Str(c, 6, &s.Content)
}

// SettingPublished stores or replaces a setting of Meta.By.
type SettingPublished struct{ Setting Setting }

// SettingRemoved removes a setting of Meta.By.
type SettingRemoved struct {
	Category string `hidden:"label"`
	Instance uint64
}

func (*SettingPublished) Kind() Kind { return KindSettingPublished }
func (*SettingRemoved) Kind() Kind   { return KindSettingRemoved }

func (e *SettingPublished) code(c *wire.Coder) {
	c.Sub(1, e.Setting.Code)
}
func (e *SettingRemoved) code(c *wire.Coder) {
	wire.Str(c, 1, &e.Category)
	wire.Uint(c, 2, &e.Instance)
}
