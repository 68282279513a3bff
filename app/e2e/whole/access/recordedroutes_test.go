package access

// A recordedRoute is a route of the admin API whose reads the audit log records.
type recordedRoute struct {
	route string // method and path
	base  string // the query of a valid request
	// variants has changes of that query, separated by blanks. Together they must have each parameter of the route.
	variants string
	messages bool // the answer to base has a message or file; otherwise no answer may make a reader
	body     string
}

const (
	byPeriod = " since={then} since={began} until={then} until={tomorrow}"
	byFilter = " filter=news filter=NEWS+vault match_clause=or match_clause=exact start_date={then} end_date={then}" +
		" user_uri={writer} user_uri={user} user_uri=group:{group} result_size=1"
	bySearch = " room={name} all_texts=false filter=topic user_uri={user}&with_conversations=true" +
		" user_uri={user}&with_rooms=true hold={hold}" + byFilter
	byCase = " room={name} room={decoy} user={writer} user={user} user=admin:boss selected_only=false" +
		" user=group:{group} withhold_room={decoy} withhold_room={name} without_policy_matches=false" +
		" withhold_marked=false" +
		" filter=news filter=news&around=0 withhold_message={room}/1%3Dadvice hold={hold}" + byPeriod
	byOffset = " from={posted} to={posted}"
	byPage   = " skip=1 result_size=1 csv=true via=true"

	withConversations = " user={user}&with_conversations=true user={user}&with_rooms=true"
)

var recordedRoutes = []recordedRoute{
	{route: "GET /activity", variants: "user=admin:boss room={name} about=imports about=reads about=rooms" +
		" about=looks before={posted} result_size=500 csv=true via=true" + byPeriod},
	{route: "GET /backup", messages: true, variants: "after= files=0 to=/backups to=/backups&anchor=mount"},
	{route: "GET /case", base: "format=jsonl", messages: true,
		variants: "format=csv format=eml option=files%3Dfalse earlier=1&selected_only=false version=7" +
			withConversations + byCase},
	{route: "GET /case/count", variants: "version=7" + withConversations + byCase},
	{route: "GET /case/zip", messages: true,
		variants: "format=jsonl option=files%3Dfalse earlier=1&selected_only=false version=7" +
			withConversations + byCase},
	{route: "GET /data/export", messages: true, variants: "level=user level=category level=roomdirectory" +
		" level=content scope={category} start_date={then} files=false"},
	{route: "GET /feeds/{feed}/stored", messages: true, variants: "whole=true check=true" + byOffset + byPeriod},
	{route: "GET /feeds/{feed}/bucket", messages: true, variants: "whole=true check=true" + byOffset + byPeriod},
	{route: "GET /feeds/{feed}/proof", variants: "since=1 size={head} texts=true" + byOffset},
	{route: "GET /feeds/{feed}/proof/zip", messages: true, variants: byPeriod},
	{route: "GET /feeds/{feed}/replay", messages: true, variants: "refused=true" + byOffset},
	{route: "GET /feeds/{feed}/replay/zip", messages: true, variants: byPeriod},
	{route: "GET /feeds/{feed}/texts", base: "{proven}", messages: true, variants: "{proven} size={head}"},
	{route: "GET /holds/{hold}/matter"},
	{route: "GET /log/events", messages: true, variants: "room={name} room={decoy} user={writer} user=admin:boss" +
		" reads=true kind=posted kind=message_imported kind=room_changed kind=joined follow=true&from=1" +
		" until={longago}" + byOffset + byPeriod},
	{route: "GET /log/records", variants: byOffset},
	{route: "GET /log/state", base: "at={head}&room={name}", messages: true,
		variants: "at={posted} at={then} room= room={room} messages=0 messages=1"},
	{route: "GET /messages", base: "filter=mark", messages: true,
		variants: "case_sensitive=true file_contents=true" + bySearch},
	{route: "GET /messages/page", messages: true,
		variants: "category={category} oldest_first=true after={posted} csv=true file_contents=true" + bySearch},
	{route: "GET /messages/unsearched", variants: "room={name} category={category} hold={hold} csv=true" +
		" user_uri={user} user_uri={user}&with_conversations=true user_uri={user}&with_rooms=true" +
		" start_date={then} end_date={then}"},
	{route: "GET /review/context", base: "item={item}", messages: true, variants: "item={item} around=0 around=1"},
	{route: "GET /review/items", variants: "supervision=0 status=closed after={item} result_size=1 " +
		"verdict=violation author={user} policy= since=2020-01-01T00:00:00Z until=2020-01-01T00:00:00Z csv=true"},
	{route: "GET /review/items/{item}/file", base: "file={file}", messages: true, variants: "file={picture}"},
	{route: "GET /rooms/{room}/conversation", messages: true,
		variants: "id=1 id=3&result_size=0 before=2 after=2 file={file} at={then} result_size=1 all_texts=false" +
			" thread=1"},
	{route: "GET /rooms/{room}/file", base: "file={file}", messages: true, variants: "file={picture} name=b.txt"},
	{route: "GET /rooms/{room}/insiders", variants: byPage + byPeriod},
	{route: "GET /rooms/{room}/messages", messages: true,
		variants: "id=1 id=3 case_sensitive=true user_uri={user}&with_conversations=true" +
			" user_uri={user}&with_rooms=true" + byFilter},
	{route: "GET /rooms/{room}/past", variants: "at={then}"},
	{route: "GET /rooms/{room}/readers", variants: "id=1 file={file}" + byPage + byPeriod},
	{route: "PUT /content-policies/{policy}", base: "what_if=true&since={began}", messages: true,
		variants: "what_if=true since={then} reason=trial force=true",
		body:     `{"action":"flag","terms":["news"],"category":["{category}"]}`},
	{route: "POST /walls", base: "what_if=true&since={began}", variants: "what_if=true since={then} result_size=1" +
		" reason=trial force=true", body: `{"name":"tried","between":"{group}","and":"domain:right.test"}`},
	{route: "GET /supervisions/{supervision}/proof", variants: "since={began} until={tomorrow} earlier=1 cover=true"},
	{route: "GET /walls", variants: "brief=true list_size=1"},
	{route: "GET /walls/{wall}", variants: "brief=true list_size=1"},
	{route: "GET /walls/{wall}/proof",
		variants: "since={walled} until={tomorrow} earlier=1 version=3 since={walled}&short=true cover=true"},
}
