// Package chatcmd has the commands that are not part of the public Go API, and the types that they contain. Every new
// command goes here, so that its name and fields can still change. A file is named after the package of
// projections/chat/internal/rules that decides its commands. projections/chat has the commands of 0.4 and earlier.
package chatcmd
