package admin

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/go-ldap/ldap/v3"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/base/ldapconn"
	"parley/internal/text/userinput"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory/dn"
)

// defaultEvery is the time between syncs in seconds.
const defaultEvery = 300

func (a *API) setSource(w http.ResponseWriter, r *http.Request, o chat.Origin, c *adminapi.DirectoryChange) error {
	if a.Directories == nil || a.Vault == nil {
		return chat.Refuse(chat.CodeUnsupported,
			"this node cannot keep the password of a directory: it needs signing_key in its configuration")
	}
	name := a.sourceName(r)
	old, exists := a.Pool.State().Source(name)
	if !exists {
		old.Info.Every = defaultEvery
	}
	info, err := applyDirectoryChange(c, old.Info)
	if err != nil {
		return err
	}
	password, err := a.bindPassword(c, &info, &old)
	if err != nil {
		return err
	}
	if c.Password != nil || !info.ReadsAs(&old.Info) { // the schedule can be changed while the servers are down
		tried := info
		if info.ReadsAs(&old.Info) {
			tried.Filter = "" // only the password is new, and no doubt about the filter may keep the old one in place
		}
		if err := a.tryServers(r.Context(), w, tried, password); err != nil {
			return chat.Refuse(chat.CodeInvalid, "nothing was changed: %v", err)
		}
	}
	if err := a.Vault.CheckSealing(); err != nil {
		return chat.Refuse(chat.CodeConflict, "nothing was changed: %v", err)
	}
	secret := old.Secret // with its key, so that a password that must be replaced stays on that list
	if c.Password != nil {
		secret = a.Vault.Conceal(info.Account(), password)
	}
	set := &chat.SetDirectory{Directory: name, Info: info, Secret: secret, Revision: old.Revision}
	return a.core.Submit(w, r, o, set, func(chat.Outcome) error { return a.getSource(w, r) })
}

// bindPassword returns the password in the request, or else the stored one. A stored password goes to no new server.
func (a *API) bindPassword(c *adminapi.DirectoryChange, info *event.DirectoryInfo, old *chat.Source) (string, error) {
	if c.Password != nil {
		if size := len(*c.Password); size > objects.MaxPassword {
			return "", chat.Refuse(chat.CodeInvalid,
				"the password has %d bytes; the maximum is %d", size, objects.MaxPassword)
		}
		return *c.Password, nil
	}
	if info.Account() != old.Info.Account() {
		return "", chat.Refuse(chat.CodeInvalid,
			"give the password of %s with --password-file; it is needed again with another URL, bind DN or CA",
			info.BindDN)
	}
	password, err := a.Vault.Reveal(info.Account(), &old.Secret)
	if err != nil {
		return "", chat.Refuse(chat.CodeInvalid, "give the password again: %v", err)
	}
	return password, nil
}

// tryServers tries the settings on each server. A server that does not answer is only a warning if another one works.
func (a *API) tryServers(ctx context.Context, w http.ResponseWriter, info event.DirectoryInfo, password string) error {
	urls := info.URLs()
	var silent []string
	for _, url := range urls {
		info.URL = url
		err := a.Directories.Try(ctx, &info, password)
		if errors.Is(err, ldapconn.ErrUnreachable) {
			silent = append(silent, err.Error())
		} else if err != nil {
			return err
		}
	}
	if len(silent) == len(urls) {
		return errors.New(strings.Join(silent, "; "))
	}
	for _, failure := range silent {
		w.Header().Add(adminapi.WarningHeader, "one server could not be checked: "+failure)
	}
	return nil
}

// applyDirectoryChange returns the changed settings, if they are complete and well-formed.
func applyDirectoryChange(c *adminapi.DirectoryChange, info event.DirectoryInfo) (event.DirectoryInfo, error) {
	objects.Set(&info.URL, c.URL)
	objects.Set(&info.BindDN, c.BindDN)
	objects.Set(&info.Base, c.Base)
	objects.Set(&info.CA, c.CA)
	objects.Set(&info.AddressFrom, c.AddressFrom)
	objects.Set(&info.Filter, c.Filter)
	info.BindDN = userinput.Trim(info.BindDN)
	info.Base = userinput.Trim(info.Base)
	if len(info.AddressFrom) == 0 {
		info.AddressFrom = nil
	}
	var err error
	if info.URL, err = serverList(info.URL, info.CA); err != nil {
		return info, err
	}
	if info.URL == "" || info.BindDN == "" || info.Base == "" {
		return info, chat.Refuse(chat.CodeInvalid, "a directory needs --url, --bind-dn, --password-file and --base")
	}
	if _, err := dn.Parse(info.Base); err != nil {
		return info, chat.Refuse(chat.CodeInvalid, "the base: %v", err)
	}
	if info.Filter, err = peopleFilter(info.Filter); err != nil {
		return info, err
	}
	if c.Every != nil {
		info.Every, err = syncInterval(*c.Every)
	}
	return info, err
}

// serverList checks URLs that are separated by blanks or commas, and returns them as event.DirectoryInfo has them.
func serverList(typed, ca string) (string, error) {
	separates := func(r rune) bool { return r == ',' || unicode.IsSpace(r) }
	var urls []string
	for url := range strings.FieldsFuncSeq(userinput.Bare(typed), separates) {
		if err := (ldapconn.Server{URL: url, CA: []byte(ca)}).Check(); err != nil {
			return "", chat.Refuse(chat.CodeInvalid, "%v", err)
		}
		if bare := strings.TrimRight(url, "/"); strings.HasSuffix(bare, ":3268") || strings.HasSuffix(bare, ":3269") {
			return "", chat.Refuse(chat.CodeInvalid,
				"%s is a global catalogue, which lacks the members of most groups; leave the port out", url)
		}
		if !slices.Contains(urls, url) {
			urls = append(urls, url)
		}
	}
	if len(urls) > chat.MaxDirectoryServers {
		return "", chat.Refuse(chat.CodeTooLarge,
			"the directory has %d servers; the maximum is %d", len(urls), chat.MaxDirectoryServers)
	}
	return strings.Join(urls, " "), nil
}

// peopleFilter checks an LDAP filter. Like ldapsearch, it accepts one without the outer parentheses.
func peopleFilter(typed string) (string, error) {
	filter := userinput.Trim(typed)
	if filter == "" {
		return "", nil
	}
	if !strings.HasPrefix(filter, "(") {
		filter = "(" + filter + ")"
	}
	if _, err := ldap.CompileFilter(filter); err != nil {
		if cause := errors.Unwrap(err); cause != nil {
			err = cause
		}
		return "", chat.Refuse(chat.CodeInvalid,
			"%q is not an LDAP filter such as (&(department=Sales)(mail=*)): %v", typed, err)
	}
	return filter, nil
}

// syncInterval returns a typed duration in seconds.
func syncInterval(typed string) (uint64, error) {
	every, err := userinput.Duration(typed)
	if err != nil {
		return 0, chat.Refuse(chat.CodeInvalid, "the time between syncs: %v", err)
	}
	if every != 0 && every < time.Second {
		return 0, chat.Refuse(chat.CodeInvalid,
			"the time between syncs is %v; use 1s or more, or 0 to sync only when asked", every)
	}
	return uint64(every / time.Second), nil
}
