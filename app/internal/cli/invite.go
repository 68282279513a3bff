package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
	"parley/app/internal/cli/verbs"
	"parley/internal/admin/adminapi"
	"parley/internal/text/plain"
	"parley/internal/text/userinput"
	"parley/projections/chat/roles"
)

// userInvite is one run of `user invite`.
type userInvite struct {
	*shell.Shell
	changes        shell.ChangeFlags
	file, encoding string
	body           adminapi.Invite
}

func userInviteCommand(sh *shell.Shell) *cobra.Command {
	u := &userInvite{Shell: sh}
	cmd := &cobra.Command{
		Use:   "invite [ADDRESS...]",
		Short: "Invite people by their mail addresses",
		Long: "Create an account for each person who has none, and send a link to choose a password. With single " +
			"sign-on, the link leads to the provider. Without a mail server, the links are printed.\n\n" +
			"An ADDRESS can have a name, as in \"Ann Lee <ann@example.com>\", or be a list from a mail program. " +
			"A file can be any table that `parley user import` reads; its disabled people are named and left out. " +
			"Bad lines are named and skipped, and the exit code is then 1. " +
			"Mails that the mail server does not take at once are queued: see `parley user invitations`. " +
			"The command asks before it invites people of another domain.\n\n" + shell.RoleNeeded(roles.UserChange),
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if slices.Equal(args, []string{"-"}) && u.file == "" {
				u.file, args = "-", nil
			}
			hasList := u.file != "" || len(args) > 0
			if u.file != "" && len(args) > 0 || hasList == u.body.WithoutPassword {
				return shell.Usagef("user invite: give one of mail addresses, --file FILE and --without-password")
			}
			if len(args) == 1 && !strings.Contains(args[0], "@") && filepath.Ext(args[0]) != "" {
				return shell.Usagef("user invite: that is no mail address; to read a file, write --file %s", args[0])
			}
			if err := u.checkGuestOptions(); err != nil {
				return err
			}
			return shell.Failed("user invite", u.run(cmd.Context(), args))
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&u.file, "file", "", "read the list from a text or CSV `FILE`; - is standard input")
	flags.StringVar(&u.encoding, "encoding", "", encodingHelp)
	flags.BoolVar(&u.body.WithoutPassword, "without-password", false, "invite everybody who cannot sign in yet and "+
		"has no invitation, as after an import, but no bots, guests or accounts with roles")
	flags.BoolVar(&u.body.Guest, "guest", false, "invite guests, who know only their rooms and the people in them")
	flags.StringArrayVar(&u.body.Rooms, "room", nil, "for guests: a `ROOM` of a guest category; can be repeated")
	flags.StringVar(&u.body.Until, "until", "",
		"for guests: the `TIME` when their access to all rooms ends, or its last day (UTC); without it, the date stays")
	flags.BoolVar(&u.body.NoMail, "no-mail", false, "print the links instead of sending them")
	flags.BoolVar(&u.changes.WhatIf, "what-if", false, "show how the list is understood, and change nothing")
	flags.BoolVar(&u.changes.Force, "force", false,
		"do not ask about other domains, earlier messages or a guest's changed end date, and accept any loss")
	return cmd
}

// checkGuestOptions also gives the end date the form of the API.
func (u *userInvite) checkGuestOptions() (err error) {
	if u.body.Guest != (len(u.body.Rooms) > 0) || !u.body.Guest && u.body.Until != "" {
		return shell.Usagef("user invite: give --guest and --room ROOM together, and --until DATE for new guests")
	}
	if u.body.Until != "" {
		if u.body.Until, err = verbs.ParseEnd(u.body.Until); err != nil {
			return shell.Usagef("user invite: --until %w", err)
		}
	}
	return nil
}

func (u *userInvite) readList(args []string) (string, error) {
	if u.file == "" {
		return strings.Join(args, "\n"), nil
	}
	content, err := u.ReadFile("file", u.file)
	if err != nil {
		return "", err
	}
	return userinput.Text(content, u.encoding)
}

func (u *userInvite) run(ctx context.Context, args []string) (err error) {
	if u.body.List, err = u.readList(args); err != nil {
		return err
	}
	pool := u.Pool()
	var foreseen, done adminapi.Invitations
	preview := (&shell.ChangeFlags{WhatIf: true}).Request(http.MethodPost, u.body, "invitations")
	preview.Slow = true
	if err := pool.Do(ctx, preview, &foreseen); err != nil {
		return err
	}
	for _, outside := range foreseen.Outside {
		u.Warn(describeOutside(outside))
		u.body.Domains = append(u.body.Domains, outside.Domain)
	}
	if u.changes.WhatIf {
		return u.report(&foreseen)
	}
	if err := u.confirmDomains(); err != nil {
		u.Warn(foreseen.Warnings...) // --force would confirm a changed end date too
		return err
	}
	request := u.changes.Request(http.MethodPost, u.body, "invitations")
	request.KeepAlive = true
	stopWaiting := u.Waits("sending the invitations")
	err = pool.Do(ctx, request, &done)
	stopWaiting()
	if err != nil {
		return err
	}
	return u.report(&done)
}

func describeOutside(o adminapi.OutsideDomain) string {
	if o.Guests {
		return fmt.Sprintf("the guests of %s could read all earlier messages and files of %s",
			o.Domain, adminapi.Examples(o.Examples, o.Rooms))
	}
	text := fmt.Sprintf("%s is another domain. Its invited people could read the directory of users and %s",
		o.Domain, plain.Count(o.Rooms, "room"))
	if len(o.Examples) > 0 {
		text += ", including earlier messages: " + adminapi.Examples(o.Examples, o.Rooms)
	}
	return text
}

// confirmDomains takes a script's silence for a no, unlike Shell.Confirm.
func (u *userInvite) confirmDomains() error {
	if len(u.body.Domains) == 0 || u.changes.Force {
		return nil
	}
	purpose, question := "invite people of another domain", "Invite people of "+strings.Join(u.body.Domains, ", ")+"?"
	if u.body.Guest {
		purpose, question = "let the guests read the earlier messages", "Let the guests read the earlier messages?"
	}
	if !u.Asks(&u.changes) {
		return errors.New("nobody was invited; to " + purpose + ", add --force")
	}
	return u.Confirm(&u.changes, question)
}

// report prints the result, and returns an error if an entry needs the administrator's attention.
func (u *userInvite) report(result *adminapi.Invitations) error {
	var good, skipped, bad []adminapi.Invitee
	for _, person := range result.People {
		switch {
		case person.IsInvited(), person.Status == adminapi.InviteeExists, person.Status == adminapi.InviteeRepeated:
			good = append(good, person)
		case person.Status == adminapi.InviteeSkipped:
			skipped = append(skipped, person)
		default:
			bad = append(bad, person)
		}
	}
	if u.JSON {
		if err := shell.EmitAll(u.Shell, result.People); err != nil {
			return err
		}
	} else if len(good) > 0 {
		u.printInvitees(good, result.WhatIf)
	}
	for _, person := range skipped {
		u.Warn(placeOf(&person) + " is skipped: " + person.Detail)
	}
	u.Warn(result.Warnings...)
	for _, person := range bad {
		u.Warn(placeOf(&person) + ": " + person.Detail)
	}
	switch {
	case len(bad) == 0:
		return nil
	case result.WhatIf:
		return fmt.Errorf("%d of %d entries would be skipped", len(bad), len(result.People))
	}
	return fmt.Errorf("%d of %d entries were not invited; correct them, and repeat only those",
		len(bad), len(result.People))
}

// placeOf names an entry by its line and its address, as far as it has them.
func placeOf(person *adminapi.Invitee) string {
	if person.Line == 0 {
		return person.Address
	}
	return strings.TrimSuffix(fmt.Sprintf("line %d, %s", person.Line, person.Address), ", ")
}

func (u *userInvite) printInvitees(people []adminapi.Invitee, whatIf bool) {
	u.Table("ADDRESS\tNAME\tSTATUS\tINVITATION", func(row func(cells ...any)) {
		for _, person := range people {
			outcome := cmp.Or(person.Detail, person.Link, "would be printed")
			switch {
			case person.MailTo != "" && whatIf:
				outcome = "would be sent to " + person.MailTo
			case person.Status == adminapi.InviteeQueued:
				outcome = "will be sent to " + person.MailTo
			case person.MailTo != "":
				outcome = "sent to " + person.MailTo
			}
			row(person.User.Address(), cmp.Or(person.Name, "-"), statusForPeople(person.Status), outcome)
		}
	})
}

// statusForPeople returns the word that the table has for a status. "again" would suggest an earlier invitation, which
// an imported account has never had.
func statusForPeople(status string) string {
	if status == adminapi.InviteeAgain {
		return "existing"
	}
	return status
}
