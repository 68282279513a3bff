package admin

import "parley/internal/admin/adminapi"

// failedSync is the line before the problem that ends a failed sync. It is also a line of progress.
type failedSync struct {
	adminapi.ImportProgress
	Result *adminapi.DirectoryRun `json:"result"`
}
