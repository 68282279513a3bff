// Package officer has the routes of the admin API for compliance officers and auditors: archive feeds, legal holds,
// information barriers, eDiscovery exports, proofs, and the searches and reports of the compliance console.
package officer

import (
	"slices"

	"parley/internal/export/handover"
	"parley/webfront/admin/core"
)

// API has the handlers of this package.
type API struct {
	*core.Server
	downloads handover.Downloads
}

// Routes returns the routes of this package.
func Routes(server *core.Server) []core.Route {
	a := &API{Server: server}
	return a.followZips(slices.Concat(
		a.contentPolicyRoutes(),
		a.supervisionRoutes(), a.reviewRoutes(),
		a.feedRoutes(), a.searchRoutes(), a.deskRoutes(), a.feedZipRoutes(), a.bucketRoutes(), a.storedRoutes(),
		a.holdRoutes(),
		a.matterRoutes(), a.supervisionProofRoutes(), a.downloadRoutes(),
		a.wallRoutes(), a.proofRoutes(), a.caseRoutes(), a.wallProofRoutes(), a.overviewRoutes(),
	))
}
