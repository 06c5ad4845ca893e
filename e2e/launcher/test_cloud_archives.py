"""An erasure and a restore with an archive in the emulators of Google and Azure."""

import base64
import contextlib
import email.utils
import hmac
import http.server
import json
import os
import socket
import subprocess
import threading

import httpx
import pytest

from program import free_port, until

KEY = b"key-of-the-test"
VERSION = "2025-01-05"


@contextlib.contextmanager
def emulator(directory, port, command, **variables):
    def listens():
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0

    with subprocess.Popen(command, cwd=directory, env=os.environ | variables) as process:
        try:
            until(listens, command[0])
            yield
        finally:
            process.kill()


class Tokens(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b'{"access_token": "token", "expires_in": 3600}')


@contextlib.contextmanager
def google(directory, secret):
    port = free_port()
    (directory / "buckets/archive").mkdir(parents=True)
    command = [os.environ.get("VECRAFT_FAKE_GCS_SERVER", "fake-gcs-server"), "-backend=memory"]
    command += ["-scheme=http", "-host=127.0.0.1", f"-port={port}", "-data=buckets"]
    with http.server.HTTPServer(("127.0.0.1", 0), Tokens) as tokens:
        threading.Thread(target=tokens.serve_forever, daemon=True).start()
        key = subprocess.check_output(["openssl", "genpkey", "-algorithm", "RSA", "-quiet"])
        account = {
            "type": "service_account",
            "client_id": "1",
            "client_email": "archive@example.test",
            "private_key_id": "1",
            "private_key": key.decode(),
            "token_uri": f"http://127.0.0.1:{tokens.server_port}/token",
        }
        (secret / "credentials.json").write_text(json.dumps(account))
        with emulator(directory, port, command):
            yield f"gs://archive/v?endpoint=http://127.0.0.1:{port}"
        tokens.shutdown()


@contextlib.contextmanager
def azure(directory, secret):
    port = free_port()
    key = base64.b64encode(KEY).decode()
    (secret / "accountKey").write_text(key)
    command = [os.environ.get("VECRAFT_AZURITE", "azurite-blob"), f"--blobPort={port}"]
    command += ["--inMemoryPersistence", "--disableTelemetry", "--silent"]
    with emulator(directory, port, command, AZURITE_ACCOUNTS=f"account:{key}"):
        headers = {"x-ms-date": email.utils.formatdate(usegmt=True), "x-ms-version": VERSION}
        signed = "PUT" + "\n" * 12 + "".join(f"{name}:{text}\n" for name, text in headers.items())
        signed += "/account/account/archive\nrestype:container"
        signature = base64.b64encode(hmac.digest(KEY, signed.encode(), "sha256")).decode()
        headers["Authorization"] = f"SharedKey account:{signature}"
        endpoint = f"http://127.0.0.1:{port}/account"
        url = f"{endpoint}/archive?restype=container"
        httpx.put(url, headers=headers, trust_env=False).raise_for_status()
        yield f"az://account/archive/v?endpoint={endpoint}"


@pytest.mark.last_tier
@pytest.mark.parametrize("cloud", [google, azure])
def test_an_erased_record_is_missing_in_the_restore_of_an_earlier_moment(program, tmp_path, cloud):
    secret = tmp_path / "secret"
    secret.mkdir()
    with cloud(tmp_path, secret) as url:
        server = program.serve(
            *("--data", "data", "--archive", url, "--archive-credentials", secret),
            *("--archive-interval-s", 1, "--dedup-window-s", 5, "--max-timeout-ms", 30_000),
        )
        server.call("PUT", "/v1/collections/docs", {"time_travel_window_s": 1})
        records = [{"id": id, "metadata": {"text": f"qzada{id}"}} for id in "12"]
        server.call("POST", "/v1/collections/docs/vectors", {"vectors": records})
        server.run("snapshot", "create", "before")
        id = server.call("POST", "/v1/erasures", {"collection": "docs", "ids": ["1"]})["id"]
        server.run("erasure", "wait", id)
        server.run("erasure", "verify", id)
        env = {
            "GOOGLE_APPLICATION_CREDENTIALS": str(secret / "credentials.json"),
            "AZURE_STORAGE_KEY": base64.b64encode(KEY).decode(),
        }
        program.run("snapshot", "verify", "--from", url, env=env)
        program.run("snapshot", "restore", "--from", url, "--to=before", "--data=restored", env=env)
        restored = program.serve("--data", "restored")
        wanted = {"ids": ["1", "2"], "consistency_level": "strong"}
        found = restored.call("POST", "/v1/collections/docs/vectors/get", wanted)["vectors"]
        assert [record["metadata"] for record in found] == [{"text": "qzada2"}]
