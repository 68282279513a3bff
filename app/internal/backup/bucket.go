package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"strings"
	"time"

	"parley/app/internal/config"
	"parley/internal/storage/destination"
	"parley/internal/storage/s3"
	"parley/log"
	"parley/log/event"
)

const scheme = "s3://"

// Place is where a backup is: a directory on a disk, or in a bucket. One goroutine uses it.
type Place struct {
	Dir    string
	Bucket *s3.Bucket // nil: on a disk

	known map[string]Part // what the bucket had the last time: each header costs a request
}

// OpenAt is Open for a directory or for s3://BUCKET/DIR, whose server and keys are in the usual variables of the environment.
// ctx is for all uses of the result.
func OpenAt(ctx context.Context, name string) (*Set, error) {
	p, err := placeAt(name)
	if err != nil {
		return nil, err
	}
	return p.Open(ctx)
}

// placeAt takes the server and the keys of a bucket from the environment, or else from the first of the buckets that
// has its name.
func placeAt(name string, buckets ...config.S3) (*Place, error) {
	address, ok := strings.CutPrefix(name, scheme)
	if !ok {
		return &Place{Dir: name}, nil
	}
	bucketName, dir, _ := strings.Cut(address, "/")
	endpoint := cmp.Or(os.Getenv("AWS_ENDPOINT_URL_S3"), os.Getenv("AWS_ENDPOINT_URL"))
	for _, c := range buckets {
		if endpoint == "" && c.Endpoint != "" && c.Bucket == bucketName {
			opened, err := c.Open()
			return &Place{Dir: dir, Bucket: opened}, err
		}
	}
	c := config.S3{Endpoint: endpoint, CAFile: os.Getenv("AWS_CA_BUNDLE"),
		Region: cmp.Or(os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION"), config.Default().Backup.S3.Region)}
	if c.Endpoint == "" || os.Getenv("AWS_ACCESS_KEY_ID") == "" || os.Getenv("AWS_SECRET_ACCESS_KEY") == "" {
		return nil, fmt.Errorf("%s needs the variables AWS_ENDPOINT_URL, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY", name)
	}
	p := Place{Dir: dir}
	c.Bucket = bucketName
	err := c.Check()
	if err == nil {
		p.Bucket, err = c.Open()
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return &p, nil
}

func (p *Place) destination() destination.Place {
	if p.Bucket == nil {
		return directory(p.Dir).place()
	}
	return destination.Place{Dir: p.Dir, Bucket: p.Bucket}
}

// String returns the place as OpenAt takes it.
func (p *Place) String() string {
	if p.Bucket == nil {
		return p.Dir
	}
	return scheme + p.Bucket.Name() + path.Join("/", p.Dir)
}

// Open reads which files the backup has. ctx is for all uses of the result.
func (p *Place) Open(ctx context.Context) (*Set, error) {
	if p.Bucket == nil {
		return Open(p.Dir)
	}
	return openIn(bucket{p, ctx}, p.String())
}

// bucket is a store on an S3 server.
type bucket struct {
	*Place
	ctx context.Context
}

// name returns the name of a file in the directory.
func (b bucket) name(base string) string { return strings.TrimSuffix(b.String(), "/") + "/" + base }

// object returns the object that has a file.
func (b bucket) object(name string) string {
	return strings.TrimPrefix(name, scheme+b.Bucket.Name()+"/")
}

func (b bucket) list() (parts []Part, err error) {
	known, dir := map[string]Part{}, b.object(b.name(""))
	err = b.Bucket.Each(b.ctx, dir, func(object string, at time.Time) (err error) {
		base := strings.TrimPrefix(object, dir)
		if strings.Contains(base, "/") || !ours(base) {
			return nil
		}
		p, ok := b.known[base]
		// A lifecycle rule archives the oldest files first, so complete backups are asked for each time.
		if !ok || !p.Written.Equal(at) || p.From.Entry == 0 && path.Ext(base) == extension || p.archived ||
			p.unreadable != nil {
			p = Part{Name: b.name(base), Written: at}
			if p.Header, err = readHeader(b, p.Name); s3.Archived(err) {
				p.archived, p.Timeline, err = true, timelineInName(base), nil
			} else if errors.Is(err, log.ErrVersion) || errors.Is(err, event.ErrCorrupt) {
				p.setUnreadable(err)
				err = nil
			}
		}
		known[base], parts = p, append(parts, p)
		return err
	})
	if err == nil {
		b.known = known
	}
	return parts, err
}

func (b bucket) place() destination.Place { return b.destination() }

func (b bucket) open(name string) (io.ReadCloser, error) { return b.Bucket.Get(b.ctx, b.object(name)) }

func (b bucket) remove(name string) error { return b.Bucket.Remove(b.ctx, b.object(name)) }

// create names a file by its first event and the time, because an upload needs its name before the last event is known.
func (b bucket) create(from Mark, extension string) (draft, error) {
	name := b.name(fmt.Sprintf("%012d-%s%s", from.Event+1, time.Now().UTC().Format("20060102T150405.000000Z"), extension))
	return upload{b.Bucket.Upload(b.ctx, b.object(name)), b, name}, nil
}

// upload is the draft of a bucket.
type upload struct {
	*s3.Upload
	to   bucket
	name string
}

// commit reads the header back: a server that is no bucket may answer 200 too.
func (u upload) commit(*Header) (string, error) {
	if err := u.Commit(); err != nil {
		return "", err
	}
	_, err := readHeader(u.to, u.name)
	return u.name, err
}
