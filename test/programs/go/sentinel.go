package main

import (
	"context"
	"os"

	"github.com/redis/go-redis/v9"
	"github.com/redis/rueidis"
	"github.com/valkey-io/valkey-go"
)

// go-redis finds its master through the Sentinels whose addresses follow the name of the application.
func startSentinelClient() (request, error) {
	client := redis.NewFailoverClient(&redis.FailoverOptions{MasterName: "mymaster", SentinelAddrs: os.Args[2:]})
	return func(number string) (string, error) {
		return "", client.SAdd(context.Background(), "go-redis", number).Err()
	}, nil
}

// By default, rueidis enables client-side caching on every connection, even on those to Sentinels.
func startRueidis() (request, error) {
	client, err := rueidis.NewClient(rueidis.ClientOption{
		InitAddress: os.Args[2:],
		Sentinel:    rueidis.SentinelOption{MasterSet: "mymaster"},
	})
	return func(number string) (string, error) {
		return "", client.Do(context.Background(), client.B().Sadd().Key("rueidis").Member(number).Build()).Error()
	}, err
}

// valkey-go is a fork of rueidis, so it runs with other options. It also reads from a replica.
func startValkeyGo() (request, error) {
	client, err := valkey.NewClient(valkey.ClientOption{
		InitAddress:    os.Args[2:],
		Sentinel:       valkey.SentinelOption{MasterSet: "mymaster"},
		ClientNoEvict:  true,
		ClientNoTouch:  true,
		SendToReplicas: func(command valkey.Completed) bool { return command.IsReadOnly() },
	})
	return func(number string) (string, error) {
		if err := client.Do(context.Background(), client.B().Scard().Key("valkey-go").Build()).Error(); err != nil {
			return "", err
		}
		return "", client.Do(context.Background(), client.B().Sadd().Key("valkey-go").Member(number).Build()).Error()
	}, err
}
