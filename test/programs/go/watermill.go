package main

import (
	"context"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-redisstream/pkg/redisstream"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/redis/go-redis/v9"
)

// Two consumers of one group share the entries of a stream.
func startWatermill() (request, error) {
	logger := watermill.NewStdLogger(false, false)
	client := redis.NewClient(&redis.Options{Addr: address})
	for range 2 {
		config := redisstream.SubscriberConfig{Client: client, ConsumerGroup: "workers", MaxIdleTime: 10 * time.Second}
		subscriber, err := redisstream.NewSubscriber(config, logger)
		if err != nil {
			return nil, err
		}
		jobs, err := subscriber.Subscribe(context.Background(), "watermill")
		if err != nil {
			return nil, err
		}
		go func() {
			for job := range jobs {
				done(job.Payload)
				job.Ack()
			}
		}()
	}
	publisher, err := redisstream.NewPublisher(redisstream.PublisherConfig{Client: client}, logger)
	return func(number string) (string, error) {
		return "", publisher.Publish("watermill", message.NewMessage(number, []byte(number)))
	}, err
}
