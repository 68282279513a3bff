package state

import (
	"errors"
	"fmt"

	"parley/log/event"
	"parley/projections/chat/directory"
)

// ErrContradiction is the class of Fold's errors: the event cannot have happened in this state, or its kind is unknown.
// The cause is a bug or another version. The projection must stop: if it skipped the event, nodes would silently
// diverge.
var ErrContradiction = errors.New("internal error: the event contradicts earlier events")

// UnknownKind is the error for an event of a kind that this version does not know. Its class is ErrContradiction.
type UnknownKind struct{}

func (UnknownKind) Error() string {
	return "this version does not know this kind of event; install the version of the other nodes"
}

func (UnknownKind) Unwrap() error { return ErrContradiction }

func contradiction(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrContradiction, fmt.Sprintf(format, args...))
}

// Fold applies the next event and passes the changed rows to save, which may be nil. Only the owner of s may call it.
// After an error s is unchanged and nothing was saved.
func (s *State) Fold(e event.Envelope, save Saver) error {
	if e.Event == nil {
		return contradiction("event %d has no content", e.Offset)
	}
	if e.Offset != s.Head.Offset+1 {
		return contradiction("event %d follows event %d", e.Offset, s.Head.Offset)
	}
	if e.LogTime() < s.LogTime() || e.At < s.Head.at && e.Kind() != event.KindClockCorrected {
		return contradiction("its time is %s, but the event before has the time %s", e.At, s.Head.at)
	}
	awaited := s.awaited(&e)
	ended := s.EndedBy(e.Event, e.Erased)
	custodians, heldBefore := s.beforeCustodianChange(&e), s.holdChangedBy(&e)
	access := s.beforeAccessChange(&e)
	notes := s.WithNotes().Prepare(e.Event)
	if err := s.fold(&e, save); err != nil {
		return err
	}
	s.foldAccessChange(&e, &access, save)
	s.foldCustodians(&e, custodians, save)
	s.foldReceived(&e, heldBefore, save)
	s.foldEnding(&e, ended, save)
	s.foldClaimNotes(&e, save)
	s.foldMonitoringNotice(&e, save)
	s.foldPins(&e, save)
	s.forwardTable.Follow(save, &e)
	s.foldUserMail(&e, save)
	s.foldClock(&e, save)
	s.factorsFollowAccount(e.Event, save)
	s.foldPersonMarks(&e, save)
	s.foldPasswordSetters(&e, save)
	s.WithNotes().Fold(e.Event, e.By, e.At, &notes, save)
	s.listChangedAccounts(&e)
	if awaited {
		s.FeedTable.Note(&e, s.Head.Awaited, save)
		s.Head.Awaited = e.Offset
	}
	s.Sweep(save, sweptLater)
	s.CommandKeys.Fold(&e, save)
	a, b := resultWords(&e)
	s.Memory.ForgetMisdated(save, e.At, s.CommandKeys.Previous.Offset)
	if !event.FollowsItsText(e.Event) {
		s.Memory.Remember(save, e.Command, e.Offset, e.At, s.skippedLately(e.At), a, b)
	}
	s.Head.Offset, s.Head.at, s.Head.chain, s.Head.index = e.Offset, e.At, e.Chain, e.Index
	(*headTable)(s).save(save)
	return nil
}

// fold checks the event before it changes anything, so an error leaves s as it was.
func (s *State) fold(e *event.Envelope, save Saver) error {
	switch v := e.Event.(type) {
	case *event.PoolFormed:
		if s.Head.Formed {
			return contradiction("the pool of the domain %s exists already", s.Head.Domain)
		}
		if err := s.setFormat(v.Format, e.Offset); err != nil {
			return err
		}
		s.Head.Formed, s.Head.Domain, s.Head.PoolURI = true, v.Domain, v.PoolURI
		s.Book.Place(v.Domain, s.Reg.Site())
		return nil
	case *event.CommandKeySet: // see Fold
		return nil
	case *event.FormatRaised:
		hadPositions, hadForwards := s.Uses(event.Format06), s.Uses(event.Format08)
		if err := s.setFormat(v.Format, e.Offset); err != nil {
			return err
		}
		s.reviseFiles(e)
		s.dropOrphans(save, "")
		s.migratePushSettings(save)
		if !hadPositions {
			s.migratePositions(save)
		}
		if !hadForwards && s.Uses(event.Format08) {
			s.beginScan(e.Offset)
		}
		return nil
	case *event.DeletionPaused:
		s.pauseDeletion(e, v.Cause, v.Detail)
		return nil
	case *event.PoolResumed:
		s.poolResumed(v)
		return nil
	case *event.NodeStarted:
		return s.nodeStarted(e, v, save)
	case *event.NodeLost:
		return s.nodeLost(e, v, save)
	case *event.NodeSettingsChanged:
		return s.nodeSettingsChanged(e, v, save)
	case *event.Joined:
		return s.joined(e, v, save)
	case *event.Parted:
		x, open := s.FindSession(e.Room, e.By, v.Endpoint, e.Node)
		if !open {
			return contradiction("%s is not in room %s on endpoint %q of node %s", e.By, e.Room, v.Endpoint, e.Node)
		}
		s.noteParted(save, x, v.Reason, e.Offset)
		s.closeSession(save, x)
		return nil
	case *event.Posted:
		return s.posted(e, v, save)
	case *event.HistoryRead, *event.Reacted, *event.Pinned:
		if s.RoomTable.Get(e.Room) == nil {
			return contradiction("there is no room %s", e.Room)
		}
		if read, ok := v.(*event.HistoryRead); ok {
			s.noteHistorySent(save, e, read)
		}
		return nil
	case *event.CategoryCreated:
		if s.CategoryTable.Get(v.Category) != nil {
			return contradiction("category %s exists already", v.Category)
		}
		s.putCategory(save, NewCategory(v.Category, v.Info, e.Offset, s.number))
		return nil
	case *event.CategoryChanged:
		if s.CategoryTable.Get(v.Category) == nil {
			return contradiction("there is no category %s", v.Category)
		}
		s.foldPeriods(e, v, save)
		s.putCategory(save, NewCategory(v.Category, v.Info, e.Offset, s.number))
		return nil
	case *event.CategoryRemoved:
		return s.categoryRemoved(v, save)
	case *event.RoomCreated:
		return s.roomCreated(e, v, save)
	case *event.RoomChanged:
		return s.roomChanged(e, v, save)
	case *event.RoomRemoved:
		return s.roomRemoved(e, save)
	case *event.UserRemoved:
		return s.userRemoved(e, v, save)
	case *event.UserRenamed:
		return s.userRenamed(e, v, save)
	case *event.FormerAddressImported:
		s.foldPeople(e, "", save)
		return nil
	case *event.GroupRemoved:
		return s.groupRemoved(e, v, save)
	case *event.DirectorySet, *event.DirectoryRemoved, *event.DirectorySynced:
		return s.foldSource(e, save)
	case *event.WallSet, *event.WallRemoved, *event.RoomsSided:
		return s.foldWall(e, save)
	case *event.CrossingAsked, *event.CrossingApproved, *event.CrossingEnded:
		return s.foldCrossing(e, save)
	case *event.ChatForbidden: // see foldEnding
		return nil
	case *event.TimeSkipped, *event.ClockCorrected: // see foldClock
		return nil
	case *event.GroupsClaimed, *event.GroupsAccepted, *event.GroupsClaimSeen: // see foldClaimNotes
		return nil
	case *event.MonitoringNoticeSet, *event.MonitoringNoticeAccepted: // see foldMonitoringNotice
		return nil
	case *event.InvitationOwed, *event.InvitationSettled, *event.MailboxNoted: // see foldUserMail
		return nil
	case *event.Marked:
		return s.marked(e, v, save)
	case *event.ReadMarkersMoved:
		return s.readMarkersMoved(e, v, save)
	case *event.Delivered:
		return s.delivered(e, v, save)
	case *event.Received:
		return s.received(e, v, save)
	case *event.PreferencesSet, *event.ContactsChanged, *event.ProfileSet, *event.PictureSet,
		*event.SidebarSet, *event.TopicFeedSeen:
		return s.foldPersonal(e, save)
	case *event.PictureSynced:
		return s.pictureSynced(e, v, save)
	case *event.ErasureOrdered:
		s.erasureOrdered(v, save)
		return nil
	case *event.ProfileCleared:
		s.Profiles.Clear(save, v, e.Offset)
		return nil
	case *event.StatusPublished, *event.SignInConfirmed, *event.ProviderLoggedOut, *event.DevicePasswordIssued,
		*event.DeviceRuleSet:
		return s.foldSignIn(e, save)
	case *event.SettingPublished, *event.SettingRemoved:
		return s.foldSetting(e, save)
	case *event.BotTokenIssued:
		return s.botTokenIssued(e, v, save)
	case *event.SignedIn, *event.SignedOut, *event.SignInsRefused, *event.AccountBound, *event.AccountUnbound, *event.PasswordLinkIssued:
		return s.foldSignIn(e, save)
	case *event.FactorAdded, *event.FactorRemoved, *event.FactorUsed, *event.FactorRefused, *event.FactorsReset,
		*event.FactorRuleSet, *event.EnrolmentLinkIssued:
		return s.foldFactor(e, save)
	case *event.PushSubscribed:
		s.pushSubscribed(e, v, save)
		return nil
	case *event.FileUploaded:
		return s.fileUploaded(e, v, save)
	case *event.FilesRemoved:
		s.filesRemoved(e, v, save)
		return nil
	case *event.FileReadingSet:
		s.switchFileReading(!v.Off, e.Offset)
		return nil
	case *event.FileRead:
		s.Head.LastFileRead = e.Offset
		s.Oversight.ForgetUpload(save, v.Upload)
		s.reviseFiles(e)
		return nil
	case *event.ApprovalsSet, *event.ApprovalAsked, *event.ApprovalGiven, *event.ApprovalDropped:
		return s.foldApproval(e, save)
	case *event.HoldResolved:
		return s.holdResolved(e, v, save)
	case *event.MessageImported:
		return s.messageImported(e, v, save)
	case *event.MessagesRemoved:
		return s.messagesRemoved(e, v, save)
	case *event.MessagesHidden:
		return s.messagesHidden(e, v, save)
	case *event.MessagesPurged:
		return s.messagesPurged(e, v, save)
	case *event.ForwardsRecorded:
		s.forwardsRecorded(e, v, save)
		return nil
	case *event.MessageReported:
		s.messageReported(e)
		return nil
	case *event.Invited, *event.InvitationsRead:
		return s.foldInvitations(e, save)
	}
	if e.Kind().Traits().ChangesState == event.No {
		return nil
	}
	if known, err := s.foldPool(e, save); known || err != nil {
		return err
	}
	if directory.Folds(e.Event) {
		return s.foldDirectory(e, save)
	}
	return UnknownKind{}
}

// unname removes a name from an index, unless it belongs to another object now.
func unname[K comparable](names interface {
	Get(string) (K, bool)
	Delete(string) (K, bool)
}, name string, id K) {
	if has, ok := names.Get(event.FoldName(name)); ok && has == id {
		names.Delete(event.FoldName(name))
	}
}
