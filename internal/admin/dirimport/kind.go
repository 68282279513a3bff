package dirimport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/directory/plan"
)

// Object classes by what they make of an entry.
var (
	// PersonClasses are the classes of entries that can be accounts. Machines have some of them too.
	PersonClasses = []string{
		"person", "user", "inetOrgPerson", "organizationalPerson", "residentialPerson", "account", "posixAccount",
		"shadowAccount", "sambaSamAccount", "nsPerson", "userProxy", "userProxyFull", "contact",
	}
	// groupClasses are the classes of groups, except posixGroup.
	groupClasses = []string{
		"group", "groupOfNames", "groupOfUniqueNames", "groupOfMembers", "groupOfEntries", "groupOfURLs",
	}
	unitClasses    = []string{"organizationalUnit", "container", "builtinDomain", "organization", "locality"}
	machineClasses = []string{"computer", "msDS-ManagedServiceAccount", "msDS-GroupManagedServiceAccount"}

	// Classes are the classes of all entries that can be accounts, groups or units.
	Classes = slices.Concat(PersonClasses, groupClasses, []string{"posixGroup"}, unitClasses)
)

// is reports whether the entry has one of the given object classes.
func (e *entry) is(classes ...string) bool {
	for i := range e.attributes {
		a := &e.attributes[i]
		if a.name != "objectclass" {
			continue
		}
		for _, class := range classes {
			if len(class) == len(a.value) && strings.EqualFold(class, a.value) {
				return true
			}
		}
	}
	return false
}

// kind returns the kind of an entry, or why the entry is skipped.
func (e *entry) kind() (bulk.Kind, Reason) {
	classless := e.first("objectclass") == ""
	switch {
	case e.is(machineClasses...):
		return "", Machine
	case e.is(unitClasses...):
		return bulk.KindUnit, ""
	case e.isGroup(): // before the names of machines: the groups of hidden shares end with $ too
		return bulk.KindGroup, ""
	case e.hasMachineName():
		return "", Machine
	case e.is("contact"):
		if e.standsIn() {
			return bulk.KindUser, ""
		}
		return "", Contact
	case e.is(PersonClasses...), classless && e.partial:
		return bulk.KindUser, ""
	case e.is("foreignSecurityPrincipal"):
		return "", ForeignMember
	case e.is("domain", "domainDNS", "dcObject"):
		return "", DomainRoot
	case classless:
		return "", ClassesHidden
	}
	return "", Reason(fmt.Sprintf("%s (%s)", OtherClass, e.classNames()))
}

// isGroup reports whether the entry is a group. A person may have the class posixGroup too, as their own private group.
func (e *entry) isGroup() bool {
	if e.is("posixGroup") {
		return !e.is(PersonClasses...)
	}
	return e.is(groupClasses...)
}

func (e *entry) hasMachineName() bool {
	if strings.HasSuffix(e.first("samaccountname"), "$") {
		return true
	}
	return strings.HasSuffix(e.first("uid"), "$") && e.is("account", "posixAccount", "sambaSamAccount")
}

// inActiveDirectory reports whether an account or group is of Active Directory's classes.
func (e *entry) inActiveDirectory() bool {
	return e.is("user", "group") && e.first("entryuuid") == ""
}

// classNames returns the object classes for a report.
func (e *entry) classNames() string {
	classes := slices.DeleteFunc(e.all("objectclass"), func(class string) bool {
		return strings.EqualFold(class, "top")
	})
	slices.Sort(classes)
	return cmp.Or(valid(strings.Join(classes, ", "), plan.MaxNameBytes), "top")
}
