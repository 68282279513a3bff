package drill

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// backupRestore restores a backup that was made while people chatted into a new pool. It must have what was accepted before.
func (r *run) backupRestore() error {
	before := r.crowd.sentSince(time.Time{})
	b, err := r.newBackup()
	if err != nil {
		return err
	}
	return errors.Join(r.restore(b, r.pool.room, before), r.flows(time.Now()))
}

// mistaken is how many messages are removed by mistake.
const mistaken = 20

// wrongRemoval clears a room twice. A legal hold must prevent the first attempt. After the second one, a pool that is restored to the
// moment before it must have the messages, although the backup has been continued since.
func (r *run) wrongRemoval() error {
	room, posts, err := r.roomWithMessages(mistaken)
	if err != nil {
		return err
	}
	clearRoom := func(wantLeft int) error {
		refusal := r.verb("room", "clear", room, "--end-date", time.Now().UTC().Format(time.RFC3339Nano), "--force")
		if refusal != nil && !strings.Contains(refusal.Error(), "legal hold") {
			return refusal
		}
		left := 0
		count := apiclient.Each(func(m adminapi.Message) error {
			if !m.Hidden { // while deletion is paused, as in a restored pool, a removal only hides
				left++
			}
			return nil
		})
		if err := r.pool.api.Stream(r.ctx, apiclient.Get(nil, "rooms", room, "messages"), count); err != nil {
			return err
		}
		if left != wantLeft {
			return errors.Join(fmt.Errorf("after `parley room clear` the room has %d messages instead of %d", left, wantLeft), refusal)
		}
		return nil
	}
	if err := r.verb("hold", "set", r.pool.name, "--rooms", room); err != nil {
		return err
	}
	if err := errors.Join(clearRoom(mistaken), r.change("hold", "rm", r.pool.name, "--reason", "a drill", "--force")); err != nil {
		return err
	}
	r.note("", "under a legal hold, `parley room clear` removes none of %d messages", mistaken)
	b, err := r.newBackup()
	if err != nil {
		return err
	}
	before := time.Now().UTC().Format(time.RFC3339Nano)
	if err := clearRoom(0); err != nil {
		return err
	}
	r.note("", "without the hold, it takes all away")
	if err := r.addTo(b); err != nil {
		return err
	}
	return errors.Join(r.restore(b, room, posts, "--at", before), r.flows(time.Now()))
}

// roomWithMessages makes a room with n messages.
func (r *run) roomWithMessages(n int) (room string, posts []post, err error) {
	if room, err = r.pool.newRoom(r.ctx); err != nil {
		return "", nil, err
	}
	conn, err := r.client(r.pool.nodes[0], room)
	if err != nil {
		return "", nil, err
	}
	defer conn.Close()
	for i := 0; i < n && err == nil; i++ {
		posts = append(posts, post{text: fmt.Sprint("message ", i+1)})
		err = r.post(conn, room, posts[i].text)
	}
	return room, posts, err
}

// backup is a directory with an encrypted backup of the sandbox.
type backup string

// args returns the command line of a verb for the backup.
func (b backup) args(verb string, more ...string) []string {
	return append([]string{"backup", verb, "--passphrase-file", b.file("secret"), b.file("files")}, more...)
}

func (b backup) file(name string) string { return filepath.Join(string(b), name) }

func (r *run) newBackup() (backup, error) {
	dir, err := os.MkdirTemp(r.pool.sandbox.Dir(), "backup-")
	if err != nil {
		return "", err
	}
	b := backup(dir)
	if err := os.WriteFile(b.file("secret"), []byte(r.pool.password+"\n"), 0o600); err != nil {
		return "", err
	}
	return b, r.addTo(b)
}

// addTo adds what is new to a backup, and verifies it.
func (r *run) addTo(b backup) error {
	r.note("", "a backup is made and verified")
	if err := r.verb(b.args("create")...); err != nil {
		return err
	}
	return r.pool.sandbox.run(r.ctx, b.args("verify")...)
}

// restore restores a backup into a new pool, which must have some messages of a room. If it has, the backup and that pool are removed.
func (r *run) restore(b backup, room string, want []post, options ...string) error {
	r.note("", "%s", strings.Join(append([]string{"a new pool is made with parley backup restore"}, options...), " "))
	base, ports, err := reservePorts()
	if err != nil {
		return err
	}
	defer ports.Close() //nolint:errcheck // nobody was connected
	options = append(options, "--dir", b.file("pool"), "--nodes", strconv.Itoa(len(r.pool.nodes)), "--base-port", strconv.Itoa(base))
	if r.pool.sandbox.restored { // the copy has no key for the passwords of the original
		options = append(options, "--no-passwords")
	}
	if err := r.pool.sandbox.run(r.ctx, b.args("restore", options...)...); err != nil {
		return err
	}
	logged, err := r.loggedIn(b.file("pool"), room)
	if err != nil {
		return fmt.Errorf("the restored pool: %w", err)
	}
	if lost, _ := count(want, logged); len(lost) > 0 {
		return fmt.Errorf("the restored pool lacks %d of %d messages that were accepted before the backup", len(lost), len(want))
	}
	r.note("", "the restored pool runs and has all %d messages that were accepted before", len(want))
	return os.RemoveAll(string(b))
}

// loggedIn starts the pool in a directory, and counts the messages of a room in its log.
func (r *run) loggedIn(dir, room string) (logged map[string]int, err error) {
	pool, err := pooldir.Open(dir)
	if err != nil {
		return nil, err
	}
	box := &Sandbox{Pool: pool, program: r.pool.sandbox.program, env: r.pool.sandbox.env, processes: map[event.NodeID]*process{}}
	defer func() { err = errors.Join(err, box.kill()) }()
	if err := together(r.pool.nodes, box.start); err != nil {
		return nil, err
	}
	p := &Pool{o: Options{Dir: pool, Within: r.pool.o.Within}, nodes: r.pool.nodes}
	if p.api, err = apiclient.New(apiclient.Options{Dir: dir}); err != nil {
		return nil, err
	}
	if err := p.whole(r.ctx); err != nil {
		return nil, err
	}
	return p.logged(r.ctx, room, r.result.Before.Offset)
}
