"""Clients that the usual generators make, and the usual tools for health and reflection."""

import shlex
import shutil

import grpc
import pytest
from google.protobuf import descriptor_pool, message_factory
from grpc_health.v1 import health_pb2, health_pb2_grpc
from grpc_reflection.v1alpha.proto_reflection_descriptor_database import (
    ProtoReflectionDescriptorDatabase,
)

from program import HOME
from projects import HERE, JAVA, blocks, maven, output_of

GO_SEARCH = """package main

import (
	"context"
	"fmt"
	"os"

	api "github.com/GIT_USER_ID/GIT_REPO_ID"
)

func main() {
	settings := api.NewConfiguration()
	settings.Servers = api.ServerConfigurations{{URL: os.Args[1]}}
	request := api.NewSearchRequestWithDefaults()
	request.SetText("desert")
	call := api.NewAPIClient(settings).DefaultAPI.SearchCollection(context.Background(), "books")
	answer, _, err := call.SearchRequest(*request).Execute()
	if err != nil {
		panic(err)
	}
	fmt.Println(answer.Results[0].Id)
}
"""
TYPESCRIPT_SEARCH = """import { Configuration, DefaultApi } from "./index";

new DefaultApi(new Configuration({ basePath: "ENDPOINT" }))
  .searchCollection({ collection: "books", searchRequest: { vector: [0.9, 0.1, 0.2], k: 1 } })
  .then(({ results }) => console.log(results[0].id));
"""


@pytest.fixture(scope="module")
def generated(tmp_path_factory, server):
    """A folder in which the manual's commands have run OpenAPI Generator."""
    folder = tmp_path_factory.mktemp("generated")
    artifact = "org.openapitools:openapi-generator-cli:7.16.0"
    maven("copy", f"-Dartifact={artifact}", f"-DoutputDirectory={folder}")
    (jar,) = folder.glob("*.jar")
    (folder / "openapi.json").write_bytes(server.http.get("/openapi.json").content)
    (commands,) = blocks("reference/grpc.md", "bash", server)
    for command in commands.splitlines():
        output_of(JAVA / "java", "-jar", jar, *shlex.split(command)[1:], cwd=folder)
    return folder


def test_the_examples_of_the_manual_run(go, server):
    for number, example in enumerate(blocks("reference/grpc.md", "go", server)):
        (go / f"example{number}").mkdir()
        (go / f"example{number}/main.go").write_text(example)
        assert output_of("go", "run", f"./example{number}", cwd=go) == "dune\n"


def test_the_go_applications_pass_the_linters(go):
    assert output_of("gofmt", "-l", HERE / "go") == ""
    output_of("go", "vet", "./rest", "./grpc", "./loop", cwd=go)


def test_openapi_generator_makes_a_go_client_that_searches_with_all_defaults(generated, server):
    module = generated / "go-client"
    shutil.rmtree(module / "test")
    (module / "search").mkdir()
    (module / "search/main.go").write_text(GO_SEARCH)
    output_of("go", "mod", "tidy", cwd=module)
    assert output_of("go", "run", "./search", server.endpoint, cwd=module) == "dune\n"


@pytest.mark.usefixtures("node")
def test_openapi_generator_makes_a_typescript_client_that_searches(generated, server):
    project = generated / "ts-client"
    (project / "search.ts").write_text(TYPESCRIPT_SEARCH.replace("ENDPOINT", server.endpoint))
    tsc = HOME / "gateway/clients/typescript/node_modules/.bin/tsc"
    output_of(tsc, "--strict", "--target", "es2020", "--module", "node16", "search.ts", cwd=project)
    assert output_of("node", "search.js", cwd=project) == "dune\n"


def test_go_watches_the_health_and_lists_the_services(go, server):
    address = server.endpoint.removeprefix("http://")
    status, *services = output_of("go", "run", "./grpc", address, "services", cwd=go).split()
    assert status == "SERVING"
    assert {"vecraft.v1.VectorSearchService", "grpc.health.v1.Health"} <= set(services)


def test_python_watches_the_health_and_searches_without_proto_files(server):
    with grpc.insecure_channel(server.endpoint.removeprefix("http://")) as channel:
        watch = health_pb2_grpc.HealthStub(channel).Watch(health_pb2.HealthCheckRequest())
        assert next(watch).status == health_pb2.HealthCheckResponse.SERVING
        database = ProtoReflectionDescriptorDatabase(channel)
        pool = descriptor_pool.DescriptorPool(database)
        services = {name: pool.FindServiceByName(name) for name in database.get_services()}
        method = services["vecraft.v1.VectorSearchService"].methods_by_name["Search"]
        request = message_factory.GetMessageClass(method.input_type)
        answer = message_factory.GetMessageClass(method.output_type)
        search = channel.unary_unary(
            "/vecraft.v1.VectorSearchService/Search", request.SerializeToString, answer.FromString
        )
        assert search(request(collection="books", vector=[0.9, 0.1, 0.2])).results[0].id == "dune"
