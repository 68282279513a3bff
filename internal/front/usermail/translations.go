package usermail

// translations has every text of a mail, by its English form. The names of menus are those of the web client.
var translations = map[string]map[Language]string{
	"Your invitation to the chat of %s": {
		german: "Ihre Einladung zum Chat von %s",
		arabic: "دعوتك إلى دردشة %s",
	},
	"You have an account in the chat of %s. Open this link to choose your password:": {
		german: "Sie haben ein Konto im Chat von %s. Öffnen Sie diesen Link, um Ihr Passwort zu wählen:",
		arabic: "لديك حساب في دردشة %s. افتح هذا الرابط لاختيار كلمة المرور:",
	},
	"You have an account in the chat of %s. Open this link to sign in with %s:": {
		german: "Sie haben ein Konto im Chat von %s. Öffnen Sie diesen Link, um sich mit %s anzumelden:",
		arabic: "لديك حساب في دردشة %s. افتح هذا الرابط لتسجيل الدخول عبر %s:",
	},
	"The link works once, for 7 days.": {
		german: "Der Link ist 7 Tage gültig und funktioniert einmal.",
		arabic: "يعمل الرابط مرة واحدة، وهو صالح لمدة 7 أيام.",
	},
	"You are a guest in the chat of %s. Sign in with your password:": {
		german: "Sie sind Gast im Chat von %s. Melden Sie sich mit Ihrem Passwort an:",
		arabic: "أنت ضيف في دردشة %s. سجّل الدخول بكلمة المرور الخاصة بك:",
	},
	"If you have forgotten it, open this link to choose a new one:": {
		german: "Falls Sie es vergessen haben, öffnen Sie diesen Link, um ein neues zu wählen:",
		arabic: "إذا نسيتها، فافتح هذا الرابط لاختيار كلمة مرور جديدة:",
	},
	"Invited by: %s": {
		german: "Eingeladen von: %s",
		arabic: "صاحب الدعوة: %s",
	},
	"Your rooms: %s": {
		german: "Ihre Räume: %s",
		arabic: "غرفك: %s",
	},
	"Your access as a guest ends at %s UTC.": {
		german: "Ihr Zugang als Gast endet am %s UTC.",
		arabic: "ينتهي وصولك بصفتك ضيفًا في %s بالتوقيت العالمي المنسق.",
	},
	"A new password for the chat of %s": {
		german: "Ein neues Passwort für den Chat von %s",
		arabic: "كلمة مرور جديدة لدردشة %s",
	},
	"Somebody has asked for a new password for the account %s.": {
		german: "Jemand hat ein neues Passwort für das Konto %s angefordert.",
		arabic: "طلب أحدهم كلمة مرور جديدة للحساب %s.",
	},
	"Open this link to choose one:": {
		german: "Öffnen Sie diesen Link, um eines zu wählen:",
		arabic: "افتح هذا الرابط لاختيارها:",
	},
	"The link works once, for an hour.": {
		german: "Der Link ist eine Stunde gültig und funktioniert einmal.",
		arabic: "يعمل الرابط مرة واحدة، وهو صالح لمدة ساعة.",
	},
	"If you did not ask, do nothing: your password stays as it is.": {
		german: "Wenn Sie das nicht waren, müssen Sie nichts tun: Ihr Passwort bleibt unverändert.",
		arabic: "إن لم تطلب ذلك فلا تفعل شيئًا: ستبقى كلمة مرورك كما هي.",
	},
	"Your password for the chat of %s": {
		german: "Ihr Passwort für den Chat von %s",
		arabic: "كلمة مرورك في دردشة %s",
	},
	"This account gets no link by mail. It has a role, has no password yet, or signs in " +
		"through another service. Please ask an administrator.": {
		german: "Dieses Konto erhält keinen Link per E-Mail. Es hat eine Rolle oder noch kein " +
			"Passwort, oder die Anmeldung läuft über einen anderen Dienst. Bitte fragen Sie einen Administrator.",
		arabic: "لا يتلقى هذا الحساب رابطًا بالبريد، لأن له دورًا، أو ليست له كلمة مرور بعد، " +
			"أو يسجّل الدخول عبر خدمة أخرى. يرجى التواصل مع أحد المسؤولين.",
	},
	"Reported messages wait for your review in the console.": {
		german: "In der Konsole warten gemeldete Nachrichten auf Ihre Prüfung.",
		arabic: "هناك رسائل مُبلَّغ عنها تنتظر مراجعتك في وحدة التحكم.",
	},
	"Reports wait in the chat of %s": {
		german: "Im Chat von %s warten Meldungen",
		arabic: "بلاغات تنتظر في دردشة %s",
	},
	"You get this mail as a compliance officer. Do not forward it.": {
		german: "Sie erhalten diese E-Mail, weil Sie für Compliance zuständig sind. Leiten Sie sie nicht weiter.",
		arabic: "تصلك هذه الرسالة بصفتك مسؤول امتثال. لا تُعِد توجيهها.",
	},

	// An Arabic noun has several forms after a number, so the number follows in parentheses.
	"1 unread mention":          {german: "1 ungelesene Erwähnung", arabic: "إشارة واحدة غير مقروءة"},
	"%s unread mentions":        {german: "%s ungelesene Erwähnungen", arabic: "إشارات غير مقروءة (%s)"},
	"1 unread direct message":   {german: "1 ungelesene Direktnachricht", arabic: "رسالة مباشرة واحدة غير مقروءة"},
	"%s unread direct messages": {german: "%s ungelesene Direktnachrichten", arabic: "رسائل مباشرة غير مقروءة (%s)"},
	"%s and %s":                 {german: "%s und %s", arabic: "%s و%s"},
	"%s in the chat of %s":      {german: "%s im Chat von %s", arabic: "%s في دردشة %s"},
	"You have %s:":              {german: "Sie haben %s:", arabic: "لديك %s:"},
	"To stop these mails, open Account and then Notifications in the chat.": {
		german: "Um diese E-Mails abzubestellen, öffnen Sie im Chat „Konto“ und dann „Benachrichtigungen“.",
		arabic: "لإيقاف هذه الرسائل، افتح «الحساب» ثم «الإشعارات» في الدردشة.",
	},
}
