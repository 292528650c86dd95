package main

import (
	"context"
	"fmt"

	"github.com/redis/go-redis/v9"
)

// Each request increments a new key in a command, a transaction and a script, and returns its value.
func startClusterClient() (request, error) {
	client := redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{address}})
	script := redis.NewScript("return redis.call('INCR', KEYS[1])")
	return func(number string) (string, error) {
		ctx, key := context.Background(), "go-redis:"+number
		if err := client.Incr(ctx, key).Err(); err != nil {
			return "", err
		}
		transaction := client.TxPipeline()
		transaction.Incr(ctx, key)
		if _, err := transaction.Exec(ctx); err != nil {
			return "", err
		}
		value, err := script.Run(ctx, client, []string{key}).Int()
		return fmt.Sprint(value), err
	}, nil
}
