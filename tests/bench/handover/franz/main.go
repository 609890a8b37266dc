// The member program for franz-go, with default settings. ../members.py describes its input and output.
package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func say(member, word string, partitions ...int32) {
	fmt.Printf("%.6f %s %s %s\n", float64(time.Now().UnixMicro())/1e6, member, word,
		strings.Trim(fmt.Sprint(partitions), "[]"))
}

func run(open context.Context, member, protocol, group, topic string) {
	var unread sync.Map
	callback := func(word string) func(context.Context, *kgo.Client, map[string][]int32) {
		return func(_ context.Context, client *kgo.Client, changed map[string][]int32) {
			for _, partition := range changed[topic] {
				unread.Store(partition, word == "assign")
			}
			say(member, word, changed[topic]...)
			// The default callback, which this one replaces, commits too.
			if word == "revoke" {
				if err := client.CommitUncommittedOffsets(context.Background()); err != nil {
					fmt.Fprintln(os.Stderr, "commit:", err)
				}
			}
		}
	}
	options := []kgo.Opt{kgo.SeedBrokers(os.Args[1]), kgo.ConsumeTopics(topic),
		kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelWarn, nil))}
	if protocol == "share" {
		options = append(options, kgo.ShareGroup(group))
	} else {
		options = append(options, kgo.ConsumerGroup(group), kgo.OnPartitionsAssigned(callback("assign")),
			kgo.OnPartitionsRevoked(callback("revoke")), kgo.OnPartitionsLost(callback("lost")))
	}
	if protocol == "consumer" {
		options = append(options, kgo.ServerSideBalancer())
	}
	client, err := kgo.NewClient(options...)
	if err != nil {
		panic(err)
	}
	for {
		fetches := client.PollFetches(open)
		if open.Err() != nil {
			break
		}
		fetches.EachError(func(_ string, _ int32, err error) { fmt.Fprintln(os.Stderr, "poll:", err) })
		fetches.EachRecord(func(record *kgo.Record) {
			if protocol == "share" || unread.CompareAndSwap(record.Partition, true, false) {
				say(member, "read", record.Partition)
			}
		})
	}
	client.Close()
	say(member, "closed")
}

func main() {
	closers := map[string]context.CancelFunc{}
	say("-", "ready")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Fields(lines.Text())
		if words[0] == "close" {
			closers[words[1]]()
			continue
		}
		open, closer := context.WithCancel(context.Background())
		closers[words[1]] = closer
		go run(open, words[1], words[2], words[3], words[4])
	}
}
