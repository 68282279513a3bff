// Package mgctest makes up the database of a Persistent Chat server, and writes it as the script in
// docs/administer/Dump-Mgc.ps1 does. Its memory does not grow with the number of messages.
//
// The firm's domain is contoso.test, and its people are user1, user2 and so on. Every 20th has left. Room n, from 1, is open, closed
// or secret as n divided by 3 leaves 1, 2 or 0; user1 is a member of all. The group Contractors, with every 10th user, is denied.
package mgctest

import (
	"bufio"
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"parley/app/internal/importer/convert"
	"parley/app/internal/importer/lync"
)

// Size says what to make. The same Size gives the same files.
type Size struct {
	Seed                   uint64
	Users, Rooms, Messages int
	FileEvery              int       // every so many messages link to a file in the share; 0: none
	Since, Until           time.Time // only the messages of this period; zero: no limit

	Text func() string // returns the text of the next message; nil: texts are made of a few words
}

// The messages are spread evenly over these ten years.
var (
	Begin = time.Date(2014, 1, 1, 0, 0, 0, 0, time.UTC)
	End   = Begin.AddDate(10, 0, 0)
)

// Texts are the first messages: those that a table carries only with care.
var Texts = []string{"NULL", `a, b; "c"` + "\td", "two\r\nlines\n\nand more\n", " 007 ", "=1+1", "\ufeffmark", "bell\a and \x00 zero", "lone\rreturn",
	"Grüße, 你好 🙂 \ufffd", "#TYPE text", "channelId,chatId\n1,2", `C:\new\table`}

// Canary ends each header, and its cells are empty.
const Canary = "unicode_ü日"

// Ids of principals and nodes.
const (
	domainID, unitID, staffID, contractorsID = 2, 3, 4, 5
	beforeUsers                              = 10
	categoryID                               = 2
	beforeRooms                              = 2
)

// GUID returns that of a "room", "user", "file" and so on with a number.
func GUID(kind string, n int) string { return convert.ID("mgctest", kind, strconv.Itoa(n)) }

// Write writes a dump into a directory, which it creates.
func Write(dir string, s Size) error {
	if s.Users < 1 || s.Rooms < 1 {
		return errors.New("a database needs a user and a room")
	}
	g := &generator{Size: s, dir: dir, err: os.MkdirAll(dir, 0o700)}
	g.messages()
	g.directory()
	g.tree()
	g.table("counts", "tableName,rowsWritten", func(put func(...any)) {
		for _, c := range g.counts {
			put(c...)
		}
	})
	return g.err
}

type generator struct {
	Size
	dir    string
	counts [][]any
	err    error
}

// table writes a file. A cell is a text, a number, or nil for null.
func (g *generator) table(name, header string, rows func(put func(cells ...any))) {
	f, err := os.Create(filepath.Join(g.dir, name+".csv"))
	if g.err = cmp.Or(g.err, err); err != nil {
		return
	}
	out, n := bufio.NewWriterSize(f, 1<<16), 0
	line := []byte(header + "," + Canary + "\r\n")
	_, _ = out.Write(line) // Flush has the error
	rows(func(cells ...any) {
		line = line[:0]
		for _, c := range cells {
			if text, ok := c.(string); ok {
				line = append(append(append(line, '"'), strings.ReplaceAll(text, `"`, `""`)...), '"')
			} else if c != nil {
				line = fmt.Append(line, c)
			}
			line = append(line, ',')
		}
		line = append(line, "\r\n"...) // after the cell of the canary
		_, _ = out.Write(line)         // the same
		n++
	})
	g.counts = append(g.counts, []any{name, n})
	g.err = cmp.Or(g.err, errors.Join(out.Flush(), f.Close()))
}

func (g *generator) directory() {
	const dc = "DC=corp,DC=contoso,DC=local"
	g.table("tblPrincipal", "prinID,prinGuid,prinUri,prinName,prinDisplayName,prinCompanyName,prinEmail,prinADPath,prinDisabled,prinTypeID", func(put func(...any)) {
		put(1, GUID("system", 1), "ma-grp://system", nil, nil, nil, nil, nil, 0, 4)
		put(domainID, GUID("domain", 1), "ma-grp://domain", nil, nil, nil, nil, dc, 0, 8)
		put(unitID, GUID("unit", 1), "ma-grp://people", nil, nil, nil, nil, "OU=People,"+dc, 0, 10)
		put(staffID, GUID("group", 1), "ma-grp://staff", nil, nil, nil, nil, "CN=Staff,OU=People,"+dc, 0, 9)
		put(contractorsID, GUID("group", 2), "ma-grp://contractors", nil, nil, nil, nil, "CN=Contractors,OU=People,"+dc, 0, 9)
		for u := 1; u <= g.Users; u++ {
			name, address, state := fmt.Sprint("User ", u), fmt.Sprintf("user%d@contoso.test", u), 0
			if u%20 == 0 {
				state = 2
			}
			put(beforeUsers+u, GUID("user", u), "sip:"+address, name, name, "Contoso", address, "CN="+name+",OU=People,"+dc, state, 5)
		}
	})
	g.table("tblPrincipalAffiliations", "principalID,affiliationID", func(put func(...any)) {
		for u := 1; u <= g.Users; u++ {
			for _, of := range []int{beforeUsers + u, domainID, unitID, staffID} {
				put(beforeUsers+u, of)
			}
			if u%10 == 0 {
				put(beforeUsers+u, contractorsID)
			}
		}
	})
	g.table("tblPrincipalMembers", "prinID,memberADPath", func(func(...any)) {})
}

func (g *generator) tree() {
	const member, manager, voiced, creator = 7, 3, 12, 5 // Microsoft does not document the numbers
	list := func(name, header string, rows ...[]any) {
		g.table(name, header, func(put func(...any)) {
			for _, r := range rows {
				put(r...)
			}
		})
	}
	list("tblRoleType", "rtypeID,rtypeDesc", []any{member, "Member"}, []any{manager, "Manager"}, []any{voiced, "Voiced"}, []any{creator, "Creator"})
	list("tblEnumValue", "valueID,attributeValue", []any{2, "private"}, []any{3, "scope"}, []any{4, "normal"}, []any{5, "auditorium"}, []any{6, "open"})
	list("tblSiopWhiteList", "siopID,siopName,siopUrl", []any{GUID("add-in", 1), "Prices", "https://prices.contoso.test/"})
	list("tblScopePrincipal", "scopeNodeID,scopePrinID,scopeIsDenied", []any{categoryID, domainID, 0}, []any{categoryID, contractorsID, 1})
	g.table("tblNode", "nodeID,nodeGuid,parentID,nodeType,nodeName,nodeDesc,invite,logged,filePost,disabled,behavior,visibility,siopID,nodeAddedBy,nodeAddedOn", func(put func(...any)) {
		put(1, GUID("category", 0), 1, 1, "Root", "", 1, 1, 1, 0, 4, 3, nil, 1, lync.Ticks(Begin))
		put(categoryID, GUID("category", 1), 1, 1, "Desks", "", 0, 1, 1, 0, 4, 3, nil, 1, lync.Ticks(Begin))
		for r := 1; r <= g.Rooms; r++ {
			behavior, addIn := 4, any(nil)
			if r%5 == 0 {
				behavior, addIn = 5, GUID("add-in", 1)
			}
			put(beforeRooms+r, GUID("room", r), categoryID, 0, fmt.Sprint("Desk ", r), "", nil, nil, nil, 0, behavior, []int{2, 6, 3}[r%3], addIn, beforeUsers+1, lync.Ticks(Begin))
		}
	})
	g.table("tblPrincipalRole", "prinRoleNodeID,prinRolePrinID,prinRoleTypeID", func(put func(...any)) {
		put(categoryID, beforeUsers+1, creator)
		for r := 1; r <= g.Rooms; r++ {
			put(beforeRooms+r, beforeUsers+1, member)
			put(beforeRooms+r, beforeUsers+1, manager)
			if r%3 != 0 {
				put(beforeRooms+r, staffID, member)
			}
			if r%5 == 0 {
				put(beforeRooms+r, beforeUsers+1, voiced)
			}
		}
	})
}

var words = strings.Fields("the price of gas oil and power is up down flat since noon we buy sell hold ten lots for March please check, thanks. done why? Zürich")

// messages writes tblChat in the order of time, so the rooms are mixed. A few rooms have most of the messages.
func (g *generator) messages() {
	random := rand.New(rand.NewPCG(g.Seed, 0))
	last, count, timeSum := make([]int, g.Rooms+1), make([]int, g.Rooms+1), make([]int64, g.Rooms+1)
	step := max((lync.Ticks(End)-lync.Ticks(Begin))/int64(max(g.Messages, 1)), 1)
	since, until := cmp.Or(g.Since, Begin), cmp.Or(g.Until, End)
	earlier, later := 0, 0
	g.table("tblChat", "channelId,chatId,chatDate,userId,isAlert,content,rtf,content64", func(put func(...any)) {
		for i := range g.Messages {
			room, user, ticks := 1+random.IntN(1+random.IntN(g.Rooms)), 1+random.IntN(g.Users), lync.Ticks(Begin)+int64(i)*step+random.Int64N(step)
			var said strings.Builder
			for range 2 + random.IntN(24) {
				said.WriteString(words[random.IntN(len(words))] + " ")
			}
			text, rtf, exact, alert := said.String()+strconv.Itoa(i), any(nil), any(nil), 0
			if g.Text != nil {
				text = g.Text()
			}
			last[room]++
			switch {
			case ticks < lync.Ticks(since):
				earlier++
				continue
			case ticks >= lync.Ticks(until):
				later++
				continue
			case i < len(Texts):
				if text = Texts[i]; text == "NULL" || strings.ContainsAny(strings.ReplaceAll(text, "\r\n", ""), "\x00\a\r\ufeff\ufffd") {
					text, exact = "", base64.StdEncoding.EncodeToString([]byte(text))
				}
			case g.FileEvery > 0 && i%g.FileEvery == 0:
				text = g.file(room, i)
			case i%97 == 0:
				text = fmt.Sprintf("[STORY]Report %d\r\n%s", i, text)
			case i%41 == 0:
				text, alert = text+` <a href="https://prices.contoso.test/?day=1">prices</a>`, 1
			case i%7 == 0:
				rtf = `{\rtf1\ansi ` + strings.ReplaceAll(text, "ü", `\'fc`) + "}"
			}
			put(beforeRooms+room, last[room], ticks, beforeUsers+user, alert, text, rtf, exact)
			count[room]++
			timeSum[room] += ticks % 10_000
		}
	})
	g.table("totals", "channelId,messages,timeSum", func(put func(...any)) {
		for room, n := range count {
			if n > 0 {
				put(beforeRooms+room, n, timeSum[room])
			}
		}
	})
	g.table("period", "since,until,earlier,later", func(put func(...any)) {
		put(lync.Ticks(since), lync.Ticks(until), earlier, later)
	})
	g.table("times", "chatDate,asDate", func(put func(...any)) { put(635608872001234567, "2015-03-02T10:00:00.123") })
}

// file writes the file of message i, whose content is "content i", and returns the text that links to it.
func (g *generator) file(room, i int) string {
	dir := filepath.Join(g.dir, "files", GUID("room", room))
	g.err = cmp.Or(g.err, os.MkdirAll(dir, 0o700), os.WriteFile(filepath.Join(dir, GUID("file", i)+".txt"), fmt.Append(nil, "content ", i), 0o600))
	return fmt.Sprintf("ma-filelink://contoso.test/%s/%s/notes%%20%d.txt", GUID("room", room), GUID("file", i), i)
}
