package realclient

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

const (
	sleepTime  = 45 * time.Second // the server waits 30 seconds for an answer
	writePause = 3 * time.Second  // between two rounds of messages, and so the precision of the printed times
	returnTime = 4 * time.Minute  // after which a client counts as lost
)

// Four clients behind HAProxy go through a sleep, a drain and a kill of their node, while Wendy keeps writing to each
// of them and in their room. Nobody touches a client after it has joined. The test prints how long each was deaf.
func TestLeftAlone(t *testing.T) {
	if !*peers {
		t.Skip("only with -peers: make peers STEP=interruptions")
	}
	p := startBehindHAProxy(t)
	// The clients always have only one node to go to, so that each interruption hits all of them.
	p.activate(t, "n1")
	f := openFloor(t, p)
	f.awaitReturn("the start", time.Now())

	f.signal(syscall.SIGSTOP)
	for end := time.Now().Add(sleepTime); time.Now().Before(end); time.Sleep(writePause) {
		f.postInHall() // so that pidgin-sipe misses more than the 25 posts of its history
		f.writeToAll()
	}
	f.signal(syscall.SIGCONT)
	f.awaitReturn("a sleep", time.Now())

	p.activate(t, "n1,n2")
	f.writeToAll()
	drained := time.Now()
	p.admin(t, "pool", "drain", "n1")
	f.awaitReturn("a drain", drained)

	p.activate(t, "n2,n3")
	f.writeToAll()
	p.nodes[1].kill()
	f.awaitReturn("a kill", time.Now())

	// The server omits the posts that pidgin-sipe has already shown only after cmd:bjoin.
	log, err := os.ReadFile(f.pidginLog)
	check(t, err)
	joins, rejoins := strings.Count(string(log), `id="cmd:join"`), strings.Count(string(log), `id="cmd:bjoin"`)
	if joins != 1 || rejoins < 3 {
		t.Errorf("pidgin-sipe has sent cmd:join %d times, want 1, and cmd:bjoin %d times, want 3", joins, rejoins)
	}
}

// floor has a writer and the laptops of her readers. Each text contains its number in its conversation, which is also
// the id of the message.
type floor struct {
	t              *testing.T
	wendy          *tab
	hall           string // the id of the room
	laptops        []*laptop
	pidginLog      string
	posts, directs int // how many messages the room has, and each direct conversation
}

type laptop struct {
	program string
	direct  string // the id of the conversation with Wendy
	process *os.Process
	screen  *transcript
}

const twinkleConfig = `user_name=%s
user_domain=contoso.test
auth_name=%[1]s
auth_pass=%s
outbound_proxy=%s
all_requests_to_proxy=yes
sip_transport=tcp
`

var twinkleMessage = printed{regexp.MustCompile(`Received message\nFrom:.*(sip:[^>\s]+).*\n(?:.+\n)+\n`), "\n\n"}

func openFloor(t *testing.T, p *balancedPool) *floor {
	p.admin(t, "category", "new", "Work", "--allowed-members-add", "*", "--creators-add", "*", "--direct-conversations")
	for _, user := range []string{"wendy", "pia", "bea", "lina", "tina"} {
		p.admin(t, "user", "new", user, "--password", secret)
	}
	f := &floor{t: t, wendy: p.nodes[2].signInByAPI(t, "wendy"), pidginLog: filepath.Join(t.TempDir(), "debug")}
	f.hall = idIn(t, p.tells(t, "room", "new", "Hall", "--category", "Work", "--privacy", "open", "--json"))
	add := func(program, user string, process *os.Process, screen *transcript) {
		_, room, _ := strings.Cut(f.wendy.ask("POST", "/chat/v1/direct", map[string]any{"with": []string{user}}), " ")
		f.laptops = append(f.laptops, &laptop{program, idIn(t, room), process, screen})
	}
	hall := sipURI("room-Hall")

	t.Setenv("PURPLE_UNSAFE_DEBUG", "1") // so that the debug log contains the SIP messages
	pidgin := p.signIn(t, "pia", p.front, "tls", "-p", secret, "--reconnect", "-d", f.pidginLog)
	pidgin.rooms()
	pidgin.Join("Hall")
	add("pidgin-sipe", "pia", pidgin.cmd.Process, pidginScreen(pidgin))

	account := strings.ReplaceAll(baresipAccount("bea", secret, p.front.SIPS), "transport=tcp", "transport=tls")
	baresip, control := runBaresip(t, account, hall)
	baresipDoes(t, control, "message", "join")
	baresip.expect("Here: ")
	add("baresip", "bea", baresip.process, phoneScreen(baresip, baresipMessage))

	// Linphone finds no IP address in a certificate, and for a name it would ask DNS.
	trust := "verify_server_cn=0\nroot_ca=" + filepath.Join(p.dir, "ca.pem")
	linphone := runLinphone(t, "lina", secret, p.front.SIPS+";transport=tls", trust)
	awaitLinphone(t, linphone).write("chat " + hall + " join")
	linphone.expect("Here: ")
	add("Linphone", "lina", linphone.process, phoneScreen(linphone, linphoneMessage))

	twinkle := launch(t, map[string]string{
		".twinkle/twinkle.cfg": fmt.Sprintf(twinkleConfig, "tina", secret, p.front.SIP),
		".twinkle/twinkle.sys": fmt.Sprintf("sip_port=%d\n", freePort(t)),
	}, "twinkle-console")
	twinkle.expect("registration succeeded")
	twinkle.write("message " + hall + " join")
	twinkle.expect("Here: ")
	add("Twinkle", "tina", twinkle.process, phoneScreen(twinkle, twinkleMessage))
	return f
}

func idIn(t *testing.T, object string) string {
	t.Helper()
	var room struct{ ID string }
	if err := json.Unmarshal([]byte(object), &room); err != nil || room.ID == "" {
		t.Fatalf("no id in %s: %v", object, err)
	}
	return room.ID
}

func (f *floor) signal(s os.Signal) {
	for _, l := range f.laptops {
		check(f.t, l.process.Signal(s))
	}
}

// post tries again during an election, with the same key, as the web client does.
func (f *floor) post(room, text string) {
	body := map[string]string{"key": rand.Text(), "text": text}
	var answer string
	await(f.t, "the pool takes "+text, func() bool {
		answer = f.wendy.ask("POST", "/chat/v1/rooms/"+room+"/posts", body)
		return !strings.HasPrefix(answer, "5")
	})
	if !strings.HasPrefix(answer, "2") {
		f.t.Fatalf("%s: %s", text, answer)
	}
}

func postText(number int) string   { return fmt.Sprintf("Post %d.", number) }
func directText(number int) string { return fmt.Sprintf("Direct %d.", number) }

func (f *floor) postInHall() {
	f.posts++
	f.post(f.hall, postText(f.posts))
}

func (f *floor) writeToAll() {
	f.postInHall()
	f.directs++
	for _, l := range f.laptops {
		f.post(l.direct, directText(f.directs))
	}
}

// awaitReturn writes until each client shows the newest post and direct message, and then checks the whole screens.
func (f *floor) awaitReturn(after string, since time.Time) {
	deaf := slices.Clone(f.laptops)
	for len(deaf) > 0 {
		if time.Since(since) > returnTime {
			f.t.Fatalf("after %s, %s does not come back", after, deaf[0].program)
		}
		f.writeToAll()
		time.Sleep(writePause)
		deaf = slices.DeleteFunc(deaf, func(l *laptop) bool {
			shown := f.read(l).shown
			hears := shown[postText(f.posts)] && shown[directText(f.directs)]
			if hears {
				f.t.Logf("after %s, %s was deaf for at most %.0f s", after, l.program, time.Since(since).Seconds())
			}
			return hears
		})
	}
	for _, l := range f.laptops {
		r := f.read(l)
		for end := time.Now().Add(waitTime); len(f.lost(r)) > 0 && time.Now().Before(end); r = f.read(l) {
			time.Sleep(100 * time.Millisecond)
		}
		if lost := f.lost(r); len(lost) > 0 {
			f.t.Errorf("after %s, %s neither shows nor counts %q", after, l.program, lost)
		}
		if len(r.unmarked) > 0 {
			f.t.Errorf("after %s, %s shows or counts %q again without a warning", after, l.program, r.unmarked)
		}
		f.t.Logf("%s: of %d messages, %d are shown and %d counted; %d marked copies",
			l.program, f.posts+f.directs, len(r.shown), len(r.counted), r.copies)
	}
}

// reading is what a screen says about Wendy's texts.
type reading struct {
	shown, counted map[string]bool
	copies         int      // with a mark
	unmarked       []string // texts that are shown, and later shown or counted as if they were new
}

var (
	numberedText = regexp.MustCompile(`(Post|Direct) \d+\.`)
	// gapNotice captures the number of messages, their room and the id of the first.
	gapNotice = regexp.MustCompile(`\[parley\] (\d+) messages? (?:is|are) not shown.*/#([^/]+)/(\d+)`)
)

func (f *floor) read(l *laptop) reading {
	r := reading{shown: map[string]bool{}, counted: map[string]bool{}}
	for _, message := range l.screen.all() {
		for _, text := range f.countedIn(message.text) {
			r.counted[text] = true
			if r.shown[text] && !strings.Contains(message.text, "Some may have reached you") {
				r.unmarked = append(r.unmarked, text)
			}
		}
		switch text := numberedText.FindString(message.text); {
		case text == "":
		case !r.shown[text]:
			r.shown[text] = true
		case strings.Contains(message.text, repeatMark):
			r.copies++
		default:
			r.unmarked = append(r.unmarked, text)
		}
	}
	return r
}

// countedIn returns the posts that a notice stands for. Direct messages are too few here to be only counted.
func (f *floor) countedIn(notice string) (texts []string) {
	gap := gapNotice.FindStringSubmatch(notice)
	if gap == nil || gap[2] != f.hall {
		return nil
	}
	count, err := strconv.Atoi(gap[1])
	check(f.t, err)
	first, err := strconv.Atoi(gap[3])
	check(f.t, err)
	for i := range count {
		texts = append(texts, postText(first+i))
	}
	return texts
}

// lost returns the texts that are neither shown nor counted.
func (f *floor) lost(r reading) (texts []string) {
	for i := range f.posts {
		texts = append(texts, postText(i+1))
	}
	for i := range f.directs {
		texts = append(texts, directText(i+1))
	}
	return slices.DeleteFunc(texts, func(text string) bool { return r.shown[text] || r.counted[text] })
}
