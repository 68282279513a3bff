package archtest

// set describes packages by patterns, separated by white space. Our paths are relative to the module. "x/..." is x with
// everything below it, "..." is everything, and "*" is as in path.Match. "-x" excludes x. The last match decides.
type set string

// Each of these layers includes the one before.
const (
	base       set = "internal/base/... internal/text/... internal/version log/event log/wire"
	upToLog        = base + " log/..."
	upToState      = upToLog + " internal/rules/... projections/..."
	upToViews      = upToState + " internal/views/..."
	upToPast       = upToViews + " internal/past/..."
	upToShared     = upToPast + " search/... compliance/... internal/..."
)

// groups says what each group may import besides its own packages. Every package must be in a group.
var groups = map[set]set{
	"internal/base/...":  "",
	"internal/text/...":  base,
	"internal/rules/...": base,
	"log/...":            base,
	"raftnode/...":       upToLog,
	"projections/...":    upToState,
	"search/...":         upToState,
	"internal/views/...": upToState,
	"internal/past/...":  upToViews,

	"internal/storage/...": base,
	"compliance/...":       upToPast + " internal/storage/...",
	"internal/front/...":   upToViews,
	"internal/admin/...":   upToPast + " compliance/... internal/front/...",
	"internal/export/...":  upToPast + " compliance/... internal/storage/... internal/admin/...",

	"sipfront/...": upToViews + " internal/front/...",
	"webfront/...": upToShared,
	"app/...":      "... -cmd/...",
	"cmd/...":      "app app/bench",

	"internal/testutil/...": base,
	"internal/tools/...":    "",
	"internal/version":      "",
	module:                  "", // it only embeds the manual
}

// exceptions says what single packages may import beyond the rule of their group.
var exceptions = map[set]set{
	testOnly:                        "internal/testutil/...",
	"raftnode/submit raftnode/sim":  upToState,                               // they join Raft and the rules
	"internal/past/walls":           "compliance/proof internal/admin/...",   // its reports are for administrators
	"internal/storage/archivewatch": "projections/receipts compliance/proof", // it compares files with receipts
	"internal/storage/locked":       upToViews + " compliance/...",           // it stores a feed with its proofs
	"internal/front/answer":         "internal/admin/dump",                   // it knows the errors of queries
	"compliance":                    caseRules,                               // they say what a case leaves out
	verifier:                        verifierParts,
}

const (
	verifier      set = "cmd/parley-verify compliance/proof/... internal/export/proofcheck internal/export/pagecheck"
	verifierParts     = base + ` compliance/proof/... internal/rules/effect internal/export/regroup
		internal/export/verdict internal/export/culling internal/export/mentioned internal/export/proofcheck
		internal/export/guestlist internal/export/forwarded internal/export/versions internal/version`
	caseRules     = "internal/export/culling internal/export/omission"
	adapters  set = `compliance/* -compliance/adaptertest -compliance/proof -compliance/render
		-compliance/retention`
	nodeUsers set = "app/internal/node app/internal/cli app/internal/cli/server app/internal/bench"
)

// rule is about the imports of what by who.
type rule struct {
	who, what set
	why       string
}

// bans lists what packages must not depend on, not even through others of our packages.
var bans = []rule{
	{"log/event log/wire log/blobs", "log/... -log/wire", "they are below the log, so that all may import them"},
	{"app/internal/syslog", "raftnode/...", "a reader of the log must not know how it was ordered"},
	{"raftnode/sequencer raftnode/router", "raftnode raftnode/internal/store", "they are tested without a pool"},
	{"projections/...", "log/blobs", "what the log says of files does not depend on where their contents are"},
	{"projections/chat/*/...", "projections/chat", "the rules use their parts, which do not know the rules"},
	{"compliance compliance/retention", adapters + " compliance/render", "only the node chooses an archive format"},
	{adapters, adapters, "what archive formats share is in compliance/render or compliance/internal"},
	{"sipfront/...", "search/... compliance/...", "the SIP front only asks the pool; archives read the log"},
	{"sipfront/flow sipfront/udp sipfront/sipae", "projections/...",
		"transport and signatures know neither rooms nor accounts"},
	{"sipfront/commands sipfront/blocks sipfront/digest sipfront/internal/references", "sipfront/flow",
		"an answer does not depend on the connection"},
	{"sipfront/ntlm sipfront/kerberos sipfront/authheader sipfront/internal/bodies sipfront/internal/provisioning",
		"..." + without(base), "they handle bytes and text, and know neither connections nor accounts"},
	{"webfront/files/preview", "projections/...", "a preview depends only on its file"},

	{"app/internal/..." + without(nodeUsers), "app/internal/node", "only the programs assemble nodes"},
	{"app/internal/... -app/internal/ops/... -app/internal/cli/... -app/internal/bench/...", "app/internal/ops/...",
		"operators run it against a pool, from outside"},
	{`app/internal/... -app/internal/importer/... -app/internal/ops/... -app/internal/cli/... -app/internal/bench/...
		-app/internal/node -app/internal/node/directories`, "app/internal/importer/...",
		"what comes in is read outside the node and sent through the admin API"},
	{"app/internal/manual", "... -" + module + without(base), "anybody may read the manual, so it knows no pool"},

	{verifier, "..." + without(verifierParts), independent},
	{"internal/export/rsmf", "compliance/proof/...", independent},
	{"app/internal/importer/slackcount", "app/... internal/text/mrkdwn internal/text/spans", independent},
	{"sipfront/siptest", "sipfront/... -sipfront/xccos/...", independent},
	{"sipfront/realclient webfront/realbrowser", "..." + without(base), independent},
}

const independent = "a check that shares code with what it checks shares its mistakes"

// testOnly are the packages that only tests need.
const testOnly set = "internal/testutil/... raftnode/sim */*test */*/*test */*/*/*test */*/*/*/*test"

// actsAsUser are packages of testOnly that benchmarks and drills use too.
const actsAsUser set = "sipfront/siptest app/internal/importer/mgc/mgctest app/internal/importer/ldapread/ldaptest"

// guarded lists packages and libraries that only some may import directly.
var guarded = []rule{
	{testOnly, testOnly + " -net/http/httptest" + without(actsAsUser), "it is for tests"},
	{testOnly + " app/internal/bench/... app/internal/ops/... app/internal/cli", actsAsUser, "it is for tests"},
	{"webfront/admin/... app/internal/node/... app/internal/datadir/...", "webfront/admin",
		"clients of the admin API share only internal/admin/adminapi with its server"},
	{"log/... projections app/internal/backup/internal/corruption app/internal/bench/... " + testOnly,
		"github.com/cockroachdb/pebble/...",
		"the row layouts belong to the log and the projections store; everybody else reads through them"},
	{"raftnode/... -raftnode/sequencer -raftnode/router -raftnode/submit", "github.com/hashicorp/raft*/...",
		"only raftnode orders events; the log outlives the library"},
	{"raftnode/... search", "go.etcd.io/bbolt/...", "only raftnode keeps term and vote, and only search has an index"},
	{"search internal/text/words", "github.com/blevesearch/bleve/...", "only search knows its index"},
	{"sipfront sipfront/flow sipfront/siptest", "github.com/emiago/sipgo/...",
		"nobody behind the front knows how a client is connected"},
	{"internal/text/filetext/pdf", "github.com/klippa-app/go-pdfium/... github.com/tetratelabs/wazero/...",
		"there is one reader of PDF"},
	{"internal/front/filereader", "internal/text/filetext/pdf", "only a confined child process may run it"},
	{"internal/storage/s3", awsSDK + "/aws/...", "there is one client for buckets"},
	{"", awsSDK + "/... -" + awsSDK + "/aws/...", "it may look for servers and credentials that nobody has configured"},
	{"..." + without(verifier), "html/template", "verifiers of all later versions must draw the same bytes"},
	{"... -webfront/internal/hub", "encoding/json", "the hub's listeners encode, each on its own goroutine"},
}

const awsSDK = "github.com/aws/aws-sdk-go-v2"

// pure packages give the same result on every node. They use no clock, file, network, random source or goroutine, and
// import only each other and pureLibraries.
const pure set = `log/event log/wire internal/rules/... internal/export/wordcheck internal/front/access/apart
	internal/text/... -internal/text/jsonerror -internal/text/mailaddr -internal/text/sampletext
	-internal/text/termlist -internal/text/userinput -internal/text/addresslist -internal/text/sheet
	-internal/text/filetext/pdf -internal/text/filetext/...
	projections/chat/... -projections/chat/passwords projections/internal/... projections/notices
	raftnode/suffrage app/internal/node/rates
	sipfront/xccos/... sipfront/authheader sipfront/presence sipfront/internal/contacts sipfront/internal/fault
	sipfront/internal/provisioning`

// poolsBuffers are pure packages that keep scratch memory in a sync.Pool, which no result depends on.
const poolsBuffers set = "log/wire projections/*/table"

const pureLibraries set = `google.golang.org/protobuf/... github.com/klauspost/compress/s2 github.com/tidwall/btree
	golang.org/x/mod/semver golang.org/x/mod/sumdb/note golang.org/x/text/unicode/norm golang.org/x/text/encoding/...
	github.com/dustin/go-humanize github.com/coregx/ahocorasick github.com/mtibben/confusables
	github.com/kyokomi/emoji/v2 github.com/yuin/goldmark/... github.com/blevesearch/bleve/...
	github.com/blevesearch/segment golang.org/x/text/unicode/rangetable`

// impure maps packages and functions of the standard library to the reason why a pure package must not use them.
var impure = map[set]string{
	"os/... path/filepath io/fs io/ioutil embed syscall runtime/... plugin unsafe": "machines differ",

	"net/... crypto/tls":           "the network differs from node to node",
	"math/rand/... crypto/rand":    "random values are drawn beforehand, and stored in the event",
	"log/slog expvar testing":      "it has side effects",
	"context":                      "a decision is not cancelled half way",
	"sync/... sync.* -sync.Pool":   "one goroutine owns a state",
	"time.Local time.LoadLocation": "time zones differ from node to node",

	"time.Now time.Since time.Until time.Sleep time.After* time.New* time.Tick": "time enters once, in the sequencer",
}
