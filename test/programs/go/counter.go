package main

import (
	"context"
	"fmt"

	"github.com/redis/go-redis/v9"
)

func startCounter() (request, error) {
	client := redis.NewClient(&redis.Options{Addr: address})
	return func(string) (string, error) {
		count, err := client.Incr(context.Background(), "counter:go-redis").Result()
		return fmt.Sprint(count), err
	}, nil
}
