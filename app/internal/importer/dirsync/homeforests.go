package dirsync

// noteHomeForests records that users were seen in their own forest, and when they were disabled there. It comes after
// stamp, because that is no change of their entry in this directory.
func (c *comparison) noteHomeForests() {
	for _, account := range c.accounts {
		if account.entry == nil {
			continue
		}
		origin, home := &account.now.Origin, account.entry.Home
		if account.turnsOn() || origin.SID != account.old.Origin.SID {
			origin.HomeChanged = 0
		}
		if home != nil && (origin.HomeChanged == 0 || home.Disabled) {
			origin.HomeChanged = max(origin.HomeChanged, home.Changed, 1) // 1: seen, but the forest tells no times
		}
	}
}

// askOfHomeForests notices leavers who would be enabled only because their own forest was restored from an older copy,
// or is no longer a directory of the pool.
func (c *comparison) askOfHomeForests() {
	var returning []*item
	for _, account := range c.accounts {
		lastSeen := account.old.Origin.HomeChanged
		if lastSeen == 0 || account.entry == nil || !account.turnsOn() {
			continue
		}
		if home := account.entry.Home; home == nil || home.Changed < lastSeen {
			returning = append(returning, account)
		}
	}
	if len(returning) == 0 {
		return
	}
	const text = "these users would be enabled, but no directory has a current entry of them in their own forest"
	c.ask("home forest", text, listed(returning), func() {
		for _, account := range returning {
			c.holdEntirely(account)
		}
	})
}
