// One step of work with sarama; see README.md.
package main

import (
	"context"
	"fmt"
	"os"
	"sort"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/Shopify/sarama"
)

const partitions = 6
const patience = 90 * time.Second

var bootstrap []string

func check(condition bool, format string, values ...interface{}) {
	if !condition {
		panic(fmt.Sprintf(format, values...))
	}
}

func must[T any](value T, failure error) T {
	check(failure == nil, "%v", failure)
	return value
}

func lacks(what string) {
	fmt.Println(what)
	os.Exit(3)
}

func number(text string) int { return must(strconv.Atoi(text)) }

func await(what string, condition func() bool) {
	for deadline := time.Now().Add(patience); !condition(); time.Sleep(50 * time.Millisecond) {
		check(time.Now().Before(deadline), "no %s in time", what)
	}
}

func settings() *sarama.Config {
	config := sarama.NewConfig()
	config.Version = sarama.V2_2_0_0
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Return.Successes = true
	config.Producer.Retry.Max = 200
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	// Without a retention, this version commits with OffsetCommit 1, which Kafka 4 has removed.
	config.Consumer.Offsets.Retention = 7 * 24 * time.Hour
	return config
}

func admin() sarama.ClusterAdmin { return must(sarama.NewClusterAdmin(bootstrap, settings())) }

func record(topic string, i int) *sarama.ProducerMessage {
	key := sarama.StringEncoder("k" + strconv.Itoa(i%50))
	return &sarama.ProducerMessage{Topic: topic, Key: key, Value: sarama.StringEncoder(strconv.Itoa(i))}
}

func create(topic string) {
	minIsr := "2"
	configs := map[string]*string{"min.insync.replicas": &minIsr}
	detail := sarama.TopicDetail{NumPartitions: partitions, ReplicationFactor: 3, ConfigEntries: configs}
	must(0, admin().CreateTopic(topic, &detail, false))
}

func produce(topic string, first int, count int, acks string) {
	config := settings()
	if acks != "all" {
		config.Producer.RequiredAcks = sarama.WaitForLocal
	}
	var records []*sarama.ProducerMessage
	for i := first; i < first+count; i++ {
		records = append(records, record(topic, i))
	}
	must(0, must(sarama.NewSyncProducer(bootstrap, config)).SendMessages(records))
}

// Returns the records of the first partitions of a topic, from that offset on.
func records(config *sarama.Config, topic string, count int32, from int64) <-chan *sarama.ConsumerMessage {
	consumer := must(sarama.NewConsumer(bootstrap, config))
	all := make(chan *sarama.ConsumerMessage)
	for partition := int32(0); partition < count; partition++ {
		go func(one sarama.PartitionConsumer) {
			for message := range one.Messages() {
				all <- message
			}
		}(must(consumer.ConsumePartition(topic, partition, from)))
	}
	return all
}

func next(from <-chan *sarama.ConsumerMessage) *sarama.ConsumerMessage {
	select {
	case message := <-from:
		return message
	case <-time.After(patience):
		panic("no record in time")
	}
}

// Reads count values: they must be 0 to count - 1, and in order for each key.
func readEach(from <-chan *sarama.ConsumerMessage, count int) {
	var values []int
	last := map[string]int{}
	for len(values) < count {
		message := next(from)
		value := number(string(message.Value))
		before, known := last[string(message.Key)]
		check(message.Key == nil || !known || before < value, "%d comes after %d", value, before)
		last[string(message.Key)] = value
		values = append(values, value)
	}
	sort.Ints(values)
	for i, value := range values {
		check(value == i, "%d stands in place of %d", value, i)
	}
}

func latest(topic string, from int, last int, expected int) {
	all := records(settings(), topic, 1, int64(from))
	values := map[string]int{}
	for offset := int64(-1); offset < int64(last); {
		message := next(all)
		values[string(message.Key)] = number("0" + string(message.Value))
		offset = message.Offset
	}
	sum := 0
	for _, value := range values {
		sum += value
	}
	check(sum == expected, "the sum is %d", sum)
}

// A member of a group, which reads until it is stopped.
type member struct {
	sync.Mutex
	assigned []int32
	seen     map[string]bool
	stop     func()
}

func (m *member) Setup(session sarama.ConsumerGroupSession) error {
	m.Lock()
	defer m.Unlock()
	for _, own := range session.Claims() {
		m.assigned = own
	}
	return nil
}

func (m *member) Cleanup(sarama.ConsumerGroupSession) error {
	m.Lock()
	defer m.Unlock()
	m.assigned = nil
	return nil
}

func (m *member) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		session.MarkMessage(message, "")
		m.Lock()
		m.seen[string(message.Value)] = true
		m.Unlock()
	}
	return nil
}

func (m *member) state() ([]int32, int) {
	m.Lock()
	defer m.Unlock()
	return m.assigned, len(m.seen)
}

func (m *member) awaitValues(count int) {
	await("end of the records", func() bool { _, seen := m.state(); return seen >= count })
}

func join(topic string, group string) *member {
	consumer := must(sarama.NewConsumerGroup(bootstrap, group, settings()))
	running, cancel := context.WithCancel(context.Background())
	ended := make(chan bool)
	m := &member{seen: map[string]bool{}, stop: func() { cancel(); <-ended; consumer.Close() }}
	go func() {
		// Consume returns at each rebalance, and when the coordinator is away.
		for running.Err() == nil {
			if failure := consumer.Consume(running, []string{topic}, m); failure != nil {
				fmt.Println(failure)
				time.Sleep(100 * time.Millisecond)
			}
		}
		close(ended)
	}()
	return m
}

func awaitShared(members ...*member) {
	await("share for each member", func() bool {
		owned := map[int32]bool{}
		for _, m := range members {
			assigned, _ := m.state()
			if len(assigned) != partitions/len(members) {
				return false
			}
			for _, partition := range assigned {
				owned[partition] = true
			}
		}
		return len(owned) == partitions
	})
}

func resume(topic string, group string, count int) {
	answer := must(admin().ListConsumerGroupOffsets(group, map[string][]int32{topic: {0, 1, 2, 3, 4, 5}}))
	var sum int64
	for _, block := range answer.Blocks[topic] {
		sum += block.Offset
	}
	check(sum == int64(count), "committed %d", sum)
}

func steady(topic string, group string, count int) {
	reader := join(topic, group)
	producer := must(sarama.NewSyncProducer(bootstrap, settings()))
	for i := 0; i < count; i++ {
		_, _, failure := producer.SendMessage(record(topic, i))
		check(failure == nil, "%d is not acknowledged: %v", i, failure)
		if i%100 == 0 {
			fmt.Println("SENT", i)
		}
		time.Sleep(5 * time.Millisecond)
	}
	reader.awaitValues(count)
}

func times(topic string) {
	client := must(sarama.NewClient(bootstrap, settings()))
	offset := func(time int64) int64 { return must(client.GetOffset(topic, 0, time)) }
	check(offset(sarama.OffsetOldest) == 0 && offset(sarama.OffsetNewest) > 10, "wrong bounds")
	found := offset(next(records(settings(), topic, 1, 10)).Timestamp.UnixMilli())
	check(found >= 0 && found <= 10, "found %d", found)
	check(offset(4102444800000) == -1, "an offset in the future")
}

func describe(topic string) {
	told := must(admin().DescribeTopics([]string{topic}))[0].Partitions
	check(len(told) == partitions && len(told[0].Replicas) == 3, "%v", told)
	// The admin client of this version sends DescribeConfigs 0, which Kafka 4 has removed.
	request := sarama.DescribeConfigsRequest{
		Version: 1, Resources: []*sarama.ConfigResource{{Type: sarama.TopicResource, Name: topic}}}
	broker := must(must(sarama.NewClient(bootstrap, settings())).Controller())
	for _, entry := range must(broker.DescribeConfigs(&request)).Resources[0].Configs {
		if entry.Name == "min.insync.replicas" && entry.Value == "2" {
			return
		}
	}
	panic("min.insync.replicas is missing")
}

func remove(topic string, group string) {
	coordinator := must(must(sarama.NewClient(bootstrap, settings())).Coordinator(group))
	answer := must(coordinator.DeleteGroups(&sarama.DeleteGroupsRequest{Groups: []string{group}}))
	check(answer.GroupErrorCodes[group] == sarama.ErrNoError, "%v", answer)
	must(0, admin().DeleteTopic(topic))
}

func main() {
	bootstrap = strings.Split(os.Args[2], ",")
	a := os.Args[3:]
	switch os.Args[1] {
	case "create":
		create(a[0])
	case "produce":
		produce(a[0], number(a[1]), number(a[2]), a[3])
	case "assign":
		readEach(records(settings(), a[0], partitions, sarama.OffsetOldest), number(a[1]))
	case "group":
		reader := join(a[0], a[1])
		reader.awaitValues(number(a[2]))
		reader.stop()
	case "resume":
		resume(a[0], a[1], number(a[2]))
	case "rebalance":
		first, second, third := join(a[0], a[1]), join(a[0], a[1]), join(a[0], a[1])
		awaitShared(first, second, third)
		first.stop()
		awaitShared(second, third)
	case "steady":
		steady(a[0], a[1], number(a[2]))
	case "latest":
		latest(a[0], number(a[1]), number(a[2]), number(a[3]))
	case "times":
		times(a[0])
	case "describe":
		describe(a[0])
	case "groups":
		_, listed := must(admin().ListConsumerGroups())[a[0]]
		check(listed && must(admin().DescribeConsumerGroups(a))[0].GroupId == a[0], "not listed or described")
	case "delete":
		remove(a[0], a[1])
	case "committed":
		config := settings()
		config.Consumer.IsolationLevel = sarama.ReadCommitted
		readEach(records(config, a[0], 2, sarama.OffsetOldest), number(a[1]))
	default:
		lacks("this version has no transactions")
	}
}
