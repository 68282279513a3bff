package realbrowser

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"io"
	"mime/quotedprintable"
	"net"
	"net/mail"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	withAiosmtpd = flag.Bool("aiosmtpd", false, "run TestNewTeam with the mail server of Debian's python3-aiosmtpd")
	screenshots  = flag.String("screenshots", "", "directory into which some tests write screenshots")
)

const general = `//nav//a[@aria-label="general"]`

// newServer is a server as `parley init` sets it up, with a mail server.
type newServer struct {
	*place
	Config       string `json:"config"`
	URL          string `json:"url"`
	PasswordLink string `json:"password_link"` // of the administrator
}

// initServer sets a server up, and does not start it.
func initServer(t *testing.T) *newServer {
	s := &newServer{place: start(t)}
	out, err := exec.Command(s.parley, "init", "--dir", s.dir, "--host", "localhost", "--domain", "example.com",
		"--admin", "alice", "--https-port", fmt.Sprint(s.base+1), "--base-port", fmt.Sprint(s.base),
		"--backup-dir", s.dir+"-backup", "--archive-dir", s.dir+"-archive", "--json").Output()
	if err := errors.Join(err, json.Unmarshal(out, s)); err != nil {
		t.Fatal(err)
	}
	return s
}

func startNewServer(t *testing.T) *newServer {
	s := initServer(t)
	mailServer := fmt.Sprint("localhost:", s.base+2)
	run(t, exec.Command("/usr/bin/python3", "-m", "aiosmtpd", "--nosetuid", "--listen", mailServer,
		"--tlscert", filepath.Join(s.dir, "cert.pem"), "--tlskey", filepath.Join(s.dir, "key.pem"),
		"--class", "aiosmtpd.handlers.Mailbox", s.dir+"-mail"))
	s.serve(t, mailServer, "ca_file: ca.pem")
	return s
}

// serve starts the server, and waits for it and its mail server. security is a setting of the mail server.
func (s *newServer) serve(t *testing.T, mailServer, security string) {
	const settings = `
mail_servers: [{name: relay, address: %q, %s}]
mail: {server: relay, from: chat@example.com, missed_after: 1s}
`
	config, err := os.ReadFile(s.Config)
	config = fmt.Appendf(config, settings, mailServer, security)
	if err := errors.Join(err, os.WriteFile(s.Config, config, 0o600)); err != nil {
		t.Fatal(err)
	}
	run(t, exec.Command(s.parley, "serve", "--config", s.Config))
	waiting := open(t, s.driver, "about:blank", "en")
	waiting.wait("the servers", func() bool {
		connection, err := net.Dial("tcp", mailServer)
		status := exec.Command(s.parley, "pool", "status", "--dir", s.dir)
		return err == nil && connection.Close() == nil && status.Run() == nil
	})
}

// mailFor waits for a mail whose subject has some words, and returns its text.
func (s *newServer) mailFor(b *browser, recipient, subject string) (text string) {
	b.t.Helper()
	b.wait("a mail to "+recipient, func() bool {
		files, _ := filepath.Glob(s.dir + "-mail/new/*") // the pattern is valid
		for _, file := range files {
			stored, _ := os.ReadFile(file) // an empty one is no mail
			m, err := mail.ReadMessage(bytes.NewReader(stored))
			isTheirs := err == nil && m.Header.Get("X-RcptTo") == recipient
			if isTheirs && strings.Contains(m.Header.Get("Subject"), subject) {
				body, err := io.ReadAll(quotedprintable.NewReader(m.Body))
				text = string(body)
				return err == nil
			}
		}
		return false
	})
	return text
}

var linkInMail = regexp.MustCompile(`https://\S+`)

func fieldNamed(label string) string { return fmt.Sprintf(`//*[@id=//label[.=%q]/@for]`, label) }

func (b *browser) choosePassword(password string) {
	b.t.Helper()
	b.enter(fieldNamed("New password"), password)
	b.enter(`//input[@id="again"]`, password+enterKey)
	b.click(general)
}

func (b *browser) setProfile(title string, fill color.RGBA) {
	b.t.Helper()
	picture, file := image.NewRGBA(image.Rect(0, 0, 900, 600)), filepath.Join(b.t.TempDir(), "face.png")
	draw.Draw(picture, picture.Bounds(), image.NewUniform(fill), image.Point{}, draw.Src)
	draw.Draw(picture, image.Rect(330, 150, 570, 600), image.White, image.Point{}, draw.Src)
	var encoded bytes.Buffer
	if err := errors.Join(png.Encode(&encoded, picture), os.WriteFile(file, encoded.Bytes(), 0o600)); err != nil {
		b.t.Fatal(err)
	}
	b.account("Profile")
	b.enter(`//dialog//input[@type="file"]`, file)
	b.find(`//dialog//img`)
	b.enter(fieldNamed("Title"), title)
	b.answer("Save")
	b.lacks(`//dialog[@open]`)
}

func (b *browser) replyTo(question, text string) {
	b.t.Helper()
	b.useBar(article(question), "Reply")
	b.find(threadPanel + fmt.Sprintf(`//article/p[.=%q]`, question))
	b.enter(threadBox, text+enterKey)
	b.find(threadPanel + fmt.Sprintf(`//article[not(@aria-busy="true")]/p[.=%q]`, text))
}

// photograph writes screenshots of a laptop and a phone, light and dark, if the flag asks for them.
func (b *browser) photograph(name string) {
	b.t.Helper()
	if *screenshots == "" {
		return
	}
	for _, device := range []string{"phone", "laptop"} {
		if device == "phone" {
			b.device(390, 800, true)
		} else {
			b.device(1280, 760, false)
		}
		for _, theme := range []string{"dark", "light"} {
			b.run(nil, `document.documentElement.dataset.theme = arguments[0];
				return new Promise((done) => setTimeout(done, 400))`, theme)
			var picture []byte
			b.call("GET", "/screenshot", nil, &picture)
			file := filepath.Join(*screenshots, fmt.Sprintf("%s-%s-%s.png", name, device, theme))
			if err := os.WriteFile(file, picture, 0o600); err != nil {
				b.t.Fatal(err)
			}
		}
	}
}

// After `parley init`, a team begins without the command line.
func TestNewTeam(t *testing.T) {
	if !*withAiosmtpd {
		t.Skip("only with -aiosmtpd: make peers STEP=mail")
	}
	s := startNewServer(t)
	alice := open(t, s.driver, s.PasswordLink, "en")
	alice.choosePassword("alice's password")
	alice.click(`//nav//button[.="Invite people"]`)
	alice.enter(fieldNamed("Mail addresses"),
		"José García <jose@example.com>\nTom Baker <tbaker@example.com>\nTom Becker <tom@example.com>")
	alice.find(`//dialog//ul[count(li)=3]`) // the preview moves the button
	alice.answer("Invite")
	alice.find(`//dialog//ul[count(li[contains(., "The invitation is sent.")])=3]`)
	alice.photograph("invite")
	alice.answer("Close")

	accept := func(account, title string, fill color.RGBA) *browser {
		link := linkInMail.FindString(s.mailFor(alice, account+"@example.com", "invitation"))
		b := open(t, s.driver, link, "en")
		b.choosePassword("the first password")
		b.setProfile(title, fill)
		return b
	}
	jose := accept("jose", "Accountant", color.RGBA{200, 80, 40, 255})
	baker := accept("tbaker", "Buyer", color.RGBA{40, 120, 200, 255})
	becker := accept("tom", "Driver", color.RGBA{40, 150, 90, 255})

	const payday, lunch = "Do we pay on the 30th?", "Lunch at noon?"
	alice.enter(box, payday+enterKey)
	jose.enter(box, lunch+enterKey)
	jose.replyTo(payday, "On the 31st")
	becker.replyTo(lunch, "I bring soup")
	baker.replyTo(lunch, "And I bread")
	baker.replyTo(payday, "Agreed")
	alice.find(threadsLink + `[@aria-description="2 unread"]`)
	alice.find(article(payday) + `/button[@aria-label="2 replies"][count(.//img)=2]//*[@data-text="2 new"]`)
	alice.lacks(article("Agreed"))
	alice.photograph("room")
	alice.click(article(payday) + `/button[@aria-label="2 replies"]`)
	alice.threadShows(payday, "On the 31st", "Agreed")
	alice.find(threadsLink + `[@aria-description=""]`)
	alice.click(alsoInRoom)
	alice.enter(threadBox, "The 31st it is"+enterKey)
	becker.find(article("The 31st it is"))
	alice.photograph("thread")
	alice.click(`//nav//a[.="Directory"]`)
	alice.enter(`//main//input`, "garcia jose")
	alice.find(`//main//ul[count(li)=1]/li[.//img][contains(., "Accountant")]`)
	alice.photograph("directory")
	jose.account("Profile")
	jose.photograph("profile")
	jose.answer("Cancel")

	baker.account("Sign out")
	baker.find(signIn)
	jose.enter(box, "@Tom Baker, the secret is soup")
	jose.find(`//main//form/small[not(@hidden)][.="Mentions Tom Baker"]`)
	jose.photograph("mention")
	jose.enter(box, enterKey)
	jose.find(messages + `//bdi[@title="tbaker@example.com"]`)
	if text := s.mailFor(alice, "tbaker@example.com", "1 unread mention"); strings.Contains(text, "soup") {
		t.Errorf("the mail has the message: %s", text)
	}
	baker.click(`//button[.="Forgot password"]`)
	baker.enter(fieldNamed("Account or mail address"), "tbaker"+enterKey)
	link := linkInMail.FindString(s.mailFor(alice, "tbaker@example.com", "A new password"))
	baker.call("POST", "/url", map[string]string{"url": link}, nil)
	baker.choosePassword("the second password")
	baker.find(article(payday))
}
