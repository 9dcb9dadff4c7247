package main

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
)

func (a *app) printPlacement(p *adminv1.Placement, of func(*adminv1.Placement) *table) error {
	if err := a.print(p, func() *table { return of(p) }); err != nil {
		return err
	}
	split := "off"
	if size := p.GetSplitSize(); size > 0 {
		split = bytesText(uint64(size))
	}
	a.note("%s; mode %s, replication factor %d, %d moves at a time, dead after %s, split size %s",
		remainingWork(p), p.GetMode(), p.GetReplicationFactor(), p.GetMaxMoves(),
		time.Duration(p.GetDeadAfterSeconds())*time.Second, split)
	if pinned := p.GetPinnedShards(); len(pinned) > 0 {
		a.note("pinned until `cgctl rebalance run --unpin`: %s", groupLabels(pinned))
	}
	for _, problem := range p.GetProblems() {
		a.note("warning: %s (%s)", problem.GetText(), problem.GetRemedy())
	}
	return nil
}

func groupLabel(id uint64) string {
	if id == metaGroup {
		return "meta"
	}
	return fmt.Sprint("shard ", id)
}

func groupLabels(ids []uint64) string {
	labels := make([]string, len(ids))
	for i, id := range ids {
		labels[i] = groupLabel(id)
	}
	return strings.Join(labels, ", ")
}

func remainingWork(p *adminv1.Placement) string {
	var bytes uint64
	for _, s := range p.GetSteps() {
		bytes += s.GetBytes()
	}
	return fmt.Sprintf("%d steps and %s left", len(p.GetSteps()), bytesText(bytes))
}

func stepTable(p *adminv1.Placement) *table {
	t := newTable("GROUP", "FROM", "TO", "SIZE", "STATE", "REASON", "WAITING FOR").numbers(3)
	for _, s := range p.GetSteps() {
		label := groupLabel(s.GetShardId())
		if s.GetReshard() != nil {
			label = reshardName(s.GetReshard())
		}
		t.add(label, shortNode(s.GetFromNodeId()), shortNode(s.GetToNodeId()),
			bytesText(s.GetBytes()), cmp.Or(s.GetOperator().GetStep(), "planned"),
			cmp.Or(s.GetReason(), "requested"), s.GetOperator().GetError())
	}
	return t
}

func loadTable(p *adminv1.Placement) *table {
	t := newTable("NODE", "HEALTH", "ROLE", "REPLICAS", "LEADERS", "SIZE", "LOCALITY").numbers(3, 4, 5)
	for _, n := range p.GetNodes() {
		size := "unknown"
		if n.Bytes != nil {
			size = bytesText(n.GetBytes())
		}
		t.add(n.GetId(), n.GetHealth(), n.GetRole(), n.GetReplicas(), n.GetLeaders(), size,
			n.GetLocality())
	}
	return t
}
