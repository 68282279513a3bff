package bench

import (
	"context"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"parley/internal/base/wait"
	"parley/log/event"
	"parley/projections/chat"
	"parley/raftnode/sequencer"
)

const (
	recordBytes  = 512
	patience     = 30 * time.Second // time limit for the first commit
	rawBatch     = 128
	burstPosts   = 4096
	visiblePosts = 50
	visiblePause = 40 * time.Millisecond // an idle pool: 25 posts a second
)

// commitBench compares committed posts with the limit of the disk: one writer that appends batches of 128 records of
// the same size to one file and syncs each batch.
func commitBench(ctx context.Context, o *options, r *report) error {
	texts := postTexts()
	one, three := series{}, series{}
	var cpu, syncs, bytes, burst, visible series
	var note string
	for i := range o.rounds {
		records, took, err := rawAppend(ctx, filepath.Join(o.dir, fmt.Sprintf("raw%d", i)), func(_ int, took time.Duration) bool { return took < o.period })
		if err != nil {
			return fmt.Errorf("raw append: %w", err)
		}
		raw := float64(records) / took.Seconds()
		o.progress("commit: round %d of %d: raw append %s records/s", i+1, o.rounds, number(raw))
		for _, n := range []int{1, 3} {
			m, err := commitRound(ctx, o, filepath.Join(o.dir, fmt.Sprintf("pool%d-%d", n, i)), n, texts)
			if err != nil {
				return fmt.Errorf("%d nodes: %w", n, err)
			}
			o.progress("commit: round %d of %d: %d nodes %s posts/s", i+1, o.rounds, n, number(m.perSecond))
			if n == 1 {
				one.add(m.perSecond, raw)
				cpu.add(us(m.cpu), 1e6*float64(runtime.GOMAXPROCS(0))/m.perSecond)
				continue
			}
			three.add(m.perSecond, raw)
			syncs.add(m.syncs, 1)
			bytes.add(m.bytes, 1)
			_, rawBurst, err := rawAppend(ctx, filepath.Join(o.dir, "burst"), func(records int, _ time.Duration) bool { return records < burstPosts })
			if err != nil {
				return err
			}
			burst.add(ms(m.burst), ms(rawBurst))
			visible.add(ms(m.visible), ms(m.ack))
			note = fmt.Sprintf("last round p50 %.1f ms, p99 %.1f ms", ms(m.p50), ms(m.p99))
		}
	}
	const against = "records/s appended and synced, 128 at a time"
	return errors.Join(
		r.add("1 node, 512 proposers", "posts/s", against, one, atLeast("ratio", 0.30), ""),
		r.add("1 node: processor time for each post, the proposers' included", "us", "us that all cores have for it", cpu, nil, ""),
		r.add("3 nodes on one machine, 512 proposers", "posts/s", against, three, atLeast("ratio", 0.10), note),
		r.add("syncs of the log for each commit, leader", "syncs", "sync, if no commits share one", syncs, atMost("value", 1.1), ""),
		r.add("bytes the log writes for each byte of events, a node", "bytes", "byte, uncompressed and written once", bytes, atMost("value", 2.0), ""),
		r.add("burst of 4,096 posts: last acknowledgement", "ms", "ms to append and sync the same", burst, atMost("value", 200), ""),
		r.add("follower sees a post after the leader's answer, p50", "ms", "ms to the leader's answer", visible, atMost("value", 5), ""),
	)
}

func us(d time.Duration) float64 { return float64(d) / float64(time.Microsecond) }

func ms(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

// rawAppend stores records durably with one writer, for as long as more says so.
func rawAppend(ctx context.Context, name string, more func(records int, took time.Duration) bool) (records int, took time.Duration, err error) {
	f, err := os.Create(name)
	if err != nil {
		return 0, 0, err
	}
	defer func() { err = errors.Join(err, f.Close(), os.Remove(name)) }()
	batch := make([]byte, rawBatch*recordBytes)
	fillRandom(batch, rand.New(rand.NewPCG(1, 1)))
	for start := time.Now(); more(records, took); records, took = records+rawBatch, time.Since(start) {
		if err := ctx.Err(); err != nil {
			return 0, 0, err
		}
		if _, err := f.Write(batch); err != nil {
			return 0, 0, err
		}
		if err := datasync(f); err != nil {
			return 0, 0, err
		}
	}
	return records, took, nil
}

func fillRandom(b []byte, r *rand.Rand) {
	for i := range b {
		b[i] = byte(r.Uint32())
	}
}

// postTexts returns texts for events of 512 bytes: about 80 bytes do not compress, the rest is like normal text.
func postTexts() []string {
	words := strings.Fields("the server is up again after the change and the order of the week looks fine to me but please " +
		"look at the numbers of yesterday before we talk to them about what comes next and when it should be done")
	r := rand.New(rand.NewPCG(3, 4))
	overhead := func(text string) int {
		d := event.Draft{Meta: event.Meta{By: userURI(100), Room: roomID(1), Node: "n1", Command: event.CommandID{1}},
			Event: &event.Posted{Endpoint: "bench", MessageID: 1 << 20, Text: text}}
		n, err := d.Size()
		if err != nil {
			panic(err) // cannot happen: the texts are constant
		}
		return n
	}
	out := make([]string, 1024)
	for i := range out {
		var noise [60]byte
		fillRandom(noise[:], r)
		text := base64.StdEncoding.EncodeToString(noise[:])
		for overhead(text) < recordBytes {
			text += " " + words[r.IntN(len(words))]
		}
		out[i] = text[:len(text)-(overhead(text)-recordBytes)]
	}
	return out
}

// measured is the result of one round with a pool.
type measured struct {
	perSecond float64
	cpu       time.Duration // CPU time for each post, including the proposers
	p50, p99  time.Duration
	syncs     float64 // syncs for each Raft entry on the leader
	bytes     float64 // bytes written for each byte of events, mean of the nodes
	burst     time.Duration
	ack       time.Duration // p50 of the answer time on an idle pool
	visible   time.Duration // p50 from the answer until all followers have the post
}

func commitRound(ctx context.Context, o *options, dir string, nodes int, texts []string) (out measured, err error) {
	p, err := openPool(ctx, dir, nodes)
	if err != nil {
		return out, err
	}
	defer func() { err = errors.Join(err, p.err(), p.close(), os.RemoveAll(dir)) }()
	m := p.leader()
	if m == nil {
		return out, errors.New("no leader")
	}
	if err := closedLoop(ctx, o, p, m, texts, &out); err != nil {
		return out, err
	}
	// Check that the leader detects retries: without that it would be faster, but not comparable with a real one.
	again := m.post(0, texts)
	for _, repeated := range []bool{false, true} {
		got, err := m.do(ctx, again)
		switch {
		case err != nil:
			return out, fmt.Errorf("post a message twice: %w", err)
		case got.Result.Duplicate && !repeated:
			return out, errors.New("the leader took a new post for a duplicate")
		case !got.Result.Duplicate && repeated:
			return out, errors.New("the leader did not recognise a post that was sent twice")
		}
	}
	if nodes == 1 {
		return out, nil
	}
	if out.burst, err = burst(ctx, m, texts); err != nil {
		return out, fmt.Errorf("burst: %w", err)
	}
	if err := visibility(ctx, o, p, m, texts, &out); err != nil {
		return out, fmt.Errorf("visibility: %w", err)
	}
	return out, nil
}

// commandID returns an identity for every post, like a client. The rules store it. Like the hashes of clients, it does not compress.
func commandID(n uint64) (id event.CommandID) {
	r := rand.NewPCG(n, n)
	binary.LittleEndian.PutUint64(id[:], r.Uint64())
	binary.LittleEndian.PutUint64(id[8:], r.Uint64())
	return id
}

var nextCommand atomic.Uint64

func (m *member) post(user int, texts []string) chat.Request { return m.poster(user, texts)() }

// poster creates the posts of a user. Their common parts are created only once, because in a real pool the clients
// run on other machines.
func (m *member) poster(user int, texts []string) func() chat.Request {
	o, room := m.origin(user), roomID(user%someRooms)
	return func() chat.Request {
		n := nextCommand.Add(1)
		r := chat.Request{Origin: o, Command: &chat.Post{Room: room, Text: texts[n%uint64(len(texts))]}}
		r.ID = commandID(n)
		return r
	}
}

// closedLoop runs 512 proposers. Each sends its next post when the last one is committed.
func closedLoop(ctx context.Context, o *options, p *pool, m *member, texts []string, out *measured) error {
	warm := min(o.period/4, 500*time.Millisecond)
	var counting, stop atomic.Bool
	var acked atomic.Int64
	lats := make([][]time.Duration, proposers)
	fails := make(chan error, proposers)
	var wg sync.WaitGroup
	for i := range proposers {
		wg.Go(func() {
			post, got := m.poster(i, texts), make(chan error, 1)
			done := func(_ sequencer.Outcome[chat.Result], err error) { got <- err }
			for !stop.Load() {
				at := time.Now()
				m.seq.Enqueue(post(), done)
				if err := <-got; err != nil {
					fails <- err
					return
				}
				if counting.Load() {
					acked.Add(1)
					lats[i] = append(lats[i], time.Since(at))
				}
			}
		})
	}
	err := wait.Sleep(ctx, warm)
	index, bytes, syncs := m.log.LastIndex(), p.bytes(), m.disk.syncs.Load()
	used := cpuTime()
	counting.Store(true)
	start := time.Now()
	err = errors.Join(err, wait.Sleep(ctx, o.period))
	// On a busy machine a short round is extended. The first acknowledgements may be for entries from before the round.
	for err == nil && (acked.Load() == 0 || m.log.LastIndex() == index) && time.Since(start) < patience {
		err = wait.Sleep(ctx, o.period)
	}
	took := time.Since(start)
	counting.Store(false)
	n := acked.Load()
	used = cpuTime() - used
	entries := m.log.LastIndex() - index
	syncs, bytes = m.disk.syncs.Load()-syncs, p.bytes()-bytes
	stop.Store(true)
	wg.Wait()
	select {
	case e := <-fails:
		err = errors.Join(err, e)
	default:
	}
	if err != nil {
		return err
	}
	all := slices.Concat(lats...)
	if n == 0 || entries == 0 {
		return errors.New("nothing was committed: the round is too short")
	}
	out.perSecond = float64(n) / took.Seconds()
	out.cpu = used / time.Duration(n)
	out.p50, out.p99 = percentile(all, 50), percentile(all, 99)
	out.syncs = float64(syncs) / float64(entries)
	out.bytes = float64(bytes) / float64(len(p.nodes)) / float64(n*recordBytes)
	return nil
}

func (p *pool) bytes() (n int64) {
	for _, m := range p.nodes {
		n += m.disk.bytes.Load()
	}
	return n
}

// burst submits 4,096 posts at once and returns the time until the last one is acknowledged.
func burst(ctx context.Context, m *member, texts []string) (time.Duration, error) {
	reqs := make([]chat.Request, burstPosts)
	for i := range reqs {
		reqs[i] = m.post(i%proposers, texts)
	}
	start := time.Now()
	err := m.doAll(ctx, reqs)
	return time.Since(start), err
}

// visibility sends single posts and measures when the other nodes have them.
func visibility(ctx context.Context, o *options, p *pool, m *member, texts []string, out *measured) error {
	var acks, seen []time.Duration
	for i := range max(visiblePosts/o.scale, 3) {
		start := time.Now()
		got, err := m.do(ctx, m.post(i, texts))
		if err != nil {
			return err
		}
		ack := time.Now()
		acks = append(acks, ack.Sub(start))
		followers := slices.DeleteFunc(slices.Clone(p.nodes), func(f *member) bool { return f == m })
		took := make([]time.Duration, len(followers))
		var waits errgroup.Group
		for k, f := range followers {
			waits.Go(func() error {
				err := f.log.WaitFor(ctx, got.Last)
				took[k] = time.Since(ack)
				return err
			})
		}
		if waits.Wait() != nil {
			return errors.New("a follower did not receive the post")
		}
		seen = append(seen, took...)
		if err := wait.Sleep(ctx, visiblePause); err != nil {
			return err
		}
	}
	out.ack, out.visible = percentile(acks, 50), percentile(seen, 50)
	return nil
}
