package age

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"parley/app/internal/bench/company"
	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/compliance"
	"parley/compliance/lyncxml"
	"parley/internal/storage/destination"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat/passwords"
	"parley/raftnode"
)

// feedSettings configures the feed with a relative path, so that each copy of a pool has an archive of its own.
var feedSettings = fmt.Sprintf("feeds:\n  - {name: %s, adapter: lyncxml, dir: ../compliance, every: %v}\n",
	feedName, feedEvery)

// recipe says which pool to generate.
type recipe struct {
	Size
	Format string    `json:"format"`
	Made   time.Time `json:"made"` // the history ends then
	// ByClients says that only the accounts and rooms are generated. Real clients then play the days.
	ByClients bool `json:"by_clients,omitempty"`
	// WithBackups says that the pool is only the source of backups, so it needs no projections.
	WithBackups bool `json:"with_backups,omitempty"`
}

// observer follows a generation. Each function may be nil.
type observer struct {
	played func(days int) // after each working day
	// These get the log when all its events are committed, and its expired texts are erased.
	beforeLastDay, atEnd func(*log.Log) error
}

// generate writes a stopped pool of one node that has an audit log, but no projections yet. It returns the number of
// events.
func generate(ctx context.Context, dir string, r recipe, basePort int, o observer) (event.Offset, error) {
	cfg, err := initPool(dir, basePort)
	if err != nil {
		return 0, err
	}
	l, err := log.Open(filepath.Join(cfg.Data, datadir.Log), log.Options{})
	if err != nil {
		return 0, err
	}
	err = fillLog(ctx, l, &cfg, r, o)
	return l.Head().Offset, errors.Join(err, l.Close())
}

func initPool(dir string, basePort int) (cfg config.Config, err error) {
	options := pooldir.Options{Nodes: 1, Domain: company.Domain, BasePort: basePort}
	p, err := pooldir.Init(dir, options, time.Now())
	if err != nil {
		return cfg, err
	}
	settings, err := os.ReadFile(p.Nodes[0].Config)
	if err != nil {
		return cfg, err
	}
	if err := os.WriteFile(p.Nodes[0].Config, append(settings, feedSettings...), 0o644); err != nil {
		return cfg, err
	}
	if cfg, err = p.Nodes[0].Load(nil); err != nil {
		return cfg, err
	}
	if err := (destination.Place{Dir: cfg.Feeds[0].Dir}).Mark(context.Background(), 0o750); err != nil {
		return cfg, err
	}
	return cfg, os.MkdirAll(cfg.Data, 0o700)
}

func fillLog(ctx context.Context, l *log.Log, cfg *config.Config, r recipe, o observer) error {
	secret, err := passwordSealer(cfg)
	if err != nil {
		return err
	}
	feedDir := cfg.Feeds[0].Dir
	feedOptions := compliance.NewOptions([]event.FeedOption{{Name: "dir", Value: feedDir}})
	feed, err := lyncxml.Kind.New(compliance.Env{Node: firstNode}, feedOptions)
	if err != nil {
		return err
	}
	h := newHistory(newLeader(l, r.Format), newFirm(r.People), feed, feedDir)
	dates := workingDates(r.Days, r.Made)
	if err := h.begin(dates[0].Add(-day/2), cfg.PoolURI, secret); err != nil {
		return err
	}
	if r.ByClients {
		dates = nil
	}
	for i, date := range dates {
		ago := len(dates) - 1 - i
		if ago == 0 && o.beforeLastDay != nil {
			if err := h.pauseAt(ctx, date, o.beforeLastDay); err != nil {
				return err
			}
		}
		if err := h.playDay(ctx, date, ago); err != nil {
			return fmt.Errorf("play %s: %w", date.Format(time.DateOnly), err)
		}
		if o.played != nil {
			o.played(i + 1)
		}
	}
	if err := h.pauseAt(ctx, r.Made, o.atEnd); err != nil {
		return err
	}
	// Raft takes the log over as after a restore, which needs a last entry.
	last, _, err := h.decide(nodeOrigin, h.nodeStart())
	if err != nil {
		return err
	}
	members := []raftnode.Server{{ID: firstNode, Addr: cfg.Peers[0].Addr}}
	return raftnode.Restore(filepath.Join(cfg.Data, datadir.Raft), l, members, last)
}

// passwordSealer returns a function that gives an account the company's password.
func passwordSealer(cfg *config.Config) (func(event.Principal) event.Secret, error) {
	keys, err := pki.LoadSigningKeys(cfg.SigningKey)
	if err != nil {
		return nil, err
	}
	vault, err := passwords.NewVault(func() ([][]byte, error) { return pki.Seeds(keys), nil })
	if err != nil {
		return nil, err
	}
	return func(user event.Principal) event.Secret {
		return vault.Secret(user, company.Domain, company.Password, false)
	}, nil
}
