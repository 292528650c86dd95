package main

import (
	"context"
	"os"

	"github.com/redis/go-redis/v9"
)

// go-redis finds its master through the Sentinels whose addresses follow the name of the application.
func startSentinelClient() (request, error) {
	client := redis.NewFailoverClient(&redis.FailoverOptions{MasterName: "mymaster", SentinelAddrs: os.Args[2:]})
	return func(number string) (string, error) {
		return "", client.SAdd(context.Background(), "go-redis", number).Err()
	}, nil
}
