package config

import "slices"

// ForTrial returns the configuration with which a node of a trial copy runs, even if its file is production's. It
// lacks the places and services to which a node writes. Feeds and mail stay, so that their refusals can name the trial.
func (c *Config) ForTrial() Config {
	trial, unset := *c, Default()
	trial.Backup, trial.Files.S3, trial.LockedBuckets = unset.Backup, unset.Files.S3, nil
	trial.Tracing, trial.TLS.ACME, trial.Push = unset.Tracing, unset.TLS.ACME, unset.Push
	trial.Programs, trial.SyslogServers = nil, nil
	trial.SIP.FrontEnds = slices.Clone(c.SIP.FrontEnds)
	for i := range trial.SIP.FrontEnds {
		trial.SIP.FrontEnds[i].Address = ""
	}
	return trial
}
