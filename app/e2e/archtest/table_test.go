package archtest

// row says what a package may import, within the limits that direction_test.go sets for all. Paths are relative to the
// module. "x/*" means the direct subpackages of x, and "x/..." means x and everything below it.
type row struct {
	pkg   string   // a package follows its own row, or else the one with the longest pattern that matches
	may   []string // our packages that it may import directly, or "all"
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
	noChat  = ban{"projections/chat", "it must not know what a room is: it carries opaque bytes"}
	noViews = ban{"projections", "the log comes first: everything else is derived from it"}

	noNode     = ban{"app/internal/node", "only the programs assemble nodes"}
	noOps      = ban{"app/internal/ops", "operators run it against a pool, from outside"}
	noImporter = ban{"app/internal/importer", "what comes in is read outside and sent through the admin API"}
)

// testOnly are packages that no program contains. They are imported by tests, and siptest also by tools that act as a user.
var testOnly = map[string][]string{
	"internal/admission/admissiontest":          nil,
	"log/logtest":                               nil,
	"projections/projectionstest":               nil,
	"raftnode/sim":                              nil,
	"compliance/adaptertest":                    nil,
	"webfront/admin/admintest":                  nil,
	"webfront/files/s3/s3test":                  {},
	"internal/s3/s3test":                        nil,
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

// table says which packages may import which. It has a block for each top-level folder, from the bottom to the top.
var table = []row{
	{pkg: "log", may: []string{"log/event", "log/compaction", "log/guard", "log/readonly"}, libs: []string{pebble},
		never: []ban{noViews,
			{"raftnode", "the log knows records by index and nothing else of Raft, so that it outlives it"}}},
	{pkg: "log/blobs", never: []ban{{"", "it knows contents and not what they are: all of ours may import it"}}},
	{pkg: "log/compaction", libs: []string{pebble}, never: []ban{noViews, noRaft}},
	{pkg: "log/eraser", may: []string{"log", "log/event"}, never: []ban{noViews, noRaft}},
	{pkg: "log/event", pure: true, may: []string{"log/wire"}, libs: []string{protobuf, s2, norm, semver},
		never: []ban{{"", "the vocabulary is below everything: all of ours may import it"}}},
	{pkg: "log/guard", libs: []string{pebble}, never: []ban{noViews, noRaft}},
	{pkg: "log/logtest", may: []string{"log", "log/event"}, libs: []string{pebble}, never: []ban{noViews, noRaft}},
	{pkg: "log/readonly", libs: []string{pebble}, never: []ban{noViews, noRaft}},
	{pkg: "log/scrub", may: []string{"log", "log/event"}, never: []ban{noViews, noRaft}},
	{pkg: "log/wire", pure: true, poolsBuffers: true, libs: []string{protobuf},
		never: []ban{{"", "it knows how bytes stand and not what they mean: all of ours may import it"}}},

	{pkg: "projections", may: []string{"log", "log/event", "log/guard", "log/wire"}, libs: []string{pebble},
		never: []ban{noRaft, {"search", "an index is one projection of many"}}},
	{pkg: "projections/chat", pure: true,
		may: []string{"internal/text/roomxml", "log/event", "log/wire", "internal/text/spans",
			"projections/chat/...", "projections/internal/..."}, libs: []string{humanize, semver}},
	{pkg: "projections/chat/*", pure: true,
		may: []string{"log/event", "log/wire", "projections/chat/table", "projections/internal/people",
			"projections/chat/roles", "projections/internal/addresses"}, libs: []string{norm}},
	{pkg: "projections/chat/directory/*", pure: true,
		may: []string{"log/event", "log/wire", "projections/chat/table", "projections/chat/directory",
			"projections/chat/directory/dn", "projections/chat/directory/plan", "projections/internal/people"},
		never: []ban{{"projections/chat", "the rules ask it; it does not know the rules"}}},
	{pkg: "projections/chat/holds", pure: true,
		may: []string{"log/event", "log/wire", "projections/chat/table", "projections/chat/directory",
			"projections/internal/people"}},
	{pkg: "projections/chat/keys", pure: true, may: []string{"log/event", "log/wire", "projections/chat/table"},
		libs: []string{note}},
	{pkg: "projections/chat/match", pure: true,
		may: []string{"log/event", "internal/text/rtf", "internal/text/words"}, libs: []string{norm}},
	{pkg: "projections/chat/passwords", may: []string{"log/event", "log/wire"},
		libs: []string{"golang.org/x/crypto/md4", norm}},
	{pkg: "projections/chat/table", pure: true, poolsBuffers: true, may: []string{"log/event", "log/wire"},
		libs: []string{btree}},
	{pkg: "projections/files", may: []string{"projections", "projections/chat", "log/event", "log/wire"},
		never: []ban{noRaft,
			{"log/blobs", "what the log says of files does not depend on where their contents are"}}},
	{pkg: "projections/history", may: []string{"projections", "projections/chat", "log", "log/event", "log/wire"},
		never: []ban{noRaft, {"search", "history is text in room order; searching is another projection"}}},
	{pkg: "projections/internal/addresses", pure: true,
		may: []string{"internal/text/spans", "projections/chat/table", "log/event"}, libs: []string{norm}},
	{pkg: "projections/internal/people", pure: true,
		may: []string{"projections/chat/table", "log/event", "log/wire"}},
	{pkg: "projections/mentions",
		may: []string{"projections", "projections/chat", "projections/internal/addresses", "internal/text/spans",
			"log/event", "log/wire"}, never: []ban{noRaft}},
	{pkg: "projections/merkle", may: []string{"projections", "log/event"},
		never: []ban{noRaft, {bleve, "it is a projection over rows"},
			{"compliance", "proofs are made from the tree, not the other way round"}}},
	{pkg: "projections/notices", pure: true,
		may: []string{"projections/chat", "projections/chat/invites", "log/event"}},
	{pkg: "projections/projectionstest", may: []string{"projections", "projections/chat", "log", "log/event"},
		libs: []string{pebble}, never: []ban{noRaft}},
	{pkg: "projections/receipts", may: []string{"projections", "log/event", "log/wire"}, never: []ban{noRaft}},
	{pkg: "projections/snapshots", may: []string{"projections/chat", "log/event"},
		never: []ban{noRaft, {"compliance", "who needs a state of the past asks for it"}}},
	{pkg: "projections/state", may: []string{"projections", "projections/chat", "log", "log/event"},
		never: []ban{noRaft, {"search", "the state of rooms does not depend on an index"}}},

	{pkg: "raftnode", may: []string{"log", "log/event", "raftnode/suffrage"}, libs: []string{raft, raftBolt, bbolt},
		never: []ban{noChat, noViews}},
	{pkg: "raftnode/evidence", may: []string{"raftnode", "log", "log/event"}, libs: []string{raft},
		never: []ban{noChat, noViews}},
	{pkg: "raftnode/router", may: []string{"log/event"}, never: []ban{noChat}},
	{pkg: "raftnode/sequencer", may: []string{"log/event"},
		never: []ban{noChat, {raft, "it proposes through an interface, so that it is tested without a pool"}}},
	{pkg: "raftnode/sim", may: []string{"all"}, libs: []string{pebble, raft, raftBolt, bbolt}},
	{pkg: "raftnode/submit",
		may: []string{"raftnode", "raftnode/router", "raftnode/sequencer", "projections/chat", "log/event",
			"log/wire"}},
	{pkg: "raftnode/suffrage", pure: true, may: []string{"log/event"}},

	{pkg: "search",
		may: []string{"projections/chat/match", "internal/text/words", "projections", "log", "log/event",
			"log/wire"}, libs: []string{bleve, bbolt}, never: []ban{noRaft}},

	{pkg: "compliance",
		may: []string{"internal/auditindex", "projections", "projections/chat", "projections/chat/feeds",
			"projections/chat/named", "projections/receipts", "log", "log/event"},
		never: []ban{noRaft,
			{"compliance/lyncxml", "a feed knows adapters by their interface; the node chooses one"}}},
	{pkg: "compliance/*", may: []string{"compliance", "compliance/render", "log/event"},
		never: []ban{noRaft, {pebble, "its output is a pure function of what the feed hands it"}}},
	{pkg: "compliance/adaptertest", may: []string{"compliance", "projections/chat", "log/event"},
		never: []ban{noRaft}},
	{pkg: "compliance/proof",
		may: []string{"log/event", "compliance/proof/contents", "compliance/proof/internal/page",
			"compliance/proof/internal/wall"}, never: []ban{noRaft, noViews}},
	{pkg: "compliance/proof/contents", may: []string{"internal/text/rtf", "log/event"},
		never: []ban{noRaft, noViews,
			{"compliance/render", "a judge that shares code with the adapters shares their mistakes"}}},
	{pkg: "compliance/proof/internal/page", may: []string{"log/event", "compliance/proof/contents"},
		never: []ban{noRaft, noViews,
			{"html/template", "verifiers of all later versions must draw the same bytes"}}},
	{pkg: "compliance/proof/internal/wall", may: []string{"log/event"}, never: []ban{noRaft, noViews}},
	{pkg: "compliance/proof/witness", may: []string{"compliance/proof"}, never: []ban{noRaft, noViews}},
	{pkg: "compliance/render", may: []string{"compliance", "internal/text/rtf", "log/event"}, never: []ban{noRaft}},
	{pkg: "compliance/retention",
		may:   []string{"projections/chat", "projections/chat/holds", "projections/history", "log/event"},
		never: []ban{noRaft, {"compliance/render", "what goes does not depend on how it was archived"}}},

	{pkg: "internal/access/apart", pure: true,
		may: []string{"projections/chat", "projections/chat/roles", "log/event"}},
	{pkg: "internal/access/gate",
		may: []string{"internal/access/apart", "internal/text/words", "projections/chat", "projections/files",
			"projections/history", "log/event"}, never: []ban{noRaft}},
	{pkg: "internal/access/lockout", may: []string{"log/event"}},
	{pkg: "internal/access/logins",
		may: []string{"internal/base/ldapconn", "internal/access/lockout", "projections/chat",
			"projections/chat/passwords", "log/event"}},
	{pkg: "internal/access/signins", may: []string{"projections/chat", "log/event"}},
	{pkg: "internal/adminapi",
		may: []string{"internal/access/apart", "internal/answer", "internal/dump", "internal/objects",
			"internal/upgrade", "log/event", "projections/chat", "projections/chat/roles"}},
	{pkg: "internal/admission", may: []string{"projections/chat"}},
	{pkg: "internal/admission/admissiontest", may: []string{"internal/admission"}},
	{pkg: "app/internal/heap"},
	{pkg: "app/internal/importer/sheet", may: []string{"internal/text/userinput"}},
	{pkg: "internal/answer", may: []string{"internal/dump", "log/event", "projections/chat",
		"projections/chat/named"}, never: []ban{noRaft}},
	{pkg: "internal/auditindex",
		may:   []string{"projections", "projections/chat", "projections/chat/named", "log/event"},
		never: []ban{noRaft}},
	{pkg: "internal/base/*"},
	{pkg: "internal/base/ldapconn", may: []string{"internal/base/class"}},
	{pkg: "internal/delivery"},
	{pkg: "internal/destination", may: []string{"internal/s3"}, never: []ban{noRaft, noViews}},
	{pkg: "internal/disclosure",
		may: []string{"internal/auditindex", "compliance", "compliance/proof", "compliance/proof/contents",
			"compliance/render", "projections/chat", "log/event"}, never: []ban{noRaft}},
	{pkg: "internal/dump", may: []string{"internal/auditindex", "log/event", "projections/chat",
		"projections/chat/named", "projections/chat/roles"}, never: []ban{noRaft}},
	{pkg: "internal/erasure/traces",
		may: []string{"projections", "projections/chat", "projections/chat/match", "projections/history",
			"log/event", "log/wire"}, never: []ban{noRaft}},
	{pkg: "internal/httpd", may: []string{"internal/admission", "projections/chat", "internal/answer"}},
	{pkg: "internal/httpd/proxies"},
	{pkg: "internal/locked",
		may: []string{"internal/auditindex", "compliance", "compliance/proof", "projections/chat", "log/event",
			"internal/s3"}, never: []ban{noRaft}},
	{pkg: "internal/objects", may: []string{"compliance/retention", "internal/access/apart",
		"internal/erasure/traces", "log/event", "projections/chat", "projections/chat/directory",
		"projections/chat/holds", "projections/chat/passwords", "projections/chat/policy",
		"projections/chat/registry", "projections/chat/roles", "projections/history"}, never: []ban{noRaft}},
	{pkg: "internal/s3", libs: []string{awssdk + "/aws"},
		never: []ban{{"log", "a bucket has objects: what they are is known above it"}, noViews}},
	{pkg: "internal/s3/s3test", may: []string{"internal/s3"}, never: []ban{noRaft, noViews}},
	{pkg: "internal/testutil/*"},
	{pkg: "internal/testutil/traits", may: []string{"log/event"}},
	{pkg: "internal/text/filename", pure: true, libs: []string{norm}},
	{pkg: "internal/text/mrkdwn", pure: true, may: []string{"internal/text/spans", "log/event"},
		libs: []string{"github.com/kyokomi/emoji/v2"}},
	{pkg: "internal/text/plain", pure: true},
	{pkg: "internal/text/roomxml", pure: true},
	{pkg: "internal/text/rtf", pure: true,
		libs: []string{codePages, codePages + "/charmap", codePages + "/japanese", codePages + "/korean",
			codePages + "/simplifiedchinese", codePages + "/traditionalchinese", codePages + "/unicode"}},
	{pkg: "internal/text/sampletext"},
	{pkg: "internal/text/spans", pure: true, may: []string{"log/event"},
		libs: []string{norm, "github.com/yuin/goldmark"}},
	{pkg: "internal/text/userinput", may: []string{"log/event"}},
	{pkg: "internal/text/words", pure: true, libs: []string{bleve, norm, "github.com/blevesearch/segment"}},
	{pkg: "internal/threads", may: []string{"projections", "projections/chat", "log/event", "log/wire"},
		never: []ban{noRaft}},
	{pkg: "internal/upgrade", may: []string{"internal/auditindex", "log/event", "projections/chat"},
		never: []ban{noRaft}},
	{pkg: "internal/version"},
	{pkg: "internal/wiregen"},
	{pkg: "internal/walls",
		may: []string{"compliance/proof", "internal/auditindex", "log/event", "projections/chat",
			"projections/chat/directory", "projections/chat/roles", "internal/dump", "internal/objects"},
		never: []ban{noRaft}},
	{pkg: "internal/wordcheck", pure: true},

	{pkg: "sipfront",
		may: []string{"internal/access/apart", "internal/delivery", "internal/admission", "internal/access/gate",
			"internal/access/signins", "sipfront/blocks", "sipfront/commands", "sipfront/xccos", "sipfront/flow",
			"sipfront/udp", "sipfront/digest", "sipfront/signin", "sipfront/kerberos", "sipfront/internal/bodies",
			"sipfront/presence", "projections", "projections/chat", "projections/chat/passwords",
			"projections/chat/policy", "projections/history", "projections/notices", "projections/state",
			"log/event"}, libs: []string{sipgo},
		never: []ban{noRaft, {"search", "the backend finds rooms; the front only asks"},
			{"compliance", "archiving reads the log, not the wire"}}},
	{pkg: "sipfront/authheader", pure: true, never: []ban{{"", "headers are text"}}},
	{pkg: "sipfront/blocks",
		may: []string{"internal/access/apart", "sipfront/xccos", "sipfront/xccos/content", "projections/chat",
			"projections/chat/invites", "projections/history", "log/event"},
		never: []ban{{"sipfront/flow", "what a user is shown does not depend on the connection"}, noRaft}},
	{pkg: "sipfront/commands",
		may: []string{"internal/access/apart", "internal/access/gate", "sipfront/blocks", "sipfront/xccos",
			"sipfront/xccos/content", "projections/chat", "projections/chat/match", "projections/history",
			"log/event"},
		never: []ban{{"sipfront/flow", "what a command is answered does not depend on how it came"},
			{"search", "the pool finds rooms and messages; a command only asks"}, noRaft}},
	{pkg: "sipfront/digest", may: []string{"log/event", "sipfront/authheader"},
		never: []ban{{"sipfront/flow", "whether a password is right does not depend on how it came"}, noRaft}},
	{pkg: "sipfront/flow", libs: []string{sipgo},
		never: []ban{{"projections", "a flow carries messages and does not know what they say"}, noRaft}},
	{pkg: "sipfront/internal/bodies", never: []ban{{"", "a body is text, whoever has sent it"}}},
	{pkg: "sipfront/kerberos", never: []ban{{"", "a ticket is checked without knowing accounts or SIP"}}},
	{pkg: "sipfront/ntlm", never: []ban{{"", "a handshake of bytes: it knows neither SIP nor accounts"}}},
	{pkg: "sipfront/presence", pure: true,
		may: []string{"internal/access/apart", "internal/text/roomxml", "projections/chat", "log/event"}},
	{pkg: "sipfront/realclient",
		never: []ban{{"", "the judge from outside knows the program, the client and nothing of ours"}}},
	{pkg: "sipfront/signin",
		may: []string{"sipfront/digest", "sipfront/kerberos", "sipfront/ntlm", "sipfront/sipae", "sipfront/flow",
			"projections/chat/passwords", "log/event"}, never: []ban{noRaft}},
	{pkg: "sipfront/sipae", may: []string{"sipfront/authheader", "sipfront/flow"},
		never: []ban{{"projections", "it signs messages; who signs is known above it"}, noRaft}},
	{pkg: "sipfront/siptest", may: []string{"sipfront/xccos", "log/event"}, libs: []string{sipgo},
		never: []ban{{"sipfront/flow", "a judge that shares code with the server shares its mistakes"}, noRaft}},
	{pkg: "sipfront/udp", may: []string{"sipfront/flow"},
		never: []ban{{"projections", "a flow carries messages and does not know what they say"}, noRaft}},
	{pkg: "sipfront/xccos", pure: true,
		may: []string{"sipfront/xccos/xmltree", "sipfront/xccos/xmlcode", "projections/chat", "log/event"}},
	{pkg: "sipfront/xccos/content", pure: true, may: []string{"log/event"}},
	{pkg: "sipfront/xccos/xmlcode", pure: true, may: []string{"sipfront/xccos/xmltree"}},
	{pkg: "sipfront/xccos/xmltree", pure: true},

	{pkg: "webfront/*",
		may: []string{"log/wire", "log/blobs", "compliance/proof", "compliance/retention", "search", "log/event",
			"internal/...", "webfront/...", "projections/..."},
		never: []ban{noRaft, {pebble, "pages read projections, not rows"}}},
	{pkg: "webfront/admin/internal/*",
		may: []string{"compliance/proof", "compliance/retention", "search", "log/event", "internal/...", "webfront/...",
			"projections/..."},
		never: []ban{noRaft, {pebble, "pages read projections, not rows"}}},
	{pkg: "webfront/admin/admintest",
		may: []string{"internal/threads", "internal/auditindex", "internal/erasure/traces", "webfront/admin", "log",
			"log/event", "projections", "projections/chat", "projections/history"}, libs: []string{pebble},
		never: []ban{noRaft}},
	{pkg: "webfront/files",
		may: []string{"internal/destination", "internal/s3", "webfront/files/preview", "projections/chat",
			"projections/chat/policy", "projections/files", "log/blobs", "log/event"}, never: []ban{noRaft}},
	{pkg: "webfront/files/preview", may: []string{"log/event"}, never: []ban{noRaft, noViews}},
	{pkg: "webfront/files/s3/...", may: []string{"internal/s3/...", "webfront/files/s3"}},
	{pkg: "webfront/internal/*",
		may: []string{"log/wire", "log/blobs", "compliance/proof", "compliance/retention", "search", "log/event",
			"internal/...", "webfront/...", "projections/..."},
		never: []ban{noRaft, {pebble, "pages read projections, not rows"}}},
	{pkg: "webfront/internal/custodians",
		may: []string{"internal/auditindex", "log/event", "projections/chat", "projections/chat/directory",
			"projections/chat/holds", "internal/objects"}, never: []ban{noRaft}},
	{pkg: "webfront/internal/desk",
		may: []string{"internal/erasure/traces", "internal/auditindex", "internal/text/rtf", "internal/text/words",
			"log/event", "projections/chat", "internal/walls", "projections/chat/directory",
			"projections/chat/match", "projections/chat/roles", "projections/history", "search", "internal/dump",
			"internal/objects"}, never: []ban{noRaft}},
	{pkg: "webfront/internal/download", may: []string{"compliance/render", "internal/answer"}},
	{pkg: "webfront/internal/factors", may: []string{"log/event", "projections/chat", "projections/chat/passwords"},
		libs: []string{"github.com/go-webauthn/webauthn", "github.com/pquerna/otp", "github.com/boombuler/barcode"}},
	{pkg: "webfront/internal/hook", may: []string{"internal/text/userinput", "internal/text/mrkdwn"},
		libs: []string{codePages}},
	{pkg: "webfront/internal/hub",
		may: []string{"webfront/internal/presence", "internal/access/apart", "internal/delivery",
			"internal/text/spans", "log/event", "projections/chat", "projections/notices"},
		never: []ban{noRaft, {"encoding/json", "listeners encode, each on its own goroutine"}}},
	{pkg: "webfront/internal/notify",
		may: []string{"internal/text/spans", "internal/text/words", "log/event", "projections/chat",
			"webfront/internal/presence"}, libs: []string{"github.com/SherClockHolmes/webpush-go"},
		never: []ban{noRaft}},
	{pkg: "webfront/internal/presence", may: []string{"internal/access/apart", "log/event", "projections/chat"}},
	{pkg: "webfront/internal/tickets", may: []string{"log/event", "projections/chat"}},
	{pkg: "webfront/realbrowser", never: []ban{{"", "it knows the program and the pages, as a user does"}}},

	{pkg: "app", may: []string{"app/internal/cli", "compliance"}},
	{pkg: "app/bench", may: []string{"app/internal/bench"}},
	{pkg: "app/e2e/..."},
	{pkg: "app/internal/...", may: []string{"all"}, never: []ban{noNode, noOps, noImporter}},
	{pkg: "app/internal/bench", may: []string{"all"}, libs: []string{pebble, raft, raftBolt, bbolt, sipgo, bleve}},
	{pkg: "app/internal/bench/*", may: []string{"all"}, never: []ban{noNode}},
	{pkg: "app/internal/cli", may: []string{"all"}},
	{pkg: "app/internal/cli/*", may: []string{"all"}, never: []ban{noNode}},
	{pkg: "app/internal/importer/...", may: []string{"all"}, never: []ban{noNode, noOps}},
	{pkg: "app/internal/importer/convert/converttest",
		may: []string{"app/internal/importer/convert", "webfront/transfer"}},
	{pkg: "app/internal/importer/ldapread/ldaptest", may: []string{"app/internal/pki"}},
	{pkg: "app/internal/importer/mgc/mgctest",
		may: []string{"app/internal/importer/convert", "app/internal/importer/lync"}},
	{pkg: "app/internal/importer/slackcount", may: []string{"internal/wordcheck", "internal/text/userinput"},
		never: []ban{{"app/internal/importer/slack", independent}, {"app/internal/importer/convert", independent},
			{"internal/text/mrkdwn", independent}, {"internal/text/spans", independent}}},
	{pkg: "app/internal/node", may: []string{"all"}, never: []ban{noOps}},
	{pkg: "app/internal/node/...", may: []string{"all", "app/internal/node/views"},
		never: []ban{noNode, noOps, noImporter}},
	{pkg: "app/internal/node/directories", may: []string{"all"}, never: []ban{noNode, noOps}},
	{pkg: "app/internal/node/rates", pure: true, may: []string{"projections/chat", "log/event"}},
	{pkg: "app/internal/ops/...", may: []string{"all"}, never: []ban{noNode}},
	{pkg: "app/internal/syslog", may: []string{"compliance", "projections/chat/feeds", "log/event"},
		never: []ban{noRaft}},

	{pkg: "cmd/packaging", never: []ban{{"", "it is files and their tests"}}},
	{pkg: "cmd/parley", may: []string{"app"}},
	{pkg: "cmd/parley-bench", may: []string{"app/bench"}},
	{pkg: "cmd/parley-verify",
		may: []string{"internal/text/userinput", "log/event", "log/wire", "compliance/proof",
			"compliance/proof/witness"},
		never: []ban{{"log", "the auditor reads this program in an hour: it has no server code in it"}, noRaft,
			noViews}},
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
