package admin

// failedSync is the line before the problem that ends a failed sync. To older programs it is a line of progress.
type failedSync struct {
	ImportProgress
	Result *DirectoryRun `json:"result"`
}
