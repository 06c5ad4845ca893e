"""Serves the embeddings of OpenAI's API and reranking, as services on the own machine do, and prints its address."""

from __future__ import annotations

import json
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from sentence_transformers import SentenceTransformer

MODEL = SentenceTransformer("sentence-transformers/all-MiniLM-L6-v2")


def embed(request: dict[str, Any]) -> dict[str, Any]:
    vectors = MODEL.encode(request["input"])
    return {"data": [{"index": i, "embedding": v.tolist()} for i, v in enumerate(vectors)]}


def rerank(request: dict[str, Any]) -> dict[str, Any]:
    """Scores by the similarity of embeddings, which spares the examples a second model."""
    vectors = MODEL.encode([request["query"], *request["documents"]])
    scores = (vectors[1:] @ vectors[0]).tolist()
    return {"results": [{"index": i, "relevance_score": score} for i, score in enumerate(scores)]}


class Embeddings(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        answer = rerank(request) if self.path.endswith("/rerank") else embed(request)
        body = json.dumps({**answer, "model": request["model"]}).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: Any) -> None:
        pass


if __name__ == "__main__":
    server = ThreadingHTTPServer(("127.0.0.1", 0), Embeddings)
    print(f"Embeddings are ready at http://127.0.0.1:{server.server_port}/v1", flush=True)
    server.serve_forever()
