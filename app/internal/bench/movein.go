package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/google/uuid"

	"parley/app/internal/apiclient"
	"parley/app/internal/importer/convert"
	"parley/app/internal/importer/exportfile"
	"parley/app/internal/importer/mgc"
	"parley/app/internal/importer/mgc/mgctest"
	"parley/internal/base/wait"
	"parley/internal/export/exportformat"
)

// The old server, and how often a move is interrupted.
const (
	oldUsers = 2000
	oldRooms = 300
	kills    = 5
)

// moveInBench converts a generated database of Persistent Chat and imports it. It imports a smaller one while people post, and
// again into a node that it kills. It fails unless each message is in the pool once.
func moveInBench(ctx context.Context, o *options, r *report) error {
	var text func() string
	if o.text != "" {
		var err error
		if text, err = texts(o.text, r, o.moved); err != nil {
			return err
		}
	}
	old, err := oldServer(ctx, o, "whole", o.moved, text)
	if err != nil {
		return err
	}
	moved, err := moveIn(ctx, o, old, false)
	if err = errors.Join(err, os.Remove(old.file)); err != nil {
		return err
	}
	small, err := oldServer(ctx, o, "tenth", max(o.moved/10, min(o.moved, 20_000)), text)
	if err != nil {
		return err
	}
	beside, err := moveIn(ctx, o, small, true)
	if err != nil {
		return err
	}
	o.progress("movein: importing %d messages, killed %d times", small.messages, kills)
	once, err := killedMove(ctx, o, small)
	if err != nil {
		return err
	}
	var errs []error
	add := func(name, unit, against string, value, baseline float64, t *target) {
		errs = append(errs, r.add(name, unit, against, series{value: []float64{value}, baseline: []float64{baseline}}, t, ""))
	}
	rate := func(d time.Duration) float64 { return float64(old.messages) / d.Seconds() }
	mib := func(a answer) float64 { return float64(max(a.Peak, 1)) / (1 << 20) }
	const reading = "messages/s to read the converted file"
	add(fmt.Sprintf("converting %d messages", old.messages), "messages/s", reading, rate(old.converted.Took), rate(old.read), atLeast("value", 20_000))
	add("the same: peak memory", "MiB", "MiB of dump", mib(old.converted), float64(old.bytes)/(1<<20), atMost("value", 512))
	add("importing them: sent, checked, committed and read back", "messages/s", reading, rate(moved.took), rate(old.read), atLeast("value", 20_000))
	add("the same: peak memory of the node", "MiB", "MiB before", mib(moved.after), mib(moved.before), atMost("value", 512))
	add("the same until the index has them", "messages for a second of the node's CPU", reading,
		rate(moved.indexed.CPU-moved.before.CPU), rate(old.read), atLeast("value", 7500))
	add(fmt.Sprintf("importing %d while people post %d times a second", small.messages, talkRate), "messages/s", "messages/s while nobody posts",
		float64(small.messages)/beside.took.Seconds(), rate(moved.took), atLeast("value", 20_000))
	add("a post meanwhile: median", "ms", "ms before", ms(percentile(beside.with.waits, 50)), ms(percentile(beside.without.waits, 50)), atMost("ratio", 2))
	add("the same: p99", "ms", "ms before", ms(percentile(beside.with.waits, 99)), ms(percentile(beside.without.waits, 99)), nil)
	add(fmt.Sprintf("an import that is killed %d times and repeated", kills), "messages in the pool", "in the source", float64(once), float64(small.messages), nil)
	return errors.Join(errs...)
}

// dump is a generated database that has been converted.
type dump struct {
	file      string
	messages  int
	bytes     int64
	converted answer
	read      time.Duration // to parse the file
}

func oldServer(ctx context.Context, o *options, name string, messages int, text func() string) (d dump, err error) {
	dir := filepath.Join(o.dir, name)
	o.progress("movein: generating and converting %d messages", messages)
	size := mgctest.Size{Seed: 1, Users: oldUsers / o.scale, Rooms: oldRooms / o.scale, Messages: messages, Text: text}
	if err := mgctest.Write(dir, size); err != nil {
		return d, err
	}
	command, err := spawn(ctx, childConfig{}, o.log)
	if err != nil {
		return d, err
	}
	defer command.kill()
	done, err := command.do(order{Do: "convert", Dir: dir})
	if err != nil {
		return d, err
	}
	if d.converted, err = command.do(order{Do: "company status"}); err != nil {
		return d, err
	}
	d.file, d.bytes, d.converted.Took = convertedFile(dir), dirBytes(dir), done.Took
	f, err := os.Open(d.file)
	if err != nil {
		return d, err
	}
	defer f.Close() //nolint:errcheck // it was only read
	began := time.Now()
	rows, err := exportformat.NewReader(f)
	for err == nil {
		_, err = rows.Next()
	}
	if !errors.Is(err, io.EOF) {
		return d, err
	}
	d.messages, d.read = rows.Counts[exportformat.RowMessage], time.Since(began)
	return d, os.RemoveAll(dir)
}

func convertedFile(dir string) string { return dir + ".jsonl" }

func convertDump(ctx context.Context, dir string) error {
	_, err := convert.Run(ctx, mgc.Read, convert.Options{From: "persistent-chat", Path: dir, Domain: domain, Out: convertedFile(dir)})
	return err
}

// move is what an import has cost.
type move struct {
	took          time.Duration
	before, after answer
	indexed       answer // when the search index has caught up
	with, without talked
}

func moveIn(ctx context.Context, o *options, d dump, talking bool) (m move, err error) {
	dir := filepath.Join(o.dir, "movein")
	p, err := spawnNode(ctx, childConfig{Dir: dir, Users: talkers, Rooms: 1}, o.log)
	if err != nil {
		return m, err
	}
	defer func() { p.kill(); err = errors.Join(err, os.RemoveAll(dir)) }()
	o.progress("movein: importing; profiles are at http://%s/debug/pprof/", p.hello.Ops)
	people, err := connect(ctx, p.hello.SIP, talkers, []string{roomURI(0)}, func() {})
	if err != nil {
		return m, err
	}
	defer hangUp(people)
	if !talking {
		people = nil // they stay in their room
	} else if m.without, err = talk(ctx, o, p, people, func() error { return nil }); err != nil {
		return m, err
	}
	if m.before, err = p.do(order{Do: "company status"}); err != nil {
		return m, err
	}
	m.with, err = talk(ctx, o, p, people, func() error {
		began := time.Now()
		err := importDump(ctx, o, dir, d)
		m.took = time.Since(began)
		return err
	})
	if err == nil {
		m.after, err = p.do(order{Do: "company status"})
	}
	if err == nil && !talking {
		m.indexed, err = awaitIndex(ctx, p)
	}
	return m, err
}

// awaitIndex returns the status of a node once its index of messages has caught up.
func awaitIndex(ctx context.Context, p *process) (answer, error) {
	for range wait.NowAndTicks(ctx, lagEvery) {
		lag, err := p.metric(ctx, "parley_search_lag_events")
		if err != nil {
			return answer{}, err
		}
		if lag == 0 {
			return p.do(order{Do: "company status"})
		}
	}
	return answer{}, ctx.Err()
}

// importDump does what `parley data import` does, and fails unless all rooms are equal.
func importDump(ctx context.Context, o *options, pool string, d dump) error {
	api, err := apiclient.New(apiclient.Options{Dir: pool})
	if err != nil {
		return err
	}
	req := apiclient.Request{Method: http.MethodPost, Path: []string{"data", "import"}, Key: uuid.NewString(),
		Upload: func() (io.ReadCloser, error) { return os.Open(d.file) }}
	began, last := time.Now(), ""
	var res exportformat.Result
	err = api.Import(ctx, req, 0, func(pass string, _, _ int64) {
		if pass != last {
			last = pass
			o.progress("movein: at pass %s after %.0f s", pass, time.Since(began).Seconds())
		}
	}, func(error) {}, &res)
	if err != nil {
		return err
	}
	read := 0
	for _, r := range res.Rooms {
		if read += r.Pool.Messages; !r.Equal {
			return fmt.Errorf("room %q: %s", r.Name, exportfile.Verdict(r, false))
		}
	}
	if read != d.messages {
		return fmt.Errorf("%d of %d messages were read back", read, d.messages)
	}
	return nil
}

// killedMove kills a node at even steps of an import, and repeats the import each time. It counts the messages of an export,
// so that it does not rest on the import's own comparison.
func killedMove(ctx context.Context, o *options, d dump) (messages int, err error) {
	cfg := childConfig{Dir: filepath.Join(o.dir, "killed")}
	p, err := spawnNode(ctx, cfg, o.log)
	for i := 1; i <= kills && err == nil; i++ {
		if err = killAt(ctx, o, p, cfg.Dir, d, d.messages*i/(kills+1)); err == nil {
			p, err = spawn(ctx, cfg, o.log)
		}
	}
	if err != nil {
		return 0, err
	}
	defer p.kill()
	if err := importDump(ctx, o, cfg.Dir, d); err != nil {
		return 0, err
	}
	api, err := apiclient.New(apiclient.Options{Dir: cfg.Dir})
	if err != nil {
		return 0, err
	}
	export, err := exportfile.Create(exportfile.Std, io.Discard)
	if err == nil {
		query := url.Values{"level": {string(exportformat.Content)}}
		err = api.Stream(ctx, apiclient.Get(query, "data", "export"), export.Line)
	}
	if err != nil {
		return 0, err
	}
	if messages = export.Counts[exportformat.RowMessage]; messages != d.messages {
		err = fmt.Errorf("after %d kills the pool has %d messages, and the source %d", kills, messages, d.messages)
	}
	return messages, err
}

// killAt imports until the node's log has an offset, and kills it.
func killAt(ctx context.Context, o *options, p *process, pool string, d dump, offset int) error {
	ended := make(chan error, 1)
	go func() { ended <- importDump(ctx, o, pool, d) }()
	for {
		select {
		case err := <-ended: // nil if it was quicker than this loop
			p.kill()
			return err
		case <-time.After(10 * time.Millisecond):
		}
		if at, err := p.metric(ctx, "parley_log_committed_offset"); err != nil || at >= float64(offset) {
			p.kill()
			<-ended
			return err
		}
	}
}
