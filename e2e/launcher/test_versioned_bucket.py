"""An erasure in a bucket of MinIO that keeps and locks versions."""

import base64
import contextlib
import hashlib
import os
import re
import subprocess

import httpx
import pytest

from program import free_port, until

USER, PASSWORD = "vecraft-test", "vecraft-test-secret"


@pytest.fixture
def minio(tmp_path):
    address = f"127.0.0.1:{free_port()}"
    command = [os.environ.get("VECRAFT_MINIO", "minio"), "server", "--address", address, "buckets"]
    env = {"MINIO_ROOT_USER": USER, "MINIO_ROOT_PASSWORD": PASSWORD, "HOME": str(tmp_path)}
    env |= {"MINIO_UPDATE": "off", "MINIO_BROWSER": "off", "PATH": os.environ["PATH"]}

    def is_ready():
        with contextlib.suppress(httpx.TransportError):
            return httpx.get(f"http://{address}/minio/health/cluster", trust_env=False).is_success

    with subprocess.Popen(command, cwd=tmp_path, env=env) as process:
        try:
            until(is_ready, "MinIO")
            yield f"http://{address}"
        finally:
            process.kill()


def s3(method, url, body="", *headers):
    command = ["curl", "-sS", "--fail-with-body", "--noproxy", "*", "-X", method, "-d", body, url]
    command += ["--aws-sigv4", "aws:amz:us-east-1:s3", "--user", f"{USER}:{PASSWORD}"]
    md5 = base64.b64encode(hashlib.md5(body.encode()).digest()).decode()
    sha256 = hashlib.sha256(body.encode()).hexdigest()
    for header in (
        *headers,
        "Content-Type: text/xml",
        f"Content-MD5: {md5}",
        f"x-amz-content-sha256: {sha256}",
    ):
        command += ["-H", header]
    done = subprocess.run(command, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


@pytest.mark.last_tier
def test_a_locked_version_blocks_an_erasure_and_is_deleted_when_it_is_free(program, minio):
    bucket = f"{minio}/archive"
    s3("PUT", bucket, "", "x-amz-bucket-object-lock-enabled: true")

    def versions():
        listed = s3("GET", f"{bucket}?versions=")
        return set(re.findall(r"<Version><Key>([^<]*/log/[^<]*)<.*?<VersionId>([^<]*)<", listed))

    def hold(status):
        for key, id in before:
            body = f"<LegalHold><Status>{status}</Status></LegalHold>"
            s3("PUT", f"{bucket}/{key}?legal-hold=&versionId={id}", body)

    server = program.serve(
        *("--data", "data", "--archive", f"s3://archive/v?endpoint={minio}"),
        *("--archive-interval-s", 1, "--dedup-window-s", 5, "--max-timeout-ms", 30_000),
        env={"AWS_ACCESS_KEY_ID": USER, "AWS_SECRET_ACCESS_KEY": PASSWORD},
    )
    server.call("PUT", "/v1/collections/docs", {"time_travel_window_s": 1})
    record = {"id": "1", "metadata": {"text": "qzada"}}
    server.call("POST", "/v1/collections/docs/vectors", {"vectors": [record]})
    server.run("snapshot", "create", "before")
    before = versions()
    hold("ON")
    id = server.call("POST", "/v1/erasures", {"collection": "docs", "ids": ["1"]})["id"]
    assert "Object Lock" in server.run("erasure", "wait", id, code=1).stdout
    assert "an earlier version" in server.run("erasure", "verify", id, code=1).stdout
    hold("OFF")
    until(lambda: server.call("GET", f"/v1/erasures/{id}")["state"] == "done")
    server.run("erasure", "verify", id)
    assert len(before - versions()) == 1
