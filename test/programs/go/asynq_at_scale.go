package main

import (
	"context"
	"fmt"
	"strconv"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"
	"golang.org/x/sync/errgroup"
)

const producers = 20

// deleteAllPendingTasks enqueues tasks, and deletes them with the one script that asynq sends for that.
func deleteAllPendingTasks(size string) error {
	count, err := strconv.Atoi(size)
	if err != nil {
		return err
	}
	connection := asynq.RedisClientOpt{Addr: address}
	client := asynq.NewClient(connection)
	var group errgroup.Group
	group.SetLimit(producers)
	for number := range count {
		group.Go(func() error {
			_, err := client.Enqueue(asynq.NewTask("job", []byte(strconv.Itoa(number))))
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	deleted, err := asynq.NewInspector(connection).DeleteAllPendingTasks("default")
	if err != nil {
		return err
	}
	left, err := redis.NewClient(&redis.Options{Addr: address}).Keys(context.Background(), "asynq:{default}:t:*").Result()
	if err != nil {
		return err
	}
	if deleted != count || len(left) > 0 {
		return fmt.Errorf("of %d tasks, %d were deleted and %d are left", count, deleted, len(left))
	}
	return nil
}
