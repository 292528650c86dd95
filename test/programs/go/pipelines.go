package main

import (
	"context"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

const pipelineLength = 1000

// Each request increments the same unrelated counters in one pipeline. go-redis repeats a pipeline that times out.
func startPipelines() (request, error) {
	client := redis.NewClient(&redis.Options{Addr: address})
	sent := int64(0)
	return func(string) (string, error) {
		ctx, pipeline := context.Background(), client.Pipeline()
		counters := make([]*redis.IntCmd, pipelineLength)
		for index := range counters {
			counters[index] = pipeline.Incr(ctx, fmt.Sprint("hits:", index))
		}
		sent++
		began := time.Now()
		_, err := pipeline.Exec(ctx)
		took := time.Since(began).Round(time.Millisecond)
		if err != nil {
			return "", fmt.Errorf("pipeline %d failed after %v: %w", sent, took, err)
		}
		for index, counter := range counters {
			if counter.Val() != sent {
				return "", fmt.Errorf("hits:%d is %d after %d pipelines; the last took %v", index, counter.Val(), sent, took)
			}
		}
		return fmt.Sprint("a pipeline took ", took), nil
	}, nil
}
