package state

import "parley/log/event"

// Until a pool uses format 0.4, a Web Push subscription is a setting of the category event.PushSetting, as release 0.3
// stores it. The instance of the setting is the id of the sign-in.

func (p *PublishedSetting) pushSubscription() PushSubscription {
	return PushSubscription{User: p.User, SignIn: SignInIDOf(p.Instance), Content: p.Content}
}

// migratePushSettings moves the subscriptions from the settings to their sign-ins, once the pool uses format 0.4. It
// drops those whose sign-in has ended.
func (s *State) migratePushSettings(save Saver) {
	if !s.Uses(event.Format04) {
		return
	}
	for _, p := range s.settingsOfCategory(event.PushSetting) {
		s.swapSetting(save, p, nil)
		s.setPush(save, p.pushSubscription())
	}
}
