package adminapi

// FileReading says whether the pool reads the contents of files, and counts the existing files by outcome.
type FileReading struct {
	On bool `json:"on"`

	Read       int `json:"read"`
	PartlyRead int `json:"partly_read" doc:"the text is too long, or a part of the file is unreadable"`
	Scan       int `json:"scan" doc:"files with only pictures"`
	Password   int `json:"password" doc:"encrypted files"`
	OtherType  int `json:"other_type" doc:"files of a type for which there is no reader"`
	Failed     int `json:"failed" doc:"damaged files, and those that have reached a limit of the reader"`
	Waiting    int `json:"waiting" doc:"files that have not been read yet"`
}
