package main

import (
	"fmt"
	"log"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"
)

func startRedsync() (request, error) {
	locks := redsync.New(goredis.NewPool(redis.NewClient(&redis.Options{Addr: address})))
	return func(string) (string, error) {
		mutex := locks.NewMutex("redsync", redsync.WithExpiry(4*time.Second))
		if err := mutex.Lock(); err != nil {
			return "", err
		}
		fromMs := time.Now().UnixMilli()
		time.Sleep(time.Second)
		untilMs := min(time.Now().UnixMilli(), mutex.Until().UnixMilli())
		if _, err := mutex.Unlock(); err != nil {
			log.Print(err)
		}
		return fmt.Sprint(fromMs, untilMs), nil
	}, nil
}
