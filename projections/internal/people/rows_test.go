package people

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"parley/log/event"
)

func TestRowsAgainstList(t *testing.T) {
	random, book := rand.New(rand.NewPCG(82, 4)), New(1)
	var model []Owner
	for range 3000 {
		o := Owner{
			Address: event.Principal(fmt.Sprint("sip:", random.IntN(12))),
			Until:   []event.Time{1, 2, present}[random.IntN(3)],
			ID:      event.UserID(fmt.Sprint(random.IntN(8))),
			Since:   event.Time(random.IntN(3)), Misdated: random.IntN(4) == 0,
		}
		before, modelBefore := book.Copy(), slices.Clone(model)
		if place, found := slices.BinarySearchFunc(model, o, compareKeys); found {
			book.drop(nil, &model[place])
			model = slices.Delete(model, place, place+1)
		} else {
			book.put(nil, o)
			model = slices.Insert(model, place, o)
		}
		loaded := New(1)
		book.Rows().Each(func(key, value []byte) bool { return loaded.Rows().Load(key, value) == nil })
		loaded.Link(func(*event.Principal) {})
		wantRows(t, &before, modelBefore, o)
		wantRows(t, &book, model, o)
		wantRows(t, &loaded, model, o)
	}
}

func compareKeys(a, b Owner) int {
	return cmp.Or(cmp.Compare(a.Address, b.Address), cmp.Compare(a.Until, b.Until))
}

func wantRows(t *testing.T, book *Book, model []Owner, asked Owner) {
	t.Helper()
	where := func(accept func(Owner) bool) []Owner {
		return slices.DeleteFunc(slices.Clone(model), func(o Owner) bool { return !accept(o) })
	}
	ofPerson := where(func(o Owner) bool { return o.ID == asked.ID })
	slices.SortStableFunc(ofPerson, func(a, b Owner) int { return cmp.Compare(a.Until, b.Until) })
	at, _ := book.At(asked.Address, asked.Until)
	account := cmp.Or(where(func(o Owner) bool { return o.ID == asked.ID && o.Present() })...)
	ofAddress := where(func(o Owner) bool { return o.Address == asked.Address })
	later := where(func(o Owner) bool { return o.Address == asked.Address && o.Until >= asked.Until })
	for method, agrees := range map[string]bool{
		"Addresses": slices.Equal(book.Addresses(asked.ID), ofPerson),
		"Owners":    slices.Equal(book.Owners(asked.Address), ofAddress),
		"Former":    slices.Equal(slices.Collect(book.Former()), where(func(o Owner) bool { return !o.Present() })),
		"At":        at == cmp.Or(later...),
		"Account":   book.Account(asked.ID) == account.Address,
	} {
		if !agrees {
			t.Fatalf("%s is wrong for %v in %v", method, asked, model)
		}
	}
}
