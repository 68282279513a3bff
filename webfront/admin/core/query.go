package core

import (
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/custodians"
)

// Query reads the parameters of a request. A missing one is 0. Err is the refusal of the first one that is invalid.
type Query struct {
	url.Values
	Err error
}

// QueryOf returns the parameters of a request.
func QueryOf(r *http.Request) *Query { return &Query{Values: r.URL.Query()} }

func (q *Query) Fail(err error) {
	if q.Err == nil {
		q.Err = err
	}
}

func (q *Query) Offset(name string) event.Offset {
	n, err := strconv.ParseUint(q.Get(name), 10, 64)
	if err != nil && q.Has(name) {
		q.Fail(chat.Refuse(chat.CodeInvalid, "%s=%q is not an offset", name, q.Get(name)).InField(name))
	}
	return event.Offset(n)
}

// Events returns the range from..to.
func (q *Query) Events() (from, to event.Offset) {
	from, to = q.Offset("from"), q.Offset("to")
	q.Fail(CheckRange(from, to, math.MaxUint64))
	return from, to
}

func (q *Query) Time(name string) event.Time {
	t, err := objects.ParseTime(name, q.Get(name))
	q.Fail(err)
	return t
}

// Size returns the size of a checkpoint.
func (q *Query) Size(name string) int64 {
	if q.Get(name) == "" {
		return 0
	}
	return q.sizeIn(name, q.Get(name))
}

func (q *Query) sizeIn(name, text string) int64 {
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n < 1 {
		q.Fail(chat.Refuse(chat.CodeInvalid, "%s=%q is not the size of a checkpoint", name, text).InField(name))
	}
	return n
}

// Sizes returns the sizes of several checkpoints.
func (q *Query) Sizes(name string) (out []int64) {
	if n := len(q.Values[name]); n > maxSizes {
		q.Fail(chat.Refuse(chat.CodeInvalid, "the request has %d sizes; the maximum is %d", n, maxSizes))
		return nil
	}
	for _, text := range q.Values[name] {
		out = append(out, q.sizeIn(name, text))
	}
	return out
}

// PageSize returns result_size for a route that has pages.
func (q *Query) PageSize() int {
	n, err := Number(q.Values, ResultSize, defaultPage)
	if q.Fail(err); n > maxPage {
		q.Fail(chat.Refuse(chat.CodeInvalid, "result_size=%d is above the maximum of a page, %d", n, maxPage).
			InField("result_size"))
	}
	return n
}

// Message returns the id of a message.
func (q *Query) Message(name string) uint64 {
	id, err := strconv.ParseUint(q.Get(name), 10, 63)
	if (err != nil || id == 0) && q.Has(name) {
		q.Fail(chat.Refuse(chat.CodeInvalid, "%s=%q is not the id of a message", name, q.Get(name)).InField(name))
	}
	return id
}

func (q *Query) OneOf(names ...string) {
	if len(slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !q.Has(name) })) > 1 {
		q.Fail(chat.Refuse(chat.CodeInvalid, "only one of %s can be given", strings.Join(names, ", ")))
	}
}

func (q *Query) Period(since, until string) event.Period {
	p := event.Period{Since: q.Time(since), Until: q.Time(until)}
	if p.Until != 0 && p.Since > p.Until {
		q.Fail(chat.Refuse(chat.CodeInvalid, "the period ends before it starts (%s)", until).InField(until))
	}
	return p
}

// People returns the people that a parameter names. It refuses a name that nobody has had, which would look like somebody who did nothing.
func (q *Query) People(s *chat.State, name string) (out []event.Principal) {
	for _, text := range q.Values[name] {
		if name == PostedBy.Name && (objects.MeansGroup(s, text) || custodians.NamesHold(text)) {
			continue // SelectPeople resolves it
		}
		who, err := event.Principal(text), error(nil)
		if !strings.HasPrefix(text, "admin:") {
			who, err = objects.Author(s, text)
		}
		if _, known := s.User(who); err == nil && !known && !strings.ContainsAny(text, "@:") && len(s.People().Owners(who)) == 0 {
			err = chat.Refuse(chat.CodeNotFound, "nobody is called %q; for somebody who never had an account here, give the whole address", text).About(who)
		}
		q.Fail(objects.InField(name, err))
		out = append(out, who)
	}
	return out
}

// TotalHeader has the length of a list of which an answer is a page.
const TotalHeader = "Parley-Total"

// Sizes of a page of messages or deeds.
const (
	defaultPage = 25
	maxPage     = 500
)

// CheckRange refuses the events from..to of a log that ends at head, if it does not have them all. to 0 means its end.
func CheckRange(from, to, head event.Offset) error {
	switch {
	case to != 0 && from > to:
		return chat.Refuse(chat.CodeInvalid, "the range begins with event %d, which is after its end, event %d", from, to)
	case from > head:
		to = from
	}
	if to > head {
		return chat.Refuse(chat.CodeInvalid, "event %d does not exist yet: the log ends at event %d", to, head)
	}
	return nil
}

// PageOf returns the part of a list that a request asks for with skip and result_size, and tells the length of the whole.
func PageOf(w http.ResponseWriter, r *http.Request, total int) (from, to int, err error) {
	q := r.URL.Query()
	limit, err := LimitOf(q)
	if err != nil {
		return 0, 0, err
	}
	from, err = Number(q, Skip, 0)
	from = min(from, total)
	w.Header().Set(TotalHeader, strconv.Itoa(total))
	to = from + min(limit, total-from)
	if to < total {
		TellMore(w, Skip.Name, uint64(to))
	}
	return from, to, err
}

// TellMore says which parameter gets what follows the page of an answer. The value 0 is that of an empty page.
func TellMore(w http.ResponseWriter, parameter string, value uint64) {
	next := adminapi.MoreBySize
	if value != 0 {
		next = parameter + "=" + strconv.FormatUint(value, 10)
	}
	w.Header().Add(adminapi.MoreHeader, next)
}

// LimitOf reads the maximum length of a list. Missing means no limit.
func LimitOf(q url.Values) (int, error) { return Number(q, ResultSize, math.MaxInt) }

// Number reads a parameter that counts something.
func Number(q url.Values, p Param, missing int) (int, error) {
	v := q.Get(p.Name)
	if v == "" {
		return missing, nil
	}
	n, err := strconv.ParseUint(v, 10, 31)
	if err != nil {
		return 0, chat.Refuse(chat.CodeInvalid, "%s=%q is not a number from 0 to 2147483647", p.Name, v).InField(p.Name)
	}
	return int(n), nil
}

// maxSizes is the maximum number of checkpoints in a request.
const maxSizes = 1000
