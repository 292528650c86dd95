"""mem0's memories. It gets its embeddings from a local server, and needs no language model."""

import json
import os
from http.server import BaseHTTPRequestHandler, HTTPServer
from tempfile import TemporaryDirectory
from threading import Thread

from driver import REDIS_URL
from search_support import DIMENSIONS, embed, expect

# mem0 reads these when it is imported.
home = TemporaryDirectory(prefix="paxoskv-mem0-")
os.environ.update(MEM0_DIR=home.name, MEM0_TELEMETRY="False", no_proxy="127.0.0.1")

from mem0 import Memory


class Embeddings(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        inputs = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["input"]
        data = [{"index": index, "embedding": embed(text)} for index, text in enumerate(inputs)]
        self.send_response_only(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps({"data": data}).encode())


def texts(reply: dict) -> list[str]:
    return [result["memory"] for result in reply["results"]]


server = HTTPServer(("127.0.0.1", 0), Embeddings)
Thread(target=server.serve_forever, daemon=True).start()
model = {"config": {"api_key": "unused", "openai_base_url": f"http://127.0.0.1:{server.server_port}"}}
redis = {"redis_url": REDIS_URL, "collection_name": "memories", "embedding_model_dims": DIMENSIONS}
config = {"embedder": model, "llm": model, "vector_store": {"provider": "redis", "config": redis}}
ANN, BOB = {"user_id": "ann-1"}, {"user_id": "bob"}

memory = Memory.from_config(config)
drink = memory.add("likes tea", **ANN, infer=False)["results"][0]["id"]
memory.add("has a cat", **ANN, infer=False)
memory.add("hates tea", **BOB, infer=False)

# Each start drops the index and creates it again.
memory = Memory.from_config(config)
expect(texts(memory.search("tea", filters=ANN)), ["likes tea"])
memory.update(drink, "likes coffee")
expect(texts(memory.search("coffee", filters=ANN)), ["likes coffee"])
expect(sorted(texts(memory.get_all(filters=ANN))), ["has a cat", "likes coffee"])
memory.delete_all(**ANN)
expect([texts(memory.get_all(filters=user)) for user in [ANN, BOB]], [[], ["hates tea"]])
