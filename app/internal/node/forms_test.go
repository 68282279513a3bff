package node

import (
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"strings"
	"testing"

	"parley/app/internal/config"
	"parley/projections/chat"
	"parley/webfront/browser"
)

// abortUpload sends half of a bot's file, and waits until the server has ended the request.
func abortUpload(t *testing.T, address string, settings *tls.Config, authorization, key string) {
	t.Helper()
	settings = settings.Clone()
	settings.NextProtos = nil
	connection, err := (&tls.Dialer{Config: settings}).DialContext(t.Context(), "tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer connection.Close()
	const request = "POST %s/rooms/Lobby/files?name=a.log HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: %s\r\n" +
		"Idempotency-Key: %s\r\nContent-Length: 6\r\n\r\npas"
	_, err = fmt.Fprintf(connection, request, browser.BotPrefix, authorization, key)
	if err := errors.Join(err, connection.(*tls.Conn).CloseWrite()); err != nil {
		t.Fatal(err)
	}
	answer, err := io.ReadAll(connection)
	if !strings.HasPrefix(string(answer), "HTTP/1.1 503") || !strings.Contains(string(answer), "only 3 of 6 bytes") {
		t.Fatalf("an aborted upload gets %q, %v", answer, err)
	}
}

// A server without SIP serves browsers and bots, and stores the file of a bot's form.
func TestBotUploadsFormsToAServerWithoutSIP(t *testing.T) {
	t.Parallel()
	x := newPool(t, 1, slog.New(slog.DiscardHandler), func(c *config.Config) {
		c.Listen.SIP, c.Listen.SIPS, c.Files.Blocked = "", "", []string{"*.exe, *.BAT", "*"}
	})
	transport := &http.Transport{TLSClientConfig: x.nodes[0].identity.PeerClient(x.cfg[0].Node)}
	t.Cleanup(transport.CloseIdleConnections)
	client := &seat{&balanced{t, x, &http.Client{Transport: transport}}, x.nodes[0].Addresses().HTTPS, "alice"}
	ready := httptest.NewRecorder()
	x.nodes[0].readiness().ServeHTTP(ready, httptest.NewRequestWithContext(t.Context(), "GET", "/readyz?sip", nil))
	if ready.Code != 503 {
		t.Errorf("a load balancer would send SIP clients: %d", ready.Code)
	}
	if offer := client.want(200, "GET", browser.Prefix+"/session", ""); !strings.Contains(offer, `"no_sip":true`) {
		t.Errorf("the web client would offer device passwords: %s", offer)
	}
	var bot browser.Token
	issued := client.want(201, "POST", browser.BotPrefix+"/token", "", "Authorization", "Basic YWxpY2U6cGFybGV5")
	if err := json.Unmarshal([]byte(issued), &bot); err != nil {
		t.Fatal(err)
	}
	bearer := "Bearer " + bot.Token
	upload := func(status int, query, contentType, body, key string) string {
		t.Helper()
		return client.want(status, "POST", browser.BotPrefix+"/rooms/Lobby/files"+query, body,
			"Authorization", bearer, "Content-Type", contentType, "Idempotency-Key", key)
	}
	const form, end = "multipart/form-data; boundary=b", "--b--\r\n"
	part := func(parameters, content string) string {
		return "--b\r\nContent-Disposition: form-data; " + parameters + "\r\n\r\n" + content + "\r\n"
	}
	file, field := part("name=file; filename=a.log", "passed"), part("name=channel", "x")
	largest := strings.Repeat("x", int(x.nodes[0].views.State().Limits().MaxFileSizeKB<<10))

	for _, c := range []struct{ query, contentType, body, name, content string }{
		{"", form, file + end, "a.log", "passed"},
		{"?name=b.log", `Multipart/Form-Data; Boundary="b"`, file + "--b--", "b.log", "passed"},
		{"", form, part(`name=f; filename="C:\\logs\\empty.log"`, "") + end, "empty.log", ""},
		{"", form, part("name=f; filename=largest.log", largest) + end, "largest.log", largest},
		{"?name=a.mht", "multipart/related; boundary=b", file + end, "a.mht", file + end},
		{"?name=plain.log", "multipart/form-data", "- passed", "plain.log", "- passed"},
		{"?name=short.log", "multipart/form-data", "-", "short.log", "-"},
		{"", "multipart/form-data; boundary====1===; charset=utf-8",
			strings.ReplaceAll(file+end, "--b", "--===1==="), "a.log", "passed"},
		{"?name=a.eml", "message/rfc822", file + end, "a.eml", file + end},
	} {
		var got browser.Upload
		answer := upload(200, c.query, c.contentType, c.body, "")
		if err := json.Unmarshal([]byte(answer), &got); err != nil || got.File == nil || got.File.Name != c.name {
			t.Fatalf("%s: %s, %v", c.name, answer, err)
		}
		path := browser.BotPrefix + "/files/" + string(got.File.ID) + "/" + c.name
		if stored := client.want(200, "GET", path, "", "Authorization", bearer); stored != c.content {
			t.Errorf("%s is stored as %.200q", c.name, stored)
		}
	}

	message := strings.ReplaceAll(part("name=text", "built")+end, "--b", "--===1===")
	client.want(200, "POST", browser.BotPrefix+"/rooms/Lobby/messages", message,
		"Authorization", bearer, "Content-Type", "multipart/form-data; boundary====1===")

	advice := client.want(400, "POST", browser.BotPrefix+"/rooms/Lobby/messages", file+end,
		"Authorization", bearer, "Content-Type", form)
	if !strings.Contains(advice, "POST /bots/v1/rooms/ROOM/files") {
		t.Errorf("a token for all rooms is told: %s", advice)
	}

	first := upload(200, "", form, file+end, "k")
	if upload(200, "", form, file+end, "k") != first {
		t.Error("a repeated form is stored again")
	}
	upload(409, "", form, part("name=file; filename=a.log", "failed")+end, "k")

	for _, c := range []struct {
		status                   int
		contentType, body, cause string
	}{
		{400, form, end, "has no file"},
		{400, form, field + file + end, "channel"},
		{400, form, file + field + end, "channel"},
		{400, form, file + file + end, "several files"},
		{400, form, file, "ends before"},
		{400, form, file + "--b\r\n", "ends before"},
		{400, form, file + "--b\r\nContent-Disposition: form-data; name=g; filename=b.log\r\n", "several files"},
		{400, form, "passed", "ends before"},
		{400, form, "--b\r\nno header\r\n\r\n" + end, "not valid"},
		{400, "multipart/form-data", file + end, "no boundary"},
		{400, form, part("name=f; filename=a.log\r\nContent-Transfer-Encoding: base64", "eA==") + end, "base64"},
		{403, form, part("name=f; filename=run.bat", "echo") + end, "type bat"},
		{403, form, part("name=f; filename=run.bat", "cut off"), "type bat"}, // before the form's end is missed
		{413, form, part("name=f; filename=a.log", largest+"x") + end, "maximum"},
	} {
		if answer := upload(c.status, "", c.contentType, c.body, "refused"); !strings.Contains(answer, c.cause) {
			t.Errorf("%.200q: %s", c.body, answer)
		}
	}
	upload(200, "", form, file+end, "refused") // no refusal has used the key

	for range 20 { // the limit of unfinished uploads
		abortUpload(t, client.at, transport.TLSClientConfig, bearer, "")
	}
	abortUpload(t, client.at, transport.TLSClientConfig, bearer, "aborted")
	if answer := upload(200, "?name=a.log", "text/plain", "passed", "aborted"); !strings.Contains(answer, `"file"`) {
		t.Errorf("the repetition of an aborted upload gets %s", answer)
	}
	client.want(400, "GET", browser.BotPrefix+"/search?text=passed&file_contents=yes", "", "Authorization", bearer)

	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	client.client.Jar = jar
	client.want(200, "POST", browser.Prefix+"/session", `{"address":"alice","password":"parley"}`)
	lobby, _ := x.nodes[0].views.State().RoomByName("Lobby")
	piece := browser.Prefix + "/rooms/" + string(lobby.ID) + "/files/key?name=a.log&size=6"
	send := func(status int, method, path, contentType, body string) string {
		t.Helper()
		return client.want(status, method, path, body, "Sec-Fetch-Site", "same-origin", "Content-Type", contentType,
			"Parley-User", "alice@"+x.cfg[0].Domain)
	}
	for method, path := range map[string]string{"POST": piece, "PUT": browser.Prefix + "/me/picture"} {
		for _, contentType := range []string{form, "multipart/form-data", "multipart/form-data; boundary==b="} {
			if answer := send(400, method, path, contentType, file+end); !strings.Contains(answer, "takes no form") {
				t.Errorf("%s as %s: %s", path, contentType, answer)
			}
		}
	}
	if answer := send(200, "POST", piece, "multipart/form-data", "passed"); !strings.Contains(answer, `"received":6`) {
		t.Errorf("a plain file with the type of a form: %s", answer)
	}

	client.client.Jar = nil
	lobby.Info.ReadOnly = true
	client.do(&chat.ChangeRoom{ID: lobby.ID, Info: lobby.Info, Revision: lobby.Revision})
	upload(403, "", form, file, "new") // before the form's end is missed
	upload(403, "", form, file, "")
	if again := upload(200, "", form, file+end, "k"); again != first {
		t.Errorf("the repetition in an archived room gets %s, want %s", again, first)
	}
}
