// Package mail tests the mails of a pool of real processes to its users.
package mail
