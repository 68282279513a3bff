package admin

import "parley/internal/answer"

// Problem is an error for the client.
type Problem = answer.Problem

// ProblemRow is a bad row of an import.
type ProblemRow = answer.ProblemRow

// Codes that are not refusals of the rules.
const CodeCorrupt, CodeUnauthenticated = answer.CodeCorrupt, answer.CodeUnauthenticated
