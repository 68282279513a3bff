package objects

import (
	"parley/log/event"
	"parley/projections/chat/directory"
)

// census counts the users of groups and units. The large ones of a list mostly consist of the same small ones, so it reads the members
// of each only once.
type census struct {
	numbers map[event.Principal]int
	direct  map[directory.Ref][]int // the numbers of the users directly in a group or unit
	counted []int                   // by number: the last count that had the user
	counts  int
}

// OfList returns a view for showing many objects of its state. One goroutine may use it.
func (v View) OfList() View {
	v.census = &census{numbers: map[event.Principal]int{}, direct: map[directory.Ref][]int{}}
	return v
}

// usersIn returns the number of users in a group or unit, directly or not.
func (v View) usersIn(p event.Principal) (n int) {
	if v.census == nil {
		v = v.OfList()
	}
	c, d := v.census, v.State.Directory()
	top, ok := d.Find(p)
	if !ok {
		return 0
	}
	c.counts++
	for _, r := range d.Below(top) {
		for _, user := range c.usersOf(d, r) {
			if c.counted[user] != c.counts {
				c.counted[user] = c.counts
				n++
			}
		}
	}
	return n
}

func (c *census) usersOf(d *directory.Directory, r directory.Ref) []int {
	users, read := c.direct[r]
	if read {
		return users
	}
	for who := range d.Members(d.Principal(r)) {
		if directory.IsGroup(who) {
			continue
		}
		number, known := c.numbers[who]
		if !known {
			number, c.numbers[who], c.counted = len(c.counted), len(c.counted), append(c.counted, 0)
		}
		users = append(users, number)
	}
	c.direct[r] = users
	return users
}
