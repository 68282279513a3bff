package duties

import (
	"context"
	"errors"

	"parley/projections/chat"
)

// EndGuests disables the accounts of the guests whose end date has come.
func (a *Agent) EndGuests(ctx context.Context) error {
	st := a.State()
	for _, guest := range st.Guests() {
		account, _ := st.User(guest)
		if !account.Info.Enabled || account.Info.GuestUntil > a.Raft.Now() {
			continue
		}
		account.Info.Enabled = false
		_, err := a.Submit(ctx, &chat.ChangeUser{User: guest, Info: account.Info, Revision: account.Revision})
		if err != nil && !errors.Is(err, chat.ErrConflict) { // after a conflict, the next run sees the change
			return err
		}
	}
	return nil
}
