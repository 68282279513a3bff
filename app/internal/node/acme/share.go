package acme

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"reflect"
	"sync/atomic"
	"time"

	"parley/internal/base/durable"
	"parley/internal/base/panics"
)

// Path is where a node takes the state of another one, and answers with its own.
const Path = "/acme/v1/state"

const (
	maxState    = 1 << 20
	shareWithin = 3 * time.Second
)

// Other is another node of the pool.
type Other struct {
	HTTPS  string       // its address; empty: not known yet
	Client *http.Client // shows the certificate of this node
}

func (k *Keeper) load() error {
	b, err := os.ReadFile(k.cfg.File)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var s state
	if err == nil {
		err = json.Unmarshal(b, &s)
	}
	if err == nil {
		k.state = s
	}
	return err
}

// change alters the state, stores it and returns it. alter replaces maps, and does not write into them. If the disk fails, the node
// goes on with what it has in memory: another order would not help.
func (k *Keeper) change(alter func(*state)) state {
	k.saving.Lock()
	defer k.saving.Unlock()
	k.mu.Lock()
	before := k.state
	alter(&k.state)
	k.show(time.Now())
	s, err := k.state, k.unsaved
	k.mu.Unlock()
	if err == nil && reflect.DeepEqual(s, before) {
		return s
	}
	b, _ := json.Marshal(s) // it has only texts, numbers and times
	if err = durable.WriteFile(k.cfg.File, b); err != nil {
		for errors.Unwrap(err) != nil { // the name of the temporary file would make each error a new one
			err = errors.Unwrap(err)
		}
		err = fmt.Errorf("%s cannot be written: %w", k.cfg.File, err)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.unsaved = err
	return s
}

// take merges the state that another node has sent.
func (k *Keeper) take(r io.Reader) (state, error) {
	var other state
	if err := json.NewDecoder(io.LimitReader(r, maxState)).Decode(&other); err != nil {
		return state{}, err
	}
	return k.change(func(s *state) { s.merge(other, k.settings) }), nil
}

// ServeHTTP serves Path for other nodes.
func (k *Keeper) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.TLS == nil || len(r.TLS.VerifiedChains) == 0 {
		http.Error(w, "only nodes of the pool may do this", http.StatusForbidden)
	} else if s, err := k.take(r.Body); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
	} else {
		_ = json.NewEncoder(w).Encode(s) // the other node asks again
	}
}

// share exchanges the state with all other nodes, and reports whether all have answered.
func (k *Keeper) share(ctx context.Context) (all bool) {
	ctx, cancel := context.WithTimeout(ctx, shareWithin)
	defer cancel()
	mine, _ := json.Marshal(k.change(func(*state) {}))
	var missed atomic.Bool
	var calls panics.WaitGroup
	for _, o := range k.cfg.Others() {
		calls.Go(func() {
			if o.HTTPS == "" || k.call(ctx, o, mine) != nil {
				missed.Store(true)
			}
		})
	}
	calls.Wait()
	return !missed.Load()
}

func (k *Keeper) call(ctx context.Context, o Other, mine []byte) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://"+o.HTTPS+Path, bytes.NewReader(mine))
	if err != nil {
		return err
	}
	resp, err := o.Client.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return errors.New(resp.Status)
	}
	_, err = k.take(resp.Body)
	return err
}
