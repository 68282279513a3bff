// Package osuser looks up the accounts of this machine. In a static program, os/user reads only /etc/passwd and
// /etc/group. For accounts from LDAP or SSSD, this package also asks the system's programs getent and id.
package osuser

import (
	"context"
	"fmt"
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

// Current returns the account of this process. Only if the system knows none, its name comes from the environment.
func Current() (*user.User, error) {
	account, err := LookupID(os.Getuid())
	if err != nil {
		return user.Current()
	}
	return account, nil
}

// GroupIDs returns the ids of an account's groups.
func GroupIDs(account *user.User) ([]string, error) {
	if ids, err := output("id", "-G", "--", account.Username); ids != "" || err != nil {
		return strings.Fields(ids), err
	}
	return account.GroupIds()
}

func fromNameService(nameOrUID string, notFound error) (*user.User, error) {
	entry, err := output("getent", "passwd", "--", nameOrUID)
	if err != nil {
		return nil, err
	}
	fields := strings.Split(entry, ":") // see passwd(5)
	if len(fields) < 7 {
		return nil, notFound
	}
	return &user.User{Username: fields[0], Uid: fields[2], Gid: fields[3]}, nil
}

// output returns what a program prints, or "" if it is missing or fails. Only a timeout is an error.
func output(program string, arguments ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	text, err := exec.CommandContext(ctx, program, arguments...).Output()
	if ctx.Err() != nil {
		return "", fmt.Errorf("%s has not answered within %v", program, timeout)
	}
	if err != nil {
		text = nil
	}
	return string(text), nil
}
