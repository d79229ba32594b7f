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


def batch(producer, value, sequence=0):
    """One record without key, behind the size of the batch. producer -1: not idempotent."""
    record = bytes([0, 0, 0, 1]) + varint(len(value)) + value + b"\0"
    numbers = (producer, 0, sequence) if producer >= 0 else (-1, -1, -1)
    checked = struct.pack(">hiqqqhii", 0, 0, 1, 1, *numbers, 1) + varint(len(record)) + record
    whole = struct.pack(">qiibI", 0, 9 + len(checked), -1, 2, crc32c(checked)) + checked
    return struct.pack(">i", len(whole)) + whole


def varint(number):
    number, encoded = 2 * number, b""
    while number > 0x7f:
        number, encoded = number >> 7, encoded + bytes([number & 0x7f | 0x80])
    return encoded + bytes([number])
