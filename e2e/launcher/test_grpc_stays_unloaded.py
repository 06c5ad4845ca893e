"""That a server builds its gRPC services only for a call, as the JVM's log of classes shows."""

import os
from pathlib import Path

from program import Program


def test_the_first_path_of_a_method_loads_the_service(program: Program, tmp_path: Path) -> None:
    log = tmp_path / "classes"
    options = f"{os.environ.get('VECRAFT_JAVA_OPTS', '')} -Xlog:class+load:file={log}"
    server = program.serve("--data=data", "--qdrant-port=0", env={"VECRAFT_JAVA_OPTS": options})
    server.call("GET", "/v1/collections")
    assert "GrpcServiceBuilder " not in log.read_text()

    assert server.http.get("/grpc.health.v1.Health/Check").status_code == 405
    assert "GrpcServiceBuilder " in log.read_text()
