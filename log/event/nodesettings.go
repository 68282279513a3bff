package event

// SettingChange is the change of one pool-wide key of a node's configuration. A value is empty if the key is not set.
// It never is a secret, or a hash with which one could test a guess.
type SettingChange struct {
	Key string `wire:"1" siem:"send"`
	Old string `wire:"2" json:",omitempty" siem:"send"`
	New string `wire:"3" json:",omitempty" siem:"send"`
}

// NodeSettingsChanged says that the node Meta.Node runs with other pool-wide settings than it has recorded so far.
//
//wiregen:kind 235
type NodeSettingsChanged struct {
	Changes []SettingChange `wire:"1" hidden:"label" siem:"send"` // ascending by key
	// the node has not recorded any before, so Changes has all its settings
	First bool `wire:"2" json:",omitempty" siem:"send"`
}

func (*NodeSettingsChanged) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "{{if .First}}Recorded its settings{{else}}Started with other settings: " +
			"{{range $i, $c := .Changes}}{{if $i}}, {{end}}{{$c.Key}}{{end}}{{end}}",
	}
}
