// Package processes tests pools whose nodes are processes of the built program. It kills, pauses and upgrades them
// while clients post.
package processes
