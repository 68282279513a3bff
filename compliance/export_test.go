package compliance

// ForgetIndex makes Write read and fold all events.
func (c *Case) ForgetIndex() { c.asked.Index = nil }

// In02 returns a cut in the form of release 0.2, from which Older leads to the earlier forms.
func (c Cut) In02() Cut {
	c.form = form02
	return c
}
