// Package exportformat reads and writes export files (docs/spec/export-format.md), for a pool and for the
// converters of other products' data. It also has the report of an import.
//
// The file contains one JSON object on each line. The first line is a header. The last line holds the number of rows
// and the hash of everything before it, so that a damaged or incomplete file is detected.
package exportformat

import (
	"slices"
	"strings"

	"parley/projections/chat"
)

// Format and Version are in the header. A reader refuses unknown versions.
const (
	Format  = "parley-data"
	Version = 1
)

// MaxLine is the maximum length of a line in bytes. A message with its RTF form fits, and a category with 100,000
// principals.
const MaxLine = 16 << 20

// Level says what an export includes, as in Microsoft's server.
type Level string

// The levels.
const (
	All           Level = "all"
	Users         Level = "user"
	Categories    Level = "category"
	RoomDirectory Level = "roomdirectory"
	Content       Level = "content"
)

// Levels are all levels.
func Levels() []string {
	return []string{string(All), string(Users), string(Categories), string(RoomDirectory), string(Content)}
}

// ParseLevel reads the name of a level, in any case. "" is All.
func ParseLevel(name string) (Level, error) {
	l := strings.ToLower(strings.TrimSpace(name))
	if l == "" {
		return All, nil
	}
	if !slices.Contains(Levels(), l) {
		return "", chat.Refuse(chat.CodeInvalid, "level %q is not one of %s", name, strings.Join(Levels(), ", "))
	}
	return Level(l), nil
}

// The kinds of rows, in the order of the file. A row only refers to rows before it, except for the members of groups.
const (
	RowHeader        = "header"
	RowUnit          = "ou"
	RowUser          = "user"
	RowFormerAddress = "former_address"
	RowGroup         = "group"
	RowPolicy        = "policy"
	RowGrant         = "grant"
	RowConfiguration = "configuration"
	RowCompliance    = "compliance"
	RowEndpoint      = "endpoint"
	RowNotice        = "notice"
	RowAddIn         = "add_in"
	RowCategory      = "category"
	RowRoom          = "room"
	RowFile          = "file"
	RowMessage       = "message"
	RowExpected      = "expected"
	RowSource        = "source"
	RowNote          = "note"
	RowStatus        = "status"
	RowEnd           = "end"
)

// Order is the order of the rows.
var Order = []string{RowHeader, RowUnit, RowUser, RowFormerAddress, RowGroup, RowPolicy, RowGrant, RowConfiguration,
	RowCompliance, RowEndpoint, RowNotice, RowAddIn, RowCategory, RowRoom, RowFile, RowMessage, RowExpected,
	RowSource, RowNote, RowStatus, RowEnd}

// Stage returns the place of a kind of rows in the order, or -1. Kinds with the same place may be mixed.
func Stage(kind string) int {
	switch kind {
	case RowMessage, RowExpected:
		kind = RowFile
	case RowNote, RowStatus:
		kind = RowSource
	}
	return slices.Index(Order, kind)
}

// Kinds returns the kinds of rows that an export has between the first and the last row, in order.
func Kinds() []string { return slices.Clone(Order[1:slices.Index(Order, RowExpected)]) }

// KindsOf says which rows a level includes.
var KindsOf = map[Level][]string{
	All:           Kinds(),
	Users:         {RowUnit, RowUser, RowFormerAddress, RowGroup},
	Categories:    {RowCategory},
	RoomDirectory: {RowAddIn, RowRoom},
	Content:       {RowFile, RowMessage},
}
