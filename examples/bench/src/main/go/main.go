// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0

// Command gopeer is one endpoint of a measurement, implemented with etcd's rafthttp. Endpoint.java
// is its equivalent with Raftwire, and documents the arguments, input and output.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"go.uber.org/zap"

	"go.etcd.io/etcd/client/pkg/v3/fileutil"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.etcd.io/etcd/client/pkg/v3/types"
	"go.etcd.io/etcd/server/v3/etcdserver/api/rafthttp"
	"go.etcd.io/etcd/server/v3/etcdserver/api/snap"
	stats "go.etcd.io/etcd/server/v3/etcdserver/api/v2stats"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

const (
	maxBatch          = 64
	chainLength       = 1000
	logRecordBytes    = 128
	responseTimeout   = 10 * time.Second
	heartbeatInterval = 5 * time.Millisecond
)

var (
	sender   = uint64(1)
	receiver = uint64(2)
	term     = uint64(1)
)

type endpoint struct {
	dir       string
	id, peer  *uint64
	transport *rafthttp.Transport

	// Receiver state.
	received atomic.Uint64

	// Sender state. A response carries the number of messages received so far.
	responses   chan int
	onResponse  atomic.Pointer[func(count int)]
	snapshots   chan raft.SnapshotStatus
	roundTrips  []time.Duration
	sent, acked int
	index       uint64
}

func main() {
	log.SetFlags(0)
	if len(os.Args) < 5 {
		log.Fatal("usage: gopeer DIR LOCAL_URL PEER_URL WORKLOAD..., see Endpoint.java")
	}
	work := os.Args[4]
	sends := work != "receive"
	e := newEndpoint(os.Args[1], os.Args[2], sends)
	if peer, urls := types.ID(*e.peer), []string{os.Args[3]}; slices.Contains(os.Args[4:], "pipeline") {
		e.transport.AddRemote(peer, urls)
	} else {
		e.transport.AddPeer(peer, urls)
	}
	send := e.sendSnapshot
	if work == "msgapp" || work == "pipeline" {
		entries, data, window := number(os.Args[5]), make([]byte, number(os.Args[6])), number(os.Args[7])
		send = func() int {
			defer e.recordRoundTrip(time.Now())
			return e.sendMessages(entries, data, window)
		}
	} else if work == "callback" {
		data := make([]byte, number(os.Args[5]))
		send = func() int { return e.sendFromCallbacks(data) }
	} else if work == "fsync" {
		send = e.syncLogDuringSnapshot
	} else if work == "heartbeat" {
		send = e.sendHeartbeatsDuringSnapshot
	}
	if sends {
		e.connect()
	}
	fmt.Println("READY")
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		fmt.Println(e.measure(time.Duration(number(input.Text()))*time.Second, send))
	}
}

func newEndpoint(dir, localURL string, sends bool) *endpoint {
	e := &endpoint{
		dir:       dir,
		id:        &receiver,
		peer:      &sender,
		responses: make(chan int, 4096/maxBatch),
		snapshots: make(chan raft.SnapshotStatus, 1),
		index:     1,
	}
	if sends {
		e.id, e.peer = &sender, &receiver
	}
	logger, err := zap.NewProduction(zap.IncreaseLevel(zap.ErrorLevel))
	check(err)
	id := types.ID(*e.id)
	e.transport = &rafthttp.Transport{
		Logger:      logger,
		ID:          id,
		URLs:        types.MustNewURLs([]string{localURL}),
		ClusterID:   1,
		Raft:        e,
		Snapshotter: snap.New(logger, filepath.Join(dir, "received")),
		ServerStats: stats.NewServerStats("", id.String()),
		LeaderStats: stats.NewLeaderStats(logger, id.String()),
		ErrorC:      make(chan error, 1),
	}
	if strings.HasPrefix(localURL, "https") {
		certificate := filepath.Join(dir, "cert.pem")
		e.transport.TLSInfo = transport.TLSInfo{
			CertFile:       certificate,
			KeyFile:        filepath.Join(dir, "key.pem"),
			TrustedCAFile:  certificate,
			ClientCertAuth: true,
		}
	}
	check(e.transport.Start())
	listener, err := rafthttp.NewListener(e.transport.URLs[0], &e.transport.TLSInfo)
	check(err)
	go func() { check(http.Serve(listener, e.transport.Handler())) }()
	return e
}

// Process implements rafthttp.Raft: it handles inbound messages.
func (e *endpoint) Process(_ context.Context, m *raftpb.Message) error {
	switch m.GetType() {
	case raftpb.MsgApp:
		received := e.received.Add(1)
		if m.GetCommit() > 0 {
			e.send(e.message(raftpb.MsgAppResp, received))
		}
	case raftpb.MsgHeartbeat:
		e.send(e.message(raftpb.MsgHeartbeatResp, e.received.Add(1)))
	case raftpb.MsgAppResp, raftpb.MsgHeartbeatResp:
		if callback := e.onResponse.Load(); callback != nil {
			(*callback)(int(m.GetIndex()))
		} else {
			e.responses <- int(m.GetIndex())
		}
	}
	return nil
}

// IsIDRemoved implements rafthttp.Raft.
func (e *endpoint) IsIDRemoved(uint64) bool { return false }

// ReportUnreachable implements rafthttp.Raft.
func (e *endpoint) ReportUnreachable(uint64) { log.Fatal("a message was dropped") }

// ReportSnapshot implements rafthttp.Raft.
func (e *endpoint) ReportSnapshot(_ uint64, status raft.SnapshotStatus) { e.snapshots <- status }

// connect sends single messages for a while, because they use the pipeline until the streams open.
func (e *endpoint) connect() {
	start := time.Now()
	for i := 0; i < 100 || time.Since(start) < time.Second; i++ {
		e.sendMessages(1, nil, 1)
	}
}

// measure runs the workload for the given time and returns the result line.
func (e *endpoint) measure(atLeast time.Duration, work func() int) string {
	e.roundTrips = nil
	count := 0
	start := time.Now()
	for count == 0 || time.Since(start) <= atLeast {
		count += work()
	}
	e.awaitAcks(e.sent)
	elapsed := time.Since(start)
	slices.Sort(e.roundTrips)
	percentile := func(part int) float64 {
		if len(e.roundTrips) == 0 {
			return 0
		}
		return float64(e.roundTrips[len(e.roundTrips)*part/100].Nanoseconds()) / 1e3
	}
	return fmt.Sprintf("%d %.6f %.1f %.1f", count, elapsed.Seconds(), percentile(50), percentile(99))
}

func (e *endpoint) recordRoundTrip(start time.Time) {
	e.roundTrips = append(e.roundTrips, time.Since(start))
}

// sendMessages sends a batch of messages and waits until the window has capacity for another.
func (e *endpoint) sendMessages(entries int, data []byte, window int) int {
	count := max(1, min(maxBatch, window/8))
	for i := range count {
		e.sendAppend(entries, data, i == count-1)
	}
	e.sent += count
	e.awaitAcks(e.sent + count - window)
	return count
}

func (e *endpoint) sendAppend(entries int, data []byte, wantsResponse bool) {
	m := e.message(raftpb.MsgApp, e.index)
	m.Entries = make([]*raftpb.Entry, entries)
	for j := range m.Entries {
		e.index++
		index := e.index
		m.Entries[j] = &raftpb.Entry{Term: &term, Index: &index, Data: data}
	}
	if wantsResponse {
		m.Commit = m.Index // asks for a response
	}
	e.send(m)
}

// sendFromCallbacks runs a chain of round trips, in which each response's callback sends the next message.
func (e *endpoint) sendFromCallbacks(data []byte) int {
	last := e.sent + chainLength
	start := time.Now()
	callback := func(count int) {
		e.recordRoundTrip(start)
		start = time.Now()
		if count < last {
			e.sendAppend(1, data, true)
		} else {
			e.responses <- count
		}
	}
	e.onResponse.Store(&callback)
	e.sendAppend(1, data, true)
	e.sent = last
	e.awaitAcks(last)
	return chainLength
}

func (e *endpoint) awaitAcks(count int) {
	for e.acked < count {
		select {
		case e.acked = <-e.responses:
		case <-time.After(responseTimeout):
			log.Fatalf("timed out: %d messages sent, %d acknowledged", e.sent, e.acked)
		}
	}
}

// sendSnapshot sends the snapshot and returns its size in MiB once the receiver has saved it.
func (e *endpoint) sendSnapshot() int {
	mib := e.startSnapshot()
	e.awaitSnapshot()
	return mib
}

// sendHeartbeatsDuringSnapshot times heartbeats until a snapshot is saved, and returns its MiB.
func (e *endpoint) sendHeartbeatsDuringSnapshot() int {
	mib := e.startSnapshot()
	for len(e.snapshots) == 0 {
		start := time.Now()
		e.send(e.message(raftpb.MsgHeartbeat, 0))
		e.sent++
		e.awaitAcks(e.sent)
		e.recordRoundTrip(start)
		time.Sleep(heartbeatInterval)
	}
	e.awaitSnapshot()
	return mib
}

// syncLogDuringSnapshot records the slowest fsync of a log until a snapshot is saved on the same disk.
func (e *endpoint) syncLogDuringSnapshot() int {
	wal, err := os.OpenFile(filepath.Join(e.dir, "log"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	check(err)
	defer wal.Close()
	check(wal.Sync()) // The deletion of the last snapshot is no part of this transfer.
	mib := e.startSnapshot()
	var slowest time.Duration
	for len(e.snapshots) == 0 {
		_, err = wal.Write(make([]byte, logRecordBytes))
		check(err)
		start := time.Now()
		check(fileutil.Fdatasync(wal))
		slowest = max(slowest, time.Since(start))
		time.Sleep(time.Millisecond)
	}
	e.roundTrips = append(e.roundTrips, slowest)
	e.awaitSnapshot()
	return mib
}

func (e *endpoint) startSnapshot() int {
	file, err := os.Open(filepath.Join(e.dir, "snapshot"))
	check(err)
	info, err := file.Stat()
	check(err)
	m := e.message(raftpb.MsgSnap, 0)
	m.Snapshot = &raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{
		ConfState: &raftpb.ConfState{Voters: []uint64{sender, receiver}},
		Index:     &term,
		Term:      &term,
	}}
	e.transport.SendSnapshot(snap.NewMessage(m, file, info.Size()))
	return int(info.Size() >> 20)
}

func (e *endpoint) awaitSnapshot() {
	if <-e.snapshots != raft.SnapshotFinish {
		log.Fatal("the snapshot transfer failed")
	}
	check(os.Remove(filepath.Join(e.dir, "received", "0000000000000001.snap.db")))
}

func (e *endpoint) message(kind raftpb.MessageType, index uint64) *raftpb.Message {
	return &raftpb.Message{Type: &kind, From: e.id, To: e.peer, Term: &term, LogTerm: &term, Index: &index}
}

func (e *endpoint) send(m *raftpb.Message) { e.transport.Send([]*raftpb.Message{m}) }

func number(text string) int {
	n, err := strconv.Atoi(text)
	check(err)
	return n
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
