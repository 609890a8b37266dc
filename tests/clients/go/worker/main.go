// The worker of franz-go, which tests/system/key_order/workers.py describes.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sys/unix"
)

type fields map[string]any

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func now() float64 {
	var at unix.Timespec
	must(unix.ClockGettime(unix.CLOCK_MONOTONIC, &at))
	return float64(at.Nano()) / 1e9
}

func say(kind, member string, event fields) {
	event["type"], event["member"], event["time"] = kind, member, now()
	must(json.NewEncoder(os.Stdout).Encode(event))
}

func isOn(name string) bool {
	_, err := os.Stat(filepath.Join(os.Args[3], name))
	return err == nil
}

func work(member string, record *kgo.Record) bool {
	began, job := now(), string(record.Headers[0].Value)
	var workMs, failures int32
	_, err := fmt.Sscan(job, &workMs, &failures)
	must(err)
	time.Sleep(time.Duration(workMs) * time.Millisecond)
	for isOn(member) {
		say("holding", member, fields{})
		time.Sleep(100 * time.Millisecond)
	}
	ok := record.DeliveryCount() > failures && !isOn("outage")
	say("work", member, fields{"began": began, "ok": ok, "count": record.DeliveryCount(),
		"partition": record.Partition, "offset": record.Offset, "key": string(record.Key),
		"timestamp": record.Timestamp.UnixMilli(), "size": len(record.Value), "job": job})
	return ok
}

func consume(bootstrap, group, member string) {
	client, err := kgo.NewClient(kgo.SeedBrokers(bootstrap), kgo.ClientID(member), kgo.ShareGroup(group), kgo.ConsumeTopics(group))
	must(err)
	for {
		fetches := client.PollFetches(context.Background())
		fetches.EachError(func(_ string, _ int32, err error) { say("error", member, fields{"why": err.Error()}) })
		for record := range fetches.RecordsAll() {
			if work(member, record) {
				record.Ack(kgo.AckAccept)
			} else {
				record.Ack(kgo.AckRelease)
			}
		}
	}
}

func main() {
	for _, member := range os.Args[4:] {
		go consume(os.Args[1], os.Args[2], member)
	}
	select {}
}
