package cli

import (
	"cmp"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/testutil/suite"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
	"parley/webfront/admin/admintest"
)

// workstation has the PowerShell module, and the credentials of a pool in memory.
type workstation struct {
	*testing.T
	dir, server string
	pool        *admintest.Pool
}

func newWorkstation(t *testing.T) *workstation {
	t.Helper()
	w := &workstation{T: t, dir: t.TempDir(), pool: admintest.New(t, "")}
	parley(t, 0, "powershell", w.dir)
	parley(t, 0, "pool", "init", "--dir", w.path("pool"), "--nodes", "1")
	fill(t, w.pool)
	w.server = serveAPI(t, w.path("pool"), w.pool)
	w.parley("user", "set", "alice", "--display-name", "Alice Lee")
	w.parley("ou", "new", "Ulm")
	w.parley("group", "new", "Traders")
	return w
}

func (w *workstation) addNode(id event.NodeID) {
	w.pool.Nodes = append(w.pool.Nodes, adminapi.Member{ID: id, State: adminapi.StateVoter})
	node := chat.Origin{By: event.NodePrincipal(id), Node: id, Trusted: true}
	w.pool.Must(w.T, node, &chat.StartNode{Version: "test"})
}

func (w *workstation) path(name string) string { return filepath.Join(w.dir, name) }

func (w *workstation) parley(args ...string) string {
	w.Helper()
	pool := []string{"--server", w.server, "--credentials", w.path("pool/admin.token")}
	return parley(w.T, 0, slices.Concat(args, pool)...)
}

func (w *workstation) read(name string) string {
	w.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		w.Fatal(err)
	}
	return string(text)
}

// run runs a script in New York's time zone, after testdata/powershell/prelude.ps1. It returns all output.
func (w *workstation) run(script string, environ ...string) string {
	w.Helper()
	cmd := exec.CommandContext(w.Context(), "pwsh", "-NoProfile", "-NonInteractive", "-Command",
		". testdata/powershell/prelude.ps1\n"+script)
	cmd.Env = slices.Concat(os.Environ(), environ, []string{"WORK=" + w.dir, "SERVER=" + w.server, "NO_COLOR=1",
		"HOME=" + w.TempDir(), "TZ=America/New_York", "POWERSHELL_TELEMETRY_OPTOUT=1", "POWERSHELL_UPDATECHECK=Off"})
	said, err := cmd.CombinedOutput()
	if err != nil {
		w.Fatalf("%v\n%s", err, said)
	}
	return string(said)
}

func needPrograms(t *testing.T, names ...string) {
	t.Helper()
	for _, name := range names {
		if _, err := exec.LookPath(name); err != nil {
			t.Skipf("%s is not installed; `make peers STEP=powershell` installs it", name)
		}
	}
}

func TestPowerShellObjects(t *testing.T) {
	suite.Long(t)
	needPrograms(t, "pwsh")
	newWorkstation(t).run("testdata/powershell/objects.ps1")
}

func TestPowerShellPreviewsShowConsequences(t *testing.T) {
	suite.Long(t)
	needPrograms(t, "pwsh")
	w := newWorkstation(t)
	w.parley("user", "new", "olivia", "--unit", "OU=Ulm")
	w.parley("admin", "token", "new", "olivia@contoso.test", "--roles", "administrator",
		"--token-file", w.path("pool/olivia.token"))
	said := w.run("testdata/powershell/previews.ps1")
	for _, want := range []string{
		"What if: Clear-CsPersistentChatRoom on 'Lobby' for messages through 2026-03-01 23:59:59.9999999 -05:00",
		"for messages from 2026-07-01 00:00:00 -04:00 through 2026-07-02 00:00:00 -04:00",
		"and disable the exported chat rooms",
		"Run Clear-CsPersistentChatRoom on 'Lobby' for messages through 2026-04-01 23:59:59.9999999 -04:00?",
	} {
		if !strings.Contains(strings.Join(strings.Fields(said), " "), want) {
			t.Errorf("the output lacks %q:\n%s", want, said)
		}
	}
}

func TestPowerShellNamesAreText(t *testing.T) {
	suite.Long(t)
	needPrograms(t, "pwsh")
	newWorkstation(t).run("testdata/powershell/names.ps1")
}

func TestPowerShellKeepsToVersion5(t *testing.T) {
	suite.Long(t)
	needPrograms(t, "pwsh", "mcs")
	newWorkstation(t).run("testdata/powershell/windows.ps1")
}

// addConversations adds notes, a secret room as an import makes it of direct messages, and a direct conversation,
// which it returns.
func (w *workstation) addConversations() event.RoomID {
	w.parley("category", "set", "General", "--direct-conversations")
	w.parley("room", "new", holds.DirectPrefix+"ann, bob", "--category", "General", "--privacy", "secret")
	alice := chat.Origin{By: "sip:alice@contoso.test", Endpoint: "e1", Node: "n1", Incarnation: 1}
	w.pool.Must(w.T, alice, &chat.OpenDirect{Notes: true})
	return w.pool.Must(w.T, alice, &chat.OpenDirect{With: []event.Principal{"sip:bob@contoso.test"}}).Result.Room
}

func TestPowerShellExportDisablesNoConversation(t *testing.T) {
	suite.Long(t)
	needPrograms(t, "pwsh")
	w := newWorkstation(t)
	w.addConversations()
	w.run("$null = Export-CsPersistentChatData -DBInstance sql.test -AsBytes -DisableExportedNodes")
	for room := range w.pool.State().Rooms() {
		if room.Info.Disabled != (room.Info.Name == "Lobby") {
			t.Errorf("%s is disabled: %v", room.Info.Name, room.Info.Disabled)
		}
	}
}

func TestPowerShellFilesRequestsThatCanBeApproved(t *testing.T) {
	suite.Long(t)
	needPrograms(t, "pwsh")
	w := newWorkstation(t)
	w.parley("admin", "token", "new", "second", "--roles", "administrator", "--token-file", w.path("pool/second.token"))
	w.parley("approval", "on")
	fileAndApprove := func(cmdlet string) {
		t.Helper()
		w.run("Connect @{ Reason = 'tidy up' }\nFails '^waits_for_approval' { " + cmdlet + " }")
		request := fmt.Sprint(w.pool.State().Offset())
		parley(t, 0, "approval", "approve", request, "--server", w.server, "--credentials", w.path("pool/second.token"))
	}

	fileAndApprove("Remove-CsPersistentChatMessage Lobby -UserUri bob -ReplaceMessage Withdrawn")
	left := w.parley("message", "get", "Lobby")
	if strings.Count(left, "Withdrawn") != 1 || strings.Count(left, "hello from") != 1 {
		t.Errorf("want one message replaced, and one left:\n%s", left)
	}
	fileAndApprove("Get-CsPersistentChatRoom | Remove-CsPersistentChatRoom")
	if _, exists := w.pool.State().RoomByName("Lobby"); exists {
		t.Error("the room is not removed")
	}
}

func TestPowerShellNeedsForceForALoss(t *testing.T) {
	suite.Long(t)
	needPrograms(t, "pwsh")
	w := newWorkstation(t)
	w.parley("category", "new", "Brief", "--retention", "30", "--allowed-members-add", "*")
	w.run("testdata/powershell/losses.ps1")
}

func TestPowerShellGuards(t *testing.T) {
	suite.Long(t)
	needPrograms(t, "pwsh")
	w := newWorkstation(t)
	direct := w.addConversations()
	w.parley("admin", "token", "new", "second", "--roles", "administrator")
	w.parley("approval", "on")
	before := w.pool.State().Offset()

	w.run("testdata/powershell/guards.ps1", "DIRECT="+string(direct))
	added := w.pool.State().Offset() - before
	if added != 1 || !strings.Contains(w.parley("approval", "list"), "tidy up") {
		t.Errorf("%d events, want only the request for approval:\n%s", added, w.parley("log", "dump"))
	}
}

func TestPowerShellChecksTheServerAndHidesTheToken(t *testing.T) {
	suite.Long(t)
	needPrograms(t, "pwsh")
	w := newWorkstation(t)
	parley(t, 0, "pool", "init", "--dir", w.path("other"), "--nodes", "1")
	said := w.run("testdata/powershell/connection.ps1", "SERVER_WITH_OTHER_NAME="+w.relayAt("127.0.0.2:0"),
		"EXPIRED_SERVER="+w.serveExpired("expired.pem"))
	token := strings.TrimSpace(w.read(w.path("pool/admin.token")))
	isComplete := strings.Contains(said, "VERBOSE: GET") && strings.Contains(said, "StackTrace")
	if strings.Contains(said, token) || !isComplete {
		t.Errorf("the output has the token, or lacks requests or errors:\n%s", said)
	}
}

// serveExpired starts a server whose certificate has expired, writes that into a file, and returns the URL.
func (w *workstation) serveExpired(file string) string {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		w.Fatal(err)
	}
	end := time.Date(2001, 1, 1, 0, 0, 0, 0, time.UTC)
	template := &x509.Certificate{Subject: pkix.Name{CommonName: "expired"}, NotBefore: end.AddDate(-1, 0, 0),
		NotAfter: end, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		w.Fatal(err)
	}
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	if err := os.WriteFile(w.path(file), text, 0o600); err != nil {
		w.Fatal(err)
	}
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.TLS = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}}
	server.StartTLS()
	w.Cleanup(server.Close)
	return server.URL
}

// relayAt makes the server reachable at another address, and returns that as a URL.
func (w *workstation) relayAt(address string) string {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		w.Skipf("this machine has no second loopback address: %v", err)
	}
	w.Cleanup(func() { _ = listener.Close() })
	pass := func(to, from net.Conn) {
		_, _ = io.Copy(to, from) // either side may hang up
		_ = to.Close()
	}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			if server, err := net.Dial("tcp", strings.TrimPrefix(w.server, "https://")); err == nil {
				go pass(server, client)
				go pass(client, server)
			}
		}
	}()
	return "https://" + listener.Addr().String()
}

// The file has pairs of lines: a cmdlet, and the command that does the same.
const sameEvents = "testdata/powershell/same-events.txt"

func pairsOf(text string) (cmdlets []string, commands [][]string) {
	for line := range strings.Lines(strings.ReplaceAll(text, "\n    ", " ")) {
		if command, ok := strings.CutPrefix(line, "parley "); ok {
			commands = append(commands, strings.Fields(command))
		} else if strings.Contains(line, "-Cs") {
			cmdlets = append(cmdlets, line)
		}
	}
	return cmdlets, commands
}

// ofOneRequest matches what differs between two equal requests.
var ofOneRequest = regexp.MustCompile(`"(command|chain)":"[^"]*"`)

func TestPowerShellLeavesTheEventsOfTheCommands(t *testing.T) {
	suite.Long(t)
	needPrograms(t, "pwsh")
	byCmdlets, byCommands := newWorkstation(t), newWorkstation(t)
	byCmdlets.addNode("n2")
	byCommands.addNode("n2")
	cmdlets, commands := pairsOf(byCmdlets.read(sameEvents))
	byCmdlets.run("Set-Location $env:WORK\n$WarningPreference = 'SilentlyContinue'\n" + strings.Join(cmdlets, ""))
	for _, command := range commands {
		before := byCommands.pool.State().Offset()
		for i := range command {
			command[i] = strings.NewReplacer("$WORK", byCommands.dir, `""`, "").Replace(command[i])
		}
		byCommands.parley(command...)
		if byCommands.pool.State().Offset() == before {
			t.Errorf("parley %s leaves no event", command)
		}
	}
	events := func(w *workstation) []string {
		return strings.Split(ofOneRequest.ReplaceAllString(w.parley("log", "dump", "--json"), ""), "\n")
	}
	got, want := events(byCmdlets), events(byCommands)
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			t.Fatalf("a cmdlet leaves\n%s\nbut its command\n%s", got[i], want[i])
		}
	}
}

// Each cmdlet that changes something is compared with its command, with every parameter that it sends.
func TestAllChangesOfCmdletsAreCompared(t *testing.T) {
	w := &workstation{T: t, dir: t.TempDir()}
	parley(t, 0, "powershell", w.dir)
	var tables struct {
		Requests map[string]struct {
			Method, Path string
			Parameters   map[string]struct{ Role string }
		}
	}
	_, text, _ := strings.Cut(w.read(w.path("Parley/Parley.psm1")), "$Tables = ConvertFrom-Json @'")
	if err := json.NewDecoder(strings.NewReader(text)).Decode(&tables); err != nil || len(tables.Requests) == 0 {
		t.Fatal(cmp.Or(err, io.EOF))
	}
	cmdlets, _ := pairsOf(w.read(sameEvents))
	for name, request := range tables.Requests {
		if request.Method == "GET" || request.Path == "" {
			continue
		}
		var calls []string
		for _, line := range cmdlets {
			if _, call, ok := strings.Cut(line, name+" "); ok {
				calls = append(calls, strings.Fields(call)...)
			}
		}
		if calls == nil {
			t.Errorf("%s lacks %s", sameEvents, name)
		}
		for parameter, p := range request.Parameters {
			if p.Role == "field" && !slices.Contains(calls, "-"+parameter) {
				t.Errorf("%s lacks %s -%s", sameEvents, name, parameter)
			}
		}
	}
}
