package lostchanges

import (
	"context"
	"errors"
	"slices"
	"sort"

	"parley/log/event"
)

// FindInCopy compares the audit log of a stopped node, which ends with the event last, with a pool.
func FindInCopy(ctx context.Context, pool, stopped Pool, last event.Offset) (*Report, error) {
	common, err := lastCommon(ctx, pool, stopped, last)
	if err != nil {
		return nil, err
	}
	if common == 0 {
		return nil, errors.New("the directory shares no event with the pool; give data of this pool, and check --dir")
	}
	report := &Report{Changes: []Change{}, Timelines: []Timeline{}, Gaps: []Gap{}, Skipped: []string{},
		Damaged: []Damage{}, Matched: true, Complete: true}
	if common == last {
		return report, nil
	}
	lost := Timeline{LostFrom: common + 1}
	err = pool.Events(ctx, 0, common, []string{event.KindPoolRecovered.String()}, func(raw []byte) error {
		e, err := parseLine(raw)
		lost.Timeline = e.Timeline
		return err
	})
	if err != nil {
		return nil, err
	}
	timeline, previous := lost.Timeline, ""
	err = stopped.Events(ctx, lost.LostFrom, last, nil, func(raw []byte) error {
		e, err := parseLine(raw)
		if err != nil {
			return err
		}
		switch e.Kind {
		case event.KindPoolRecovered.String():
			timeline = e.Timeline
		case event.KindPosted.String(), event.KindMessageImported.String():
			report.Messages++
		}
		erasesRequest := e.Kind == event.KindTextsErased.String() && endsRequest(previous)
		if topic := topicOf(e); topic != "" && !erasesRequest {
			report.Changes = append(report.Changes, Change{Timeline: timeline, Offset: e.Offset, At: e.At,
				Topic: topic, Kind: e.Kind, By: e.By, Event: slices.Clone(raw)})
		}
		lost.Last, lost.LastAt, previous = e.Offset, e.At, e.Kind
		return nil
	})
	report.Timelines = append(report.Timelines, lost)
	return report, err
}

// lastCommon returns the last event up to which two logs are equal. A chain value depends on all earlier events.
func lastCommon(ctx context.Context, pool, stopped Pool, last event.Offset) (common event.Offset, err error) {
	chainAt := func(log Pool, at event.Offset) (chain string) {
		if err == nil {
			err = log.Events(ctx, at, at, nil, func(raw []byte) error {
				e, err := parseLine(raw)
				chain = e.Chain
				return err
			})
		}
		return chain
	}
	equal := sort.Search(int(last), func(i int) bool {
		return chainAt(pool, event.Offset(i+1)) != chainAt(stopped, event.Offset(i+1))
	})
	return event.Offset(equal), err
}
