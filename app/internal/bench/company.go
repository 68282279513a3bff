package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"runtime"
	"runtime/metrics"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"parley/app/internal/bench/company"
	"parley/app/internal/pooldir"
	"parley/compliance"
	"parley/internal/base/wait"
	"parley/projections/chat"
)

const (
	companyNodes = company.Nodes
	companySeed  = 1
	mostHours    = 24 // of the model's rates in one run: each process of clients has all acts in memory
	// defaultAtOnce is so many people that they wait in the nodes' queues, and more would not sign in sooner.
	defaultAtOnce = 1500
	// Connections of one process, which may have 20,000 open files.
	nodeConnections  = 19_000
	crowdConnections = 10_000
	// GOMEMLIMIT of the processes in MiB, so that the full size fits a machine with 24 GiB.
	nodeMemory    = 2750
	clientsMemory = 7600 // of all crowds together
)

// day is a period that the company plays.
type day struct {
	Period time.Duration
	Rate   float64 // multiple of the model's posts
	name   string
	kill   bool
	within *target // for the time that it takes
}

func (o *options) setRates(list string) error {
	o.rates = nil
	for word := range strings.SplitSeq(list, ",") {
		rate, err := strconv.ParseFloat(strings.TrimSpace(word), 64)
		if err != nil || !(rate > 0) {
			return errors.New("give numbers above 0, with commas between them")
		}
		o.rates = append(o.rates, rate)
	}
	return nil
}

// firm is a company with the processes of its nodes and of its people's clients.
type firm struct {
	*options
	model         *company.Model
	plan          company.Plan
	pool          string // directory
	nodes, crowds []*process
	used          [companyNodes]answer // by processes of the nodes that were killed
	abort         context.CancelFunc   // kills the processes, also those that are still starting

	label    string        // begins the names of its figures
	spent    time.Duration // processor time of all nodes in the last phase
	took     time.Duration // that phase, by the clock
	times    nodeTimes
	notified int // changes of presence that SIP clients were told of
}

// newFirm returns a company whose SIP users have a number of contacts each.
func newFirm(o *options, contacts int) *firm {
	m := company.New(o.percent, companySeed)
	f := &firm{options: o, model: m, pool: filepath.Join(o.dir, "company")}
	f.plan = company.Plan{Percent: o.percent, Seed: companySeed, CA: filepath.Join(f.pool, pooldir.CAFile),
		Stay: m.Connected > (companyNodes-1)*nodeConnections, Parts: max(2, (m.Connected+crowdConnections-1)/crowdConnections)}
	f.plan.AtOnce = cmp.Or(o.atOnce, defaultAtOnce)
	if o.oneNode {
		m.OneNode, f.plan.StandInsOf, f.plan.Parts = true, f.pool, companyNodes-1
	}
	if contacts > 0 {
		f.plan.Contacts, f.label = contacts, fmt.Sprintf("with %d contacts, ", contacts)
	}
	return f
}

// run builds the company, signs its people in, and plays its day.
func (f *firm) run(ctx context.Context, r *report) error {
	defer f.end()
	if err := f.open(ctx, r, nil); err != nil {
		return err
	}
	return f.playDays(ctx, r)
}

// end kills the processes.
func (f *firm) end() {
	for _, p := range slices.Concat(f.crowds, f.nodes) {
		if p != nil {
			p.kill()
		}
	}
}

// open builds the company, and signs its people in. within is the target for the time of the sign-in, or nil.
func (f *firm) open(ctx context.Context, r *report, within *target) error {
	m := f.model
	if err := f.start(ctx); err != nil {
		return err
	}
	making := fmt.Sprintf("making %d accounts and %d rooms", m.Accounts, len(m.Rooms))
	if err := f.cost(r, making, nil, func() error { return f.furnish(ctx) }); err != nil {
		return err
	}
	f.times.making = f.spent
	_, err := f.phase(ctx, r, day{name: fmt.Sprintf("signing %d people in", m.Connected), within: within})
	f.times.signIn = f.spent
	return err
}

// playDays plays a day for each rate, and one in which the leader is killed if that is asked for.
func (f *firm) playDays(ctx context.Context, r *report) error {
	o := f.options
	if err := f.preferClients(); err != nil {
		return err
	}
	held, missed := 0.0, math.Inf(1)
	for i, rate := range o.rates {
		d := day{name: fmt.Sprintf("%v times the posts", rate), Period: o.day / 10, Rate: rate}
		if i == 0 {
			d.name, d.Period = "the day", o.day
		} else if rate != tenfold && (rate <= held || rate >= missed) {
			continue
		}
		switch holds, err := f.phase(ctx, r, d); {
		case err != nil:
			return err
		case holds:
			held = max(held, rate)
		default:
			missed = min(missed, rate)
		}
		if i == 0 {
			f.times.day = f.spent
		}
	}
	if !o.kill {
		return nil
	}
	_, err := f.phase(ctx, r, day{name: "a killed leader", Period: o.day / 2, Rate: o.rates[0], kill: true})
	return err
}

// phase plays a day, or signs the people in if it has no period. It reports, and returns whether the waits met their targets.
func (f *firm) phase(ctx context.Context, r *report, d day) (holds bool, err error) {
	var killed time.Time
	if err := f.cost(r, d.name, d.within, func() (err error) {
		if d.Period == 0 {
			_, err = orderAll(f.crowds, order{Do: "company enter"})
		} else {
			killed, err = f.play(ctx, d)
		}
		if err == nil {
			_, err = orderAll(f.crowds, order{Do: "company presence"})
		}
		return err
	}); err != nil {
		return false, err
	}
	return f.sumUp(r, d, killed)
}

// start starts the nodes, and the processes for the clients.
func (f *firm) start(ctx context.Context) error {
	if err := newPool(f.pool, companyNodes); err != nil {
		return err
	}
	pool, err := pooldir.Open(f.pool)
	if err != nil {
		return err
	}
	running := pool.Nodes
	if f.oneNode {
		running = running[:1]
	}
	for _, n := range running {
		cfg, err := n.Load(nil)
		if err != nil {
			return err
		}
		f.plan.Nodes = append(f.plan.Nodes, company.Node{SIPS: cfg.Listen.SIPS, HTTPS: cfg.Listen.HTTPS})
	}
	f.nodes, f.crowds = make([]*process, len(running)), make([]*process, f.plan.Parts)
	ctx, f.abort = context.WithCancel(ctx)
	return together(len(f.nodes)+len(f.crowds), func(i int) (err error) { // stand-ins are founders of the pool too
		if i < len(f.nodes) {
			err = f.startNode(ctx, i)
		} else {
			err = f.startCrowd(ctx, i-len(f.nodes))
		}
		if err != nil { // the others would wait for it
			f.abort()
		}
		return err
	})
}

func (f *firm) startNode(ctx context.Context, i int) (err error) {
	cfg := childConfig{Dir: f.pool, Node: i, Passwords: true, Feed: true, StandIns: f.oneNode, Memory: nodeMemory}
	if f.nodes[i], err = spawn(ctx, cfg, f.log); err == nil {
		f.progress("company: profiles of n%d are at http://%s/debug/pprof/", i+1, f.nodes[i].hello.Ops)
	}
	return err
}

func (f *firm) startCrowd(ctx context.Context, i int) (err error) {
	plan := f.plan
	plan.Part = i
	memory := min(clientsMemory/plan.Parts, f.model.Connected/plan.Parts/5+100) // 200 KiB a person are plenty
	if f.crowds[i], err = spawn(ctx, childConfig{Crowd: &plan, Memory: memory}, f.log); err == nil {
		f.progress("company: profiles of crowd %d are at http://%s/debug/pprof/", i+1, f.crowds[i].hello.Ops)
	}
	return err
}

// preferClients gives the clients the processors before the nodes. Real clients have processors of their own, and do
// not wait for each other. A few clients never do, and then the nodes need not suffer from other programs.
func (f *firm) preferClients() error {
	const few = 1000
	if f.model.Connected <= few {
		return nil
	}
	_, err := orderAll(f.nodes, order{Do: "company yield"})
	return err
}

// furnish makes the company, and waits for the feed: its people do not come while it is being imported.
func (f *firm) furnish(ctx context.Context) error {
	if _, err := f.nodes[0].do(order{Do: "company make", N: f.percent, Contacts: f.plan.Contacts}); err != nil {
		return err
	}
	_, err := orderAll(f.nodes, order{Do: "company see"})
	for _, n := range f.nodes {
		for lag := math.Inf(1); err == nil && lag > compliance.DefaultMaxEvents; {
			if lag, err = n.metric(ctx, feedLag); err == nil {
				err = wait.Moment(ctx)
			}
		}
	}
	return err
}

// play plays the day, and returns when the leader was killed in it, if it was.
func (f *firm) play(ctx context.Context, d day) (killed time.Time, err error) {
	if _, err := orderAll(f.crowds, order{Do: "company prepare", Day: d}); err != nil {
		return killed, err
	}
	from := time.Now().Add(100 * time.Millisecond) // when all crowds have the order
	err = together(2, func(i int) (err error) {
		if i == 0 {
			_, err = orderAll(f.crowds, order{Do: "company play", At: from})
		} else if d.kill {
			if err = wait.Sleep(ctx, time.Until(from.Add(d.Period/10))); err == nil {
				killed, err = f.killLeader(ctx)
			}
		}
		return err
	})
	if err == nil && d.kill { // the day may have ended before the people of that node noticed it
		_, err = orderAll(f.crowds, order{Do: "company rest"})
	}
	return killed, err
}

// killLeader kills the leader, or n1 while there is none. It starts the node again only if the others have no room for its people.
func (f *firm) killLeader(ctx context.Context) (time.Time, error) {
	all, err := orderAll(f.nodes, order{Do: "company status"})
	if err != nil {
		return time.Time{}, err
	}
	i := max(0, slices.IndexFunc(all, func(a answer) bool { return a.Leads }))
	f.progress("company: n%d is killed", i+1)
	at := time.Now()
	f.nodes[i].kill()
	f.nodes[i], f.used[i] = nil, all[i]
	if f.plan.Stay {
		if err = f.startNode(ctx, i); err == nil {
			err = f.preferClients()
		}
	}
	return at, err
}

// status returns what each node has used, and then each crowd.
func (f *firm) status() ([]answer, error) {
	all, err := orderAll(slices.Concat(f.nodes, f.crowds), order{Do: "company status"})
	for i, before := range f.used[:len(f.nodes)] {
		all[i].CPU, all[i].Peak = all[i].CPU+before.CPU, max(all[i].Peak, before.Peak)
	}
	return all, err
}

// cost runs a phase, and reports its time and that of the processors.
func (f *firm) cost(r *report, name string, within *target, do func() error) error {
	name, f.spent = f.label+name, 0
	f.progress("company: %s", name)
	before, err := f.status()
	if err != nil {
		return err
	}
	began := time.Now()
	if err := do(); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	f.took = time.Since(began)
	errs := []error{r.state(name, f.took.Seconds(), "s", within)}
	after, err := f.status()
	term := func(all []answer) uint64 {
		return slices.MaxFunc(all, func(a, b answer) int { return cmp.Compare(a.Term, b.Term) }).Term
	}
	errs = append(errs, r.state(name+": elections", float64(term(after)-term(before)), "", nil))
	var clients time.Duration
	for i := range after {
		if used := after[i].CPU - before[i].CPU; i >= len(f.nodes) {
			clients += used
		} else {
			f.spent += used
			errs = append(errs, r.state(fmt.Sprintf("%s: processor time of n%d", name, i+1), used.Seconds(), "s", nil))
		}
	}
	return errors.Join(append(errs, err, r.state(name+": processor time of the clients", clients.Seconds(), "s", nil))...)
}

// sumUp checks the deliveries, and reports waits and memory.
func (f *firm) sumUp(r *report, d day, killed time.Time) (holds bool, err error) {
	answers, err := orderAll(f.crowds, order{Do: "company tally"})
	if err != nil {
		return false, err
	}
	var parts []*company.Tally
	for _, a := range answers {
		parts = append(parts, a.Tally)
	}
	day := f.model.Day(d.Period, d.Rate)
	t, err := f.model.Sum(day, parts)
	if err != nil {
		return false, err
	}
	var errs []error
	state := func(name string, v float64, unit string, t *target) {
		errs = append(errs, r.state(f.label+d.name+": "+name, v, unit, t))
	}
	targets := f.targetsOf(d)
	state("cores that the nodes use", f.spent.Seconds()/f.took.Seconds(), "", targets.cores)
	holds = true
	spread := func(name string, waits []time.Duration, p99 *target) {
		if len(waits) > 0 {
			state(name+", p50", percentile(waits, 50).Seconds()*1000, "ms", nil)
			ms := percentile(waits, 99).Seconds() * 1000
			state(name+", p99", ms, "ms", p99)
			holds = holds && (p99 == nil || ms <= p99.than)
		}
	}
	bySize, deliveries, longest := map[company.Size][]time.Duration{}, 0, time.Duration(0)
	for n, post := range t.Posts {
		deliveries += post.Readers
		if took, ok := post.Wait(); ok {
			size := f.model.Rooms[day[n].Room].Size
			if bySize[size] = append(bySize[size], took); d.kill && post.Last > killed.UnixNano() {
				longest = max(longest, took)
			}
		}
	}
	if deliveries > 0 {
		state("deliveries, none lost, doubled or out of order", float64(deliveries), "messages", nil)
	}
	for size, p99 := range []*target{company.Small: targets.smallRooms, company.Large: targets.largeRooms} {
		spread(fmt.Sprintf("from post to last reader, %v rooms", company.Size(size)), bySize[company.Size(size)], p99)
	}
	for _, step := range []company.Step{company.SignIn, company.Join, company.History, company.Searching} {
		spread(string(step), t.Waits[step], nil)
	}
	if f.notified += t.Notified; f.plan.Contacts > 0 {
		state("changes of presence that arrived; every list is right", float64(t.Notified), "changes", nil)
	}
	state("refused because the pool was busy", float64(t.Refused), "requests", nil)
	state("lost by their clients", float64(t.Dropped), "connections", nil)
	holds = holds && t.Dropped == 0
	if d.kill {
		state("longest wait of the others, from post to last reader", longest.Seconds()*1000, "ms", atMost("value", 2000))
		state("all are back", time.Unix(0, t.Back).Sub(killed).Seconds(), "s", targets.allBack)
	}
	all, err := f.status()
	var clients int64
	for i, a := range all {
		if i >= len(f.nodes) {
			clients += a.Peak
		} else {
			state(fmt.Sprintf("peak memory of n%d", i+1), float64(a.Peak)/(1<<20), "MiB", atMost("value", 3<<10))
			inUse := float64(a.Live+a.Stack) / (1 << 20)
			state(fmt.Sprintf("heap and stacks in use on n%d", i+1), inUse, "MiB", targets.heap)
		}
	}
	state("peak memory of the clients", float64(clients)/(1<<20), "MiB", nil)
	return holds, errors.Join(append(errs, err)...)
}

// orderAll gives an order to several processes at once. Those that are nil answer nothing.
func orderAll(all []*process, o order) ([]answer, error) {
	answers := make([]answer, len(all))
	return answers, together(len(all), func(i int) (err error) {
		if all[i] != nil {
			answers[i], err = all[i].do(o)
		}
		return err
	})
}

// together calls f for 0 to n-1, all at once.
func together(n int, f func(i int) error) error {
	errs := make([]error, n)
	var wg sync.WaitGroup
	for i := range n {
		wg.Go(func() { errs[i] = f(i) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

// companyWork obeys an order of companyBench in a child.
func (c *child) companyWork(ctx context.Context, work string, o order, a *answer) (err error) {
	switch work {
	case "make":
		return c.makeCompany(ctx, o.N, o.Contacts)
	case "talk":
		return c.talk(ctx, o.N)
	case "see": // this node must know the company before its people come
		r := chat.Request{Origin: chat.Origin{By: company.User(0), Endpoint: "bench", Trusted: true},
			Command: &chat.ReadHistory{Room: company.RoomID(0), Last: 1}}
		return insist(ctx, func() error { _, err := c.node.Do(ctx, r); return err })
	case "status":
		if c.node != nil {
			a.Leads, a.Term = c.node.Leader() == c.settings.Node, c.node.Term()
		}
		live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
		metrics.Read(live)
		a.Live = live[0].Value.Uint64()
		a.Peak, err = processStatus("VmHWM:")
		return err
	case "yield":
		return lowerPriority()
	case "enter":
		return c.crowd.Enter(ctx)
	case "prepare":
		c.crowd.Prepare(o.Day.Period, o.Day.Rate)
		runtime.GC() // so that the clients are not held up during the day
		return nil
	case "play":
		return c.crowd.Play(ctx, o.At)
	case "rest":
		return c.crowd.Rest(ctx)
	case "presence":
		return c.crowd.AwaitPresence(ctx)
	case "tally":
		a.Tally = c.crowd.Tally()
		return nil
	}
	return fmt.Errorf("unknown work %q", work)
}

func (c *child) makeCompany(ctx context.Context, percent, contacts int) error {
	var reqs []chat.Request
	model := company.New(percent, companySeed)
	for i, cmd := range model.Commands() {
		r := chat.Request{Origin: trusted, Command: cmd}
		r.ID = chat.HashID("company", strconv.Itoa(i))
		reqs = append(reqs, r)
	}
	if err := giveSecrets(&c.settings, reqs, company.Password); err != nil {
		return err
	}
	for i, r := range model.ContactLists(contacts) {
		r.ID = chat.HashID("contacts", strconv.Itoa(i))
		reqs = append(reqs, r)
	}
	for part := range slices.Chunk(reqs, 1024) {
		if err := insist(ctx, func() error { return c.submit(part) }); err != nil {
			return err
		}
	}
	return nil
}

// insist repeats f while the pool is not available, for some minutes: on a busy machine the leader can change at any time.
func insist(ctx context.Context, f func() error) error {
	for late := time.Now().Add(3 * time.Minute); ; {
		if err := f(); !errors.Is(err, chat.ErrUnavailable) || time.Now().After(late) || wait.Sleep(ctx, 200*time.Millisecond) != nil {
			return err
		}
	}
}
