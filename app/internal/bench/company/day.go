package company

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/internal/text/sampletext"
)

// Rates of the full model, in a second. It has none for searches: ours is one for each person in a day of eight hours.
const (
	returns  = 10
	searches = 100 * active / (8 * 3600.0)
)

// Kind is what a person does.
type Kind int

// The kinds of acts.
const (
	Post   Kind = iota
	Search      // in one room
	Return      // the client connects again, joins its rooms and reads what it has missed
)

// Act is something that a person does.
type Act struct {
	At           time.Duration // since the day began
	Kind         Kind
	Person, Room int
	Text         string // that of a post ends with the number of the act
}

// Day returns what happens in a period with a multiple of the model's posts, in order. Each kind has exactly its rate, rounded up,
// at random times.
func (m *Model) Day(period time.Duration, multiple float64) (day []Act) {
	rng, text := rand.New(rand.NewPCG(m.seed, 2)), sampletext.NewText(m.seed)
	scale := float64(m.Percent) / 100
	add := func(perSecond float64, next func() Act) {
		for n := perSecond * period.Seconds(); n > 0; n-- {
			a := next()
			a.At = time.Duration(rng.Int64N(int64(period)))
			day = append(day, a)
		}
	}
	var rooms [len(sizes)][]int // in which somebody is connected
	for i, r := range m.Rooms {
		if r.officers()[0] < m.Connected {
			rooms[r.Size] = append(rooms[r.Size], i)
		}
	}
	for size, s := range sizes {
		if Size(size) != Large { // there are ten of those at any scale
			s.posts *= scale
		}
		add(s.posts*multiple, func() Act {
			room := rooms[size][rng.IntN(len(rooms[size]))]
			authors := m.Rooms[room].officers()
			if !m.Rooms[room].Auditorium {
				authors = m.present(m.Rooms[room].People())
			}
			return Act{Kind: Post, Person: authors[rng.IntN(len(authors))], Room: room, Text: text.Message()}
		})
	}
	add(searches*scale, func() Act {
		person, words := rng.IntN(m.Connected), strings.FieldsFunc(text.Message(), func(r rune) bool { return r < 'a' || r > 'z' })
		own := m.RoomsOf(person)
		return Act{Kind: Search, Person: person, Room: own[rng.IntN(len(own))], Text: words[rng.IntN(len(words))]}
	})
	add(returns*scale, func() Act { return Act{Kind: Return, Person: rng.IntN(m.Connected)} })
	slices.SortStableFunc(day, func(a, b Act) int { return cmp.Compare(a.At, b.At) })
	for i := range day {
		if day[i].Kind == Post {
			day[i].Text += fmt.Sprint(" ", i)
		}
	}
	return day
}

// postOf returns the number of the act that posts a text in a room.
func postOf(day []Act, room int, text string) (int, bool) {
	n, err := strconv.Atoi(text[strings.LastIndexByte(text, ' ')+1:])
	return n, err == nil && n >= 0 && n < len(day) && day[n].Room == room && day[n].Text == text
}
