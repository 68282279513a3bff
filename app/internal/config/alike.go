package config

// Alike returns what `parley doctor` of release 0.7 reads to learn whether a node has a backup schedule.
func (c *Config) Alike() map[string]string {
	if !c.Backup.Scheduled() {
		return nil
	}
	return map[string]string{"backup": "scheduled"}
}
