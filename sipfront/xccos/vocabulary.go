package xccos

import (
	"strings"

	"parley/sipfront/xccos/xmlcode"
)

// readPaths has the elements and attributes that Decode reads.
var readPaths = func() map[string]bool {
	names := xmlcode.Names("xccos/cmd/data", new(Data).code)
	names = append(names, xmlcode.Names("xccos/grpchat", new(Post).code)...)
	all := map[string]bool{}
	for path := range strings.FieldsSeq(`xccos xccos@ver xccos@envid xccos/cmd xccos/cmd@id xccos/cmd@seqid
		xccos/cmd/data xccos/grpchat xccos/grpchat@id xccos/grpchat@seqid`) {
		all[path] = true
	}
	for _, name := range names {
		all[name.Path] = true
		parent := name.Path[:strings.LastIndexAny(name.Path, "/@")+1]
		for _, alias := range name.Aliases {
			for _, inner := range names {
				rest, ok := strings.CutPrefix(inner.Path, name.Path)
				if ok && (rest == "" || rest[0] == '/' || rest[0] == '@') {
					all[parent+alias+rest] = true
				}
			}
		}
	}
	return all
}()

// Reads reports whether Decode knows an element or attribute, such as "xccos/cmd/data/chanib@uri".
func Reads(path string) bool { return readPaths[path] }

// IsCommand reports whether an id is that of a known command.
func IsCommand(id string) bool {
	id = strings.ToLower(id)
	return strings.HasPrefix(id, "cmd:") && byID[id] != nil
}

// Words returns the names and the enumerated values of XCCOS, in no order.
func Words() []string {
	words := []string{namespace, "commandid", "resp", "code", idError, Success, "ERROR_SERVER", FailedKey, InfoUsers,
		InfoVisibility, InfoVisibilityMiss, PropFilePost, PropInvite, PropLogged, VisibilityOpen, VisibilityScoped,
		VisibilityPrivate, BehaviorNormal, BehaviorAuditorium, behaviorUnset, RoleMember, RoleManager, RolePresenter,
		RoleCreator, RoleAdd, RoleRemove, RoleSet, "VOICED", SearchByName}
	words = append(words, kindNames[:]...)
	for path := range readPaths {
		words = append(words, path)
	}
	for id, entry := range byID {
		words = append(words, id, entry.Reply)
	}
	for _, result := range results {
		words = append(words, result.text)
	}
	return words
}
