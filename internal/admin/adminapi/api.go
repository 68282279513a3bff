// Package adminapi defines what the admin API and its clients exchange: paths, headers, and the JSON bodies of requests
// and responses. It also has the interfaces through which the server uses the application, such as Prover. The server
// is webfront/admin, and the client is app/internal/apiclient.
package adminapi

import (
	"parley/internal/front/answer"
)

// Prefix begins the path of all routes.
const Prefix = "/api/v1"

// Elsewhere is the detail of the problem with which listen.https answers while the API is at listen.admin.
const Elsewhere = "the admin API is not at this address: use the one in listen.admin"

// KeyHeader is the header with a key that identifies a request when it is repeated
// (draft-ietf-httpapi-idempotency-key-header).
const KeyHeader = "Idempotency-Key"

// UnconfirmedHeader is the header that names the nodes which had not applied a change when it was answered, and why. It
// is missing if all had.
const UnconfirmedHeader = "Parley-Unconfirmed"

// WarningHeader has a text for the user about a request that is valid, but may be a mistake. An answer can have several.
const WarningHeader = "Parley-Warning"

// MoreHeader says that an answer is a page, and that there is more. Its value is the parameter for the next page, such
// as after=39, or MoreBySize. A page in the middle of a conversation has one for each direction.
const MoreHeader = "Parley-More"

// MoreBySize is the value of MoreHeader if only a larger page has more.
const MoreBySize = "result_size"

// Problem is an error for the client.
type Problem = answer.Problem

// ProblemRow is a bad row of an import.
type ProblemRow = answer.ProblemRow

// Codes that are not refusals of the rules.
const CodeCorrupt, CodeUnauthenticated = answer.CodeCorrupt, answer.CodeUnauthenticated
