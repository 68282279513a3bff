// Package bench measures the performance of the server. It prints each figure with its ratio to a baseline; the
// two are measured in alternating rounds of the same run. On a shared machine absolute figures have little meaning, but
// ratios are still valid:
//
//	parley-bench commit      how many posts a pool commits in a second; baseline: appending to a file with fdatasync
//	parley-bench posts       the same through HTTPS, with history, search and a feed; baseline: a server that only answers
//	parley-bench fanout      CPU time of the server for each delivered message; baseline: writing the same bytes to TCP connections
//	parley-bench signing     the same for clients that sign each message; baseline: clients that do not
//	parley-bench rejoin      time from kill -9 of a node until a post is accepted again, and until many clients have reconnected
//	parley-bench failover    how long posts wait when the leader pauses, dies or stays silent; baseline: no fault
//	parley-bench memory      memory for each idle client; baseline: a plain TCP connection
//	parley-bench stall       delivery times in a room in which some clients have stopped reading; baseline: a room without them
//	parley-bench compliance  how much compliance feeds slow down posts; time to verify and export a stored log
//	parley-bench backup      how much a backup slows down the node that sends it, while people post
//	parley-bench search      CPU time and size of the search index, and the time of searches; baseline: SQLite's FTS5
//	parley-bench newnode     time, memory and disk for a node that begins with an empty disk; baseline: the other nodes
//	parley-bench movein      the move from a generated Persistent Chat database while people post; baseline: reading its file, and no import
//	parley-bench ldap        time and CPU time of runs of a company's LDAP directory; baseline: only reading it
//	parley-bench files       time until a document is searchable; p99 of posts while earlier files are read
//	parley-bench all         all of these
//	parley-bench company     a day of Microsoft's user model on four nodes: waits, CPU time and memory; it has no baseline
//	parley-bench console     time for the requests of each page of the console, in that company; baseline: a request that reads nothing
//	parley-bench age         exports, rebuilds, restores and new nodes in an old pool; baseline: an earlier release
//	parley-bench peer        CPU time for sign-ins, returns and deliveries; baseline: Debian's ejabberd
//
// Servers whose CPU time or memory is measured run in a separate process: another instance of this program.
package bench

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime/pprof"
	"slices"
	"syscall"
	"time"

	"parley/app/internal/bench/age"
	"parley/projections/chat"
)

// Exit codes, the same as those of parley.
const (
	exitDone   = 0
	exitFailed = 1
	exitUsage  = 2
)

// options say how much to measure.
type options struct {
	rounds  int           // rounds of each side; the result is the median
	period  time.Duration // duration of a round of commit and of posts
	members int           // members of the room in fanout
	posts   int           // single posts, and bursts, in one round of fanout
	events  int           // events in the long log of rejoin and in that of backup
	// restarts of rejoin with each log. It is more than rounds, because a node waits a random time before an election.
	restarts int
	storm    int // clients that return at the same time
	idle     int // idle clients in memory
	readers  int // reading clients in stall's room
	stream   int // posts in a round of stall
	audited  int // compliance: events in the long log
	messages int // search: messages in the index
	history  int // newnode: messages in the pool
	moved    int // movein: messages in the old server
	scale    int // divides sizes that have no option; only for tests of this program

	policy bool // posts: compare with and without a content policy

	percent int           // company: size, in per cent of the model
	day     time.Duration // company: how long it is played
	rates   []float64     // company: multiples of the model's posts, a day for each
	kill    bool          // company: the leader is killed in one more day
	oneNode bool          // company: stand-ins replace all nodes but the first

	contacts int // company: of each SIP user, in a second run
	atOnce   int // company: people who sign in at the same time

	age age.Options

	text  string // search: file with a message in each line; empty: made-up messages
	dir   string // parent directory for data
	json  bool
	write string
	out   io.Writer
	log   io.Writer
}

type bench struct {
	name string
	run  func(context.Context, *options, *report) error
}

var benches = []bench{
	{"commit", commitBench}, {"posts", postsBench}, {"fanout", fanoutBench}, {"signing", signingBench},
	{"rejoin", rejoinBench}, {"memory", memoryBench}, {"stall", stallBench}, {"compliance", complianceBench},
	{"backup", backupBench}, {"search", searchBench}, {"newnode", newNodeBench}, {"movein", moveInBench},
	{"ldap", ldapBench}, {"failover", failoverBench}, {"files", filesBench},
}

// benchesNamed returns the benchmarks with these names, or all for "all". It returns none if a name is unknown.
func benchesNamed(names []string) (chosen []bench) {
	if slices.Equal(names, []string{"all"}) {
		return benches
	}
	for _, name := range names {
		index := slices.IndexFunc(benches, func(b bench) bool { return b.name == name })
		if index < 0 {
			return nil
		}
		chosen = append(chosen, benches[index])
	}
	return chosen
}

// Main runs the command line of this process and returns its exit code.
func Main() int {
	if os.Getenv(childEnv) != "" {
		return childMain()
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	return run(ctx, os.Args[1:], os.Stdout, os.Stderr)
}

const usage = `usage: parley-bench BENCHMARK [--short] [--json] [--write FILE] [options]

BENCHMARK is age, company, console, peer, or all. That runs the following, of which you can also name one or more:
commit posts fanout signing rejoin memory stall compliance backup search newnode movein ldap failover files

`

// run is main with its environment as arguments.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	o := &options{out: stdout, log: stderr, scale: 1}
	fs := flag.NewFlagSet("parley-bench", flag.ContinueOnError)
	fs.SetOutput(stderr)
	fs.Usage = func() { fmt.Fprint(stderr, usage); fs.PrintDefaults() }
	short := fs.Bool("short", false, "smaller sizes and shorter rounds: minutes instead of half an hour")
	fs.BoolVar(&o.json, "json", false, "print one JSON object per figure")
	fs.StringVar(&o.write, "write", "", "put the table into `FILE`, between its bench:begin and bench:end markers")
	fs.StringVar(&o.dir, "dir", "", "`directory` on the disk to measure, in which age keeps its pools for later runs; "+
		"a new one in the temporary directory otherwise")
	o.addAgeFlags(fs)
	profile := fs.String("cpuprofile", "", "write a CPU profile of this process to `FILE`; the servers that fanout, rejoin, memory and stall measure are other processes and not in it")
	fs.IntVar(&o.rounds, "rounds", 0, "rounds for each side of a comparison; use at least 3 for reliable figures")
	fs.DurationVar(&o.period, "period", 0, "duration of a round of commit and of posts")
	fs.IntVar(&o.members, "members", 0, "fanout: members of the room")
	fs.BoolVar(&o.policy, "policy", false, "posts: compare the pool with and without a large content policy")
	fs.IntVar(&o.posts, "posts", 0, "fanout: posts in a round")
	fs.IntVar(&o.events, "events", 0, "rejoin and backup: events in the long log")
	fs.IntVar(&o.storm, "storm", 0, "rejoin: clients that reconnect at the same time")
	fs.IntVar(&o.idle, "idle", 0, "memory: idle clients")
	fs.IntVar(&o.readers, "readers", 0, "stall: clients in the room that read")
	fs.IntVar(&o.stream, "stream", 0, "stall: posts in a round; about 500 fill the queue of a client that does not read")
	fs.IntVar(&o.audited, "audited", 0, "compliance: events in the long log")
	fs.IntVar(&o.messages, "messages", 0, "search: messages in the index")
	fs.IntVar(&o.history, "history", 0, "newnode: messages in the pool")
	fs.IntVar(&o.moved, "moved", 0, "movein: messages in the old server; the imports beside posts and with kills have a tenth")
	fs.StringVar(&o.text, "text", "",
		"search and movein: `FILE` with real text, a message in each line; made-up messages otherwise")
	fs.IntVar(&o.percent, "scale", 10, "company and console: size in `PERCENT` of the model, 1 to 100")
	fs.DurationVar(&o.day, "for", time.Minute,
		"company: how long its day is played; age: how long a node rests before its memory is read")
	o.rates = []float64{1}
	fs.Func("rate", "company: `MULTIPLES` of the model's posts, such as 1,4,8,0.5 (default 1). "+
		"The first is that of the day; each other one is played for a tenth of it. "+
		"A multiple other than 10 is skipped if the pool kept up with a higher one, "+
		"or fell behind at a lower one", o.setRates)
	fs.BoolVar(&o.kill, "kill", false, "company: in the end play half a day more, and kill the leader early in it")
	fs.BoolVar(&o.oneNode, "one-node", false,
		"company: run one real node with a quarter of the clients; stand-ins forward the commands of the other people")
	fs.IntVar(&o.contacts, "contacts", 0,
		"company: play it again with `N` contacts for each SIP user (the model has 80), and compare the processor time")
	fs.IntVar(&o.atOnce, "at-once", defaultAtOnce, "company: `N` people sign in at the same time")
	var names []string
	for rest := args; ; { // options may be before and after the name
		if err := fs.Parse(rest); errors.Is(err, flag.ErrHelp) {
			return exitDone
		} else if err != nil {
			return exitUsage
		}
		if fs.NArg() == 0 {
			break
		}
		names = append(names, fs.Arg(0))
		rest = fs.Args()[1:]
	}
	chosen := benchesNamed(names)
	if ofCompany := map[string]bench{"company": {"company", companyBench}, "console": {"console", consoleBench}}; len(names) == 1 && ofCompany[names[0]].run != nil {
		if o.percent < 1 || o.percent > 100 || o.day <= 0 || slices.Max(o.rates)*o.day.Hours() > mostHours {
			fmt.Fprintf(stderr, "parley-bench: --scale must be 1 to 100, and --for times --rate above 0 and at most %d hours\n", mostHours)
			return exitUsage
		}
		if o.contacts < 0 || o.contacts > chat.MaxContacts {
			fmt.Fprintf(stderr, "parley-bench: --contacts must be 0 to %d\n", chat.MaxContacts)
			return exitUsage
		}
		if o.atOnce < 1 {
			_, _ = fmt.Fprintln(stderr, "parley-bench: --at-once must be at least 1")
			return exitUsage
		}
		if o.oneNode && (o.kill || o.contacts > 0) {
			fmt.Fprintln(stderr, "parley-bench: --kill and --contacts need four real nodes; leave out --one-node")
			return exitUsage
		}
		chosen = []bench{ofCompany[names[0]]}
	}
	if slices.Equal(names, []string{"peer"}) {
		chosen = []bench{{"peer", peerBench}}
	}
	if slices.Equal(names, []string{"age"}) {
		o.age.Store, o.age.Rest, chosen = o.dir, o.day, []bench{{"age", ageBench}}
		if err := o.age.Check(); err != nil {
			fmt.Fprintln(stderr, "parley-bench:", err)
			return exitUsage
		}
	}
	if len(chosen) == 0 {
		fs.Usage()
		return exitUsage
	}
	o.defaults(*short)
	if *profile != "" {
		stop, err := profileTo(*profile)
		if err != nil {
			fmt.Fprintln(stderr, "parley-bench:", err)
			return exitFailed
		}
		defer stop()
	}
	if err := o.measure(ctx, chosen); err != nil {
		fmt.Fprintln(stderr, "parley-bench:", err)
		return exitFailed
	}
	return exitDone
}

// profileTo starts a CPU profile; stop ends it.
func profileTo(name string) (stop func(), err error) {
	f, err := os.Create(name)
	if err != nil {
		return nil, fmt.Errorf("profile: %w", err)
	}
	if err := pprof.StartCPUProfile(f); err != nil {
		return nil, errors.Join(fmt.Errorf("profile: %w", err), f.Close())
	}
	return func() { pprof.StopCPUProfile(); _ = f.Close() }, nil
}

func (o *options) defaults(short bool) {
	set := func(p *int, full, less int) {
		switch {
		case *p != 0:
		case short:
			*p = less
		default:
			*p = full
		}
	}
	set(&o.rounds, 5, 3)
	if o.restarts == 0 {
		o.restarts = 3 * o.rounds
	}
	if o.period == 0 {
		if o.period = 5 * time.Second; short {
			o.period = 2 * time.Second
		}
	}
	set(&o.members, 1000, 1000)
	set(&o.posts, 40, 10)
	set(&o.events, 1_000_000, 1_000_000)
	set(&o.storm, 1000, 300)
	set(&o.idle, 5000, 5000)
	set(&o.readers, 60, 60) // together with the stalled clients below the participant update limit, so that the room learns who leaves
	set(&o.stream, 800, 600)
	set(&o.audited, 1_000_000, 500_000)
	set(&o.history, 1_000_000, 200_000)
	set(&o.moved, 5_000_000, 200_000)
	set(&o.messages, 2_000_000, 200_000)
}

// measure runs the benches in a new directory and removes it afterwards.
func (o *options) measure(ctx context.Context, chosen []bench) (err error) {
	if o.write != "" { // check this before the long run, not after it
		if _, err := os.ReadFile(o.write); err != nil {
			return err
		}
	}
	dir, err := os.MkdirTemp(o.dir, "parley-bench-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	in := *o
	in.dir = dir
	r := &report{options: o}
	if where := fileSystem(dir); where == "tmpfs" {
		r.note("%s is in memory (tmpfs), where syncs cost nothing, so the ratios of commit have no meaning; use --dir", dir)
	}
	for _, b := range chosen {
		r.bench = b.name
		if err := b.run(ctx, &in, r); err != nil {
			return fmt.Errorf("%s: %w", b.name, err)
		}
	}
	return r.finish()
}

// progress reports progress to the user.
func (o *options) progress(format string, args ...any) {
	fmt.Fprintf(o.log, format+"\n", args...)
}
