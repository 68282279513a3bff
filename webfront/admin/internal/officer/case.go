package officer

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"sync"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
	"parley/webfront/internal/desk"
)

// caseCounter is a Prover that can count a case without making it.
type caseCounter interface {
	Count(context.Context, adminapi.CaseQuery) (adminapi.CaseCount, error)
}

func (a *API) caseRoutes() []core.Route {
	choice := []core.Param{{Name: "room", Many: true, Doc: "ma-chan URI, GUID, or a present or earlier name; default: all rooms"},
		{Name: "user", Many: true, Doc: "who acted, or wrote or imported a message: an address, admin:NAME, " +
			"group:NAME for its members in the period, hold:NAME for the custodians of a legal hold, or a bare NAME, " +
			"which matches the user and the administrator of that name; default: everybody"},
		core.WithConversations, core.WithRooms, caseOfHold,
		{Name: "withhold_room", Many: true, Doc: "a room to leave out, such as a privileged conversation; the export " +
			"counts its messages. A name must mean one room"},
		{Name: "without_policy_matches", Kind: "boolean", Default: true, Doc: "leave out content policies, their " +
			"matches, blocked texts and reviews; with selected_only also what the people did as administrators"},
		withholdMarked,
		{Name: "since", Kind: "date-time", Doc: "not earlier, RFC 3339"}, {Name: "until", Kind: "date-time", Doc: "not later, RFC 3339"}}
	choice = append(choice, cullingParams...)
	form := []core.Param{{Name: "format", Default: "csv", Doc: "jsonl, csv, eml, lyncxml, actiance, or rsmf"},
		{Name: "option", Many: true, Doc: "option of the format, as NAME=VALUE; files=false leaves out the files"},
		{Name: "earlier", Kind: "integer", Doc: "size of an earlier checkpoint, for a consistency proof; " +
			"it needs selected_only=false"}}
	only := []core.Param{{Name: "selected_only", Kind: "boolean", Default: true,
		Doc: "reveal nothing of other rooms and people; false: the proof has all events of the period"}}
	version := []core.Param{{Name: "version", Values: []string{"3", "4", "5", "6", "7"}, Doc: newestFormatDoc + "7"}}
	return []core.Route{
		{Method: "GET", Path: "/case", Right: roles.LogRead, Recorded: true, Lines: true, Out: adminapi.FeedFile{}, Handle: a.ofCase(a.exportCase),
			Summary: "What selected people did in selected rooms, with a proof that nothing is missing: the files of a directory for parley-verify, in pieces; the last line has ended",
			Params:  slices.Concat(choice, form, only, version)},
		{Method: "GET", Path: "/case/zip", Right: roles.LogRead, Recorded: true, Zip: true, Handle: a.ofCase(a.zipCase),
			Params: slices.Concat(choice, form, only, version),
			Summary: "An eDiscovery export as one zip file, with a page for browsers. " +
				"If the rest cannot be written, the connection is aborted"},
		{Method: "GET", Path: "/case/count", Right: roles.LogRead, Recorded: true, Out: adminapi.CaseCount{},
			Handle: a.ofCase(a.countCase), Params: slices.Concat(choice, only, version),
			Summary: "How many messages, rooms, authors and files the zip file of an eDiscovery export would have"},
	}
}

// ofCase returns a handler that reads the question for a case. The answer reads the log, for at most MaxRebuilds requests at once.
func (a *API) ofCase(answer func(http.ResponseWriter, *http.Request, adminapi.Prover, adminapi.CaseQuery) error) core.Handler {
	return a.proving(func(w http.ResponseWriter, r *http.Request, p adminapi.Prover) error {
		r, hold, err := a.readHold(r)
		if err != nil {
			return err
		}
		q, err := caseQueryOf(r)
		if err != nil {
			return err
		}
		hold.addTo(&q)
		q.AsRead = a.Desk().AsRead
		if err := a.readMarks(r, &q); err != nil {
			return err
		}
		if err := a.readCulling(r, &q, hold.terms); err != nil {
			return err
		}
		chooseParticipants(&q)
		if err := a.splitCaseLists(r.Context(), &q); err != nil {
			return err
		}
		if err := a.resolveCasePeople(r.Context(), &q); err != nil {
			return err
		}
		q.Notes = append(q.Notes, core.ForwardWarnings(a.Pool.State())...)
		core.AddWarnings(w, q.Notes)
		q.Limits = new(event.Disclosure)
		q.Warn = func(warning string) { warnSender(w, r, warning) }
		select {
		case a.Rebuilds <- struct{}{}:
			defer func() { <-a.Rebuilds }()
		default:
			return chat.Refuse(chat.CodeUnavailable, "this node is already answering %d requests that read the whole log, which is the maximum: try again, or use another node", core.MaxRebuilds)
		}
		return answer(w, r, p, q)
	})
}

func caseQueryOf(r *http.Request) (q adminapi.CaseQuery, err error) {
	v := core.QueryOf(r)
	q = adminapi.CaseQuery{Rooms: v.Values["room"], People: v.Values["user"], Format: objects.Lower(v.Get("format")),
		Since: v.Time("since"), Until: v.Time("until"), Earlier: v.Size("earlier"), Options: map[string]string{}}
	reach, err := objects.ReachIn(v.Values, len(q.People) > 0)
	v.Fail(err)
	q.WithConversations, q.WithRooms = reach.WithConversations, reach.WithRooms
	if v.Err != nil {
		return q, v.Err
	}
	q.Format, q.Options["files"] = cmp.Or(q.Format, "csv"), "true"
	q.SelectedOnly, q.WithoutMatches = v.Get("selected_only") != "false", v.Get("without_policy_matches") != "false"
	q.WithoutAdministration = q.SelectedOnly && q.WithoutMatches
	q.Withhold = v.Values["withhold_room"]
	if q.SelectedOnly && q.Earlier != 0 {
		return q, chat.Refuse(chat.CodeInvalid, "earlier needs selected_only=false, because a consistency proof has "+
			"hashes of other events. The export then reveals all activity of its period")
	}
	for _, o := range v.Values["option"] {
		name, value, ok := strings.Cut(o, "=")
		if !ok || name == "" {
			return q, chat.Refuse(chat.CodeInvalid, "option %q is not NAME=VALUE", o)
		}
		q.Options[name] = value
	}
	return q, nil
}

func (a *API) countCase(w http.ResponseWriter, r *http.Request, p adminapi.Prover, q adminapi.CaseQuery) error {
	counter, ok := p.(caseCounter)
	if !ok {
		return chat.Refuse(chat.CodeUnavailable, "this node cannot count cases; ask another one")
	}
	var warnings []string
	q.Warn = func(warning string) { warnings = append(warnings, warning) }
	n, err := counter.Count(r.Context(), q)
	if err == nil || q.Culls() { // the refusal of terms without a hit reveals something too
		err = cmp.Or(a.RecordPolled(r, *q.Limits), err)
	}
	if err != nil {
		return err
	}
	core.AddWarnings(w, warnings)
	n.Notes = strings.TrimSpace(strings.Join(slices.Concat(q.Notes, warnings, []string{n.Notes}), "\n"))
	return answer.JSON(w, http.StatusOK, n)
}

func (a *API) zipCase(w http.ResponseWriter, r *http.Request, p adminapi.Prover, q adminapi.CaseQuery) error {
	q.Page = true
	z := a.newProofZip(w, r, a.Now().UTC().Format("case-2006-01-02-150405.zip"))
	export := &caseExport{api: a, request: r, query: &q}
	_, err := p.Case(r.Context(), q, func() error { return export.begin() }, export.showing(z.Piece))
	if err == nil {
		err = export.listInHold()
	}
	return a.endZip(r, z, err)
}

// caseExport records the export of a case.
type caseExport struct {
	api       *API
	request   *http.Request
	query     *adminapi.CaseQuery
	recorded  event.Disclosure // the limits in the last record
	requested event.Offset     // the record of the request, if the export has a later one of its own
}

// begin records the export.
func (x *caseExport) begin() error {
	if x.query.Culls() {
		return x.recordRequest()
	}
	return x.record()
}

// recordRequest records an export with terms or withheld messages, which can still be refused for these. The record
// has the terms, and says that no message was shown.
func (x *caseExport) recordRequest() error {
	scope := *x.query.Limits
	scope.InFiles = x.query.Filter != "" // so that the removal of a file finds the terms
	err := x.api.RecordRead(x.request, scope)
	x.requested = core.InspectionOf(x.request).Offset()
	return err
}

// withoutTerms returns the request with a reference to the record of its terms in their place.
func (x *caseExport) withoutTerms() *http.Request {
	if x.query.Filter == "" {
		return x.request
	}
	query := x.request.URL.Query()
	query.Del("filter")
	query.Set(desk.TermsRecord, fmt.Sprint(x.requested))
	return core.WithQuery(x.request, query)
}

func (x *caseExport) record() error {
	scope := *x.query.Limits
	scope.Messages, scope.Details, scope.SearchWords = true, true, true
	scope.Files = x.query.Options["files"] != "false" ||
		x.query.Options[adminapi.OptionParticipants] == adminapi.ByRecipients
	x.recorded = *x.query.Limits
	return x.api.RecordRead(x.withoutTerms(), scope)
}

// showing returns write for the pieces of a case. At the first piece the end of the case is fixed, and the record must
// cover that end.
func (x *caseExport) showing(write func(name string, piece []byte) error) func(string, []byte) error {
	cover := sync.OnceValue(func() error {
		// One of the people has just got into a room, or the export has the originals of forwards.
		hasGrown := !reflect.DeepEqual(*x.query.Limits, x.recorded)
		if hasGrown || x.requested != 0 {
			if err := x.record(); err != nil {
				return err
			}
		}
		return core.InspectionOf(x.request).ShowUpTo(x.request.Context(), x.api.Pool.Node().Committed)
	})
	return func(name string, piece []byte) error {
		if err := cover(); err != nil {
			return err
		}
		return write(name, piece)
	}
}

func (a *API) exportCase(w http.ResponseWriter, r *http.Request, p adminapi.Prover, q adminapi.CaseQuery) error {
	var s *answer.Stream
	export := &caseExport{api: a, request: r, query: &q}
	lacks, err := p.Case(r.Context(), q, func() error {
		if err := export.begin(); err != nil {
			return err
		}
		s = answer.NewStream(w)
		return nil
	}, export.showing(func(name string, piece []byte) error {
		return s.Add(adminapi.FeedFile{File: name, Data: base64.StdEncoding.EncodeToString(piece)})
	}))
	if s == nil {
		return err
	}
	if err == nil {
		err = export.listInHold()
	}
	if err == nil {
		err = s.Add(adminapi.FeedFile{Ended: true, Later: lacks.Later, Newer: lacks.Newer, Unshown: lacks.Unshown,
			Vouched: lacks.Vouched})
	}
	return s.End(err)
}
