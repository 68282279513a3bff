package views

import "parley/internal/admin/upgrade"

// RecordFormat makes the log refuse the releases that cannot read the pool's format. The log does that by itself,
// unless an earlier release has stored the event that raised the format.
func (v *Views) RecordFormat() error { return v.log.RequireFormat("v" + v.State().Format()) }

// OldestRelease returns the oldest release that can start on this node's data, such as 0.3.
func (v *Views) OldestRelease() (string, error) { return upgrade.OldestRelease(v.State(), v.log) }
