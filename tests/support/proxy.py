"""A TCP proxy on loopback. A test overrides `connect`, `relay` or `copy` to route, change or delay the traffic."""

import socket
import threading
from contextlib import suppress


def hang_up(connection: socket.socket) -> None:
    """Unlike `close`, this wakes a thread that waits on the socket."""
    with suppress(OSError):
        connection.shutdown(socket.SHUT_RDWR)


class Proxy:
    """Forwards to `target_port`, which may be set later, from a free port or from the bound socket `listener`."""

    def __init__(self, target_port: int = 0, listener: socket.socket | None = None) -> None:
        self.target_port = target_port
        self.passing = threading.Event()  # While it is clear, `copy` holds all bytes.
        self.passing.set()
        self._listener = listener or socket.create_server(("127.0.0.1", 0))
        self._listener.listen()
        ip, self.port = self._listener.getsockname()
        self.address = f"{ip}:{self.port}"
        threading.Thread(target=self._accept, daemon=True).start()

    def close(self) -> None:
        """Stops listening. Open connections last until one side ends them."""
        hang_up(self._listener)
        self._listener.close()

    def connect(self) -> socket.socket:
        return socket.create_connection(("127.0.0.1", self.target_port))

    def relay(self, client: socket.socket, server: socket.socket) -> None:
        """Serves one connection on a thread of its own. Both sockets are closed when it returns or raises OSError."""
        responses = threading.Thread(target=self._carry, args=(server, client), daemon=True)
        responses.start()
        self._carry(client, server)
        responses.join()

    def copy(self, source: socket.socket, sink: socket.socket) -> None:
        while data := source.recv(1 << 16):
            self.passing.wait()
            sink.sendall(data)

    def _accept(self) -> None:
        with suppress(OSError):
            while True:
                threading.Thread(target=self._serve, args=(self._listener.accept()[0],), daemon=True).start()

    def _serve(self, client: socket.socket) -> None:
        with client, suppress(OSError), self.connect() as server:
            for side in client, server:
                side.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.relay(client, server)

    def _carry(self, source: socket.socket, sink: socket.socket) -> None:
        with suppress(OSError):
            self.copy(source, sink)
        hang_up(sink)
