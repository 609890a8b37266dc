// The member program for sarama, with default settings. tests/bench/handover/members.py describes its input and output.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/IBM/sarama"
)

type member struct {
	name, topic string
	revokeTime  time.Duration
}

func say(name, word string, partitions []int32) {
	fmt.Printf("%.3f %s %s %s\n", float64(time.Now().UnixMilli())/1e3, name, word, strings.Trim(fmt.Sprint(partitions), "[]"))
}

func (m member) Setup(session sarama.ConsumerGroupSession) error {
	say(m.name, "assign", session.Claims()[m.topic])
	return nil
}

func (m member) Cleanup(session sarama.ConsumerGroupSession) error {
	partitions := session.Claims()[m.topic]
	if m.revokeTime > 0 && len(partitions) > 0 {
		say(m.name, "revoking", partitions)
		time.Sleep(m.revokeTime)
	}
	say(m.name, "revoke", partitions)
	return nil
}

func (m member) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for isFirst := true; ; isFirst = false {
		select {
		case record, isOpen := <-claim.Messages():
			if !isOpen {
				return nil
			}
			if isFirst {
				say(m.name, "read", []int32{record.Partition})
			}
			session.MarkMessage(record, "")
		case <-session.Context().Done():
			return nil
		}
	}
}

func (m member) run(ctx context.Context, group string) {
	consumer, err := sarama.NewConsumerGroup([]string{os.Args[1]}, group, sarama.NewConfig())
	if err != nil {
		log.Fatal(err)
	}
	for ctx.Err() == nil {
		if err := consumer.Consume(ctx, []string{m.topic}, m); err != nil && ctx.Err() == nil {
			log.Print(err)
			time.Sleep(time.Second)
		}
	}
	if err := consumer.Close(); err != nil {
		log.Print(err)
	}
	say(m.name, "closed", nil)
}

func main() {
	closers := map[string]func(){}
	say("-", "ready", nil)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Fields(lines.Text())
		if words[0] == "close" {
			closers[words[1]]()
			continue
		}
		m := member{name: words[1], topic: words[4]}
		for _, setting := range words[5:] {
			ms, err := strconv.Atoi(strings.TrimPrefix(setting, "revoke.ms="))
			if err != nil {
				log.Fatal(err)
			}
			m.revokeTime = time.Duration(ms) * time.Millisecond
		}
		ctx, cancel := context.WithCancel(context.Background())
		closers[m.name] = cancel
		go m.run(ctx, words[3])
	}
}
