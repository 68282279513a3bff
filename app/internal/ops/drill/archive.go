package drill

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
	"parley/internal/base/wait"
	"parley/log/event"
)

// archive is the directory of a compliance feed that a drill has set.
type archive struct {
	dir, feed string
	since     time.Time // it must have the messages that were sent after this moment
}

// files returns the paths of the delivered files, oldest first.
func (a archive) files() (out []string, err error) {
	entries, err := os.ReadDir(a.dir)
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), a.feed+"-") && strings.HasSuffix(e.Name(), ".jsonl") {
			out = append(out, filepath.Join(a.dir, e.Name()))
		}
	}
	return out, err
}

// takeAway puts a file in the place of the directory. The nodes may run as root, who can write everywhere else.
func (a archive) takeAway() error {
	return errors.Join(os.Rename(a.dir, a.dir+".away"), os.WriteFile(a.dir, nil, 0o600))
}

func (a archive) bringBack() error {
	return errors.Join(os.Remove(a.dir), os.Rename(a.dir+".away", a.dir))
}

// newArchive makes a feed that begins now. options are further options of `parley feed set`.
func (r *run) newArchive(options ...string) (archive, error) {
	dir, err := os.MkdirTemp(r.pool.sandbox.Dir(), "archive-")
	if err != nil {
		return archive{}, err
	}
	feed := filepath.Base(dir)
	set := []string{"feed", "set", feed, "--adapter", "jsonl", "--every", "0s", "--from", "now",
		"--option", "dir=" + dir}
	err = r.verb(append(set, options...)...)
	return archive{dir, feed, time.Now()}, err
}

// withArchive calls do while a new feed delivers. Before and after that, its archive must have every message once.
func (r *run) withArchive(do func(archive) error) (err error) {
	a, err := r.newArchive()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.change("feed", "rm", a.feed, "--force")) }()
	if err := r.complete(a); err != nil {
		return err
	}
	if err := do(a); err != nil {
		return err
	}
	return r.complete(a)
}

// owner returns the node that delivers to an archive.
func (r *run) owner(a archive) (event.NodeID, error) {
	var f adminapi.FeedStatus
	err := r.pool.api.Do(r.ctx, apiclient.Get(nil, "feeds", a.feed), &f)
	return f.Owner, err
}

// downFor is how long the archive cannot be written.
const downFor = 10 * time.Second

// archiveDown takes the directory of a compliance feed away for a while. People go on chatting.
func (r *run) archiveDown() error {
	return r.withArchive(func(a archive) error {
		owner, err := r.owner(a)
		if err != nil {
			return err
		}
		r.note(owner, "delivers to an archive, which cannot be written any more")
		began := time.Now()
		if err := a.takeAway(); err != nil {
			return err
		}
		err = errors.Join(r.told(r.others(owner)[0], owner, "feed "+a.feed), wait.Sleep(r.ctx, downFor-time.Since(began)), r.flows(time.Now()))
		r.note(owner, "can write to the archive again")
		return errors.Join(err, a.bringBack())
	})
}

// ownerKills limits the attempts to kill a node between a file and its receipt, which are about a millisecond apart.
const ownerKills = 5

// killFeedOwner kills the owner of a feed as soon as a file appears. The next owner must accept that file, and not write its messages
// again.
func (r *run) killFeedOwner() error {
	return r.withArchive(func(a archive) error {
		for range ownerKills {
			if hit, err := r.killAtFile(a); hit || err != nil {
				return err
			}
		}
		r.note("", "no kill came between a file and its receipt, so this run shows only a crash after a delivery")
		return nil
	})
}

// killAtFile kills the owner of a feed once, and reports whether that was before the receipt of its last file.
func (r *run) killAtFile(a archive) (hit bool, err error) {
	owner, err := r.owner(a)
	if err != nil {
		return false, err
	}
	file, err := r.nextFile(a)
	if err != nil {
		return false, err
	}
	if err := r.pool.sandbox.signal(owner, syscall.SIGKILL); err != nil {
		return false, err
	}
	r.note(owner, "has written %s, and is killed", file)
	err = r.complete(a)
	r.note(owner, "is started")
	if err := errors.Join(err, r.pool.sandbox.start(owner), r.back(owner)); err != nil {
		return false, err
	}
	by, err := r.receipts(file)
	if err != nil {
		return false, err
	}
	if len(by) != 1 {
		return false, fmt.Errorf("the log has %d receipts for %s instead of one", len(by), file)
	}
	if by[0] == owner {
		r.note(owner, "had already recorded this delivery")
		return false, nil
	}
	r.note(by[0], "has found this file equal to its own, and recorded the delivery")
	return true, nil
}

// nextFile returns the name of the next file of an archive as soon as it exists. It polls without a pause.
func (r *run) nextFile(a archive) (string, error) {
	before, err := a.files()
	for late := time.Now().Add(r.pool.o.Within); err == nil && r.ctx.Err() == nil && time.Now().Before(late); {
		var now []string
		if now, err = a.files(); len(now) > len(before) {
			return filepath.Base(now[len(now)-1]), err
		}
	}
	return "", errors.Join(errors.New("the feed delivers no more files"), err)
}

// receipts returns the nodes that have recorded the delivery of a file.
func (r *run) receipts(file string) (by []event.NodeID, err error) {
	err = r.pool.api.Stream(r.ctx, apiclient.Request{Method: http.MethodGet, Path: []string{"log", "events"},
		Query: url.Values{"kind": {"feed_receipt"}, "from": {fmt.Sprint(r.result.Before.Offset)}}}, func(line []byte) error {
		var e struct {
			Name string
			Node event.NodeID
		}
		err := json.Unmarshal(line, &e)
		if e.Name == file {
			by = append(by, e.Node)
		}
		return err
	})
	return by, err
}

// complete waits until an archive has every message that was accepted so far. None may be there twice.
func (r *run) complete(a archive) error {
	if err := r.flows(time.Now()); err != nil {
		return err
	}
	posts := r.crowd.sentSince(a.since)
	var has map[string]int
	var lacks []string
	var wrong error
	if err := r.pool.until(r.ctx, "the archive has all messages", func() bool {
		if has, wrong = archived(a); wrong != nil {
			return true
		}
		lacks, _ = count(posts, has)
		return len(has) > 0 && len(lacks) == 0
	}); err != nil || wrong != nil {
		return errors.Join(wrong, err, fmt.Errorf("the archive lacks %d of %d messages", len(lacks), len(posts)))
	}
	if _, doubled := count(nil, has); len(doubled) > 0 {
		return fmt.Errorf("%d messages are more than once in the archive", len(doubled))
	}
	r.note("", "the archive has all %d messages that were sent between the start of its feed and this check, each once; people go on posting", len(posts))
	return nil
}

// archived returns how often each message is in the files of an archive.
func archived(a archive) (map[string]int, error) {
	files, err := a.files()
	if err != nil {
		return nil, err
	}
	return messagesIn(files)
}

// messagesIn returns how often each message is in some files of an archive.
func messagesIn(files []string) (map[string]int, error) {
	out := map[string]int{}
	for _, name := range files {
		f, err := os.Open(name)
		if err != nil {
			return nil, err
		}
		for lines := json.NewDecoder(bufio.NewReader(f)); lines.More() && err == nil; {
			var e struct{ Kind, Text string }
			if err = lines.Decode(&e); err == nil && e.Kind == "posted" {
				out[e.Text]++
			}
		}
		if err := errors.Join(err, f.Close()); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	return out, nil
}
