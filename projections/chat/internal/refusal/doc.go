// Package refusal defines why a command is refused: the type Refusal, its codes and error classes, and helpers for its
// text. Package chat makes them public.
package refusal
