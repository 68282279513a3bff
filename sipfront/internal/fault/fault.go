// Package fault has the errors with which the packages for contacts and presence refuse a SIP request.
package fault

// Refusal is an error that says how its request is answered.
type Refusal struct {
	Status int
	Reason string // phrase of the status line
	Cause  string // label of the metric
	Text   string // for the user: the cause and the next step
}

func (r *Refusal) Error() string { return r.Text }

// New returns a Refusal.
func New(status int, reason, cause, text string) error { return &Refusal{status, reason, cause, text} }

// ErrMalformed refuses a body that cannot be parsed.
var ErrMalformed = New(400, "Malformed Body", "malformed", "The body of the request is malformed")
