package sampletext

import (
	"fmt"
	"math/rand/v2"
	"unicode"
)

// Terms makes up the list of a content policy: words, prefixes, phrases and exceptions, followed by patterns. Phrases
// and patterns have frequent words of Text, so they often begin to match. Few messages match a whole term.
func Terms(terms, patterns int) []string {
	t := NewText(1 << 32)
	frequent := func() string { return string(spell(nil, t.rank())) }
	rare := func(i int) string { return string(spell(nil, uint64(100_000+i))) }
	var list []string
	for i := range terms {
		switch i % 10 {
		case 0:
			list = append(list, rare(i)+"*")
		case 1, 2, 3:
			list = append(list, frequent()+" "+rare(i))
		case 4:
			list = append(list, "!"+frequent()+" "+list[i-1])
		default:
			list = append(list, rare(i))
		}
	}
	for i := range patterns {
		word := rare(terms + i)
		shapes := []string{
			fmt.Sprintf(`/\b%s\s+(\w+\s+){0,3}%s\b/`, frequent(), word),
			fmt.Sprintf(`/(%s|%s).{0,20}%s/`, frequent(), frequent(), word),
			fmt.Sprintf(`/[\w.]+@%s\.(com|org)/`, word),
			fmt.Sprintf(`/\b(\d[ -]?){%d}\b/`, 9+i/5),
			fmt.Sprintf(`/\b[a-z]{2}\d{2}[a-z0-9]{%d}\b/`, 8+i/5),
		}
		list = append(list, shapes[i%len(shapes)])
	}
	return list
}

// WatchList makes up names of two words, in Latin, Cyrillic, Greek and Arabic letters by turns.
func WatchList(count int) []string {
	scripts := [][2][]rune{ // consonants and vowels
		{[]rune("bcdfghjklmnprstvwz"), []rune("aeiouy")},
		{[]rune("бвгджзклмнпрстфхцчш"), []rune("аеиоуыюя")},
		{[]rune("βγδζθκλμνξπρστφχ"), []rune("αεηιουω")},
		{[]rune("بتثجحخدذرزسشصضطعغفقكلمنه"), []rune("اوي")},
	}
	rng := rand.New(rand.NewPCG(1, 1))
	word := func(script [2][]rune, length int) string {
		letters := make([]rune, length)
		for i := range letters {
			letters[i] = script[i%2][rng.IntN(len(script[i%2]))]
		}
		letters[0] = unicode.ToUpper(letters[0])
		return string(letters)
	}
	names := make([]string, count)
	for i := range names {
		script := scripts[i%len(scripts)]
		names[i] = word(script, 6) + " " + word(script, 8)
	}
	return names
}
