package s3

import (
	"context"
	"encoding/xml"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"strings"
)

// LegalHold reports whether a version has a legal hold. The error is fs.ErrNotExist if the version is gone.
func (b *Bucket) LegalHold(ctx context.Context, name, version string) (on bool, err error) {
	var answer struct {
		XMLName xml.Name
		Status  string
	}
	err = b.ask(ctx, legalHoldRequest(http.MethodGet, name, version, "s3:GetObjectLegalHold"), &answer)
	switch {
	case neverSet(err):
		return false, nil
	case err != nil:
		return false, orGone(err)
	case !strings.Contains(answer.XMLName.Local, "LegalHold"):
		return false, fmt.Errorf("the S3 server %s does not support legal holds", b.cfg.Endpoint.Host)
	}
	return answer.Status == "ON", nil
}

// SetLegalHold sets or removes the legal hold of a version. The error is fs.ErrNotExist if the version is gone.
func (b *Bucket) SetLegalHold(ctx context.Context, name, version string, on bool) error {
	status := "OFF"
	if on {
		status = "ON"
	}
	body := `<LegalHold xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><Status>` + status + `</Status></LegalHold>`
	r, err := legalHoldRequest(http.MethodPut, name, version, "s3:PutObjectLegalHold").
		withDigest(io.NewSectionReader(strings.NewReader(body), 0, int64(len(body))))
	if err != nil {
		return err
	}
	return orGone(b.ask(ctx, r, nil))
}

func legalHoldRequest(method, name, version, right string) request {
	query := url.Values{"legal-hold": {""}, "versionId": {version}}
	return request{method: method, name: name, query: query, right: right}
}

// orGone makes the error about a missing version an fs.ErrNotExist.
func orGone(err error) error {
	if codeOf(err) == "NoSuchVersion" {
		return fmt.Errorf("%w: %w", err, fs.ErrNotExist)
	}
	return err
}
