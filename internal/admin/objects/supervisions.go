package objects

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/internal/text/userinput"
	"parley/internal/views/subjects"
	"parley/log/event"
	"parley/projections/chat"
)

// Supervision says whose messages are sampled, and who reviews them.
type Supervision struct {
	Name       string              `json:"name"`
	ID         event.SupervisionID `json:"id" doc:"the ids of its items begin with this number"`
	Users      []Who               `json:"users" doc:"who is supervised"`
	Reviewers  []Who               `json:"reviewers"`
	Sample     string              `json:"sample" doc:"share of the messages that is drawn, such as 2%"`
	AtLeast    uint64              `json:"at_least" doc:"messages of each author in the sample of a period"`
	Files      bool                `json:"files" doc:"every message with a file enters the queue"`
	Every      string              `json:"every" doc:"length of a period"`
	Due        string              `json:"due" doc:"time in the queue after which an item is overdue"`
	Period     uint64              `json:"period" doc:"number of the latest period"`
	PeriodEnds string              `json:"period_ends" doc:"empty: no period is open"`
	Removed    bool                `json:"removed" doc:"no further period follows"`
	Open       uint64              `json:"open" doc:"items that are not closed"`
	Overdue    uint64              `json:"overdue"`
	Revision   event.Offset        `json:"revision"`
	Notes      []string            `json:"notes,omitempty" doc:"for people: problems, and changes that wait"`
}

// SupervisionChange is the body of PUT /supervisions/{supervision}. Missing fields stay as they are.
type SupervisionChange struct {
	User      *[]string     `json:"user,omitempty" doc:"all who are supervised: addresses, groups, units, domains"`
	Reviewers *ListChange   `json:"reviewers,omitempty" doc:"addresses, or admin:NAME"`
	Sample    *string       `json:"sample,omitempty" doc:"0% to 100%; default 2%"`
	AtLeast   *uint64       `json:"at_least,omitempty" doc:"messages of each author in a sample; default 1"`
	Files     *bool         `json:"files,omitempty" doc:"also queue every message with a file; default false"`
	Every     *string       `json:"every,omitempty" doc:"length of a period; default 1d"`
	Due       *string       `json:"due,omitempty" doc:"time to review an item; default 7d"`
	Create    bool          `json:"create,omitempty" doc:"fail if the supervision exists"`
	Revision  *event.Offset `json:"revision,omitempty" doc:"fail if the supervision has changed since this revision"`
}

const (
	onePercent      = event.WholeSample / 100
	percentDecimals = 4 // of a part per million
	secondsPerDay   = 24 * 60 * 60
)

// FindSupervision finds a supervision, even a removed one, by its name or else by its number.
func FindSupervision(s *chat.State, identity string) (chat.Supervision, error) {
	identity = userinput.Trim(identity)
	if found, exists := s.SupervisionByName(identity); exists {
		return found, nil
	}
	if number, err := strconv.ParseUint(identity, 10, 32); err == nil {
		if found, exists := s.Supervision(event.SupervisionID(number)); exists {
			return found, nil
		}
	}
	return chat.Supervision{}, chat.Refuse(chat.CodeNotFound, "there is no supervision %q", identity)
}

// ShowSupervision converts a supervision for the API, without the counts of its items.
func ShowSupervision(v View, s *chat.Supervision) Supervision {
	out := Supervision{
		Name: s.Name, ID: s.ID, Users: v.list(s.Info.Users), Reviewers: v.list(s.Info.Reviewers),
		Sample: showRate(s.Info.Rate), AtLeast: s.Info.AtLeast, Files: s.Info.Files,
		Every: showSeconds(s.Info.EverySeconds), Due: showSeconds(s.Info.DueSeconds),
		Period: s.Period.Number, Removed: s.Removed, Revision: s.Revision,
		Notes: subjects.OfSupervision(s).Notes(v.State),
	}
	if !s.Period.Open {
		return out
	}
	out.PeriodEnds = s.Period.Ends.String()
	sameSample := s.Period.Rate == s.Info.Rate && s.Period.AtLeast == s.Info.AtLeast
	sameUsers := slices.Equal(existing(v.State, s.Period.Users), existing(v.State, s.Info.Users))
	if !s.Removed && (!sameSample || !sameUsers) {
		out.Notes = append(out.Notes, "the current period still has the earlier users and sample")
	}
	if !s.Removed && s.Period.Files != s.Info.Files {
		out.Notes = append(out.Notes, "the change for messages with a file applies from the next period")
	}
	return out
}

func existing(s *chat.State, list []event.Principal) []event.Principal {
	return slices.DeleteFunc(slices.Clone(list), func(p event.Principal) bool { return !s.Directory().Exists(p) })
}

// SupervisionCommand applies a change to a supervision, or to the defaults. The caller adds the seed.
func SupervisionCommand(s *chat.State, name string, c *SupervisionChange) (*chatcmd.SetSupervision, error) {
	cmd := &chatcmd.SetSupervision{Name: userinput.Trim(name), Create: c.Create, Info: event.SupervisionInfo{
		Rate: 2 * onePercent, AtLeast: 1, EverySeconds: secondsPerDay, DueSeconds: 7 * secondsPerDay,
	}}
	if present, exists := s.SupervisionByName(cmd.Name); exists && !c.Create {
		cmd.Info, cmd.Revision = present.Info, present.Revision
	}
	Set(&cmd.Revision, c.Revision)
	Set(&cmd.Info.Files, c.Files)
	if err := c.applyPeople(s, &cmd.Info); err != nil {
		return nil, err
	}
	return cmd, c.applyNumbers(&cmd.Info)
}

func (c *SupervisionChange) applyPeople(s *chat.State, info *event.SupervisionInfo) (err error) {
	before := info.Users
	info.Users, err = ApplyTo(&ListChange{Set: c.User}, before, func(name string) (event.Principal, error) {
		if slices.Contains(before, event.Principal(name)) { // it may have been removed from the directory
			return event.Principal(name), nil
		}
		return Principal(s, name)
	})
	if err != nil {
		return InField("user", err)
	}
	info.Reviewers, err = ApplyTo(c.Reviewers, info.Reviewers, func(name string) (event.Principal, error) {
		return reviewerNamed(s, userinput.Trim(name))
	})
	return InField("reviewers", err)
}

// reviewerNamed reads an address or admin:NAME. As in `parley admin`, a bare NAME is admin:NAME if that has a role.
func reviewerNamed(s *chat.State, name string) (event.Principal, error) {
	if NamesGroup(name) {
		return "", chat.Refuse(chat.CodeInvalid, "a reviewer must be a person, and %q is a group", name)
	}
	bare, isAdmin := strings.CutPrefix(name, "admin:")
	if admin := event.Principal("admin:" + bare); isAdmin || s.AdminRoles(admin) != 0 {
		return admin, nil
	}
	return Address(s, name)
}

func (c *SupervisionChange) applyNumbers(info *event.SupervisionInfo) (err error) {
	Set(&info.AtLeast, c.AtLeast)
	if c.Sample != nil {
		if info.Rate, err = parseRate(*c.Sample); err != nil {
			return InField("sample", err)
		}
	}
	if c.Every != nil {
		if info.EverySeconds, err = parseSeconds("every", *c.Every); err != nil {
			return err
		}
	}
	if c.Due != nil {
		info.DueSeconds, err = parseSeconds("due", *c.Due)
	}
	return err
}

var percentage = regexp.MustCompile(`^(\d{0,3})(?:[.,](\d{1,4})0*)?\pZ*%$`)

// parseRate returns a percentage in parts per million. The sign is required, because 0.5 could also mean a half.
func parseRate(text string) (uint64, error) {
	text = userinput.Trim(text)
	if text == "0" {
		return 0, nil
	}
	parts := percentage.FindStringSubmatch(text)
	if parts == nil || parts[1]+parts[2] == "" {
		return 0, chat.Refuse(chat.CodeInvalid, "the sample %q is not a percentage such as 2%% or 0.5%%: "+
			"it needs the percent sign, and has at most %d decimal places", text, percentDecimals)
	}
	return strconv.ParseUint(parts[1]+parts[2]+strings.Repeat("0", percentDecimals-len(parts[2])), 10, 64)
}

func showRate(rate uint64) string {
	return strconv.FormatFloat(float64(rate)/onePercent, 'f', -1, 64) + "%"
}

func parseSeconds(name, text string) (uint64, error) {
	span, err := ParseSpan(name, text)
	if err == nil && (span <= 0 || span%time.Second != 0) {
		err = chat.Refuse(chat.CodeInvalid, "parameter %s: %q must be one or more whole seconds", name, text).
			InField(name)
	}
	return uint64(span / time.Second), err
}

// showSeconds uses the largest unit that gives a whole number.
func showSeconds(seconds uint64) string {
	switch {
	case seconds%secondsPerDay == 0:
		return fmt.Sprintf("%dd", seconds/secondsPerDay)
	case seconds%3600 == 0:
		return fmt.Sprintf("%dh", seconds/3600)
	case seconds%60 == 0:
		return fmt.Sprintf("%dm", seconds/60)
	}
	return fmt.Sprintf("%ds", seconds)
}
