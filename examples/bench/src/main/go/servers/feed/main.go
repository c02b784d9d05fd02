// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0

// Command feed is etcd's side of the benchmark "node feed". It runs three members or their clients,
// and responds to the same requests as FeedClient.java.
//
//	feed members DIRECTORY PEER_PORT×3 CLIENT_PORT×3
//	feed clients DIRECTORY CLIENT_PORT×3
package main

import (
	"bufio"
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
)

// As in FeedClient.java.
const (
	clientCount = 10
	inFlight    = 256
	smallBytes  = 128
)

const key = "k"

func main() {
	if os.Args[1] == "members" {
		runMembers(os.Args[2], os.Args[3:])
	} else {
		runClients(os.Args[3:])
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func urls(port string) []url.URL {
	return []url.URL{{Scheme: "https", Host: "127.0.0.1:" + port}}
}

func runMembers(directory string, ports []string) {
	var peers []string
	for _, port := range ports[:3] {
		peers = append(peers, port+"="+urls(port)[0].String())
	}
	var members []*embed.Etcd
	for i, port := range ports[:3] {
		config := embed.NewConfig()
		config.Name, config.Dir = port, filepath.Join(directory, port)
		config.InitialCluster = strings.Join(peers, ",")
		config.ListenPeerUrls, config.AdvertisePeerUrls = urls(port), urls(port)
		config.ListenClientUrls, config.AdvertiseClientUrls = urls(ports[3+i]), urls(ports[3+i])
		// On a port that it shares with HTTP, gRPC would use a slower server.
		config.ListenClientHttpUrls = urls("0")
		config.PeerAutoTLS, config.ClientAutoTLS, config.SelfSignedCertValidity = true, true, 1
		config.LogLevel = "fatal"
		members = append(members, must(embed.StartEtcd(config)))
	}
	for _, member := range members {
		<-member.Server.ReadyNotify()
	}
	fmt.Println("response: ready")
	must(io.Copy(io.Discard, os.Stdin))
}

func dial(port string) *clientv3.Client {
	// The members have just signed their own certificates.
	config := clientv3.Config{Endpoints: []string{urls(port)[0].String()}, TLS: &tls.Config{InsecureSkipVerify: true}}
	return must(clientv3.New(config))
}

// clients each have a connection to the leader. The first one also writes.
type clients []*clientv3.Client

func runClients(ports []string) {
	leader := slices.IndexFunc(ports, func(port string) bool {
		client := dial(port)
		defer client.Close()
		status := must(client.Status(client.Ctx(), client.Endpoints()[0]))
		return status.Leader == status.Header.MemberId
	})
	var all clients
	for range clientCount {
		all = append(all, dial(ports[leader]))
	}
	fmt.Println("response: ready")
	var from int64
	var backlog int
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		request := strings.Fields(input.Text())
		number := func(i int) int { return must(strconv.Atoi(request[i])) }
		switch request[0] {
		case "write":
			from, backlog = all.nextRevision(), number(1)
			all.write(backlog, number(2)).Wait()
			fmt.Println("response: written")
		case "catch-up":
			repeat(number(1)*backlog, number(2), func() {
				await, cancel := all.subscribe(number(1), from, backlog)
				defer cancel()
				await()
			})
		case "live":
			all.live(number(1), number(2), number(3))
		default:
			log.Fatal("unknown request: ", request[0])
		}
	}
}

func (all clients) nextRevision() int64 {
	return must(all[0].Get(context.Background(), key)).Header.Revision + 1
}

func (all clients) write(count, bytes int) *sync.WaitGroup {
	random := make([]byte, bytes)
	rand.Read(random)
	value := string(random)
	var writers sync.WaitGroup
	for first := range min(count, inFlight) {
		writers.Go(func() {
			for i := first; i < count; i += inFlight {
				must(all[0].Put(context.Background(), key, value))
			}
		})
	}
	return &writers
}

// subscribe starts watches. Each call of await returns when all have received another batch of events.
func (all clients) subscribe(count int, from int64, batch int) (await, cancel func()) {
	ctx, cancel := context.WithCancel(context.Background())
	batches := make(chan struct{}, 1)
	var arrivals atomic.Int64
	for i := range count {
		go func() {
			next := from
			for response := range all[i%len(all)].Watch(ctx, key, clientv3.WithRev(from)) {
				for _, event := range must(response.Events, response.Err()) {
					if event.Kv.ModRevision != next {
						log.Fatalf("revision %d (expected: %d)", event.Kv.ModRevision, next)
					}
					if next++; (next-from)%int64(batch) == 0 && arrivals.Add(1)%int64(count) == 0 {
						batches <- struct{}{}
					}
				}
			}
		}()
	}
	return func() {
		select {
		case <-batches:
		case <-time.After(time.Minute):
			log.Fatal("a watch did not receive its events within a minute")
		}
	}, cancel
}

func (all clients) live(subscribers, batch, millis int) {
	await, cancel := all.subscribe(subscribers, all.nextRevision(), batch)
	defer cancel()
	step := func() {
		all.write(batch, smallBytes)
		await()
	}
	step() // the watches have started
	repeat(subscribers*batch, millis, step)
}

// repeat runs a step for a time, and responds with the events per second, and a step's p50 and p99 in ms.
func repeat(events, millis int, step func()) {
	var times []float64
	start := time.Now()
	for time.Since(start).Milliseconds() < int64(millis) {
		before := time.Now()
		step()
		times = append(times, time.Since(before).Seconds()*1000)
	}
	rate := float64(events*len(times)) / time.Since(start).Seconds()
	slices.Sort(times)
	fmt.Println("response:", rate, times[len(times)/2], times[len(times)*99/100])
}
