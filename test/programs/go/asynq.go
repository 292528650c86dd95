package main

import (
	"context"
	"time"

	"github.com/hibiken/asynq"
)

func startAsynq() (request, error) {
	connection := asynq.RedisClientOpt{Addr: address}
	client := asynq.NewClient(connection)
	enqueue := func(number string) (string, error) {
		_, err := client.Enqueue(asynq.NewTask("job", []byte(number)))
		return "", err
	}
	work := func(_ context.Context, task *asynq.Task) error {
		done(task.Payload())
		return nil
	}
	config := asynq.Config{
		Concurrency:    1,
		RetryDelayFunc: func(int, error, *asynq.Task) time.Duration { return time.Second },
	}
	return enqueue, asynq.NewServer(connection, config).Start(asynq.HandlerFunc(work))
}
