// The trial's member program for franz-go and sarama. tests/system/trial/programs.py describes its input and output.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log"
	"net"
	"os"
	"sync/atomic"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sys/unix"
)

type fields map[string]any

type member struct {
	login

	Command, Member, Bootstrap, Group, Client, Protocol, Instance, Commits string

	SessionMs   int `json:"session_ms"`
	HeartbeatMs int `json:"heartbeat_ms"`
	PollMs      int `json:"poll_ms"`
	MetadataMs  int `json:"metadata_ms"`

	DefaultTimers bool `json:"default_timers"`
	Ordered       bool

	hangs atomic.Bool
	open  context.Context
	close context.CancelFunc
}

func ms(count int) time.Duration { return time.Duration(count) * time.Millisecond }

func (m *member) say(kind string, event fields) {
	var now unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_MONOTONIC, &now); err != nil {
		panic(err)
	}
	event["type"], event["time"], event["member"] = kind, float64(now.Nano())/1e9, m.Member
	if err := json.NewEncoder(os.Stdout).Encode(event); err != nil {
		panic(err)
	}
}

func (m *member) warn(err error) {
	if err != nil && m.open.Err() == nil {
		log.Println(m.Member, err)
	}
}

// read blocks while the member is to hang.
func (m *member) read(partition int32, offset int64, value []byte) {
	m.say("read", fields{"partition": partition, "offset": offset, "sent": json.Number(value)})
	m.hangIfTold()
}

func (m *member) hangIfTold() {
	if m.hangs.Load() {
		m.say("hanging", fields{})
	}
	for m.hangs.Load() {
		time.Sleep(ms(200))
	}
}

// workInOrder works on all records of a poll at once, and releases some on their first delivery.
func (m *member) workInOrder(records []*kgo.Record) {
	releases := func(record *kgo.Record) bool { return record.Offset%13 == 3 && record.DeliveryCount() == 1 }
	report := func(kind string, record *kgo.Record) {
		m.say(kind, fields{"partition": record.Partition, "offset": record.Offset, "sent": json.Number(record.Value),
			"key": string(record.Key), "count": record.DeliveryCount(), "releases": releases(record)})
	}
	for _, record := range records {
		report("read", record)
	}
	m.hangIfTold()
	time.Sleep(ms(50))
	for _, record := range records {
		report("worked", record)
		if releases(record) {
			record.Ack(kgo.AckRelease)
		} else {
			record.Ack(kgo.AckAccept)
		}
	}
}

func (m *member) franzGroupOptions() []kgo.Opt {
	if m.Protocol == "share" {
		return []kgo.Opt{kgo.ShareGroup(m.Group)}
	}
	callback := func(kind string) func(context.Context, *kgo.Client, map[string][]int32) {
		return func(_ context.Context, client *kgo.Client, changed map[string][]int32) {
			if kind == "revoke" && m.Commits != "never" {
				m.warn(client.CommitUncommittedOffsets(context.Background()))
			}
			m.say(kind, fields{"partitions": append([]int32{}, changed[m.Group]...)})
		}
	}
	options := []kgo.Opt{kgo.ConsumerGroup(m.Group), kgo.BlockRebalanceOnPoll(), kgo.SessionTimeout(ms(m.SessionMs)),
		kgo.HeartbeatInterval(ms(m.HeartbeatMs)), kgo.RebalanceTimeout(ms(m.PollMs)), kgo.OnPartitionsLost(callback("lost")),
		kgo.OnPartitionsAssigned(callback("assign")), kgo.OnPartitionsRevoked(callback("revoke"))}
	switch m.Protocol {
	case "consumer":
		options = append(options, kgo.ServerSideBalancer())
	case "eager":
		options = append(options, kgo.Balancers(kgo.RangeBalancer()))
	}
	if m.Instance != "" {
		options = append(options, kgo.InstanceID(m.Instance))
	}
	if m.Commits == "never" || m.Commits == "revocation" {
		options = append(options, kgo.DisableAutoCommit())
	}
	return options
}

func (m *member) runFranz() error {
	client, err := kgo.NewClient(append(m.secureFranz(m.franzGroupOptions()), kgo.SeedBrokers(m.Bootstrap), kgo.ClientID(m.Member),
		kgo.ConsumeTopics(m.Group), kgo.MetadataMinAge(time.Second), kgo.MetadataMaxAge(ms(m.MetadataMs)),
		kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelWarn, func() string { return m.Member + " " })))...)
	if err != nil {
		return err
	}
	defer client.Close()
	for m.open.Err() == nil {
		fetches := client.PollFetches(m.open)
		fetches.EachError(func(_ string, _ int32, err error) { m.warn(err) })
		if m.Ordered {
			m.workInOrder(fetches.Records())
			continue
		}
		fetches.EachRecord(func(record *kgo.Record) {
			m.read(record.Partition, record.Offset, record.Value)
			if m.Protocol == "share" {
				record.Ack(kgo.AckAccept)
			}
		})
		if m.Commits == "each-poll" {
			m.warn(client.CommitUncommittedOffsets(context.Background()))
		}
		client.AllowRebalance()
	}
	return nil
}

func (m *member) Setup(sarama.ConsumerGroupSession) error {
	m.say("assign", fields{"partitions": []int32{}})
	return nil
}

func (*member) Cleanup(sarama.ConsumerGroupSession) error { return nil }

// ConsumeClaim runs for as long as a sarama member owns the partition.
func (m *member) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	m.say("assign", fields{"partitions": []int32{claim.Partition()}})
	defer m.say("revoke", fields{"partitions": []int32{claim.Partition()}})
	for record := range claim.Messages() {
		m.read(record.Partition, record.Offset, record.Value)
		if m.Commits != "never" {
			session.MarkMessage(record, "")
		}
	}
	return nil
}

func (m *member) runSarama() error {
	config := sarama.NewConfig()
	config.ClientID = m.Member
	config.Version = sarama.V3_6_0_0
	config.Metadata.RefreshFrequency = ms(m.MetadataMs)
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	m.secureSarama(config)
	if m.Commits == "revocation" {
		config.Consumer.Offsets.AutoCommit.Interval = time.Hour
	}
	group := &config.Consumer.Group
	group.InstanceId = m.Instance
	group.Session.Timeout, group.Heartbeat.Interval, group.Rebalance.Timeout = ms(m.SessionMs), ms(m.HeartbeatMs), ms(m.PollMs)
	if m.Protocol == "cooperative" {
		group.Rebalance.GroupStrategies = []sarama.BalanceStrategy{sarama.NewBalanceStrategyCooperativeSticky()}
	}
	consumer, err := sarama.NewConsumerGroup([]string{m.Bootstrap}, m.Group, config)
	if err != nil {
		return err
	}
	defer consumer.Close()
	for m.open.Err() == nil {
		err := consumer.Consume(m.open, []string{m.Group}, m)
		// sarama leaves it to the application to repeat a join whose connection has broken.
		if m.DefaultTimers && (errors.Is(err, sarama.ErrNotConnected) || errors.Is(err, io.EOF) || errors.As(err, new(net.Error))) {
			m.warn(err)
		} else if err != nil && m.open.Err() == nil {
			return err
		}
	}
	return nil
}

func (m *member) run() {
	client := map[string]func() error{"franz-go": m.runFranz, "sarama": m.runSarama}[m.Client]
	if err := client(); err != nil {
		m.say("failed", fields{"why": err.Error()})
	} else {
		m.say("closed", fields{})
	}
}

func main() {
	members := map[string]*member{}
	for input := json.NewDecoder(os.Stdin); input.More(); {
		request := new(member)
		if err := input.Decode(request); err != nil {
			panic(err)
		}
		switch request.Command {
		case "start":
			request.open, request.close = context.WithCancel(context.Background())
			members[request.Member] = request
			go request.run()
		case "close":
			members[request.Member].close()
		}
		members[request.Member].hangs.Store(request.Command == "hang")
	}
}
