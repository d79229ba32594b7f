"""Reads and rewrites the record batches in Produce v3 to v8 and Fetch v11, for a lying proxy."""

import struct

from lying_proxy import Request

PRODUCER_AT, CHECKED_AT = 43, 21  # in a batch


def crc32c(data):
    crc = 0xffffffff
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82f63b78 if crc & 1 else 0)
    return crc ^ 0xffffffff


def replaced(data, at, new):
    return data[:at] + new + data[at + len(new):]


def sealed(batch):
    """The batch with the checksum of its present content."""
    return replaced(batch, CHECKED_AT - 4, struct.pack(">I", crc32c(batch[CHECKED_AT:])))


def offset_of(batch):
    return struct.unpack_from(">q", batch)[0]


class Produce:
    """A produce request with one batch, which has lost its producer id: brokers take any order."""

    def __init__(self, request):
        reader = Request(request.frame)
        reader.take_timeout_ms()
        reader.take(">i")  # topics
        reader.take_text()
        reader.take(">i")  # partitions
        self.head = request.frame[:reader.at]
        self.partition = reader.take(">i")
        self.batch = replaced(request.frame[reader.at + 4:], PRODUCER_AT, b"\xff" * 14)

    def frame(self):
        return self.head + struct.pack(">ii", self.partition, len(self.batch)) + sealed(self.batch)


def rewrite_fetch(request, answer, change):
    """The answer to a fetch, in which each partition has change(BATCHES)."""
    assert request.version == 11
    reader = Request(request.frame)
    reader.frame, reader.at = answer, 14  # behind correlation id, throttle time, error and session
    parts, copied = [], 0
    for _ in range(reader.take(">i")):
        reader.take_text()
        for _ in range(reader.take(">i")):
            reader.at += 30  # partition, error and three offsets
            aborted = max(reader.take(">i"), 0)
            reader.at += 16 * aborted + 4  # and the preferred replica
            parts.append(answer[copied:reader.at])
            size = max(reader.take(">i"), 0)
            copied, batches = reader.at + size, []
            while reader.at < copied:
                end = reader.at + 12 + struct.unpack_from(">i", answer, reader.at + 8)[0]
                batches.append(answer[reader.at:end])
                reader.at = end
            records = b"".join(change(batches))
            parts.append(struct.pack(">i", len(records)) + records)
    return b"".join(parts) + answer[copied:]
