package admin

import (
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"parley/internal/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/custodians"
)

// query reads the parameters of a request. A missing one is 0. err is the refusal of the first one that is invalid.
type query struct {
	url.Values
	err error
}

func queryOf(r *http.Request) *query { return &query{Values: r.URL.Query()} }

func (q *query) fail(err error) {
	if q.err == nil {
		q.err = err
	}
}

func (q *query) offset(name string) event.Offset {
	n, err := strconv.ParseUint(q.Get(name), 10, 64)
	if err != nil && q.Has(name) {
		q.fail(chat.Refuse(chat.CodeInvalid, "%s=%q is not an offset", name, q.Get(name)))
	}
	return event.Offset(n)
}

// events returns the range from..to.
func (q *query) events() (from, to event.Offset) {
	from, to = q.offset("from"), q.offset("to")
	q.fail(checkRange(from, to, math.MaxUint64))
	return from, to
}

func (q *query) time(name string) event.Time {
	t, err := objects.ParseTime(name, q.Get(name))
	q.fail(err)
	return t
}

// size returns the size of a checkpoint.
func (q *query) size(name string) int64 {
	if q.Get(name) == "" {
		return 0
	}
	return q.sizeIn(name, q.Get(name))
}

func (q *query) sizeIn(name, text string) int64 {
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n < 1 {
		q.fail(chat.Refuse(chat.CodeInvalid, "%s=%q is not the size of a checkpoint", name, text))
	}
	return n
}

// sizes returns the sizes of several checkpoints.
func (q *query) sizes(name string) (out []int64) {
	if n := len(q.Values[name]); n > maxSizes {
		q.fail(chat.Refuse(chat.CodeInvalid, "the request has %d sizes; the maximum is %d", n, maxSizes))
		return nil
	}
	for _, text := range q.Values[name] {
		out = append(out, q.sizeIn(name, text))
	}
	return out
}

// pageSize returns result_size for a route that has pages.
func (q *query) pageSize() int {
	n, err := number(q.Values, resultSize, defaultPage)
	if q.fail(err); n > maxPage {
		q.fail(chat.Refuse(chat.CodeInvalid, "result_size=%d is above the maximum of a page, %d", n, maxPage))
	}
	return n
}

// message returns the id of a message.
func (q *query) message(name string) uint64 {
	id, err := strconv.ParseUint(q.Get(name), 10, 63)
	if (err != nil || id == 0) && q.Has(name) {
		q.fail(chat.Refuse(chat.CodeInvalid, "%s=%q is not the id of a message", name, q.Get(name)))
	}
	return id
}

func (q *query) oneOf(names ...string) {
	if len(slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !q.Has(name) })) > 1 {
		q.fail(chat.Refuse(chat.CodeInvalid, "only one of %s can be given", strings.Join(names, ", ")))
	}
}

func (q *query) period(since, until string) event.Period {
	p := event.Period{Since: q.time(since), Until: q.time(until)}
	if p.Until != 0 && p.Since > p.Until {
		q.fail(chat.Refuse(chat.CodeInvalid, "the period ends before it starts (%s)", until))
	}
	return p
}

// people returns the people that a parameter names. It refuses a name that nobody has had, which would look like somebody who did nothing.
func (q *query) people(s *chat.State, name string) (out []event.Principal) {
	for _, text := range q.Values[name] {
		if name == postedBy.Name && (objects.NamesGroup(text) || custodians.NamesHold(text)) {
			continue // selectPeople resolves it
		}
		who, err := event.Principal(text), error(nil)
		if !strings.HasPrefix(text, "admin:") {
			who, err = objects.Author(s, text)
		}
		if _, known := s.User(who); err == nil && !known && !strings.ContainsAny(text, "@:") && len(s.People().Owners(who)) == 0 {
			err = chat.Refuse(chat.CodeNotFound, "nobody is called %q; for somebody who never had an account here, give the whole address", text).About(who)
		}
		q.fail(err)
		out = append(out, who)
	}
	return out
}
