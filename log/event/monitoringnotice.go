package event

// MonitoringNoticeSet sets the organisation's notice of monitoring, which people must accept in the web client before
// they chat. The offset of the event is the version of the notice.
//
//wiregen:kind 118
type MonitoringNoticeSet struct {
	Text string `wire:"1" hidden:"label"` // plain text; empty: there is no notice any more
}

func (*MonitoringNoticeSet) traits() KindTraits {
	return KindTraits{
		Since: "v0.7", CausedBy: ByAdmin, About: nobody, Topics: TopicPeople, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "{{if .Text}}Set{{else}}Removed{{end}} the notice of monitoring",
	}
}

// MonitoringNoticeAccepted says that Meta.By has accepted the notice of monitoring.
//
//wiregen:kind 119
type MonitoringNoticeAccepted struct {
	Version Offset `wire:"1" siem:"send"` // of the MonitoringNoticeSet that has the text
}

func (*MonitoringNoticeAccepted) traits() KindTraits {
	return KindTraits{
		Since: "v0.7", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "Accepted version {{.Version}} of the notice of monitoring",
	}
}
