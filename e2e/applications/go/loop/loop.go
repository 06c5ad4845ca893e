// Package loop is what the applications for REST and gRPC share.
package loop

import (
	"fmt"
	"io"
	"log"
	"os"
	"strconv"
	"time"
)

// Run calls writeAndFind for one record after the other until the input ends, and prints their ids.
func Run(writeAndFind func(id string, vector []float32) string) {
	ended := make(chan struct{})
	go func() {
		Must(io.Copy(io.Discard, os.Stdin))
		close(ended)
	}()
	for n := 0; ; n++ {
		id := strconv.Itoa(n)
		if found := writeAndFind(id, []float32{1, float32(n)}); found != id {
			log.Fatalf("wrote %s and found %s", id, found)
		}
		fmt.Println(id)
		select {
		case <-ended:
			return
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// Check ends the program if there is an error.
func Check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// Must returns the value of a call that must succeed.
func Must[T any](value T, err error) T {
	Check(err)
	return value
}
