// Steady load through go-redis with its default options: load <rate>
// See preset_libraries.py for what it reads and prints.
package main

import (
	"context"
	"fmt"
	"math/rand"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

func request(cluster *redis.ClusterClient, number int) {
	key := fmt.Sprint("key:", rand.Intn(10000))
	fmt.Println("begin", number, time.Now().UnixMilli())
	var err error
	if number%5 == 0 {
		err = cluster.Set(context.Background(), key, "value", 0).Err()
	} else {
		err = cluster.Get(context.Background(), key).Err()
	}
	if err == nil || err == redis.Nil {
		fmt.Println("ok", number, time.Now().UnixMilli())
	} else {
		fmt.Println("error", number, time.Now().UnixMilli(), strconv.Quote(err.Error()))
	}
}

func main() {
	rate, err := strconv.Atoi(os.Args[1])
	if err != nil {
		panic(err)
	}
	addresses := strings.Split(os.Getenv("NODES"), ",")
	cluster := redis.NewClusterClient(&redis.ClusterOptions{Addrs: addresses})
	start := time.Now()
	for number := 0; ; number++ {
		time.Sleep(time.Until(start.Add(time.Duration(number) * time.Second / time.Duration(rate))))
		go request(cluster, number)
	}
}
