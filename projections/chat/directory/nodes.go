package directory

import "slices"

// nodes maps numbers to nodes. Copies share their pages: the first change of a page copies it and the list of pages.
type nodes struct {
	pages []*[pageSize]*node // nodes are never changed in place
	own   map[int]bool       // pages that no copy has; nil: the list is shared too
	size  Ref
}

const pageSize = 256

func (l *nodes) get(r Ref) *node { return l.pages[r/pageSize][r%pageSize] }

// set stores a node under an existing number or the next one.
func (l *nodes) set(r Ref, n *node) {
	at := int(r / pageSize)
	if l.own == nil {
		l.pages, l.own = slices.Clone(l.pages), map[int]bool{}
	}
	if at == len(l.pages) {
		l.pages = append(l.pages, new([pageSize]*node))
	} else if !l.own[at] {
		l.pages[at] = new(*l.pages[at])
	}
	l.pages[at][r%pageSize], l.own[at], l.size = n, true, max(l.size, r+1)
}

// copy returns an independent copy in O(1).
func (l *nodes) copy() nodes {
	if l.own != nil { // a snapshot is not written to
		l.own = nil
	}
	return *l
}
