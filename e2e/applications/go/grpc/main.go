// Writes and searches over gRPC until its input ends, and prints the id of each record.
// With the argument "tail" it waits for a write, and with "services" it prints what the server has.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"example.com/app/loop"
	v1 "example.com/app/vecraft/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	health "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"
	reflection "google.golang.org/grpc/reflection/grpc_reflection_v1"
	"google.golang.org/grpc/status"
)

var ctx = context.Background()

// retrying repeats what a restart of the server interrupts, as an application must.
func retrying(
	ctx context.Context, method string, request, answer any,
	conn *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption,
) error {
	deadline := time.Now().Add(time.Minute)
	for {
		err := invoke(ctx, method, request, answer, conn, options...)
		if status.Code(err) != codes.Unavailable || time.Now().After(deadline) {
			return err
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func main() {
	plain := grpc.WithTransportCredentials(insecure.NewCredentials())
	conn := loop.Must(grpc.NewClient(os.Args[1], plain, grpc.WithUnaryInterceptor(retrying)))
	switch os.Args[len(os.Args)-1] {
	case "tail":
		awaitWrite(conn, os.Args[2])
	case "services":
		printServices(conn)
	default:
		writeAndSearch(conn, os.Args[2])
	}
}

func writeAndSearch(conn *grpc.ClientConn, collection string) {
	loop.Run(func(id string, vector []float32) string {
		keyed := metadata.AppendToOutgoingContext(ctx, "idempotency-key", collection+"-"+id)
		write := &v1.UpsertRequest{Collection: collection, Records: []*v1.Record{{Id: id, Vector: vector}}}
		written := loop.Must(v1.NewRecordServiceClient(conn).Upsert(keyed, write))
		search := &v1.SearchRequest{
			Collection: collection, Vector: vector, Filter: "IDS('" + id + "')", SessionToken: written.SessionToken,
		}
		return loop.Must(v1.NewVectorSearchServiceClient(conn).Search(ctx, search)).Results[0].Id
	})
}

func awaitWrite(conn *grpc.ClientConn, collection string) {
	tail := loop.Must(v1.NewLineageServiceClient(conn).Tail(ctx, &v1.TailRequest{Collection: collection}))
	for {
		for _, operation := range loop.Must(tail.Recv()).Operations {
			if operation.Id != "" {
				return
			}
		}
	}
}

func printServices(conn *grpc.ClientConn) {
	watch := loop.Must(health.NewHealthClient(conn).Watch(ctx, &health.HealthCheckRequest{}))
	fmt.Println(loop.Must(watch.Recv()).Status)
	info := loop.Must(reflection.NewServerReflectionClient(conn).ServerReflectionInfo(ctx))
	list := &reflection.ServerReflectionRequest_ListServices{}
	loop.Check(info.Send(&reflection.ServerReflectionRequest{MessageRequest: list}))
	for _, service := range loop.Must(info.Recv()).GetListServicesResponse().Service {
		fmt.Println(service.Name)
	}
}
