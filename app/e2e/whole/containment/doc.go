// Package containment has only tests. They plant panics in a build of the program, and run it on three nodes.
package containment
