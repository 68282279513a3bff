package realbrowser

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/internal/testutil/suite"
	"parley/sipfront/siptest"
)

// idText is a message as a client or an archive has it.
type idText struct {
	ID   uint64
	Text string
}

// restoreScene has a pool, and clients that outlive its history.
type restoreScene struct {
	*nodes
	client  *http.Client
	token   string // of the bots, for the Lobby
	lobby   string // URI
	archive string // directory of the feed
	work    string
}

func (s *restoreScene) messagesURL() string {
	return "https://" + s.https(0) + "/bots/v1/messages?token=" + s.token
}

// post sends a message as a bot. It repeats the request while the pool cannot take it.
func (s *restoreScene) post(text string) idText {
	s.t.Helper()
	body := fmt.Sprintf(`{"text":%q,"key":%[1]q}`, text)
	var answer struct{ ID uint64 }
	s.eventually("the post "+text, func() error { return s.postJSON(s.messagesURL(), body, &answer) })
	return idText{answer.ID, text}
}

func (s *restoreScene) postSeveral(prefix string, count int) (posted []idText) {
	s.t.Helper()
	for i := range count {
		posted = append(posted, s.post(fmt.Sprintf("r %s %d", prefix, i)))
	}
	return posted
}

func (s *restoreScene) postJSON(url, body string, answer any) error {
	response, err := s.client.Post(url, "application/json", strings.NewReader(body))
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	if response.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("status %d: %s", response.StatusCode, text)
	}
	return json.Unmarshal(text, answer)
}

func (s *restoreScene) eventually(what string, try func() error) {
	s.t.Helper()
	for end := time.Now().Add(2 * patience); ; time.Sleep(100 * time.Millisecond) {
		err := try()
		if err == nil {
			return
		}
		if time.Now().After(end) {
			s.t.Fatalf("%s: %v", what, err)
		}
	}
}

// offline runs a command that needs no running pool.
func (s *restoreScene) offline(args ...string) string {
	s.t.Helper()
	out, err := exec.Command(s.parley, args...).CombinedOutput()
	if err != nil {
		s.t.Fatalf("%q: %v\n%s", args, err, out)
	}
	return string(out)
}

func (s *restoreScene) killAll() {
	for i := range s.cmd {
		s.kill(i)
	}
}

func (s *restoreScene) archiveFiles(pattern string) []string {
	s.t.Helper()
	names, err := fs.Glob(os.DirFS(s.archive), pattern)
	if err != nil {
		s.t.Fatal(err)
	}
	return names
}

// restore replaces the pool by a new one from the backup, on the same ports, and resumes its feed.
func (s *restoreScene) restore(name string) {
	s.t.Helper()
	s.killAll()
	s.dir = filepath.Join(s.work, name)
	said := s.offline("backup", "restore", filepath.Join(s.work, "backup"), "--dir", s.dir,
		"--signing-key", filepath.Join(s.work, "pool", "pool.key"), "--base-port", fmt.Sprint(s.base), "--closed=false")
	for _, advice := range []string{"parley feed resume", "No backup is scheduled", "of the bot robot@contoso.test"} {
		if !strings.Contains(said, advice) {
			s.t.Errorf("the restore does not say %q:\n%s", advice, said)
		}
	}
	for i := range s.cmd {
		s.start(i)
	}
	s.eventually("resume the feed", func() error {
		return exec.Command(s.parley, "feed", "resume", "journal", "--dir", s.dir).Run()
	})
}

// listener is a bot that remembers its last id, and connects again with it whenever its stream ends.
type listener struct {
	mu    sync.Mutex
	heard []idText
}

func (s *restoreScene) listen(after uint64) *listener {
	l := new(listener)
	ctx, stop := context.WithCancel(s.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
			after = l.stream(ctx, s.client, s.messagesURL(), after)
		}
	})
	s.t.Cleanup(func() {
		stop()
		running.Wait()
	})
	return l
}

// stream listens until the stream ends, and returns the last id.
func (l *listener) stream(ctx context.Context, client *http.Client, url string, after uint64) uint64 {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, fmt.Sprint(url, "&after=", after), nil)
	if err != nil {
		return after
	}
	response, err := client.Do(request)
	if err != nil {
		return after
	}
	defer response.Body.Close()
	for lines := bufio.NewScanner(response.Body); lines.Scan(); {
		var m idText
		if json.Unmarshal(lines.Bytes(), &m) == nil && m.ID != 0 {
			l.mu.Lock()
			l.heard = append(l.heard, m)
			l.mu.Unlock()
			after = m.ID
		}
	}
	return after
}

func (s *restoreScene) wantHeard(who string, l *listener, want []idText) {
	s.t.Helper()
	s.eventually(who, func() error {
		l.mu.Lock()
		defer l.mu.Unlock()
		if !slices.Equal(l.heard, want) {
			return fmt.Errorf("heard %v, want %v", l.heard, want)
		}
		return nil
	})
}

// wantBySIP signs in as a SIP client that knows the messages up to an id.
func (s *restoreScene) wantBySIP(known uint64, missed, all []idText) {
	s.t.Helper()
	address := fmt.Sprintf("127.0.0.1:%d", s.base+10)
	carol := siptest.Options{Addr: address, User: "carol@contoso.test", Password: "parley", Timeout: patience}
	phone := siptest.Dial(carol)
	defer phone.Close()
	phone.SignIn().Join(siptest.RoomID(s.lobby))
	var caughtUp, newest []idText
	for _, m := range phone.CatchUp(s.lobby, known+1) {
		caughtUp = append(caughtUp, idText{m.ChatID, m.Text})
	}
	for _, m := range phone.History(s.lobby, len(all)) {
		newest = append(newest, idText{m.ChatID, m.Text})
	}
	if phone.Err() != nil || !slices.Equal(caughtUp, missed) || !slices.Equal(newest, all) {
		s.t.Fatalf("SIP: %v\nafter %d: %v, want %v\nhistory: %v, want %v",
			phone.Err(), known, caughtUp, missed, newest, all)
	}
}

// wantArchived waits until the archive has some messages, and checks that none of its ids has two texts.
func (s *restoreScene) wantArchived(want []idText) {
	s.t.Helper()
	s.eventually("the archive", func() error {
		texts := map[uint64]string{}
		for _, name := range s.archiveFiles("*.jsonl") {
			for line := range strings.Lines(s.read(filepath.Join(s.archive, name))) {
				var e struct {
					Kind, Text string
					ID         uint64 `json:"message_id"`
				}
				if err := json.Unmarshal([]byte(line), &e); err != nil || e.Kind != "posted" {
					continue
				}
				if earlier, twice := texts[e.ID]; twice && earlier != e.Text {
					s.t.Fatalf("the archive has %q and %q with the id %d", earlier, e.Text, e.ID)
				}
				texts[e.ID] = e.Text
			}
		}
		for _, m := range want {
			if texts[m.ID] != m.Text {
				return fmt.Errorf("it lacks %v:\n%s", m, s.verb(s.t, "feed", "list"))
			}
		}
		return nil
	})
}

func textsOf(list []idText) (texts []string) {
	for _, m := range list {
		texts = append(texts, m.Text)
	}
	return texts
}

// A browser, bots and a SIP client live through a restore, a second restore of the same backup, and a recovery that
// loses the end of the log. They get every new message, the browser drops the lost ones, and no id is used twice.
func TestClientsOutliveRestore(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	insecure := &tls.Config{InsecureSkipVerify: true} // each restored pool has a CA of its own
	s := &restoreScene{nodes: p.startPool(t), work: filepath.Dir(p.dir), archive: t.TempDir()}
	s.client = &http.Client{Transport: &http.Transport{TLSClientConfig: insecure}}
	bob := openLate(t, p, s.front())
	bob.quiet = true // the browser reports each lost connection
	signIn := func() {
		bob.click(`//button[.="Bob"]`)
		bob.click(lobby)
		bob.find(`//h1[.="Lobby"]`)
	}
	signIn()
	var room struct{ Room string }
	if err := json.Unmarshal([]byte(p.verb(t, "room", "get", "Lobby", "--json")), &room); err != nil {
		t.Fatal(err)
	}
	s.lobby = room.Room
	p.verb(t, "user", "new", "robot", "--bot", "--password", "correct-horse") // a restore ends the tokens of people
	p.verb(t, "room", "set", "Lobby", "--members-add", "robot")
	var issued struct{ Token string }
	s.eventually("a token", func() error {
		return s.postJSON("https://robot:correct-horse@"+s.https(0)+"/bots/v1/rooms/Lobby/token", "", &issued)
	})
	s.token = issued.Token
	p.verb(t, "feed", "set", "journal", "--adapter", "jsonl", "--option", "dir="+s.archive, "--every", "1s")

	kept := s.postSeveral("kept", 3)
	bot := s.listen(kept[0].ID)
	p.verb(t, "backup", "create", filepath.Join(s.work, "backup"))
	everPosted := slices.Concat(kept, s.postSeveral("lost", 5))
	// check posts new messages, and compares what each client has with what the pool has.
	check := func(prefix string, inPool []idText) []idText {
		t.Helper()
		known := everPosted[len(everPosted)-1].ID
		fresh := s.postSeveral(prefix, 7)
		if fresh[0].ID <= known {
			t.Fatalf("%v comes after the id %d", fresh[0], known)
		}
		everPosted = append(everPosted, fresh...)
		inPool = slices.Concat(inPool, fresh)
		s.wantHeard("the bot that stayed", bot, everPosted[1:])
		s.wantHeard("a bot that comes back late", s.listen(known), fresh)
		s.wantBySIP(known, fresh, inPool)
		bob.wait("what the pool has after "+prefix, func() bool {
			return slices.Equal(shown(bob, "r "), textsOf(inPool))
		})
		s.wantArchived(everPosted)
		return inPool
	}
	check("lost too", everPosted)

	s.restore("first")
	signIn()
	check("restored", kept)
	s.restore("second")
	signIn()
	inPool := check("restored again", kept)
	bob.enter(box, "a draft")

	// n1 is stopped, the others go on, and then their disks are lost.
	s.kill(0)
	data := filepath.Join(s.dir, "n1", "data")
	if err := os.CopyFS(data+".old", os.DirFS(data)); err != nil {
		t.Fatal(err)
	}
	s.start(0)
	check("lost in the fire", inPool)
	s.killAll()
	if err := os.RemoveAll(data); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(data+".old", data); err != nil {
		t.Fatal(err)
	}
	s.offline("pool", "recover", "--data", data, "--reason", "fire", "--pool", "contoso.test")
	s.start(0)
	inPool = check("recovered", inPool)

	bob.enter(box, enterKey)
	bob.find(article("a draft"))
	s.wantCommandsToSkipGaps(len(inPool) + 1)
}

// wantCommandsToSkipGaps runs the commands that go through all ids of a room. They would not end if they read a gap.
func (s *restoreScene) wantCommandsToSkipGaps(messages int) {
	t := s.t
	count := func(args ...string) int { return strings.Count(s.verb(t, append(args, "--json")...), `"message_id"`) }
	if got := count("message", "get", "Lobby"); got != messages {
		t.Errorf("message get shows %d messages, want %d", got, messages)
	}
	want := fmt.Sprintf(`"message_count":%d,`, messages)
	if got := s.verb(t, "room", "get", "Lobby", "--json"); !strings.Contains(got, want) {
		t.Errorf("room get lacks %s: %s", want, got)
	}
	export := filepath.Join(s.work, "export.jsonl")
	s.verb(t, "data", "export", export)
	s.verb(t, "data", "import", export, "--force")
	s.verb(t, "message", "search", "recovered", "--case-sensitive")
	s.verb(t, "category", "purge", "General", "--retention", "1", "--what-if")
	s.verb(t, "message", "rm", "Lobby", "--filter", "recovered", "--remove", "--force")
	// Deletion is still paused, so the removal only hides.
	if got := strings.Count(s.verb(t, "message", "get", "Lobby", "--json"), `"hidden":true`); got != 7 {
		t.Errorf("after the import and the removal, message get shows %d hidden messages, want 7", got)
	}
	s.verb(t, "room", "rm", "Lobby", "--force")
}
