// Reads COUNT records as a member of a group, prints their offsets and commits them:
//
//	sarama BOOTSTRAP GROUP TOPIC COUNT
//
// With its default settings, this release of sarama commits with OffsetCommit version 1.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"

	"github.com/Shopify/sarama"
)

type reader struct{ left int }

func (*reader) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (*reader) Cleanup(sarama.ConsumerGroupSession) error { return nil }

// Returning ends the session, which commits what is marked.
func (r *reader) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for record := range claim.Messages() {
		fmt.Println(record.Offset)
		session.MarkMessage(record, "")
		if r.left--; r.left == 0 {
			break
		}
	}
	return nil
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	count, err := strconv.Atoi(os.Args[4])
	must(err)
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	group, err := sarama.NewConsumerGroup(os.Args[1:2], os.Args[2], config)
	must(err)
	must(group.Consume(context.Background(), os.Args[3:4], &reader{count}))
	must(group.Close())
}
