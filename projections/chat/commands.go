package chat

import (
	"parley/log/event"
	"parley/projections/chat/internal/rules/accounts"
	"parley/projections/chat/internal/rules/content"
	"parley/projections/chat/internal/rules/pool"
	"parley/projections/chat/internal/rules/rooms"
	"parley/projections/chat/internal/rules/supervision"
	"parley/projections/chat/internal/rules/walls"
	"parley/projections/chat/roles"
)

// commands has one row for each command: its number, who may give it, and the function that decides it. Numbers travel
// between nodes of different versions and are never reused. 149 and 180 belonged to commands that are deleted.
var commands = []row{
	command(1, anyUser(roles.ActAsUser), rooms.Decider.Join),
	command(2, anyUser(roles.ActAsUser), rooms.Decider.Part),
	command(3, anyUser(roles.ActAsUser), rooms.Decider.Post),
	command(4, anyUser(roles.ActAsUser), rooms.Decider.ReadHistory),
	command(5, users(roles.ActAsUser), rooms.Decider.PublishSetting),
	command(6, users(roles.ActAsUser), rooms.Decider.RemoveSetting),
	command(7, anyUser(roles.ActAsUser), rooms.Decider.ReadInvitations),
	command(8, anyUser(roles.MessageRead), rooms.Decider.SearchMessages),
	command(9, anyUser(roles.ActAsUser), content.Decider.UploadFile),
	command(255, anyUser(roles.ActAsUser), walls.Decider.TryRoom),
	command(13, anyUser(roles.ActAsUser), rooms.Decider.DownloadFile),
	command(14, anyUser(roles.ActAsUser), rooms.Decider.Correct),

	command(10, admins(roles.PoolItself), pool.Decider.FormPool),
	command(11, admins(roles.PoolItself), pool.Decider.StartNode),
	command(12, admins(roles.PoolItself), pool.Decider.LoseNode),
	command(235, admins(roles.PoolItself), pool.Decider.RecordSettings),
	command(187, admins(roles.SIPTrace), pool.Decider.StartTrace),
	command(188, admins(roles.PoolItself), pool.Decider.MarkIndex),
	command(189, admins(roles.PoolItself), pool.Decider.CommitIndex),

	command(241, admins(roles.SupervisionChange), supervision.Decider.Set),
	command(242, admins(roles.SupervisionChange), supervision.Decider.Remove),
	command(243, admins(roles.PoolItself), supervision.Decider.ClosePeriod),
	command(244, anyUser(roles.ActAsUser), supervision.Decider.ReportMessage),
	command(245, admins(roles.Review), supervision.Decider.Review),
	command(246, admins(roles.HoldChange), supervision.Decider.ReleaseViolation),

	command(20, admins(roles.CategoryChange), rooms.Decider.CreateCategory),
	command(21, admins(roles.CategoryChange), rooms.Decider.ChangeCategory),
	command(22, admins(roles.CategoryChange), rooms.Decider.RemoveCategory),
	command(23, users(roles.RoomCreate), rooms.Decider.CreateRoom),
	command(24, users(roles.RoomChange), rooms.Decider.ChangeRoom),
	command(25, adminsBy("R4", roles.RoomRemove), rooms.Decider.RemoveRoom),
	command(26, admins(roles.AddInChange), pool.Decider.CreateAddIn),
	command(27, admins(roles.AddInChange), pool.Decider.ChangeAddIn),
	command(28, admins(roles.AddInChange), pool.Decider.RemoveAddIn),

	command(30, admins(roles.UserChange), accounts.Decider.CreateUser),
	command(31, admins(roles.UserChange), accounts.Decider.ChangeUser),
	command(32, admins(roles.UserChange), accounts.Decider.RemoveUser),
	command(33, admins(roles.UserChange), accounts.Decider.CreateGroup),
	command(34, admins(roles.UserChange), accounts.Decider.ChangeGroup),
	command(35, admins(roles.UserChange), accounts.Decider.RemoveGroup),
	command(36, admins(roles.UserChange), accounts.Decider.CreateUnit),
	command(37, admins(roles.UserChange), accounts.Decider.ChangeUnit),
	command(38, admins(roles.UserChange), accounts.Decider.RemoveUnit),
	command(39, admins(roles.UserChange), accounts.Decider.ImportDirectory),

	command(40, adminsBy("R9", roles.MessageRemove), rooms.Decider.RemoveMessages),
	command(41, adminsBy("R9", roles.MessageRemove), rooms.Decider.ClearRoom),
	command(42, admins(roles.LogRead), accounts.Decider.RecordRead),
	command(43, admins(roles.AdminChange), accounts.Decider.IssueToken),
	command(44, admins(roles.AdminChange), accounts.Decider.RevokeToken),
	command(253, admins(roles.OwnToken), accounts.Decider.IssueOwnToken),
	command(254, admins(roles.OwnToken), accounts.Decider.RevokeOwnToken),
	command(45, admins(roles.DataImport), rooms.Decider.ImportMessages),
	command(46, admins(roles.PoolItself), accounts.Decider.RecordRefusal),
	command(47, admins(roles.PoolItself), rooms.Decider.RemoveFiles),
	command(48, admins(roles.DataImport), rooms.Decider.ImportFile),
	command(80, admins(roles.PoolItself), content.Decider.RecordFileRead),

	command(50, admins(roles.PoolItself), pool.Decider.ClaimFeed),
	command(51, admins(roles.PoolItself), pool.Decider.CutFeed),
	command(52, admins(roles.PoolItself), pool.Decider.ReceiptFeed),
	command(53, admins(roles.FeedChange), pool.Decider.SetFeed),
	command(54, admins(roles.FeedChange), pool.Decider.RemoveFeed),
	command(55, admins(roles.FeedPause), pool.Decider.PauseFeed),
	command(56, admins(roles.FeedPause), pool.Decider.ResumeFeed),
	command(57, admins(roles.FeedChange), pool.Decider.ShrinkCut),
	command(120, admins(roles.FeedChange), pool.Decider.ReleaseFeed),
	command(240, admins(roles.PoolItself), pool.Decider.ChangeFeedHold),
	command(121, admins(roles.FeedChange), pool.Decider.RetireDeliveries),
	command(122, admins(roles.PoolItself), pool.Decider.RecordFeedCheck),

	command(60, admins(roles.PolicyChange), pool.Decider.SetPolicy),
	command(61, admins(roles.PolicyChange), pool.Decider.RemovePolicy),
	command(62, admins(roles.PolicyGrant), pool.Decider.GrantPolicy),
	command(63, admins(roles.ConfigurationChange), pool.Decider.SetConfiguration),
	command(64, admins(roles.ConfigurationChange), pool.Decider.RemoveConfiguration),
	command(65, admins(roles.ComplianceChange), pool.Decider.SetCompliance),
	command(66, admins(roles.ComplianceChange), pool.Decider.RemoveCompliance),
	command(67, admins(roles.AdminChange), accounts.Decider.ChangeAdmin),
	command(68, admins(roles.EndpointChange), pool.Decider.SetEndpoint),
	command(69, admins(roles.EndpointChange), pool.Decider.RemoveEndpoint),
	command(70, admins(roles.PoolChange), pool.Decider.SetActiveServers),
	command(71, admins(roles.PoolChange), pool.Decider.PlacePool),

	command(72, admins(roles.HoldChange), rooms.Decider.SetHold),
	command(76, admins(roles.PoolItself), rooms.Decider.ResolveHold),
	command(96, admins(roles.PoolItself), rooms.Decider.RecordForwards),
	command(73, admins(roles.HoldChange), rooms.Decider.ReleaseHold),
	command(77, admins(roles.HoldChange), rooms.Decider.SetHoldTerms),
	command(78, admins(roles.HoldChange), rooms.Decider.SetHoldMarks),
	command(79, admins(roles.LogRead), rooms.Decider.RecordHoldExport),
	command(74, adminsBy("R9", roles.MessageRemove), rooms.Decider.PurgeMessages),
	command(75, adminsBy("R9", roles.MessageRemove), rooms.Decider.EraseTexts),
	command(170, adminsBy("R9", roles.MessageHide), rooms.Decider.HideMessages),

	command(160, admins(roles.WallChange), walls.Decider.SetWall),
	command(161, admins(roles.WallChange), walls.Decider.RemoveWall),
	command(162, admins(roles.WallChange), walls.Decider.ChooseSide),
	command(163, admins(roles.WallChange), walls.Decider.AskCrossing),
	command(164, admins(roles.WallChange), walls.Decider.ApproveCrossing),
	command(165, admins(roles.WallChange), walls.Decider.EndCrossing),
	command(166, admins(roles.PoolItself), walls.Decider.EndCrossings),

	command(257, admins(roles.SupervisionChange), content.Decider.SetContentPolicy),
	command(258, admins(roles.SupervisionChange), content.Decider.RemoveContentPolicy),
	command(270, admins(roles.SupervisionChange), pool.Decider.SetFileReading),

	command(84, admins(roles.KeyRotate), pool.Decider.RotateSigningKey),
	command(85, admins(roles.PoolItself), pool.Decider.RecordRecovery),
	command(86, admins(roles.PoolItself), pool.Decider.RaiseFormat),
	command(87, admins(roles.PoolItself), pool.Decider.RenewCommandKey),
	command(88, admins(roles.PoolItself), pool.Decider.ChooseVoters),
	command(89, admins(roles.PoolChange), pool.Decider.FinishUpgrade),
	command(220, admins(roles.PoolItself), pool.Decider.PauseDeletion),
	command(221, admins(roles.PoolResume), pool.Decider.ResumePool),
	command(225, admins(roles.PoolItself), pool.Decider.RecordRollback),

	command(100, anyUser(roles.ActAsUser), accounts.Decider.SignIn),
	command(101, anyUser(roles.UserChange), accounts.Decider.SignOut),
	command(102, admins(roles.PoolItself), accounts.Decider.CloseSignIns),
	command(103, admins(roles.PoolItself), accounts.Decider.RecordRefusedSignIns),
	command(104, admins(roles.UserChange), accounts.Decider.UnbindAccount),
	command(105, admins(roles.PoolItself), accounts.Decider.ConfirmSignIn),
	command(106, admins(roles.PoolItself), accounts.Decider.EndProviderSignIns),
	command(109, admins(roles.PoolItself), accounts.Decider.FollowGroupsClaim),
	command(107, users(roles.ActAsUser), accounts.Decider.IssueDevicePassword),
	command(108, admins(roles.AdminChange), accounts.Decider.SetDeviceRule),
	command(115, admins(roles.UserChange), accounts.Decider.AcceptGroups),
	command(116, admins(roles.ConfigurationChange), accounts.Decider.SetMonitoringNotice),
	command(117, anyUser(roles.PoolItself), accounts.Decider.AcceptMonitoringNotice),
	command(153, admins(roles.UserChange), accounts.Decider.IssuePasswordLink),
	command(154, admins(roles.PoolItself), accounts.Decider.ResetPassword),
	command(155, admins(roles.UserChange), accounts.Decider.OweInvitation),
	command(156, admins(roles.PoolItself), accounts.Decider.IssueInvitationLink),
	command(157, admins(roles.PoolItself), accounts.Decider.SettleInvitation),
	command(158, admins(roles.PoolItself), accounts.Decider.NoteMailbox),

	command(132, anyUser(roles.ActAsUser), accounts.Decider.SetProfile),
	command(133, anyUser(roles.ActAsUser), accounts.Decider.SetPicture),
	command(134, adminsBy("R9", roles.MessageRemove), accounts.Decider.ClearProfile),
	command(135, admins(roles.PoolItself), accounts.Decider.SyncPicture),
	command(136, users(roles.ActAsUser), accounts.Decider.SetOwnName),
	command(137, adminsBy("R9", roles.MessageRemove), accounts.Decider.OrderErasure),
	command(138, admins(roles.PoolItself), rooms.Decider.EraseReactions),

	command(205, anyUser(roles.ActAsUser), accounts.Decider.AddFactor),
	command(206, anyUser(roles.ActAsUser), accounts.Decider.RenewRecoveryCodes),
	command(207, anyUser(roles.ActAsUser), accounts.Decider.RemoveFactor),
	command(208, anyUser(roles.ActAsUser), accounts.Decider.RecordRefusedFactor),
	command(209, admins(roles.UserChange), accounts.Decider.ResetFactors),
	command(210, admins(roles.AdminChange), accounts.Decider.SetFactorRule),
	command(126, admins(roles.UserChange), accounts.Decider.IssueEnrolmentLink),
	command(127, admins(roles.AdminChange), accounts.Decider.SetFactorScope),

	command(171, admins(roles.UserChange), decider.createBot),
	command(172, admins(roles.UserChange), accounts.Decider.IssueBotToken),
	command(173, users(roles.ActAsUser), rooms.Decider.ListMembers),

	command(290, admins(roles.UserChange), decider.admitGuest),

	command(211, anyUser(roles.ActAsUser), accounts.Decider.SubscribePush),

	command(183, users(roles.ActAsUser), accounts.Decider.ChangeContacts),
	command(184, anyUser(roles.ActAsUser), accounts.Decider.PublishStatus),

	command(110, admins(roles.DataImport), accounts.Decider.ImportFormerAddresses),

	command(130, anyUser(roles.ActAsUser), rooms.Decider.ChangeMark),
	command(148, anyUser(roles.ActAsUser), rooms.Decider.SetPreferences),
	command(146, anyUser(roles.ActAsUser), rooms.Decider.ChangeTopicFeed),
	command(147, anyUser(roles.ActAsUser), rooms.Decider.SeeTopicFeed),
	command(152, anyUser(roles.ActAsUser), rooms.Decider.ChangeSection),
	command(129, anyUser(roles.ActAsUser), rooms.Decider.MoveReadMarkers),
	command(150, anyUser(roles.ActAsUser), rooms.Decider.OpenDirect),
	command(151, users(roles.ActAsUser), rooms.Decider.AddColleagues),
	command(131, anyUser(roles.ActAsUser), rooms.Decider.MarkThread),
	command(181, admins(roles.PoolItself), rooms.Decider.RecordReceipts),

	command(140, admins(roles.DirectoryChange), accounts.Decider.SetDirectory),
	command(141, admins(roles.DirectoryChange), accounts.Decider.RemoveDirectory),
	command(142, admins(roles.PoolItself), accounts.Decider.SyncDirectory),

	command(143, anyUser(roles.ActAsUser), rooms.Decider.React),
	command(144, anyUser(roles.ActAsUser), rooms.Decider.SetPin),
	command(145, anyUser(roles.ActAsUser), rooms.Decider.ReadMessages),
	command(195, anyUser(roles.PoolRead), decider.queryLeader),

	command(175, admins(roles.AdminChange), decider.setApprovals),
	command(176, admins(roles.ApprovalDecide), decider.askApproval),
	command(177, admins(roles.ApprovalDecide), decider.approve),
	command(178, admins(roles.ApprovalDecide), decider.dropApproval),
}

// MayResetPassword reports whether a link by mail is enough to set the password of an account.
func (s *State) MayResetPassword(u *User) bool { return accounts.MayResetPassword(&s.state, u) }

// MayAddColleagues reports whether a user may give AddColleagues for a room.
func (s *State) MayAddColleagues(r *Room, user event.Principal) bool {
	return rooms.MayAddColleagues(&s.state, r, user)
}
