package search

import (
	"regexp"
	"strings"
	"time"

	"parley/log/event"
)

// Names resolves the names in operators, with the rights of the person who searches. Errors go to the caller of Parse.
type Names struct {
	Authors func(name string) ([]event.Principal, error) // at least one
	Room    func(name string) (event.RoomID, error)
}

// typedWord is an operator with its value, a phrase in quotes, or a word.
var typedWord = regexp.MustCompile(`(?i)(from|in|before|after|has):(?:["“„«]([^"“”»]*)["“”»]|([^\s\p{Z}]+))|["“„«][^"“”»]*["“”»]|[^\s\p{Z}]+`)

// Parse returns the query that somebody typed: words, phrases in quotes, and these operators, whose values may be in
// quotes too.
//
//	from:PERSON   by this person, or by any of several
//	in:ROOM       in this room, or in any of several
//	before:DAY    before this day, as 2024-12-31, in the zone; or before a time as in RFC 3339
//	after:DAY     after this day or time
//	has:file      with a file
//
// An operator in quotes is text. The query's Text has what is not an operator.
func Parse(typed string, zone *time.Location, names Names) (q MessageQuery, err error) {
	if len(typed) > MaxQueryBytes {
		return q, invalid("the words to find have %d bytes; the maximum is %d", len(typed), MaxQueryBytes)
	}
	var text []string
	for _, m := range typedWord.FindAllStringSubmatch(typed, -1) {
		switch operator, value := strings.ToLower(m[1]), m[2]+m[3]; operator {
		case "from":
			var authors []event.Principal
			authors, err = names.Authors(strings.TrimPrefix(value, "@"))
			q.By = append(q.By, authors...)
		case "in":
			var room event.RoomID
			room, err = names.Room(value)
			q.Rooms = append(q.Rooms, room)
		case "before", "after":
			err = q.limit(operator, value, zone)
		case "has":
			if q.HasFile = true; !strings.EqualFold(value, "file") {
				err = invalid("has:%s is not known; write has:file, or put it in quotes to find these words", value)
			}
		default:
			text = append(text, m[0])
		}
		if err != nil {
			return MessageQuery{}, err
		}
	}
	q.Text = strings.Join(text, " ")
	return q, nil
}

// Years that an event.Time can hold.
const firstYear, lastYear = 1970, 2261

// limit narrows the period by the operator before or after.
func (q *MessageQuery) limit(operator, value string, zone *time.Location) error {
	start, err := time.ParseInLocation(time.DateOnly, value, zone)
	end := start.AddDate(0, 0, 1)
	if err != nil {
		start, err = time.Parse(time.RFC3339, value)
		end = start.Add(1)
	}
	if err != nil || start.Year() < firstYear || start.Year() > lastYear {
		return invalid("%s:%s is not a day from %d to %d; write it like %[1]s:2024-12-31", operator, value, firstYear, lastYear)
	}
	to := max(event.Time(start.UnixNano()), 1) // 0 would be an open end
	if operator == "after" {
		q.From = max(q.From, event.Time(end.UnixNano()))
	} else if q.To == 0 || to < q.To {
		q.To = to
	}
	return nil
}
