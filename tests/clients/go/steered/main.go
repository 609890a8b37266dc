// The member program for franz-go, sarama and kafka-go. tests/clients/steering/group.py describes its arguments and output.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

type member struct {
	protocol, bootstrap, group, name string
	metadataAge                      time.Duration
}

func (m member) must(err error) {
	if err != nil {
		log.Fatalf("%s has ended: %v", m.name, err)
	}
}

func (m member) work(partition int32, offset int64) {
	fmt.Println("read", m.name, partition, offset)
	time.Sleep(50 * time.Millisecond)
}

func (m member) franz() {
	options := []kgo.Opt{kgo.SeedBrokers(m.bootstrap), kgo.ClientID(m.name), kgo.ConsumeTopics(m.group)}
	switch m.protocol {
	case "classic":
		options = append(options, kgo.ConsumerGroup(m.group))
	case "consumer":
		options = append(options, kgo.ConsumerGroup(m.group), kgo.ServerSideBalancer())
	case "share":
		options = append(options, kgo.ShareGroup(m.group))
	}
	if m.metadataAge > 0 {
		options = append(options, kgo.MetadataMaxAge(m.metadataAge))
	}
	client, err := kgo.NewClient(options...)
	m.must(err)
	for {
		fetches := client.PollFetches(context.Background())
		m.must(fetches.Err())
		fetches.EachRecord(func(record *kgo.Record) { m.work(record.Partition, record.Offset) })
	}
}

func (member) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (member) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (m member) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for {
		select {
		case record, open := <-claim.Messages():
			if !open {
				return nil
			}
			m.work(record.Partition, record.Offset)
			session.MarkMessage(record, "")
		case <-session.Context().Done():
			return nil
		}
	}
}

func (m member) sarama() {
	config := sarama.NewConfig()
	config.ClientID = m.name
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	if m.metadataAge > 0 {
		config.Metadata.RefreshFrequency = m.metadataAge
	}
	consumer, err := sarama.NewConsumerGroup([]string{m.bootstrap}, m.group, config)
	m.must(err)
	for { // Consume returns at each rebalance.
		m.must(consumer.Consume(context.Background(), []string{m.group}, m))
	}
}

func (m member) kafkaGo() {
	dialer := *kafka.DefaultDialer
	dialer.ClientID = m.name
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{m.bootstrap}, GroupID: m.group, Topic: m.group,
		Dialer: &dialer, WatchPartitionChanges: m.metadataAge > 0, PartitionWatchInterval: m.metadataAge})
	for {
		record, err := reader.ReadMessage(context.Background())
		m.must(err)
		m.work(int32(record.Partition), record.Offset)
	}
}

func main() {
	run := map[string]func(member){"franz-go": member.franz, "sarama": member.sarama, "kafka-go": member.kafkaGo}[os.Args[1]]
	metadataAge, err := time.ParseDuration(os.Args[5] + "ms")
	if err != nil {
		log.Fatal(err)
	}
	run(member{os.Args[2], os.Args[3], os.Args[4], os.Args[6], metadataAge})
}
