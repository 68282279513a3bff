package compliance

// ForgetIndex makes Write read and fold all events.
func (c *Case) ForgetIndex() { c.asked.Index = nil }
