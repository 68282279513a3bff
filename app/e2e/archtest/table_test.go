package archtest

// row says what a package may import. Paths are relative to the module; "all" means all our packages.
type row struct {
	pkg   string   // "x/*" means all direct subpackages of x without a row of their own
	may   []string // our packages that it may import directly
	libs  []string // guarded libraries (see guarded) that it may import directly; for a pure package, all libraries
	pure  bool
	never []ban

	poolsBuffers bool // a pure package may keep scratch memory in a sync.Pool, which no result depends on
}

// ban is something that a package must not depend on. One of our paths, with its subpackages, is also banned as an
// indirect import; a library only as a direct one.
type ban struct{ what, why string }

// Libraries that only certain packages may import.
const (
	pebble   = "github.com/cockroachdb/pebble/v2"
	raft     = "github.com/hashicorp/raft"
	raftBolt = "github.com/hashicorp/raft-boltdb/v2"
	bbolt    = "go.etcd.io/bbolt"
	sipgo    = "github.com/emiago/sipgo"
	bleve    = "github.com/blevesearch/bleve/v2"
	protobuf = "google.golang.org/protobuf"
	s2       = "github.com/klauspost/compress/s2"
	btree    = "github.com/tidwall/btree"
	note     = "golang.org/x/mod/sumdb/note"
	norm     = "golang.org/x/text/unicode/norm"
	semver   = "golang.org/x/mod/semver"
	humanize = "github.com/dustin/go-humanize"
	awssdk   = "github.com/aws/aws-sdk-go-v2"
)

const independent = "the proof of the move must be able to disagree with the converter"

const codePages = "golang.org/x/text/encoding"

// guarded maps a library to the reason why only certain packages may import it.
var guarded = map[string]string{
	pebble:   "the row layouts belong to the log and the projections store; everybody else reads through them",
	raft:     "only raftnode orders events; the log outlives the library",
	raftBolt: "only raftnode keeps term and vote",
	bbolt:    "only raftnode keeps term and vote, only search looks into its index",
	sipgo:    "SIP stays in the front: nobody behind it knows how a client is connected",
	bleve:    "only search knows its index",
	awssdk:   "it only signs requests: everything else of it may look for servers and credentials that nobody has configured",
}

var (
	noRaft  = ban{"raftnode", "a reader of the log must not know how it was ordered"}
	noSIP   = ban{"sipfront", "data flows from the front to the log and back through readers, never through a call into the front"}
	noChat  = ban{"projections/chat", "it must not know what a room is: it carries opaque bytes"}
	noWeb   = ban{"webfront", "the web pages are an outermost reader"}
	noCmd   = ban{"cmd", "the programs are on top; nothing imports them"}
	noViews = ban{"projections", "the log comes first: everything else is derived from it"}

	noNode    = ban{"app/internal/node", "only the programs assemble nodes"}
	noOperate = ban{"app/internal/ops", "operators run it against a pool, from outside"}
	noIntake  = ban{"app/internal/importer", "what comes in is read outside and sent through the admin API"}
)

// testOnly are packages that no program contains. They are imported by tests, and siptest also by tools that act as a user.
var testOnly = map[string][]string{
	"internal/admission/admissiontest":          nil,
	"log/logtest":                               nil,
	"projections/projectionstest":               nil,
	"raftnode/sim":                              nil,
	"compliance/adaptertest":                    nil,
	"webfront/admin/admintest":                  nil,
	"webfront/files/s3/s3test":                  nil,
	"app/internal/importer/convert/converttest": nil,
	"app/internal/importer/mgc/mgctest":         {"app/internal/bench"},
	"app/internal/importer/ldapread/ldaptest":   {"app/internal/bench"},
	"internal/testutil/freeport":                nil,
	"internal/testutil/released":                nil,
	"internal/testutil/traits":                  nil,
	"sipfront/siptest":                          {"app/internal/cli", "app/internal/bench", "app/internal/bench/company", "app/internal/ops/*"},
}

// everybody are small packages that all may import. A pure package may import only the pure ones.
var everybody = []string{
	"internal/text/plain", "internal/text/filename", "internal/base/wait", "internal/base/durable",
	"internal/base/retry", "internal/base/shortage",
}

// table says which packages may import which. The comment of each package says what it is for.
var table = []row{
	{pkg: "internal/text/plain", pure: true},
	{pkg: "internal/text/roomxml", pure: true},
	{pkg: "internal/access/apart", pure: true, may: []string{"projections/chat", "projections/chat/roles", "log/event"}},
	{pkg: "internal/access/gate", may: []string{"internal/access/apart", "internal/text/words", "projections/chat",
		"projections/files", "projections/history", "log/event"}, never: []ban{noRaft, noSIP, noWeb}},
	{pkg: "internal/disclosure", may: []string{"internal/auditindex", "compliance", "compliance/proof", "compliance/proof/contents", "compliance/render", "projections/chat", "log/event"}, never: []ban{noRaft, noSIP, noWeb}},
	{pkg: "internal/locked", may: []string{"internal/auditindex", "compliance", "compliance/proof", "projections/chat", "log/event", "webfront/files/s3"}, never: []ban{noRaft, noSIP}},
	{pkg: "app/internal/syslog", may: []string{"compliance", "projections/chat/feeds", "log/event"},
		never: []ban{noRaft, noSIP, noWeb}},
	{pkg: "internal/destination", may: []string{"webfront/files/s3"}, never: []ban{noRaft, noSIP, noViews}},
	{pkg: "internal/admission", may: []string{"projections/chat"}},
	{pkg: "internal/admission/admissiontest", may: []string{"internal/admission"}},
	{pkg: "internal/httpd", may: []string{"internal/admission", "projections/chat", "webfront/answer"}},
	{pkg: "internal/httpd/proxies"},
	{pkg: "internal/delivery"},
	{pkg: "internal/access/lockout", may: []string{"log/event"}},
	{pkg: "internal/access/logins", may: []string{
		"internal/base/ldapconn", "internal/access/lockout", "projections/chat", "projections/chat/passwords",
		"log/event",
	}},
	{pkg: "internal/access/signins", may: []string{"projections/chat", "log/event"}},
	{pkg: "internal/text/words", pure: true, libs: []string{bleve, norm, "github.com/blevesearch/segment"}},
	{pkg: "internal/text/spans", pure: true, libs: []string{norm, "github.com/yuin/goldmark"}, may: []string{"log/event"}},
	{pkg: "internal/text/mrkdwn", pure: true, libs: []string{"github.com/kyokomi/emoji/v2"}, may: []string{"internal/text/spans", "log/event"}},
	{pkg: "internal/text/hook", libs: []string{codePages},
		may: []string{"internal/text/userinput", "internal/text/mrkdwn"}},
	{pkg: "internal/text/filename", pure: true, libs: []string{norm}},
	{pkg: "internal/admission/rates", pure: true, may: []string{"projections/chat", "log/event"}},
	{pkg: "log/wire", pure: true, poolsBuffers: true, libs: []string{protobuf},
		never: []ban{{"", "it knows how bytes stand and not what they mean: all of ours may import it"}}},
	{pkg: "log/event", pure: true, may: []string{"log/wire"}, libs: []string{protobuf, s2, norm, semver},
		never: []ban{{"", "the vocabulary is below everything: all of ours may import it"}}},
	{pkg: "log", may: []string{"log/event", "log/compaction", "log/guard", "log/readonly"}, libs: []string{pebble},
		never: []ban{noViews, {"raftnode", "the log knows records by index and nothing else of Raft, so that it outlives it"}, noSIP, noWeb}},
	{pkg: "log/compaction", libs: []string{pebble}, never: []ban{noViews, noRaft, noSIP, noWeb}},
	{pkg: "log/guard", libs: []string{pebble}, never: []ban{noViews, noRaft, noSIP, noWeb}},
	{pkg: "log/readonly", libs: []string{pebble}, never: []ban{noViews, noRaft, noSIP, noWeb}},
	{pkg: "log/scrub", may: []string{"log", "log/event"}, never: []ban{noViews, noRaft, noSIP, noWeb}},
	{pkg: "log/blobs", never: []ban{{"", "it knows contents and not what they are: all of ours may import it"}}},
	{pkg: "log/eraser", may: []string{"log", "log/event"}, never: []ban{noViews, noRaft, noSIP, noWeb}},
	{pkg: "log/logtest", may: []string{"log", "log/event"}, libs: []string{pebble}, never: []ban{noViews, noRaft, noSIP}},

	{pkg: "projections", may: []string{"log", "log/event", "log/guard", "log/wire"}, libs: []string{pebble},
		never: []ban{noRaft, noSIP, {"search", "an index is one projection of many"}, noWeb}},
	{pkg: "projections/projectionstest", may: []string{"projections", "projections/chat", "log", "log/event"}, libs: []string{pebble},
		never: []ban{noRaft, noSIP, noWeb}},
	{pkg: "projections/chat", pure: true, libs: []string{humanize, semver},
		may: []string{"internal/text/roomxml", "log/event", "log/wire", "projections/chat/table", "projections/chat/directory", "projections/chat/directory/plan", "projections/chat/directory/bulk",
			"projections/internal/people", "projections/chat/policy", "projections/chat/feeds", "projections/chat/holds", "projections/chat/keys", "projections/chat/roles", "projections/chat/registry", "projections/chat/invites", "projections/chat/memory", "internal/text/spans"}},
	{pkg: "projections/chat/*", pure: true, libs: []string{norm}, // tables of the state: the rules use them, but they do not know the rules
		may: []string{"log/event", "log/wire", "projections/chat/table", "projections/internal/people", "projections/chat/roles", "projections/internal/addresses"}},
	{pkg: "projections/internal/addresses", pure: true, libs: []string{norm}, may: []string{"internal/text/spans", "projections/chat/table", "log/event"}},
	{pkg: "projections/internal/people", pure: true, may: []string{"projections/chat/table", "log/event", "log/wire"}},
	{pkg: "projections/chat/holds", pure: true, may: []string{"log/event", "log/wire", "projections/chat/table",
		"projections/chat/directory", "projections/internal/people"}},
	{pkg: "projections/chat/match", pure: true, libs: []string{norm}, may: []string{"log/event", "internal/text/rtf", "internal/text/words"}},
	{pkg: "projections/chat/table", pure: true, poolsBuffers: true, libs: []string{btree},
		may: []string{"log/event", "log/wire"}},
	{pkg: "projections/chat/keys", pure: true, libs: []string{note}, may: []string{"log/event", "log/wire", "projections/chat/table"}},
	{pkg: "projections/chat/passwords", libs: []string{"golang.org/x/crypto/md4", norm}, may: []string{"log/event", "log/wire"}},
	{pkg: "projections/chat/directory/*", pure: true,
		may:   []string{"log/event", "log/wire", "projections/chat/table", "projections/chat/directory", "projections/chat/directory/dn", "projections/chat/directory/plan", "projections/internal/people"},
		never: []ban{{"projections/chat", "the rules ask it; it does not know the rules"}}},
	{pkg: "projections/history", may: []string{"projections", "projections/chat", "log", "log/event", "log/wire"},
		never: []ban{noRaft, noSIP, {"search", "history is text in room order; searching is another projection"}, noWeb}},
	{pkg: "projections/files", may: []string{"projections", "projections/chat", "log/event", "log/wire"},
		never: []ban{noRaft, noSIP, {"log/blobs", "what the log says of files does not depend on where their contents are"}, noWeb}},
	{pkg: "projections/merkle", may: []string{"projections", "log/event"},
		never: []ban{noRaft, noSIP, {bleve, "it is a projection over rows"}, {"compliance", "proofs are made from the tree, not the other way round"}}},
	{pkg: "internal/erasure/traces", may: []string{"projections", "projections/chat", "projections/chat/match", "projections/history", "log/event", "log/wire"}, never: []ban{noRaft, noSIP, noWeb}},
	{pkg: "internal/auditindex", may: []string{"projections", "projections/chat", "projections/chat/named", "log/event"}, never: []ban{noRaft, noSIP, noWeb}},
	{pkg: "internal/threads", may: []string{"projections", "projections/chat", "log/event", "log/wire"},
		never: []ban{noRaft, noSIP, noWeb}},
	{pkg: "projections/mentions", may: []string{"projections", "projections/chat", "projections/internal/addresses", "internal/text/spans", "log/event", "log/wire"}, never: []ban{noRaft, noSIP, noWeb}},
	{pkg: "projections/receipts", may: []string{"projections", "log/event", "log/wire"}, never: []ban{noRaft, noSIP, noWeb}},
	{pkg: "projections/notices", pure: true, may: []string{"projections/chat", "projections/chat/invites", "log/event"}},
	{pkg: "projections/snapshots", may: []string{"projections/chat", "log/event"},
		never: []ban{noRaft, noSIP, {"compliance", "who needs a state of the past asks for it"}, noWeb}},
	{pkg: "projections/state", may: []string{"projections", "projections/chat", "log", "log/event"},
		never: []ban{noRaft, noSIP, {"search", "the state of rooms does not depend on an index"}, noWeb}},

	{pkg: "raftnode/suffrage", pure: true, may: []string{"log/event"}},
	{pkg: "raftnode", may: []string{"log", "log/event", "raftnode/suffrage"}, libs: []string{raft, raftBolt, bbolt}, never: []ban{noChat, noSIP, noWeb, noViews}},
	{pkg: "raftnode/evidence", may: []string{"raftnode", "log", "log/event"}, libs: []string{raft}, never: []ban{noChat, noSIP, noWeb, noViews}},
	{pkg: "raftnode/sequencer", may: []string{"log/event"},
		never: []ban{noChat, noSIP, {raft, "it proposes through an interface, so that it is tested without a pool"}}},
	{pkg: "raftnode/router", may: []string{"log/event"}, never: []ban{noChat, noSIP}},
	{pkg: "raftnode/submit", may: []string{"raftnode", "raftnode/router", "raftnode/sequencer", "projections/chat", "log/event", "log/wire"}, never: []ban{noSIP, noWeb}},
	{pkg: "raftnode/sim", may: []string{"all"}, libs: []string{pebble, raft, raftBolt, bbolt}},

	{pkg: "sipfront/xccos/xmltree", pure: true},
	{pkg: "sipfront/xccos/xmlcode", pure: true, may: []string{"sipfront/xccos/xmltree"}},
	{pkg: "sipfront/xccos/content", pure: true, may: []string{"log/event"}},
	{pkg: "sipfront/xccos", pure: true, may: []string{"sipfront/xccos/xmltree", "sipfront/xccos/xmlcode", "projections/chat", "log/event"}},
	{pkg: "sipfront/flow", libs: []string{sipgo}, never: []ban{{"projections", "a flow carries messages and does not know what they say"}, noRaft, noWeb}},
	{pkg: "sipfront/udp", may: []string{"sipfront/flow"},
		never: []ban{{"projections", "a flow carries messages and does not know what they say"}, noRaft, noWeb}},
	{pkg: "sipfront/authheader", pure: true, never: []ban{{"", "headers are text"}}},
	{pkg: "sipfront/sipae", may: []string{"sipfront/authheader", "sipfront/flow"}, never: []ban{{"projections", "it signs messages; who signs is known above it"}, noRaft, noWeb}},
	{pkg: "sipfront/signin", may: []string{"sipfront/digest", "sipfront/kerberos", "sipfront/ntlm", "sipfront/sipae", "sipfront/flow", "projections/chat/passwords", "log/event"},
		never: []ban{noRaft, noWeb}},
	{pkg: "sipfront/kerberos", never: []ban{{"", "a ticket is checked without knowing accounts or SIP"}}},
	{pkg: "sipfront/ntlm", never: []ban{{"", "a handshake of bytes: it knows neither SIP nor accounts"}}},
	{pkg: "sipfront/digest", may: []string{"log/event", "sipfront/authheader"}, never: []ban{{"sipfront/flow", "whether a password is right does not depend on how it came"}, noRaft, noWeb}},
	{pkg: "sipfront/internal/bodies", never: []ban{{"", "a body is text, whoever has sent it"}}},
	{pkg: "sipfront/presence", pure: true, may: []string{"internal/access/apart", "internal/text/roomxml", "projections/chat", "log/event"}},
	{pkg: "sipfront/blocks", may: []string{"internal/access/apart", "sipfront/xccos", "sipfront/xccos/content", "projections/chat", "projections/chat/invites", "projections/history", "log/event"},
		never: []ban{{"sipfront/flow", "what a user is shown does not depend on the connection"}, noRaft, noWeb}},
	{pkg: "sipfront/commands", may: []string{"internal/access/apart", "internal/access/gate", "sipfront/blocks", "sipfront/xccos", "sipfront/xccos/content", "projections/chat", "projections/chat/match", "projections/history", "log/event"},
		never: []ban{{"sipfront/flow", "what a command is answered does not depend on how it came"}, {"search", "the pool finds rooms and messages; a command only asks"}, noRaft, noWeb}},
	{pkg: "sipfront", may: []string{"internal/access/apart", "internal/delivery", "internal/admission", "internal/access/gate", "internal/access/signins", "sipfront/blocks", "sipfront/commands", "sipfront/xccos", "sipfront/flow", "sipfront/udp", "sipfront/digest", "sipfront/signin", "sipfront/kerberos", "sipfront/internal/bodies", "sipfront/presence", "projections", "projections/chat", "projections/chat/passwords", "projections/chat/policy", "projections/history", "projections/notices", "projections/state", "log/event"},
		libs:  []string{sipgo},
		never: []ban{noRaft, {"search", "the backend finds rooms; the front only asks"}, {"compliance", "archiving reads the log, not the wire"}, noWeb}},
	{pkg: "sipfront/siptest", may: []string{"sipfront/xccos", "log/event"}, libs: []string{sipgo},
		never: []ban{{"sipfront/flow", "a judge that shares code with the server shares its mistakes"}, noRaft, noWeb}},
	{pkg: "sipfront/realclient", never: []ban{{"", "the judge from outside knows the program, the client and nothing of ours"}}},
	{pkg: "webfront/realbrowser", never: []ban{{"", "it knows the program and the pages, as a user does"}}},

	{pkg: "search", may: []string{"projections/chat/match", "internal/text/words", "projections", "log", "log/event", "log/wire"}, libs: []string{bleve, bbolt}, never: []ban{noRaft, noSIP, noWeb}},

	{pkg: "internal/text/rtf", pure: true, libs: []string{codePages, codePages + "/charmap", codePages + "/japanese", codePages + "/korean",
		codePages + "/simplifiedchinese", codePages + "/traditionalchinese", codePages + "/unicode"}},
	{pkg: "compliance", may: []string{"internal/auditindex", "projections", "projections/chat", "projections/chat/feeds", "projections/chat/named", "projections/receipts", "log", "log/event"},
		never: []ban{noRaft, noSIP, {"compliance/lyncxml", "a feed knows adapters by their interface; cmd chooses one"}, noWeb}},
	{pkg: "compliance/adaptertest", may: []string{"compliance", "projections/chat", "log/event"}, never: []ban{noRaft, noSIP}},
	{pkg: "compliance/proof", may: []string{"log/event", "compliance/proof/contents", "compliance/proof/internal/page", "compliance/proof/internal/wall"}, never: []ban{noRaft, noSIP, noViews}},
	{pkg: "compliance/proof/internal/wall", may: []string{"log/event", "internal/text/plain"}, never: []ban{noRaft, noSIP, noViews}},
	{pkg: "compliance/proof/internal/page", may: []string{"log/event", "compliance/proof/contents"}, never: []ban{noRaft, noSIP, noViews, {"html/template", "verifiers of all later versions must draw the same bytes"}}},
	{pkg: "compliance/proof/contents", may: []string{"internal/text/rtf", "log/event"},
		never: []ban{noRaft, noSIP, noViews, {"compliance/render", "a judge that shares code with the adapters shares their mistakes"}}},
	{pkg: "compliance/retention", may: []string{"projections/chat", "projections/chat/holds", "projections/history", "log/event"},
		never: []ban{noRaft, noSIP, noWeb, {"compliance/render", "what goes does not depend on how it was archived"}}},
	{pkg: "compliance/proof/witness", may: []string{"compliance/proof"}, never: []ban{noRaft, noSIP, noViews}},
	{pkg: "compliance/render", may: []string{"compliance", "internal/text/rtf", "log/event"}, never: []ban{noRaft, noSIP, noWeb}},
	{pkg: "compliance/*", may: []string{"compliance", "compliance/render", "log/event"},
		never: []ban{noRaft, noSIP, noWeb, {pebble, "its output is a pure function of what the feed hands it"}}},

	{pkg: "webfront/*", may: []string{
		"internal/threads", "internal/wordcheck", "webfront/internal/custodians", "webfront/internal/presence",
		"internal/upgrade", "internal/access/apart", "webfront/internal/notify", "webfront/internal/desk",
		"internal/walls", "internal/base/ldapconn", "internal/access/logins", "internal/admission",
		"internal/access/lockout", "webfront/internal/factors",
		"internal/httpd", "internal/auditindex", "webfront/internal/download", "webfront/internal/hub",
		"webfront/internal/tickets", "internal/text/userinput", "internal/text/hook", "internal/text/spans",
		"internal/text/mrkdwn",
		"internal/erasure/traces", "internal/text/rtf", "internal/text/words", "internal/access/gate",
		"internal/access/signins", "log/wire", "log/blobs", "internal/locked", "projections/files",
		"projections/mentions", "webfront/files", "webfront/files/preview", "webfront/files/s3",
		"webfront/provider", "webfront/answer", "webfront/dump", "webfront/past", "webfront/transfer",
		"webfront/objects", "projections", "projections/chat", "projections/chat/named",
		"projections/chat/directory", "projections/chat/passwords", "projections/chat/directory/bulk",
		"projections/chat/directory/dn", "projections/chat/policy", "projections/chat/roles",
		"projections/chat/registry", "projections/chat/match", "projections/chat/holds", "projections/history",
		"projections/notices", "projections/state", "compliance/proof", "compliance/retention", "search",
		"projections/chat/feeds", "log/event"},
		never: []ban{noRaft, noSIP, {pebble, "pages read projections, not rows"}}},
	{pkg: "webfront/internal/hub", may: []string{"webfront/internal/presence", "internal/access/apart",
		"internal/delivery", "internal/text/spans", "log/event", "projections/chat", "projections/notices"},
		never: []ban{noRaft, noSIP, {"encoding/json", "listeners encode, each on its own goroutine"}}},
	{pkg: "webfront/internal/notify", libs: []string{"github.com/SherClockHolmes/webpush-go"},
		may: []string{"internal/text/spans", "internal/text/words", "log/event", "projections/chat",
			"webfront/internal/presence"}, never: []ban{noRaft, noSIP}},
	{pkg: "webfront/internal/custodians", never: []ban{noRaft, noSIP},
		may: []string{"internal/auditindex", "log/event", "projections/chat", "projections/chat/directory",
			"projections/chat/holds", "webfront/objects"}},
	{pkg: "webfront/internal/presence", may: []string{"internal/access/apart", "log/event", "projections/chat"}},
	{pkg: "webfront/internal/download", may: []string{"compliance/render", "webfront/answer"}},
	{pkg: "webfront/internal/desk", may: []string{"internal/erasure/traces", "internal/auditindex", "internal/text/rtf", "internal/text/words", "log/event", "projections/chat",
		"internal/walls", "projections/chat/directory", "projections/chat/match", "projections/chat/roles", "projections/history", "search", "webfront/dump", "webfront/objects"}, never: []ban{noRaft, noSIP}},
	{pkg: "internal/upgrade", may: []string{"internal/auditindex", "log/event", "projections/chat"},
		never: []ban{noRaft, noSIP}},
	{pkg: "internal/walls", may: []string{"compliance/proof",
		"internal/auditindex", "log/event", "projections/chat", "projections/chat/directory", "projections/chat/roles",
		"webfront/dump", "webfront/objects"},
		never: []ban{noRaft, noSIP}},
	{pkg: "webfront/internal/factors", may: []string{"log/event", "projections/chat", "projections/chat/passwords"},
		libs: []string{"github.com/go-webauthn/webauthn", "github.com/pquerna/otp", "github.com/boombuler/barcode"}},
	{pkg: "webfront/internal/tickets", may: []string{"log/event", "projections/chat"}},
	{pkg: "webfront/files", never: []ban{noRaft, noSIP}, may: []string{"internal/destination", "webfront/files/s3",
		"webfront/files/preview", "projections/chat", "projections/chat/policy", "projections/files", "log/blobs",
		"log/event"}},
	{pkg: "webfront/files/preview", may: []string{"log/event"}, never: []ban{noRaft, noSIP, noViews}},
	{pkg: "webfront/files/s3", libs: []string{awssdk + "/aws"}, never: []ban{{"log", "a bucket has objects: what they are is known above it"}, noViews}},
	{pkg: "webfront/files/s3/s3test", may: []string{"webfront/files/s3"}, never: []ban{noRaft, noSIP, noViews}},
	{pkg: "webfront/admin/admintest", may: []string{"internal/threads",
		"internal/auditindex", "internal/erasure/traces", "webfront/admin", "log", "log/event",
		"projections", "projections/chat", "projections/history"}, libs: []string{pebble},
		never: []ban{noRaft, noSIP}},

	{pkg: "cmd/parley", may: []string{"app"}},
	{pkg: "cmd/parley-bench", may: []string{"app/bench"}},
	{pkg: "app", may: []string{"all"}},
	{pkg: "app/bench", may: []string{"all"}},
	{pkg: "app/e2e/*"},
	{pkg: "internal/text/sampletext"},
	{pkg: "app/internal/cli", may: []string{"all"}},
	{pkg: "app/internal/bench/company", may: []string{"all"}, never: []ban{noNode}},
	{pkg: "app/internal/bench", may: []string{"all"}, libs: []string{pebble, raft, raftBolt, bbolt, sipgo, bleve}},
	{pkg: "cmd/parley-verify", may: []string{"internal/text/userinput", "log/event", "log/wire", "compliance/proof", "compliance/proof/witness"},
		never: []ban{{"log", "the auditor reads this program in an hour: it has no server code in it"}, noRaft, noSIP, noViews, noWeb}},
	{pkg: "cmd/packaging", never: []ban{{"", "it is files and their tests"}}},
	{pkg: "app/internal/cli/*", may: []string{"all"}, never: []ban{noNode}},

	// The top floor, from above. No room may import it, because no row of a room has it.
	{pkg: "app/internal/node", may: []string{"all"}, never: []ban{noOperate}},
	{pkg: "app/internal/node/directories", may: []string{"all"}, never: []ban{noNode, noOperate}}, // the one thing that a node reads by itself
	{pkg: "app/internal/importer/ldapread/ldaptest", may: []string{"app/internal/pki"}},
	{pkg: "app/internal/node/*", may: []string{"all", "app/internal/node/views"}, never: []ban{noNode, noOperate, noIntake}},
	{pkg: "app/internal/ops/*", may: []string{"all"}, never: []ban{noNode}},
	{pkg: "app/internal/importer/convert/converttest", may: []string{"app/internal/importer/convert", "webfront/transfer"}},
	{pkg: "app/internal/importer/mgc/mgctest", may: []string{"app/internal/importer/convert", "app/internal/importer/lync"}},
	{pkg: "internal/wordcheck", pure: true},
	{pkg: "app/internal/importer/slackcount", may: []string{"internal/wordcheck", "internal/text/userinput"}, never: []ban{
		{"app/internal/importer/slack", independent}, {"app/internal/importer/convert", independent},
		{"internal/text/mrkdwn", independent}, {"internal/text/spans", independent},
	}},
	{pkg: "app/internal/importer/*", may: []string{"all"}, never: []ban{noNode, noOperate}},
	{pkg: "app/internal/ediscovery", may: []string{"all"}, never: []ban{noNode, noOperate, noIntake}},
	{pkg: "app/internal/backup", may: []string{"all"}, never: []ban{noNode, noOperate, noIntake}},
	{pkg: "app/internal/doctor", may: []string{"all"}, never: []ban{noNode, noOperate, noIntake}},
	{pkg: "app/internal/apiclient", may: []string{"all"}, never: []ban{noNode, noOperate, noIntake}},
	{pkg: "app/internal/*", may: []string{"all"}, never: []ban{noNode, noOperate, noIntake}},
	{pkg: "app/internal/datadir/*", may: []string{"all"}, never: []ban{noNode, noOperate, noIntake}},
	{pkg: "internal/text/sheet", may: []string{"internal/text/userinput"}},
	{pkg: "internal/text/userinput", may: []string{"log/event"}},
	{pkg: "internal/base/class"},
	{pkg: "internal/base/ldapconn", may: []string{"internal/base/class"}},
	{pkg: "internal/base/wait"},
	{pkg: "internal/base/heap"},
	{pkg: "internal/base/durable"},
	{pkg: "internal/base/retry"},
	{pkg: "internal/base/shortage"},
	{pkg: "internal/version"},
	{pkg: "internal/testutil/traits", may: []string{"log/event"}},
	{pkg: "internal/testutil/*"},
}

// impure maps packages of the standard library to the reason why a pure package must not import them.
var impure = map[string]string{
	"os": "the environment differs from node to node", "os/exec": "", "os/signal": "", "os/user": "", "path/filepath": "paths differ from node to node",
	"io/fs": "", "io/ioutil": "", "embed": "", "syscall": "", "runtime": "", "runtime/debug": "", "plugin": "", "unsafe": "",
	"net": "", "net/http": "", "net/netip": "", "net/url": "", "net/rpc": "", "net/mail": "", "net/textproto": "", "crypto/tls": "",
	"math/rand": "random draws are made before propose and stand in the event", "math/rand/v2": "the same", "crypto/rand": "the same",
	"log/slog": "a rule that logs has a side effect", "expvar": "", "testing": "", "context": "a decision is not cancelled half way",
	"sync": "one goroutine owns a state", "sync/atomic": "one goroutine owns a state",
}

// impureCalls maps functions of other packages to the reason why a pure package must not call them.
var impureCalls = map[string]string{
	"time.Now": "time enters once, in the sequencer", "time.Since": "the same", "time.Until": "the same", "time.Sleep": "", "time.After": "",
	"time.AfterFunc": "", "time.NewTimer": "", "time.NewTicker": "", "time.Tick": "", "time.Local": "the zone differs from node to node",
	"time.LoadLocation": "the zone table differs from node to node",
}
