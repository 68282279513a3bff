package directory

import "parley/log/event"

// sidHolder says that an account has a security identifier of Active Directory.
type sidHolder struct {
	sid  string
	user event.Principal
}

func sidHolderLess(a, b sidHolder) bool {
	if a.sid != b.sid {
		return a.sid < b.sid
	}
	return a.user < b.user
}

// moveSID follows a change of an account's SID. Either SID may be empty.
func (d *Directory) moveSID(user event.Principal, from, to string) {
	if from != "" && from != to {
		d.sids.Delete(sidHolder{from, user})
	}
	if to != "" { // even if it is unchanged, because the old string would keep all old texts of the account
		d.sids.Set(sidHolder{to, user})
	}
}

// UsersWithSID returns the accounts that have a security identifier of Active Directory, by URI.
func (d *Directory) UsersWithSID(sid string) (users []event.Principal) {
	d.sids.Ascend(sidHolder{sid: sid}, func(holder sidHolder) bool {
		if holder.sid == sid {
			users = append(users, holder.user)
		}
		return holder.sid == sid
	})
	return users
}
