package ediscovery

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"slices"
	"strconv"
	"time"

	"parley/app/internal/apiclient"
	"parley/compliance/proof"
	"parley/internal/admin/objects"
	"parley/internal/base/wait"
	"parley/internal/export/disclosure"
	"parley/internal/export/handover"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// ProveSupervision passes the files of the report of a supervision to write. The supervision may have been removed.
// earlier and begin are as in ProveWall.
func (p *Prover) ProveSupervision(ctx context.Context, name string, period event.Period, earlier int64,
	begin func() error, write func(name string, piece []byte) error,
) error {
	if err := p.Views.Settle(ctx); err != nil {
		return err
	}
	supervision, err := objects.FindSupervision(p.Views.State(), name)
	if err != nil {
		return err
	}
	if err := begin(); err != nil {
		return err
	}
	if err := p.awaitDraw(ctx, supervision.ID); err != nil {
		return err
	}
	snapshot, commit, err := p.CommitIndex(ctx)
	if err != nil {
		return err
	}
	src := &proof.SupervisionSource{
		Source: p, Stored: disclosure.Labelled(p), Earlier: earlier,
		WriteIndex: snapshot.ProveSupervision, Marker: snapshot.Marker, Commit: commit,
	}
	src.Find = func(first, last event.Offset, kinds []event.Kind, visit func(*event.Envelope)) error {
		candidates := p.Index.Find(first, last, auditindex.All{auditindex.Kinds(kinds...)})
		return candidates.Each(ctx, p.Log, func(e *event.Envelope) error {
			if slices.Contains(kinds, e.Kind()) {
				visit(e)
			}
			return nil
		})
	}
	if p.Files != nil {
		src.LastRemoval = func(id event.FileID) (event.Offset, error) {
			file, _, err := p.Files.Get(id)
			return file.LastRemoval, err
		}
	}
	if src.Size, src.Checkpoint, src.Key, err = p.sign(ctx); err != nil {
		return err
	}
	if earlier > src.Size {
		return tooLong(earlier, src.Size)
	}
	if src.Keys, err = p.rotations(ctx, p.Views.State(), src.Size); err != nil {
		return err
	}
	if src.Losses, err = disclosure.Losses(ctx, p, p.Index, event.Offset(src.Size)); err != nil {
		return err
	}
	err = proof.WriteSupervision(ctx, src, supervision.ID, period, write)
	if errors.Is(err, proof.ErrNotInForce) {
		return chat.Refuse(chat.CodeNotFound, "supervision %q has had no period in this time; "+
			"without a start and an end, the report has all its periods", supervision.Name)
	}
	return err
}

// drawWithin is how long a report waits for the leader to close a period. After that the report shows the fault.
const drawWithin = 10 * time.Second

// awaitDraw waits while a supervision's period is over but not closed yet, as it is just after a stop of the pool.
func (p *Prover) awaitDraw(ctx context.Context, id event.SupervisionID) error {
	if err := p.Views.Settle(ctx); err != nil {
		return err
	}
	for began := time.Now(); time.Since(began) < drawWithin; {
		s := p.Views.State()
		if supervision, ok := s.Supervision(id); !ok || !supervision.Period.IsOver(s.At()) {
			break
		}
		if err := wait.Moment(ctx); err != nil {
			return err
		}
	}
	return nil
}

// SupervisionProof describes the report of a supervision, in the form that `supervision prove` prints.
type SupervisionProof struct {
	Supervision event.SupervisionID `json:"supervision"`
	File        string              `json:"file"`
	Complete    bool                `json:"complete"`
	Violations  int                 `json:"violations"` // items whose latest verdict is a violation
	Size        int64               `json:"tree_size"`
	Report      string              `json:"report"`
	// Files counts the uploads of the supervised people by how much of them was read.
	Files map[event.FileOutcome]int `json:"files,omitempty"`
	handover.Checked
}

// WriteSupervision gets the report of a supervision from a node and writes its zip file. query and earlier are as in
// WriteCase.
func WriteSupervision(ctx context.Context, c *apiclient.Client, name string, query url.Values, earlier, out string,
) (written SupervisionProof, err error) {
	if earlier != "" {
		size, err := SizeOf(earlier)
		if err != nil {
			return written, err
		}
		query.Set("earlier", strconv.FormatInt(size, 10))
	}
	query.Set("cover", "true") // a node of 0.7 leaves it out otherwise
	err = download(ctx, c, apiclient.Get(query, "supervisions", name, "proof"), out, func(zip fs.FS) error {
		p, report, err := readReport(zip, earlier)
		if err != nil {
			return err
		}
		if p.Supervision == nil {
			return errors.New("the answer of the node is not the report of a supervision")
		}
		written = SupervisionProof{
			Supervision: p.Supervision.ID, File: out, Complete: p.Supervision.Complete, Size: p.Size, Report: report,
		}
		if written.Files, err = vouchedFiles(zip); err != nil {
			return err
		}
		written.Violations, err = countViolations(zip)
		return err
	})
	return written, err
}

func vouchedFiles(zip fs.FS) (map[event.FileOutcome]int, error) {
	var vouched struct{ Files map[event.FileOutcome]int }
	content, err := fs.ReadFile(zip, "vouched")
	if err == nil {
		err = json.Unmarshal(content, &vouched)
	}
	return vouched.Files, err
}

// countViolations counts the items whose latest verdict is a violation.
func countViolations(zip fs.FS) (violations int, err error) {
	file, err := zip.Open("items.csv")
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	rows := csv.NewReader(file)
	header, err := rows.Read()
	column := slices.Index(header, "verdict")
	if err != nil || column < 0 {
		return 0, errors.Join(errors.New("items.csv of the report lacks the column verdict"), err)
	}
	for {
		row, err := rows.Read()
		switch {
		case errors.Is(err, io.EOF):
			return violations, nil
		case err != nil:
			return 0, fmt.Errorf("read items.csv of the report: %w", err)
		case row[column] == string(event.VerdictViolation):
			violations++
		}
	}
}

// readReport returns proof.json and report.txt from the answer of a node, whose log must continue the checkpoint in the
// file earlier, if there is one.
func readReport(zip fs.FS, earlier string) (*proof.Proof, string, error) {
	statement, statementErr := fs.ReadFile(zip, proof.FileProof)
	checkpoint, checkpointErr := fs.ReadFile(zip, proof.FileCheckpoint)
	report, reportErr := fs.ReadFile(zip, proof.FileReport)
	p, parseErr := proof.ParseProof(statement)
	if err := errors.Join(statementErr, checkpointErr, reportErr, parseErr); err != nil {
		return nil, "", fmt.Errorf("read the answer of the node: %w", err)
	}
	return p, string(report), continues(earlier, p, checkpoint)
}
