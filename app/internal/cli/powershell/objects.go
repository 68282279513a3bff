package powershell

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"

	"parley/app/internal/cli/verbs"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
)

// naming is the form of the identities of a type of object.
type naming string

const (
	byName    naming = "name" // POOL\NAME
	byScope   naming = "scope"
	byAddress naming = "address"
	asPool    naming = "pool"
)

// objectType describes the objects that cmdlets return. The exported fields are for the runtime.
type objectType struct {
	TypeName   string
	Naming     naming
	Path       string `json:",omitempty"`
	NameField  string `json:",omitempty"` // of the answer, from which the identity is made
	Properties []property

	answer any
	// properties has the names, each followed by =FIELD if the answer has another name for it, and by /PARAMETER if
	// the Set cmdlet has.
	properties string
}

// property is a property of an object, besides Identity.
type property struct {
	Name, Field, Parameter string
	Kind                   string `json:",omitempty"` // see ConvertFrom-Field
}

// objectTypes has the types by the first word of their commands.
var objectTypes = map[string]objectType{
	"room": {TypeName: "Parley.ChatRoom", Naming: byName, Path: "/rooms", NameField: "name", answer: objects.Room{},
		properties: "Name Description ChatRoomUri=room Category Type Privacy Invitations Addin=add_in Disabled " +
			"Members Managers Presenters"},
	"category": {TypeName: "Parley.Category", Naming: byName, Path: "/categories", NameField: "category",
		answer: objects.Category{},
		properties: "Name=category Description Invites=invitations/Invitations FileUpload ChatHistory " +
			"AllowedMembers DeniedMembers Creators"},
	"addin": {TypeName: "Parley.Addin", Naming: byName, Path: "/add-ins", NameField: "add_in", answer: objects.AddIn{},
		properties: "Name=add_in Url"},
	"endpoint": {TypeName: "Parley.Endpoint", Naming: byAddress, Path: "/endpoints", NameField: "endpoint",
		answer: objects.Endpoint{}, properties: "SipAddress=endpoint DisplayName"},
	"eligible": {TypeName: "Parley.Principal", Naming: byAddress, NameField: "principal", answer: objects.WhoObject{},
		properties: "Name PersistentChatPrincipalType=kind DistinguishedName"},
	"user": {TypeName: "Parley.User", Naming: byAddress, Path: "/users", NameField: "user", answer: objects.User{},
		properties: "SipAddress=user DisplayName PersistentChatPolicy=policy"},
	"group": {TypeName: "Parley.Group", Naming: byAddress, Path: "/groups", NameField: "distinguished_name",
		answer: objects.Group{}, properties: "DistinguishedName DisplayName=name PersistentChatPolicy=policy"},
	"unit": {TypeName: "Parley.Unit", Naming: byAddress, Path: "/units", NameField: "distinguished_name",
		answer: objects.Unit{}, properties: "DistinguishedName DisplayName=name PersistentChatPolicy=policy"},
	"config": {TypeName: "Parley.Configuration", Naming: byScope, Path: "/configurations", NameField: "identity",
		answer:     objects.Configuration{},
		properties: "DefaultChatHistory MaxFileSizeKB ParticipantUpdateLimit RoomManagementUrl"},
	"compliance": {TypeName: "Parley.ComplianceConfiguration", Naming: byScope, Path: "/compliance",
		NameField: "identity", answer: objects.Compliance{},
		properties: strings.TrimSuffix(complianceParams, " Force")},
	"policy": {TypeName: "Parley.Policy", Naming: byScope, Path: "/policies", NameField: "identity",
		answer: objects.Policy{}, properties: "Description EnablePersistentChat"},
	"pool": {TypeName: "Parley.State", Naming: asPool, answer: adminapi.PoolInfo{}},
}

// propertyKinds has the properties that are not shown as the answer has them, besides lists of people.
var propertyKinds = map[string]string{
	"Type": "word", "Privacy": "word", "Invitations": "word", "PersistentChatPrincipalType": "word",
	"RunInterval": "span", "PersistentChatPolicy": "policy",
}

// typeOf returns the key in objectTypes of what a command is about.
func typeOf(verb *verbs.Verb) string {
	if verb.ArgWord == "ROOM" {
		return "room"
	}
	return strings.Fields(verb.Words)[0]
}

// described returns the type with its Properties. Each must be in the answer.
func (t objectType) described() (objectType, error) {
	fields := map[string]reflect.Type{}
	for _, f := range reflect.VisibleFields(reflect.TypeOf(t.answer)) {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		fields[name] = f.Type
	}
	t.Properties = []property{}
	for entry := range strings.FieldsSeq(t.properties) {
		entry, param, _ := strings.Cut(entry, "/")
		name, field, _ := strings.Cut(entry, "=")
		field = cmp.Or(field, strings.ReplaceAll(kebab(name), "-", "_"))
		p := property{Name: name, Field: field, Parameter: cmp.Or(param, name), Kind: propertyKinds[name]}
		if fields[field] == nil {
			return t, fmt.Errorf("%s.%s: the admin API has no field %s", t.TypeName, name, field)
		}
		if fields[field] == reflect.TypeFor[[]objects.Who]() {
			p.Kind = "people"
		}
		t.Properties = append(t.Properties, p)
	}
	return t, nil
}
