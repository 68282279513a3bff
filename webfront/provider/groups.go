package provider

// GroupsClaim returns the name of the claim with a person's groups, or "" if groups do not come from the provider.
func (p *Provider) GroupsClaim() string { return p.cfg.GroupsClaim }
