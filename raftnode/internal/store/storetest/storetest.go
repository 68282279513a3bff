// Package storetest has a stable store in memory and entries of the log, for tests of package store and its users.
package storetest

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
)

// MemStable is a StableStore in memory. It calls On after each write.
type MemStable struct {
	Mu   sync.Mutex
	Rows map[string][]byte
	Sets int
	On   func()
}

// NewMemStable returns an empty store.
func NewMemStable() *MemStable { return &MemStable{Rows: map[string][]byte{}} }

// Set implements raft.StableStore.
func (m *MemStable) Set(k, v []byte) error {
	m.Mu.Lock()
	m.Rows[string(k)] = bytes.Clone(v)
	m.Sets++
	on := m.On
	m.Mu.Unlock()
	if on != nil {
		on()
	}
	return nil
}

// Get implements raft.StableStore.
func (m *MemStable) Get(k []byte) ([]byte, error) {
	m.Mu.Lock()
	defer m.Mu.Unlock()
	if v, ok := m.Rows[string(k)]; ok {
		return bytes.Clone(v), nil
	}
	return nil, errors.New("not found") // the text that raft compares with
}

// SetUint64 implements raft.StableStore.
func (m *MemStable) SetUint64(k []byte, v uint64) error {
	return m.Set(k, binary.BigEndian.AppendUint64(nil, v))
}

// GetUint64 implements raft.StableStore.
func (m *MemStable) GetUint64(k []byte) (uint64, error) {
	v, err := m.Get(k)
	if err != nil || len(v) != 8 {
		return 0, err
	}
	return binary.BigEndian.Uint64(v), nil
}

// Clone returns a store with the same rows.
func (m *MemStable) Clone() *MemStable {
	m.Mu.Lock()
	defer m.Mu.Unlock()
	return &MemStable{Rows: maps.Clone(m.Rows)}
}

// Chained returns commands that continue each other, starting at an index.
func Chained(t *testing.T, head *log.Head, from, to, term uint64) (out []*raft.Log) {
	t.Helper()
	for i := from; i <= to; i++ {
		b := event.Batch{Base: head.Offset + 1, At: head.At + 1, Prev: head.Chain,
			Events: []event.Draft{{Event: &event.Posted{MessageID: i, Text: fmt.Sprint("of term ", term)}}}}
		data, chain, err := b.Seal()
		if err != nil {
			t.Fatal(err)
		}
		*head = log.Head{Index: event.Index(i), Offset: head.Offset + 1, Chain: chain, At: b.At}
		out = append(out, &raft.Log{Index: i, Term: term, Type: raft.LogCommand, Data: data})
	}
	return out
}

// Entry returns a command with one event that continues the log after prev.
func Entry(t *testing.T, index, term uint64, prev log.Head) *raft.Log {
	t.Helper()
	b := event.Batch{Base: prev.Offset + 1, At: prev.At + 1, Prev: prev.Chain, Events: []event.Draft{{Event: &event.Posted{MessageID: index}}}}
	data, _, err := b.Seal()
	if err != nil {
		t.Fatal(err)
	}
	return &raft.Log{Index: index, Term: term, Type: raft.LogCommand, Data: data}
}

// Noops returns entries of a term without commands.
func Noops(from, to, term uint64) (out []*raft.Log) {
	for i := from; i <= to; i++ {
		out = append(out, &raft.Log{Index: i, Term: term, Type: raft.LogNoop, AppendedAt: time.Unix(int64(i), 0)})
	}
	return out
}
