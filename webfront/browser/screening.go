package browser

import (
	"errors"
	"sync"

	"parley/internal/rules/chatcmd"
	"parley/internal/text/filetext"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/files"
)

// maxScreenings is how often an upload is matched, if the content policies change meanwhile.
const maxScreenings = 3

// finishUpload stores and records a file that has arrived. A file that a content policy blocks is never stored.
func (c *call) finishUpload(k files.Key, name string, id event.CommandID) (files.Content, chat.Outcome, error) {
	fs := c.front.cfg.Files
	content, err := fs.Inspect(c.r.Context(), k, name)
	if err != nil {
		return content, chat.Outcome{}, err
	}
	upload := chat.UploadFile{
		Room: k.Room, Size: content.Size, SHA256: content.Sum[:], Type: content.Kind.Type, Scanner: content.Scanner,
		Extension: chat.FileExtension(name), Width: content.Kind.Width, Height: content.Kind.Height,
	}
	read := sync.OnceValues(func() (chatcmd.UploadScreening, error) {
		return c.readUpload(k, &content, upload.Extension)
	})
	for try := 1; ; try++ {
		screened := upload
		if screened.Screening, err = c.screenUpload(k, try > 1, read); err != nil {
			return content, chat.Outcome{}, err
		}
		if screened.Screening.Unstored {
			screened.Screening.Name = name
		} else if err := fs.FinishInspected(c.r.Context(), k, &content); err != nil {
			return content, chat.Outcome{}, err
		}
		out, err := c.do(&screened, id)
		if err == nil || chat.AsRefusal(err).Cause == chat.CauseContentBlocked {
			fs.Forget(k)
		}
		if !errors.Is(err, chat.ErrConflict) || try == maxScreenings {
			return content, out, err
		}
	}
}

// screenUpload applies the policies that the leader has now, so that a node that is behind stores no blocked file.
// A node that knows no policy for files does not ask first: if one could block the upload, the leader refuses the
// upload as outdated.
func (c *call) screenUpload(k files.Key, wasOutdated bool, read func() (chatcmd.UploadScreening, error),
) (chatcmd.UploadScreening, error) {
	cfg := &c.front.cfg
	if wasOutdated || cfg.Pool.State().ChecksFiles() {
		if err := c.learnWithin(commands.AnswerWithin); err != nil {
			return chatcmd.UploadScreening{}, err
		}
	}
	return cfg.Pool.State().ScreenUpload(cfg.Policies.BlockingLexicons(), k.User, k.Room, read)
}

func (c *call) readUpload(k files.Key, inspected *files.Content, extension string) (chatcmd.UploadScreening, error) {
	cfg := &c.front.cfg
	notNow := chat.Refuse(chat.CodeUnavailable, "the contents of the file cannot be checked now: try again later")
	if cfg.ReadFile == nil {
		return chatcmd.UploadScreening{}, notNow
	}
	content, err := cfg.Files.OpenUpload(k, inspected)
	if err != nil {
		return chatcmd.UploadScreening{}, err
	}
	defer content.Close() //nolint:errcheck // read only
	const urgent = true
	result, err := cfg.ReadFile(c.r.Context(), content, extension, urgent)
	if err != nil {
		if c.r.Context().Err() == nil {
			cfg.Logger.Warn("an upload was refused, because its contents could not be read for the content policies",
				"error", err)
		}
		return chatcmd.UploadScreening{}, notNow
	}
	return chatcmd.UploadScreening{
		Reader: filetext.Version, Outcome: event.FileOutcome(result.Outcome), Text: result.Text,
	}, nil
}
