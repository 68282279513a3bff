package whole

import "slices"

// An operation is something that people do with a pool. The pool may refuse it, but not always: see
// TestEachOperationSucceeds.
type operation struct {
	name    string
	weight  int // how often it is chosen
	through clientType
	slow    bool // it takes a second or more, so shrinking drops it first
	run     func(*world)
}

func (o *operation) String() string { return o.name }

// A clientType says who gives an operation, and how.
type clientType string

const (
	webClient    clientType = "the web client"
	manager      clientType = "the web client, for changes of rights"
	bot          clientType = "a bot"
	sipDevice    clientType = "a SIP device"
	administered clientType = "the admin API or the command line"
	observer     clientType = "the test itself"
)

func (c clientType) changesRights() bool { return c == manager || c == administered }

// frequent is the weight from which every seed has an operation.
const frequent = 20

// operations has a row for everything that a pool can be told. TestEveryCommandIsReached looks for missing rows.
// TestEachOperationSucceeds follows its order, so the rows of users come before those that take their rights away.
var operations []*operation

// upgradeOperations are those that only a pool of the previous release has. No seed chooses them by chance.
var upgradeOperations []*operation

// clusterOperations are the names of the operations that cannot succeed on a single server.
var clusterOperations = []string{"outage", "drain", "fail-over", "old-pool"}

// The table refers to itself, because some operations run a check, which traces steps.
func init() {
	const quick, slow = false, true
	operations = []*operation{
		{"post", 70, webClient, quick, post},
		{"reply", 50, webClient, quick, withMessage(reply)},
		{"correct", 30, webClient, quick, withMessage(correct, hasAuthorOnline)},
		{"withdraw", 6, webClient, quick, withMessage(withdraw, hasAuthorOnline)},
		{"copy-a-link", 3, webClient, quick, copyMessageWithLink},
		{"forward", 12, webClient, quick, withMessage(forward)},
		{"share-file", 20, webClient, quick, shareFile},
		{"download", 20, webClient, quick, withMessage(download, hasFile)},
		{"search-in-file", 10, webClient, quick, withMessage(searchInFile, hasFile)},
		{"react", 8, webClient, quick, withMessage(react)},
		{"pin", 6, webClient, quick, withMessage(pin)},
		{"enter", 10, webClient, quick, enterOrLeave},
		{"browse", 15, webClient, quick, withMessage(browse)},
		{"search", 5, webClient, quick, searchRoom},
		{"mark-read", 8, webClient, quick, withMessage(markRead)},
		{"mark-room", 8, webClient, quick, markRoom},
		{"follow-thread", 5, webClient, quick, withMessage(followThread)},
		{"read-thread", 10, webClient, quick, withMessage(readThread, isReply)},
		{"topic-feed", 10, webClient, quick, saveTopicFeed},
		{"see-topic-feed", 4, webClient, quick, seeTopicFeed},
		{"catch-up", 6, webClient, quick, withMessage(catchUp)},
		{"report", 2, webClient, quick, withMessage(reportMessage)},
		{"preferences", 2, webClient, quick, withMessage(setPreferences)},
		{"reminder", 3, webClient, quick, withMessage(setReminder)},
		{"profile", 2, webClient, quick, changeProfile},
		{"sign-out", 2, webClient, quick, signOut},
		{"direct", 10, manager, quick, writeDirectly},
		{"note", 4, manager, quick, writeNote},
		{"own-room", 2, manager, quick, createOwnRoom},
		{"manage-room", 4, manager, quick, manageRoom},

		{"bot-post", 8, bot, quick, postAsBot},
		{"bot-read", 5, bot, quick, withMessage(readAsBot)},
		{"bot-listen", 3, bot, quick, listenAsBot},
		{"webhook", 1, administered, quick, postByWebhook},

		{"sip-sign-in", 30, sipDevice, quick, signInDevice},
		{"sip-hang-up", 6, sipDevice, quick, hangUp},
		{"sip-post", 25, sipDevice, quick, postFromDevice},
		{"sip-message", 10, sipDevice, quick, messageFromDevice},
		{"sip-read", 6, sipDevice, quick, readOnDevice},
		{"sip-settings", 2, sipDevice, quick, changeDeviceSettings},
		{"pass-name", 6, administered, quick, passName},
		{"sip-join-by-name", 10, sipDevice, quick, joinByName},
		{"sip-answer", 10, sipDevice, quick, answerInWindow},

		{"create-room", 3, administered, quick, createRoom},
		{"change-room", 20, administered, quick, changeRoom},
		{"remove-room", 2, administered, quick, removeRoom},
		{"clear-room", 2, administered, quick, clearRoom},
		{"remove-message", 20, administered, quick, withMessage(removeMessage)},
		{"history", 12, administered, quick, switchHistory},
		{"deny", 6, administered, quick, denyMember},
		{"tighten", 6, administered, quick, tightenRules},
		{"retention", 3, administered, quick, setRetention},
		{"hire", 2, administered, quick, hire},
		{"guest", 8, administered, quick, inviteGuest},
		{"guest-talk", 20, manager, quick, withGuest(talkWithGuest)},
		{"guest-change", 12, administered, quick, withGuest(changeGuest)},
		{"rename", 4, administered, quick, rename},
		{"disable", 3, administered, quick, disableOrEnable},
		{"remove-user", 2, administered, quick, removeUser},
		{"erase-user", 2, administered, quick, eraseUser},
		{"end-sign-ins", 1, administered, quick, endSignIns},
		{"group", 5, administered, quick, changeGroup},
		{"site-policy", 2, administered, quick, forbidChatAtSite},
		{"barrier", 5, administered, quick, changeBarrier},
		{"crossing", 2, administered, quick, crossBarrier},
		{"hold", 5, administered, quick, setOrReleaseHold},
		{"group-hold", 1, administered, quick, holdFormerMember},
		{"hold-forward", 2, administered, quick, withMessage(holdForward)},
		{"hold-terms", 2, administered, quick, setHoldTerms},
		{"hold-mark", 3, administered, quick, withMessage(markInHold)},
		{"content-policy", 2, administered, quick, setContentPolicy},
		{"file-reading", 2, administered, quick, shareWhileReadingIsOff},
		{"file-policy", 2, administered, slow, uploadUnderPolicy},
		{"supervision", 2, administered, quick, setSupervision},
		{"review", 3, administered, quick, review},
		{"export-by-terms", 2, administered, quick, withMessage(exportByTerms)},
		{"withhold-message", 2, administered, quick, withMessage(withholdMessage)},
		{"erase-search", 1, administered, quick, eraseSearches},
		{"four-eyes", 1, administered, quick, withMessage(removeWithApproval)},
		{"import-messages", 4, administered, quick, importMessages},
		{"import-people", 1, administered, quick, importPeople},
		{"invite", 1, administered, quick, inviteAndImport},
		{"directory", 1, administered, quick, syncDirectory},
		{"sign-in-rules", 1, administered, quick, trySignInRules},
		{"notice", 1, administered, quick, changeNotice},
		{"objects", 1, administered, quick, createChangeAndRemove},
		{"credentials", 1, administered, quick, changeCredentials},
		{"sign-on", 4, administered, quick, signOnUntilEnded},
		{"sign-on-leaver", 1, administered, slow, signOnAsLeaver},
		{"mail-invitation", 1, administered, slow, inviteByMail},
		{"forgot-password", 3, administered, quick, forgetPassword},
		{"feed", 2, administered, quick, changeFeed},

		{"days", 3, administered, quick, passDays},
		{"leap", 1, administered, slow, leapAndResume},
		{"operate", 1, administered, slow, operate},
		{"kill", 1, administered, slow, keepingAnswers(killNode)},
		{"outage", 2, administered, slow, chatDuringOutage},
		{"restart", 1, administered, slow, keepingAnswers(restartPool)},
		{"drain", 1, administered, slow, keepingAnswers(drainNode)},
		{"rebuild", 1, administered, slow, keepingAnswers(rebuildProjections)},
		{"restore", 1, administered, slow, keepingAnswers(restoreBackup)},
		{"reimport", 1, administered, slow, keepingAnswers(importOwnExport)},

		{"prepare", 4, administered, slow, prepareRestore},
		{"prepared-trial", 1, administered, slow, tryPreparedRestore},
		{"prepared-restore", 1, administered, slow, keepingAnswers(restorePrepared)},

		{"fail-over", 1, administered, slow, keepingAnswers(failOver)},
		{"old-pool", 1, administered, slow, keepingAnswers(failOverWithOldPool)},

		{"pause", 4, observer, slow, pause},
		{"check", 0, observer, slow, check},
	}
	upgradeOperations = []*operation{
		{"canary", 0, administered, slow, tryCanary},
		{"upgrade-node", 0, administered, slow, keepingAnswers(upgradeNode)},
		{"downgrade-node", 0, administered, slow, keepingAnswers(downgradeNode)},
		{"finish-upgrade", 0, administered, slow, keepingAnswers(finishUpgrade)},
	}
}

func operationNamed(name string) *operation {
	all := slices.Concat(operations, upgradeOperations)
	if i := slices.IndexFunc(all, func(o *operation) bool { return o.name == name }); i >= 0 {
		return all[i]
	}
	return nil
}
