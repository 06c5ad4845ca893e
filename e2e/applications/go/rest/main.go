// Writes and searches over REST until its input ends, and prints the id of each record.
package main

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"os"
	"time"

	"example.com/app/api"
	"example.com/app/loop"
)

// retrying repeats what a restart of the server interrupts, as an application must.
type retrying struct{}

func (retrying) Do(request *http.Request) (*http.Response, error) {
	deadline := time.Now().Add(time.Minute)
	for {
		answer, err := http.DefaultClient.Do(request)
		if err != nil || answer.StatusCode < 502 || time.Now().After(deadline) {
			return answer, err
		}
		answer.Body.Close()
		request.Body, _ = request.GetBody()
		time.Sleep(100 * time.Millisecond)
	}
}

func main() {
	client := loop.Must(api.NewClientWithResponses("http://"+os.Args[1], api.WithHTTPClient(retrying{})))
	collection, ctx := os.Args[2], context.Background()
	loop.Run(func(id string, vector []float32) string {
		record := api.InsertRequest{Collection: &collection, Id: &id, Vector: &api.WrittenVector{}}
		loop.Check(record.Vector.FromVector(vector))
		key := fmt.Sprint(collection, "-", id)
		written := loop.Must(client.InsertWithResponse(ctx, &api.InsertParams{IdempotencyKey: &key}, record))
		if written.JSON201 == nil {
			log.Fatal(string(written.Body))
		}
		search := api.SearchRequest{Vector: &api.SearchRequest_Vector{}, Filters: &api.Filter{}}
		loop.Check(search.Vector.FromWrittenVector(*record.Vector))
		loop.Check(search.Filters.FromFilter0(api.Filter0{"$ids": []string{id}}))
		session := api.SearchCollectionParams{XSessionToken: &written.JSON201.SessionToken}
		found := loop.Must(client.SearchCollectionWithResponse(ctx, collection, &session, search))
		if found.JSON200 == nil {
			log.Fatal(string(found.Body))
		}
		return found.JSON200.Results[0].Id
	})
}
