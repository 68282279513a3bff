// Package mailerr has the classes of errors from sending one mail. The SMTP client sets the class, and the queue of
// mails to users acts on it.
package mailerr

import "errors"

// Class says whom a failure concerns, and for how long.
type Class int

// The classes.
const (
	Server      Class = iota // all mail fails: because of the connection, the sign-in, the sender or a quota
	Temporary                // this mail may succeed later
	Permanent                // this mail will never succeed
	Unconfirmed              // the server has got this mail, and has not answered
)

type classified struct {
	error
	class Class
}

func (e classified) Unwrap() error { return e.error }

// Wrap gives an error the class, and keeps its text.
func (c Class) Wrap(err error) error { return classified{err, c} }

// ClassOf returns the class of an error. An unknown error counts as Server, so that no mail is dropped for it.
func ClassOf(err error) Class {
	if known, ok := errors.AsType[classified](err); ok {
		return known.class
	}
	return Server
}

type noConnection struct{ error }

func (e noConnection) Unwrap() error { return e.error }

// NoConnection marks an error of the class Server: the server has got nothing and has refused nothing, so another
// machine may do better.
func NoConnection(err error) error { return noConnection{err} }

// IsNoConnection reports whether NoConnection has marked an error.
func IsNoConnection(err error) bool { return errors.As(err, new(noConnection)) }

type ofMailbox struct{ error }

func (e ofMailbox) Unwrap() error { return e.error }

// OfMailbox marks an error of the class Temporary whose cause is the recipient's mailbox, such as a full one.
func OfMailbox(err error) error { return ofMailbox{err} }

// IsOfMailbox reports whether OfMailbox has marked an error.
func IsOfMailbox(err error) bool { return errors.As(err, new(ofMailbox)) }

type postponed struct{ error }

func (e postponed) Unwrap() error { return e.error }

// Postponed marks an error with which the server has asked to try again later, as it does at a rate limit.
func Postponed(err error) error { return postponed{err} }

// IsPostponed reports whether Postponed has marked an error.
func IsPostponed(err error) bool { return errors.As(err, new(postponed)) }
