// Package chatcmd has commands and the types that they contain. Every new command goes here; projections/chat has the
// others. A file is named after the package of projections/chat/internal/rules that decides its commands.
package chatcmd
