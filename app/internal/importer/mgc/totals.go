package mgc

import (
	"fmt"
	"slices"

	"parley/internal/export/exportformat"
)

// Nouns of the report, besides the kinds of rows.
const (
	nounAccount = "account"
	nounMember  = "group member" // also of a unit or a domain
	nounRole    = "role"
	nounAllowed = "allowed member"
	nounDenied  = "denied member"
	nounAddIn   = "add-in"
	nounTable   = "file of the dump"
)

const whyNotNamed = "no role and no scope names it"

// noun returns what the report calls a principal.
func (p *principal) noun() string {
	switch p.kind {
	case typeUser:
		return nounAccount
	case typeGroup:
		return exportformat.RowGroup
	case typeFolder:
		return "unit"
	case typeDomain:
		return "domain"
	}
	return "other principal"
}

// whyLeftOut returns why the converted file does not have a principal, or "" if it has. It needs write.
func (dir *directory) whyLeftOut(p *principal) string {
	switch {
	case p.account != nil || p.written:
		return ""
	case p.address != "" && dir.w.Wrote(p.address):
		return ""
	case p.address != "":
		return "the user has left, and has written none of these messages"
	case p.kind == typeUser:
		return "it has no SIP address"
	case p.kind != typeGroup && p.kind != typeFolder && p.kind != typeDomain:
		return "it is neither a user nor a group, a unit or a domain"
	case p.state == stateDeleted:
		return "deleted in the directory"
	case !p.named && p.kind == typeGroup && slices.ContainsFunc(groupsOf(p), isNamed):
		return whyFlattened
	case !p.named:
		return whyNotNamed
	}
	if m := dir.resolve(p); len(m.as) == 0 {
		return m.inexact
	}
	return ""
}

const whyFlattened = whyNotNamed + "; its users are direct members of the named groups that contain it"

func isNamed(p *principal) bool { return p.named }

// membership is a row of tblPrincipalAffiliations or tblPrincipalMembers whose principals are known.
type membership struct{ member, of *principal }

// account counts each principal and each membership as imported or left out. It needs write.
func (dir *directory) account() {
	reasons := make(map[*principal]string, len(dir.all))
	for _, p := range dir.all {
		reasons[p] = dir.whyLeftOut(p)
		if reasons[p] == "" {
			dir.w.Imported(p.noun(), 1)
		} else {
			dir.w.LeftOut(p.noun(), reasons[p], p.label)
		}
	}
	lost := func(p *principal) bool { return reasons[p] != "" && reasons[p] != whyFlattened }
	for _, m := range dir.memberships {
		var why string
		switch {
		case lost(m.of):
			why = "its group, unit or domain is left out"
		case lost(m.member) || m.member.kind == typeUser && m.member.account == nil:
			why = "the member has left, or is left out"
		case m.of.kind == typeUser:
			why = "it is affiliated with a user"
		case m.of.kind == typeFolder && !slices.Contains(dir.unitsOf(m.member), m.of):
			why = "its prinADPath is not in the unit"
		default:
			dir.w.Imported(nounMember, 1)
			continue
		}
		dir.w.LeftOut(nounMember, why, m.member.label+" in "+m.of.label)
	}
}

// accountForRoot counts the root if it has no rooms of its own. It is then no category in the pool.
func (t *tree) accountForRoot(root *node) {
	const why = "the root has no rooms, so it needs no category"
	place := fmt.Sprintf("%q", root.name)
	t.w.LeftOut(exportformat.RowCategory, why, place)
	t.w.LeftOutMany(len(root.lists[listAllowed]), nounAllowed, why, place)
	t.w.LeftOutMany(len(root.lists[listCreators]), nounRole, why, place)
	t.w.Imported(nounDenied, len(root.lists[listDenied])) // each category inherits them
}
