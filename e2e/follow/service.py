"""An embedding service that fails as the test chooses."""

import http.server
import json
import threading
import time

EXPIRED = (400, "API key expired.", {})
DOWN = (503, "no healthy upstream", {})
CRASHED = (500, "the runner has stopped", {})


def limited(seconds):
    return 429, "Rate limit reached on tokens per min", {"Retry-After": str(seconds)}


class Service:
    """A vector has the lengths of its text and of the model's name."""

    def __init__(self):
        self.reset()
        service = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            disable_nagle_algorithm = True

            def do_POST(self):
                asked = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                status, answer, headers = service.answer(asked)
                body = json.dumps(answer).encode()
                self.send_response(status)
                for name, value in {**headers, "Content-Length": str(len(body))}.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_):
                pass

        self.listening = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.listening.serve_forever).start()
        self.url = f"http://127.0.0.1:{self.listening.server_port}/v1"
        self.model = {"provider": "openai", "url": self.url, "model": "a", "dimension": 2}

    def reset(self):
        self.texts, self.times = [], []
        self.fail(None)

    def fail(self, failure, when=lambda asked: True):
        self.failure = failure, when

    def answer(self, asked):
        self.texts.extend(asked["input"])
        self.times.append(time.monotonic())
        failure, when = self.failure
        if failure and when(asked):
            return failure[0], {"error": {"message": failure[1]}}, failure[2]
        vectors = [[len(text), len(asked["model"])] for text in asked["input"]]
        return 200, {"data": [{"index": i, "embedding": v} for i, v in enumerate(vectors)]}, {}

    def options(self, text="body"):
        return ["--text", text, "--embedding", json.dumps(self.model)]

    def close(self):
        self.listening.shutdown()
        self.listening.server_close()
