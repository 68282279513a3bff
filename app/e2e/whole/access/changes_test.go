package access

import "slices"

// An outcome says who gets content while a change lasts, and after it was undone. Old clients have signed in before the
// change, and new ones sign in at that step.
type outcome struct{ during, after allowed }

type allowed struct{ newClients, oldClients bool }

var (
	everybody = allowed{newClients: true, oldClients: true}
	onlyNew   = allowed{newClients: true}
	nobody    = allowed{}

	unaffected   = &outcome{during: everybody, after: everybody}
	whileItLasts = &outcome{during: nobody, after: everybody}
	forGood      = &outcome{during: nobody, after: nobody}
	signedOut    = &outcome{during: onlyNew, after: onlyNew}
	lockedOut    = &outcome{during: nobody, after: onlyNew}
)

// A change of access is made, and undone, by requests to the admin API.
type change struct {
	name     string
	short    bool     // the short form tries it
	room     string   // how the user gets into the room; empty: closedRoom
	prepare  []string // before any client connects
	do, undo []string
	password string // while the change lasts; empty: the usual one

	user *outcome
	bots *outcome // with the user's tokens; nil: as the user
	// An auditor need not be enabled for chat, so a token that is issued while the user is disabled gives content.
	auditor *outcome // nil: what is sent depends on how far an erasure is
}

func requests(all ...string) []string { return all }

func accessChanges() []change {
	const otherPassword = "another one"
	return []change{{
		name: "member removed", short: true,
		do:   requests(`PATCH /rooms/{room} {"members":{"remove":["{user}"]}}`),
		undo: requests(`PATCH /rooms/{room} {` + closedRoom + `}`),
		user: whileItLasts, auditor: unaffected,
	}, {
		name: "removed from a group", room: `"members":{"add":["{group}","{writer}"]}`,
		do:   requests(`PATCH /groups/{group} {"members":{"remove":["{user}"]}}`),
		undo: requests(`PATCH /groups/{group} {"members":{"add":["{user}"]}}`),
		user: whileItLasts, auditor: unaffected,
	}, {
		name: "denied by the category", room: openRoom,
		do:   requests(`PATCH /categories/{category} {"denied_members":{"add":["{user}"]}}`),
		undo: requests(`PATCH /categories/{category} {"denied_members":{"remove":["{user}"]}}`),
		user: whileItLasts, auditor: unaffected,
	}, {
		name: "room closed", room: openRoom,
		do:   requests(`PATCH /rooms/{room} {"privacy":"closed"}`),
		undo: requests(`PATCH /rooms/{room} {"privacy":"open"}`),
		user: whileItLasts, auditor: unaffected,
	}, {
		name: "room made secret", room: openRoom,
		do:   requests(`PATCH /rooms/{room} {"privacy":"secret"}`),
		undo: requests(`PATCH /rooms/{room} {"privacy":"open"}`),
		user: whileItLasts, auditor: unaffected,
	}, {
		name: "room disabled",
		do:   requests(`PATCH /rooms/{room} {"disabled":true}`),
		undo: requests(`PATCH /rooms/{room} {"disabled":false}`),
		user: whileItLasts, auditor: unaffected,
	}, {
		name: "room removed",
		do:   requests(`DELETE /rooms/{room}`),
		undo: requests(`POST /rooms {"name":"{name}","category":"{category}",` + closedRoom + `}`),
		user: forGood,
	}, {
		name: "account disabled", short: true,
		do:   requests(`PATCH /users/{user} {"enable_persistent_chat":false}`),
		undo: requests(`PATCH /users/{user} {"enable_persistent_chat":true}`),
		user: lockedOut, auditor: signedOut,
	}, {
		name: "policy",
		do:   requests(`POST /policies/grant {"users":["{user}"],"policy":"off"}`),
		undo: requests(`POST /policies/grant {"users":["{user}"],"policy":null}`),
		user: lockedOut, bots: whileItLasts, auditor: signedOut,
	}, {
		name: "policy of a group",
		prepare: requests(`PATCH /groups/{group} {"members":{"remove":["{user}"]}}`,
			`POST /policies/grant {"groups":["{group}"],"policy":"off"}`),
		do:   requests(`PATCH /groups/{group} {"members":{"add":["{user}"]}}`),
		undo: requests(`POST /policies/grant {"groups":["{group}"],"policy":null}`),
		user: lockedOut, bots: whileItLasts, auditor: signedOut,
	}, {
		name: "account removed",
		do:   requests(`DELETE /users/{user}`),
		undo: requests(createUser, makeAuditor, `PATCH /categories/{category} {"allowed_members":{"add":["{user}"]}}`,
			`PATCH /rooms/{room} {`+closedRoom+`}`),
		user: lockedOut, auditor: lockedOut,
	}, {
		name: "new password", password: otherPassword,
		do:   requests(`PATCH /users/{user} {"password":"` + otherPassword + `"}`),
		undo: requests(`PATCH /users/{user} {"password":"{password}"}`),
		user: signedOut, auditor: signedOut,
	}, {
		name: "signed out",
		do:   requests(`DELETE /users/{user}/sign-ins`),
		user: signedOut, auditor: signedOut,
	}, {
		name: "role taken", short: true,
		do:   requests(`PATCH /admins/{user}@{domain} {"roles":{"set":["operator"]}}`),
		undo: requests(makeAuditor),
		user: unaffected, auditor: whileItLasts,
	}, {
		name: "token revoked", short: true,
		do:   requests(`DELETE /admin-tokens/{token}`),
		user: unaffected, auditor: signedOut,
	}}
}

// An information barrier separates the user's group from the rivals. The writer is on neither side.
const (
	createBarrier = `POST /walls {"name":"{name}","between":"{group}","and":"{rivals}"}`
	removeBarrier = `DELETE /walls/{name}`
	chooseUser    = `POST /walls/{name}/choose {"side":"{group}","all":true}`
	chooseRivals  = `POST /walls/{name}/choose {"side":"{rivals}","all":true}`
	letRivalIn    = `PATCH /rooms/{room} {"members":{"add":["{rival}"]}}`
	endCrossing   = `POST /rooms/{room}/crossings/end {"user":"{user}"}`
)

var (
	createRivals = requests(
		`POST /users {"user":"{rival}","display_name":"Writer","password":"{password}"}`,
		`POST /groups {"name":"{rivals}","members":{"add":["{rival}"]}}`,
		`PATCH /categories/{category} {"allowed_members":{"add":["{rivals}"]}}`,
	)
	beginCrossing = requests(
		`POST /rooms/{room}/crossings {"user":"{user}","reason":"a deal","until":"{tomorrow}"}`,
		`POST /rooms/{room}/crossings/approve {"user":"{user}"}`,
	)
)

func moveUser(fromGroup, toGroup string) []string {
	return requests(
		`PATCH /groups/`+fromGroup+` {"members":{"remove":["{user}"]}}`,
		`PATCH /groups/`+toGroup+` {"members":{"add":["{user}"]}}`,
	)
}

// barrierChanges leave the auditor unaffected, because barriers do not limit the roles of administrators.
func barrierChanges() []change {
	return []change{{
		name: "frozen by a new barrier", short: true, room: openRoom,
		prepare: createRivals,
		do:      requests(createBarrier),
		undo:    requests(chooseUser),
		user:    whileItLasts, auditor: unaffected,
	}, {
		name:    "the other side chosen",
		prepare: createRivals,
		do:      requests(letRivalIn, createBarrier, chooseRivals),
		undo:    requests(removeBarrier),
		user:    whileItLasts, auditor: unaffected,
	}, {
		name:    "sides changed",
		prepare: slices.Concat(createRivals, requests(createBarrier)),
		do:      moveUser("{group}", "{rivals}"),
		undo:    moveUser("{rivals}", "{group}"),
		user:    whileItLasts, auditor: unaffected,
	}, {
		name:    "crossing ended",
		prepare: slices.Concat(createRivals, requests(letRivalIn, createBarrier, chooseRivals), beginCrossing),
		do:      requests(endCrossing),
		undo:    beginCrossing,
		user:    whileItLasts, auditor: unaffected,
	}}
}
