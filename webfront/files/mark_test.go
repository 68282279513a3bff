package files

import (
	"errors"
	"strings"
	"testing"
	"time"

	"parley/internal/storage/destination"
	"parley/internal/storage/s3/s3test"
	"parley/projections/chat"
)

func TestBucketNeedsItsMark(t *testing.T) {
	right, wrong := s3test.New(t), s3test.New(t)
	right.Retention = true
	p := newPool(t, func(c *Config) { c.Bucket = right.Open(t) })
	p.form()
	n1, n2 := p.nodes["n1"], p.nodes["n2"]
	c, err := send(t, n1, "a.txt", "hello") // without a mark, as in 0.3
	if err != nil {
		t.Fatal(err)
	}
	f := p.record(plan, c)
	n1.cfg.Destinations, n2.cfg.Destinations = new(destination.Guard), new(destination.Guard)
	_, err = send(t, n1, "b.txt", "adopted")
	if err != nil || !strings.HasSuffix(right.Names()[0], destination.MarkName) {
		t.Fatalf("%v, %v", err, right.Names())
	}
	p.cut("n1", true)
	for name, s := range map[string]*Service{"has seen the mark": n1, "has not seen it": n2} {
		s.cfg.Bucket = wrong.Open(t)
		if _, err := send(t, s, "c.txt", "refused"); !errors.Is(err, chat.ErrUnavailable) {
			t.Errorf("an upload on a node that %s: %v", name, err)
		}
		_ = s.Move(t.Context(), time.Now(), f.Offset) // it must write nothing
		if err := s.CheckBucket(t.Context()); !destination.IsMissing(err) || len(wrong.Names()) > 0 {
			t.Errorf("a node that %s: %v, %v", name, err, wrong.Names())
		}
	}
	if _, err := n2.Checked(t.Context(), f); !errors.Is(err, chat.ErrUnavailable) {
		t.Errorf("a backup would go without the file: %v", err)
	}

	n2.cfg.Bucket = right.Open(t)
	for _, archived := range []bool{true, false} {
		right.Archive(archived, right.Names()...)
		content, err := n2.Checked(t.Context(), f)
		if err == nil {
			err = content.Close()
		}
		n2.probe.at = time.Time{}
		health := n2.CheckBucket(t.Context())
		named := health != nil && strings.Contains(health.Error(), "Glacier")
		if (err != nil) != archived || (health != nil) != archived || named != archived {
			t.Errorf("archived %v: %v, %v", archived, err, health)
		}
	}
}
