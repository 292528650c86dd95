// Runs the application that its argument names. How it talks to the test: see ../README.md.
package main

import (
	"bufio"
	"fmt"
	"log"
	"os"
)

type request func(number string) (string, error)

var address = "127.0.0.1:" + os.Getenv("REDIS_PORT")

var applications = map[string]func() (request, error){
	"asynq":       startAsynq,
	"cluster":     startClusterClient,
	"counter":     startCounter,
	"pipelines":   startPipelines,
	"redsync":     startRedsync,
	"rueidis":     startRueidis,
	"rueidislock": startRueidisLock,
	"sentinel":    startSentinelClient,
	"valkey-go":   startValkeyGo,
	"watermill":   startWatermill,
}

func done(number []byte) {
	fmt.Printf("@done %s\n", number)
}

func main() {
	if os.Args[1] == "DeleteAllPendingTasks" {
		if err := deleteAllPendingTasks(os.Args[2]); err != nil {
			log.Fatal(err)
		}
		return
	}
	serve, err := applications[os.Args[1]]()
	if err != nil {
		log.Fatal(err)
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		if result, err := serve(lines.Text()); err != nil {
			fmt.Println("@failed", err)
		} else {
			fmt.Println("@ok", result)
		}
	}
}
