// Package importids derives the ids of imported objects. The results must never change, because later imports and
// links find the rooms of earlier imports by them.
package importids

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"parley/log/event"
)

var namespace = uuid.MustParse("6f0c1c0e-52b4-4d0b-8a51-7c3f1d9e2a47")

// Converted returns a GUID for an object that has none in its source. It depends only on the parts.
func Converted(parts ...string) string {
	return uuid.NewSHA1(namespace, []byte(strings.Join(parts, "\x00"))).String()
}

// SlackRoom returns the id that a channel or direct message of Slack has in a converted file.
func SlackRoom(conversation string) event.RoomID {
	return event.RoomID(Converted("slack", "room", conversation))
}

// SlackUser returns the id by which a pool finds the account that it has made for a user of Slack, whatever the address
// is by then.
func SlackUser(user string) event.UserID { return event.MakeUserID("slack\n" + user) }

// SlackGuestsEnding ends the name of a category whose rooms had guests in Slack.
const SlackGuestsEnding = " with guests"

// LyncXMLCategory is the category of the rooms in Lync's compliance files.
var LyncXMLCategory = event.CategoryID(Converted("lyncxml", "category"))

// IsSlackCategory reports whether a category comes from Slack, whatever its name is by now. Only two conversions derive
// the ids of categories; pools and Microsoft's databases make random ones.
func IsSlackCategory(id event.CategoryID) bool {
	parsed, err := uuid.Parse(string(id))
	return err == nil && parsed.Version() == 5 && parsed.Variant() == uuid.RFC4122 && id != LyncXMLCategory
}

// Successor returns the id under which a removed room is imported again. With the old id, a room and a message id
// would name two messages in the audit log.
func Successor(id event.RoomID) event.RoomID {
	h := sha256.Sum256([]byte("successor of room " + id))
	h[6], h[8] = h[6]&0x0f|0x80, h[8]&0x3f|0x80 // a UUID of version 8
	return event.RoomID(fmt.Sprintf("%x-%x-%x-%x-%x", h[:4], h[4:6], h[6:8], h[8:10], h[10:16]))
}

// slackPermalink matches the address that Slack's "Copy link" gives a message: its conversation, and its time in
// microseconds.
var slackPermalink = regexp.MustCompile(`^https://(?:[\w-]+\.)*slack\.com/archives/([A-Z0-9]+)/p(1\d{15})(?:$|[?#/])`)

// SlackMessage returns the room id in a converted file, and the time of the message that a link to Slack means.
func SlackMessage(url string) (room event.RoomID, at time.Time, ok bool) {
	match := slackPermalink.FindStringSubmatch(url)
	if match == nil {
		return "", time.Time{}, false
	}
	microseconds, err := strconv.ParseInt(match[2], 10, 64)
	return SlackRoom(match[1]), time.UnixMicro(microseconds).UTC(), err == nil
}
