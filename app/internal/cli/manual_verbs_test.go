package cli

import (
	"cmp"
	"context"
	"encoding/pem"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/manpage"
	"parley/app/internal/cli/verbs"
	"parley/internal/admin/adminapi"
	"parley/projections/chat/roles"
)

// The roles of a verb are those that may use all routes that it asks. The first route is found by running the verb.

const noRole = "none: it is local"

// withoutAPI are the verbs that do not use the admin API.
var withoutAPI = map[string]string{"sandbox": noRole, "serve": noRole, "man": noRole, "version": noRole, "config check": noRole, "config reference": noRole,
	"destination mark": noRole, "manual": noRole, "init": noRole, "pool rejoin": noRole, "powershell": noRole,

	"pool init": noRole, "pool recover": noRole, "pool renew": noRole, "pool dns": noRole, "pool key new": noRole, "backup verify": noRole,
	"backup restore": noRole, "data convert": noRole, "drill list": noRole, "drill verify": noRole, "test message": "none: it signs in as two users"}

// verbArguments are for the verbs that ask nothing with the arguments of their usage line. A word that begins with @ is a file.
var verbArguments = map[string]string{"user import": "@users.csv", "group import": "@names.csv", "ou import": "@names.csv", "data import": "@rows.jsonl",
	"data export": "@export", "backup create": "@backup", "pool canary": "@", "pool add": "n9 --addr 127.0.0.1:9", "feed cut": "x --max-events 1",
	"feed retire":  "x --until 2020-01-01",
	"feed release": "x --mails 1 --reason x", "feed replay": "x --out @replay", "feed prove": "--feed x --out @proof", "case export": "--out @case",
	"log state": "--at 1", "log lost": "@rows.jsonl", "wall prove": "x --out @wall.zip",
	"supervision prove": "x --out @supervision.zip",
	"sip trace":         "--user x --out @trace"}

// laterRoutes are those that a verb asks only after an answer.
var laterRoutes = map[string][]string{
	"doctor": {"GET /machines", "GET /feeds"}, "pool top": {"GET /feeds"}, "pool canary": {"GET /log/state"}, "backup create": {"GET /backup"},
	"pool restart": {"POST /members/x/restart"}, "pool voters": {"POST /members/x/promote"}, "pool balance": {"POST /members/x/shed"},
	"feed prove": {"GET /log/records", "GET /feeds/x/texts", "GET /feeds/x/stored", "GET /feeds/x/bucket"},
	"drill run":  {"POST /rooms", "POST /leader"},

	"pool upgrade finish": {"POST /upgrade/finish"},
}

// firstRoute returns a function that runs a verb until its first request, and returns that.
func firstRoute(t *testing.T) func(c *cobra.Command, words string) string {
	asked, stopped := make(chan string), make(chan struct{})
	server := httptest.NewTLSServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		asked <- r.Method + " " + strings.TrimPrefix(r.URL.Path, adminapi.Prefix)
		<-stopped
	}))
	t.Cleanup(server.Close)
	dir := t.TempDir()
	for name, content := range map[string]string{"token": "x", "users.csv": "address\nalice@contoso.test\n", "names.csv": "name\nx\n",
		"rows.jsonl": `{"row":"header","format":"parley-data","version":1}` + "\n" + `{"row":"end"}`,
		"ca.pem":     string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return func(c *cobra.Command, words string) string {
		args := append(strings.Fields(words), "--server", server.URL, "--credentials", filepath.Join(dir, "token"))
		for arg := range strings.FieldsSeq(cmp.Or(verbArguments[words], strings.Repeat("x ", len(strings.Fields(c.Use))-1))) {
			args = append(args, strings.Replace(arg, "@", dir+"/", 1))
		}
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		var said strings.Builder
		ended := make(chan int)
		go func() {
			ended <- newApp(io.Discard, &said, "HOME="+dir).run(ctx, args)
		}()
		select {
		case first := <-asked:
			stop()
			<-ended
			stopped <- struct{}{}
			return first
		case <-ended:
			t.Fatalf("parley %s asks no route; add it to verbArguments or withoutAPI: %s", words, &said)
			return ""
		}
	}
}

// rolesText names roles in a table.
func rolesText(who []string) string {
	if len(who) == len(roles.All()) {
		return "all"
	}
	return strings.Join(who, ", ")
}

func TestVerbsPage(t *testing.T) {
	api, first := readDescription(t), firstRoute(t)
	known := map[string]string{"drill run": "GET /status"} // it needs the directory of a pool
	for _, v := range verbs.All() {
		known[v.Words] = v.Method + " " + strings.ReplaceAll(v.Path, "{}", "x")
	}
	const administrator = "administrator"
	var rows mergedRows
	root := testApp().root()
	err := manpage.Each(root, func(c *cobra.Command) error {
		if c.HasSubCommands() {
			return nil
		}
		words := strings.TrimPrefix(c.CommandPath(), "parley ")
		who := withoutAPI[words]
		if who == "" {
			if known[words] == "" {
				known[words] = first(c, words)
			}
			may := api.roles(t, known[words])
			for _, route := range laterRoutes[words] {
				may = slices.DeleteFunc(may, func(role string) bool { return !slices.Contains(api.roles(t, route), role) })
			}
			who = rolesText(may)
			for _, local := range []string{"data", "sandbox"} {
				if c.Flags().Lookup(local) != nil {
					who += "; none with `--" + local + "`"
				}
			}
		}
		if who == administrator { // the page says that of all commands that it does not list
			return nil
		}
		group := strings.TrimPrefix(c.Parent().CommandPath(), "parley ")
		link := fmt.Sprintf("[%s](options.md#%s)", literal(c.Name()), manpage.Name(c))
		rows.add(literal(group), link, strings.TrimPrefix(who, administrator+", "))
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, words := range slices.Concat(slices.Collect(maps.Keys(withoutAPI)), slices.Collect(maps.Keys(verbArguments)), slices.Collect(maps.Keys(laterRoutes))) {
		if find(root, words) == nil {
			t.Errorf("there is no verb %q", words)
		}
	}
	rows.add("`parley`", "`completion`", noRole)
	slices.SortStableFunc(rows, func(a, b mergedRow) int {
		key := func(r mergedRow) string { return strings.TrimPrefix(strings.Trim(r.first, "`"), "parley") }
		return strings.Compare(key(a), key(b))
	})
	head := tableHead("Group", "Commands", "Roles besides administrator")
	generated(t, "commands.md", "commands", head+rows.String())
}

// mergedRows are the rows of a table of three columns. Rows that differ only in the middle are one.
type mergedRows []mergedRow

type mergedRow struct {
	first, last string
	middle      []string
}

func (rows *mergedRows) add(first, middle, last string) {
	i := slices.IndexFunc(*rows, func(r mergedRow) bool { return r.first == first && r.last == last })
	if i < 0 {
		i, *rows = len(*rows), append(*rows, mergedRow{first: first, last: last})
	}
	(*rows)[i].middle = append((*rows)[i].middle, middle)
}

func (rows mergedRows) String() (text string) {
	for _, r := range rows {
		text += tableRow(r.first, strings.Join(r.middle, ", "), r.last)
	}
	return text
}
