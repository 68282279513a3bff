// Package browser serves people who chat in a browser. It turns their HTTP requests into the same commands that SIP
// clients send. In the other direction, it streams the notices of package hub to each browser, as server-sent
// events that carry JSON.
//
// A browser is an endpoint, and its tabs share one session in each room that it has joined. The browser gets the
// messages of a room only while that session is open. The sessions are in the log, so this package stores nothing: when
// the process dies, the pool ends the sessions, and the browser joins its rooms again on the node to which it connects
// next. Any request may come to any node (nodes.go).
package browser

import (
	"context"
	"log/slog"
	"net/http"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/access/gate"
	"parley/internal/front/access/lockout"
	"parley/internal/front/access/logins"
	"parley/internal/front/access/signins"
	"parley/internal/front/admission"
	"parley/internal/front/answer"
	"parley/internal/front/filesearch"
	"parley/internal/front/httpd"
	"parley/internal/front/people"
	"parley/internal/text/filetext"
	"parley/internal/text/spans"
	"parley/internal/views/policycache"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/projections/history"
	"parley/search"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/browser/internal/signin"
	"parley/webfront/browser/internal/webhook"
	"parley/webfront/browser/view"
	"parley/webfront/files"
	"parley/webfront/files/preview"
	"parley/webfront/internal/hub"
	"parley/webfront/internal/topicfeeds"
	"parley/webfront/provider"
)

// Prefix begins the path of all requests.
const Prefix = "/chat/v1"

// Pool is the pool as this node sees it.
type Pool interface {
	// Submit gives a command to the leader, in the order of the calls. It calls done once, never from within Submit.
	Submit(r chat.Request, done func(chat.Outcome, error))
	// State returns the newest snapshot of this node.
	State() *chat.State
	// History returns the messages first..last of a room that are kept, oldest first. It waits until this node has them.
	History(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error)
	// FindMessages searches the messages of rooms that visible lets through, newest first. With a *gate.Incomplete it also
	// returns what it has found.
	FindMessages(ctx context.Context, q search.MessageQuery, visible func(event.RoomID) bool) ([]search.Hit, error)
}

// Config configures a Front.
type Config struct {
	Node      event.NodeID
	Pool      Pool
	Guard     *passwords.Guard // slows password guessing down, for all ways to sign in together
	Vault     *passwords.Vault // opens the stored passwords
	Logger    *slog.Logger
	SignIns   *signins.Recorder // records refused sign-ins; nil: nothing does
	Admission *admission.Queue  // lets posts go first; nil: nothing waits
	// Now is the pool's clock, by which sign-ins expire; nil: that of this machine.
	Now func() event.Time
	// Attempts and OtherAttempts keep wrong passwords from locking accounts: see logins.Directories. Both may be nil.
	Attempts      *lockout.Ledger
	OtherAttempts func(ctx context.Context, user event.UserID) []lockout.History
	// Trial says that the pool is a trial copy, which asks no directory.
	Trial bool
	// Unchallenged lets clients on this host sign in without a password. It is for the sandbox.
	Unchallenged bool
	Provider     *provider.Provider // another service through which users can sign in; nil: there is none
	// Tickets checks the token of HTTP Negotiate. It returns nothing for one without a Kerberos ticket, and errors that are for
	// users. nil: no tickets are taken.
	Tickets func(token []byte) (*logins.Ticket, error)
	// CreateAccounts creates an account for a user of the pool's domain who signs in through the provider and has none.
	CreateAccounts bool
	Files          *files.Service // nil: users cannot share files
	// ReadFile reads an upload that a content policy could block; nil: such uploads are refused.
	ReadFile func(ctx context.Context, content *os.File, extension string, urgent bool) (filetext.Result, error)
	Policies *policycache.Cache // the compiled content policies; nil: each upload compiles those that it needs
	Log      filesearch.Log     // has the texts of files; nil: no search looks into them
	// Mentions visits the messages that mention a user, up to Pool.State at least; nil: none are known.
	Mentions func(user event.Principal, visit func(event.RoomID, uint64) bool) error
	// Spans is mentions.Mentions.Spans, which knows the accounts of the past. nil: the room state is asked.
	Spans func(text string, by event.Principal, at event.Offset) ([]spans.Span, bool)
	// Peers returns the other nodes of the pool; nil: there are none.
	Peers func() []Peer
	// NoSIP reports whether no node of the pool listens for SIP clients; nil: one does.
	NoSIP func() bool
	// CutOff reports whether this node has had no leader for a while; nil: never.
	CutOff     func() bool
	PublicURL  string      // of the page, as https://HOST; empty: the one in each request
	OtherPools []OtherPool // that the page links to
	Metrics    *Metrics    // nil: nobody reads them
	DigestMD5  bool        // new passwords are also stored as MD5 hashes
	// Organisation is the name that the page shows; empty: the domain.
	Organisation string
	Push         *Push // nil: there is no Web Push

	Mail *Mail // nil: the pool sends no mail to its users
	// Picture returns the profile picture in the event at an offset; nil: none is served.
	Picture func(at event.Offset) ([]byte, error)
	// Reviews has the review queue; nil: messages cannot be reported.
	Reviews reviews.Source
	// AboutUnlogged returns a message that is in no history, without its text, or nil. It may be nil itself.
	AboutUnlogged func(ctx context.Context, room event.RoomID, id uint64) (*history.Message, error)
	// Console is the path of the console; empty: it has an address of its own, which the page does not reveal.
	Console string
	// ClientVersion is that of the web client which this node serves.
	ClientVersion string

	// SignInLifetime is how long a browser stays signed in; 0: 30 days.
	SignInLifetime time.Duration
	// Leads reports whether this node is the leader, which renews single sign-ons; nil: they are not renewed.
	Leads func() bool
	// Leader returns the other node that leads, without an address if it has none. It may be nil.
	Leader func() (Peer, bool)
	// Unreachable says that other nodes cannot call ServeSignOn. As the leader, this node then renews all sign-ins.
	Unreachable bool

	// Previous is a drained front with the same configuration, or nil. Its Jobs then serve the new front too,
	// and no waiting mail or push is lost. Call its Applied until the new front replaces it.
	Previous *Front

	// CheckLeaver refuses a person with a role whom a closed pool must not admit either. It may be nil.
	CheckLeaver func(*chat.State, event.Principal) error
}

// Front serves browsers.
type Front struct {
	*background

	cfg      Config
	handler  http.Handler
	routes   []string
	previews *preview.Maker
	viewings gate.Viewings
	hub      *hub.Hub
	beat     time.Duration // heartbeat, but for tests
	reader   *view.Reader
	auth     *signin.Service
	counter  *topicfeeds.Counter

	namesByAccount hourlyCounts

	memberCounts memberCounts
	people       people.Index
	drained      atomic.Bool // Drain has returned

	ignoredChannels sync.Map // the accounts that warnOfIgnoredChannel has named

	mu        panics.Mutex
	reporters map[event.Principal]*reporter
	devices   map[key]*device
	idle      map[*device]struct{}    // those without a stream
	streams   map[event.Principal]int // that are open
	closed    bool
}

// New returns a front. Applied must be called for each run of events from then on, and its Jobs must run,
// unless there is a Config.Previous.
func New(c Config) *Front {
	if c.Metrics == nil {
		c.Metrics = NewMetrics()
	}
	if c.Attempts == nil {
		c.Attempts = new(lockout.Ledger)
	}
	previous := c.Previous
	c.Previous = nil // so that it can be freed
	f := &Front{cfg: c, previews: preview.New(), hub: hub.New(c.Node, c.Pool.State, c.Admission.Busy), beat: heartbeat,
		devices: map[key]*device{}, idle: map[*device]struct{}{}, streams: map[event.Principal]int{}}
	f.counter = topicfeeds.NewCounter(c.Pool, c.Logger)
	f.hub.Followers = f.followers
	f.hub.ExpiredUpTo = func(room event.RoomID) event.Time { return gate.ExpiredUpTo(c.Pool, room) }
	f.viewings.Now = func() event.Time { return f.auth.Now() }
	if previous != nil {
		f.background = previous.background
	} else {
		f.background = newBackground(&c)
	}
	f.reader = &view.Reader{Pool: c.Pool, Mentions: c.Mentions, Spans: c.Spans, Logger: c.Logger, Now: time.Now,
		Reviews: c.Reviews, Names: people.NameWordsOf(c.Pool)}
	f.auth = f.newAuth()
	mux := &routes{ServeMux: http.NewServeMux()}
	for _, r := range []struct {
		method, path string
		handle       func(*call) error
	}{
		{"POST", uploadPath, (*call).upload},
		{"GET", "/files/{file}/{name}", inTurn(admission.Read, (*call).download)},
		{"GET", "/me", inTurn(admission.SignIn, (*call).me)},
		{"DELETE", "/session", (*call).signOut},
		{"GET", noticePath, (*call).showNotice},
		{"PUT", noticePath, inTurn(admission.SignIn, (*call).acceptNotice)},
		{"PATCH", "/me/preferences", (*call).setPreferences},
		{"PUT", "/me/sections/{id}", (*call).changeSection},
		{"PATCH", "/me/sections/{id}", (*call).changeSection},
		{"DELETE", "/me/sections/{id}", (*call).changeSection},
		{"PUT", "/me/topic-feeds/{id}", asSearch((*call).changeTopicFeed)},
		{"PATCH", "/me/topic-feeds/{id}", asSearch((*call).changeTopicFeed)},
		{"DELETE", "/me/topic-feeds/{id}", (*call).changeTopicFeed},
		{"POST", "/me/topic-feeds/{id}/seen", (*call).seeTopicFeed},
		{"POST", "/me/topic-matches", inTurn(admission.Read, (*call).readMatches)},
		{"POST", "/me/device-passwords", asFactorRequest(f.auth.IssueDevicePassword)},
		{"PUT", "/me/password", inTurn(admission.SignIn, (*call).changePassword)},
		{"GET", "/me/sign-ins", inTurn(admission.Read, (*call).signIns)},
		{"DELETE", "/me/sign-ins/{id}", (*call).endOwn},
		{"GET", "/me/factors", asFactorRequest(f.auth.ListFactors)},
		{"POST", "/me/factors/begin", inTurn(admission.SignIn, asFactorRequest(f.auth.BeginFactor))},
		{"POST", "/me/factors", inTurn(admission.SignIn, asFactorRequest(f.auth.AddFactor))},
		{"DELETE", "/me/factors/{id}", asFactorRequest(f.auth.RemoveFactor)},
		{"POST", "/me/factors/recovery-codes", inTurn(admission.SignIn, asFactorRequest(f.auth.RenewRecoveryCodes))},
		{"GET", "/me/push", (*call).pushKey},
		{"PUT", "/me/push", inTurn(admission.SignIn, (*call).subscribe)},
		{"DELETE", "/me/push", (*call).subscribe},
		{"GET", "/events", (*call).events},
		{"PUT", "/presence", (*call).observePresence},
		{"GET", "/messages", asSearch((*call).searchMessages)},
		{"GET", "/people", inTurn(admission.Search, (*call).people)},
		{"GET", "/directory", inTurn(admission.Search, (*call).listDirectory)},
		{"GET", "/people/{address}", (*call).showProfile},
		{"GET", "/people/{address}/picture", (*call).showPicture},
		{"PATCH", "/me/profile", (*call).setProfile},
		{"PUT", "/me/picture", inTurn(admission.Search, (*call).setPicture)},
		{"DELETE", "/me/picture", (*call).setPicture},
		{"PUT", "/me/presence", (*call).setAway},
		{"GET", "/mentions", asSearch((*call).listMentions)},
		{"GET", "/threads", asSearch((*call).listThreads)},
		{"POST", "/direct", (*call).openDirect},
		{"POST", "/catch-up", (*call).markRoomsAndThreads},
		{"POST", "/catch-up/undo", (*call).undoCatchUp},
		{"GET", "/categories", (*call).categories},
		{"GET", "/add-ins", (*call).listAddIns},
		{"GET", "/rooms", asRoomList((*call).findRooms)},
		{"POST", "/rooms", (*call).createRoom},
		{"GET", "/rooms/{room}", (*call).roomDetails},
		{"PATCH", "/rooms/{room}", (*call).changeRoom},
		{"POST", "/rooms/{room}/enter", inTurn(admission.Join, (*call).enterRoom)},
		{"POST", "/rooms/{room}/leave", (*call).leaveRoom},
		{"PUT", "/rooms/{room}/follow", (*call).follow},
		{"PUT", "/rooms/{room}/mark", (*call).setMark},
		{"GET", "/rooms/{room}/members", inTurn(admission.Search, (*call).members)},
		{"POST", "/rooms/{room}/members", (*call).addColleagues},
		{"PUT", "/rooms/{room}/read", (*call).markRead},
		{"GET", "/rooms/{room}/history", inTurn(admission.Read, (*call).readHistory)},
		{"GET", "/rooms/{room}/names", inTurn(admission.Search, (*call).suggestNames)},
		{"POST", "/rooms/{room}/posts", (*call).post},
		{"PUT", "/rooms/{room}/posts/{message}", (*call).correct},
		{"DELETE", "/rooms/{room}/posts/{message}", (*call).withdraw},
		{"GET", "/rooms/{room}/posts", inTurn(admission.Read, (*call).readSome)},
		{"GET", "/rooms/{room}/posts/{message}/thread", inTurn(admission.Read, (*call).readThread)},
		{"PUT", "/rooms/{room}/posts/{message}/thread", (*call).markThread},
		{"PUT", "/rooms/{room}/posts/{message}/reactions/{emoji}", (*call).react},
		{"DELETE", "/rooms/{room}/posts/{message}/reactions/{emoji}", (*call).react},
		{"POST", "/reports", (*call).report},
		{"PUT", "/rooms/{room}/pins/{message}", (*call).pin},
		{"DELETE", "/rooms/{room}/pins/{message}", (*call).pin},
	} {
		mux.HandleFunc(r.method+" "+Prefix+r.path, f.signedIn(r.handle))
	}
	f.botRoutes(mux)
	f.webhookRoutes(mux)
	f.signInRoutes(mux)
	f.routes = mux.patterns
	mux.HandleFunc(Prefix+"/", func(w http.ResponseWriter, r *http.Request) {
		f.fail(w, r, chat.Refuse(chat.CodeNotFound, "no such resource: %s %s", r.Method, r.URL.Path))
	})
	// Requests that another site makes a browser send are refused.
	origins := http.NewCrossOriginProtection()
	_ = origins.AddTrustedOrigin(c.PublicURL) // a proxy may change Host; an empty one is refused
	f.handler = origins.Handler(limitBodies(mux.ServeMux))
	f.newest.Store(f)
	return f
}

const maxBody = 256 << 10 // bytes, on every route but those of uploads

// uploadPath is the route whose bodies are limited by the pool's maximum for files.
const uploadPath = "/rooms/{room}/files/{key}"

// limitBodies limits the body of a request by the route that mux chooses for it.
func limitBodies(mux *http.ServeMux) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, route := mux.Handler(r); route != "POST "+Prefix+uploadPath && !slices.Contains(botUploads, route) {
			r.Body = http.MaxBytesReader(w, r.Body, maxBody)
		}
		mux.ServeHTTP(w, r)
	})
}

// routes is a mux that knows its patterns.
type routes struct {
	*http.ServeMux
	patterns []string
}

// HandleFunc adds a route.
func (m *routes) HandleFunc(pattern string, h func(http.ResponseWriter, *http.Request)) {
	m.patterns = append(m.patterns, pattern)
	m.ServeMux.HandleFunc(pattern, h)
}

// Routes returns the method and path of each route, as patterns of http.ServeMux.
func (f *Front) Routes() []string { return slices.Sorted(slices.Values(f.routes)) }

// ServeHTTP serves the paths that begin with Prefix, BotPrefix or WebhookPrefix.
func (f *Front) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	f.handler.ServeHTTP(httpd.SmallFrames(w, r), r)
}

func (f *Front) fail(w http.ResponseWriter, r *http.Request, err error) {
	if isWebhook(r) {
		webhook.Fail(w, r, f.cfg.Logger, commands.Plain(err))
		return
	}
	answer.Fail(w, r, f.cfg.Logger, commands.Plain(err))
}

// Applied tells the streams what a run of events means for them. before and after are the states before and after it. Call it
// for each run, in the order of the log; it only queues the run, and never waits.
func (f *Front) Applied(batch []event.Envelope, before, after *chat.State) {
	if !f.drained.Load() { // the hub reads projections, which a node without clients may close
		f.hub.Applied(batch, before, after)
	}
	if f.pusher != nil {
		f.pusher.Applied(batch, before, after)
	}
	if f.mailer != nil {
		f.mailer.Applied(batch, after)
	}
	f.commands.Applied()
}

// Settle returns when the streams have been handed what Applied has got so far, or when ctx ends.
func (f *Front) Settle(ctx context.Context) {
	select {
	case <-f.hub.Routed():
	case <-ctx.Done():
	}
}
