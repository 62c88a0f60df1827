"""A visit counter that keeps its count in Redis."""

import os
import signal
import socket
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

REDIS_HOST = os.environ.get("REDIS_HOST") or sys.exit("REDIS_HOST is not set")


def add_visits(number: int) -> bytes:
    """Returns the new count. Each call connects again, so Redis may be replaced."""
    with socket.create_connection((REDIS_HOST, 6379), timeout=2) as connection:
        connection.sendall(b"INCRBY visits %d\r\n" % number)
        reply = connection.makefile("rb").readline().strip()
    if not reply.startswith(b":"):
        raise ConnectionError(f"Redis has answered {reply!r}")
    return reply[1:]


class Counter(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        try:
            if self.path == "/healthz":
                self.answer(200, b"ok")
            elif self.path == "/visit":
                self.answer(200, add_visits(1))
            elif self.path == "/count":
                self.answer(200, add_visits(0))
            else:
                self.answer(404, b"not found")
        except OSError as error:
            self.log_error("%s", error)
            self.answer(500, b"cannot use Redis")

    def answer(self, code: int, body: bytes) -> None:
        self.send_response(code)
        self.end_headers()
        self.wfile.write(body + b"\n")


# Without a handler, the first process of a container ignores SIGTERM.
signal.signal(signal.SIGTERM, lambda *_: sys.exit())
server = ThreadingHTTPServer(("", 8080), Counter)
print("listening on port 8080")
server.serve_forever()
