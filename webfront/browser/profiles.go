package browser

import (
	"cmp"
	"io"
	"net/http"
	"strconv"
	"time"

	"parley/internal/admin/objects"
	"parley/internal/front/access/apart"
	"parley/internal/front/answer"
	"parley/internal/front/portrait"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

const directoryPage = 50 // people

// directoryList is a page of the directory.
type directoryList struct {
	People []view.Profile `json:"people"`
	More   bool           `json:"more,omitempty"`
}

// listDirectory answers with the people whom the user may know of, by name or the best matches first, without the
// first skip.
func (c *call) listDirectory() error {
	skip, err := strconv.ParseUint(cmp.Or(c.r.URL.Query().Get("skip"), "0"), 10, 31)
	if err != nil {
		return chat.Refuse(chat.CodeInvalid, "skip=%.40q is not a number", c.r.URL.Query().Get("skip"))
	}
	st := c.front.cfg.Pool.State()
	listable := apart.Listable(st, c.in.User, "")
	out := directoryList{People: []view.Profile{}}
	for user := range c.front.people.At(st).Matching(c.typedName()) {
		switch {
		case !st.Enabled(user) || !listable(user):
		case skip > 0:
			skip--
		case len(out.People) < directoryPage:
			out.People = append(out.People, view.ProfileOf(st, user))
		default:
			out.More = true
			return answer.JSON(c.w, http.StatusOK, out)
		}
	}
	return answer.JSON(c.w, http.StatusOK, out)
}

// personOfPath returns the account that the path names, unless an information barrier hides it from the user.
func (c *call) personOfPath(st *chat.State) (event.Principal, error) {
	person := event.UserPrincipal(c.r.PathValue("address"))
	if _, exists := st.User(person); !exists || !apart.Listable(st, c.in.User, "")(person) {
		return "", chat.Refuse(chat.CodeNotFound, "there is no such person")
	}
	return person, nil
}

func (c *call) showProfile() error {
	st := c.front.cfg.Pool.State()
	person, err := c.personOfPath(st)
	if err != nil {
		return err
	}
	return answer.JSON(c.w, http.StatusOK, view.ProfileOf(st, person))
}

// showPicture answers with the present profile picture. Clients add its version to the address.
func (c *call) showPicture() error {
	st := c.front.cfg.Pool.State()
	person, err := c.personOfPath(st)
	if err != nil {
		return err
	}
	var jpeg []byte
	if at := st.Profile(person).Picture; at != 0 && c.front.cfg.Picture != nil {
		if jpeg, err = c.front.cfg.Picture(at); err != nil {
			return err
		}
	}
	if len(jpeg) == 0 {
		return chat.Refuse(chat.CodeNotFound, "this person has no picture")
	}
	c.w.Header().Set("Content-Type", "image/jpeg")
	c.w.Header().Set("Cache-Control", "private, max-age=86400")
	_, _ = c.w.Write(jpeg) // an error means that the browser has gone
	return nil
}

// setProfile changes the user's name, title or status.
func (c *call) setProfile() error {
	var in struct {
		Name   *string `json:"name"`
		Title  *string `json:"title"`
		Status *string `json:"status"`

		StatusUntil *string `json:"status_until"` // empty: never
	}
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	st, now := c.front.cfg.Pool.State(), time.Now()
	old := st.Profile(c.in.User)
	set := &chatcmd.SetProfile{Title: old.Title}
	set.Status, set.StatusUntil = old.StatusAt(event.Time(now.UnixNano()))
	objects.Set(&set.Title, in.Title)
	if in.Status != nil && *in.Status != set.Status {
		set.Status, set.StatusUntil = *in.Status, 0
	}
	if in.StatusUntil != nil {
		var err error
		if set.StatusUntil, err = endOfStatus(*in.StatusUntil, now); err != nil {
			return err
		}
	}
	if in.Name != nil {
		if err := c.setOwnName(*in.Name); err != nil {
			return err
		}
	}
	return c.changeMe(set)
}

const longestStatusYears = 10

// endOfStatus parses the time at which a status is to end. An empty text gives 0.
func endOfStatus(text string, now time.Time) (event.Time, error) {
	if text == "" {
		return 0, nil
	}
	end, err := time.Parse(time.RFC3339, text)
	if err != nil || !end.After(now) || end.After(now.AddDate(longestStatusYears, 0, 0)) {
		return 0, chat.Refuse(chat.CodeInvalid,
			"the end of the status, %.40q, is not a time (RFC 3339) in the next %d years", text, longestStatusYears)
	}
	return event.Time(end.UnixNano()), nil
}

// namesPerAccount is how many names a user can try in an hour on one node. The leader compares each with all accounts.
const namesPerAccount = 30

func (c *call) setOwnName(name string) error {
	if !c.front.namesByAccount.allow(string(c.in.User), namesPerAccount, time.Now()) {
		return chat.Refuse(answer.CodeTooMany, "too many names were tried: try again in an hour")
	}
	_, err := c.do(&chatcmd.SetOwnName{Name: name}, event.CommandID{})
	return err
}

// setPicture makes the picture in the body the user's, or with DELETE removes the present one.
func (c *call) setPicture() error {
	set := new(chatcmd.SetPicture)
	if c.r.Method == http.MethodPut {
		if err := answer.RefuseForm(c.r); err != nil {
			return err
		}
		upload, err := io.ReadAll(c.r.Body)
		if err != nil {
			return err
		}
		if set.JPEG, err = portrait.Of(upload); err != nil {
			return err
		}
	}
	return c.changeMe(set)
}
