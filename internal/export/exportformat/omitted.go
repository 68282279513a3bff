package exportformat

import "slices"

// Omitted counts what an exported pool has and its file does not carry.
type Omitted struct {
	Holds     int `json:"holds,omitempty"`
	KeptRooms int `json:"kept_rooms,omitempty" doc:"with an earlier, longer minimum retention"`
	Profiles  int `json:"profiles,omitempty"`
	Bindings  int `json:"bindings,omitempty" doc:"to single sign-on users"`

	ChatBans int `json:"chat_bans,omitempty" doc:"policies that disable chat, in a file of a single level"`
}

// Notes returns the warnings for the export and for the import.
func (o Omitted) Notes() []Note {
	note := func(what string, count int, advice string) Note {
		return Note{What: what, Count: count, LeftOut: true, Reason: "an export file does not carry it; " + advice}
	}
	notes := []Note{
		note("legal hold", o.Holds, "set it in the importing pool before the import, or retention can PURGE evidence"),
		note("earlier minimum retention of a room", o.KeptRooms,
			"the importing pool can ERASE those messages sooner, unless a legal hold keeps them"),
		note("profile", o.Profiles, "people set their title, status and picture again"),
		note("single sign-on binding", o.Bindings, "the importing pool binds accounts by its own settings"),
		{What: "policy that disables chat", Count: o.ChatBans, LeftOut: true,
			Reason: "only the level all carries policies, their grants and settings; " +
				"set and grant it in the importing pool, or its users CAN CHAT there"},
	}
	return slices.DeleteFunc(notes, func(n Note) bool { return n.Count <= 0 })
}
