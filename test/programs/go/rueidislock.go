package main

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/redis/rueidis"
	"github.com/redis/rueidis/rueidislock"
)

// By default, a lock is given only 20 ms for each of its keys.
const lockAttempts = 50

var scriptCalls = regexp.MustCompile(`cmdstat_eval(?:sha)?:calls=(\d+)`)

// A request holds a lock for its number of milliseconds, and returns the scripts that the server ran meanwhile.
func startRueidisLock() (request, error) {
	locker, err := rueidislock.NewLocker(rueidislock.LockerOption{
		NoLoopTracking: slices.Contains(os.Args, "NoLoopTracking"),
		ClientOption:   rueidis.ClientOption{InitAddress: []string{address}},
	})
	return func(milliseconds string) (string, error) {
		duration, err := time.ParseDuration(milliseconds + "ms")
		if err != nil {
			return "", err
		}
		held, release, err := locker.TryWithContext(context.Background(), "lock")
		for attempt := 1; err != nil && attempt < lockAttempts; attempt++ {
			held, release, err = locker.TryWithContext(context.Background(), "lock")
		}
		if err != nil {
			return "", fmt.Errorf("the lock was not acquired: %w", err)
		}
		defer release()
		before, err := countScripts(locker.Client())
		if err != nil {
			return "", err
		}
		select {
		case <-held.Done():
			return "", fmt.Errorf("the lock was lost within %v", duration)
		case <-time.After(duration):
		}
		after, err := countScripts(locker.Client())
		return fmt.Sprint(after - before), err
	}, err
}

func countScripts(client rueidis.Client) (int, error) {
	info, err := client.Do(context.Background(), client.B().Info().Section("commandstats").Build()).ToString()
	if err != nil {
		return 0, err
	}
	total := 0
	for _, match := range scriptCalls.FindAllStringSubmatch(info, -1) {
		calls, err := strconv.Atoi(match[1])
		if err != nil {
			return 0, err
		}
		total += calls
	}
	return total, nil
}
