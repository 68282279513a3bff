package effect

// Kind is a kind of effects. Requests for approval store the values, so they must not change.
type Kind string

// Kinds that erase, at once or later.
const (
	EraseMessages    Kind = "erase_messages"
	ClearRoom        Kind = "clear_room"
	RemoveRoom       Kind = "remove_room"
	EraseTexts       Kind = "erase_texts"
	ErasePerson      Kind = "erase_person"
	ClearProfile     Kind = "clear_profile"
	PurgeExpired     Kind = "purge_expired"
	ShortenRetention Kind = "shorten_retention"
	ResumeDeletion   Kind = "resume_deletion"
)

// Kinds that may let somebody act as the owner of an account.
const (
	CreateAccount     Kind = "create_account" // with a password
	SetPassword       Kind = "set_password"
	IssuePasswordLink Kind = "issue_password_link"
	IssueFactorLink   Kind = "issue_enrolment_link"
	IssueToken        Kind = "issue_token"
	IssueBotToken     Kind = "issue_bot_token"
	ResetFactors      Kind = "reset_factors"
	UnbindAccount     Kind = "unbind_account"
	RenameAccount     Kind = "rename_account"
	ChangeAccountID   Kind = "change_account_id"
	ChangeMailAddress Kind = "change_mail_address" // to which password links go
	TrustDirectory    Kind = "trust_directory"     // it can open any account
)

// Other kinds that give access.
const (
	Appoint       Kind = "appoint" // a first role, or one that can approve
	ChangeRoles   Kind = "change_roles"
	AssignSelf    Kind = "assign_self"   // the caller becomes the reviewer of more people
	WidenFeed     Kind = "widen_feed"    // a feed of content is new, or delivers more
	RedirectFeed  Kind = "redirect_feed" // a feed of content may have another target
	RemoveBarrier Kind = "remove_barrier"
	ExemptRooms   Kind = "exempt_rooms"
	RemapGroup    Kind = "remap_group"    // the provider's groups claim puts other people under a safeguard
	ChangeAuthors Kind = "change_authors" // earlier imported messages under an address may get another author
)

// Kinds that lower coverage. They show in a comparison of the states before and after a change.
const (
	ReleaseHold       Kind = "release_hold"
	NarrowHold        Kind = "narrow_hold"
	LeaveHold         Kind = "leave_hold"
	ChangeHeldAuthors Kind = "change_held_authors"
	NarrowArchive     Kind = "narrow_archive" // an archive feed ends, or selects less
	AlterFeed         Kind = "alter_feed"     // any other change by which a feed may deliver less
	RemoveCategory    Kind = "remove_category"
	LowerMinimum      Kind = "lower_minimum_retention"
	LoosenPostBlock   Kind = "loosen_post_block"
	MoveRoom          Kind = "move_room"
	MoveRoomToExpire  Kind = "move_room_to_expire" // as MoveRoom, and to a shorter retention
	WriteElsewhere    Kind = "write_elsewhere"     // people can write in a category with less coverage
	LeaveSide         Kind = "leave_side"          // of an information barrier
	WeakenPolicy      Kind = "weaken_content_policy"
	LeavePolicy       Kind = "leave_content_policy"
	WeakenSupervision Kind = "weaken_supervision"
	LeaveSupervision  Kind = "leave_supervision"
	SeparateReviewers Kind = "separate_reviewers" // from supervised people, by an information barrier
)

// Kinds that turn off another safeguard.
const (
	ConfirmClock    Kind = "confirm_clock"
	EndFileFeed     Kind = "end_file_feed" // one that the configuration files no longer have
	GiveUpMails     Kind = "give_up_mails"
	RetireArchive   Kind = "retire_archive" // old deliveries may be deleted
	PauseSIEM       Kind = "pause_siem"
	RelaxFactorRule Kind = "relax_factor_rule"
	RelaxDeviceRule Kind = "relax_device_rule"
	StopFileReading Kind = "stop_file_reading"
	DeclareBot      Kind = "declare_bot" // the sign-in policies no longer apply to the account
	EndApprovals    Kind = "end_approvals"
	LiftBan         Kind = "lift_ban" // a grant that allows chat replaces or overrides one that forbids it
)

// ChangeGuestEnd is another end date for a guest, as a side effect of an invitation or an import.
const ChangeGuestEnd Kind = "change_guest_end"

// Edit is a change of an object that is harmless by itself. If it lowers coverage, another effect says so.
const Edit Kind = "edit"

// class is a set of properties that kinds share.
type class uint8

const (
	erases class = 1 << iota
	opensAccount
	lowersCoverage
	needsForce

	losesCover = lowersCoverage | needsForce
)

// condition says whether a safeguard applies to an effect.
type condition func(Effect) bool

func always(Effect) bool            { return true }
func never(Effect) bool             { return false }
func ifOther(e Effect) bool         { return !e.Own }
func ifRole(e Effect) bool          { return len(e.Roles) > 0 }
func ifOtherWithRole(e Effect) bool { return ifOther(e) && ifRole(e) }
func ifOwnOrRole(e Effect) bool     { return e.Own || ifRole(e) }

// rule says which safeguards apply to a kind.
type rule struct {
	class                 class
	approval, freshSignIn condition
	noun                  string
}

const (
	erasing      = "erasing"
	keepingLess  = "holding or archiving less"
	checkingLess = "checking fewer messages"
	roleSignIn   = "changing how an account with a role signs in"
)

var rules = map[Kind]rule{
	EraseMessages:    {erases, always, always, erasing},
	ClearRoom:        {erases, always, always, erasing},
	RemoveRoom:       {erases, always, always, erasing},
	EraseTexts:       {erases, always, always, erasing},
	ErasePerson:      {erases, always, always, erasing},
	ClearProfile:     {erases, always, always, erasing},
	PurgeExpired:     {erases, never, always, erasing}, // the pool would do it by itself
	ShortenRetention: {erases | needsForce, always, always, "a shorter retention"},
	ResumeDeletion:   {erases, always, always, "resuming automatic deletion"},

	CreateAccount:     {opensAccount, never, never, ""},
	SetPassword:       {opensAccount, ifOtherWithRole, ifRole, roleSignIn},
	IssuePasswordLink: {opensAccount, ifOtherWithRole, ifRole, roleSignIn},
	IssueFactorLink:   {opensAccount, ifOtherWithRole, ifRole, roleSignIn},
	IssueBotToken:     {opensAccount, ifOtherWithRole, ifRole, roleSignIn},
	UnbindAccount:     {opensAccount, ifOtherWithRole, ifRole, roleSignIn},
	RenameAccount:     {opensAccount, ifOtherWithRole, ifRole, roleSignIn},
	ChangeAccountID:   {opensAccount, ifOtherWithRole, ifRole, roleSignIn},
	ChangeMailAddress: {opensAccount, never, never, ""},               // nobody with a role can ask for a link by mail
	IssueToken:        {opensAccount, ifOther, always, "a new token"}, // even without a role, which can follow
	// A token needs no second factor, so its thief could otherwise take its account over.
	ResetFactors:   {opensAccount, ifOwnOrRole, always, "resetting second factors"},
	TrustDirectory: {opensAccount, always, always, "a change of a directory"},

	Appoint:       {0, always, always, "a change of roles"},
	ChangeRoles:   {0, never, always, "a change of roles"},
	AssignSelf:    {0, always, never, ""},
	WidenFeed:     {0, always, always, "sending more messages to a feed"},
	RedirectFeed:  {0, never, never, ""}, // AlterFeed comes with it
	RemoveBarrier: {0, always, always, "removing an information barrier"},
	ExemptRooms:   {0, always, always, "exempting a room from an information barrier"},
	RemapGroup:    {0, always, always, "changing what a claim value means"},
	ChangeAuthors: {0, never, never, ""}, // under a legal hold, ChangeHeldAuthors comes with it

	ReleaseHold:       {losesCover, always, always, keepingLess},
	NarrowHold:        {losesCover, always, always, keepingLess},
	LeaveHold:         {losesCover, always, always, keepingLess},
	ChangeHeldAuthors: {losesCover, always, always, keepingLess},
	NarrowArchive:     {losesCover, always, always, keepingLess},
	AlterFeed:         {lowersCoverage, always, always, keepingLess}, // it may be harmless
	RemoveCategory:    {lowersCoverage, always, always, keepingLess}, // only its own command does it
	LowerMinimum:      {losesCover, always, always, keepingLess},
	LoosenPostBlock:   {losesCover, always, always, keepingLess},
	MoveRoom:          {losesCover, always, always, keepingLess},
	MoveRoomToExpire:  {losesCover | erases, always, always, "a shorter retention"},
	WriteElsewhere:    {losesCover, always, always, keepingLess},
	LeaveSide:         {losesCover, always, always, "taking somebody off a side of an information barrier"},
	WeakenPolicy:      {losesCover, always, always, checkingLess},
	LeavePolicy:       {losesCover, always, always, checkingLess},
	WeakenSupervision: {losesCover, always, always, checkingLess},
	LeaveSupervision:  {losesCover, always, always, checkingLess},
	SeparateReviewers: {losesCover, always, always, checkingLess},

	ConfirmClock:    {0, always, always, "confirming the clock"},
	EndFileFeed:     {0, always, never, ""},
	GiveUpMails:     {0, always, never, ""},
	RetireArchive:   {0, always, always, "retiring deliveries"},
	PauseSIEM:       {0, always, always, "pausing a syslog feed"},
	RelaxFactorRule: {0, always, always, "making second factors optional"},
	RelaxDeviceRule: {0, always, always, "making device passwords optional"},
	StopFileReading: {0, always, always, checkingLess},
	DeclareBot:      {0, always, always, "declaring a bot account"},
	EndApprovals:    {0, always, always, "turning approvals off"},
	LiftBan:         {needsForce, never, never, ""},
	ChangeGuestEnd:  {needsForce, never, never, ""},

	Edit: {0, never, never, ""},
	"":   {0, never, never, ""},
}

// rule returns the rule of a kind. All safeguards apply to an unknown kind.
func (k Kind) rule() rule {
	if r, known := rules[k]; known {
		return r
	}
	return rule{class: needsForce, approval: always, freshSignIn: always, noun: "this change"}
}

// Erases reports whether the kind erases what people wrote, at once or through a retention.
func (k Kind) Erases() bool { return k.rule().class&erases != 0 }

// OpensAccount reports whether the kind may let somebody act as the People of its effect, or as anybody if it has none.
func (k Kind) OpensAccount() bool { return k.rule().class&opensAccount != 0 }

// LowersCoverage reports whether the kind leaves messages less protected or less checked.
func (k Kind) LowersCoverage() bool { return k.rule().class&lowersCoverage != 0 }

// NeedsForce reports whether the kind is a loss that can be a side effect, so that an administrator must confirm it.
func (k Kind) NeedsForce() bool { return k.rule().class&needsForce != 0 }

// Noun names a kind that can need a fresh sign-in, as the subject of a sentence.
func (k Kind) Noun() string { return k.rule().noun }

// NeedsApproval reports whether the effect needs a second person where approvals are on.
func (e Effect) NeedsApproval() bool { return e.Kind.rule().approval(e) }

// NeedsFreshSignIn reports whether a browser must have signed in recently to bring the effect about.
func (e Effect) NeedsFreshSignIn() bool { return e.Kind.rule().freshSignIn(e) }
