"""The network of a company on loopback ports: services with a private authority, and a proxy."""

from __future__ import annotations

import base64
import json
import select
import socket
import ssl
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

HOST = "services.corp.test"
"""The name in the certificate."""
OTHER_HOST = "other.corp.test"
PROXY_USER = "ann:p%40ss"
REGION = "garage"
EXPIRES = "2100-01-01T00:00:00Z"


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    company: Company

    def log_message(self, format: str, *args: object) -> None:
        pass

    def answer(self, status: int, body: str | bytes = b"", **headers: str) -> None:
        content = body.encode() if isinstance(body, str) else body
        self.send_response(status)
        for name, value in {**headers, "Content-Length": str(len(content))}.items():
            self.send_header(name.replace("_", "-"), value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(content)


class Services(Handler):
    """A versioned bucket that checks the region, embeddings, keys, STS and single sign-on."""

    def serve(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        url = urlsplit(self.path)
        if "Proxy-Authorization" in self.headers:
            self.answer(400, "the password of the proxy has reached the service")
        elif url.path.endswith("/embeddings"):
            vectors = [{"embedding": [1, len(text)]} for text in json.loads(body)["input"]]
            self.answer(200, json.dumps({"data": vectors}))
        elif url.path == "/keys":
            self.answer(200, self.company.authority.read_bytes())
        elif url.path == "/federation/credentials":
            keys = {"accessKeyId": "of-sso", "secretAccessKey": "s", "sessionToken": "t"}
            self.answer(200, json.dumps({"roleCredentials": {**keys, "expiration": 2**42}}))
        elif b"AssumeRoleWithWebIdentity" in body:
            self.answer(
                200,
                "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>"
                "<AccessKeyId>of-sts</AccessKeyId><SecretAccessKey>s</SecretAccessKey>"
                f"<SessionToken>t</SessionToken><Expiration>{EXPIRES}</Expiration></Credentials>"
                "</AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>",
            )
        else:
            self.bucket(url.path.removeprefix("/bucket").lstrip("/"), parse_qs(url.query), body)

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = serve

    def bucket(self, key: str, query: dict[str, list[str]], body: bytes) -> None:
        objects = self.company.objects
        signer, _, region, *_ = self.headers["Authorization"].split("Credential=")[1].split("/")
        self.company.signers.add(signer)
        if region != REGION:
            self.answer(400, "<Error><Code>AuthorizationHeaderMalformed</Code></Error>")
        elif "list-type" in query:
            self.listing(query["prefix"][0], query.get("start-after", [""])[0])
        elif self.command == "PUT":
            objects[key] = body
            self.answer(200)
        elif self.command == "DELETE":
            objects.pop(key, None)
            self.answer(204, x_amz_delete_marker="true")
        elif key in objects:
            self.answer(200, objects[key])
        else:
            self.answer(404, "<Error><Code>NoSuchKey</Code></Error>")

    def listing(self, prefix: str, after: str) -> None:
        keys = [key for key in list(self.company.objects) if key.startswith(prefix) and key > after]
        entries = [
            f"<CommonPrefixes><Prefix>{prefix}{name}/</Prefix></CommonPrefixes>"
            if slash
            else f"<Contents><Key>{prefix}{name}</Key></Contents>"
            for name, slash in sorted({key[len(prefix) :].partition("/")[:2] for key in keys})
        ]
        self.answer(200, f"<ListBucketResult>{''.join(entries)}</ListBucketResult>")


class Proxy(Handler):
    """Needs a password, and connects every tunnel to the services."""

    def do_CONNECT(self) -> None:
        self.close_connection = True
        password = "Basic " + base64.b64encode(b"ann:p@ss").decode()
        if self.headers["Proxy-Authorization"] != password:
            self.answer(407, Proxy_Authenticate='Basic realm="company"', Connection="close")
            return
        self.company.tunnels.append(self.path)
        self.send_response(200)
        self.end_headers()
        with socket.create_connection(("127.0.0.1", self.company.port)) as services:
            other = {services: self.connection, self.connection: services}
            while True:
                for source in select.select(list(other), [], [])[0]:
                    if not (data := source.recv(65536)):
                        return
                    other[source].sendall(data)


class QuietServer(ThreadingHTTPServer):
    def handle_error(self, request: object, client_address: object) -> None:
        """Clients that refuse the certificate break their connections."""


class Company:
    """Runs the services and the proxy until close()."""

    def __init__(self, folder: Path) -> None:
        self.objects: dict[str, bytes] = {}
        self.signers: set[str] = set()
        self.tunnels: list[str] = []
        self.authority = folder / "authority.crt"
        self.hosts = folder / "hosts"
        self.hosts.write_text(f"127.0.0.1 localhost {HOST} {OTHER_HOST} {socket.gethostname()}\n")
        self._servers = [self._listen(Services), self._listen(Proxy)]
        services = self._servers[0]
        services.socket = self._tls(folder).wrap_socket(
            services.socket, server_side=True, do_handshake_on_connect=False
        )
        self.port, self.proxy_port = (server.server_port for server in self._servers)
        self.url = f"https://{HOST}:{self.port}"
        for server in self._servers:
            threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()

    def _listen(self, handler: type[Handler]) -> QuietServer:
        return QuietServer(("127.0.0.1", 0), type("Bound", (handler,), {"company": self}))

    def _tls(self, folder: Path) -> ssl.SSLContext:
        (folder / "names").write_text(f"subjectAltName=DNS:{HOST}\n")
        request = "req -newkey rsa:2048 -nodes"
        for command in (
            f"{request} -x509 -subj /CN=company -keyout authority.key -out authority.crt",
            f"{request} -subj /CN=services -keyout tls.key -out tls.csr",
            "x509 -req -in tls.csr -CA authority.crt -CAkey authority.key -set_serial 1 -sha256"
            " -extfile names -out tls.crt",
        ):
            subprocess.run(
                ["openssl", *command.split()], cwd=folder, check=True, capture_output=True
            )
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(folder / "tls.crt", folder / "tls.key")
        return context

    def close(self) -> None:
        for server in self._servers:
            server.shutdown()
            server.server_close()
