"""A proxy before a broker that answers some produce requests itself, and drops them."""

import socket
import struct
import threading

PRODUCE, LIST_OFFSETS, METADATA, API_VERSIONS, CREATE_TOPICS = 0, 2, 3, 18, 19
TWICE = "twice"  # instead of an error code: the broker gets it twice
UNANSWERED = "unanswered"  # instead of an error code: the broker gets it, then the line is silent


def read_exactly(source, size):
    data = b""
    while len(data) < size:
        chunk = source.recv(size - len(data))
        if not chunk:
            raise ConnectionError("closed")
        data += chunk
    return data


def read_frame(source):
    (size,) = struct.unpack(">i", read_exactly(source, 4))
    return read_exactly(source, size)


def write_frame(target, frame):
    target.sendall(struct.pack(">i", len(frame)) + frame)


def offering(request, answer, *apis):
    """An answer to ApiVersions (versions 0 and 3) with further (key, lowest, highest) versions."""
    tags = b"\0" if request.version == 3 else b""
    size = 1 if tags else 4
    count = int.from_bytes(answer[6:6 + size], "big") + len(apis)
    more = b"".join(struct.pack(">hhh", *api) + tags for api in apis)
    return answer[:6] + count.to_bytes(size, "big") + more + answer[6 + size:]


class Request:
    """The header of a request, and of a produce request with one partition also whose it is."""

    def __init__(self, frame):
        self.api, self.version, self.correlation, client = struct.unpack_from(">hhih", frame)
        self.frame, self.at = frame, 10 + max(client, 0)

    def take(self, form):
        (value,) = struct.unpack_from(form, self.frame, self.at)
        self.at += struct.calcsize(form)
        return value

    def take_text(self):
        size = max(self.take(">h"), 0)
        self.at += size
        return self.frame[self.at - size:self.at]

    def take_timeout_ms(self):
        """Of a produce request; answer() continues behind it."""
        self.take_text()  # transactional id
        self.take(">h")  # acks
        return self.take(">i")

    def answer(self, error, offset):
        """Error 0 says that the batch is stored at this offset (Produce, versions 3 to 8)."""
        assert self.take(">i") == 1, "one topic per request"
        topic = self.take_text()
        assert self.take(">i") == 1, "one partition per request"
        partition = self.take(">i")
        body = struct.pack(">iih", self.correlation, 1, len(topic)) + topic
        body += struct.pack(">iihqq", 1, partition, error, offset, -1)
        body += struct.pack(">q", 0) if self.version >= 5 else b""  # log start
        body += struct.pack(">ih", 0, -1) if self.version >= 8 else b""  # record errors, message
        return body + struct.pack(">i", 0)  # throttle time


class LyingProxy:
    def __init__(self, port, target, error_for=lambda number: None, lag=0,
                 relay=lambda request, ask: ask(request.frame), admit=lambda near, ask: near):
        """error_for(N): the error code that the Nth produce request gets; None: it passes.

        lag: by how much the offsets in answers to ListOffsets (versions 1 to 3) are too low.
        relay(REQUEST, ASK): the answer to a request that passes; ASK(FRAME) gets the broker's.
        admit(SOCKET, ASK): the socket of a new client after its login.
        """
        self.lag, self.relay, self.admit = lag, relay, admit
        self.target, self.error_for, self.produced, self.dropped = target, error_for, 0, 0
        self.timeouts_ms = []  # of the produce requests
        self.listener = socket.create_server(("127.0.0.1", port))
        threading.Thread(target=self.accept, daemon=True).start()

    def close(self):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def accept(self):
        while True:
            try:
                near, _ = self.listener.accept()
            except OSError:
                return
            threading.Thread(target=self.serve, args=(near,), daemon=True).start()

    def serve(self, near):
        """One request at a time, so that answers keep their order."""
        far = socket.socket()

        def ask(frame):
            write_frame(far, frame)
            return read_frame(far)

        try:
            far.connect(("127.0.0.1", self.target))
            near = self.admit(near, lambda frame: self.relay(Request(frame), ask))
            while True:
                frame = read_frame(near)
                request = Request(frame)
                error = None
                if request.api == PRODUCE:
                    self.produced += 1
                    self.timeouts_ms.append(request.take_timeout_ms())
                    error = self.error_for(self.produced)
                if error == UNANSWERED:
                    self.dropped += 1
                    write_frame(far, frame)
                    while True:
                        read_frame(near)
                if error == TWICE:
                    far.sendall(2 * (struct.pack(">i", len(frame)) + frame))
                    answer, _ = read_frame(far), read_frame(far)
                elif error is not None:
                    self.dropped += 1
                    answer = request.answer(error, 1_000_000 + self.produced)
                else:
                    answer = self.relay(request, ask)
                if request.api == LIST_OFFSETS and self.lag:
                    (offset,) = struct.unpack(">q", answer[-8:])
                    if offset > self.lag:
                        self.dropped += 1
                        answer = answer[:-8] + struct.pack(">q", offset - self.lag)
                write_frame(near, answer)
        except OSError:
            pass
        finally:
            near.close()
            far.close()
