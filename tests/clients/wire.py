"""Requests in Kafka's wire format, for what no real client would send."""

import struct


def request(api, version, head, partition):
    """A request for partition 0 of "orders", with its fields before and behind that name."""
    body = struct.pack(">hhih", api, version, 0, -1) + head
    body += struct.pack(">ih6sii", 1, 6, b"orders", 1, 0) + partition
    return struct.pack(">i", len(body)) + body


def response(reader):
    return reader.read(int.from_bytes(reader.read(4), "big"))


def crc32c(data):
    crc = 0xffffffff
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82f63b78 if crc & 1 else 0)
    return crc ^ 0xffffffff


def batch(producer, value):
    """The first batch of an idempotent producer, behind its size: one short record without key."""
    record = bytes([0, 0, 0, 1, 2 * len(value)]) + value + b"\0"
    checked = struct.pack(">hiqqqhiiB", 0, 0, 1, 1, producer, 0, 0, 1, 2 * len(record)) + record
    whole = struct.pack(">qiibI", 0, 9 + len(checked), -1, 2, crc32c(checked)) + checked
    return struct.pack(">i", len(whole)) + whole
