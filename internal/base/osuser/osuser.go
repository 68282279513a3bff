// Package osuser looks up the accounts of this machine. In a static program, os/user reads only /etc/passwd and
// /etc/group. For accounts from LDAP or SSSD, this package also asks the system's programs getent and id.
package osuser

import (
	"context"
	"os"
	"os/exec"
	"os/user"
	"strconv"
	"strings"
	"time"
)

// timeout bounds the wait for a directory server.
const timeout = 30 * time.Second

// Lookup returns the account with a name.
func Lookup(name string) (*user.User, error) {
	account, err := user.Lookup(name)
	if err != nil {
		return fromNameService(name, err)
	}
	return account, nil
}

// LookupID returns the account with a UID.
func LookupID(uid int) (*user.User, error) {
	account, err := user.LookupId(strconv.Itoa(uid))
	if err != nil {
		return fromNameService(strconv.Itoa(uid), err)
	}
	return account, nil
}

// Current returns the account of this process.
func Current() (*user.User, error) {
	account, err := user.Current()
	if err != nil {
		return fromNameService(strconv.Itoa(os.Getuid()), err)
	}
	return account, nil
}

// GroupIDs returns the ids of an account's groups.
func GroupIDs(account *user.User) ([]string, error) {
	if ids := strings.Fields(output("id", "-G", "--", account.Username)); len(ids) > 0 {
		return ids, nil
	}
	return account.GroupIds()
}

func fromNameService(nameOrUID string, notFound error) (*user.User, error) {
	fields := strings.Split(output("getent", "passwd", "--", nameOrUID), ":") // see passwd(5)
	if len(fields) < 7 {
		return nil, notFound
	}
	return &user.User{Username: fields[0], Uid: fields[2], Gid: fields[3]}, nil
}

// output returns what a program prints, or "" if it is missing or fails.
func output(program string, arguments ...string) string {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	text, err := exec.CommandContext(ctx, program, arguments...).Output()
	if err != nil {
		return ""
	}
	return string(text)
}
