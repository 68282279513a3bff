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
//
//wiregen:kind 40
type SettingPublished struct {
	Setting Setting `wire:"1"`
}

func (*SettingPublished) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: KeptBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsAnyRoom, Sentence: SentenceFromName,
	}
}

// SettingRemoved removes a setting of Meta.By.
//
//wiregen:kind 41
type SettingRemoved struct {
	Category string `wire:"1" hidden:"label"`
	Instance uint64 `wire:"2"`
}

func (*SettingRemoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}
