package access

import "parley/sipfront/xccos"

// The tables of this file have all that shows no content, even to somebody who may read it. A new route or command
// belongs here, or in endpoints_test.go.

// userRequestsWithoutContent succeed in this order. {message} is the room's newest message.
var userRequestsWithoutContent = []string{
	`GET /chat/v1/add-ins`,
	`GET /chat/v1/session`,
	`GET /chat/v1/me`,
	`GET /chat/v1/people?find=w`,
	`GET /chat/v1/categories`,
	`GET /chat/v1/rooms`,
	`GET /chat/v1/rooms/{room}`,
	`POST /chat/v1/rooms {"name":"{name}new","category":"{category}"}`,
	`PATCH /chat/v1/rooms/{room} {"topic":"new"}`,
	`POST /chat/v1/rooms/{room}/enter`,
	`PUT /chat/v1/rooms/{room}/follow {"follow":true}`,
	`PUT /chat/v1/rooms/{room}/read {"id":2}`,
	`POST /chat/v1/catch-up {"rooms":{"{room}":2}}`,
	`POST /chat/v1/catch-up/undo {"rooms":[{"room":"{room}"}]}`,
	`PUT /chat/v1/rooms/{room}/mark {"unread_from":1}`,
	`GET /chat/v1/rooms/{room}/members`,
	`PUT /chat/v1/presence?tab=1&person=somebody@example.com`,
	`GET /chat/v1/directory`,
	`PATCH /chat/v1/me/profile {"status":"here"}`,
	`DELETE /chat/v1/me/picture`,
	`PUT /chat/v1/me/presence {"away":false}`,
	`PUT /chat/v1/rooms/{room}/posts/{message}/thread {"read":1}`,
	`GET /chat/v1/me/sign-ins`,
	`DELETE /chat/v1/me/sign-ins/{id}`,
	`GET /chat/v1/me/notice`,
	`GET /chat/v1/me/push`,
	`DELETE /chat/v1/me/push`,
	`PUT /chat/v1/me/sections/{id} {"name":"a"}`,
	`PATCH /chat/v1/me/sections/{id} {"add":["{room}"]}`,
	`DELETE /chat/v1/me/sections/{id}`,
	`PUT /chat/v1/me/topic-feeds/{id} {"name":"a","query":"news"}`,
	`PATCH /chat/v1/me/topic-feeds/{id} {"query":"news","room":"{room}"}`,
	`POST /chat/v1/me/topic-feeds/{id}/seen {"up_to":1}`,
	`DELETE /chat/v1/me/topic-feeds/{id}`,
	`PATCH /chat/v1/me/preferences {"theme":"dark"}`,
	`POST /chat/v1/direct {"with":["{writer}"]}`,
	`POST /chat/v1/rooms/{room}/files/{key}?name=empty.txt&size=0`,
	`POST /bots/v1/files?name=empty.txt`,
	`GET /chat/v1/rooms/{room}/names?find=w`,
	`POST /chat/v1/rooms/{room}/posts {"key":"1","text":"mine"}`,
	`PUT /chat/v1/rooms/{room}/posts/{message} {"key":"2","text":"still mine"}`,
	`PUT /chat/v1/rooms/{room}/posts/{message}/reactions/{emoji}`,
	`DELETE /chat/v1/rooms/{room}/posts/{message}/reactions/{emoji}`,
	`PUT /bots/v1/messages/{message}/reactions/{emoji}`,
	`DELETE /bots/v1/messages/{message}/reactions/{emoji}`,
	`PUT /chat/v1/rooms/{room}/pins/{message}`,
	`GET /bots/v1/pins`,
	`DELETE /chat/v1/rooms/{room}/pins/{message}`,
	`POST /chat/v1/reports {"room":"{room}","message":{message},"reason":"other"}`,
	`PUT /bots/v1/pins/{message}`,
	`DELETE /bots/v1/pins/{message}`,
	`PUT /bots/v1/messages/{message} {"text":"mine too"}`,
	`DELETE /chat/v1/rooms/{room}/posts/{message}?key=3`,
	`POST /bots/v1/messages {"text":"a bot's"}`,
	`DELETE /bots/v1/messages/{message}`,
	`POST /hooks/{token} {"text":"a webhook's"}`,
	`POST /chat/v1/rooms/{room}/leave`,
	`DELETE /bots/v1/token`,
	`DELETE /chat/v1/session`,
	`POST /chat/v1/session {"address":"{user}","password":"{password}"}`,
	`POST /bots/v1/rooms/{room}/token`,
}

// refusedRoutes are about ways to sign in that this pool lacks, such as a link or a second factor, or are refused as
// the test sends them.
var refusedRoutes = []string{
	"GET /chat/v1/provider", "GET /chat/v1/provider/done", "POST /chat/v1/session/kerberos",
	"POST /chat/v1/session/link", "POST /chat/v1/session/factor", "DELETE /chat/v1/session/factor",
	"GET /chat/v1/me/factors", "POST /chat/v1/me/factors", "POST /chat/v1/me/factors/begin",
	"POST /chat/v1/me/factors/recovery-codes", "DELETE /chat/v1/me/factors/{id}", "POST /chat/v1/me/device-passwords",
	"POST /chat/v1/provider/logout", "PUT /chat/v1/me/push", "PUT /chat/v1/me/password", "POST /chat/v1/session/forgot",
	"PUT /chat/v1/me/picture", "POST /chat/v1/rooms/{room}/members", "GET /chat/v1/people/{address}",
	"GET /chat/v1/people/{address}/picture", "POST /bots/v1/token", "GET /bots/v1/rooms",
	"GET /bots/v1/rooms/{room}/members", "POST /bots/v1/direct", "PUT /chat/v1/me/notice",
}

// routesTestedElsewhere can show content.
var routesTestedElsewhere = []string{
	// It needs the token of a bot account: TestBotAccountGetsOnlyWhatItMayRead in webfront/browser.
	"GET /bots/v1/events",
	// They depend on an assignment, and not on access to a room: TestReviewerReadsOnlyAssignedItems in webfront/admin,
	// and TestEveryReadIsDisclosed.
	"GET /api/v1/review/context", "GET /api/v1/review/items/{item}/file",
	// Auditors may not: TestOnlyAdministratorsGetBackups in webfront/admin, and TestEveryReadIsDisclosed.
	"GET /api/v1/backup",
}

// unlistedPaths are in no table of the product. Those with v1 are only for other nodes.
var unlistedPaths = []string{
	"/", "/rooms", "/worker.js", "/files/v1/{sum}", "/search/v1/messages",
	"/views/v1/offer", "/views/v1/rows/history", "/views/v1/snapshots/1",
}

// adminRoutesWithoutContent has the methods of each path. GET must succeed. A change is only previewed, or is about
// something that does not exist.
const adminRoutesWithoutContent = `
	/self/tokens GET POST; /self/tokens/{token} DELETE; /active-servers GET PATCH; /add-ins GET POST;
	/add-ins/{add_in} GET PATCH DELETE; /admin-tokens GET POST; /admin-tokens/{token} GET DELETE; /admins GET;
	/admins/{admin} GET PATCH; /categories GET POST; /categories/{category} GET PATCH DELETE;
	/categories/{category}/purge POST; /case/count GET; /checkpoint GET; /compliance GET POST;
	/compliance/{scope} GET PATCH DELETE; /configurations GET POST; /configurations/{scope} GET PATCH DELETE;
	/data/import POST; /directory/import POST; /eligible GET; /endpoints GET POST; /endpoints/{endpoint} GET DELETE;
	/feeds GET; /feeds/{feed} GET PUT DELETE; /feeds/{feed}/cut POST; /feeds/{feed}/pause POST; /feeds/{feed}/proof GET;
	/feeds/{feed}/resume POST; /feeds/{feed}/retire POST; /node/feeds/{feed}/files GET; /downloads/{download} GET;
	/node/feeds/{feed}/stock GET;
	/feeds/{feed}/release POST; /feeds/{feed}/deliveries GET; /locked-buckets GET; /activity GET;
	/rooms/{room}/past GET; /rooms/{room}/readers GET; /groups GET POST; /groups/{group} GET PATCH DELETE; /holds GET;
	/messages/unsearched GET; /holds/{hold}/matter GET; /holds/{hold}/terms PUT; /holds/{hold}/marks POST;
	/holds/{hold} GET PUT DELETE; /keys GET POST; /leader POST; /jobs GET; /bots GET POST; /bots/{user} DELETE;
	/bots/{user}/token POST; /log/records GET; /log/verify GET; /machines GET; /members POST; /members/{member} DELETE;
	/members/{member}/demote POST; /members/{member}/drain POST DELETE; /members/{member}/promote POST;
	/members/{member}/restart POST; /members/{member}/shed POST; /directories GET;
	/directories/{directory} GET PUT DELETE; /directories/{directory}/sync POST; /node/directories GET;
	/node/attempts GET; /node/adapters GET; /names GET; /node GET; /node/digest GET; /node/feeds GET; /node/guesses GET;
	/node/keys GET; /node/machine GET; /openapi.yaml GET; /content-policies GET;
	/content-policies/{policy} GET PUT DELETE; /sip/trace POST; /node/sip-trace POST; /policies GET POST;
	/policies/{scope} GET PATCH DELETE; /policies/grant POST; /pool GET PATCH; /projections GET;
	/projections/{projection}/rebuild POST; /rooms GET POST; /rooms/{room} GET PATCH DELETE; /rooms/{room}/clear POST;
	/rooms/{room}/messages/remove POST; /self GET; /status GET; /units GET POST; /units/{unit} GET PATCH DELETE;
	/users GET POST; /users/{user} GET PATCH DELETE; /users/{user}/sign-ins GET DELETE; /walls GET POST;
	/walls/{wall} GET PATCH DELETE; /walls/{wall}/choose POST; /walls/{wall}/proof GET; /crossings GET;
	/rooms/{room}/insiders GET; /rooms/{room}/crossings POST; /rooms/{room}/crossings/approve POST;
	/rooms/{room}/crossings/end POST; /compliance-overview GET; /supervisions GET;
	/supervisions/{supervision} GET PUT DELETE; /supervisions/{supervision}/proof GET; /review/queues GET;
	/review/items GET; /review/close POST; /review/items/{item}/escalate POST; /review/items/{item}/hide POST;
	/review/items/{item}/hold POST; /review/items/{item}/release POST;
	/bot-tokens GET; /findings GET; /openapi.json GET; /pulse GET;
	/rooms/{room}/why GET; /upkeep GET; /users/{user}/password-link POST; /invitations POST; /duplicate-accounts GET;
	/invitations GET;
	/sign-ins DELETE; /backup/last GET; /backup/now POST; /upgrade GET; /upgrade/finish POST; /deletion GET;
	/resume POST; /approval-rule GET POST DELETE; /approvals GET; /approvals/{approval} DELETE;
	/approvals/{approval}/approve POST; /second-factor GET POST DELETE; /users/{user}/second-factors DELETE;
	/users/{user}/second-factor-link POST; /device-passwords GET POST DELETE; /keys/secrets GET; /single-sign-on GET;
	/users/{user}/accept-groups POST; /users/{user}/binding DELETE; /users/{user}/profile DELETE; /searches/erase POST;
	/users/{user}/erase POST; /file-reading GET POST DELETE; /notice GET PUT DELETE`

// adminArguments has the query, or a blank and the body, of the admin API's routes that need one.
var adminArguments = map[string]string{
	"GET /eligible":                      "?room={room}",
	"GET /rooms/{room}/why":              "?user={user}",
	"GET /node/digest":                   "?at={soon}",
	"PUT /notice":                        ` {"text":"recorded"}`,
	"POST /leader":                       ` {"to":"nobody"}`,
	"POST /rooms/{room}/messages/remove": ` {"filter":"news"}`,
	"POST /rooms/{room}/clear":           ` {"end_date":"{then}"}`,
}

var chatCommandsWithoutContent = []string{
	xccos.CmdReqURI, xccos.CmdGetServerInfo, xccos.CmdGetAssociations, xccos.CmdChanSrch, xccos.CmdGetInv,
	xccos.CmdSetPref, xccos.CmdGetPref, xccos.CmdNodes, xccos.CmdChanInfo, xccos.CmdChanEffQuery, xccos.CmdGetRoomPerms,
	xccos.CmdGetPL, xccos.CmdGetUsers, xccos.CmdGetPrincipals, xccos.CmdUsrSrch, xccos.CmdQeulMem, xccos.CmdQeulMgr,
	xccos.CmdQeulVoiced, xccos.CmdSaceMem, xccos.CmdSaceMgr, xccos.CmdSaceVoiced, xccos.CmdGetAddIns,
	xccos.CmdChanCreate, xccos.CmdChanModify, xccos.CmdGetFUTok, xccos.CmdGetFDTok, xccos.CmdChanDelete, xccos.CmdPart,
	xccos.CmdChanDisable,
}

var typedCommandsWithoutContent = []string{"help", "who", "leave"}

// sipMethodsWithoutContent are sent to the address of a room. INFO and MESSAGE also carry the commands of endpoints.
var sipMethodsWithoutContent = []string{
	"OPTIONS", "SUBSCRIBE", "SERVICE", "INVITE", "INFO", "UPDATE", "CANCEL", "BYE", "REGISTER", "MESSAGE", "ACK",
	"PUBLISH",
}
